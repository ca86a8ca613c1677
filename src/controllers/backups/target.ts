// Checks a repository that is a folder of this machine.
import { dirname } from 'node:path';
import { textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs, firstUserId } from '../../host/limits.ts';
import { mountsFrom, readMounts } from '../../host/mounts.ts';
import { entriesAt } from '../../host/owners.ts';
import { tryRun } from '../../host/run-checked.ts';
import { nobodyId } from '../../model/home.ts';
import { problemText } from '../../model/problems/catalogue.ts';

const unitFolder = '/etc/systemd/system';

const wayTo = (path: string): readonly string[] =>
  path === '/' ? [] : [...wayTo(dirname(path)), path.replace(/\/+$/, '')];

/** The second field of each line of a file in the format of fstab(5). */
function mountPointsIn(fstab: string): readonly string[] {
  const lines = fstab.split('\n').map(line => line.trim());
  const entries = lines.filter(line => !line.startsWith('#'));
  return mountsFrom(entries.join('\n')).map(({ folder }) => folder.replace(/(?<=.)\/+$/, ''));
}

/** The folders at which this machine is meant to have a file system. */
async function plannedMountPoints(host: Host): Promise<readonly string[]> {
  const units = (await host.listFolder(unitFolder)).filter(name => name.endsWith('.mount'));
  // A masked unit is a link to /dev/null.
  const texts = await Promise.all(
    units.map(name => textOrEmpty(host, `${unitFolder}/${name}`).catch(() => '')),
  );
  return [
    ...mountPointsIn(await textOrEmpty(host, '/etc/fstab')),
    ...texts.flatMap(text => /^Where=(.*)$/m.exec(text)?.[1] ?? []),
  ];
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
  const way = [...new Set([...wayTo(repository), ...wayTo(real)])];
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
