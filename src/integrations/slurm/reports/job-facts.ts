// Collects what SLURM knows about one job. slurmctld knows it until some minutes after its end, and only the accounting knows what it used.
import { z } from 'zod';
import { logEnd } from '../../../host/file-text.ts';
import { entriesOf } from '../../../host/getent.ts';
import type { Host } from '../../../host/host.ts';
import { groupOf, type JobFacts } from '../../../model/jobs.ts';
import type { RequestOf } from '../../../model/requests.ts';
import { sendsRecords } from '../accounting/registration.ts';
import { outputOf } from '../commands.ts';
import { slurmQueryTimeoutMs } from '../limits.ts';
import { files } from '../names.ts';
import { type Row, rowsOf } from './job-rows.ts';
import { outputsOf, sharedOutputsOf } from './output-files.ts';
import { ask, mibFrom, resourceIn } from './queries.ts';
import { isRefused, refusedState, waitsForRoom } from './reasons.ts';
import { needOf, shortageOf } from './shortage.ts';
import { cancelMark, nameFrom, tasksIn } from './workload.ts';

/** The state of the job, or of each task or range of tasks of an array. */
async function statesOf(host: Host, id: string, isRecorded: boolean): Promise<ReadonlyMap<string, string>> {
  const pairs = (text: string) =>
    [...text.matchAll(/^(\S+?)\|(\w+)/gm)].map(([, task = '', state = '']) => [task, state] as const);
  const queue = pairs(
    await ask(host, ['squeue', '-h', '--all', '--states=all', `--job=${id}`, '--format=%i|%T']),
  );
  const recorded = isRecorded
    ? pairs(await ask(host, ['sacct', '-aXnP', `--jobs=${id}`, '--format=jobid,state']))
    : [];
  // The accounting's range of waiting tasks lags behind.
  return new Map([...recorded.filter(([task]) => queue.length === 0 || !task.includes('[')), ...queue]);
}

