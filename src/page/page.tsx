// The web page: its frame, and which view each URL shows.
import { render } from 'preact';
import { useEffect } from 'preact/hooks';
import type { Overview } from '../api/overview.ts';
import { type Me, staleMs, useAnswer, useOverview, useRoute } from './data.ts';
import { State } from './parts.tsx';
import { ago } from './texts.ts';
import { History } from './views/history.tsx';
import { Job } from './views/job.tsx';
import { Jobs } from './views/jobs.tsx';
import { Machine, Machines } from './views/machines.tsx';
import { Summary, verdicts } from './views/overview.tsx';
import { People } from './views/people.tsx';
import { Pods } from './views/pods.tsx';

const views = {
  '': 'Overview',
  jobs: 'Jobs',
  pods: 'Pods',
  machines: 'Machines',
  people: 'People',
  history: 'History',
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
      return <Summary query={query} overview={overview} />;
  }
}

function Page() {
  const route = useRoute();
  const { overview, heardAtMs } = useOverview();
  const { reply: me = { name: '', role: 'viewer', account: '' } } = useAnswer<Me>('me', {}, 60_000);
  const hasKubernetes = overview?.members.some(({ services }) => services.some(({ name }) => name === 'k3s'));
  const title = overview ? `${verdicts[overview.verdict]}: ${overview.cluster}` : 'ClusterOS';
  useEffect(() => {
    document.title = title;
  }, [title]);
  useEffect(() => void scrollTo(0, 0), [route.pathname]);
  return (
    <>
      <header>
        <div class="bar">
          <h1>{overview?.cluster ?? 'ClusterOS'}</h1>
          {overview && <State word={overview.verdict}>{verdicts[overview.verdict]}</State>}
          <span class="quiet end wide">
            {overview && `reported by ${overview.reporter}`}
            {(me.role !== 'viewer' || me.account !== '') && `, signed in as ${me.name}`}
          </span>
        </div>
        <nav aria-label="Views">
          {Object.entries(views)
            .filter(([path]) => path !== 'pods' || hasKubernetes)
            .map(([path, text]) => (
              <a key={path} href={`#/${path}`} aria-current={route.pathname.split('/')[1] === path && 'page'}>
                {text}
              </a>
            ))}
        </nav>
      </header>
      <main>
        {Date.now() - heardAtMs > staleMs && (
          <p id="stale" role="status">
            No data from the agent for {ago(heardAtMs)}. This page is out of date. Try connecting to another
            member.
          </p>
        )}
        {overview ? (
          <View route={route} overview={overview} me={me} />
        ) : (
          <p class="quiet">Connecting to the agent…</p>
        )}
      </main>
    </>
  );
}

render(<Page />, document.getElementById('app') as HTMLElement);
