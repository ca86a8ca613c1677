// Backs up and restores the cluster state. A backup is human-readable JSON with a checksum. Secrets remain encrypted.

import { snapshotContent, snapshotText } from '../../election/snapshot.ts';
import { checksumOf } from '../../election/snapshot-transfer.ts';
import { type ClusterState, isClusterState } from '../../model/state/cluster-state.ts';
import type { Command } from '../../model/state/command.ts';
import type { Sealer } from '../identity/sealing.ts';
import { decide } from './decide.ts';
import type { AdminContext, Handler } from './handler.ts';
import { untilCaughtUp } from './leader.ts';
import { invalid } from './refusal.ts';

export interface Backup {
  /** Creation time on the agent's wall clock, in milliseconds since the Unix epoch. */
  readonly atMs: number;
  /** Log index of the last entry in the backup. */
  readonly index: number;
  readonly state: ClusterState;
}

const format = 'clusteros-backup';
const emptyConfiguration = { voters: [], outgoing: [], learners: [] };

export function backupText({ atMs, index, state }: Backup): string {
  const decided = snapshotText({ configuration: emptyConfiguration, state });
  const checksum = checksumOf(Buffer.from(decided));
  const { clusterId, clusterName } = state;
  return `${JSON.stringify({ format, clusterId, clusterName, index, atMs, checksum, decided: JSON.parse(decided) }, null, 2)}\n`;
}

/** A backup of this member's state, without the history, which no restore uses. Needs no quorum. */
export function settingsBackup({ state, wallMs, consensus }: AdminContext['agent']): string {
  return backupText({
    atMs: Math.round(wallMs),
    index: consensus.logIndexes.applied,
    state: { ...state, history: [], operations: [], serviceRecords: [] },
  });
}

/** Decodes a backup. @throws Error with the reason if the backup is invalid */
export function backupFrom(text: string): Backup {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    throw new Error('it is not valid JSON');
  }
  const { atMs, index, checksum, decided, ...rest } = (value ?? {}) as Record<string, unknown>;
  if (rest.format !== format) throw new Error(`it is not a ${format} file`);
  const inner = JSON.stringify(decided) ?? '';
  if (checksumOf(Buffer.from(inner)) !== checksum)
    throw new Error('its checksum does not match; the file has been modified or corrupted');
  const { state } = snapshotContent(inner);
  if (typeof atMs !== 'number' || typeof index !== 'number' || !isClusterState(state))
    throw new Error('it is incomplete');
  return { atMs, index, state };
}

/**
 * Plans a restore: returns the command and a description of each change.
 * @param bound names of secrets that are never restored, because they must match data stored on the machines
 * @param refused the reason why a service's settings cannot be restored, keyed by service; empty to skip them silently
 */
export function restoreOf(
  { state: kept }: Backup,
  present: ClusterState,
  sealer: Sealer,
  bound: readonly string[] = [],
  refused: Readonly<Record<string, string>> = {},
): { readonly command: Extract<Command, { kind: 'restore' }>; readonly changes: readonly string[] } {
  // Never overwrite an existing secret: the backed-up value is older and may have been rotated after a leak.
  const secrets = Object.entries(kept.secrets).filter(
    ([name]) => !bound.includes(name) && !Object.hasOwn(present.secrets, name),
  );
  const unreadable = secrets.filter(([, sealed]) => sealer.open(sealed) === undefined);
  if (unreadable.length > 0)
    throw new Error(
      `its secrets (${unreadable.map(([name]) => name).join(', ')}) are encrypted with a different cluster key`,
    );
  const { wanted, overrides } = kept.voting;
  const changes: string[] = [];
  if (wanted !== present.voting.wanted)
    changes.push(`number of voters: ${present.voting.wanted} -> ${wanted}`);
  for (const [node, override] of Object.entries(overrides)) {
    const name = present.nodes[node]?.name;
    if (name === undefined) continue;
    if (present.voting.overrides[node] !== override) changes.push(`${name}: ${override} a voter`);
  }
  for (const [name] of secrets) changes.push(`secret ${name}: restored`);
  const settings = Object.fromEntries(
    Object.entries(kept.settings)
      .filter(([service]) => !Object.hasOwn(refused, service))
      .map(([service, each]) => [service, each.settings]),
  );
  for (const [service, why] of Object.entries(refused))
    if (why !== '') changes.push(`${service} settings: not restored because ${why}`);
  for (const [service, backedUp] of Object.entries(settings))
    if (JSON.stringify(backedUp) !== JSON.stringify(present.settings[service]?.settings))
      changes.push(`${service} settings: restored`);
  // The backup may predate the current cluster key, so re-encrypt its secrets.
  const renewed = secrets.map(([name, sealed]) => [name, sealer.renew(sealed)] as const);
  return {
    command: { kind: 'restore', wanted, overrides, secrets: Object.fromEntries(renewed), settings },
    changes,
  };
}

/** Returns a backup that includes every change committed before the call. */
export const backup: Handler<'Backup'> = async admin => {
  const { agent } = admin;
  await untilCaughtUp(admin);
  const { applied } = agent.consensus.logIndexes;
  const text = backupText({ atMs: Math.round(agent.wallMs), index: applied, state: agent.state });
  return { content: Buffer.from(text), index: applied };
};

/** Restores a backup. With `dryRun`, returns the changes without applying them. */
export const restore: Handler<'Restore'> = async (admin, { content, dryRun, isNewCluster }) => {
  const { command, changes } = await planFor(admin, content.toString('utf8'), isNewCluster).catch(
    (error: Error) => {
      throw invalid('bad-backup', `cannot restore this backup: ${error.message}`);
    },
  );
  if (!dryRun && changes.length > 0) await decide(admin, command);
  return { changes: [...changes] };
};

async function planFor(
  { agent, host }: AdminContext,
  text: string,
  isNewCluster: boolean,
): Promise<ReturnType<typeof restoreOf>> {
  const kept = backupFrom(text);
  const { integrations, sealer } = agent.options;
  const refused: Record<string, string> = {};
  for (const { name, settings: book } of integrations) {
    const backedUp = kept.state.settings[name]?.settings;
    const isChanged = JSON.stringify(backedUp) !== JSON.stringify(agent.state.settings[name]?.settings);
    if (!isChanged) continue;
    // The settings of the backups are in use for this restore.
    if (isNewCluster && (name === 'backup' || !backedUp)) {
      refused[name] = '';
      continue;
    }
    if (!backedUp) {
      // Keep the current settings, because reverting to the defaults could, for example, delete all users.
      refused[name] = 'the backup has no settings for this service';
      continue;
    }
    // Some settings, such as the pod address range, cannot change in a running cluster.
    const judged = await book.judge(host, agent.view(), backedUp, { isRestored: true });
    if ('refused' in judged) refused[name] = judged.refused;
  }
  const bound = integrations.flatMap(each => each.boundSecrets ?? []);
  // The old cluster key may be lost with the disks. A new cluster creates its own keys, and reports the secrets that only people know.
  const lost = Object.entries(kept.state.secrets).filter(
    ([, sealed]) => isNewCluster && sealer.open(sealed) === undefined,
  );
  const plan = restoreOf(kept, agent.state, sealer, [...bound, ...lost.map(([name]) => name)], refused);
  if (isNewCluster && refused.users) throw new Error(refused.users);
  return plan;
}
