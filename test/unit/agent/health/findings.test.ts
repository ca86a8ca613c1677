import assert from 'node:assert/strict';
import { test } from 'node:test';
import { leaderFinding } from '../../../../src/agent/doctor/cluster-checks.ts';
import { newProblem, type Problem } from '../../../../src/model/problems/catalogue.ts';
import { reportShape } from '../../../../src/model/report.ts';
import { readyReport } from '../../../../src/reconcile/reconciler.ts';
import { Scene } from './scene.ts';

const failing = (problem: Problem) => ({ state: 'failing', problems: [problem] }) as const;
const unreachable = failing(newProblem('controller-unreachable', { what: 'squeue', output: 'timeout' }));

/** What the other members report while the first one is gone. */
function missFirst(scene: Scene, ...names: readonly string[]): void {
  for (const name of names) {
    scene.report(name, 'slurm', 'worker', unreachable);
    scene.report(name, 'home', 'mount', failing(newProblem('home-silent')));
    scene.report(name, 'health', 'checks', failing(newProblem('home-unwritable', { why: 'no response' })));
  }
}

test('three machines can lose any one, and one or two are healthy although they cannot', () => {
  const healths = [new Scene('a'), new Scene('a', 'b'), new Scene('a', 'b', 'c')].map(each =>
    each.after(3600),
  );
  assert.deepEqual(
    healths.map(({ verdict }) => verdict),
    ['healthy', 'healthy', 'healthy'],
  );
  assert.deepEqual(
    healths.map(each => each.lineOf('failover')),
    [
      'ok: losing a would stop administration, SLURM and the shared folders',
      'ok: the cluster can lose b; losing a would stop administration, SLURM and the shared folders',
      'ok: the cluster can lose any one machine',
    ],
  );
});

test('a standby that cannot take over shows in the answer, and a SLURM without one is a warning', () => {
  const scene = new Scene('a', 'b', 'c');
  scene.report('b', 'home', 'copy', { status: { workingCopies: [2], obstacle: newProblem('own-exports') } });
  assert.equal(
    scene.after(0).lineOf('failover'),
    'ok: the cluster can lose b or c; losing a would stop the shared folders',
  );
  scene.change('a', { facts: { versions: { slurm: '24.11.5' } } });
  for (const name of ['b', 'c']) scene.change(name, { facts: { versions: { slurm: '22.05.8' } } });
  assert.match(
    scene.after(300).lineOf('slurm'),
    /^warning: SLURM would stop with a, because b cannot take over/,
  );
});

test('a voter without the packages for the accounting is a warning, unless it has MySQL', () => {
  const scene = new Scene('a', 'b', 'c');
  scene.settings = { ...scene.settings, slurm: { version: 1, settings: { accounting: { enabled: true } } } };
  scene.change('a', { capabilities: ['slurm-controller', 'slurm-accounting'] });
  scene.change('b', { capabilities: ['slurm-controller', 'mysql'] });
  const problems = () => scene.findings().map(({ code, member }) => `${code} ${member}`);
  assert.deepEqual(problems(), ['slurm-no-failover c']);
  scene.change('c', { capabilities: ['slurm-controller', 'mysql'] });
  assert.deepEqual(problems(), []);
  assert.match(scene.after(300).lineOf('failover'), /losing a would stop SLURM/);
});

test('a dead machine is one problem with its consequences', () => {
  const scene = new Scene('a', 'b', 'c');
  scene.report('a', 'users', 'accounts', failing(newProblem('unexpected', { cause: 'stale' })));
  scene.change('a', { state: 'dead' });
  missFirst(scene, 'b', 'c');
  scene.report('b', 'slurm', 'standby', {
    problems: [newProblem('jobs-stranded', { member: 'a', jobs: 'job 17 of ada', minutes: 15 })],
  });
  const { codes, problems, fixes, lineOf } = scene.after(600);
  assert.deepEqual(codes, ['member-dead']);
  assert.equal(fixes.length, 1);
  assert.match(
    problems[0]?.consequences.join('\n') ?? '',
    /voters reachable.*\nno job can be submitted.*\n.*b is about to take over\na had job 17 of ada/,
  );
  assert.match(lineOf('home'), /^down: programs that use \/cluster wait while a is off/);
});

test("a role's own fault is the cause of what the other members notice", () => {
  const scene = new Scene('a', 'b', 'c');
  scene.report('a', 'home', 'file-server', {
    ...failing(newProblem('volume-damaged', { why: 'XFS keeps shutting it down' })),
    status: {},
  });
  scene.report('a', 'slurm', 'controller', failing(newProblem('slurmctld-hung')));
  missFirst(scene, 'a', 'b', 'c');
  assert.deepEqual(scene.after(600).codes, ['volume-damaged', 'slurmctld-hung']);
});

test('a lost quorum is one problem, and its fix does not need a leader', () => {
  const scene = new Scene('a', 'b');
  scene.change('a', { state: 'dead' });
  missFirst(scene, 'b');
  const health = scene.after(600);
  assert.deepEqual(health.codes, ['quorum-lost']);
  assert.doesNotMatch(health.fixes.join(), /member remove/);
  assert.equal(leaderFinding(health).fix, health.problems[0]?.fix);
});

test('without a leader but with a quorum, status and doctor give the same advice', () => {
  const scene = new Scene('a', 'b', 'c');
  Object.defineProperty(scene, 'leader', { value: '' });
  assert.equal(scene.after(5).verdict, 'settling');
  const health = scene.after(30);
  assert.deepEqual([leaderFinding(health).fix], health.fixes);
  assert.match(health.fixes.join(), /^Check the disks and the network/);
});

