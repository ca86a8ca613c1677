// `clusterctl home backup`: chooses where the nightly backups go, starts one, and lists them.
import { randomBytes } from 'node:crypto';
import { AdminError } from '../../api/admin-client.ts';
import { ageText, sizeText } from '../../api/text.ts';
import { CliError, exitCode, usageError } from '../exit.ts';
import { readInput } from '../files.ts';
import { runLocal } from '../local-program.ts';
import { formats, type Noun, printList } from '../output.ts';
import { untilDone, withProgress } from '../progress.ts';
import { type ChangeFlags, changeSettings } from '../settings.ts';
import { note, plain } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';
import { addPackages, installTimeoutMs } from './package.ts';

const service = 'backup';
/** A backup takes hours, so a member may be unreachable for this long meanwhile. */
const silenceMsMax = 120_000;

const examples = `Examples:
  clusterctl home backup set /mnt/usb/backup                    # a disk of this member
  clusterctl home backup set sftp:lab@nas:backup --ssh-key key  # any SSH server
  clusterctl home backup set s3:s3.example.org/lab --env-file s3.env
`;

export interface Snapshot {
  readonly id: string;
  readonly atMs: number;
  readonly bytes: number;
  readonly cluster: string;
  readonly hasHomes: boolean;
  /** False if another cluster has made it. */
  readonly isOwn: boolean;
}

export interface RepositoryFlags extends ChangeFlags {
  readonly member?: string;
  readonly at?: string;
  readonly passwordFile?: string;
  readonly envFile?: string;
  readonly sshKey?: string;
}

export const withRepositoryFlags = (verb: Verb) =>
  verb
    .option('--password-file <FILE>', 'file with the password of the repository')
    .option('--env-file <FILE>', 'lines of NAME=VALUE for restic, such as AWS_ACCESS_KEY_ID')
    .option('--ssh-key <FILE>', 'private key for an sftp repository')
    .option(
      '--member <NAME>',
      'the storage member that reaches the repository (default: any, or this one for a folder)',
    )
    .option('--dry-run', 'show what would change, without changing anything', false)
    .option('--yes', 'do not ask for confirmation', false);

export function addHomeBackup(home: Verb): void {
  const noun = home
    .command('backup')
    .description('Back up the home folders and the settings every night.')
    .addHelpText('before', examples);
  const verb = (name: string, about: string) => noun.verb(name, about, ['table'], installTimeoutMs);
  withRepositoryFlags(
    verb('set', 'Choose the repository, and make the first backup. Creates a password if there is none.'),
  )
    .argument('<REPOSITORY>', 'a restic repository, or none')
    .option('--at <HH:MM>', 'when to start (default: 02:00)')
    .run(async (session, flags: RepositoryFlags, repository: string) => {
      if (repository === 'none') return await changeSettings(session, service, () => ({}), flags);
      await useRepository(session, flags, repository);
      if (flags.dryRun) return exitCode.done;
      note(
        session.shell,
        'Run "clusterctl home backup password", and keep a copy outside the cluster. Without it, nobody can read the backups.',
      );
      return await backUp(session, 'create');
    });
  verb('now', 'Make a backup now.').run(session => backUp(session, ''));
  noun.verb('list', 'List the backups.', formats, installTimeoutMs).run(async session => {
    const columns: Noun<Snapshot>['columns'] = [
      { title: 'ID', cell: ({ id }) => id },
      { title: 'TIME', cell: ({ atMs }) => new Date(atMs).toLocaleString('sv') },
      { title: 'AGE', cell: ({ atMs }) => ageText(session.shell.nowMs() - atMs) },
      { title: 'SIZE', cell: ({ bytes }) => sizeText(bytes) },
      { title: 'CLUSTER', cell: ({ isOwn, cluster }) => (isOwn ? 'this one' : cluster.slice(0, 8)) },
    ];
    await printList(session, { columns }, await request<Snapshot[]>(session, { verb: 'list' }));
  });
  verb('password', 'Print the password of the repository.').run(async session => {
    const password = await ask<string>(session, 'password');
    if (password === '')
      throw new CliError(exitCode.notFound, 'there is no password', 'run "clusterctl home backup set"');
    session.shell.stdout.write(`${password}\n`);
  });
}

export async function ask<Answer>(session: Session, verb: string, argument = ''): Promise<Answer> {
  const asked = session.client.callServiceAsUser({ service, verb, argument });
  return JSON.parse(
    (await withProgress(session, asked, async () => 'reading the repository')).answer,
  ) as Answer;
}

/** Sends a request that users may make too. munge(1) tells the storage member who they are. */
export async function request<Answer>(session: Session, what: object): Promise<Answer> {
  const input = JSON.stringify(what);
  return session.isLocalUser
    ? ask(session, 'signed', await runLocal(session, ['munge'], { input }))
    : ask(session, 'request', input);
}

/** Stores the repository and its secrets, and installs restic. Asks before it replaces a password. */
export async function useRepository(
  session: Session,
  flags: RepositoryFlags,
  repository: string,
): Promise<void> {
  const { member, passwordFile, envFile, sshKey, dryRun } = flags;
  const read = async (file: string | undefined) =>
    file === undefined ? undefined : (await readInput(file)).toString();
  const former = await ask<string>(session, 'password');
  const password = (await read(passwordFile))?.trim() ?? (former || randomBytes(24).toString('base64url'));
  if (password === '') throw usageError(`${passwordFile} is empty`);
  const secrets = { password, environment: await read(envFile), sshKey: await read(sshKey) };
  await changeSettings<{ repository: string; member: string; at: string }>(
    session,
    service,
    before => ({
      repository,
      member: member ?? (before.repository === repository ? before.member : ''),
      at: flags.at ?? before.at,
      ...secrets,
    }),
    { dryRun, yes: flags.yes || ['', password].includes(former), showsResults: true },
    'The earlier backups need the present password, which the cluster will forget. "clusterctl home backup password" prints it.',
  );
  await installIfMissing(session, flags, 'restic', 'restic');
}

export async function installIfMissing(
  session: Session,
  flags: ChangeFlags,
  name: string,
  capability: string,
): Promise<void> {
  const { members } = await session.client.members();
  if (members.some(({ capabilities }) => !capabilities.includes(capability)))
    await addPackages(session, flags, [name]);
}

interface TaskStatus {
  readonly state: string;
  readonly text: string;
  readonly answer: string;
}

/** Shows the progress of a task until it has ended. @throws CliError if it fails */
export async function follow(
  session: Session,
  what: string,
  look: () => Promise<TaskStatus>,
): Promise<TaskStatus> {
  let status: TaskStatus = { state: 'running', text: '', answer: '' };
  let heardMs = performance.now();
  await untilDone(session, Number.POSITIVE_INFINITY, async () => {
    try {
      status = await look();
    } catch (error) {
      if (!(error instanceof AdminError) || performance.now() - heardMs > silenceMsMax) throw error;
      return `waiting: ${error.detail}`;
    }
    heardMs = performance.now();
    return status.state === 'running' ? status.text : undefined;
  });
  if (status.state !== 'done')
    throw new CliError(exitCode.failed, `${what} failed: ${status.text || 'it was interrupted'}`);
  return status;
}

async function backUp(session: Session, mode: 'create' | ''): Promise<number> {
  await ask(session, 'start', mode);
  note(session.shell, 'The backup has started, and continues if you press Ctrl-C.');
  const { text } = await follow(session, 'the backup', () => ask(session, 'status'));
  session.shell.stdout.write(`The backup is complete: ${plain(text)}.\n`);
  return exitCode.done;
}
