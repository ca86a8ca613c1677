// The work on people's files that the agent hands to a process of its own (src/tasks), and what comes back.

import { z } from 'zod';
import { renumberingShape } from './accounts.ts';
import { backupShape, restoreResult, versionShape } from './backup.ts';
import { contentsShape } from './data.ts';
import { amountShape } from './file-plan.ts';
import { homeUsage } from './home.ts';
import { kubeconfigShape } from './kubeconfig.ts';
import { restoreRequest } from './restore-request.ts';

const text = z.string();
const count = z.int().min(0);
const list = <Item extends z.ZodType>(item: Item) => z.array(item).readonly();
const task = <Input extends z.ZodRawShape, Output extends z.ZodType>(input: Input, output: Output) => ({
  input: z.object(input),
  output,
});

/** The entries that a move has left out, for each home or project. */
export const skippedShape = list(z.object({ area: text, entries: count, cause: text }));

/** The IDs of a user. The first group is the primary one. */
const account = z.object({ uid: count, gids: list(count) });
export type Account = z.infer<typeof account>;

/** The arguments of mount(8). */
const mountable = z.object({ what: text, type: text, options: list(text) });
export type Mountable = z.infer<typeof mountable>;

/** Where the shared folders are. If `isMount` is set, a task refuses to work on the local disk below the mount point. */
const shared = z.object({ folder: text, isMount: z.boolean() });
export type Shared = z.infer<typeof shared>;

/** `environment` has lines of NAME=VALUE. */
const repository = z.object({ address: text, password: text, environment: text, sshKey: text });
export type Repository = z.infer<typeof repository>;

/** The size that the automatic backup may have, and the free space that it must leave on its disk at any moment. */
const bound = z.object({ bytesMax: count, keptFreeBytes: count });
export type Bound = z.infer<typeof bound>;

/** `id` is the UID of a home or of a service's folder, and the GID of a project. A private home's owner has no group of her own. */
const wantedFolder = z.object({
  path: text,
  kind: z.enum(['home', 'private-home', 'project', 'service', 'modules']),
  id: count,
  /** Set for a project that everybody may read. */
  isPublic: z.boolean().optional(),
});
export type WantedFolder = z.infer<typeof wantedFolder>;

/** The server's mount of the replicated volume, and the shared folders in it. */
const onVolume = { volume: text, top: text };

/** Who asks about backups. `account` is absent for an administrator. `clusters` are the IDs whose backups count as this cluster's. */
const reader = { repository, account: account.optional(), clusters: list(text) };

/** What one account has in one folder. */
const use = z.object({ folder: text, uid: count, bytes: count, files: count }).nullable();

/** The folder `from` on `member` is to be copied into the home `to`, with the rights of `account`. */
const formerHome = { shared, account, member: text, from: text, to: text };

/** `folder` has what is not in the home itself; empty if there is none. `skipped` entries could not be copied. */
export const copiedHome = z.object({ isFirst: z.boolean(), folder: text, skipped: count, cause: text });

/** Only their owners may share the `withheld` entries. `cause` says why the first of the `failed` ones has. `repositories` are git's. */
export const repairedProject = z.object({
  changed: count,
  withheld: count,
  /** Entries of root and of system accounts, which stay as they are. */
  ofSystem: count,
  failed: count,
  cause: text,
  repositories: list(text),
});

/** The first lines in which xfs_repair names some damage. */
export const checkedVolume = z.object({ findings: list(text) });
/** `savedIn` has the state from before. `isLossy`: files were removed or moved, or the log was zeroed. */
export const repairedVolume = checkedVolume.extend({ savedIn: text, isLossy: z.boolean() });

export const surveyShape = amountShape.extend({ tooLong: list(amountShape.extend({ path: text })) });

