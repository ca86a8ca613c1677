// What is free now, and how busy the cluster has been.
import type { ComponentChildren } from 'preact';
import type { Load__Output } from '../../api/gen/clusteros/v1/Load.ts';
import { mibText } from '../../api/job-text.ts';
import type { Overview, OverviewMember } from '../../api/overview.ts';
import { countText } from '../../model/text.ts';
import { Chart } from '../chart.tsx';
import { linkTo, useAnswer } from '../data.ts';
import { Choice, Problem, State } from '../parts.tsx';
import { sum, toneOf } from '../texts.ts';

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

/** A job needs a core too, so memory and GPUs without one are of no use. */
const withCores = (members: readonly OverviewMember[]) => members.filter(({ free }) => free.cores > 0);

function freeCards(members: readonly OverviewMember[]): string {
  const cards = members.flatMap(({ cards: own, free }) =>
    own.filter(({ jobs, health }) => jobs.length === 0 && health === 'ok').slice(0, free.gpus),
  );
  return [...Map.groupBy(cards, ({ type, model }) => type || model)]
    .map(([type, same]) => `${same.length} × ${type}`)
    .join(', ');
}

function Free({ members, jobsRunning, jobsWaiting }: Overview) {
  const usable = withCores(members);
  const total = (what: keyof OverviewMember['free']) => sum(usable, ({ free }) => free[what]);
  const most = (what: keyof OverviewMember['free']) => Math.max(0, ...usable.map(({ free }) => free[what]));
  const gpus = sum(members, each => each.gpus);
  return (
    <section id="free" class="tiles" aria-label="Free now">
      <Tile
        href="#/machines"
        title="Cores"
        figure={String(total('cores'))}
        rest={`of ${total('cores') + sum(members, each => each.coresAllocated)} free`}
      >
        {usable.length > 0 && `up to ${most('cores')} on one machine`}
      </Tile>
      {gpus > 0 && (
        <Tile href="#/machines" title="GPUs" figure={String(total('gpus'))} rest={`of ${gpus} free`}>
          {freeCards(usable)}
        </Tile>
      )}
      <Tile href="#/machines" title="Memory" figure={mibText(total('memoryMib'))} rest="free">
        {usable.length > 0 && `up to ${mibText(most('memoryMib'))} on one machine`}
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
  const period = load && { endMs: load.endMs, stepMs: load.stepMs };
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
      {load && period && (
        <div class="plots">
          <Chart
            title="Cores in use"
            values={load.cores}
            capacity={sum(members, each => each.coresAllocated + each.free.cores)}
            {...period}
          />
          {gpus > 0 && <Chart title="GPUs in use" values={load.gpus} capacity={gpus} {...period} />}
          <Chart title="Jobs waiting" values={load.waiting} capacity={0} {...period} />
        </div>
      )}
    </>
  );
}

export function Summary({
  query,
  overview,
}: {
  readonly query: URLSearchParams;
  readonly overview: Overview;
}) {
  const { verdict, summary, fix, others, failover, operations, members, problems } = overview;
  return (
    <>
      <section id="health" class={`card health ${toneOf(verdict)}`} aria-label="Health">
        <p>
          {fix === '' ? summary : `${summary}. ${fix}`}{' '}
          <a href="#/machines">
            {sum(members, ({ isUp }) => Number(isUp))} of {countText(members.length, 'machine')} online
          </a>
        </p>
        {others.map(each => (
          <p key={each}>{each}</p>
        ))}
        {failover && <p class="quiet">If a machine fails: {failover}.</p>}
        {operations.slice(0, 3).map(({ id, text, outcome }) => (
          <p key={id}>
            <State word={outcome} /> {text}
          </p>
        ))}
      </section>
      <h2>Free now</h2>
      <Problem text={problems.join('; ')} />
      <Free {...overview} />
      <Plots isWeek={query.get('period') === 'week'} members={members} />
    </>
  );
}
