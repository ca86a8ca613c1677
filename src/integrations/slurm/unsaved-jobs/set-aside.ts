// Sets aside the files of jobs that the previous slurmctld acknowledged but did not save. Otherwise, the next slurmctld would delete these
// files when it starts. The files stay in the state folder, so every later controller has them. No files are moved if job_state has an
// unknown format.
import { basename } from 'node:path';
import { textOrEmpty } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { SerialQueue } from '../../../host/serial.ts';
import { jobIdMax } from '../../../model/limits.ts';
import { jobIdGap } from '../limits.ts';
import { folders } from '../names.ts';
import { formerIdIn, type JobRequest, jobRequestFrom } from '../submission/job-request.ts';
import { requestVariable } from '../submission/job-submit.ts';
import { environmentFrom, nextJobIdIn } from './state-files.ts';

/**
 * The path of a file that belongs to a set-aside job, such as `1234.script`. The `offered` or `refused` file contains the result of the
 * resubmission: the job's new ID (0 if it was not resubmitted) and a note.
 */
export function unrecordedFile(
  id: number,
  part: 'script' | 'environment' | 'request' | 'offered' | 'refused',
): string {
  return `${folders.unrecorded}/${id}.${part}`;
}

/** Keeps the controller from resubmitting a job while a former controller is still handing in its files. */
export const unrecordedMutex = new SerialQueue();

/** Old IDs of the jobs that were set aside, in ascending order. */
export async function unrecordedIds(host: Host): Promise<readonly number[]> {
  const names = await host.listFolder(folders.unrecorded);
  const ids = new Set(names.flatMap(name => /^\d+(?=\.)/.exec(name) ?? []));
  return [...ids].map(Number).sort((a, b) => a - b);
}

/** The recorded submission of a job that was set aside; undefined when it is unknown. */
export async function requestAside(host: Host, id: number): Promise<JobRequest | undefined> {
  return jobRequestFrom(await textOrEmpty(host, unrecordedFile(id, 'request')));
}

/** The ID after the last saved job ID. Returns 0 if no job ID has been saved yet, or undefined if job_state has an unknown format. */
export async function nextSavedId(host: Host): Promise<number | undefined> {
  // If job_state is missing, fall back to job_state.old, as slurmctld does.
  const saved =
    (await host.readFile(`${folders.state}/job_state`)) ??
    (await host.readFile(`${folders.state}/job_state.old`));
  return saved === undefined ? 0 : nextJobIdIn(saved);
}

/**
 * Sets aside the job files that slurmctld would delete. Runs every time slurmctld is about to start, even after a crash.
 * @returns the lowest ID that is safe to assign to a new job (undefined if there is no minimum), whether job_state has a known format,
 * and whether there are batch jobs
 */
export async function setAside(host: Host): Promise<{
  readonly firstJobId: number | undefined;
  readonly isKnown: boolean;
  readonly hasJobs: boolean;
}> {
  await host.ensureFolder(folders.requests, { mode: 0o700, owner: 'slurm' });
  await host.ensureFolder(folders.unrecorded, { mode: 0o700, owner: 'slurm' });
  await host.ensureFolder(folders.starts, { mode: 0o700, owner: 'slurm' });
  const next = await nextSavedId(host);
  const jobs = await jobFolders(host, folders.state);
  if (next !== undefined) {
    await forgetLostResults(host, next);
    await moveAside(host, next);
  }
  const highest = [...jobs.keys()].reduce((max, id) => Math.max(max, id + 1), next ?? 0);
  const isUnused = next === 0 && jobs.size === 0;
  // When job IDs run out, SLURM wraps around to the lowest ID.
  const firstJobId = !isUnused && highest + jobIdGap < jobIdMax ? highest + jobIdGap : undefined;
  return { firstJobId, isKnown: next !== undefined, hasJobs: jobs.size > 0 };
}

/** Maps each job's ID to its folder. */
async function jobFolders(host: Host, state: string): Promise<ReadonlyMap<number, string>> {
  const found = new Map<number, string>();
  for (let hash = 0; hash < 10; hash++) {
    const folder = `${state}/hash.${hash}`;
    for (const name of await host.listFolder(folder))
      if (/^job\.\d+$/.test(name)) found.set(Number(name.slice('job.'.length)), `${folder}/${name}`);
  }
  return found;
}

/** Deletes the saved resubmission results for jobs whose new ID is `next` or higher. These jobs were lost again and must be resubmitted. */
async function forgetLostResults(host: Host, next: number): Promise<void> {
  for (const id of await unrecordedIds(host)) {
    const path = unrecordedFile(id, 'offered');
    if (Number.parseInt(await textOrEmpty(host, path), 10) >= next) await host.removeFile(path);
  }
}

/** The paths of those files of a job that exist. */
type JobPaths = Partial<Record<'request' | 'environment' | 'script', string>>;

/** Finds the files of the jobs with an ID of at least `firstId` in the state folder `state`. */
export async function lostJobs(
  host: Host,
  state: string,
  firstId: number,
): Promise<ReadonlyMap<number, JobPaths>> {
  const lost = [...(await jobFolders(host, state))].filter(([id]) => id >= firstId);
  const found = new Map<number, JobPaths>();
  if (lost.length === 0) return found;
  /** Maps each record's name to its path. The name is also in the job's environment. */
  const records = new Map<string, string>();
  const requests = `${state}/${basename(folders.requests)}`;
  for (const name of await host.listFolder(requests)) {
    const request = jobRequestFrom(await textOrEmpty(host, `${requests}/${name}`));
    if (request) records.set(request.request, `${requests}/${name}`);
  }
  for (const [id, folder] of lost) {
    const environment = await host.readFile(`${folder}/environment`);
    const request = records.get((environment && environmentFrom(environment)?.get(requestVariable)) ?? '');
    found.set(id, {
      ...(request !== undefined && { request }),
      ...(environment && { environment: `${folder}/environment` }),
      // The script comes last, so that an interrupted move is tried again.
      ...((await host.listFolder(folder)).includes('script') && { script: `${folder}/script` }),
    });
  }
  return found;
}

async function moveAside(host: Host, firstId: number): Promise<void> {
  for (const [id, paths] of await lostJobs(host, folders.state, firstId)) {
    const request =
      paths.request === undefined ? undefined : jobRequestFrom(await textOrEmpty(host, paths.request));
    // If this job is itself the resubmission of a lost job, only resubmit the original. The owners must match, because users can forge the
    // comment that names the original job.
    const formerId = formerIdIn(request?.comment ?? '');
    const former = formerId === undefined ? undefined : await requestAside(host, formerId);
    if (former && former.userId === request?.userId) continue;
    for (const [part, path] of Object.entries(paths))
      await host.rename(path, unrecordedFile(id, part as keyof JobPaths));
  }
}
