// `clusterctl backup`: the nightly backups, and files with the cluster state.

import type { Backup__Output } from '../../api/gen/clusteros/v1/Backup.ts';
import { ageText, sizeText } from '../../api/text.ts';
import { CliError, exitCode } from '../exit.ts';
import { writeNewFile } from '../files.ts';
import { followOperation, followTask } from '../follow.ts';
import { installTimeoutMs } from '../limits.ts';
import type { Noun } from '../output.ts';
import { detailFormats, formats, print, printList } from '../output.ts';
import { note, plain } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';
import type { RepositoryFlags } from './backup-repository.ts';
import { backupsOf, setRepository, withRepositoryFlags } from './backup-repository.ts';
import { addRestore } from './backup-restore.ts';

const examples = `Examples:
  clusterctl backup set /mnt/usb/backup                    # a disk of this member
  clusterctl backup set sftp:lab@nas:backup --ssh-key key  # any SSH server
  clusterctl backup set s3:s3.example.org/lab --env-file s3.env
  clusterctl backup restore thesis.tex
`;

export function addBackup(program: Verb): void {
  const noun = program
    .command('backup')
    .description('Back up the home folders and the settings every night, and restore them.')
    .addHelpText('before', examples);
  const verb = (name: string, about: string) => noun.verb(name, about, ['table'], installTimeoutMs);
  withRepositoryFlags(
    verb('set', 'Choose the repository, and make the first backup. Creates a password if there is none.'),
  )
    .argument('<REPOSITORY>', 'a restic repository, or none')
    .option('--at <HH:MM>', 'when to start (default: 02:00)')
    .run(set);
  verb('now', 'Make a backup now.').run(async session => {
    await session.client.startBackup();
    await followBackup(session);
  });
  noun.verb('list', 'List the backups.', formats, installTimeoutMs).run(async session => {
    const columns: Noun<Backup__Output>['columns'] = [
      { title: 'ID', cell: ({ id }) => id },
      { title: 'TIME', cell: ({ atMs }) => new Date(atMs).toLocaleString('sv') },
      { title: 'AGE', cell: ({ atMs }) => ageText(session.shell.nowMs() - atMs) },
      { title: 'SIZE', cell: ({ bytes }) => sizeText(bytes) },
      { title: 'CLUSTER', cell: ({ isOwn, cluster }) => (isOwn ? 'this one' : cluster.slice(0, 8)) },
    ];
    await printList(session, { columns }, await backupsOf(session));
  });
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
  const { code, operation } = await setRepository(
    session,
    flags,
    repository === 'none' ? '' : repository,
    false,
  );
  if (flags.dryRun || repository === 'none') return code;
  note(
    session.shell,
    'Run "clusterctl backup password", and keep a copy outside the cluster. Without it, nobody can read the backups.',
  );
  if (operation === 0) await session.client.startBackup();
  else await followOperation(session, operation);
  await followBackup(session);
  return exitCode.done;
}

async function followBackup(session: Session): Promise<void> {
  note(session.shell, 'The backup has started, and continues if you press Ctrl-C.');
  const { text } = await followTask(session, 'the backup', () => session.client.getBackupStatus());
  session.shell.stdout.write(`The backup is complete: ${plain(text)}.\n`);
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
