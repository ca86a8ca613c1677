// The list of jobs. Its filter is in the URL, so that people can keep it and pass it on.
import type { JobRow__Output } from '../../api/gen/clusteros/v1/JobRow.ts';
import type { ListJobsResponse__Output } from '../../api/gen/clusteros/v1/ListJobsResponse.ts';
import { stateText, tasksText } from '../../api/job-text.ts';
import type { Overview } from '../../api/overview.ts';
import { countText, spanText } from '../../model/text.ts';
import { linkTo, type Me, useAnswer } from '../data.ts';
import { Ago, Choice, type Column, Problem, State, Table } from '../parts.tsx';

const states = ['', 'running', 'waiting', 'failed', 'cancelled', 'completed'];
/** As in the agent's replies. */
const pageRows = 100;

const columns: readonly Column<JobRow__Output>[] = [
  { title: 'ID', cell: ({ id }) => <a href={`#/jobs/${id}`}>{id}</a> },
  {
    title: 'Name',
    style: 'text',
    cell: ({ id, name }) => (
      <a class="plain" href={`#/jobs/${id}`} tabIndex={-1}>
        {name || id}
      </a>
    ),
  },
  { title: 'User', cell: ({ user }) => user },
  {
    title: 'State',
    cell: ({ state, tasks, note }) => (
      <>
        <State word={state}>{tasks.length > 0 ? tasksText(tasks) : stateText(state)}</State>{' '}
        <span class="quiet wide">{note}</span>
      </>
    ),
  },
  { title: 'Cores', style: 'wide number', cell: ({ cores }) => cores },
  { title: 'Machines', style: 'wide text', cell: ({ nodes, tasks }) => (tasks.length > 0 ? '' : nodes) },
  {
    title: 'Ran for',
    style: 'wide number',
    cell: ({ startedAtMs, endedAtMs, tasks }) =>
      startedAtMs > 0 &&
      tasks.length === 0 &&
      spanText(Math.max(1000, (endedAtMs || Date.now()) - startedAtMs)),
  },
  { title: 'Submitted', style: 'wide number', cell: ({ submittedAtMs }) => <Ago atMs={submittedAtMs} /> },
];

export function Jobs({
  query,
  overview,
  me,
}: {
  readonly query: URLSearchParams;
  readonly overview: Overview;
  readonly me: Me;
}) {
  const filter = {
    user: query.get('user') ?? '',
    state: query.get('state') ?? '',
    text: query.get('text') ?? '',
  };
  const offset = Math.max(0, Math.trunc(Number(query.get('offset'))) || 0);
  const { reply, problem } = useAnswer<ListJobsResponse__Output>('jobs', { ...filter, offset }, 4000);
  const link = (change: Readonly<Record<string, string>>) => linkTo('/jobs', { ...filter, ...change });
  const users = new Set([me.account, ...(reply?.users ?? []), filter.user].filter(Boolean));
  return (
    <>
      <div class="bar">
        <h2>Jobs</h2>
        <span class="quiet">
          {overview.jobsRunning.toLocaleString()} running, {overview.jobsWaiting.toLocaleString()} waiting
        </span>
      </div>
      <div class="bar filters">
        <input
          type="search"
          aria-label="Search"
          placeholder="ID, name or partition"
          value={filter.text}
          onInput={({ currentTarget }) => location.replace(link({ text: currentTarget.value }))}
        />
        <select
          aria-label="User"
          value={filter.user}
          onChange={({ currentTarget }) => location.assign(link({ user: currentTarget.value }))}
        >
          <option value="">Everybody</option>
          {[...users].map(user => (
            <option key={user}>{user}</option>
          ))}
        </select>
        <Choice
          label="State"
          links={Object.fromEntries(states.map(state => [state || 'all', link({ state })]))}
          chosen={filter.state || 'all'}
        />
      </div>
      <Problem text={problem || reply?.problem} />
      {reply && reply.jobs.length > 0 && (
        <Table label="List of jobs" columns={columns} rows={reply.jobs} idOf={({ id }) => id} />
      )}
      {reply && (
        <p class="bar quiet">
          <span>{countText(reply.total, 'job')} of the last week. An array counts as one.</span>
          {offset > 0 && (
            <a href={link({ offset: String(Math.max(0, offset - pageRows) || '') })}>Previous</a>
          )}
          {offset + pageRows < reply.total && <a href={link({ offset: String(offset + pageRows) })}>Next</a>}
        </p>
      )}
    </>
  );
}
