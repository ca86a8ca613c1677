// One job, as in `clusterctl job show`.
import type { JobDetails__Output } from '../../api/gen/clusteros/v1/JobDetails.ts';
import type { JobProgress__Output } from '../../api/gen/clusteros/v1/JobProgress.ts';
import {
  nameText,
  type ResourceRow,
  resourcesOf,
  startText,
  stateText,
  tasksText,
} from '../../api/job-text.ts';
import { linkTo, type Me, useAnswer } from '../data.ts';
import { Action, Advice, Ago, type Column, Problem, Share, State, Table } from '../parts.tsx';
import { sum, toneOf } from '../texts.ts';
import { Ports } from './job-ports.tsx';
import { Progress } from './job-progress.tsx';

const columns: readonly Column<ResourceRow>[] = [
  { title: 'Resource', cell: ({ what }) => what },
  { title: 'Asked for', cell: ({ asked }) => asked },
  { title: 'Used', cell: ({ used, share }) => <Share of={share}>{used}</Share> },
];

function Facts({ user, partition, nodes, submittedAtMs, startedAtMs, endedAtMs }: JobDetails__Output) {
  const times = Object.entries({ Submitted: submittedAtMs, Started: startedAtMs, Ended: endedAtMs }).filter(
    ([, atMs]) => atMs > 0,
  );
  return (
    <dl class="card">
      <div>
        <dt>User</dt>
        <dd>
          <a href={linkTo('/jobs', { user })}>{user}</a>
        </dd>
      </div>
      <div>
        <dt>Partition</dt>
        <dd>{partition}</dd>
      </div>
      {nodes.length > 0 && (
        <div>
          <dt>Machines</dt>
          <dd>
            {nodes.map(name => (
              <a key={name} href={`#/machines/${name}`}>
                {name}
              </a>
            ))}
          </dd>
        </div>
      )}
      {times.map(([what, atMs]) => (
        <div key={what}>
          <dt>{what}</dt>
          <dd>
            <Ago atMs={atMs} />
          </dd>
        </div>
      ))}
    </dl>
  );
}

function Use({ job }: { readonly job: JobDetails__Output }) {
  const everyMs = job.state === 'RUNNING' ? 2000 : 60_000;
  const { reply, problem } = useAnswer<JobProgress__Output>('job-progress', { id: job.id }, everyMs);
  const samples = reply?.samples ?? [];
  // The table must not say "not measured" above a plot.
  const hasOnlySamples = job.usedCores < 0 && samples.length > 1;
  const usedCores = hasOnlySamples ? sum(samples, ({ cores }) => cores) / samples.length : job.usedCores;
  return (
    <>
      <div class="pair">
        <Facts {...job} />
        <Table
          label="Resources"
          columns={columns}
          rows={resourcesOf({ ...job, usedCores })}
          idOf={({ what }) => what}
        />
      </div>
      <Progress job={job} reply={reply} problem={problem} />
    </>
  );
}

export function Job({ id, me }: { readonly id: string; readonly me: Me }) {
  const { reply: job, problem } = useAnswer<JobDetails__Output>('job', { id }, 5000);
  if (!job) return problem ? <Problem text={problem} /> : <p class="quiet">Asking SLURM…</p>;
  const { name, user, state, tasks, why, fix } = job;
  const isActive = [job, ...tasks].some(each => /^(PENDING|RUNNING|SUSPENDED)$/.test(each.state));
  return (
    <>
      <div class="bar">
        <h2>
          Job {id}: {nameText(name)}
        </h2>
        <State word={state}>{tasks.length > 0 ? tasksText(tasks) : stateText(state)}</State>
        {isActive && (me.role !== 'viewer' || me.account === user) && (
          <span class="end">
            <Action title={`Cancel job ${id}`} request="cancel" body={{ id }}>
              <p>
                This will cancel {user}'s job "{name}".
              </p>
            </Action>
          </span>
        )}
      </div>
      <Problem text={problem} />
      {tasks.length > 0 && <p class="quiet">This is an array. The details are those of its task {job.id}.</p>}
      <section id="why" class={`card health ${toneOf(state)}`} aria-label="Explanation">
        <p>
          <strong>{why}</strong> {startText(job, Date.now())}
        </p>
        {fix && (
          <p>
            <Advice text={fix} />
          </p>
        )}
      </section>
      {job.ports && <Ports ports={job.ports} user={user} />}
      <Use key={job.id} job={job} />
    </>
  );
}
