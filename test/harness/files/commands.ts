// What the rows in test/faults/files do again and again.
import assert from 'node:assert/strict';
import { atHome } from '../cluster/cluster.ts';
import { attempt } from '../cluster/observe.ts';
import { fillHome } from '../cluster/people.ts';
import { asRoot } from '../journey.ts';
import type { Host } from '../lab/host.ts';
import { askJson } from '../rows/problems.ts';

/** Turns a script of root into one of a user, which starts in her home. */
export const as = (user: string, script: string) =>
  `runuser -u ${user} -- bash -ec 'cd; ${script.replaceAll("'", `'\\''`)}'`;

/** Asserts that a script fails, and that `reason` is why. Resolves with its output. */
export async function refused(host: Host, script: string, reason: RegExp, exitCode?: number) {
  const result = await attempt(host, script);
  const what = `"${script}" on ${host.name} exited with ${result.exitCode}: ${result.text}`;
  assert.ok(exitCode === undefined ? result.exitCode !== 0 : result.exitCode === exitCode, what);
  assert.match(result.text, reason, what);
  return result.text;
}

/** Replaces what earlier rows have left in ada's home. */
export const refillHome = (host: Host) => atHome(host, `rm -rf ./*; ${fillHome}`);

export const repository = '/mnt/backup/lab';

/** Makes a backup in {@link repository} on `host`. Resolves with the password, which the cluster does not count as saved. */
export async function backUpOn(host: Host): Promise<string> {
  const output = await asRoot(host, `clusterctl backup set ${repository} --machine ${host.name} --yes`);
  return /password of the backups is (\S+)/.exec(output)?.[1] ?? assert.fail('no password was shown');
}

/** Like {@link backUpOn}, but saves the time for a backup if the repository is in use already. */
export async function useRepositoryOn(host: Host): Promise<void> {
  const { backup } = await askJson(host, 'config show');
  if (backup.repository !== repository || backup.member !== host.name) await backUpOn(host);
}

/** The newest comes first. */
export const backupIds = async (host: Host): Promise<string[]> =>
  (await askJson(host, 'backup list')).map(({ id }: { id: string }) => id);

/** The line of the backups in `clusterctl status`. */
export const backupDetail = async (host: Host): Promise<string> =>
  (await askJson(host, 'status')).checks.find(({ name }: { name: string }) => name === 'backup').detail;

export async function operationIds(host: Host, kind: string, outcome: string): Promise<number[]> {
  const all: { id: number; kind: string; outcome: string }[] = await askJson(host, 'operations');
  return all.filter(each => each.kind === kind && each.outcome === outcome).map(({ id }) => id);
}

/** A time for the nightly backup: the start of the next minute. */
export const nextMinute = async (host: Host) => (await asRoot(host, 'date -d "+1 minute" +%H:%M')).trim();
