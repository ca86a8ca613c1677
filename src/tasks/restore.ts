// Restores files: pins one backup, lets restic write what is missing into a new folder with the owner's rights, and moves that into place.
import { chmodSync, chownSync, existsSync, lstatSync, mkdirSync, mkdtempSync, statfsSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { bytesOf, unescapedPath } from '../host/raw-paths.ts';
import type { RestoreResult } from '../model/backup.ts';
import { homesFolder, projectsFolder, sharedFolder, volumesFolder } from '../model/home.ts';
import type { Account, InputOf } from '../model/tasks.ts';
import { sizeText } from '../model/text.ts';
import { type Found, lookUp, topIn, visibleTo } from './catalogue.ts';
import { ensureParents } from './create-folders.ts';
import { Folder, namesIn } from './folder.ts';
import { type LeftOut, leftOutOf } from './left-out.ts';
import { Merge, Tally } from './merge.ts';
import { type Pin, Pins } from './pins.ts';
import {
  coarsened,
  comparable,
  decodedLikeRestic,
  isPartial,
  type Node,
  Restic,
  type Snapshot,
} from './restic.ts';
import { RestorePlan } from './restore-plan.ts';
import { unfitIn } from './vet.ts';
import { codeOf, discard, stagedAs, stagingFor, topOf, type Work } from './work.ts';

type Input = InputOf<'restore'>;

/** The folders whose entries are restored one at a time, so that a repeated restore of everything continues where it was. */
const containers = [sharedFolder, homesFolder, projectsFolder, volumesFolder];

const cachesNamedMax = 10;

interface Run {
  readonly input: Input;
  readonly work: Work;
  readonly restic: Restic;
  readonly snapshot: Snapshot;
  readonly leftOut: LeftOut;
  /** The top of the shared folders on this machine. */
  readonly top: string;
  readonly result: { -readonly [Key in keyof RestoreResult]-?: NonNullable<RestoreResult[Key]> };
  /** What restic could not fetch. */
  readonly failures: string[];
}

export async function restore(input: Input, work: Work): Promise<RestoreResult> {
  const top = topOf(input.shared);
  const pins = new Pins(top);
  // Only a repetition of the same command continues with the same backup.
  const key = JSON.stringify([input.account?.uid ?? 0, input.path, input.to, input.overwrite]);
  const pinned = pins.get(key);
  const sinceMs = pinned?.sinceMs ?? Date.now();
  // Until it has chosen a backup, an overwrite has changed nothing. A repetition, perhaps weeks later, must not go back that far.
  if (!input.dryRun && !pinned && !input.overwrite) pins.set(key, { sinceMs, snapshot: '' });
  const restic = await Restic.open(input.repository, work);
  const chosen = await choose(restic, input, pinned);
  if (typeof chosen === 'string') {
    if (!input.dryRun && !pinned) pins.delete(key);
    throw new Error(chosen);
  }
  const { snapshot, found } = chosen;
  if (!input.dryRun) pins.set(key, { sinceMs, snapshot: snapshot.id });
  const { short_id: backup, time: atMs } = snapshot;
  const leftOut = await leftOutOf(restic, snapshot);
  const result = {
    backup,
    atMs,
    isResumed: pinned !== undefined && input.backup === '',
    roomBytes: roomFor(top, input),
    files: 0,
    bytes: 0,
    kept: 0,
    blocked: [],
    denied: 0,
    caches: [],
    fileBytesMax: found.node.type === 'dir' ? (leftOut.fileBytesMax ?? 0) : 0,
  };
  const run: Run = { input, work, restic, snapshot, leftOut, top, result, failures: [] };
  await restoreBelow(run, input.path, found);
  if (run.failures.length > 0)
    throw new Error(
      `backup ${backup} is damaged: ${run.failures.length} files are still missing. Try an older one with --backup, and run "clusterctl backup check" as root`,
    );
  if (!input.dryRun) pins.delete(key);
  return result;
}

/** A quota shows in the free space of the home or the project. */
function roomFor(top: string, { path, to }: Input): number {
  const area = [top, ...namesIn((to || path).slice(sharedFolder.length)).slice(0, 2)].join('/');
  const { bavail, bsize } = statfsSync(
    lstatSync(area, { throwIfNoEntry: false })?.isDirectory() ? area : top,
  );
  return bavail * bsize;
}

/**
 * Chooses the backup that was asked for, or the pinned one, or the newest complete one that has the path. Otherwise, resolves with the reason
 * why there is none.
 */
async function choose(restic: Restic, input: Input, pin: Pin | undefined) {
  const visible = visibleTo(input, await restic.snapshots());
  const rankOf = ({ id, time }: Snapshot) =>
    id === pin?.snapshot ? 0 : time <= (pin?.sinceMs ?? time) ? 1 : 2;
  const isUsual = (each: Snapshot) => !isPartial(each) && input.clusters.includes(each.hostname);
  const candidates =
    input.backup === ''
      ? visible.filter(each => isUsual(each) || rankOf(each) === 0).sort((a, b) => rankOf(a) - rankOf(b))
      : visible.filter(({ short_id, id }) => [short_id, id].includes(input.backup));
  const [newest] = candidates;
  if (!newest) return 'there is no such backup: run "clusterctl backup list"';
  for (const snapshot of candidates) {
    const isOld = topIn(snapshot) === '' && input.path === sharedFolder;
    const found = await lookUp(restic, snapshot, isOld ? homesFolder : input.path, input.account);
    if (found) return { snapshot, found: isOld ? { ...found, names: [basename(homesFolder)] } : found };
  }
  const lacking = `${input.backup === '' ? 'no complete backup has' : 'the backup does not have'} this path`;
  return `${lacking}, ${await whyAbsent(restic, newest, input)}`;
}

async function whyAbsent(restic: Restic, snapshot: Snapshot, { path, account }: Input): Promise<string> {
  const { caches, fileBytesMax } = await leftOutOf(restic, snapshot);
  const cache = caches.find(each => `${path}/`.startsWith(`${each}/`));
  // Only somebody who could list its folder may learn that it was there.
  if (cache !== undefined && (await lookUp(restic, snapshot, dirname(cache), account)))
    return `because ${cache} is a cache: it has a CACHEDIR.TAG`;
  const usual = 'or you could not read it then';
  if (fileBytesMax === undefined) return usual;
  return `${usual}. The backup had no room for files larger than ${sizeText(fileBytesMax)}`;
}

async function restoreBelow(run: Run, path: string, found: Found): Promise<void> {
  if (!containers.includes(path)) return await restoreArea(run, path, found);
  for (const name of found.names) {
    const below = await lookUp(run.restic, run.snapshot, `${path}/${name}`);
    if (below) await restoreBelow(run, `${path}/${name}`, below);
  }
}

/**
 * Where the files come from and go to. `from` is a folder of the snapshot, and `into` the folder in /cluster that corresponds to it. restic
 * fetches from `root` downwards, so that the permissions of all folders on the way can be checked.
 */
function placesOf({ input, snapshot }: Run, path: string) {
  let container = dirname(path);
  while (!containers.includes(container)) container = dirname(container);
  const area = `${container}/${namesIn(path.slice(container.length))[0]}`;
  const base = input.to === '' ? container : dirname(path);
  const top = topIn(snapshot) ?? '';
  const [root = '', from = ''] = [container, base].map(each => top + each.slice(sharedFolder.length));
  const livePath = (inSnapshot: string) => sharedFolder + inSnapshot.slice(top.length);
  return { area, base, root, from, into: input.to || container, livePath };
}

/** Opens `into` with the account's rights. Undefined if it does not exist, unless `creates` is set. */
function openLive(
  { top }: Run,
  into: string,
  account: Account | undefined,
  creates: boolean,
): Folder | undefined {
  using shared = Folder.open(top, account);
  try {
    return shared.descend(namesIn(unescapedPath(into.slice(sharedFolder.length))), (parent, name) => {
      if (!creates || parent.entry(name)) return;
      // A folder that root creates must not shut the owner out.
      const { uid, gid } = parent.stats;
      using creator = Folder.open(parent.at().toString(), account ?? { uid, gids: [gid] });
      creator.act(() => mkdirSync(creator.at(name)));
    });
  } catch (error) {
    if (codeOf(error) === 'ENOENT' && !creates) return undefined;
    if (codeOf(error) === 'ENOTDIR')
      throw new Error('--to must name a folder, without a symbolic link on the way');
    throw codeOf(error) === 'EACCES' ? new Error('you cannot write to the folder of --to') : error;
  }
}

async function restoreArea(run: Run, path: string, { node, parents }: Found): Promise<void> {
  const { input, restic, snapshot, result, work } = run;
  const { area, root, from, into, livePath } = placesOf(run, path);
  const isSkeleton = (each: Node) =>
    input.isNewCluster &&
    dirname(livePath(each.path)) === area &&
    existsSync(`/etc/skel/${basename(each.path)}`);
  const overwrites = (each: Node) => input.overwrite || (each.type !== 'dir' && isSkeleton(each));
  work.progress('looking for missing files');
  const listedFrom = decodedLikeRestic(unescapedPath(from));
  using plan = new RestorePlan(
    listedFrom,
    openLive(run, into, input.account, false),
    input.account,
    overwrites,
  );
  for (const parent of parents)
    if (parent.path.startsWith(`${listedFrom}/`)) plan.add(parent, true);
    else if (parent.path.startsWith(`${root}/`)) plan.noteOwner(parent);
  const cachesIn = Map.groupBy(run.leftOut.caches, each => dirname(each));
  const caches: string[] = [];
  await restic.listBelow(snapshot.id, node.path, each => {
    if (plan.add(each)) caches.push(...(cachesIn.get(each.path) ?? []));
  });
  result.caches.push(...caches.slice(0, cachesNamedMax - result.caches.length));
  result.kept += plan.kept;
  result.denied += plan.denied.length;
  result.blocked.push(...plan.blocked.map(livePath));
  if (input.dryRun) {
    result.files += plan.files;
    result.bytes += plan.bytes;
  }
  if (input.dryRun || plan.wanted.length === 0) return;
  const account = input.account ?? ownerOf(run, area, into, plan);
  // A restore that was cut off on another member may still be running, so each has a folder of its own.
  const prefix = `restore-${input.account?.uid ?? 0}-`;
  for (const left of stagedAs(run.top, prefix)) discard(left);
  const staging = mkdtempSync(`${stagingFor(run.top, input.to || path)}/${prefix}`);
  try {
    const areaNode = [...parents, node].find(each => livePath(each.path) === area);
    const files = prepareStaging(staging, account, areaNode);
    const failed = await fetch(run, root, plan, files, account);
    using fetched = Folder.open(files);
    const unfit = [
      ...unfitIn(fetched, root, {
        account: input.account,
        foreign: plan.foreign,
        hasFailures: failed.length > 0,
        isOnTheWay: each => node.path.startsWith(`${each}/`),
      }),
    ];
    const [closed = [], incomplete = []] = ['closed', 'incomplete'].map(wanted =>
      unfit.filter(({ reason }) => reason === wanted).map(each => each.path),
    );
    result.denied += closed.length;
    run.failures.push(...new Set([...failed.map(comparable), ...incomplete]));
    if (closed.some(each => comparable(node.path).startsWith(`${each}/`))) return;
    const withheld = [...plan.denied, ...plan.skipped, ...failed, ...closed, ...incomplete];
    const way = unescapedPath(from.slice(root.length));
    // The backup may have only a name that looks the same.
    if (!existsSync(bytesOf(files + way))) return;
    using staged = fetched.descend(namesIn(way));
    moveIntoPlace(run, path, staged, { account, withheld, total: plan.files });
  } finally {
    discard(staging);
  }
}

/** `withheld` are paths in the snapshot, and `total` is the number of files for the progress. */
function moveIntoPlace(
  run: Run,
  path: string,
  staged: Folder,
  { account, withheld, total }: { account: Account | undefined; withheld: readonly string[]; total: number },
): void {
  const { input, result, work } = run;
  const { area, base, into, livePath } = placesOf(run, path);
  if (input.to === '' && !account) ensureParents(run.top, area);
  const unwanted = new Set(withheld.map(each => comparable(livePath(each))));
  const wanted = unescapedPath(path);
  const isOnTheWay = (raw: string) => wanted.startsWith(`${raw}/`);
  // A name that comes from restic's listing has lost its bytes.
  const isWanted = (raw: string) =>
    `${raw}/`.startsWith(`${wanted}/`) ||
    (path.includes('\uFFFD') && `${decodedLikeRestic(raw)}/`.startsWith(`${path}/`));
  const tally = new Tally();
  using live = openLive(run, into, account, true);
  const merge = new Merge(
    {
      ifExists: input.overwrite ? 'replace' : 'keep',
      ignoresSkeleton: input.isNewCluster,
      // A pattern can match more than was wanted.
      isWithheld: raw =>
        !(isOnTheWay(raw) || isWanted(raw)) || unwanted.has(comparable(bytesOf(raw).toString())),
      isOnTheWay,
      // The plan has counted the others.
      onDropped(raw) {
        if (decodedLikeRestic(raw).includes('\uFFFD')) result.kept += 1;
      },
      onProgress: each => work.progress(`moved ${each.files} of ${total} files into place`),
    },
    tally,
  );
  if (live) merge.folder(staged, live, unescapedPath(base));
  result.files += tally.files;
  result.bytes += tally.bytes;
  result.denied += tally.denied;
}

/** An administrator restores a home with its owner's rights. Only root can bring back the home itself, or the files of several owners. */
function ownerOf({ input, top }: Run, area: string, into: string, plan: RestorePlan): Account | undefined {
  const owner = input.owners[area];
  const home = lstatSync(top + area.slice(sharedFolder.length), { throwIfNoEntry: false });
  const isHers = owner && home?.uid === owner.uid && [...plan.owners].every(uid => uid === owner.uid);
  return isHers && (input.to === '' || `${into}/`.startsWith(`${area}/`)) ? owner : undefined;
}

/** Returns a new folder that the account can write to, but that only a process which root has started in it can reach. */
function prepareStaging(staging: string, account: Account | undefined, area: Node | undefined): string {
  const files = `${staging}/files`;
  mkdirSync(files, { recursive: true, mode: 0o700 });
  chmodSync(staging, 0o711);
  if (!account) return files;
  // A colleague's file cannot get its owner back, so it must inherit the project's group.
  const isProject = area !== undefined && area.uid !== account.uid && account.gids.includes(area.gid);
  chownSync(files, account.uid, isProject ? area.gid : (account.gids[0] ?? account.uid));
  chmodSync(files, isProject ? 0o2700 : 0o700);
  return files;
}

/** Lets restic write the wanted files into `files`. Resolves with the paths of those that are incomplete. */
async function fetch(
  { restic, snapshot, work }: Run,
  from: string,
  plan: RestorePlan,
  files: string,
  account: Account | undefined,
) {
  const patterns = restic.patternFile(coarsened(plan.wanted.map(each => each.slice(from.length))));
  const attributes = ['--include-xattr=user.*', '--include-xattr=system.posix_acl_*'];
  const options = [
    `--target=/proc/self/cwd/${basename(files)}`,
    `--include-file=${patterns}`,
    '--sparse',
    ...attributes,
  ];
  const failed = new Set<string>();
  let hasFinished = false;
  await restic.run(['--no-lock', 'restore', `${snapshot.id}:${from || '/'}`, ...options], {
    cwd: dirname(files),
    account,
    accepts: [1],
    onMessage({ message_type: type, percent_done: share }) {
      hasFinished ||= type === 'summary';
      if (!hasFinished) work.progress(`fetched ${Math.floor(100 * share)} %`);
    },
    onError(item, cause) {
      if (/(no space left on device|quota exceeded)$/.test(cause))
        throw new Error(
          'the shared folders or the quota are full: free some space, or restore a smaller part',
        );
      failed.add(from + item);
    },
  });
  if (!hasFinished)
    throw new Error('restic could not read the backup: run "clusterctl backup check" as root');
  return [...failed];
}
