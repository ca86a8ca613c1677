// Settings for the `backup` service, and who makes the backup when. Pure.

import { z } from 'zod';
import { isHere } from './drains.ts';
import { storageInUse, storageMembers } from './home.ts';
import { settingsError } from './schema.ts';
import { sectionReader } from './section.ts';
import { isLaptop } from './tags.ts';
import { longWaitMs } from './time-scale.ts';
import { type ClusterView, secretText, type ViewNode } from './view.ts';

export const service = 'backup';

const secret = (about: string) =>
  z.string().max(16_000).optional().describe(`${about} It is stored as a secret, and not shown again.`);

export const backupSettingsShape = z.strictObject({
  repository: z
    .string()
    .regex(
      /^((\/|(sftp|rest|s3|b2|azure|gs|swift):)[^\p{Cc}]+)?$/u,
      'must be a folder such as /mnt/backup, or begin with sftp:, rest:, s3:, b2:, azure:, gs: or swift:',
    )
    .refine(
      text => !/:\/\/[^/]*:[^/]*@/.test(text),
      'must not contain a password: put RESTIC_REST_USERNAME and RESTIC_REST_PASSWORD into --env-file',
    )
    .refine(
      text => !/^\/+(cluster|home|scratch|tmp|run|dev|var\/tmp|srv\/clusteros)(\/|$)/.test(text),
      'must be on a disk of its own, where users cannot change it',
    )
    .default('')
    .describe('The restic repository. If empty, `automatic` decides.'),
  automatic: z
    .boolean()
    .default(true)
    .describe(
      'Whether a cluster without a repository keeps a backup of limited size on one of its machines.',
    ),
  member: z
    .string()
    .default('')
    .describe('The machine that makes the backups. If empty, any storage machine does.'),
  at: z
    .string()
    .regex(/^([01]\d|2[0-3]):[0-5]\d$/, 'must be a time such as 02:00')
    .default('02:00')
    .describe("When to start, in that machine's time zone."),
  sinceMs: z.int().default(0).describe('When the repository was chosen. ClusterOS sets this value.'),
  restoredFrom: z
    .array(z.string())
    .default([])
    .describe('The IDs of the lost clusters whose backups belong to this one. ClusterOS sets this value.'),
  password: secret('The password of the repository.'),
  environment: secret('Lines of NAME=VALUE for restic, such as AWS_ACCESS_KEY_ID.'),
  sshKey: secret('The private key for an sftp repository.'),
});
export type BackupSettings = z.infer<typeof backupSettingsShape>;

export const secretKeys = ['password', 'environment', 'sshKey'] as const;
export const secretOf = (view: ClusterView, key: (typeof secretKeys)[number]) =>
  secretText(view, `${service}/${key}`);

export function settingsFrom(value: unknown): BackupSettings | { readonly refused: string } {
  const { data, error } = backupSettingsShape.safeParse(value ?? {});
  return data ?? { refused: settingsError(error, Object.keys(backupSettingsShape.shape)) };
}

export const settingsIn = sectionReader(service, backupSettingsShape, settingsFrom);

/** Has the repository of the automatic backup, on the system disk of one member. Only root can enter it. */
export const automaticFolder = '/srv/clusteros-backup';
export const automaticSecret = `${service}/automatic-password`;

/** Whether the cluster makes the backups that nobody has asked for. */
export function isAutomatic(view: Pick<ClusterView, 'settings'>): boolean {
  const { repository, automatic } = settingsIn(view);
  return repository === '' && automatic && storageInUse(view) !== 'none';
}

/** The password of the repository that is in use; empty if there is none yet. */
export const passwordIn = (view: ClusterView) =>
  isAutomatic(view) ? secretText(view, automaticSecret) : secretOf(view, 'password');

const latestRecord = ({ serviceRecords }: Pick<ClusterView, 'serviceRecords'>, key: string) =>
  serviceRecords.findLast(each => each.service === service && each.key === key);

export const placeKey = 'place';
/** `holder` has the automatic backup, which began at `sinceMs`, and `from` has sent it there. `from` is empty if it has begun there. */
const placeShape = z.object({ holder: z.string(), from: z.string(), sinceMs: z.number() });

/** Undefined before the first automatic backup. */
export const placeIn = (view: ClusterView) => placeShape.safeParse(latestRecord(view, placeKey)?.fields).data;

/** The member that has the automatic backup; undefined if there is none yet, or if it has been removed. */
export const holderIn = (view: ClusterView): ViewNode | undefined =>
  view.nodes.find(({ id }) => id === placeIn(view)?.holder);