/** Parses `[DAYS-][HOURS:]MINUTES:SECONDS`; 0 for anything else, such as UNLIMITED. */
function durationMs(text = ''): number {
  const [, days = 0, hours = 0, minutes = 0, seconds = 0] =
    /^(?:(\d+)-)?(?:(\d+):)?(\d+):([\d.]+)$/.exec(text) ?? [];
  return Math.round(
    (((Number(days) * 24 + Number(hours)) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1000,
  );
}

/**
 * Combines the rows of a job. Pure.
 * @param recorded each attempt, followed by its steps
 * @param running the steps that run now
 */
export function factsFrom(
  queued: Row | undefined,
  recorded: readonly Row[],
  running: readonly Row[],
  hosts: readonly string[],
) {
  const isAttempt = ({ id = '' }: Row) => !id.includes('.');
  const attempts = recorded.filter(
    each => isAttempt(each) && (queued === undefined || each.uid === queued.uid),
  );
  const last = attempts.at(-1);
  const isCurrent = last !== undefined && (queued === undefined || queued.submitted === last.submitted);
  const job = { ...(isCurrent && last), ...queued };
  const steps = [...(isCurrent ? recorded.slice(recorded.indexOf(last) + 1) : []), ...running];
  const [given = ''] = (job.state ?? '').split(' ');
  const seconds = Number(job.ended) - Number(job.submitted);
  const state = isRefused({ state: given, hasNodes: hosts.length > 0, seconds }) ? refusedState : given;
  const resources = job.resources ?? job.requested;
  const [exitCode = 0, signal = 0] = (job.exitCode ?? '').split(':').map(Number);
  const msOf = (seconds = '') => (Number(seconds) || 0) * 1000;
  const lost = attempts.filter(each => each.state === 'NODE_FAIL' && each.uid === job.uid).at(-1);
  const hasStarted = lost !== undefined || (state !== 'PENDING' && hosts.length > 0);
  return {
    id: job.id ?? '',
    rawId: job.rawId ?? '',
    name: nameFrom(job.name ?? ''),
    user: job.user ?? '',
    uid: Number(job.uid),
    state,
    reason: job.reason ?? '',
    remark: nameFrom(job.dependency ?? job.comment ?? '', 300),
    exitCode,
    signal,
    partition: job.partition ?? '',
    nodes: [...hosts],
    lostNode: lost ? (lost.failedNode ?? lost.nodes ?? '') : '',
    submittedAtMs: msOf(job.submitted),
    startedAtMs: msOf(job.started),
    endedAtMs: ['waiting', 'running'].includes(groupOf(state)) ? 0 : msOf(job.ended),
    // The backfill scheduler writes a year in place of UNLIMITED.
    timeLimitMs: job.limit === '365-00:00:00' ? 0 : durationMs(job.limit),
    cores: Number(resourceIn(resources, 'cpu')),
    memoryMib: mibFrom(resourceIn(resources, 'mem')),
    gpus: Number(resourceIn(resources, 'gres/gpu')),
    usedCpuMs: steps.reduce(
      (sum, step) => sum + (durationMs(step.cpuTime) || durationMs(resourceIn(step.usage, 'cpu'))),
      0,
    ),
    usedMemoryMib: steps.reduce((most, { usage }) => Math.max(most, mibFrom(resourceIn(usage, 'mem'))), 0),
    isStepOutOfMemory: steps.some(each => each.state === 'OUT_OF_MEMORY'),
    cancelledBy: job.adminComment?.startsWith(cancelMark) ? job.adminComment.slice(cancelMark.length) : '',
    outputs: hasStarted ? outputsOf(job, hosts[0] ?? '') : [],
  };
}

async function cancellerOf(host: Host, rawId: string, recorded: readonly Row[]): Promise<string> {
  const inRecord = /by (\d+)/.exec(recorded.findLast(({ id }) => !id?.includes('.'))?.state ?? '')?.[1];
  const inLog = async () =>
    new RegExp(
      `REQUEST_KILL_JOB JobId=${Number(rawId)} uid (\\d+)(?!.*KILL_JOB JobId=${Number(rawId)} )`,
      's',
    ).exec(await logEnd(host, files.controllerLog))?.[1];
  const uid = inRecord ?? (await inLog());
  return uid === undefined ? '' : (await entriesOf(host, 'passwd', [uid]))[0]?.[0] || `UID ${uid}`;
}

const jsonShape = z.object({
  jobs: z.array(z.object({ exit_code: z.object({ return_code: z.object({ number: z.int().min(0) }) }) })),
});

/** sacct's table takes 128 off the higher exit codes, so a killed program (137) looks like another error. Undefined before SLURM 23.11. */
async function exactExitCode(host: Host, id: string): Promise<number | undefined> {
  const read = async () =>
    jsonShape.parse(JSON.parse(await ask(host, ['sacct', '-aX', '--json', `--jobs=${id}`])));
  return (await read().catch(() => undefined))?.jobs.at(-1)?.exit_code.return_code.number;
}

/** Until a job starts, SLURM's totals lack the cores and the memory that come with its GPUs. */
async function waitingFacts(host: Host, id: string, reason: string): Promise<Partial<JobFacts>> {
  const need = await needOf(host, id);
  if (!need) return {};
  const { amounts, nodeCount } = need;
  const shortage = waitsForRoom(reason) ? await shortageOf(host, need) : undefined;
  const totals = {
    gpus: nodeCount * amounts.gpus,
    cores: nodeCount * amounts.cores,
    memoryMib: nodeCount * amounts.memoryMib,
  };
  return { ...(amounts.gpus > 0 && totals), ...(shortage && { shortage }) };
}

/** Of an array, describes the first task that has failed, or else the most advanced one. Resolves with null for an unknown job. */
export async function jobFacts(host: Host, { id }: RequestOf<'slurm.job'>): Promise<JobFacts | null> {
  if (!(await sendsRecords(host))) return await collect(host, id, false);
  // While the accounting is down, slurmctld may still know the job.
  return await collect(host, id, true).catch(
    async error => (await collect(host, id, false)) ?? Promise.reject(error),
  );
}

async function collect(host: Host, id: string, isRecorded: boolean): Promise<JobFacts | null> {
  const states = [...(await statesOf(host, id, isRecorded))];
  const order = ['failed', 'running', 'waiting', 'cancelled', 'completed'];
  const [[chosen] = []] = states.toSorted(
    ([a, one], [b, other]) =>
      order.indexOf(groupOf(one)) - order.indexOf(groupOf(other)) ||
      a.localeCompare(b, 'en', { numeric: true }),
  );
  if (chosen === undefined) return null;
  const task = chosen.replace(/\[(\d+).*/, '$1');
  const [queued] = await rowsOf(host, 'squeue', ['--states=all', `--job=${task}`]);
  const recorded = isRecorded
    ? await rowsOf(host, 'sacct', [`--jobs=${queued || task === chosen ? task : id}`])
    : [];
  const row = queued ?? recorded.findLast(each => !each.id?.includes('.')) ?? {};
  const { nodes, rawId = '' } = row;
  if (rawId === '') return null;
  const hosts = nodes
    ? (await outputOf(host, 'listing the machines', ['scontrol', 'show', 'hostnames', nodes]))
        .trim()
        .split('\n')
    : [];
  // sstat fails if a node is down or a step has just ended. The use is then unknown.
  const sstat = () =>
    host.run('sstat', ['-anP', '--noconvert', `--jobs=${rawId}`, '--format=TRESUsageInTot'], {
      timeoutMs: slurmQueryTimeoutMs,
    });
  const running =
    queued?.state === 'RUNNING' ? (await sstat()).stdout.split('\n').map(usage => ({ usage })) : [];
  const facts = factsFrom(queued, recorded, running, hosts);
  const counts = [...Map.groupBy(states, ([, state]) => state)].map(([state, same]) => ({
    state,
    count: same.reduce((sum, [each]) => sum + tasksIn(each), 0),
  }));
  return {
    ...facts,
    ...(facts.state === 'PENDING' && (await waitingFacts(host, task, facts.reason))),
    sharedOutputs:
      facts.outputs.length > 0 ? await sharedOutputsOf(host, row, hosts[0] ?? '', isRecorded) : [],
    exitCode: (!queued && facts.exitCode > 0 && (await exactExitCode(host, task))) || facts.exitCode,
    cancelledBy:
      facts.state === 'CANCELLED' ? facts.cancelledBy || (await cancellerOf(host, rawId, recorded)) : '',
    tasks: chosen.includes('_') && (states.length > 1 || task !== chosen) ? counts : [],
  };
}
