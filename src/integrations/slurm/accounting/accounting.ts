// The accounting role: runs slurmdbd and its database on the controller's machine, if an operator has enabled accounting. slurmctld never
// waits for slurmdbd or the database, because it keeps unsent records in its own state. When the role moves, the next controller loads the
// latest database dump.
import { basename } from 'node:path';
import { confMark, isGenerated, textOrEmpty } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { keepOriginal } from '../../../host/originals.ts';
import type { SerialQueue } from '../../../host/serial.ts';
import { waitUntil } from '../../../host/wait-until.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import { messageOf, ServiceError } from '../../../model/service-error.ts';
import { settingsIn } from '../../../model/slurm.ts';
import type { Assignment } from '../../../model/state/cluster-state.ts';
import type { ClusterView } from '../../../model/view.ts';
import type { Context } from '../../../reconcile/definition.ts';
import { action, failure, type Step, waiting } from '../../../reconcile/step.ts';
import { outputOf } from '../commands.ts';
import {
  asUser,
  awaitAnswer,
  pidOf,
  slurmctld,
  slurmdbd,
  startDaemon,
  startLimitOf,
  stopDaemon,
} from '../daemons/daemons.ts';
import { ensureLog } from '../daemons/folders.ts';
import { accountingUnits, maskUnits } from '../daemons/packaged-units.ts';
import { missingProgram } from '../errors.ts';
import {
  accountingAnswerTimeoutMs,
  accountsEndMs,
  accountsLastWriteMs,
  accountsWriteMs,
  accountsWriteMsPerMib,
  slurmdAnswerTimeoutMs,
  stopPollMs,
} from '../limits.ts';
import { accountingPort, files, folders } from '../names.ts';
import { ownNode } from '../plan/candidates.ts';
import { versionComment } from '../plan/versions.ts';
import {
  assignmentMark,
  changesSoFar,
  contentMark,
  databaseAnswers,
  databaseSocket,
  dumpContent,
  hasLoaded,
  mariadbd,
  schema,
  startDatabase,
  takeContent,
} from './database.ts';
import { type Registration, sendsRecords } from './registration.ts';

const programs = [
  ['slurmdbd', 'slurmdbd'],
  ['mariadbd', 'mariadb-server-core'],
  ['mariadb-dump', 'mariadb-client'],
] as const;

/**
 * The next step needed to run slurmdbd on this node; undefined if none is needed.
 * @param stateToken token of the role assignment that the state folder belongs to; the folder contains the accounting dump
 */
export async function missingAccountingStep(
  host: Host,
  view: ClusterView,
  { token }: Assignment,
  {
    stateToken,
    mutex,
    registration,
  }: { readonly stateToken: number; readonly mutex: SerialQueue; readonly registration: Registration },
): Promise<Step | undefined> {
  for (const [program, packageName] of programs)
    if ((await host.which(program)) === undefined)
      return failure('database', `${program} is not installed`, missingProgram(program, packageName));
  // Use a different stage (`Step.part`) from the database steps. Otherwise, those steps would not update the report, and this message would
  // still be shown while the database is being created.
  if (stateToken < token)
    return waiting(
      'slurmctld',
      'waiting for the controller to take over the state folder, which contains the accounting data',
    );
  const step = (part: string, summary: string, run: () => Promise<unknown>) =>
    action(part, summary, () =>
      mutex.run(async () => {
        if (view.roleLease.stands(token)) return run();
        throw new ServiceError(newProblem('role-moved', { role: 'accounting' }), { hasWaited: true });
      }),
    );
  if (!(await registration.isSeen(host)) && !(await databaseAnswers(host)))
    return {
      ...step('database', 'start the database', () => startDatabase(host)),
      limit: startLimitOf(mariadbd, String(token)),
    };
  if ((await contentMark(host)) !== assignmentMark(view.clusterId, token))
    return step('database', 'load the accounting data', async () => {
      await stopDaemon(host, slurmdbd);
      await takeContent(host, view.clusterId, token);
    });
  await maskUnits(host, accountingUnits);
  const conf = `${accountingConfText}${versionComment(ownNode(view))}`;
  const isRunning = (await pidOf(host, slurmdbd)) !== undefined;
  if (!isRunning || (await textOrEmpty(host, files.accountingConf)) !== conf)
    return {
      ...step('slurmdbd', 'start slurmdbd', () => startAccounting(host, conf)),
      limit: startLimitOf(slurmdbd, `${token} ${conf}`),
    };
  const listens = () => accountingListens(host);
  if (await listens()) return registration.missingStep(host, view);
  return step('slurmdbd', 'wait for slurmdbd to respond', () =>
    awaitAnswer(host, slurmdbd, accountingAnswerTimeoutMs, listens),
  );
}

async function startAccounting(host: Host, conf: string): Promise<void> {
  await stopDaemon(host, slurmdbd);
  if (!(await isOurs(host))) await keepOriginal(host, files.accountingConf);
  // slurmdbd rejects a configuration file that other users can read.
  await host.writeFile(files.accountingConf, conf, { mode: 0o600, owner: 'slurm' });
  await ensureLog(host, slurmdbd, 'slurm');
  await host.writeFile(slurmdbd.pidFile, '', { mode: 0o644, owner: 'slurm' });
  // Do not start slurmdbd as root, because the account slurm can edit the configuration file.
  await startDaemon(
    host,
    slurmdbd,
    asUser('slurm', ['env', `MYSQL_UNIX_PORT=${databaseSocket}`, 'slurmdbd', '-D']),
  );
}

