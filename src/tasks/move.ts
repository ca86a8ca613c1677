// Moves everybody's files into the shared folders: from another storage, or from a folder of this member. The originals are kept.

import {
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmdirSync,
  statfsSync,
  unlinkSync,
} from 'node:fs';
import { hostname } from 'node:os';
import { basename, dirname } from 'node:path';
import { bytesOf, rawOf } from '../host/raw-paths.ts';
import { sharedFolder } from '../model/home.ts';
import { messageOf } from '../model/service-error.ts';
import { type InputOf, type OutputOf, pendingSuffix, type Shared } from '../model/tasks.ts';
import { ensureParents } from './create-folders.ts';
import { Folder, namesIn } from './folder.ts';
import { Merge, Tally } from './merge.ts';
import { keepOriginals, parents, putBack, setAside, skippedIn } from './set-aside.ts';
import { discard, isStorageError, mountPrivately, stagingFor, stream, topOf, type Work } from './work.ts';

const progressPollMs = 500;
/** More files that cannot be read mean that the old storage is failing. */
const unreadableMax = 100;
const writeFailure = /^cp: (error|failed to (close|preserve ownership))/;

type Skipped = OutputOf<'move'>['skipped'][number];

export async function tryMount({ storage }: InputOf<'try-mount'>, work: Work): Promise<null> {
  const top = mountPrivately({ ...storage, options: [...storage.options, 'retry=0'] }, work);
  try {
    const probe = mkdtempSync(`${top}/.clusteros-`);
    const { uid } = lstatSync(probe);
    rmdirSync(probe);
    if (uid !== 0) throw new Error(`root's files get the UID ${uid}`);
  } catch (error) {
    throw new Error(`export ${storage.what} with rw,no_root_squash (${messageOf(error)})`);
  }
  return null;
}

/** The folders that move one at a time, relative to `top`: each home, each project, each namespace's volumes, and whatever else root has put there. */
function areasIn(top: string): readonly string[] {
  return readdirSync(top, { withFileTypes: true }).flatMap(entry => {
    const { name } = entry;
    if (parents.includes(name) && entry.isDirectory())
      return readdirSync(`${top}/${name}`).map(each => `${name}/${each}`);
    const isHidden = name === 'lost+found' || name.startsWith('.');
    return isHidden ? [] : [name];
  });
}

export async function move({ shared, source }: InputOf<'move'>, work: Work): Promise<OutputOf<'move'>> {
  const top = topOf(shared);
  const from = typeof source === 'string' ? source : mountPrivately(source, work);
  mkdirSync(top, { recursive: true, mode: 0o755 });
  refuseOverlap(from, top);
  putBack(top);
  const tally = new Tally();
  const areas = areasIn(from);
  const skipped = skippedIn(from).filter(({ area }) => !areas.includes(area));
  for (const [at, area] of areas.entries()) {
    const progress = (text: string) => work.progress(`folder ${at + 1} of ${areas.length}: ${text}`);
    const { entries, cause } = await moveArea(`${from}/${area}`, shared, area, tally, progress);
    if (entries > 0) skipped.push({ area, entries, cause });
    // Other entries of an NFS server are not ours.
    if (!parents.includes(area.split('/')[0] ?? '')) continue;
    refuseOverlap(from, topOf(shared));
    setAside(from, area, skipped);
  }
  const { conflicts } = tally;
  if (typeof source !== 'string')
    return { conflicts, keptIn: `${source.what}/${keepOriginals(from)}`, skipped };
  const done = source.slice(0, -pendingSuffix.length);
  renameSync(source, done);
  keepOriginals(done);
  return { conflicts, keptIn: done, skipped };
}

/** One NFS export can have several names, and one can lie inside another. The move would then put the only copy aside. */
function refuseOverlap(from: string, top: string): void {
  const mark = mkdtempSync(`${top}/.moving-`);
  const places = [from, ...readdirSync(from).map(name => `${from}/${name}`)];
  const overlaps = places.some(each => existsSync(`${each}/${basename(mark)}`));
  rmdirSync(mark);
  if (overlaps)
    throw new Error('the old storage contains the new one: run "clusterctl home set" again with --no-move');
}

