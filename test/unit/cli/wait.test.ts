// Tests the commands that wait: `wait`, `k3s recover` and confirmations.
import assert from 'node:assert/strict';
import test from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { progressIntervalMs } from '../../../src/cli/limits.ts';
import { withProgress } from '../../../src/cli/progress.ts';
import type { Session } from '../../../src/cli/verb.ts';
import { temporaryFolder } from '../../harness/temporary-folder.ts';
import { ailing, healthy, kubernetes, member, nowMs, operation } from './cluster.ts';
import { clusterctl, clusterctlWith } from './clusterctl.ts';
import { fakeAgent, refusal } from './fake-agent.ts';

test('wait returns at once if all conditions are met', async () => {
  const args = 'wait --for leader --for members=3 --for healthy --for operations';
  const { code, stdout, stderr } = await clusterctlWith(healthy(), args);
  const expected = 'atlas, term 7; 3 alive; 7 checks passed; 0 running, 0 about to start';
  assert.deepEqual(
    [code, stdout, stderr],
    [0, `leader and members=3 and healthy and operations: ${expected}\n`, ''],
  );
});

for (const [condition, change, detail] of [
  ['leader', { getLeader: refusal('UNAVAILABLE', 'no-leader', 'no leader is known') }, 'no leader is known'],
  ['members=2', {}, '3 alive'],
  ['members=4', {}, '3 alive'],
  [
    'healthy',
    { listMembers: ailing().listMembers },
    'machines: dione was shut down; ceres has not responded for 9s; voters: .*; slurm: borea: slurmd exited.*',
  ],
  ['healthy', { checkReports: { behind: ['borea'] } }, 'no report on the latest changes from borea'],
  ['healthy', { checkReports: { silent: ['ceres'] } }, 'no answer from ceres'],
  [
    'healthy',
    { listMembers: { members: [member('atlas', { bootId: 'new', services: [] })] } },
    'reports: waiting for the first reports of atlas',
  ],
  ['operations', { getStatus: { operationsRunning: 2 } }, '2 running, 0 about to start'],
  ['operations', { getStatus: { decisionsDue: 1 } }, '0 running, 1 about to start'],
  ['healthy', { getStatus: undefined }, 'request timed out'],
] as const)
  test(`wait --for ${condition} exits with 7 and prints the last state (${detail})`, async () => {
    const args = `wait --for leader --for ${condition} --timeout 1s`;
    const { code, stdout, stderr } = await clusterctlWith({ ...healthy(), ...change }, args);
    assert.deepEqual([code, stdout], [7, '']);
    const state = `waiting for leader and ${condition}: ${detail}`;
    assert.match(stderr, new RegExp(`^${state}\nerror: timed out after 1s ${state}\nhint: .*\n$`));
  });

test('wait returns when a change meets the condition', async () => {
  const three = healthy().listMembers;
  const answers = [three, three, { ...three, members: three.members.slice(0, 2) }];
  const replies = { ...healthy(), listMembers: () => answers.shift() };
  const { code } = await clusterctlWith(replies, 'wait --for members=2 --timeout 20s');
  assert.deepEqual([code, answers], [0, []]);
});

test('wait judges the health by the current reports, not by those that it saw first', async () => {
  const answers = [healthy().listMembers];
  const replies = { ...healthy(), listMembers: () => answers.shift() ?? ailing().listMembers };
  assert.equal((await clusterctlWith(replies, 'wait --for healthy --timeout 1s')).code, 7);
});

test('wait also waits for the agent to start, and exits with 3 if it never starts', async t => {
  const folder = await temporaryFolder(t);
  const args = `wait --for leader --endpoint unix:${folder}/agent.sock`;
  const { code, stderr } = await clusterctl(`${args} --timeout 100ms`);
  assert.equal(code, 3);
  assert.match(stderr, /error: cannot reach the agent .* \(no such file or directory\)/);
  const progress = Promise.withResolvers<string>();
  const waiting = clusterctl(`${args} --timeout 20s`, { stderr: { write: progress.resolve } });
  assert.match(await progress.promise, /^waiting for leader: /);
  await using _agent = await fakeAgent(healthy(), folder);
  assert.equal((await waiting).stdout, 'leader: atlas, term 7\n');
});

