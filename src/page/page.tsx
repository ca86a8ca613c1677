// The web page: its frame, and which view each URL shows.
import { render } from 'preact';
import { useEffect } from 'preact/hooks';
import type { Overview } from '../api/overview.ts';
import { type Me, signOut, staleMs, useAnswer, useOverview, useRoute } from './data.ts';
import { Advice, State } from './parts.tsx';
import { ago } from './texts.ts';
import { History } from './views/history.tsx';
import { Job } from './views/job.tsx';
import { Jobs } from './views/jobs.tsx';
import { Machine, Machines } from './views/machines.tsx';
import { Summary, verdicts } from './views/overview.tsx';
import { People } from './views/people.tsx';
import { Pods } from './views/pods.tsx';
import { restart, SignIn } from './views/sign-in.tsx';

/** By their path. `help` is the view's page in docs/. */
const views: Readonly<Record<string, { readonly title: string; readonly help: string }>> = {
  '': { title: 'Overview', help: 'first-jobs#start-a-notebook' },
  jobs: { title: 'Jobs', help: 'first-jobs' },
  pods: { title: 'Pods', help: 'kubernetes' },
  machines: { title: 'Machines', help: 'machines' },
  people: { title: 'People', help: 'users' },
  history: { title: 'History', help: 'cluster' },
};

function View({
  route,
  overview,
  me,
}: {
  readonly route: URL;
  readonly overview: Overview;
  readonly me: Me;
}) {
  const [, view, name] = route.pathname.split('/');
  const query = route.searchParams;
  switch (view) {
    case 'jobs':
      return name ? <Job key={name} id={name} me={me} /> : <Jobs query={query} overview={overview} me={me} />;
    case 'machines':
      return name ? (
        <Machine key={name} name={name} overview={overview} me={me} />
      ) : (
        <Machines overview={overview} />
      );
    case 'pods':
      return <Pods {...overview} />;
    case 'people':
      return <People />;
    case 'history':
      return <History query={query} />;
    default:
      return <Summary query={query} overview={overview} me={me} />;
  }
}

function Reader({ me: { name, account, role, hasSession } }: { readonly me: Me }) {
  return (
    <>
      {(role !== 'viewer' || account !== '') && <strong id="me">{account || name}</strong>}
      {hasSession && (
        <button
          type="button"
          class="link"
          onClick={() => signOut().then(restart, ({ message }: Error) => alert(message))}
        >
          Sign out
        </button>
      )}
    </>
  );
}

function Header({
  overview,
  me,
  view,
}: {
  readonly overview: Overview | undefined;
  readonly me: Me | undefined;
  readonly view: string;
}) {
  const hasKubernetes = overview?.members.some(({ services }) => services.some(({ name }) => name === 'k3s'));
  return (
    <header>
      <div class="bar">
        <h1>{overview?.cluster ?? 'ClusterOS'}</h1>
        {overview && <State word={overview.verdict}>{verdicts[overview.verdict]}</State>}
        <span class="bar end">
          <span class="quiet wide">{overview && `reported by ${overview.reporter}`}</span>
          {overview && me && <Reader me={me} />}
          <a href={`/docs/${views[view]?.help ?? 'first-jobs'}`}>Help</a>
        </span>
      </div>
      <nav aria-label="Views">
        {Object.entries(views)
          .filter(([path]) => path !== 'pods' || hasKubernetes)
          .map(([path, { title }]) => (
            <a key={path} href={`#/${path}`} aria-current={view === path && 'page'}>
              {title}
            </a>
          ))}
      </nav>
    </header>
  );
}

function Cluster({ route }: { readonly route: URL }) {
  const { overview, heardAtMs, refusal } = useOverview();
  const { reply: me } = useAnswer<Me>('me', {}, 20_000, refusal);
  const title = overview ? `${verdicts[overview.verdict]}: ${overview.cluster}` : 'ClusterOS';
  useEffect(() => {
    document.title = title;
  }, [title]);
  useEffect(() => void scrollTo(0, 0), [route.pathname]);
  return (
    <>
      <Header overview={overview} me={me} view={route.pathname.split('/')[1] ?? ''} />
      <main>
        {Date.now() - heardAtMs > staleMs && (
          <p id="stale" role="status">
            No data from the agent for {ago(heardAtMs)}. This page is out of date. Try connecting to another
            machine.
          </p>
        )}
        {overview && me ? (
          <View route={route} overview={overview} me={me} />
        ) : (
          <p id="waiting" class="card">
            <Advice text={refusal ?? 'Connecting to the agent…'} />
          </p>
        )}
      </main>
    </>
  );
}

function Page() {
  const route = useRoute();
  return route.pathname === '/sign-in' ? (
    <SignIn key={route.search} query={route.searchParams} />
  ) : (
    <Cluster route={route} />
  );
}

render(<Page />, document.getElementById('app') as HTMLElement);
