// Backs up and restores the cluster state. A backup is human-readable JSON with a checksum. Secrets remain encrypted.

import { z } from 'zod';
import { version as release } from '../../api/version.ts';
import { snapshotText, snapshotVersion } from '../../election/snapshot.ts';
import { checksumOf } from '../../election/snapshot-transfer.ts';
import { settingsIn as backupSettingsIn } from '../../model/backup.ts';
import { configVersion, sections } from '../../model/config.ts';
import {
  settingsIn as homeSettingsIn,
  homesFolder,
  sharedFolder,
  storageInUse,
  storagePackages,
} from '../../model/home.ts';
import { nestingMax } from '../../model/limits.ts';
import { settingsIn as packagesIn } from '../../model/packages.ts';
import { removalsSection } from '../../model/removals.ts';
import { ifReadable } from '../../model/section.ts';
import { type ClusterState, clusterVersionMax } from '../../model/state/cluster-state.ts';
import { count, isTooDeep, settings, table, text, texts } from '../../model/state/shapes.ts';
import type { Sealer } from '../identity/sealing.ts';
import { refusalTexts } from '../request/decide.ts';
import type { AdminContext, Handler } from '../request/handler.ts';
import { invalid, Refusal, rejected } from '../request/refusal.ts';
import { commitPlan, packagesForAll, planSections } from './config.ts';
import { untilCaughtUp } from './leader.ts';
import { refuseReinstatements, withRemovals } from './removals.ts';

export interface StateBackup {
  /** Creation time on the agent's wall clock, in milliseconds since the Unix epoch. */
  readonly atMs: number;
  /** Log index of the last entry in the backup. */
  readonly index: number;
  readonly state: ClusterState;
}

const format = 'clusteros-backup';
const emptyConfiguration = { voters: [], outgoing: [], learners: [] };

export function backupText({ atMs, index, state }: StateBackup): string {
  const decided = snapshotText({ configuration: emptyConfiguration, state });
  const checksum = checksumOf(Buffer.from(decided));
  const { clusterId, clusterName } = state;
  return `${JSON.stringify({ format, release, sharedFolder, clusterId, clusterName, index, atMs, checksum, decided: JSON.parse(decided) }, null, 2)}\n`;
}

/** A backup of this member's state, without the history, which no restore uses. Needs no quorum. */
export function settingsBackup({ state, wallMs, consensus }: AdminContext['agent']): string {
  return backupText({
    atMs: Math.round(wallMs),
    index: consensus.logIndexes.applied,
    state: { ...state, history: [], operations: [], serviceRecords: [] },
  });
}

/** The part of a backup that a restore uses. It has been the same since 0.2.0, unlike the rest of the state. */
export const restorable = z.object({
  settings: table(z.object({ version: count, settings })),
  secrets: table(text),
  voting: z.object({ wanted: count, overrides: table(z.enum(['always', 'never'])) }),
});

/** Every later format must keep these two fields. `release` has written the backup, and is absent before 0.4.0. */
const formatShape = z.object({
  release: z.string().max(64).optional(),
  decided: z.object({ version: count }),
});
const withLaterCommands = z.object({
  decided: z.object({
    // Earlier snapshots count their cluster versions in another way.
    version: z.literal(snapshotVersion),
    state: z.object({ clusterVersion: count.gt(clusterVersionMax) }),
  }),
});

/** @throws Error if only a later release can restore the backup */
function refuseLaterFormat(backup: unknown): void {
  const { data } = formatShape.safeParse(backup);
  if (!data) throw new Error('it is incomplete');
  const isLater = data.decided.version > snapshotVersion || withLaterCommands.safeParse(backup).success;
  if (!isLater) return;
  const { release: writer = release } = data;
  const needed = writer === release ? `a release after ${release}` : `release ${writer} or later`;
  throw new Error(`it has a newer format, and needs ${needed}: run "clusterctl upgrade" first`);
}

/** Decodes a backup. @throws Error with the reason if the backup is invalid */
export function backupFrom(json: string): z.infer<typeof restorable> {
  let value: {
    format?: unknown;
    sharedFolder?: unknown;
    checksum?: unknown;
    decided?: { state?: unknown };
  } | null;
  try {
    value = JSON.parse(json);
  } catch {
    throw new Error('it is not valid JSON');
  }
  if (value?.format !== format || isTooDeep(value, 3 * nestingMax))
    throw new Error(`it is not a ${format} file`);
  // This comes first, because a later format may have another kind of checksum.
  refuseLaterFormat(value);
  if (checksumOf(Buffer.from(JSON.stringify(value.decided))) !== value.checksum)
    throw new Error('its checksum does not match; the file has been modified or corrupted');
  const { data } = restorable.safeParse(value.decided?.state);
  if (!data) throw new Error('it is incomplete');
  return value.sharedFolder === undefined ? withMovedHomes(data) : data;
}

