// Finds the programs that compute on a GPU outside of jobs and pods, such as a training that the owner has started by ssh or in Docker.
import { textOrEmpty } from '../../host/file-text.ts';
import { entriesOf } from '../../host/getent.ts';
import type { Host } from '../../host/host.ts';
import { oneLine } from '../../model/one-line.ts';

/** A process that the driver lists as computing. */
export interface Client {
  /** The card's PCI address or device file. */
  readonly card: string;
  readonly pid: number;
  /** Undefined if the driver does not say. */
  readonly usedMib: number | undefined;
  /** Whether it also uses the card for graphics. */
  readonly draws?: boolean;
}

/** The drivers also list a desktop's programs if they decode video or use Vulkan. Not all of them draw, so these are their names. */
const desktopPrograms =
  /^(Xorg|Xwayland|gnome-|gjs|mutter|nautilus|kwin|plasmashell|xdg-desktop|snapd-desktop|firefox|RDD Process|thunderbird|chrom|code$|slack|zoom|ptyxis|kgx|loupe|papers)/;
/** With more than this, even such a program would take a job's memory. */
const desktopMibMax = 1024;
/** Users can choose the names only below user.slice. */
const scheduled = /^0::\/(system\.slice\/[^/]*slurmstepd\.scope|kubepods[^/]*)\//m;
const ancestorsMax = 64;

/** Empty if the process has ended. */
const procFile = (host: Host, pid: number, name: string) =>
  textOrEmpty(host, `/proc/${pid}/${name}`).catch(() => '');

async function processOf(host: Host, pid: number) {
  const status = await procFile(host, pid, 'status');
  const field = (name: string) => new RegExp(`^${name}:\\s+(.*?)(\\t|$)`, 'm').exec(status)?.[1] ?? '';
  return { name: field('Name'), uid: field('Uid'), parent: Number(field('PPid')) };
}

async function isScheduled(host: Host, pid: number): Promise<boolean> {
  if (scheduled.test(await procFile(host, pid, 'cgroup'))) return true;
  // Without control groups, SLURM too knows a job's processes only by their parents.
  let at = pid;
  for (let depth = 0; at > 1 && depth < ancestorsMax; depth++) {
    const { name, uid, parent } = await processOf(host, at);
    if (name === 'slurmstepd' && uid === '0') return true;
    at = parent;
  }
  return false;
}

/** Returns who uses each card, such as `ada (python, PID 4711)`, by {@link Client.card}. Names only the largest user of a card. */
export async function outsidersOf(
  host: Host,
  clients: readonly Client[],
): Promise<ReadonlyMap<string, string>> {
  const found = new Map<string, string>();
  for (const { card, pid, draws, usedMib = 0 } of clients.toSorted(
    (a, b) => (b.usedMib ?? 0) - (a.usedMib ?? 0),
  )) {
    if (found.has(card) || (await isScheduled(host, pid))) continue;
    // Read this last: a job's process that has ended meanwhile must not look like an outsider.
    const { name, uid } = await processOf(host, pid);
    if (uid === '' || ((draws || desktopPrograms.test(name)) && usedMib < desktopMibMax)) continue;
    const [[user = `UID ${uid}`] = []] = await entriesOf(host, 'passwd', [uid]).catch(() => []);
    const isContained = /docker[-/]/.test(await procFile(host, pid, 'cgroup'));
    found.set(card, oneLine(`${user} (${name}, PID ${pid}${isContained ? ', in Docker' : ''})`));
  }
  return found;
}
