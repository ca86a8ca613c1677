// `clusterctl home restore`: brings back a file, a user's home folder, or a whole cluster.
import { resolve } from 'node:path';
import { ageText } from '../../api/text.ts';
import { CliError, exitCode, usageError } from '../exit.ts';
import { untilDone } from '../progress.ts';
import { settingsOf } from '../settings.ts';
import { confirm, note, plain } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';
import {
  ask,
  follow,
  installIfMissing,
  type RepositoryFlags,
  request,
  type Snapshot,
  useRepository,
  withRepositoryFlags,
} from './home-backup.ts';
import { installTimeoutMs } from './package.ts';

const examples = `Examples:
  clusterctl home restore thesis.tex                  # a file that you have deleted
  clusterctl home restore thesis.tex --overwrite      # a file that you have spoilt
  clusterctl home restore --user ada
  clusterctl home restore --all --from /mnt/usb/backup --password-file password   # in a new cluster
`;

interface Flags extends RepositoryFlags {
  readonly user?: string;
  readonly all: boolean;
  readonly from?: string;
  readonly backup?: string;
  readonly overwrite: boolean;
}

export function addHomeRestore(home: Verb): void {
  const verb = home
    .verb(
      'restore',
      'Restore missing files from a backup. Users can restore their own.',
      ['table'],
      installTimeoutMs,
    )
    .addHelpText('before', examples)
    .argument('[PATH]', 'a file or folder in /home')
    .option('--user <USER>', "restore this user's home folder")
    .option('--all', 'restore all home folders; in a new cluster, also the users and the settings', false)
    .option('--backup <ID>', 'from "clusterctl home backup list" (default: the newest that has the path)')
    .option('--overwrite', 'also replace files that exist', false)
    .option('--from <REPOSITORY>', 'first make this the repository of the cluster');
  withRepositoryFlags(verb).run(restore);
}

async function restore(session: Session, flags: Flags, given: string | undefined): Promise<void> {
  const { user, all, from, overwrite, dryRun, yes } = flags;
  if ([given, user, all].filter(Boolean).length !== 1)
    throw usageError('say what to restore', 'give one of PATH, --user USER and --all');
  if (from !== undefined) {
    if (!flags.passwordFile) throw usageError('--from needs --password-file');
    await useRepository(session, flags, from);
    if (dryRun) return;
  }
  if (all && !session.isLocalUser) {
    const snapshots = (await request<Snapshot[]>(session, { verb: 'list' })).filter(
      ({ id }) => id === (flags.backup ?? id),
    );
    // The new cluster may already have backed up its empty home folders.
    const [snapshot] = snapshots;
    if ((from || !snapshot?.isOwn) && snapshots.some(({ cluster }) => cluster !== snapshot?.cluster))
      throw usageError(
        'the repository has backups of several clusters',
        'add --backup with an ID from "clusterctl home backup list"',
      );
    if (snapshot && !snapshot.isOwn) return await restoreCluster(session, flags, snapshot);
  }
  const path = given ? resolve(given) : user ? await homeOf(session, user) : '/home';
  if (overwrite && !dryRun)
    await confirm(
      session.shell,
      `This will undo all changes to the backed-up files in ${path}.`,
      'restore',
      yes,
    );
  await restoreFiles(session, flags, path);
}

async function homeOf(session: Session, user: string): Promise<string> {
  const { users } = await settingsOf<{ users: readonly { name: string; home: string }[] }>(session, 'users');
  return users.find(({ name }) => name === user)?.home ?? `/home/${user}`;
}

async function restoreFiles(
  session: Session,
  { backup, overwrite, dryRun }: Flags,
  path: string,
): Promise<void> {
  const { shell } = session;
  const snapshots = await request<Snapshot[]>(session, {
    verb: 'restore',
    path,
    snapshot: backup,
    overwrite,
    dryRun,
  });
  const { text, answer } = await follow(session, `restoring ${path}`, () =>
    request(session, { verb: 'status' }),
  );
  const { id = '', atMs = 0 } = snapshots.find(each => each.id === answer.trim()) ?? {};
  shell.stdout.write(
    `${plain(`${dryRun ? 'Would restore' : 'Restored'} ${path} from backup ${id}, made ${ageText(shell.nowMs() - atMs)} ago.`)}\n`,
  );
  note(shell, dryRun ? text.replace('Restored', 'would restore') : text);
  if (!overwrite && text.includes('skipped'))
    note(shell, 'Files that exist were kept. To replace them, add --overwrite.');
}

async function restoreCluster(
  session: Session,
  flags: Flags,
  { id, atMs, hasHomes }: Snapshot,
): Promise<void> {
  const { client, shell, timeoutMs } = session;
  const state = { content: Buffer.from(await ask<string>(session, 'state', id)), isNewCluster: true };
  const { members } = await client.members();
  if (hasHomes && !members.some(({ capabilities }) => capabilities.includes('home-storage')))
    await installIfMissing(session, flags, 'glusterfs-server', 'home-storage');
  for (const change of (await client.restore({ ...state, dryRun: true })).changes) note(shell, change);
  const what = `This will replace the users, the settings and the files in /home with those of backup ${id}, made ${ageText(shell.nowMs() - atMs)} ago.`;
  if (flags.dryRun) return note(shell, `${what} Nothing was changed.`);
  await confirm(shell, what, 'restore', flags.yes);
  await client.restore(state);
  const untilInUse = (service: string) =>
    untilDone(session, timeoutMs, async () => (await client.showSettings({ service })).detail || undefined);
  const problem = (await untilInUse('home')) ?? (await untilInUse('users'));
  if (problem)
    throw new CliError(
      exitCode.timedOut,
      `no files were restored yet: ${problem}`,
      'fix this, and run the command again',
    );
  // The new home folders already contain the files of /etc/skel.
  if (hasHomes) await restoreFiles(session, { ...flags, backup: id, overwrite: true }, '/home');
  // Some settings, such as accounting, need the packages that were just restored.
  await untilInUse('packages');
  await client.restore(state);
  const { changes: left } = await client.restore({ ...state, dryRun: true });
  if (left.length > 0)
    throw new CliError(exitCode.unhealthy, left.join('; '), 'fix this, and run the command again');
}
