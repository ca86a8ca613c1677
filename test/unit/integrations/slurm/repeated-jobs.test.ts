// Tests what the controller does about jobs that had started before it failed. test/faults/slurm/unsaved.rows.ts uses the real SLURM.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { files, folders, repeatMark } from '../../../../src/integrations/slurm/names.ts';
import {
  startKeeping,
  withoutStartLines,
} from '../../../../src/integrations/slurm/unsaved-jobs/guarded-start.ts';
import { recoveredJobsIn } from '../../../../src/integrations/slurm/unsaved-jobs/job-records.ts';
import { RepeatedJobs } from '../../../../src/integrations/slurm/unsaved-jobs/repeated-jobs.ts';
import { type Queued, repeatsIn } from '../../../../src/integrations/slurm/unsaved-jobs/repeats.ts';
import { pausedPartitions } from '../../../../src/integrations/slurm/unsaved-jobs/scheduling-pause.ts';
import { ownStarts, type Start } from '../../../../src/integrations/slurm/unsaved-jobs/starts.ts';
import type { Assignment } from '../../../../src/model/state/cluster-state.ts';
import type { ServiceRecord } from '../../../../src/model/state/command.ts';
import type { ViewNode } from '../../../../src/model/view.ts';
import type { Counterparts } from '../../../../src/reconcile/counterparts.ts';
import { MemoryHost } from '../../host/memory-host.ts';
import { clocksAt, clusterView, viewNode } from '../../model/views.ts';

const restoredS = 1000;
const task: Queued = {
  id: 12,
  task: 7,
  uid: 5,
  user: 'ada',
  name: 'sweep',
  comment: '',
  isPending: true,
  submitS: 900,
  startS: 0,
  restarts: 0,
  mayRequeue: true,
};
const start: Start = { job: '12_7', uid: 5, startS: 950, node: 'borea', wasRequeued: false };

test('a job counts as repeated only if the failure makes it start again', () => {
  const again = { isPending: false, startS: 1020 };
  const cases: readonly [string, Partial<Queued>, Partial<Start>, string][] = [
    ['saved as pending', {}, {}, 'unknown'],
    ['started again before its machine answered', again, {}, 'unknown'],
    ['another task', { task: 8 }, {}, 'no'],
    ['another owner', { uid: 6 }, {}, 'no'],
    ['saved as running', { isPending: false, startS: 950 }, {}, 'no'],
    ['started once, afterwards', again, { startS: 1020 }, 'no'],
    ['requeued before', { submitS: 960 }, {}, 'no'],
    ['requeued because its end was not saved', { submitS: 1075 }, {}, 'known'],
    ['requeued on purpose', { submitS: 1075 }, { wasRequeued: true }, 'no'],
    ['requeued a day later', { submitS: 90_000 }, {}, 'no'],
    ['resubmitted', { id: 10_012, submitS: 1001, comment: 'clusteros: recovered job 12' }, {}, 'known'],
  ];
  for (const [what, job, run, expected] of cases) {
    const [found] = repeatsIn([{ ...task, ...job }], [{ ...start, ...run }], restoredS);
    assert.equal(found ? ['known', 'unknown'][Number(found.isUnknown)] : 'no', expected, what);
  }
});

const conf = 'PartitionName=main Nodes=ALL State=UP DefaultTime=60\n';

