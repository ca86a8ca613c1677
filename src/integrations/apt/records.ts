// Reads the control fields of packages, and compares their versions.
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { succeeds } from '../../host/run-checked.ts';
import { byVersion } from '../../model/shipped.ts';
import { ask } from './apt.ts';

/** A package's control fields by their names, such as `Version`. Has only the first line of each. */
export type Fields = Readonly<Record<string, string | undefined>>;

/** Parses paragraphs of deb822(5). */
export const recordsFrom = (text: string): readonly Fields[] =>
  text
    .split('\n\n')
    .map(each =>
      Object.fromEntries([...each.matchAll(/^([\w-]+): (.*)$/gm)].map(([, name, value]) => [name, value])),
    )
    .filter(fields => fields.Package !== undefined);

/** @param names of installed packages @throws ServiceError */
export const installedRecords = async (host: Host, names: readonly string[]): Promise<readonly Fields[]> =>
  names.length === 0 ? [] : recordsFrom(await ask(host, 'dpkg-query', '--status', ...names));

/** @param targets as NAME=VERSION @throws ServiceError */
export const offeredRecords = async (host: Host, targets: readonly string[]): Promise<readonly Fields[]> =>
  targets.length === 0 ? [] : recordsFrom(await ask(host, 'apt-cache', 'show', ...targets));

export interface Offer {
  readonly name: string;
  readonly version: string;
  /** Such as `trixie-security`. Empty for a flat repository. */
  readonly suite: string;
  /** Whether it is a source package. */
  readonly isSource: boolean;
}

/**
 * Every version of these packages in the package lists.
 * @param options for apt, which may select other lists than the machine's
 * @throws ServiceError
 */
export async function offersOf(
  host: Host,
  names: readonly string[],
  options: readonly string[] = [],
): Promise<readonly Offer[]> {
  if (names.length === 0) return [];
  const table = await ask(host, 'apt-cache', ...options, 'madison', ...names);
  return [...table.matchAll(/^ *(\S+) \| +(\S+) \| \S+ (?:([\w-]+)\/\S)?.*(Packages|Sources)$/gm)].map(
    ([, name = '', version = '', suite = '', kind]) => ({
      name,
      version,
      suite,
      isSource: kind === 'Sources',
    }),
  );
}

/** The newest version of a package that begins with `start`, such as `1.36.`; undefined if there is none. @throws ServiceError */
export async function newestOffer(host: Host, name: string, start: string): Promise<string | undefined> {
  const versions = (await offersOf(host, [name])).map(({ version }) => version);
  return versions
    .filter(each => each.startsWith(start))
    .toSorted(byVersion)
    .at(-1);
}

/** Compares by deb-version(7). */
export async function isOlder(host: Host, version: string, than: string): Promise<boolean> {
  return await succeeds(host, 'dpkg', ['--compare-versions', version, 'lt', than], {
    timeoutMs: commandTimeoutMs,
  });
}