/** Until 0.3.0, the shared storage was mounted at /home. Its homes are now below /cluster. */
function withMovedHomes(backup: Restorable): Restorable {
  const { storage } = homeSettingsIn(backup);
  const { users: section } = backup.settings;
  const { data: users } = z.array(z.looseObject({ home: text })).safeParse(section?.settings.users);
  if (storage === 'none' || !section || !users) return backup;
  // An NFS export keeps its homes at the top.
  const folder = storage === 'replicated' ? homesFolder : sharedFolder;
  const moved = users.map(user => ({ ...user, home: user.home.replace(/^\/home(?=\/)/, folder) }));
  return {
    ...backup,
    settings: { ...backup.settings, users: { ...section, settings: { ...section.settings, users: moved } } },
  };
}

/** Makes the backups of the lost `cluster`, whose state is `json`, this cluster's own. @throws Refusal */
export async function inheritBackups(admin: AdminContext, cluster: string, json: string): Promise<void> {
  const { state } = admin.agent;
  const present = backupSettingsIn(state);
  // A new cluster takes nothing else from this section, so its old repository need not be valid.
  const { data: earlier = [] } = texts.safeParse(backupFrom(json).settings.backup?.settings.restoredFrom);
  const all = [...present.restoredFrom, cluster, ...earlier];
  const command = {
    kind: 'configure',
    from: { backup: state.settings.backup?.version ?? 0 },
    sections: { backup: { ...present, restoredFrom: [...new Set(all)] } },
  } as const;
  await commitPlan(admin, {
    command,
    changes: [`users can restore from the backups of cluster ${cluster.slice(0, 8)}`],
  });
}

type Restorable = z.infer<typeof restorable>;

/**
 * Returns the secrets that only the backup has, encrypted with the current cluster key. An existing secret is never overwritten, because
 * the older value may have been rotated after a leak.
 * @param isNewCluster the old key may then be lost with the disks. A new cluster creates its own keys, and reports the secrets that only people know
 * @throws Error if they need another cluster key
 */
export function missingSecrets(
  { secrets }: Restorable,
  present: ClusterState,
  sealer: Sealer,
  bound: readonly string[],
  isNewCluster: boolean,
): Record<string, string> {
  const missing = Object.entries(secrets).filter(
    ([name]) => !bound.includes(name) && !Object.hasOwn(present.secrets, name),
  );
  const { readable = [], unreadable = [] } = Object.groupBy(missing, ([, sealed]) =>
    sealer.open(sealed) ? 'readable' : 'unreadable',
  );
  if (unreadable.length > 0 && !isNewCluster)
    throw new Error(
      `its secrets (${unreadable.map(([name]) => name).join(', ')}) are encrypted with a different cluster key`,
    );
  return Object.fromEntries(readable.map(([name, sealed]) => [name, sealer.renew(sealed)]));
}

export function votingChanges(
  { voting: { wanted, overrides } }: Restorable,
  { voting, nodes }: ClusterState,
): string[] {
  const changed = Object.entries(overrides).filter(
    ([node, override]) => nodes[node] && voting.overrides[node] !== override,
  );
  return [
    ...(wanted === voting.wanted ? [] : [`number of voters: ${voting.wanted} -> ${wanted}`]),
    ...changed.map(([node, override]) => `${nodes[node]?.name}: ${override} a voter`),
  ];
}

interface RestoreOptions {
  readonly dryRun: boolean;
  readonly isNewCluster: boolean;
  /** A log index. Sections that have changed after it stay as they are. */
  readonly keepsAfter?: number | undefined;
  /** The version of the configuration that the operator's preview was made from. */
  readonly version?: number | undefined;
  /** The names whose removed accounts, keys and rights may come back. */
  readonly reinstate?: readonly string[] | undefined;
  /** A later backup of the lost cluster, which shows what that has removed since. */
  readonly later?: Restorable | undefined;
}

/** Whether this cluster has made the backup, or has taken the place of the one that did. */
function isOwnBackup(json: string, state: ClusterState): boolean {
  const { data } = z.object({ clusterId: text.min(1) }).safeParse(JSON.parse(json));
  const { restoredFrom = [] } = ifReadable(() => backupSettingsIn(state)) ?? {};
  return data !== undefined && [state.clusterId, ...restoredFrom].includes(data.clusterId);
}

