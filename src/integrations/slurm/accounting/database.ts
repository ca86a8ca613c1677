// Runs the database for slurmdbd: a separate MariaDB instance on the controller's machine. Clients connect only through a Unix socket and
// are authenticated by UID, so no password is needed. No MariaDB program runs as root: the accounts mysql and slurm control the socket
// and the dump, and a server or a dump can make the client read files and run commands.
import { textOrEmpty } from '../../../host/file-text.ts';
import { entriesOf } from '../../../host/getent.ts';
import type { Host } from '../../../host/host.ts';
import { commandTimeoutMs } from '../../../host/limits.ts';
import { runChecked } from '../../../host/run-checked.ts';
import { readScript } from '../../../host/scripts.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import { ServiceError } from '../../../model/service-error.ts';
import { outputOf } from '../commands.ts';
import { asUser, awaitAnswer, type Daemon, pidOf, startDaemon } from '../daemons/daemons.ts';
import { ensureLog, protectFolders } from '../daemons/folders.ts';
import { errorFrom } from '../errors.ts';
import {
  accountsBytesMax,
  accountsRoomBytesMin,
  databaseAnswerTimeoutMs,
  databaseCopyTimeoutMs,
  databaseMakeTimeoutMs,
} from '../limits.ts';
import { files, folders } from '../names.ts';

export const schema = 'slurm_acct_db';
const data = `${folders.accounting}/data`;
const conf = `${folders.accounting}/database.cnf`;
const markFile = `${folders.accounting}/taken`;
/** Holds all accounting data during a dump or load. Only root can create files here, and only root and slurm can read them. */
const work = `${folders.accounting}/work`;
/** This folder is on an in-memory file system, so it must be recreated after a reboot. It is owned by the mysql user. */
const runFolder = '/run/clusteros-database';
export const databaseSocket = `${runFolder}/socket`;

export const mariadbd: Daemon = {
  program: 'mariadbd',
  pidFile: `${runFolder}/started.pid`,
  log: `${folders.log}/clusteros-database.log`,
};

/** Options for mariadbd(8). For slurmdbd's requirements, see slurm.schedmd.com/accounting.html, "MySQL Configuration". */
const confText = `[mariadbd]
datadir=${data}
socket=${databaseSocket}
pid-file=${runFolder}/pid
log-error=${mariadbd.log}
user=mysql
skip-networking
innodb_buffer_pool_size=128M
innodb_log_file_size=64M
innodb_lock_wait_timeout=900
max_allowed_packet=16M
`;

/** Starts the database unless it runs, and grants access to the slurm user. @throws ServiceError with the reason from the database's log */
export async function startDatabase(host: Host): Promise<void> {
  await protectFolders(host);
  await ensureAccount(host);
  await host.ensureFolder(folders.accounting, { mode: 0o755, owner: 'root' });
  // The options file is written only after the database has been created, so a missing file means that there is no database yet.
  if ((await host.readFile(conf)) === undefined) await makeDatabase(host);
  await host.ensureFolder(runFolder, { mode: 0o755, owner: 'mysql' });
  await ensureLog(host, mariadbd, 'mysql');

  // Rewrite the options on every start, so that a ClusterOS upgrade can change them.
  await host.writeFile(conf, confText, { mode: 0o644 });
  // Write a separate PID file right away, because mariadbd writes its own only after replaying its log.
  const start = [
    readScript(new URL('./with-pid-file.sh', import.meta.url)),
    mariadbd.pidFile,
    'mariadbd',
    `--defaults-file=${conf}`,
  ];
  await startDaemon(host, mariadbd, asUser('mysql', ['sh', '-c', ...start]));
  await awaitAnswer(host, mariadbd, databaseAnswerTimeoutMs, () => answers(host, 'mysql', 'SELECT 1'));
  const access = `CREATE DATABASE IF NOT EXISTS ${schema}; CREATE USER IF NOT EXISTS slurm@localhost IDENTIFIED VIA unix_socket; GRANT ALL ON ${schema}.* TO slurm@localhost;`;
  await ask(host, 'mysql', 'giving slurmdbd access to the database', ['--execute', access]);
}

/** Only the package mariadb-server creates the account, and it would also start a server that nobody uses. */
async function ensureAccount(host: Host): Promise<void> {
  if ((await entriesOf(host, 'passwd', ['mysql']))[0]?.[0] === 'mysql') return;
  const options = [
    '--system',
    '--user-group',
    '--no-create-home',
    '--home-dir=/nonexistent',
    '--shell=/bin/false',
  ];
  await outputOf(host, 'creating the account mysql', ['useradd', ...options, 'mysql']);
}

