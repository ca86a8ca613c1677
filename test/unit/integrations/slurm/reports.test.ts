// Tests how jobs are listed and explained. The fields are as SLURM 24.11 prints them. test/faults/people/endings.rows.ts has real jobs.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { explain } from '../../../../src/integrations/slurm/reports/explain.ts';
import { factsFrom } from '../../../../src/integrations/slurm/reports/job-facts.ts';
import { filtered, type Part, rowsFrom } from '../../../../src/integrations/slurm/reports/job-list.ts';
import type { Row } from '../../../../src/integrations/slurm/reports/job-rows.ts';
import { lastLines } from '../../../../src/integrations/slurm/reports/output.ts';
import { outputPath, sharedOutputsFrom } from '../../../../src/integrations/slurm/reports/output-files.ts';
import { must } from '../../../harness/command.ts';
import { temporaryFolder } from '../../../harness/temporary-folder.ts';

const job = {
  id: '17',
  rawId: '17',
  uid: '20000',
  user: 'ada',
  submitted: '100',
  limit: '1-02:00:00',
  resources: 'billing=1,cpu=2,mem=8G,node=2',
};

const usual = { hasEstimate: false, maxTimeMs: 30 * 86_400_000, wallMs: 0, hasOwnerExpired: false };

function explained(queued: Row | undefined, ...recorded: readonly Row[]): string {
  const { why, fix } = explain({ ...factsFrom(queued, recorded, [], ['atlas', 'borea']), tasks: [] }, usual);
  return `${why} ${fix}`;
}

test('each ending gets its explanation, and what to change', () => {
  const ended = (fields: Row, ...steps: readonly Row[]) =>
    explained(undefined, { ...job, ...fields }, ...steps);
  assert.match(
    ended({ state: 'OUT_OF_MEMORY', exitCode: '0:125' }),
    /^The job ran out of memory\. It had 4G on each machine\..*--mem=8G/,
  );
  assert.match(
    ended({ state: 'COMPLETED' }, { id: '17.0', state: 'OUT_OF_MEMORY' }),
    /^A step of the job ran out of memory/,
  );
  assert.match(ended({ state: 'TIMEOUT' }), /time limit of 26:00:00.*--time=52:00:00/);
  assert.match(ended({ state: 'FAILED', exitCode: '127:0' }), /exit code 127: a command was not found/);
  assert.match(ended({ state: 'FAILED', exitCode: '0:9' }), /signal 9: its program was killed/);
  assert.match(ended({ state: 'NODE_FAIL', failedNode: 'borea' }), /the machine borea was lost/);
  assert.match(
    ended({ state: 'CANCELLED by 0', adminComment: 'cancelled by bob@example.com' }),
    /cancelled by bob@example\.com\./,
  );
});

test('a job that was requeued names the lost machine, and does not get the use of its first attempt', () => {
  const first = [
    { ...job, state: 'NODE_FAIL', failedNode: 'borea' },
    { id: '17.batch', usage: 'cpu=00:01:00,mem=3G' },
  ];
  const again = { ...job, submitted: '200', state: 'PENDING', reason: 'JobHeldUser' };
  assert.match(
    explained(again, ...first),
    /has held it\. It will start again, because the machine borea was lost\..*release 17/,
  );
  assert.equal(factsFrom(again, first, [], []).usedMemoryMib, 0);
  assert.equal(factsFrom(undefined, first, [], []).usedMemoryMib, 3072);
  // A job of somebody else had this ID before the queue was lost.
  assert.doesNotMatch(explained({ ...again, uid: '20001' }, ...first), /lost/);
});

test('the name of an output file is completed as slurmstepd does', () => {
  const task = { id: '17_4', rawId: '21', user: 'ada', name: 'train', folder: '/work' };
  assert.equal(
    outputPath('logs/%x-%A_%3a.%j.%N.%u%%', task, 'atlas'),
    '/work/logs/train-17_004.21.atlas.ada%',
  );
  assert.equal(outputPath('/out-\\%j', task, 'atlas'), '/out-%j');
});

test('an output loses its colours, the former states of a progress bar, and what could control a terminal', () => {
  assert.equal(lastLines('\x1b[31mred\x1b[0m\r\n 1%\r99%\n\x1b]0;title\x07\n'), 'red\n99%\n?]0;title?');
});

