// Finds out which DRBD a kernel has. The shared folders need 8.4, and DRBD 9 is on its way into Linux.
import { textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { outcomeUnconfined } from '../../host/systemd.ts';
import { problemText } from '../../model/problems/catalogue.ts';
import { byVersion } from '../../model/shipped.ts';

/** The newest Linux in which we have seen DRBD 8.4. */
const lastCheckedLinux = '7.3';
const modinfoTimeoutS = 30;

export const copyLossText = 'which cannot keep its copy of the shared folders';

export const isUsableDrbd = (version: string): boolean => version.startsWith('8.4.');

/** The version of the loaded module; undefined if it is not loaded. */
export const loadedDrbd = async (host: Host) =>
  /^version: (\S+)/.exec(await textOrEmpty(host, '/proc/drbd'))?.[1];

/** The version of the module of an installed kernel, by default the running one; undefined if that has none. Needs root. */
export async function drbdOf(host: Host, kernel?: string): Promise<string | undefined> {
  const modinfo = ['modinfo', '--field=version', ...(kernel ? ['-k', kernel] : []), 'drbd'];
  // The agent's sandbox hides the modules.
  const { hasFailed, output } = await outcomeUnconfined(host, modinfo, modinfoTimeoutS);
  return hasFailed ? undefined : /^\d\S*/m.exec(output)?.[0];
}

/**
 * Warns if a member with a copy of the shared folders is about to boot a kernel that cannot keep it; undefined if there is no such risk.
 * @param packages the names of those that an upgrade installs
 * @param kernels the running one, and the installed one that the next boot takes
 */
export async function nextKernelWarning(
  host: Host,
  packages: readonly string[],
  { running, newest }: Readonly<Record<'running' | 'newest', string>>,
): Promise<string | undefined> {
  const version = newest === running ? undefined : await drbdOf(host, newest);
  if (version && !isUsableDrbd(version))
    return problemText('kernel-lacks-drbd', { kernel: newest, version, consequence: copyLossText });
  // A package that is not downloaded yet shows only its version.
  const unchecked = packages
    .flatMap(name => /^linux-image-(?:unsigned-)?(\d+\.\d+)/.exec(name)?.[1] ?? [])
    .find(linux => byVersion(linux, lastCheckedLinux) > 0 && !running.startsWith(`${linux}.`));
  return unchecked
    ? problemText('kernel-unchecked', { version: unchecked, consequence: copyLossText })
    : undefined;
}