async function moveArea(
  source: string,
  shared: Shared,
  area: string,
  tally: Tally,
  progress: (text: string) => void,
): Promise<Omit<Skipped, 'area'>> {
  const top = topOf(shared);
  const staging = `${stagingFor(top, `${sharedFolder}/${area}`)}/move-${hostname()}`;
  const parent = dirname(`${sharedFolder}/${area}`);
  discard(staging);
  mkdirSync(staging, { mode: 0o700 });
  try {
    const skipped = await copy(source, staging, shared.isMount ? 0 : localReserveMib(staging), progress);
    ensureParents(top, `${sharedFolder}/${area}`);
    using staged = Folder.open(staging);
    using live = Folder.open(dirname(`${top}/${area}`));
    const onProgress = ({ files }: Tally) => progress(`${files} files are in place`);
    new Merge({ ifExists: 'keep-both', ignoresSkeleton: true, onProgress }, tally).folder(
      staged,
      live,
      rawOf(parent),
    );
    return skipped;
  } finally {
    discard(staging);
  }
}

/** Root could fill the system disk, which the agent needs. A shared storage keeps its own reserve. */
function localReserveMib(folder: string): number {
  const { blocks, bsize } = statfsSync(folder);
  return Math.min(4096, (blocks * bsize) / 10 / 2 ** 20);
}

/** Leaves out the entries that only their owner is to blame for, such as one whose path is too long. @throws Error if a storage fails */
async function copy(
  source: string,
  into: string,
  reserveMib: number,
  progress: (text: string) => void,
): Promise<Omit<Skipped, 'area'>> {
  const freeMib = () => {
    const { bfree, bsize } = statfsSync(into);
    return Math.round((bfree * bsize) / 2 ** 20);
  };
  const before = freeMib();
  const full = new AbortController();
  const watch = () => {
    if (freeMib() < reserveMib) full.abort();
    progress(`copied about ${Math.max(0, before - freeMib())} MiB`);
  };
  const timer = setInterval(watch, progressPollMs);
  const skipped = { entries: 0, cause: '' };
  let failure: string | undefined;
  let unreadable = 0;
  const exitCode = await stream(
    ['cp', '--archive', '--sparse=always', '--target-directory', into, '--', source],
    {
      signal: full.signal,
      onError(line) {
        const cause = line.replace(/.*: /, '');
        // The file itself has arrived, without its ACL.
        if (line.startsWith('cp: preserving permissions') && cause === 'Operation not supported') return;
        if (line.startsWith('cp: error reading')) unreadable += 1;
        else if (cause !== 'File too large' && (isStorageError(cause) || writeFailure.test(line)))
          failure ||= cause;
        skipped.entries += 1;
        skipped.cause ||= cause;
      },
    },
  ).finally(() => clearInterval(timer));
  if (full.signal.aborted) throw new Error(`the system disk has no room for ${basename(source)}`);
  const hasFinished = exitCode === 0 || exitCode === 1;
  if (failure || unreadable > unreadableMax || !hasFinished)
    throw new Error(`cannot copy ${basename(source)}: ${failure || skipped.cause || 'cp was killed'}`);
  if (skipped.entries > 0) await dropIncomplete(dirname(source), into);
  return skipped;
}

/** cp leaves the beginning of a file that it could not copy to the end. */
async function dropIncomplete(from: string, into: string): Promise<void> {
  using staged = Folder.open(into);
  await stream(['find', into, '-type', 'f', '-printf', '%s %P\\0'], {
    separator: '\0',
    encoding: 'latin1',
    onOutput(record) {
      const path = record.slice(record.indexOf(' ') + 1);
      const original = lstatSync(bytesOf(`${rawOf(from)}/${path}`), { throwIfNoEntry: false });
      if (original?.size === Number.parseInt(record, 10)) return;
      // cp could name the original, but the path of the copy may be longer than PATH_MAX.
      using parent = staged.descend(namesIn(dirname(path)));
      unlinkSync(parent.at(basename(path)));
    },
  });
}