const part = (id: string, state: string, count = 1, endedAtMs = 0): Part => ({
  id,
  state,
  count,
  endedAtMs,
  name: `job-${id}`,
  user: id < '3' ? 'ada' : 'bob',
  reason: 'Priority',
  partition: 'main',
  nodes: '',
  cores: 1,
  gpus: 0,
  limitAtMs: 0,
  submittedAtMs: 0,
  startedAtMs: 0,
});

test('an array is one row, and a job that both sources know appears once', () => {
  const queue = [
    part('1_[9-99]', 'PENDING', 91),
    part('1_8', 'RUNNING', 2),
    part('1_6', 'FAILED', 1, 5),
    part('2', 'PENDING'),
    part('3', 'COMPLETED', 1, 7),
  ];
  const rows = rowsFrom(queue, [
    part('1_6', 'FAILED', 6, 5),
    part('2', 'NODE_FAIL', 1, 3),
    part('3', 'COMPLETED', 1, 7),
    part('4', 'TIMEOUT', 1, 6),
  ]);
  assert.deepEqual(
    rows.map(({ id, state, tasks }) => [id, state, ...tasks.map(each => each.count)].join(' ')),
    ['1 RUNNING 2 91 6', '2 PENDING', '3 COMPLETED', '4 TIMEOUT'],
  );
  const ids = (filter: object) =>
    filtered(rows, { user: '', state: '', text: '', offset: 0, sort: '', ...filter }, 0)
      .jobs.map(({ id }) => id)
      .join();
  assert.deepEqual(
    [{ state: 'failed' }, { state: 'failed', user: 'bob' }, { text: 'JOB-3' }, { offset: 3 }].map(ids),
    ['1,4', '4', '3', '4'],
  );
});

test('jobs can be sorted, and our own past tests appear only in a search', () => {
  const rows = rowsFrom(
    [
      { ...part('9', 'RUNNING'), gpus: 1, limitAtMs: 500 },
      { ...part('10', 'RUNNING'), gpus: 4, limitAtMs: 300 },
      part('11', 'PENDING'),
      { ...part('12', 'COMPLETED'), name: 'clusteros-join' },
      { ...part('13', 'RUNNING'), name: 'doctor-test' },
    ],
    [],
  );
  const ids = (filter: object) =>
    filtered(rows, { user: '', state: '', text: '', offset: 0, sort: '', ...filter }, 0)
      .jobs.map(({ id }) => id)
      .join();
  assert.deepEqual(
    [{ sort: 'id' }, { sort: '-gpus' }, { sort: 'left' }, { sort: '-left' }, { text: 'join' }].map(ids),
    ['9,10,11,13', '10,9,13,11', '10,9,13,11', '9,10,13,11', '12'],
  );
});

/** Runs a script with a sacct that prints these lines, and a queue with six waiting tasks. */
async function withRecords(
  t: TestContext,
  script: string,
  args: readonly string[],
  lines: readonly string[],
) {
  const folder = await temporaryFolder(t);
  writeFileSync(`${folder}/sacct`, `#!/bin/sh\ncat <<'END'\n${lines.join('\n')}\nEND\n`, { mode: 0o755 });
  writeFileSync(`${folder}/squeue`, "#!/bin/sh\necho '1200|||3_[1-9:2,20%4]|'\n", { mode: 0o755 });
  const file = new URL(`../../../../src/integrations/slurm/${script}`, import.meta.url).pathname;
  return must('bash', [file, ...args], { env: { PATH: `${folder}:${process.env.PATH}` } })
    .trim()
    .split('\n');
}

test('the plots get the mean use and queue of each period', async t => {
  const records = [
    '500|600|1150|1|billing=9,cpu=4,gres/gpu=2,mem=1G',
    '1100|1250|Unknown|2|cpu=2,gres/shard=2',
    '1200|Unknown|Unknown|3_[1-9:2,20%4]||PENDING',
    '1050|None|1100|4||CANCELLED',
  ];
  assert.deepEqual(await withRecords(t, 'accounting/load.sh', ['1300', '100', '3', '4'], records), [
    '4.00 2.00 0.50',
    '2.00 1.00 1.00',
    '1.00 0.25 6.50',
  ]);
});