for (const names of [
  ['a', 'b', 'c'],
  ['a', 'b'],
])
  test(`a reboot is progress until its time is up, with ${names.length} machines`, () => {
    const scene = new Scene(...names);
    scene.reboot('a');
    scene.change('a', { state: 'left' });
    missFirst(scene, 'b');
    const { verdict, fixes, lineOf } = scene.after(19 * 60);
    assert.deepEqual(
      [verdict, fixes, lineOf('machines')],
      ['settling', [], 'rebooting: a is rebooting; nothing to do'],
    );
    assert.deepEqual(scene.after(60).codes, [names.length === 3 ? 'member-left' : 'quorum-lost']);
  });

test('a reboot does not hide the death of another machine', () => {
  const scene = new Scene('a', 'b', 'c', 'd');
  scene.reboot('b');
  for (const name of ['b', 'd']) scene.change(name, { state: 'dead' });
  assert.deepEqual(
    scene.after(60).problems.map(({ code, member }) => `${code} ${member}`),
    ['member-dead d', 'member-rebooting b'],
  );
});

test('a move of the storage explains the mounts and the quotas, and their time starts when it ends', () => {
  const scene = new Scene('a', 'b', 'c');
  scene.reboot('a');
  scene.operations = scene.operations.map(each => ({ ...each, kind: 'move-storage' }));
  scene.report('a', 'home', 'mount', { problems: [newProblem('quotas-unset', { cause: 'starting' })] });
  scene.report('b', 'home', 'mount', failing(newProblem('home-silent')));
  assert.equal(scene.after(3600).lineOf('home'), 'running: the shared folders are moving; nothing to do');
  scene.operations = [];
  assert.deepEqual([scene.after(20).verdict, scene.after(20).verdict], ['settling', 'degraded']);
});

test('a role that changes between starting and failing becomes an alarm, and one that fails once does not', () => {
  const scene = new Scene('a', 'b', 'c');
  const exited = failing(newProblem('k3s-failed', { what: 'k3s has exited', line: 'oops' }));
  const verdictAfter = (change: Parameters<Scene['report']>[3]) => {
    scene.report('b', 'k3s', 'agent', { problems: [], ...change });
    return scene.after(50).verdict;
  };
  assert.deepEqual([exited, { state: 'ready' } as const].map(verdictAfter), ['settling', 'healthy']);
  assert.deepEqual([exited, { state: 'starting' } as const, exited].map(verdictAfter), [
    'settling',
    'settling',
    'degraded',
  ]);
});

test('a code from a newer agent shows with its arguments, and a missing argument breaks nothing', () => {
  const scene = new Scene('a');
  const problems = [
    { code: 'oven-cold', args: { celsius: 20 } },
    { code: 'copies-differ', args: {} },
  ];
  scene.report('a', 'oven', 'oven', reportShape.parse({ ...readyReport('oven', 'oven'), problems }));
  assert.equal(
    scene.after(0).lineOf('oven'),
    'warning: a: oven-cold (celsius: 20); a: the copies of the shared folders differ in ? KiB',
  );
});

test('a report keeps only the status of its own service', () => {
  const status = { foreignDrain: 'fans', capacityGib: 5 };
  assert.deepEqual(reportShape.parse({ ...readyReport('slurm', 'worker'), status }).status, {
    foreignDrain: 'fans',
  });
});

// @ts-expect-error An unknown code does not compile.
void (() => newProblem('oven-cold'));
// @ts-expect-error Nor does a missing argument.
void (() => newProblem('copies-differ', {}));

for (const [kind, step] of [
  ['remove', 'wait'],
  ['move-storage', 'drain'],
  ['move-disk', 'resync'],
] as const)
  test(`an operation of the kind ${kind} hides no fault while it is at its long step "${step}"`, () => {
    const scene = new Scene('a', 'b', 'c');
    scene.reboot('a');
    const steps = [{ name: step, state: 'running', detail: '' }] as const;
    scene.operations = scene.operations.map(each => ({ ...each, kind, steps }));
    scene.report('a', 'home', 'mount', failing(newProblem('home-silent')));
    assert.equal(scene.after(60).verdict, 'degraded');
  });

test('a new copy is progress as long as it gets further', () => {
  const scene = new Scene('a', 'b', 'c');
  const verdictAt = (percent: number) => {
    scene.report('a', 'home', 'file-server', {
      problems: [newProblem('copy-syncing', { member: 'b', percent })],
    });
    return scene.after(4 * 3600).verdict;
  };
  assert.deepEqual([1, 2, 3, 3].map(verdictAt), ['settling', 'settling', 'settling', 'degraded']);
});

test('a new standby has two minutes to connect', () => {
  const scene = new Scene('a', 'b', 'c');
  scene.report('a', 'home', 'file-server', { problems: [newProblem('copy-connecting', { member: 'b' })] });
  assert.deepEqual([scene.after(60).verdict, scene.after(90).verdict], ['settling', 'degraded']);
});

test('a lasting warning does not make the next start of its role look stuck', () => {
  const scene = new Scene('a', 'b', 'c');
  const problems = [newProblem('limits-off')];
  for (const [state, seconds] of [
    ['starting', 5],
    ['ready', 86_400],
    ['starting', 5],
  ] as const) {
    scene.report('b', 'slurm', 'worker', { state, problems });
    const alarms = scene.after(seconds).problems.filter(({ severity }) => severity !== 'progress');
    assert.deepEqual(
      alarms.map(({ code }) => code),
      ['limits-off'],
    );
  }
});
