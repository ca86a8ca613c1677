// Checks a repository that is a folder of this machine.
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs, firstUserId } from '../../host/limits.ts';
import { plannedMountPoints, readMounts } from '../../host/mounts.ts';
import { entriesAt, wayTo } from '../../host/owners.ts';
import { tryRun } from '../../host/run-checked.ts';
import { nobodyId } from '../../model/home.ts';
import { problemText } from '../../model/problems/catalogue.ts';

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
