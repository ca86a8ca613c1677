// Repairs the accounting after a failover. The dump is older than the queue, and slurmctld does not send a record twice. So sacct would
// lack the last jobs, or show them as running for ever, and a workflow engine that polls it would never go on.
import { randomUUID } from 'node:crypto';
import { textOrEmpty } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { runChecked } from '../../../host/run-checked.ts';
import type { ClusterView } from '../../../model/view.ts';
import { outputOf } from '../commands.ts';
import { pidsOf, slurmctld, slurmdbd } from '../daemons/daemons.ts';
import { errorFrom, failureOf } from '../errors.ts';
import { slurmQueryTimeoutMs } from '../limits.ts';
import { files } from '../names.ts';
import { type RecoveredJob, recoveredJobsIn } from '../unsaved-jobs/job-records.ts';
import { query } from './database.ts';

/** SLURM's numbers for the states of a job (slurm.h, enum job_states). */
const states =
  'PENDING RUNNING SUSPENDED COMPLETED CANCELLED FAILED TIMEOUT NODE_FAIL PREEMPTED BOOT_FAIL DEADLINE OUT_OF_MEMORY'.split(
    ' ',
  );
const completed = states.indexOf('COMPLETED');
const failed = states.indexOf('FAILED');
const noTask = 0xfffffffe;

/** A job that slurmctld knows. Times are Unix times, or 0. `state` is -1 while it changes, as in COMPLETING. */
export interface Job {
  readonly id: number;
  readonly submitS: number;
  readonly state: number;
  readonly startS: number;
  readonly endS: number;
  /** As from wait(2). */
  readonly exitCode: number;
  readonly uid: number;
  readonly gid: number;
  readonly cpus: number;
  readonly nodes: number;
  readonly arrayId: number;
  readonly arrayTask: number;
  readonly user: string;
  readonly nodeList: string;
  readonly partition: string;
  readonly name: string;
}

/** One run of a job in the database. slurmctld cannot end a row that `isAdded` by this file, because it knows another index for it. */
export type Row = Pick<Job, 'id' | 'submitS' | 'state'> & {
  readonly isOpen: boolean;
  readonly isAdded: boolean;
};

const keyOf = ({ id, submitS }: Pick<Job, 'id' | 'submitS'>) => `${id} ${submitS}`;

/**
 * Returns the jobs to write, the rows that would never end, and whether nothing is left to watch after that. Pure.
 * @param rows must have been read before `jobs`. Otherwise, a new job would count as an orphan
 * @param recovered jobs that slurmctld has lost. They end as FAILED, because their successors have other IDs
 */
export function catchUpPlan(rows: readonly Row[], jobs: readonly Job[], recovered: readonly RecoveredJob[]) {
  const recorded = new Map(rows.map(row => [keyOf(row), row]));
  const known = new Set(jobs.map(keyOf));
  const differing = jobs.filter(job => {
    const row = recorded.get(keyOf(job));
    return !row || (row.isOpen && row.state !== job.state);
  });
  const lost = recovered.flatMap(({ formerId: id, id: newId, user }) => {
    const successor = jobs.find(job => job.id === newId && job.user === user);
    if (!successor || rows.some(each => each.id === id) || jobs.some(each => each.id === id)) return [];
    const { submitS } = successor;
    return {
      ...successor,
      id,
      state: failed,
      startS: submitS,
      endS: submitS,
      arrayId: 0,
      arrayTask: noTask,
    };
  });
  return {
    written: [...differing.filter(({ state }) => state >= 0), ...lost],
    orphans: rows.filter(row => row.isOpen && !known.has(keyOf(row))),
    isSettled: differing.length === 0 && !rows.some(row => row.isOpen && row.isAdded),
  };
}

/** The name comes last, because its user can put anything in it. */
const fields =
  'JobID SubmitTime State StartTime EndTime exit_code UserID GroupID NumCPUs NumNodes ArrayJobID ArrayTaskID UserName NodeList Partition Name';
/** Enough for a full queue. */
const outputMax = 32 * 2 ** 20;

async function jobsOn(host: Host): Promise<readonly Job[]> {
  // Users can read the arguments of a process, but not its environment.
  const end = `\x1f${randomUUID()}`;
  const env = { SQUEUE_FORMAT2: `${fields.replaceAll(' ', ':\x1f,')}:${end}`, SLURM_TIME_FORMAT: '%s' };
  const options = { env, outputMax, timeoutMs: slurmQueryTimeoutMs };
  const stdout = await runChecked(host, 'squeue', ['--noheader', '--all', '--states=all'], {
    ...options,
    explain: outcome => failureOf('listing the jobs', 'squeue', outcome),
  });
  if (stdout.length >= outputMax) throw errorFrom('listing the jobs', 'too many jobs');
  return stdout
    .split(`${end}\n`)
    .slice(0, -1)
    .map(record => {
      const words = record.split('\x1f');
      const number = (at: number) => Number.parseInt(words[at] ?? '', 10) || 0;
      const state = states.indexOf(words[2] ?? '');
      // Earlier releases print the whole status.
      const [, status, signal] = /^(\d+):(\d+)$/.exec(words[5] ?? '') ?? [];
      const isTask = /^\d+$/.test(words[11] ?? '');
      const [user = '', nodeList = '', partition = '', ...name] = words.slice(12);
      return {
        id: number(0),
        submitS: number(1),
        state,
        // For the future, squeue shows what it expects.
        startS: state > 0 ? number(3) : 0,
        endS: state >= completed ? number(4) : 0,
        exitCode: status ? 256 * Number(status) + Number(signal) : number(5),
        uid: number(6),
        gid: number(7),
        cpus: number(8),
        nodes: number(9),
        arrayId: isTask ? number(10) : 0,
        arrayTask: isTask ? number(11) : noTask,
        user,
        nodeList,
        partition,
        name: name.join(' '),
      };
    });
}