export const tasks = {
  /** Counts the files in those of `folders` that are on the same file system as `disk`. Answers with the largest use of each kind. */
  measure: task({ disk: text, folders: list(text), firstUid: count }, z.object({ bytes: use, files: use })),
  'create-folders': task({ shared, folders: list(wantedFolder) }, z.object({ problems: list(text) })),
  /** Answers with a message for each file that it could not write. */
  'write-kubeconfigs': task(
    { files: list(z.object({ uid: count, home: text, entries: kubeconfigShape })) },
    list(text),
  ),
  /** Counts the files in `folder`, `without` those that match a pattern. `tooLong` has those that no program can copy, by home or project. */
  survey: task({ folder: text, without: list(text), staysOnDisk: z.boolean(), budgetS: count }, surveyShape),
  /** Counts the files in a file system by their owner. It mounts that for itself, and read-only. */
  'count-owners': task({ place: mountable, budgetS: count }, contentsShape),
  /** The free bytes in a folder, or in a file system that is not mounted yet. */
  room: task({ place: z.union([text, mountable]) }, count),
  /** `isIdle`: the owner has no process that could use the folder. */
  'clean-scratch': task(
    {
      folders: list(z.object({ path: text, uid: count, isIdle: z.boolean() })),
      nowMs: count,
      neededBytes: count,
    },
    z.object({ cleaned: list(text), freedBytes: count }),
  ),
  'find-owned': task(
    { changes: list(renumberingShape), budgetS: count },
    list(amountShape.extend({ path: text, changes: z.boolean() })),
  ),
  renumber: task(renumberingShape.shape, z.null()),
  'plan-copy': task(formerHome, text),
  'copy-home': task(formerHome, copiedHome),
  /** `askerUid` is 0 for an administrator. */
  'repair-project': task({ shared, name: text, gid: count, askerUid: count }, repairedProject),
  /** Proves that root can write to a file system. */
  'try-mount': task({ storage: mountable }, z.null()),
  /** Moves all files of a folder or of another file system into the shared folders. Answers with the place that keeps the originals,
   * also of the entries that it has `skipped`. */
  move: task(
    { shared, source: z.union([text, mountable]) },
    z.object({
      conflicts: count,
      keptIn: text,
      skipped: skippedShape,
    }),
  ),
  /** Limits each folder, and all files of each person. The defaults are for those who are not listed. 0 is no limit. */
  'set-quotas': task(
    {
      ...onVolume,
      defaultBytes: count,
      defaultInodes: count,
      /** Set while the volume can grow. Until it has, nobody can take the last part of its free space. */
      keepsReserve: z.boolean(),
      folders: list(wantedFolder.extend({ bytes: count })),
      people: list(z.object({ id: count, bytes: count })),
      /** The folders for Kubernetes volumes, which share the quota of the home or the project with this `id`. */
      volumes: list(z.object({ path: text, id: count })),
    },
    z.null(),
  ),
  'read-quotas': task({ ...onVolume, folders: list(wantedFolder) }, homeUsage.omit({ growthBytes: true })),
  'check-volume': task({ device: text }, checkedVolume),
  /** `saveAs` is the path for the present state, without an extension. */
  'repair-volume': task(
    {
      device: text,
      mayZeroLog: z.boolean(),
      saveAs: text,
      hasSecondCopy: z.boolean(),
      hasRoomForCopy: z.boolean(),
    },
    repairedVolume,
  ),
  /** `source` is the folder to save, without its entries `skipped`. `omitted` names the files that would take too long to read, and
   * `cutoff` counts those that were too large for the `bound`. */
  backup: task(
    {
      repository,
      cluster: text,
      creates: z.boolean(),
      source: shared,
      skipped: list(text),
      state: text,
      bound: bound.optional(),
    },
    z.object({
      backup: text,
      files: count,
      bytes: count,
      omitted: list(text),
      cutoff: z.object({ fileBytesMax: count, files: count, bytes: count }).optional(),
    }),
  ),
  /** Reads a part of the repository, or all of it, and restores a sample of the newest backup. */
  check: task(
    { repository, cluster: text, readsAll: z.boolean(), scratch: text },
    z.object({ files: count }),
  ),
  /** `nowMs` is a time that the members agree on. `restoring` lists the users whose restore is running. */
  prune: task(
    { repository, cluster: text, shared, nowMs: count, restoring: list(count), bound: bound.optional() },
    z.null(),
  ),
  list: task(reader, list(backupShape)),
  versions: task({ ...reader, path: text }, list(versionShape)),
  /** Writes one of the cluster's own files in a backup to `target`. Answers with false if the backup lacks it. */
  extract: task({ repository, backup: text, file: text, target: text }, z.boolean()),
  /** `owners` are the accounts of the homes, by path. In a new cluster, the backup also replaces unchanged files from /etc/skel. */
  restore: task(
    {
      ...reader,
      ...restoreRequest.shape,
      shared,
      owners: z.record(text, account),
      isNewCluster: z.boolean(),
    },
    restoreResult,
  ),
};

export type TaskKind = keyof typeof tasks;
export type InputOf<Kind extends TaskKind> = z.infer<(typeof tasks)[Kind]['input']>;
export type OutputOf<Kind extends TaskKind> = z.infer<(typeof tasks)[Kind]['output']>;

/** The files in the folder of a task. */
export const taskFiles = { input: 'input.json', status: 'status.json' } as const;

/** The folder in a backup task's folder that becomes the top of the snapshot. */
export const snapshotTop = 'top';

/** A folder with this suffix has files that still have to be moved into the shared folders. */
export const pendingSuffix = '.pending';