/** When the repository that is in use was chosen. The records of its results carry this value. */
export const sinceMsIn = (view: ClusterView): number =>
  (isAutomatic(view) ? placeIn(view)?.sinceMs : undefined) ?? settingsIn(view).sinceMs;

export const fetchedKey = 'password-fetched';
/** Only a person can replace the password, so one look at it is enough for ever. */
export const isPasswordFetched = (view: ClusterView) => latestRecord(view, fetchedKey) !== undefined;

/** The members that make the backups unless the settings name one, best first. */
const candidatesIn = (view: ClusterView): readonly ViewNode[] =>
  storageInUse(view) === 'replicated' && storageMembers(view).length > 0
    ? storageMembers(view)
    : view.nodes.toSorted((a, b) => Number(isLaptop(a)) - Number(isLaptop(b)));

/** The IDs of the clusters whose backups the users of this one may restore from. */
export const ownClusters = (view: ClusterView): readonly string[] => [
  view.clusterId,
  ...view.formerClusters,
  ...settingsIn(view).restoredFrom,
];

/** How long the member that makes the backups may be unreachable. A network gap must not start a second backup on another member. */
export const runnerAwayMs = longWaitMs(120_000);

/** The member that reaches the repository now; undefined if it is offline. */
export function runnerIn(view: ClusterView): ViewNode | undefined {
  const member = isAutomatic(view) ? holderIn(view)?.name : settingsIn(view).member;
  const able = member === '' ? candidatesIn(view) : view.nodes.filter(({ name }) => name === member);
  return able.find(each => isHere(each) || each.awayMs < runnerAwayMs);
}

/** `cluster` is the ID of the cluster that has made the backup. `isOwn` is false if that is another one. A partial backup lacks files. */
export const backupShape = z.object({
  id: z.string(),
  atMs: z.number(),
  bytes: z.number(),
  cluster: z.string(),
  hasHomes: z.boolean(),
  isOwn: z.boolean(),
  isPartial: z.boolean(),
});
export type Backup = z.infer<typeof backupShape>;

/** One state of a file, with the newest backup that has it. */
export const versionShape = z.object({
  backup: z.string(),
  atMs: z.number(),
  type: z.string(),
  bytes: z.number(),
  modifiedAtMs: z.number(),
});
export type Version = z.infer<typeof versionShape>;

export const restoreResult = z.object({
  backup: z.string(),
  atMs: z.number(),
  /** Whether an interrupted restore had chosen the backup. */
  isResumed: z.boolean(),
  /** The files and folders that were restored, and their size. */
  files: z.number(),
  bytes: z.number(),
  /** The free space where the files go, before the restore. */
  roomBytes: z.number(),
  /** The number of files that exist, and were left as they are. */
  kept: z.number(),
  /** The first few folders that were not restored, because something else now has their name. */
  blocked: z.array(z.string()),
  /** The number of files and folders that the user may not read or put back. */
  denied: z.number(),
  /** The first few folders that the backup has left out because they have a CACHEDIR.TAG. */
  caches: z.array(z.string()).optional(),
  /** The backup of this folder had no room for larger files; 0 if it had room for all. */
  fileBytesMax: z.number().optional(),
});
export type RestoreResult = z.infer<typeof restoreResult>;

/** `text` is the progress or the error. */
export const taskStatus = z.object({
  state: z.enum(['none', 'running', 'done', 'failed']),
  text: z.string(),
});
export type TaskStatus = z.infer<typeof taskStatus>;

/** The places of the cluster's own files in a backup. */
export const stateInBackup = '/cluster.json';
export const leftOutInBackup = '/left-out.json';
export const accountsInBackup = '/accounting/accounting.sql.gz';
export const objectsInBackup = '/kubernetes/objects.json.gz';

export type RecordKey = 'done' | 'failed' | 'checked' | 'check-failed';

/** The latest success or failure, of a backup or of a check, with the present repository. */
export const recordOf = (view: ClusterView, key: RecordKey) =>
  view.serviceRecords.findLast(
    each => each.service === service && each.key === key && each.fields.sinceMs === sinceMsIn(view),
  );

/** Returns the failure if it came after the success. The order in the log decides, because a clock may have been wrong. */
export function standingFailure(view: ClusterView, failure: RecordKey, success: RecordKey) {
  const failed = recordOf(view, failure);
  const done = recordOf(view, success);
  const indexOf = (record: typeof failed) => (record ? view.serviceRecords.indexOf(record) : -1);
  return indexOf(failed) > indexOf(done) ? failed : undefined;
}

/** The program of the package clusteros-restic. It is preferred to the distribution's, which may be too old. */
export const privateRestic = '/usr/lib/clusteros-restic/restic';
