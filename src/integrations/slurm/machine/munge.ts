// Installs the cluster's munge key and runs munged with it. Both the controller role and the worker role need munged.
import { createHash } from 'node:crypto';
import type { Host } from '../../../host/host.ts';
import { commandTimeoutMs } from '../../../host/limits.ts';
import { succeeds } from '../../../host/run-checked.ts';
import type { SerialQueue } from '../../../host/serial.ts';
import type { Counterpart, Counterparts } from '../../../reconcile/counterparts.ts';
import { action, failure, type Step } from '../../../reconcile/step.ts';
import { outputOf } from '../commands.ts';
import { munged, pidOf, startDaemon, startLimitOf, stopDaemon } from '../daemons/daemons.ts';
import { missingProgram } from '../errors.ts';
import { files } from '../names.ts';

/** munged refuses to start when other users can write to one of these folders (munged(8)). */
const mungeFolders: readonly (readonly [string, number])[] = [
  ['/etc/munge', 0o700],
  ['/var/lib/munge', 0o711],
  ['/var/log/munge', 0o700],
  ['/run/munge', 0o755],
];
const asMunge = ['setpriv', '--reuid', 'munge', '--regid', 'munge', '--clear-groups'] as const;

export const noKeyText = "cannot decrypt the munge key with this machine's cluster key";

/** The next step needed to run munged with `key`. `mutex` prevents two roles from restarting munged at the same time. */
export async function missingMungeStep(
  host: Host,
  key: Uint8Array,
  mutex: SerialQueue,
): Promise<Step | undefined> {
  if ((await host.which('munged')) === undefined)
    return failure('munge', 'munged is not installed', missingProgram('munged', 'munge'));
  if ((await hasKey(host, key)) && (await mungeAnswers(host))) return undefined;
  const start = action('munge', "start munged with the cluster's key", () =>
    mutex.run(() => restartMunged(host, key)),
  );
  return { ...start, limit: startLimitOf(munged, key.toHex()) };
}

/** Restarts munged with `key`, unless it is already running with that key. */
export async function restartMunged(host: Host, key: Uint8Array): Promise<void> {
  const isInstalled = await hasKey(host, key);
  if (isInstalled && (await mungeAnswers(host))) return;
  // Stop munged before the key changes. Otherwise, after a crash between the two steps, munged would keep running with the old key.
  await stopDaemon(host, munged);
  for (const [folder, mode] of mungeFolders) await host.ensureFolder(folder, { mode, owner: 'munge' });
  if (!isInstalled) await host.writeFile(files.mungeKey, key, { mode: 0o400, owner: 'munge' });
  // Without --origin, munged tries to resolve the host name, which fails on a tailnet without DNS.
  await startDaemon(host, munged, [...asMunge, 'munged', '--foreground', '--origin', '127.0.0.1']);
  await credentialFrom(host, ['munge', '--no-input']);
}

/** Whether this machine's key file contains `key`. The agent always stops munged before changing the file. */
export async function hasKey(host: Host, key: Uint8Array): Promise<boolean> {
  const present = await host.readFile(files.mungeKey);
  return present !== undefined && Buffer.compare(present, key) === 0;
}

/** Whether munged is responding. */
export async function mungeAnswers(host: Host): Promise<boolean> {
  return await succeeds(host, 'munge', ['--no-input'], { timeoutMs: commandTimeoutMs });
}

/**
 * Creates a credential for another node to decode. The credential belongs to munged's own user, who has no privileges in SLURM.
 * @throws ServiceError when munged does not respond
 */
export function credentialFor(host: Host): Promise<string> {
  return credentialFrom(host, [...asMunge, 'munge', '--no-input']);
}

function credentialFrom(host: Host, command: readonly [string, ...string[]]): Promise<string> {
  return outputOf(host, 'requesting a credential from munged', command, commandTimeoutMs);
}

/** SHA-256 hash of the key that munged is using; empty if munged is not running. */
export async function runningKeyHash(host: Host): Promise<string> {
  if ((await pidOf(host, munged)) === undefined) return '';
  const key = await host.readFile(files.mungeKey);
  return key === undefined ? '' : hashOf(key);
}

/** Whether munged on `peer` is running with `key`. Returns undefined if `peer` does not respond. */
export async function runsWithKey(
  peer: Counterpart,
  key: Uint8Array,
  counterparts: Counterparts,
): Promise<boolean | undefined> {
  const hash = await counterparts.ask(peer, 'slurm.keyHash', null);
  return hash === undefined ? undefined : hash === hashOf(key);
}

const hashOf = (key: Uint8Array) => createHash('sha256').update(key).digest('hex');
