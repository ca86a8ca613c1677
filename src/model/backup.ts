// Settings for the `backup` service, and who makes the backup when. Pure.
import { z } from 'zod';
import { isHere } from './drains.ts';
import { storageMembers } from './home.ts';
import { settingsError } from './schema.ts';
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
      text => !/^\/+(home|scratch|tmp|run|dev|var\/tmp|srv\/clusteros)(\/|$)/.test(text),
      'must be on a disk of its own, where users cannot change it',
    )
    .default('')
    .describe('The restic repository. If empty, there are no backups.'),
  member: z
    .string()
    .default('')
    .describe('The storage member that makes the backups. If empty, any of them does.'),
  at: z
    .string()
    .regex(/^([01]\d|2[0-3]):[0-5]\d$/, 'must be a time such as 02:00')
    .default('02:00')
    .describe("When to start, in that member's time zone."),
  sinceMs: z.int().default(0).describe('When the repository was chosen. ClusterOS sets this value.'),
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

export const settingsIn = ({ settings }: ClusterView): BackupSettings =>
  backupSettingsShape.loose().safeParse(settings[service]?.settings ?? {}).data ??
  backupSettingsShape.parse({});

export const candidatesIn = (view: ClusterView) =>
  storageMembers(view).length > 0 ? storageMembers(view) : view.nodes;

/** The member that makes the backups now; undefined if it is offline. */
export function runnerIn(view: ClusterView): ViewNode | undefined {
  const { member } = settingsIn(view);
  // A network gap must not start a second backup on another member.
  return candidatesIn(view).find(
    each => (isHere(each) || each.awayMs < 120_000) && ['', each.name].includes(member),
  );
}

const hourMs = 3_600_000;

/** Describes the age of the last backup in a text that changes once an hour. */
export function ageReport(doneAtMs: number | undefined, sinceMs: number, nowMs: number) {
  const hours = Math.floor((nowMs - (doneAtMs ?? sinceMs)) / hourMs);
  const age = hours < 1 ? 'less than an hour' : hours < 72 ? `${hours} h` : `${Math.floor(hours / 24)} days`;
  return {
    reason: hours < 36 ? '' : 'backup-old',
    detail: doneAtMs ? `the last backup is ${age} old` : 'there is no backup yet',
  };
}

/** `cluster` is the ID of the cluster that has made the backup. `isOwn` is false if that is another one. */
export const backupShape = z.object({
  id: z.string(),
  atMs: z.number(),
  bytes: z.number(),
  cluster: z.string(),
  hasHomes: z.boolean(),
  isOwn: z.boolean(),
});
export type Backup = z.infer<typeof backupShape>;

/** An empty `backup` means the newest that has the path. */
export const restoreRequest = z.object({
  path: z.string().regex(/^\/[^\0]*$/),
  backup: z.string(),
  overwrite: z.boolean(),
  dryRun: z.boolean(),
});
export type ImportStateRequest = z.infer<typeof restoreRequest>;

/** `text` is the progress, the summary or the error. */
export const taskStatus = z.object({
  state: z.enum(['none', 'running', 'done', 'failed']),
  text: z.string(),
  answer: z.string(),
});
export type TaskStatus = z.infer<typeof taskStatus>;

/** The latest success or failure with the present repository. */
export const recordOf = (view: ClusterView, key: 'done' | 'failed') =>
  view.serviceRecords.find(
    each => each.service === service && each.key === key && each.fields.sinceMs === settingsIn(view).sinceMs,
  );