test('a shard counts as its part of a card in GPU hours', async t => {
  const records = [
    'ada|3600|atlas|cpu=2,gres/gpu=2',
    'ada|3600|atlas|cpu=1,gres/shard=2',
    'bob|7200|gone|cpu=1,gres/shard=1',
    'eve|0|None assigned|',
  ];
  const lines = await withRecords(t, 'accounting/hours.sh', ['86400', 'atlas=8,borea=2', '2'], records);
  assert.deepEqual(lines.sort(), ['ada 3 2.25', 'bob 2 1']);
});

test('a job at its time limit is not told to ask for more than it can get', () => {
  assert.match(
    explained(undefined, { ...job, state: 'TIMEOUT', limit: '20-00:00:00' }),
    /--time=30-00:00:00/,
  );
  assert.match(
    explained(undefined, { ...job, state: 'TIMEOUT', limit: '30-00:00:00' }),
    /No job can ask for more/,
  );
});

test('a large array does not push other finished jobs out of the list', async t => {
  const line = (endS: number, id: string, state: string) =>
    [endS, id, 'ada', state, 'None', 'main', 'atlas', 1, 1, 2, 'cpu=1', 'name'].join('z1');
  const tasks = Array.from({ length: 500 }, (_, at) => line(1000 + at, `8_${at}`, 'COMPLETED'));
  const lines = await withRecords(
    t,
    'reports/finished.sh',
    ['z1', '2'],
    [line(50, '6', 'FAILED'), line(900, '7', 'CANCELLED by 0'), 'of a name', ...tasks],
  );
  assert.deepEqual(
    lines.map(each => each.split('z1').slice(1, 4).join(' ')),
    ['1 900 7', '500 1499 8_499'],
  );
});

test('a job that SLURM has refused says so, and what it asked for', () => {
  const row = {
    ...job,
    resources: 'cpu=1,mem=9000G,node=1',
    state: 'FAILED',
    exitCode: '0:1',
    reason: 'BadConstraints',
    submitted: '100',
    ended: '100',
  };
  const facts = { ...factsFrom(row, [], [], []), tasks: [] };
  assert.equal(facts.state, 'REFUSED');
  assert.match(
    explain(facts, usual).why,
    /refused the job.*no machine has what it asks for\. It asked for 1 core and 9000G of memory/,
  );
  assert.match(explained(row), /failed with signal 1/);
  const recorded = { ...factsFrom(undefined, [{ ...row, reason: 'None' }], [], []), tasks: [] };
  assert.match(explain(recorded, usual).why, /refused the job.*no machine has what it asks for, or a limit/);
  assert.equal(factsFrom({ ...row, ended: '900' }, [], [], []).state, 'FAILED');
});

test("an output counts as another job's if that one had it at the same time or later", () => {
  const run = (id: number, started: number, ended: number, more: Row = {}): Row => ({
    ...{ id: `${id}`, rawId: `${id}`, started: `${started}`, ended: `${ended}` },
    ...{ state: 'COMPLETED', nodes: 'a', folder: '/h', stdout: 'out', ...more },
  });
  const job = run(5, 100, 100);
  const otherJob = (...others: Row[]) => sharedOutputsFrom(job, 'a', [job, ...others])[0]?.otherJob;
  assert.equal(otherJob(run(3, 90, 100), run(4, 100, 100), run(6, 101, 102, { folder: '/other' })), '');
  assert.equal(otherJob(run(6, 100, 100)), '6');
  assert.equal(otherJob(run(4, 90, 101)), '4');
  assert.equal(otherJob(run(7, 200, 0, { state: 'RUNNING', stdout: 'log', stderr: '/h/./out' })), '7');
  const { nodes: _, ...neverStarted } = run(8, 200, 200, { state: 'CANCELLED' });
  assert.equal(otherJob(neverStarted), '');
  assert.equal(sharedOutputsFrom(job, 'a', undefined)[0]?.otherJob, undefined);
  assert.deepEqual(
    sharedOutputsFrom(
      { ...job, stdout: 'out-%j', stderr: 'err', extra: 'clusteros-earlier-bytes:0,12' },
      'a',
      [],
    ),
    [{ path: '/h/err', earlierBytes: 12, otherJob: '' }],
  );
});
