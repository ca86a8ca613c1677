// Hands the accounting history to a backup, and takes it back from one.
import { textOrEmpty } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { fromPieces, pieceOf } from '../../../host/pieces.ts';
import type { SerialQueue } from '../../../host/serial.ts';
import { waitUntil } from '../../../host/wait-until.ts';
import type { Piece } from '../../../model/requests.ts';
import type { Counterpart, Counterparts } from '../../../reconcile/counterparts.ts';
import { slurmctld, slurmdbd, stopDaemon } from '../daemons/daemons.ts';
import { controllerStopTimeoutMs } from '../limits.ts';
import { files, folders } from '../names.ts';
import {
  ask,
  contentMark,
  databaseAnswers,
  dumpContent,
  hasLoaded,
  loadContent,
  markContent,
  schema,
} from './database.ts';

/** The dump in the state folder can change between two pieces. */
const exported = `${folders.accounting}/exported.sql.gz`;

/** A controller that has just moved here gets this long to load the latest history. */
const loading = { timeoutMs: 30_000, pollMs: 1000 };

/**
 * Dumps the database for a backup. Resolves with false if that is impossible, so that the backup gets an earlier dump. `regularDumps`
 * reports the cause.
 * @param stateToken resolves with the token of the role assignment that the state folder belongs to
 */
export async function dumpAccounts(
  host: Host,
  mutex: SerialQueue,
  stateToken: () => Promise<number>,
): Promise<boolean> {
  const isLoaded = async () => await hasLoaded(host, await stateToken());
  await waitUntil(host, loading, isLoaded);
  return await mutex.run(
    async () =>
      (await isLoaded()) &&
      (await dumpContent(host).then(
        () => true,
        () => false,
      )),
  );
}

/** Resolves with a piece of the last dump, which is compressed. @throws Error if there is none */
export async function accountsPiece(host: Host, offset: number): Promise<Piece> {
  if (offset === 0) {
    const content = await host.readFile(files.accountingDump);
    if (!content) throw new Error('the accounting has no dump yet');
    await host.writeFile(exported, content, { mode: 0o600, isVolatile: true });
  }
  return await pieceOf(host, exported, offset);
}

const query = async (host: Host, sql: string) =>
  (
    await ask(host, 'slurm', 'adapting the accounting data', [
      '--skip-column-names',
      schema,
      '--execute',
      sql,
    ])
  )
    .split('\n')
    .filter(Boolean);

/**
 * Replaces the history with a lost cluster's. Call this while no other task uses the database. After an interruption, the accounting role
 * loads its last dump again, and the operation then repeats this.
 * @throws Error
 */
export async function restoreAccounts(
  host: Host,
  from: Counterpart,
  counterparts: Counterparts,
): Promise<void> {
  const [, name] = /^ClusterName=([\w-]+)$/m.exec(await textOrEmpty(host, files.controllerConf)) ?? [];
  const mark = await contentMark(host);
  if (name === undefined || mark === '' || !(await databaseAnswers(host)))
    throw new Error('the accounting is not running yet');
  const dump = await fromPieces(offset => counterparts.ask(from, 'backup.accounts', { offset }, 60_000));
  await stopDaemon(host, slurmdbd);
  const kept = `${folders.accounting}/before-restore.sql.gz`;
  if ((await host.readFile(kept)) === undefined) {
    await dumpContent(host);
    await host.writeFile(kept, (await host.readFile(files.accountingDump)) ?? '', { mode: 0o600 });
  }
  await loadContent(host, dump);
  const names = (await query(host, 'SELECT name FROM cluster_table')).filter(each => /^[\w-]+$/.test(each));
  const [former = name] = names.includes(name) ? [] : names;
  if (former !== name) await renameCluster(host, former, name);
  // A new job must not get an old job's ID, and so overwrite its slurm-ID.out.
  const [highest = '0'] =
    names.length === 0 ? [] : await query(host, `SELECT IFNULL(MAX(id_job), 0) FROM \`${name}_job_table\``);
  await host.writeFile(files.restoredJobId, highest, { mode: 0o600, owner: 'slurm' });
  await dumpContent(host);
  await markContent(host, mark);
  // The controller role starts slurmctld again, which then reads the restored associations.
  await stopDaemon(host, slurmctld, controllerStopTimeoutMs);
  // Since 24.11, this file also has the cluster's number in the database, and slurmctld refuses to start if that has changed.
  await host.removeFile(`${folders.state}/clustername`);
}

/** slurmdbd has one set of tables for each cluster name. */
async function renameCluster(host: Host, from: string, to: string): Promise<void> {
  const tables = await query(
    host,
    "SELECT table_name FROM information_schema.tables WHERE table_schema = DATABASE() AND table_type = 'BASE TABLE'",
  );
  const renames = tables
    .filter(table => table.startsWith(`${from}_`) && /^[\w-]+$/.test(table))
    .map(table => `\`${table}\` TO \`${to}${table.slice(from.length)}\``);
  await query(
    host,
    `RENAME TABLE ${renames.join()}; UPDATE cluster_table SET name = '${to}' WHERE name = '${from}'`,
  );
}
