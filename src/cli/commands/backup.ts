// `clusterctl backup`: the nightly backups, and files with the cluster state.

import type { Backup__Output } from '../../api/gen/clusteros/v1/Backup.ts';
import type { FileVersion__Output } from '../../api/gen/clusteros/v1/FileVersion.ts';
import { shownPath } from '../../host/raw-paths.ts';
import { ageText, sizeText } from '../../model/text.ts';
import { credentialFor } from '../credential.ts';
import { exactPath } from '../exact-path.ts';
import { CliError, exitCode } from '../exit.ts';
import { writeNewFile } from '../files.ts';
import { followOperation } from '../follow.ts';
import { installTimeoutMs } from '../limits.ts';
import type { Noun } from '../output.ts';
import { detailFormats, formats, print, printList } from '../output.ts';
import { note, plain } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';
import type { RepositoryFlags } from './backup-repository.ts';
import {
  backupsOf,
  isRepository,
  setRepository,
  whileReading,
  withRepositoryFlags,
} from './backup-repository.ts';
import { addRestore } from './backup-restore.ts';

const examples = `Examples:
  clusterctl backup set /mnt/usb/backup                    # a disk of this machine
  clusterctl backup set sftp:lab@nas:backup --ssh-key key  # any SSH server
  clusterctl backup set s3:s3.example.org/lab --env-file s3.env
  clusterctl backup set none                               # no backup, not even the automatic one
  clusterctl backup versions thesis.tex
  clusterctl backup restore thesis.tex
`;

export function addBackup(program: Verb): void {
  const noun = program
    .command('backup')
    .description('Back up the shared folders and the settings every night, and restore them.')
    .addHelpText('before', examples);
  const verb = (name: string, about: string) => noun.verb(name, about, ['table'], installTimeoutMs);
  withRepositoryFlags(
    verb('set', 'Choose the repository, and make the first backup. Creates a password if there is none.'),
  )
    .argument(
      '<REPOSITORY>',
      'a restic repository, auto for a limited backup on one of the machines, or none',
    )
    .option('--at <HH:MM>', 'when to start (default: 02:00)')
    .run(set);
  verb('now', 'Make a backup now.').run(async session =>
    followBackup(session, (await session.client.startBackup()).operation),
  );
  verb('check', 'Test the backups now: check a part of the repository, and restore a sample.')
    .option('--all', 'read the whole repository', false)
    .run(async (session, { all }) => {
      await followSteps(session, (await session.client.checkBackup({ readsAll: all })).operation);
      session.shell.stdout.write('The backups were read back without an error.\n');
    });
  noun.verb('list', 'List the backups.', formats, installTimeoutMs).run(async session => {
    const columns: Noun<Backup__Output>['columns'] = [
      { title: 'ID', cell: ({ id }) => id },
      { title: 'TIME', cell: ({ atMs }) => new Date(atMs).toLocaleString('sv') },
      { title: 'AGE', cell: ({ atMs }) => ageText(session.shell.nowMs() - atMs) },
      { title: 'SIZE', cell: ({ bytes }) => sizeText(bytes) },
      { title: 'CLUSTER', cell: ({ isOwn, cluster }) => (isOwn ? 'this one' : cluster.slice(0, 8)) },
      { title: 'STATE', cell: ({ isPartial }) => (isPartial ? 'partial' : 'complete') },
    ];
    await printList(session, { columns }, await backupsOf(session));
  });
  noun
    .verb('versions', 'List the versions of a file in the backups.', formats, installTimeoutMs)
    .argument('<PATH>', 'a file in /cluster')
    .run(versions);
  addRestore(noun);
  verb('password', 'Print the password of the repository.').run(async ({ client, shell }) => {
    const { password } = await client.getPassword();
    if (password === '')
      throw new CliError(exitCode.notFound, 'there is no password', 'run "clusterctl backup set"');
    shell.stdout.write(`${password}\n`);
  });
  noun
    .verb(
      'export',
      'Save the cluster state in a new file. Its secrets stay encrypted with the cluster key.',
      detailFormats,
    )
    .argument('<FILE>', 'file to create, or - for standard output')
    .run(exportState);
}

async function set(session: Session, flags: RepositoryFlags, repository: string): Promise<number> {
  const { code, operation } = await setRepository(session, flags, repository, false);
  if (flags.dryRun || ['none', ''].includes(repository)) return code;
  if (isRepository(repository) && flags.passwordFile === undefined) await showPassword(session);
  await followBackup(session, operation || (await session.client.startBackup()).operation);
  return exitCode.done;
}

async function showPassword({ client, shell }: Session): Promise<void> {
  const { password } = await client.getPassword({ isUnattended: !shell.stdout.isTTY });
  shell.stdout.write(`The password of the backups is ${plain(password)}\n`);
  note(shell, 'Keep a copy of it outside the cluster. Without it, nobody can read the backups.');
}

async function followSteps(session: Session, operation: number): Promise<void> {
  await followOperation(session, operation, {
    async live(step) {
      const { state, text } =
        step === 'install' ? { state: 'none', text: '' } : await session.client.getBackupStatus();
      return state === 'running' ? text : '';
    },
  });
}

async function followBackup(session: Session, operation: number): Promise<void> {
  note(session.shell, 'The backup has started, and continues if you press Ctrl-C.');
  await followSteps(session, operation);
  session.shell.stdout.write(`Done: ${plain((await session.client.getBackupStatus()).text)}.\n`);
}

async function versions(session: Session, _flags: object, given: string): Promise<void> {
  const path = exactPath(given);
  const credential = await credentialFor(session, { versionsOf: path });
  const found = (await whileReading(session, session.client.listVersions({ path, credential }))).versions;
  if (found.length === 0) throw new CliError(exitCode.notFound, `no backup has ${plain(shownPath(path))}`);
  const timeText = (atMs: number) => new Date(atMs).toLocaleString('sv');
  const columns: Noun<FileVersion__Output>['columns'] = [
    { title: 'BACKUP', cell: ({ backup }) => backup },
    { title: 'SAVED', cell: ({ atMs }) => timeText(atMs) },
    { title: 'MODIFIED', cell: ({ modifiedAtMs }) => timeText(modifiedAtMs) },
    { title: 'SIZE', cell: ({ type, bytes }) => (type === 'file' ? sizeText(bytes) : type) },
  ];
  await printList(session, { columns }, found);
}

async function exportState(session: Session, _flags: object, path: string): Promise<void> {
  const { client, shell } = session;
  const { content, index } = await client.exportState();
  if (path === '-') shell.stdout.write(content);
  else {
    await writeNewFile(path, content, { code: exitCode.usage, hint: 'choose another file name' });
    await print(
      session,
      { file: path, index, bytes: content.length },
      `Saved the cluster state to ${path} (up to log entry ${index}).\n`,
    );
  }
  note(
    shell,
    'To restore this backup, you need the current cluster key. Keep a copy of /etc/clusteros/cluster.key, but store it separately from the backup.',
  );
}