/** Whether our slurmdbd accepts connections on this machine. It exits if another program has its port. */
async function accountingListens(host: Host): Promise<boolean> {
  if ((await pidOf(host, slurmdbd)) === undefined) return false;
  return host.accepts('127.0.0.1', accountingPort, slurmdAnswerTimeoutMs);
}

/** Returns a function that periodically dumps the accounting database if it has changed. The function rejects if a dump fails. */
export function regularDumps(
  mutex: SerialQueue,
): (host: Host, view: Pick<ClusterView, 'nowMs' | 'roleLease'>, token: number) => Promise<void> {
  let dumped = '';
  let dumpedAtMs = Number.NEGATIVE_INFINITY;
  let pauseMs = accountsWriteMs;
  return async (host, { nowMs, roleLease }, token) => {
    if (nowMs - dumpedAtMs < pauseMs) return;
    await mutex.run(async () => {
      // A restore can have failed halfway since the pass began.
      if (!roleLease.stands(token) || !(await hasLoaded(host, token))) return;
      const changes = await changesSoFar(host);
      if (changes !== dumped) {
        const bytes = await dumpContent(host);
        dumped = changes;
        pauseMs = Math.max(accountsWriteMs, (bytes / 2 ** 20) * accountsWriteMsPerMib);
      }
      dumpedAtMs = nowMs;
    });
  };
}

const purgeIntervalMs = 86_400_000;

/** Returns a function that deletes old records once a day. slurmdbd could do that itself, but it would believe any clock. */
export function regularPurges(trustedMs: Context['trustedMs'] | undefined) {
  let last = { atMs: Number.NEGATIVE_INFINITY, keepMonths: 0 };
  return async (host: Host, view: ClusterView): Promise<void> => {
    const { keepMonths } = settingsIn(view).accounting;
    if (keepMonths === last.keepMonths && view.nowMs - last.atMs < purgeIntervalMs) return;
    if ((await trustedMs?.(host)) === undefined) return;
    last = { atMs: view.nowMs, keepMonths };
    const kinds = ['Event', 'Job', 'Resv', 'Step', 'Suspend', 'TXN', 'Usage'];
    const limits = kinds.map(each => `Purge${each}After=${keepMonths}months`);
    await outputOf(host, 'deleting old accounting records', [
      'sacctmgr',
      '--immediate',
      'archive',
      'dump',
      ...limits,
    ]);
  };
}

/** Stops slurmdbd. From then on, slurmctld keeps new and unacknowledged records in its own state. */
export async function endRecording(host: Host): Promise<void> {
  if (await isOurs(host)) await stopDaemon(host, slurmdbd, accountsEndMs);
}

/**
 * Dumps the accounting data for the next controller, with a short timeout. Call this after slurmdbd has stopped. Resolves with a message if
 * data may have been lost. Resolves with undefined if the dump succeeded or there is nothing to dump.
 */
export async function writeLastAccounts(
  host: Host,
  mutex: SerialQueue,
  mark: string,
): Promise<string | undefined> {
  if (!(await isOurs(host))) return undefined;
  // An earlier dump may still be running.
  const times = { timeoutMs: accountsLastWriteMs, pollMs: stopPollMs };
  if (!(await waitUntil(host, times, () => mutex.isFree)))
    return 'accounting data from the last few minutes may be lost because a dump was still running';
  return mutex.run(async () => {
    try {
      // If this node has not loaded the dump from the state folder yet, that dump is still the latest.
      if ((await contentMark(host)) === mark && (await pidOf(host, mariadbd)) !== undefined)
        await dumpContent(host, accountsLastWriteMs);
      return undefined;
    } catch (error) {
      return `accounting data recorded since the last dump has been lost: ${messageOf(error)}`;
    }
  });
}

/** Stops slurmdbd and the database without dumping the data. */
export async function endAccounting(host: Host): Promise<void> {
  if (await isOurs(host)) await stopDaemon(host, slurmdbd);
  await stopDaemon(host, mariadbd);
}

/** Whether ClusterOS configured slurmdbd. Some sites run their own slurmdbd, which must be left alone. */
const isOurs = (host: Host) => isGenerated(host, files.accountingConf);

/**
 * Whether slurmctld can start with accounting enabled. To turn accounting on, it needs slurmdbd, because it adds its cluster and its
 * resources (TRES) to the database when it starts. To continue, its state is enough. The dump proves an earlier start, because the first dump
 * follows the registration.
 * @param ownsState whether the state folder belongs to the current role assignment. If not, an earlier cluster may have left it
 */
export async function canKeepAccounts(host: Host, ownsState: boolean): Promise<boolean> {
  const state = await host.listFolder(folders.state);
  const hasRun = state.includes('last_tres') && state.includes(basename(files.accountingDump));
  const isRunning = (await pidOf(host, slurmctld)) !== undefined;
  const continues = isRunning ? await sendsRecords(host) : ownsState;
  return (hasRun && continues) || accountingListens(host);
}

/** The text of slurmdbd.conf(5). */
const accountingConfText = `${confMark}
DbdHost=localhost
DbdPort=${accountingPort}
AuthType=auth/munge
SlurmUser=slurm
PidFile=${files.accountingPid}
LogFile=${files.accountingLog}
StorageType=accounting_storage/mysql
StorageHost=localhost
StorageUser=slurm
StorageLoc=${schema}
# Otherwise, a user with a capital letter in her name would have no association, and could not submit.
Parameters=PreserveCaseUser
# A job's record has its command line, which can contain a token. In slurm.conf, this line would empty squeue too.
PrivateData=jobs
`;