test('k3s recover starts only after the name is typed, and prints its steps', async () => {
  const operations = [operation(40, 'atlas', 'running', { kind: 'recover' })];
  const replies = { ...kubernetes(), listOperations: { operations }, recoverService: { operation: 40 } };
  const questions: string[] = [];
  const refused = await clusterctlWith(replies, 'k3s recover', {
    ask: async question => {
      questions.push(question);
      return 'yes';
    },
  });
  assert.match(questions.join(), /^atlas will recover Kubernetes .*\nType "atlas" to continue: $/);
  assert.deepEqual([refused.code, refused.requests], [1, []]);
  assert.match(refused.stderr, /\nerror: not confirmed; nothing was changed\n$/);
  const late = await clusterctlWith(replies, 'k3s recover --yes --timeout 200ms');
  assert.equal(late.code, 7);
  assert.match(
    late.stderr,
    / is at step 2 of 2 \(start-slurmd\)\nerror: timed out after 200ms: .*\nhint: it continues without this command: run "clusterctl operations -w"\n$/,
  );
  const answers = [operations, [operation(40, 'atlas', 'done')]];
  const finishing = { ...replies, listOperations: () => ({ operations: answers.shift() }) };
  const done = await clusterctlWith(finishing, 'k3s recover', { ask: async () => ' atlas ' });
  assert.deepEqual([done.code, done.requests.length], [0, 1]);
  assert.match(done.stderr, / is at step 2 of 2 \(start-slurmd\)\nhint: /);
});

test('the question before an overwrite names the date of the backup, and that backup is restored', async () => {
  const replies = {
    ...healthy(),
    restoreFiles: { operation: 40 },
    listOperations: { operations: [operation(40, 'atlas', 'done')] },
    getRestoreStatus: {
      backup: 'ab12',
      atMs: nowMs - 21 * 86_400_000,
      isResumed: true,
      files: 3,
      bytes: 2048,
      roomBytes: 2 ** 30,
    },
  };
  let asked = '';
  const ask = async (question: string) => {
    asked += question;
    return 'restore';
  };
  const { code, requests } = await clusterctlWith(replies, 'backup restore /cluster/home/ada --overwrite', {
    ask,
  });
  assert.match(
    asked,
    /3 files .* restored\nroom in .* 1(\.0)? GiB\n.*\n.* backup ab12, made 21d ago \(\d{4}-\d\d-\d\d \d\d:\d\d UTC\)/,
  );
  assert.equal(code, 0);
  assert.partialDeepStrictEqual(
    requests.map(([, request]) => request),
    [{ backup: 'ab12', overwrite: true }],
  );
});

test('a change of settings prints its progress, and stops when it is finished', async t => {
  t.mock.timers.enable({ apis: ['setInterval'] });
  let stderr = '';
  const session = { shell: { stderr: { write: (text: string) => (stderr += text) } } } as unknown as Session;
  const states = ['', 'atlas: create the volume', 'too late'];
  const work = Promise.withResolvers<number>();
  const result = withProgress(session, work.promise, async () => states.shift() ?? '');
  t.mock.timers.tick(2 * progressIntervalMs);
  work.resolve(7);
  assert.equal(await result, 7);
  t.mock.timers.tick(progressIntervalMs);
  await setImmediate();
  assert.equal(stderr, 'atlas: create the volume\n');
});

for (const [reason, code, stdout] of [
  ['cancelled', 0, 'Cancelled operation 9.\n'],
  ['not-undone', 1, ''],
] as const)
  test(`a cancel that ends as ${reason} exits with ${code}`, async () => {
    const listOperations = { operations: [operation(9, 'atlas', 'failed', { kind: 'backup', reason })] };
    const result = await clusterctlWith({ cancelOperation: {}, listOperations }, 'operations cancel 9');
    assert.deepEqual([result.code, result.stdout], [code, stdout]);
  });