/** No text of a user is ever parsed as SQL. */
const literal = (text: string) => `X'${Buffer.from([...text].slice(0, 60).join('')).toString('hex')}'`;

const addedMark = 'added by ClusterOS after a failover';
const openRow = ({ id, submitS }: Pick<Job, 'id' | 'submitS'>) =>
  `id_job = ${id} AND time_submit = ${submitS} AND time_end = 0`;

/** SLURM has no command that adds a record, or gives one its result. A record that has ended meanwhile stays as it is. */
function statementFor(cluster: string, job: Job): string {
  const table = `\`${cluster}_job_table\``;
  const ofAssociation = (column: string) =>
    `(SELECT ${column} FROM \`${cluster}_assoc_table\` WHERE user = ${literal(job.user)} AND NOT deleted ORDER BY is_def DESC LIMIT 1)`;
  const task =
    job.arrayId === 0
      ? ''
      : `, id_array_job = ${job.arrayId}, id_array_task = ${job.arrayTask}, array_task_str = NULL`;
  // With IGNORE, the columns that are not named here get zero.
  return `INSERT IGNORE INTO ${table} SET id_job = ${job.id}, time_submit = ${job.submitS}, time_eligible = ${job.submitS},
job_name = ${literal(job.name)}, \`partition\` = ${literal(job.partition)}, id_user = ${job.uid}, id_group = ${job.gid}, cpus_req = ${job.cpus},
tres_alloc = '1=${job.cpus},4=${job.nodes}', id_assoc = ${ofAssociation('id_assoc')}, account = ${ofAssociation('acct')},
het_job_offset = ${noTask}, system_comment = '${addedMark}';
UPDATE ${table} SET state = ${job.state}, exit_code = ${job.exitCode}, time_start = ${job.startS}, time_end = ${job.endS},
nodelist = ${literal(job.nodeList)}, nodes_alloc = ${job.nodes}, mod_time = UNIX_TIMESTAMP()${task} WHERE ${openRow(job)};`;
}

/** An argument of a program can have 128 KiB. */
const statementsMax = 40;

/** Resolves with true if nothing is left to do. @throws ServiceError */
async function catchUp(host: Host, { serviceRecords }: ClusterView): Promise<boolean> {
  // What slurmctld still has to send is better than what squeue shows.
  if (!/DBD Agent queue size: +0\n/.test(await outputOf(host, 'querying slurmctld', ['sdiag']))) return false;
  const [, cluster = ''] =
    /^ClusterName=([\w-]+)$/m.exec(await textOrEmpty(host, files.controllerConf)) ?? [];
  const table = `\`${cluster}_job_table\``;
  const execute = (sql: string) => query(host, 'repairing the accounting', sql, outputMax);
  // slurmctld forgets a job five minutes after its end.
  const recent = await execute(
    `SELECT id_job, time_submit, state, time_end = 0, system_comment <=> '${addedMark}' FROM ${table} WHERE time_end = 0 OR time_end > UNIX_TIMESTAMP() - 3600`,
  );
  const rows = [...recent.matchAll(/^(\d+)\t(\d+)\t(\d+)\t(\d)\t(\d)$/gm)].map(
    ([, id, submitS, state, open, added]) => ({
      id: Number(id),
      submitS: Number(submitS),
      state: Number(state),
      isOpen: open === '1',
      isAdded: added === '1',
    }),
  );
  const { written, orphans, isSettled } = catchUpPlan(
    rows,
    await jobsOn(host),
    recoveredJobsIn(serviceRecords),
  );
  const statements = [
    ...written.map(job => statementFor(cluster, job)),
    ...orphans.map(
      row =>
        `UPDATE ${table} SET state = ${failed}, time_end = GREATEST(time_submit, time_start, mod_time) WHERE ${openRow(row)};`,
    ),
  ];
  for (let at = 0; at < statements.length; at += statementsMax)
    await execute(statements.slice(at, at + statementsMax).join('\n'));
  return isSettled;
}

/** Returns a function that runs {@link catchUp} after each start of the daemons and each lost job, until nothing is left to do. */
export function regularCatchUps() {
  let doneFor = '';
  return async (host: Host, view: ClusterView): Promise<void> => {
    const cause = `${await pidsOf(host, [slurmctld, slurmdbd])} ${recoveredJobsIn(view.serviceRecords).at(-1)?.atMs}`;
    if (cause !== doneFor && (await catchUp(host, view))) doneFor = cause;
  };
}
