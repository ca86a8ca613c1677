import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Alerts } from '../../../src/controllers/notifications/alerts.ts';
import { Speaker } from '../../../src/controllers/notifications/speaker.ts';
import { hasQuorum } from '../../../src/model/drains.ts';
import type { Problem } from '../../../src/model/problems/catalogue.ts';
import { newProblem } from '../../../src/model/problems/catalogue.ts';
import { observed } from '../../../src/model/problems/finding.ts';
import type { SavedRecord } from '../../../src/model/state/cluster-state.ts';
import { Scene } from '../agent/health/scene.ts';
import { MemoryHost } from '../host/memory-host.ts';

/** Every member that runs has a speaker. The log takes records only with a quorum. */
function labOf(...names: readonly string[]) {
  const scene = new Scene(...names);
  const sent: string[] = [];
  let serviceRecords: readonly SavedRecord[] = [];
  const speakerOf = () =>
    new Speaker(
      {
        dataDir: '/',
        findings: async () => scene.findings(),
        leader: async () => scene.leader,
        async record(records) {
          if (hasQuorum(scene))
            serviceRecords = records.map(each => ({ ...each, service: 'notify', atMs: 0 }));
          return hasQuorum(scene);
        },
      },
      async (_host, view, { event, text }) => void sent.push(`${view.self.name} ${event}: ${text}`),
    );
  const members = new Map(names.map(name => [name, { host: new MemoryHost(), speaker: speakerOf() }]));
  /** Resolves with the messages of the next minutes. */
  const run = async (minutes: number) => {
    for (const untilMs = scene.nowMs + 60_000 * minutes; scene.nowMs < untilMs; scene.nowMs += 10_000)
      for (const [name, { host, speaker }] of members)
        if (scene.nodes.some(({ id, state }) => id === name && state === 'alive'))
          await speaker.speak(host, { ...scene.viewOf(name), serviceRecords });
    return sent.splice(0);
  };
  const restart = (name: string) =>
    Object.assign(members.get(name) ?? assert.fail(), { speaker: speakerOf() });
  const set = (state: 'alive' | 'dead', ...which: readonly string[]) => {
    for (const name of which) scene.change(name, { state });
  };
  return { scene, run, restart, set };
}

const heads = (messages: readonly string[]) => messages.map(each => each.split(':')[0]);

test('if the only voter of two machines dies, the other one says so once, also after a restart', async () => {
  const { run, restart, set } = labOf('a', 'b');
  set('dead', 'a');
  const messages = await run(10);
  assert.deepEqual(heads(messages), ['b attention']);
  assert.match(
    messages.join(),
    /a cannot be reached, so the cluster has no leader.*no job can be submitted.*as b sees it/s,
  );
  restart('b');
  assert.deepEqual(await run(10), []);
  set('alive', 'a');
  assert.deepEqual(heads(await run(10)), ['a healthy']);
});

test('a dead machine is one message that names the jobs, and a new leader does not repeat it', async () => {
  const { scene, run, set } = labOf('a', 'b', 'c', 'd');
  set('dead', 'd');
  scene.report('a', 'slurm', 'controller', {
    problems: [newProblem('jobs-stranded', { member: 'd', jobs: 'job 17 of ada', minutes: 15 })],
  });
  assert.match(
    (await run(10)).join('|'),
    /^a attention: [^|]*d has not responded[^|]*\n- d had job 17 of ada[^|]*$/,
  );
  Object.defineProperty(scene, 'leader', { value: 'b' });
  assert.deepEqual(await run(10), []);
});

test('a short absence and a reboot send nothing', async () => {
  const { scene, run, set } = labOf('a', 'b', 'c');
  set('dead', 'c');
  await run(0.5);
  set('alive', 'c');
  scene.reboot('b');
  set('dead', 'b');
  assert.deepEqual(await run(15), []);
});

