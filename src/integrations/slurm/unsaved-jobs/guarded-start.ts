// Starts slurmctld without losing jobs or reusing their IDs. First sets aside the jobs that the previous slurmctld had not saved. Then sets
// the next job ID and installs job_submit.lua, which records submissions. If the script fails to load, the agent starts slurmctld without
// it.

import { textOrEmpty } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { jobIdMax } from '../../../model/limits.ts';
import { ServiceError } from '../../../model/service-error.ts';
import { generate, isOurs } from '../config/generated-files.ts';
import { files } from '../names.ts';
import { jobSubmitText } from '../submission/job-submit.ts';
import { pausedPartitions, withoutPause, withPause } from './scheduling-pause.ts';
import { setAside } from './set-aside.ts';

/**
 * The lines after this marker apply only to a single run of slurmctld, and are not part of the desired configuration. Never change this
 * text: agents look for it in files written by older versions.
 */
const startMark = '# Of this start only.\n';
const problemMark = '# Problem: ';
const restoredMark = '# Restored after a crash or failover at: ';

const notFound =
  'job_state is from an unknown SLURM release, so lost jobs cannot be found: users must check the jobs that they submitted just before the failover';
const notRecorded = `jobs lost in a failover will be listed but not resubmitted: ${files.jobSubmit} was not installed by ClusterOS, or slurmctld cannot load job_submit/lua`;

/**
 * Writes slurmctld's configuration, including the lines that apply only to this run, and then starts slurmctld.
 * @param saved true if the previous slurmctld ran on this machine and saved its full state, so all job IDs are known
 * @param start starts slurmctld once the configuration has been written
 */
export async function startKeeping(
  host: Host,
  { conf, saved, wallMs }: { readonly conf: string; readonly saved: boolean; readonly wallMs: number },
  start: () => Promise<void>,
): Promise<void> {
  const { firstJobId, isKnown, hasJobs } = await setAside(host);
  // A restart for new settings does not bring an outdated queue up to date.
  const isPaused = saved ? (await pausedPartitions(host)).length > 0 : hasJobs;
  const nowS = firstJobId === undefined && !hasJobs ? undefined : Math.floor(wallMs / 1000);
  const restoredS = saved ? await restoredAtS(host) : nowS;
  const restoredId = Number(await textOrEmpty(host, files.restoredJobId)) || 0;
  const lowestId = Math.max(
    saved ? 0 : (firstJobId ?? 0),
    restoredId > 0 && restoredId < jobIdMax - 1 ? restoredId + 1 : 0,
  );
  const begin = async (records: boolean) => {
    const lines = [
      ...(lowestId === 0 ? [] : [`FirstJobId=${lowestId}`]),
      ...(restoredS === undefined ? [] : [`${restoredMark}${restoredS}`]),
      ...(isKnown ? [] : [`${problemMark}${notFound}`]),
      records ? 'JobSubmitPlugins=lua' : `${problemMark}${notRecorded}`,
    ];
    const text = `${isPaused ? withPause(conf) : conf}${startMark}${lines.map(line => `${line}\n`).join('')}`;
    await host.writeFile(files.controllerConf, text, { mode: 0o644 });
    await start();
  };
  // If an operator has installed their own script, `generate` leaves it in place.
  await generate(host, { path: files.jobSubmit, text: jobSubmitText(), mode: 0o644 });
  const records = isOurs(await textOrEmpty(host, files.jobSubmit));
  try {
    await begin(records);
  } catch (error) {
    // slurmctld cannot load the script, for example because Lua is missing. Start without the script, and report the problem.
    if (!records || !(error instanceof ServiceError && /job_submit/.test(error.message))) throw error;
    await begin(false);
  }
}

/** Returns the configuration `text` without what applies only to a single run of slurmctld. */
export function withoutStartLines(text: string): string {
  const at = text.lastIndexOf(startMark);
  return withoutPause(at < 0 ? text : text.slice(0, at));
}

/** Why the running slurmctld cannot find or record lost jobs; undefined if it can. */
export async function startProblem(host: Host): Promise<string | undefined> {
  const lines = (await textOrEmpty(host, files.controllerConf)).split('\n');
  return lines.find(line => line.startsWith(problemMark))?.slice(problemMark.length);
}

/** When slurmctld last started from a queue that may be outdated, in seconds since the Unix epoch; undefined if it never did. */
export async function restoredAtS(host: Host): Promise<number | undefined> {
  const lines = (await textOrEmpty(host, files.controllerConf)).split('\n');
  return Number(lines.find(line => line.startsWith(restoredMark))?.slice(restoredMark.length)) || undefined;
}