/** The rules that the database needs in an AppArmor profile of mariadbd (apparmor.d(5)). */
export const databaseRules = [
  `${folders.accounting}/{,**} rwk`,
  `${runFolder}/{,**} rwk`,
  `${mariadbd.log} rw`,
];

/** Creates an empty database. First removes any files left by an interrupted attempt. */
async function makeDatabase(host: Host): Promise<void> {
  await remove(host, data);
  await host.ensureFolder(data, { mode: 0o700, owner: 'mysql' });
  const make = ['mariadb-install-db', '--no-defaults', `--datadir=${data}`] as const;
  const options = ['--user=mysql', '--skip-test-db'];
  await outputOf(
    host,
    'creating the database',
    asUser('mysql', [...make, ...options]),
    databaseMakeTimeoutMs,
  );
}

/** Whether slurmdbd can use the database. The server outlives the agent, which may have stopped before it granted the access. */
export const databaseAnswers = (host: Host) => answers(host, 'slurm', `USE ${schema}`);

async function answers(host: Host, user: 'mysql' | 'slurm', statement: string): Promise<boolean> {
  if ((await pidOf(host, mariadbd)) === undefined) return false;
  return ask(host, user, 'querying the database', ['--execute', statement]).then(
    () => true,
    () => false,
  );
}

/** The role assignment that the database's content belongs to, in the format of `assignmentMark`; empty when unknown. */
export async function contentMark(host: Host): Promise<string> {
  return (await textOrEmpty(host, markFile)).trim();
}

/** Identifies a role assignment. Includes the cluster ID, because assignment tokens from different clusters cannot be compared. */
export function assignmentMark(clusterId: string, token: number): string {
  return `${clusterId} ${token}`;
}

/**
 * Whether the database runs, and has loaded the dump of the state folder. Until then it is empty or old, and must not replace that dump.
 * @param stateToken token of the role assignment that the state folder belongs to
 */
export async function hasLoaded(host: Host, stateToken: number): Promise<boolean> {
  return (await contentMark(host)).endsWith(` ${stateToken}`) && (await pidOf(host, mariadbd)) !== undefined;
}

/** Clears the marker that links the database's content to a role assignment. */
export async function forgetContent(host: Host): Promise<void> {
  await host.removeFile(markFile);
}

/**
 * Loads the dump from the state folder into the database. If there is no dump, the existing data is kept, unless it belongs to another
 * cluster. After a crash, the next pass reloads the entire dump.
 * @throws ServiceError `accounts-damaged` when the dump cannot be read; the database is left unchanged
 */
export async function takeContent(host: Host, clusterId: string, token: number): Promise<void> {
  const [former = ''] = (await contentMark(host)).split(' ');
  const dump = await host.readFile(files.accountingDump);
  if (dump !== undefined) await loadContent(host, dump);
  else if (former !== '' && former !== clusterId)
    await ask(host, 'slurm', 'deleting the accounting data of another cluster', [
      '--execute',
      recreateSchema,
    ]);
  await markContent(host, assignmentMark(clusterId, token));
}

/** Records that the database is complete. @param mark from {@link assignmentMark} */
export function markContent(host: Host, mark: string): Promise<void> {
  return host.writeFile(markFile, `${mark}\n`, { mode: 0o600 });
}

const recreateSchema = `DROP DATABASE IF EXISTS ${schema}; CREATE DATABASE ${schema};`;

/** The last line of a complete dump from mariadb-dump begins with this text. */
const dumpEnd = '-- Dump completed';

