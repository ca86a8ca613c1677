// The jobs of the lab's user, and what the accounting and `recovered-jobs` know of them.
import assert from 'node:assert/strict';
import { asUser } from '../cluster/cluster.ts';
import { untilOutput } from '../cluster/observe.ts';
import { exec } from '../exec.ts';
import type { Host } from '../lab/host.ts';
import { askJson } from '../rows/problems.ts';
import { waitFor } from '../wait-for.ts';
import { endJob, runUntilEnded, untilEndedOnce, untilJob } from './slurm-queue.ts';

/** Resolves with the job's ID. Each host has room for two such jobs. */
export async function sbatch(on: Host, options = '', script = 'true'): Promise<string> {
  const command = asUser(`sbatch --parsable --mem=10 -o /dev/null ${options}`);
  return (await exec(on, command, { input: `#!/bin/sh\n${script}\n` })).trim();
}

/** Starts a job that runs on `host` until `finishJob`. */
export async function startJob(host: Host, options = ''): Promise<string> {
  const job = await sbatch(
    host,
    `-w ${host.name} ${options}`,
    `touch /var/tmp/started-$SLURM_JOB_ID; ${runUntilEnded}`,
  );
  await untilOutput(host, `ls /var/tmp/started-${job}`, /^\/var/, 90_000);
  await untilJob(host, job, /JobState=RUNNING/);
  return job;
}

/** Fails unless the job completes on its first attempt. */
export async function finishJob(host: Host, job: string): Promise<void> {
  endJob([host], job);
  await untilEndedOnce(host, job);
}

/** Starts an `srun` or `salloc` from the first host. `finish` lets it end, and fails unless it succeeds. */
export async function startInteractive(program: 'srun' | 'salloc', ...hosts: readonly [Host, ...Host[]]) {
  const nodes = `-N ${hosts.length} -w ${hosts.map(({ name }) => name)}`;
  const script = `echo $SLURM_JOB_ID; ${runUntilEnded}`;
  const client = await hosts[0].spawn(asUser(`${program} --mem=10 ${nodes} sh -c '${script}'`));
  const explain = () => client.stderr.join('\n');
  const id = await waitFor(() => client.stdout[0], {
    what: `${program} to start`,
    timeoutMs: 60_000,
    explain,
  });
  async function finish(): Promise<void> {
    endJob(hosts, id);
    await waitFor(() => !client.isRunning, { what: `${program} to end`, timeoutMs: 60_000, explain });
    assert.equal((await client.exited).exitCode, 0, explain());
  }
  return { id, finish };
}

/** SLURM delays a requeued job by two minutes, and no test needs to see that. */
export const skipDelays = `squeue -rh -t PENDING -o '%i %r' | awk '$2 == "BeginTime" { print $1 }' |
xargs -r -I{} scontrol update jobid={} starttime=now`;

/** Waits until the accounting has exactly one record of the job, in this state. */
export const untilRecorded = (on: Host, job: string, state = 'COMPLETED') =>
  untilOutput(
    on,
    `sacct -nPX --duplicates -j ${job} -o State,User`,
    new RegExp(`^${state}\\|ada\\n$`),
    90_000,
  );

export interface RecoveredJob {
  readonly formerId: number;
  readonly id: number | null;
  readonly task: number | null;
  readonly user: string;
  readonly note: string;
}

/** Waits until `recovered-jobs` lists a job, such as `12`, or a task, such as `12_7`. */
export function untilListed(on: Host, label: string): Promise<RecoveredJob> {
  let all: RecoveredJob[] = [];
  const look = async () => {
    all = await askJson(on, 'service recovered-jobs');
    return all.find(
      ({ formerId, task }) => (task === null ? `${formerId}` : `${formerId}_${task}`) === label,
    );
  };
  return waitFor(look, {
    what: `job ${label} to be listed`,
    timeoutMs: 90_000,
    explain: () => JSON.stringify(all),
  });
}
