// Deletes old caches from the scratch folders. Only if room is needed, it also deletes newer caches, and then old data, the oldest first.
// An entry goes as a whole, because an environment or a data set would be broken without its rarely used files. Each folder is read and
// changed as its owner.
import { readdirSync, readFileSync, readlinkSync, realpathSync } from 'node:fs';
import { isWithin, mountOf } from '../host/mounts.ts';
import { bytesOf } from '../host/raw-paths.ts';
import { untraceable } from '../host/untraceable.ts';
import { imagesName, loginTmpName, stagedName, tmpdirsName } from '../model/scratch.ts';
import type { InputOf, OutputOf } from '../model/tasks.ts';
import { type Command, presentMounts, run, stream } from './work.ts';

type Input = InputOf<'clean-scratch'>;
type Kind = 'tmpdir' | 'cache' | 'data';

/** Data that was used within this time stays, however full the disk is. */
const keptMs = 30 * 86_400_000;
const idleMs = 600_000;
/** With relatime, the kernel records a read only once a day (mount(8)). */
const relatimeMs = 86_400_000;
/** For one program, and for all deletions of one user. She can make them hang, which must not keep the other folders from their turn. */
const timeoutMs = 600_000;
/** For each folder, so that one user cannot exhaust this program's memory. Further entries wait for a later run. */
const entriesMax = 20_000;

/** The folders whose entries go one by one. Every other entry at the top is data. */
const containers: readonly (readonly [string, Kind])[] = [
  [tmpdirsName, 'tmpdir'],
  [stagedName, 'cache'],
  [imagesName, 'data'],
  [loginTmpName, 'data'],
  ['.cache', 'cache'],
];

interface Entry {
  readonly owner: Input['folders'][number];
  /** The raw path. */
  readonly path: string;
  readonly kind: Kind;
  bytes: number;
  usedAtMs: number;
  isHeld: boolean;
}

const asOwner = ({ uid }: Entry['owner']): Command =>
  uid === process.getuid?.()
    ? ['env']
    : ['setpriv', ...untraceable, `--reuid=${uid}`, `--regid=${uid}`, '--clear-groups'];

/** Lists the entries of a folder, with the time of the last change anywhere in it. */
async function entriesOf(owner: Entry['owner'], folder: string) {
  const entries = new Map<string, Entry>();
  let changedAtMs = 0;
  // A running job holds a staged copy with a link to its /tmp (src/jobs/stage.ts). Such a link gets the type H.
  const typed = [
    '(',
    '-path',
    '*/holds/*',
    '-type',
    'l',
    '-xtype',
    'd',
    '-printf',
    'H',
    '-o',
    '-printf',
    '%y',
    ')',
  ];
  const exitCode = await stream(
    [...asOwner(owner), 'find', folder, '-xdev', ...typed, '-printf', ' %b %As %Cs %P\\0'],
    {
      timeoutMs,
      separator: '\0',
      encoding: 'latin1',
      onOutput(record) {
        const [head = '', type, blocks, readS, changedS] = /^(\w) (\d+) (-?\d+) (\d+) /.exec(record) ?? [];
        const inside = record.slice(head.length);
        // A search reads the folders, and this program changes them.
        if (inside === tmpdirsName || type !== 'd')
          changedAtMs = Math.max(changedAtMs, 1000 * Number(changedS));
        if (inside === '' || containers.some(([name]) => isWithin(name, inside))) return;
        const [container = '', kind = 'data'] = containers.find(([name]) => isWithin(inside, name)) ?? [];
        const [name] = inside.slice(container === '' ? 0 : container.length + 1).split('/', 1);
        const path = [folder, container, name].filter(Boolean).join('/');
        if (entries.size >= entriesMax && !entries.has(path)) return;
        const entry = entries.getOrInsertComputed(path, () => ({
          owner,
          path,
          kind,
          bytes: 0,
          usedAtMs: 0,
          isHeld: false,
        }));
        entry.bytes += 512 * Number(blocks);
        entry.usedAtMs = Math.max(
          entry.usedAtMs,
          1000 * Number(changedS),
          type === 'f' ? 1000 * Number(readS) : 0,
        );
        entry.isHeld ||= container === stagedName && type === 'H';
      },
    },
  );
  return { entries: exitCode < 0 ? [] : [...entries.values()], changedAtMs };
}

