// The first view: the reader's own work, what is free now and who has the rest, and how busy the cluster has been.
import type { ComponentChildren } from 'preact';
import type { Load__Output } from '../../api/gen/clusteros/v1/Load.ts';
import { mibText } from '../../api/job-text.ts';
import type { Overview, OverviewMember } from '../../api/overview.ts';
import { countText } from '../../model/text.ts';
import { Chart } from '../chart.tsx';
import { linkTo, type Me, useAnswer } from '../data.ts';
import { Advice, Choice, Problem, State } from '../parts.tsx';
import { sum, toneOf } from '../texts.ts';
import { DataFolders } from './data.tsx';
import { Lab, modelText } from './lab.tsx';
import { OwnWork, Stranger } from './own-work.tsx';

export const verdicts = {
  '': 'Unknown',
  healthy: 'Healthy',
  settling: 'Settling',
  degraded: 'Needs attention',
} as const;

const Tile = (props: {
  readonly href: string;
  readonly title: string;
  readonly figure: string;
  readonly rest: string;
  readonly children: ComponentChildren;
}) => (
  <a class="card tile" href={props.href}>
    <span class="quiet">{props.title}</span>
    <span>
      <strong>{props.figure}</strong> {props.rest}
    </span>
    <span class="quiet">{props.children}</span>
  </a>
);

function cardsText(cards: OverviewMember['cards']): string {
  const free = cards.filter(({ state }) => state === 'free');
  const unusable = cards.filter(({ state }) => state === 'unusable').length;
  const models = [...Map.groupBy(free, modelText)].map(([model, same]) => `${same.length} × ${model}`);
  return [...models, ...(unusable > 0 ? [`${unusable} not available`] : [])].join(', ');
}

/** The sums of the machines' cards. */
function Free({ members, jobsRunning, jobsWaiting }: Overview) {
  type Resource = 'cores' | 'memoryMib';
  const total = (what: Resource) => sum(members, ({ free }) => free[what]);
  // A job needs both a core and memory on its machine.
  const usable = members.filter(({ free }) => free.cores > 0 && free.memoryMib > 0);
  const most = (what: Resource) => Math.max(...usable.map(({ free }) => free[what]));
  const isFull = usable.length === 0;
  const cards = members.flatMap(each => each.cards);
  return (
    <section id="free" class="tiles" aria-label="Free now">
      {cards.length > 0 && (
        <Tile
          href="#/machines"
          title="GPUs"
          figure={String(sum(members, ({ free }) => free.gpus))}
          rest={`of ${cards.length} free`}
        >
          {cardsText(cards)}
        </Tile>
      )}
      <Tile
        href="#/machines"
        title="Cores"
        figure={String(total('cores'))}
        rest={`of ${sum(members, ({ offered }) => offered.cores)} free`}
      >
        {isFull ? total('cores') > 0 && 'but no memory beside them' : `up to ${most('cores')} on one machine`}
      </Tile>
      <Tile href="#/machines" title="Memory" figure={mibText(total('memoryMib'))} rest="free">
        {isFull
          ? total('memoryMib') > 0 && 'but no core beside it'
          : `up to ${mibText(most('memoryMib'))} on one machine`}
      </Tile>
      <Tile
        href={linkTo('/jobs', { state: jobsWaiting > 0 ? 'waiting' : '' })}
        title="Queue"
        figure={jobsWaiting.toLocaleString()}
        rest="waiting"
      >
        {countText(jobsRunning, 'job')} running
      </Tile>
    </section>
  );
}

function Plots({
  isWeek,
  members,
}: {
  readonly isWeek: boolean;
  readonly members: readonly OverviewMember[];
}) {
  const { reply: load, problem } = useAnswer<Load__Output>('load', { isWeek }, 30_000);
  const gpus = sum(members, each => each.gpus);
  const timesMs = load?.cores.map((_, at, { length }) => load.endMs - (length - 1 - at) * load.stepMs) ?? [];
  return (
    <>
      <div class="bar">
        <h2>Use</h2>
        <Choice
          label="Period"
          links={{ Day: '#/', Week: '#/?period=week' }}
          chosen={isWeek ? 'Week' : 'Day'}
        />
      </div>
      <Problem text={problem} />
      {load && (
        <div class="plots">
          <Chart
            title="Cores in use"
            values={load.cores}
            capacity={sum(members, each => each.offered.cores)}
            timesMs={timesMs}
          />
          {gpus > 0 && <Chart title="GPUs in use" values={load.gpus} capacity={gpus} timesMs={timesMs} />}
          <Chart title="Jobs waiting" values={load.waiting} capacity={0} timesMs={timesMs} />
        </div>
      )}
    </>
  );
}

function Health({ verdict, summary, fix, others, failover, operations, members }: Overview) {
  return (
    <section id="health" class={`card health ${toneOf(verdict)}`} aria-label="Health">
      <p>
        <Advice text={fix === '' ? summary : `${summary}. ${fix}`} />{' '}
        <a href="#/machines">
          {sum(members, ({ isUp }) => Number(isUp))} of {countText(members.length, 'machine')} online
        </a>
      </p>
      {others.map(each => (
        <p key={each}>
          <Advice text={each} />
        </p>
      ))}
      {failover && <p class="quiet">If a machine fails: {failover}.</p>}
      {operations.slice(0, 3).map(({ id, text, outcome }) => (
        <p key={id}>
          <State word={outcome} /> {text}
        </p>
      ))}
    </section>
  );
}

export function Summary({
  query,
  overview,
  me,
}: {
  readonly query: URLSearchParams;
  readonly overview: Overview;
  readonly me: Me;
}) {
  const { verdict, members, problems } = overview;
  const isHealthy = verdict === 'healthy';
  return (
    <>
      {me.account === '' ? <Stranger me={me} /> : <OwnWork members={members} me={me} />}
      <h2>The lab</h2>
      {!isHealthy && <Health {...overview} />}
      <Problem text={problems.join('; ')} />
      <Free {...overview} />
      <Lab members={members} account={me.account} />
      {isHealthy && <Health {...overview} />}
      <DataFolders folders={overview.dataFolders} />
      <Plots isWeek={query.get('period') === 'week'} members={members} />
    </>
  );
}
