// The list of jobs. Its filter is in the URL, so that people can keep it and pass it on.
import type { JobRow__Output } from '../../api/gen/clusteros/v1/JobRow.ts';
import type { ListJobsResponse__Output } from '../../api/gen/clusteros/v1/ListJobsResponse.ts';
import { nameText, stateText, tasksText, timeLeftText } from '../../api/job-text.ts';
import type { Overview } from '../../api/overview.ts';
import { spanText } from '../../model/text.ts';
import { linkTo, type Me, useAnswer } from '../data.ts';
import { Ago, Choice, type Column, Problem, State, Table } from '../parts.tsx';

const states = ['', 'running', 'waiting', 'failed', 'cancelled', 'completed'];
/** As in the agent's replies. */
const pageRows = 100;

const isArray = ({ tasks }: JobRow__Output) => tasks.length > 0;

export const jobColumns: readonly Column<JobRow__Output>[] = [
  { title: 'ID', sort: '-id', cell: ({ id }) => <a href={`#/jobs/${id}`}>{id}</a> },
  {
    title: 'Name',
    sort: 'name',
    style: 'text',
    cell: ({ id, name }) => (
      <a class="plain" href={`#/jobs/${id}`} tabIndex={-1}>
        {nameText(name) || id}
      </a>
    ),
  },
  { title: 'User', sort: 'user', cell: ({ user }) => user },
  {
    title: 'State',
    sort: 'state',
    cell: ({ state, tasks, note }) => (
      <>
        <State word={state}>{tasks.length > 0 ? tasksText(tasks) : stateText(state)}</State>{' '}
        <span class="quiet wide">{note}</span>
      </>
    ),
  },
  { title: 'GPUs', sort: '-gpus', style: 'number', cell: ({ gpus }) => gpus || '' },
  { title: 'Cores', sort: '-cores', style: 'wide number', cell: ({ cores }) => cores },
  { title: 'Machines', style: 'wide text', cell: job => (isArray(job) ? '' : job.nodes) },
  {
    title: 'Ran for',
    sort: '-elapsed',
    style: 'wide number',
    cell: job =>
      job.startedAtMs > 0 &&
      !isArray(job) &&
      spanText(Math.max(1000, (job.endedAtMs || Date.now()) - job.startedAtMs)),
  },
  {
    title: 'Time left',
    sort: 'left',
    style: 'wide number',
    cell: job => job.state === 'RUNNING' && timeLeftText(job, Date.now()).replace(/ left|time /, ''),
  },
  {
    title: 'Submitted',
    sort: '-submitted',
    style: 'wide number',
    cell: ({ submittedAtMs }) => <Ago atMs={submittedAtMs} />,
  },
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
    sort: query.get('sort') ?? '',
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
        <Table
          label="List of jobs"
          columns={jobColumns}
          rows={reply.jobs}
          idOf={({ id }) => id}
          order={{ chosen: filter.sort, linkTo: sort => link({ sort }) }}
        />
      )}
      {reply && (
        <p class="bar quiet">
          <span>
            {reply.total.toLocaleString()} {reply.total === 1 ? 'job' : 'jobs'} of the last week. An array
            counts as one.
          </span>
          {offset > 0 && (
            <a href={link({ offset: String(Math.max(0, offset - pageRows) || '') })}>Previous</a>
          )}
          {offset + pageRows < reply.total && <a href={link({ offset: String(offset + pageRows) })}>Next</a>}
        </p>
      )}
    </>
  );
}
