// Looks up this machine's users and groups, in local files or in a directory service.

import { type Account, accountShape, isPerson, placeholderFor } from '../model/accounts.ts';
import { unexpected } from '../model/service-error.ts';
import type { User } from '../model/users.ts';
import { textOrEmpty } from './file-text.ts';
import type { Host } from './host.ts';
import { commandTimeoutMs } from './limits.ts';
import { runChecked } from './run-checked.ts';

/** Returns the entries with these names or IDs (getent(1)), split into fields. @throws ServiceError when getent fails */
export async function entriesOf(
  host: Host,
  database: 'passwd' | 'group',
  keys: readonly string[],
): Promise<readonly (readonly string[])[]> {
  if (keys.length === 0) return [];
  const stdout = await runChecked(host, 'getent', [database, ...keys], {
    timeoutMs: commandTimeoutMs,
    // Exit code 2: some names were not found.
    accepted: [0, 2],
    explain: ({ stderr }) => unexpected(`"getent ${database}" failed: ${stderr}`),
  });
  return stdout.split('\n').map(line => line.split(':'));
}

/** The users whose UID on this machine matches the settings. */
export async function withTheirId(host: Host, users: readonly User[]): Promise<readonly User[]> {
  const ids = await idsOf(host, 'passwd', users);
  return users.filter(({ name, uid }) => ids.get(name) === uid);
}

/** Looks up the IDs of these users or groups, either in this machine's local files or in a directory service. */
export async function idsOf(
  host: Host,
  database: 'passwd' | 'group',
  wanted: readonly { readonly name: string }[],
): Promise<ReadonlyMap<string, number>> {
  const names = wanted.map(({ name }) => name);
  const entries = await entriesOf(host, database, names);
  return new Map(entries.map(([name = '', , id]) => [name, Number(id)]));
}

/** Returns the lines of /etc/passwd or /etc/group, each split into its fields. */
export async function localEntries(
  host: Host,
  database: 'passwd' | 'group' | 'shadow',
): Promise<readonly (readonly string[])[]> {
  const lines = (await textOrEmpty(host, `/etc/${database}`)).split('\n');
  return lines.filter(line => line !== '').map(line => line.split(':'));
}

/**
 * Returns the people and their groups in this machine's own files, and the accounts with the names or IDs in `keys` from any source.
 * @throws ServiceError
 */
export async function accountsOn(host: Host, keys: readonly string[]): Promise<readonly Account[]> {
  const found = (['passwd', 'group'] as const).map(async database => {
    const local = await localEntries(host, database);
    const people = local.filter(([, , id]) => isPerson(Number(id)));
    const all = new Map(
      [...people, ...(await entriesOf(host, database, keys))].map(([name, , id]) => [name, id]),
    );
    return [...all].flatMap(([name, id]) => {
      if (name === placeholderFor(Number(id))) return [];
      const isLocal = local.some(([its]) => its === name);
      return accountShape.safeParse({ database, name, id: Number(id), isLocal }).data ?? [];
    });
  });
  return (await Promise.all(found)).flat();
}

/** Whether the machine asks a directory service for people. `systemd` serves only the accounts of services and containers (nss-systemd(8)). */
export async function hasDirectory(host: Host): Promise<boolean> {
  const [, sources = ''] = /^passwd:([^#\n]*)/m.exec(await textOrEmpty(host, '/etc/nsswitch.conf')) ?? [];
  return sources.split(/\s+/).some(each => /^\w+$/.test(each) && !['files', 'systemd'].includes(each));
}

/** @param name an account that exists */
export const isInDirectory = async (host: Host, name: string): Promise<boolean> =>
  (await hasDirectory(host)) && !(await localEntries(host, 'passwd')).some(([local]) => local === name);
