// Decides which image a name means for a job. The answers are kept as symbolic links in the home folder, which all members share: a link is
// created and read in one step.
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readlinkSync,
  renameSync,
  rmSync,
  symlinkSync,
} from 'node:fs';
import { homedir } from 'node:os';
import { resolve } from 'node:path';
import { JobError } from '../job-error.ts';
import type { Say } from '../programs.ts';
import { isDigest, isFile, referenceFrom } from './reference.ts';
import { pinnedName } from './registry.ts';

/** A registry that is down delays each submission by the shorter time. */
const timeoutsMs = { known: 4000, unknown: 20_000 };
/** Longer than a job or an array is likely to last. */
const jobKeptMs = 60 * 86_400_000;

function read(link: string): string | undefined {
  try {
    return readlinkSync(link);
  } catch {
    // The name is then looked up again.
    return undefined;
  }
}

/** @param job the link for the present job, which is only created if no other task has done so */
function remember(folder: string, pinned: string, isNew: boolean, job: string | undefined): void {
  mkdirSync(folder, { recursive: true });
  if (isNew) {
    const fresh = `${folder}/job-new-${process.pid}-${Date.now()}`;
    symlinkSync(pinned, fresh);
    renameSync(fresh, `${folder}/last`);
    for (const name of readdirSync(folder).filter(each => each.startsWith('job-')))
      if (Date.now() - (lstatSync(`${folder}/${name}`, { throwIfNoEntry: false })?.mtimeMs ?? 0) > jobKeptMs)
        rmSync(`${folder}/${name}`, { force: true });
  }
  if (job) symlinkSync(pinned, job);
}

/**
 * Resolves with the absolute path of an image file, or with the result of {@link pinnedName}. All steps of a job or an array get the
 * answer that the first one got.
 * @throws JobError
 */
export async function resolveImage(name: string, say: Say): Promise<string> {
  if (isFile(name)) {
    if (existsSync(name)) return resolve(name);
    throw new JobError(`the image file ${name} does not exist`, 'put it in a folder that all members share');
  }
  const image = referenceFrom(name);
  const folder = `${homedir()}/.cache/clusteros/images/${image.registry}/${image.repository.replaceAll('/', '+')}@${image.version}`;
  const { SLURM_ARRAY_JOB_ID, SLURM_JOB_ID, SLURM_CLUSTER_NAME } = process.env;
  const job = SLURM_JOB_ID && `${folder}/job-${SLURM_CLUSTER_NAME}-${SLURM_ARRAY_JOB_ID ?? SLURM_JOB_ID}`;
  const last = read(`${folder}/last`);
  const settled = isDigest(image.version) ? last : job && read(job);
  if (settled) return settled;
  const timeoutMs = last ? timeoutsMs.known : timeoutsMs.unknown;
  const pinned = await pinnedName(image, last?.startsWith('http:') === true, timeoutMs).catch(error => {
    if (error instanceof JobError) throw error;
    const why = `cannot reach ${image.registry} (${error.message || error.code})`;
    if (!last)
      throw new JobError(`${why} to look up ${name}`, 'check the name and the network, and try again');
    say(`${why}, so ${name} is the image that you used last`);
    return last;
  });
  try {
    if (pinned !== last || job) remember(folder, pinned, pinned !== last, job);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code !== 'EEXIST')
      say(`cannot note which image ${name} is, so the next step may get another: ${message}`);
  }
  return (job && read(job)) || pinned;
}