/** Replaces the database with a dump. It counts as not loaded until the caller uses {@link markContent}. @throws ServiceError */
export async function loadContent(host: Host, dump: Uint8Array): Promise<void> {
  const text = `${work}/load.sql`;
  const damaged = (why: string) =>
    new ServiceError(newProblem('accounts-damaged', { file: files.accountingDump, why }), {
      isPermanent: true,
      hasWaited: true,
    });
  await host.ensureFolder(work, { mode: 0o711 });
  try {
    // gzip gives the unpacked file the same owner.
    await host.writeFile(`${text}.gz`, dump, { mode: 0o600, owner: 'slurm' });
    const unpack = ['gzip', '--decompress', '--force', `${text}.gz`] as const;
    const corrupt = /not in gzip format|unexpected end|crc error|invalid compressed/;
    await outputOf(host, 'decompressing the accounting dump', unpack, databaseCopyTimeoutMs).catch(error => {
      throw corrupt.test(error.message) ? damaged(error.message) : error;
    });
    // If the dump is incomplete, keep the current data.
    const last = await outputOf(host, 'reading the dump', ['tail', '--lines=1', text], commandTimeoutMs);
    if (!last.startsWith(dumpEnd)) throw damaged('the end of the dump is missing');
    await forgetContent(host);
    // Without --abort-source-on-error, the client continues after an error and reports success.
    const load = `${recreateSchema} USE ${schema}; SOURCE ${text};`;
    const options = ['--abort-source-on-error', '--execute', load];
    await ask(host, 'slurm', 'loading the accounting dump', options, databaseCopyTimeoutMs);
  } finally {
    await remove(host, work);
  }
}

/**
 * Dumps the database into the state folder, from which the standby nodes copy it. Replaces the previous dump atomically.
 * Resolves with the size of the dump in bytes.
 * @throws ServiceError `accounts-too-large` when the dump is large enough to delay queue replication; the previous dump is kept
 */
export async function dumpContent(host: Host, timeoutMs: number = databaseCopyTimeoutMs): Promise<number> {
  const text = `${work}/dump.sql`;
  const roomBytes = await host.roomIn(folders.accounting, 'daemons');
  if (roomBytes !== undefined && roomBytes < accountsRoomBytesMin)
    throw new ServiceError(newProblem('accounts-no-room'), { hasWaited: true });
  await host.ensureFolder(work, { mode: 0o711 });
  try {
    const args = ['--no-defaults', `--socket=${databaseSocket}`, '--single-transaction', '--skip-dump-date'];
    const dump = ['mariadb-dump', ...args, '--routines', `--result-file=${text}`, schema] as const;
    await host.writeFile(text, '', { mode: 0o600, owner: 'slurm' });
    await outputOf(host, 'dumping the accounting data', asUser('slurm', dump), timeoutMs);
    const pack = ['gzip', '--no-name', '--force', text] as const;
    await outputOf(host, 'compressing the accounting dump', pack, timeoutMs);
    const content = (await host.readFile(`${text}.gz`)) ?? new Uint8Array();
    if (content.length > accountsBytesMax) {
      const sizes = { mib: Math.ceil(content.length / 2 ** 20), mibMax: accountsBytesMax / 2 ** 20 };
      throw new ServiceError(newProblem('accounts-too-large', sizes), { isPermanent: true, hasWaited: true });
    }
    await host.writeFile(files.accountingDump, content, { mode: 0o600, owner: 'slurm' });
    return content.length;
  } finally {
    await remove(host, work);
  }
}

function remove(host: Host, folder: string): Promise<string> {
  return outputOf(host, `deleting ${folder}`, ['rm', '-rf', '--', folder], commandTimeoutMs);
}

/** A string that changes whenever the database changes. */
export function changesSoFar(host: Host): Promise<string> {
  const counters =
    "SHOW GLOBAL STATUS WHERE Variable_name IN ('Handler_write', 'Handler_update', 'Handler_delete')";
  return ask(host, 'mysql', 'checking the database for changes', [
    '--skip-column-names',
    '--execute',
    counters,
  ]);
}

const client = ['mariadb', '--no-defaults', `--socket=${databaseSocket}`, '--batch'] as const;

/** Runs the MariaDB client. The account mysql administers the server, and slurm has access only to the accounting data. */
export function ask(
  host: Host,
  user: 'mysql' | 'slurm',
  what: string,
  args: readonly string[],
  timeoutMs = commandTimeoutMs,
): Promise<string> {
  return outputOf(host, what, asUser(user, [...client, ...args]), timeoutMs);
}

/** Runs SQL on the accounting data. Resolves with a line for each row. @throws ServiceError, also if there are `outputMax` bytes */
export async function query(host: Host, what: string, sql: string, outputMax: number): Promise<string> {
  const [program, ...args] = asUser('slurm', [...client, '--skip-column-names', '--execute', sql, schema]);
  const stdout = await runChecked(host, program, args, {
    timeoutMs: commandTimeoutMs,
    outputMax,
    explain: ({ stderr }) => errorFrom(what, stderr),
  });
  if (stdout.length >= outputMax) throw errorFrom(what, 'too many rows');
  return stdout;
}
