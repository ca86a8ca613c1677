// Checks a repository that is a folder of this machine.
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs, firstUserId } from '../../host/limits.ts';
import { describeMount, plannedMountPoints, readMounts } from '../../host/mounts.ts';
import { entriesAt, wayTo } from '../../host/owners.ts';
import { tryRun } from '../../host/run-checked.ts';
import { nobodyId } from '../../model/home.ts';
import { problemText } from '../../model/problems/catalogue.ts';

/** The device that has `path`, or will have it, and the disks below that device. */
async function disksOf(host: Host, path: string): Promise<readonly string[]> {
  for (const folder of wayTo(path).toReversed()) {
    const [source, number = ''] = await describeMount(host, folder, ['SOURCE', 'MAJ:MIN']);
    if (source === undefined) continue;
    const args = ['--inverse', '--noheadings', '--raw', '--output=MAJ:MIN', source];
    const below = source.startsWith('/dev/')
      ? await tryRun(host, 'lsblk', args, { timeoutMs: commandTimeoutMs })
      : undefined;
    return [number, ...(below?.match(/\d+:\d+/g) ?? [])];
  }
  return [];
}

/** Whether a folder is lost together with the system, also if it is on another partition or volume of that disk. */
export async function isOnSystemDisk(host: Host, path: string): Promise<boolean> {
  const system = await disksOf(host, '/');
  return (await disksOf(host, path)).some(each => system.includes(each));
}

/** Says why the repository must not be used now; undefined if it may. */
export async function targetProblem(host: Host, repository: string): Promise<string | undefined> {
  if (!repository.startsWith('/')) return undefined;
  const resolve = async (path: string) => {
    const output = await tryRun(host, 'realpath', ['-m', '--', path], { timeoutMs: commandTimeoutMs });
    return output?.trimEnd();
  };
  const real = await resolve(repository);
  if (real === undefined) return problemText('target-silent', { path: repository });
  const way = [...new Set([...wayTo(repository.replace(/(?<=.)\/+$/, '')), ...wayTo(real)])].filter(
    each => each !== '/',
  );
  const mounted = (await readMounts(host)).map(({ folder }) => folder);
  for (const place of (await plannedMountPoints(host)).filter(each => way.includes(each)))
    if (!mounted.includes((await resolve(place)) ?? place))
      return problemText('target-not-mounted', { path: place });
  const [open] =
    [...(await entriesAt(host, way))].find(
      ([, { uid, mode, isLink }]) =>
        (uid >= firstUserId && uid !== nobodyId) || (!isLink && (mode & 0o002) !== 0),
    ) ?? [];
  return open === undefined ? undefined : problemText('target-open', { path: open });
}
