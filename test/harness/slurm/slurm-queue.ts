// Submits SLURM jobs as an ordinary user, and waits until the jobs or the copies of the queue have an expected state.
import assert from 'node:assert/strict';
import { clusterctl } from '../agents/agent-host.ts';
import { exec } from '../exec.ts';
import type { Host } from '../lab/host.ts';
import { waitFor } from '../wait-for.ts';

/** Runs a command as the ordinary user "games", which exists on every Debian system. */
export const asUser = ['setpriv', '--reuid', 'games', '--regid', 'games', '--clear-groups'];

export function runAsUser(on: Host, argv: readonly string[], options?: Parameters<Host['run']>[1]) {
  return on.run([...asUser, ...argv], options);
}

/** Submits a shell script. Resolves with the job ID. */
export async function submit(on: Host, script: string, ...args: string[]): Promise<string> {
  const argv = ['sbatch', '--parsable', '-D', '/', '-o', '/dev/null', ...args];
  const { exitCode, stdout, stderr } = await runAsUser(on, argv, { input: `#!/bin/sh\n${script}\n` });
  assert.equal(exitCode, 0, stderr);
  return stdout.trim();
}

const endFilePrefix = '/run/end-job-';

/** Script of a job that runs until the test calls {@link endJob}. On a busy computer, a fixed `sleep` can end too early. */
export const runUntilEnded = `until [ -e ${endFilePrefix}$SLURM_JOB_ID ]; do sleep 0.2; done`;

/** Lets a {@link runUntilEnded} job complete. Each host has its own /run, so pass all hosts on which the job may run. */
export function endJob(hosts: readonly Host[], job: string): void {
  for (const host of hosts) host.writeFile(`${endFilePrefix}${job}`, '');
}

/** Returns SLURM's description of a job in one line; empty if SLURM does not respond. */
export async function jobText(on: Host, job: string): Promise<string> {
  return (await on.run(['scontrol', '-o', 'show', 'job', job], { timeoutMs: 15_000 })).stdout;
}

/** Waits until SLURM's description of a job matches the pattern. */
export async function untilJob(
  on: Host,
  job: string,
  pattern: RegExp,
  timeoutMs = 60_000,
  explain = () => jobText(on, job),
): Promise<void> {
  const what = `job ${job} to match ${pattern}`;
  await waitFor(async () => pattern.test(await jobText(on, job)), { timeoutMs, what, explain });
}

/** Waits until a job has completed successfully on its first attempt. */
export const untilEndedOnce = (on: Host, job: string, timeoutMs?: number, explain?: () => Promise<string>) =>
  untilJob(on, job, /JobState=COMPLETED .*Restarts=0 /, timeoutMs, explain);

const savedQueue = '/var/lib/slurm/slurmctld/job_state';

/** Keeps slurmctld from saving its queue again: opening a pipe without a reader waits forever. @returns the path of the pipe */
export async function blockSaving(holder: Host): Promise<string> {
  const pipe = `${savedQueue}.new`;
  await waitFor(() => exec(holder, `mkfifo --mode=666 ${pipe}`), {
    what: 'slurmctld to finish saving its queue',
  });
  return pipe;
}

/** Waits until the saved queue contains `mark`. @returns the time of the save in seconds since 1970 */
async function untilSaved(holder: Host, mark: string): Promise<number> {
  const look = () => exec(holder, `grep -q ${mark} ${savedQueue} && stat -c %.Y ${savedQueue}`);
  return Number(await waitFor(look, { timeoutMs: 30_000, what: 'slurmctld to save its queue' }));
}

interface Part {
  readonly role: string;
  readonly copy: string;
  readonly copiedAtMs: number;
}

/**
 * Waits until slurmctld on `holder` has saved its queue, and until this number of standbys have a copy of the saved queue. slurmctld saves
 * its queue every few seconds, but only after a change. Therefore, this function changes the comment of `job`, which must not have ended.
 */
export async function queueKept(
  holder: Host,
  job: string,
  standbys: number,
  ask: Ask = clusterctl,
): Promise<void> {
  const mark = crypto.randomUUID();
  await exec(holder, `scontrol update jobid=${job} comment=${mark}`);
  const savedAt = await untilSaved(holder, mark);
  await untilCopied(holder, savedAt * 1000, standbys, ask);
}

/** Waits until this number of standbys have a copy of everything that is now in the state folder on `holder`. */
export async function stateCopied(holder: Host, standbys: number, ask: Ask = clusterctl): Promise<void> {
  // A marker file forces a new copy. Do this twice, because the agent may have started to read the first copy before this call.
  for (let copies = 0; copies < 2; copies++) {
    const markedAtMs = (await exec(holder, 'date +%s%3N | tee /var/lib/slurm/slurmctld/marker')).trim();
    await untilCopied(holder, Number(markedAtMs), standbys, ask);
  }
}

/** Runs clusterctl, and resolves with its parsed output. */
type Ask = (host: Host, args: readonly string[]) => Promise<unknown>;

async function untilCopied(
  holder: Host,
  sinceMs: number,
  standbys: number,
  ask: Ask = clusterctl,
): Promise<void> {
  let last: unknown;
  await waitFor(
    async () => {
      last = await ask(holder, ['service', 'show', 'slurm']);
      const { parts } = last as { readonly parts: readonly Part[] };
      const have = parts.filter(
        ({ role, copy, copiedAtMs }) => role === 'standby' && copy === 'current' && copiedAtMs >= sinceMs,
      );
      return have.length >= standbys;
    },
    {
      what: `${standbys} standbys to copy the queue`,
      timeoutMs: 60_000,
      explain: () => JSON.stringify(last),
    },
  );
}