test('a machine that returns is announced although another problem lasts, and none ends by being explained', async () => {
  const { run, set } = labOf('a', 'b', 'c', 'd', 'e');
  for (const name of ['d', 'e', 'c', 'b']) {
    set('dead', name);
    const messages = await run(3);
    assert.deepEqual(heads(messages), ['a attention'], name);
    assert.doesNotMatch(messages.join(), /Resolved/);
  }
  set('alive', 'b', 'c', 'd');
  assert.match(
    (await run(3)).join('|'),
    /^a resolved: [^|]*d has not responded[^|]*Other problems remain\.$/,
  );
  set('alive', 'e');
  assert.deepEqual(heads(await run(3)), ['a healthy']);
});

test('the end of an outage is one message, although a machine is slow to report', () => {
  const announced = { ':voters:quorum-lost': 'no leader', 'a:home:home-down': 'programs wait' };
  const silent = observed(newProblem('no-reports', { member: 'a' }));
  const findings = [{ ...silent, severity: 'progress', cause: undefined }] as const;
  const eventsAt = (alerts: Alerts, minutes: readonly number[], hasReported = false) =>
    minutes.map(
      each =>
        alerts.next({ findings: hasReported ? [] : findings, announced, nowMs: each * 60_000 })?.message
          .event,
    );
  const alerts = new Alerts();
  assert.deepEqual(eventsAt(alerts, [0, 2]), [undefined, undefined]);
  assert.deepEqual(eventsAt(alerts, [3, 5], true), [undefined, 'healthy']);
  // A machine that never reports does not hold back the good news for ever.
  assert.deepEqual(eventsAt(new Alerts(), [0, 11]), [undefined, 'resolved']);
});

test('many machines that die together are all named, and a mild problem does not hide a worse one', async () => {
  const { scene, run, set } = labOf(...'abcdefghij');
  scene.change('d', { state: 'degraded' });
  assert.deepEqual(heads(await run(3)), ['a attention']);
  set('dead', ...'defghij');
  assert.match(
    (await run(3)).join('|'),
    /^a attention: [^|]*d has not responded.*h has not responded for 1m; also i, j\.[^|]*$/,
  );
});

const warning = (problem: Problem) => ({ problems: [problem] });
const fullVolume = warning(newProblem('volume-full', { percent: 95 }));

test('a laptop that has left the lab sends nothing', async () => {
  const { scene, run, set } = labOf('a', 'b', 'c', 'laptop');
  scene.change('laptop', { tags: { kind: 'laptop' } });
  set('dead', 'a', 'b', 'c');
  assert.deepEqual(await run(10), []);
});

test("a member's problem does not end because the member reboots", async () => {
  const { scene, run, set } = labOf('a', 'b', 'c', 'd');
  scene.report('d', 'home', 'mount', warning(newProblem('folder-open', { path: '/cluster/home' })));
  assert.deepEqual(heads(await run(3)), ['a attention']);
  scene.reboot('d');
  set('dead', 'd');
  assert.deepEqual(await run(10), []);
  set('alive', 'd');
  scene.operations = [];
  assert.deepEqual(await run(10), []);
});

test('a problem of the whole cluster is not repeated when another member reports it', async () => {
  const { scene, run } = labOf('a', 'b', 'c');
  scene.report('a', 'home', 'mount', fullVolume);
  assert.deepEqual(heads(await run(3)), ['a attention']);
  scene.report('a', 'home', 'mount', { problems: [] });
  scene.report('b', 'home', 'mount', fullVolume);
  assert.deepEqual(await run(3), []);
});

test('a failover that turns out to be impossible is news, because it needs a command', async () => {
  const { scene, run, set } = labOf('a', 'b', 'c');
  set('dead', 'a');
  assert.deepEqual(heads(await run(5)), ['b attention']);
  scene.report('b', 'home', 'copy', { status: { workingCopies: [] } });
  assert.match((await run(3)).join('|'), /^b attention: [^|]*clusterctl home use-copy b[^|]*$/);
});

test('"healthy again" waits until the cluster is', async () => {
  const { scene, run, set } = labOf('a', 'b', 'c');
  set('dead', 'c');
  await run(3);
  set('alive', 'c');
  scene.report('c', 'slurm', 'worker', { state: 'starting' });
  assert.deepEqual(await run(5), []);
  scene.report('c', 'slurm', 'worker', { state: 'ready' });
  assert.deepEqual(await run(1), [
    'a healthy: The cluster is healthy again. Resolved: c has not responded for 1m.',
  ]);
});