/** atlas has restored a queue. borea answers with `answer`. */
async function restored(...queue: Queued[]) {
  const host = new MemoryHost();
  host.put(`${folders.state}/hash.2/job.12/script`, '');
  await startKeeping(host, { conf, saved: false, wallMs: 1000 * restoredS }, async () => {});
  const run = host.run.bind(host);
  host.run = async (program, args, options) => {
    if (program !== 'squeue') return run(program, args, options);
    const end = options?.env?.SQUEUE_FORMAT2?.split(':').at(-1);
    const lines = queue.map((job, rawId) => {
      const { id, uid, user, submitS, startS, restarts, comment, name } = job;
      const state = job.isPending ? 'PENDING' : 'RUNNING';
      const jobId = job.task === undefined ? id : 1000 + rawId;
      const words = args.includes('--array')
        ? [jobId, id, job.task ?? 'N/A', uid, user, state, submitS, startS, restarts, Number(job.mayRequeue)]
        : [jobId, comment || '(null)', name];
      return `${words.join('\x1f')}${end}\n`;
    });
    return { exitCode: 0, stdout: lines.join(''), stderr: '' };
  };
  host.programs.set('scontrol', () => ({}));
  const records: ServiceRecord[] = [];
  const borea: { answer?: readonly Start[]; state: ViewNode['state'] } = { state: 'alive' };
  const counterparts = { ask: async () => borea.answer } as Counterparts;
  const watch = new RepeatedJobs(counterparts, async added => records.push(...added) >= 0);
  /** Resolves with the commands of one pass, that many seconds after the restore. */
  const passAt = async (seconds: number) => {
    host.commands.length = 0;
    const nodes = [viewNode({ id: 'atlas' }), viewNode({ id: 'borea', state: borea.state })];
    const assignments = nodes.map(({ id }) => ({ service: 'slurm', role: 'worker', node: id }) as Assignment);
    const self = nodes[0] as ViewNode;
    await watch.run(
      host,
      clusterView({ self, nodes, assignments, ...clocksAt(1000 * (restoredS + seconds)) }),
    );
    return host.commands;
  };
  const listed = () =>
    recoveredJobsIn(records.map(each => ({ ...each, atMs: 0 }))).map(job => `${job.formerId}_${job.task}`);
  return { host, borea, queue, passAt, listed };
}

const marking = `scontrol update jobid=12_7 comment=${repeatMark}0`;
const resuming = 'scontrol update partitionname=main state=up';

test('scheduling waits for a machine that is alive, and resumes after its jobs are marked', async () => {
  const { host, borea, passAt, listed } = await restored(task, { ...task, task: 8 });
  assert.match(host.text(files.controllerConf), /^PartitionName=main .*State=DOWN/);
  assert.equal(withoutStartLines(host.text(files.controllerConf)), conf);
  borea.answer = [];
  assert.deepEqual(await passAt(2), [], 'the nodes have not registered yet');
  delete borea.answer;
  assert.deepEqual(await passAt(60), []);
  await startKeeping(host, { conf, saved: true, wallMs: 1000 * (restoredS + 61) }, async () => {});
  assert.deepEqual(await pausedPartitions(host), ['main'], 'a restart for new settings keeps the pause');
  borea.answer = [start];
  assert.deepEqual(await passAt(62), [marking, resuming]);
  assert.deepEqual(listed(), ['12_7']);
  assert.ok(host.text(files.controllerConf).startsWith(conf));
});

test('the longest comment leaves room for the mark', async () => {
  const { borea, passAt } = await restored({ ...task, comment: 'x'.repeat(1024) });
  borea.answer = [start];
  assert.deepEqual(await passAt(20), [marking.replace('comment=', `comment=${'x'.repeat(300)}; `), resuming]);
});

test('a machine that never answers stops the jobs for only two minutes', async () => {
  const { passAt } = await restored(task);
  assert.deepEqual(await passAt(121), [resuming]);
});

test('the starts of the failed controller come from the copy, and a job that forbids requeueing is held', async () => {
  const { host, borea, passAt } = await restored({ ...task, mayRequeue: false });
  borea.state = 'dead';
  host.put(`${folders.starts}/950,12_7,19,5,borea`, '');
  assert.deepEqual(await passAt(9), ['scontrol uhold 12_7', marking, resuming]);
});

test('a machine that returns after hours still has its jobs listed', async () => {
  const { borea, queue, passAt, listed } = await restored(task);
  borea.state = 'dead';
  assert.deepEqual(await passAt(9), [resuming]);
  queue.length = 0;
  Object.assign(borea, { state: 'alive', answer: [start] });
  await passAt(20_000);
  assert.deepEqual(listed(), ['12_7']);
});

test('a machine reads its ring of starts, which has gaps', async () => {
  const host = new MemoryHost();
  host.put(
    files.starts,
    `\0\0${'950,12_7,19,5,borea'.padEnd(127)}\n\0\0${'951,20,20,5,borea'.padEnd(127)}\n`,
  );
  host.put(
    files.workerLog,
    '[2027-01-10T00:00:00.000] [20.batch] error: *** JOB 20 ON borea CANCELLED AT T DUE TO JOB REQUEUE ***\n',
  );
  assert.deepEqual(await ownStarts(host), [start, { ...start, job: '20', startS: 951, wasRequeued: true }]);
});
