// Decides which image a name means for a job. The answers are kept as symbolic links in the home folder, which all members share: a link is
// created and read in one step.
import {
  closeSync,
  existsSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readlinkSync,
  readSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
} from 'node:fs';
import { homedir } from 'node:os';
import { dirname, resolve } from 'node:path';
import { imagesName } from '../../model/scratch.ts';
import { JobError } from '../job-error.ts';
import { ownScratch, type Say } from '../programs.ts';
import { isDigest, isFile, referenceFrom } from './reference.ts';
import { type Pinned, pin } from './registry.ts';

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

function replace(link: string, target: string): void {
  if (read(link) === target) return;
  const fresh = `${link}~${process.pid}-${Date.now()}`;
  mkdirSync(dirname(link), { recursive: true });
  symlinkSync(target, fresh);
  renameSync(fresh, link);
}

/** Only the first task of a job can create its link. */
function pinJob(link: string, pinned: string): void {
  mkdirSync(dirname(link), { recursive: true });
  symlinkSync(pinned, link);
  // Listing a shared folder is slow, so few jobs do it.
  if (!link.endsWith('00')) return;
  for (const other of readdirSync(dirname(link)).map(name => `${dirname(link)}/${name}`))
    if (Date.now() - (lstatSync(other, { throwIfNoEntry: false })?.mtimeMs ?? 0) > jobKeptMs)
      rmSync(other, { force: true });
}

function isSquashfs(file: string): boolean {
  const magic = Buffer.alloc(4);
  const descriptor = openSync(file, 'r');
  try {
    readSync(descriptor, magic);
  } finally {
    closeSync(descriptor);
  }
  return magic.toString() === 'hsqs';
}

/** enroot keeps an image's variables, folder and entrypoint in files that Apptainer does not read. @throws JobError for such an image */
function withoutEnroot(path: string): string {
  const stats = statSync(path);
  const isUnpacked =
    stats.isDirectory() && existsSync(`${path}/etc/rc`) && !existsSync(`${path}/.singularity.d`);
  if (isUnpacked || (stats.isFile() && isSquashfs(path)))
    throw new JobError(
      `${path} is an image in enroot's format, so the job would lack the image's variables`,
      'name the image that it was imported from, such as --container-image=nvcr.io/nvidia/pytorch:25.01-py3, or build a .sif file with "apptainer build"',
    );
  return path;
}

/**
 * Resolves with the absolute path of an image file, or with the name from {@link pin}. All steps of a job or an array get the
 * answer that the first one got.
 * @throws JobError
 */
export async function resolveImage(name: string, say: Say): Promise<string> {
  if (isFile(name)) {
    if (existsSync(name)) return resolve(withoutEnroot(name));
    throw new JobError(`the image file ${name} does not exist`, 'put it in a folder that all machines share');
  }
  const image = referenceFrom(name);
  const records = `${homedir()}/.cache/clusteros/images`;
  const key = `${image.registry}/${image.repository}@${image.version}`.replaceAll('/', '+');
  const { SLURM_ARRAY_JOB_ID, SLURM_JOB_ID, SLURM_CLUSTER_NAME } = process.env;
  const job =
    SLURM_JOB_ID && `${records}/jobs/${key}-${SLURM_CLUSTER_NAME}-${SLURM_ARRAY_JOB_ID ?? SLURM_JOB_ID}`;
  const last = read(`${records}/last/${key}`);
  const settled = isDigest(image.version) ? last : job && read(job);
  if (settled) return settled;
  const timeoutMs = last ? timeoutsMs.known : timeoutsMs.unknown;
  const { name: pinned, openUrl } = await pin(image, last?.startsWith('http:') === true, timeoutMs).catch(
    (error): Pinned => {
      if (error instanceof JobError) throw error;
      const why = `cannot reach ${image.registry} (${error.message || error.code})`;
      if (!last)
        throw new JobError(`${why} to look up ${name}`, 'check the name and the network, and try again');
      say(`${why}, so ${name} is the image that you used last`);
      return { name: last };
    },
  );
  try {
    replace(`${records}/last/${key}`, pinned);
    if (job) pinJob(job, pinned);
    // For resolve.sh, which even one look at the shared folders would slow down.
    const scratch = openUrl && ownScratch();
    if (scratch)
      replace(`${scratch}/${imagesName}/confirm/${name.replaceAll('/', '+')}`, `${openUrl} ${pinned}`);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code !== 'EEXIST')
      say(`cannot note which image ${name} is, so the next step may get another: ${message}`);
  }
  return (job && read(job)) || pinned;
}