/** The raw paths that any process has open or mapped, or works in. */
function pathsInUse(): readonly string[] {
  const orNothing = <T>(read: () => readonly T[]) => {
    try {
      return read();
    } catch {
      // The process has ended.
      return [];
    }
  };
  const paths = readdirSync('/proc')
    .filter(name => /^\d+$/.test(name))
    .flatMap(pid => [
      ...['cwd', ...orNothing(() => readdirSync(`/proc/${pid}/fd`).map(fd => `fd/${fd}`))].flatMap(link =>
        orNothing(() => [readlinkSync(`/proc/${pid}/${link}`, 'latin1')]),
      ),
      ...orNothing(() => readFileSync(`/proc/${pid}/maps`, 'latin1').match(/\/.*/g) ?? []),
    ]);
  return [...new Set(paths)];
}

/** The IDs of the jobs on this machine. One may have no process of its user for days, such as an allocation between two steps. */
const runningJobs = () =>
  run(['ps', '-ww', '--user', '0', '--format', 'args=']).match(/(?<=^slurmstepd: \[)\d+/gm) ?? [];

/** Deletes an entry unless it has been used since it was listed. Resolves with true if it is gone. */
async function remove({ owner, path, usedAtMs }: Entry): Promise<boolean> {
  const onPath = (command: readonly string[], onOutput = () => {}) =>
    stream([...asOwner(owner), 'xargs', '-0', '-I', 'PATH', ...command], {
      input: bytesOf(`${path}\0`),
      timeoutMs,
      onOutput,
    });
  const since = `@${usedAtMs / 1000 + 1}`;
  let isUsed = false;
  const newer = ['(', '-newerct', since, '-o', '-type', 'f', '-newerat', since, ')', '-print', '-quit'];
  const exitCode = await onPath(['find', 'PATH', '-xdev', ...newer], () => (isUsed = true));
  if (exitCode !== 0 || isUsed) return false;
  await onPath([
    'find',
    'PATH',
    '-xdev',
    '-type',
    'd',
    '!',
    '-writable',
    '-execdir',
    'chmod',
    'u+w',
    '{}',
    '+',
  ]);
  return (await onPath(['rm', '-rf', '--one-file-system', 'PATH'])) === 0;
}

export async function cleanScratch({
  folders,
  nowMs,
  neededBytes,
}: Input): Promise<OutputOf<'clean-scratch'>> {
  const expired: Entry[] = [];
  const spare: Entry[] = [];
  const oldData: Entry[] = [];
  for (const owner of folders) {
    const folder = realpathSync(owner.path);
    const { options = [] } = mountOf(presentMounts(), folder) ?? {};
    const { entries, changedAtMs } = await entriesOf(owner, folder);
    // Without atime, nothing shows what she reads, so her data stays. Each of her jobs changes the folder, which does for the caches.
    const isBlind = options.includes('noatime');
    if (isBlind && !owner.isIdle) continue;
    for (const entry of entries.filter(({ isHeld, kind }) => !isHeld && !(isBlind && kind === 'data'))) {
      const ageMs = nowMs - Math.max(entry.usedAtMs, isBlind ? changedAtMs : 0);
      // A power cut has left this /tmp of a job.
      const isOld = ageMs > (entry.kind === 'tmpdir' && owner.isIdle ? idleMs : keptMs);
      if (isOld) (entry.kind === 'data' ? oldData : expired).push(entry);
      else if (entry.kind === 'cache' && owner.isIdle && ageMs > relatimeMs + idleMs) spare.push(entry);
    }
  }
  const jobs = runningJobs();
  const inUse = [
    ...pathsInUse(),
    ...expired
      .map(({ path }) => path)
      .filter(path => jobs.some(job => path.endsWith(`/${tmpdirsName}/${job}`))),
  ];
  const spentMs = new Map<Entry['owner'], number>();
  let freedBytes = 0;
  const oldestFirst = (all: readonly Entry[]) => all.toSorted((a, b) => a.usedAtMs - b.usedAtMs);
  for (const [at, entry] of [...expired, ...oldestFirst(spare), ...oldestFirst(oldData)].entries()) {
    if (at >= expired.length && freedBytes >= neededBytes) break;
    const startMs = performance.now();
    const earlierMs = spentMs.get(entry.owner) ?? 0;
    if (earlierMs >= timeoutMs || inUse.some(path => isWithin(path, entry.path))) continue;
    if (await remove(entry)) freedBytes += entry.bytes;
    spentMs.set(entry.owner, earlierMs + performance.now() - startMs);
  }
  return { cleaned: folders.map(({ path }) => path), freedBytes };
}