async function planRestore(
  admin: AdminContext,
  json: string,
  { dryRun, isNewCluster, keepsAfter = Number.POSITIVE_INFINITY, reinstate, later }: RestoreOptions,
) {
  const { state, options } = admin.agent;
  const kept = backupFrom(json);
  const bound = options.controllers.flatMap(each => each.boundSecrets ?? []);
  const secrets = missingSecrets(kept, state, options.sealer, bound, isNewCluster);
  // A section that the backup lacks stays, because its defaults could, for example, delete all users. The settings of the backups are in
  // use while a new cluster is restored.
  const differing = sections.filter(
    each => JSON.stringify(kept.settings[each]?.settings) !== JSON.stringify(state.settings[each]?.settings),
  );
  const restored = differing.filter(
    each =>
      kept.settings[each] &&
      !(isNewCluster && each === 'backup') &&
      // The old file server may be lost too, so a storage that the operator has already chosen stays.
      !(isNewCluster && each === 'home' && storageInUse(state) !== 'none') &&
      (state.settings[each]?.version ?? 0) <= keepsAfter,
  );
  const wanted = Object.fromEntries(restored.map(each => [each, kept.settings[each]?.settings]));
  // The restore of a cluster installs the storage first.
  const packages = [
    ...packagesForAll(ifReadable(() => packagesIn(kept)) ?? { packages: [] }),
    ...(isNewCluster ? storagePackages : []),
  ];
  const view = admin.agent.view();
  const plan = await planSections(admin, view, wanted, {
    isRestored: true,
    isDryRun: dryRun,
    packages,
  });
  const users = plan.refusals.find(({ section }) => section === 'users');
  if (isNewCluster && users) throw new Error(users.refused);
  const absent = differing.filter(each => !kept.settings[each] && !isNewCluster && each !== 'members');
  const unknown = Object.keys(kept.settings).filter(name => ![...sections, removalsSection].includes(name));
  const { command, reinstatements } = withRemovals(view, plan.command, {
    reinstate,
    backup: kept,
    later: isOwnBackup(json, state) ? view : later,
  });
  return {
    command: { ...command, secrets: { ...command.secrets, ...secrets }, voting: kept.voting },
    reinstatements,
    changes: [
      ...votingChanges(kept, state),
      ...Object.keys(secrets).map(name => `secret ${name}: restored`),
      ...plan.changes,
    ],
    notes: [
      ...plan.disruptions.map(each => `this will ${each}`),
      ...absent.map(each => `${each} settings: not restored because the backup has none`),
    ],
    skipped: [
      ...plan.refusals.map(
        ({ section, refused, path = [] }) => `${[section, ...path].join('.')}: not restored: ${refused}`,
      ),
      ...unknown.map(section => `${section}: not restored: only a later release knows these settings`),
    ],
  };
}

/** Restores the configuration through the same validation as any other change. Skips the sections that fail it. @throws Refusal */
export async function restoreState(admin: AdminContext, json: string, options: RestoreOptions) {
  const { dryRun } = options;
  if (!dryRun) await untilCaughtUp(admin);
  const version = configVersion(admin.agent.state);
  if (version !== (options.version ?? version))
    throw rejected('settings-changed-meanwhile', refusalTexts['settings-changed-meanwhile']);
  const { command, changes, notes, skipped, reinstatements } = await planRestore(admin, json, options).catch(
    (error: Error) => {
      throw error instanceof Refusal
        ? error
        : invalid('bad-backup', `cannot restore this backup: ${error.message}`);
    },
  );
  if (!dryRun) refuseReinstatements(reinstatements);
  if (!dryRun && changes.length > 0)
    await commitPlan(admin, { command, changes: ['restored a backup', ...changes] });
  return { changes: [...changes, ...notes, ...skipped], skipped, version, reinstatements };
}

/** Returns a backup that includes every change committed before the call. */
export const backup: Handler<'ExportState'> = async admin => {
  const { agent } = admin;
  await untilCaughtUp(admin);
  const { applied } = agent.consensus.logIndexes;
  const text = backupText({ atMs: Math.round(agent.wallMs), index: applied, state: agent.state });
  return { content: Buffer.from(text), index: applied };
};

/** Restores a backup. With `dryRun`, returns the changes without applying them. */
export const restore: Handler<'ImportState'> = (admin, { content, ...options }) =>
  restoreState(admin, content.toString('utf8'), { ...options, isNewCluster: false });
