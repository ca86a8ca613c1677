// How a machine is divided, how a share changes hands, and two helpers of the worker.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sharesController } from '../../../src/controllers/shares/shares.ts';
import { hostsText } from '../../../src/host/host-names.ts';
import { processorsOf } from '../../../src/host/processors.ts';
import { sharesOf } from '../../../src/model/division.ts';
import type { Facts } from '../../../src/model/facts.ts';
import type { ClusterView, ViewNode } from '../../../src/model/view.ts';
import { Ledger } from '../../../src/reconcile/ledger.ts';
import { StartLimit } from '../../../src/reconcile/start-limit.ts';
import { action } from '../../../src/reconcile/step.ts';
import { hybridSysfs } from '../../harness/hybrid-processor.ts';
import { MemoryHost } from '../host/memory-host.ts';

const nodeWith = (capabilities: string, facts: Facts, tags = {}) =>
  ({ name: 'a', tags, facts, capabilities: capabilities.split(' ') }) as unknown as ViewNode;
const viewWith = (...rules: readonly object[]) =>
  ({ settings: { shares: { version: 1, settings: { rules } } } }) as unknown as ClusterView;

test('the shares always add up to the machine, and jobs keep whole cores and some memory', () => {
  for (const [cores, threads, mib] of [
    [1, 1, 480],
    [2, 2, 1999],
    [20, 2, 31_811],
    [256, 2, 1_031_000],
  ] as const)
    for (const kind of ['server', 'laptop'])
      for (const rule of [
        {},
        { podCores: 3, gpus: 'pods' },
        { podCores: 999, podMemoryMib: 2 ** 30, loginMemoryMib: 9000 },
      ]) {
        const node = nodeWith(
          'slurm-worker k3s-node logins',
          { cores, threadsPerCore: threads, memoryMib: mib },
          { kind },
        );
        const shares = sharesOf(viewWith(rule), node) ?? assert.fail();
        const sum = (key: 'cores' | 'memoryMib' | 'gpus') =>
          Object.values(shares).reduce((all, each) => all + Math.abs(Number(each[key])), 0);
        assert.deepEqual([sum('cores'), sum('memoryMib'), sum('gpus')], [cores, mib, 1]);
        assert.ok(shares.jobs.cores > 0 && shares.jobs.cores % threads === 0 && shares.jobs.memoryMib > 0);
      }
});

test('a rule with a tag overrides a later rule for all members', () => {
  const view = viewWith({ tags: { use: 'web' }, podCores: 4 }, { podCores: 2, podMemoryMib: 2000 });
  const node = nodeWith('slurm-worker k3s-node', { cores: 8, memoryMib: 16_000 }, { use: 'web' });
  assert.deepEqual(sharesOf(view, node)?.pods, { cores: 4, memoryMib: 2000, gpus: false });
});

test('each side gets more only after the other has released it, also when they swap', async () => {
  const host = new MemoryHost();
  host.put('/data/x', '');
  const node = nodeWith('slurm-worker k3s-node', { cores: 8, memoryMib: 16_000 });
  const [jobs, pods] = [new Ledger('/data', 'jobs'), new Ledger('/data', 'pods')];
  for (const side of [jobs, pods]) await side.claim(host, viewWith({ podMemoryMib: 8000 }), node);
  const claim = async (side: Ledger) =>
    (await side.claim(host, viewWith({ podCores: 4, gpus: 'pods' }), node)) ?? assert.fail();
  assert.deepEqual(await claim(pods), { cores: 1, memoryMib: 1024, gpus: false });
  assert.deepEqual(await claim(jobs), { cores: 4, memoryMib: 6432, gpus: false });
  await jobs.hold(host, await claim(jobs));
  assert.deepEqual(await claim(pods), { cores: 4, memoryMib: 1024, gpus: true });
  await pods.hold(host, await claim(pods));
  assert.equal((await claim(jobs)).memoryMib, 13_408);
});

test("SLURM's first processors are the threads of the first core of the first socket", async () => {
  const host = new MemoryHost();
  const folder = '/sys/devices/system/cpu';
  host.put(`${folder}/online`, '0-7\n');
  for (let cpu = 0; cpu < 8; cpu++) {
    host.put(`${folder}/cpu${cpu}/topology/package_cpus_list`, cpu % 2 ? '1,3,5,7' : '0,2,4,6');
    host.put(`${folder}/cpu${cpu}/topology/thread_siblings_list`, `${cpu % 4},${(cpu % 4) + 4}`);
  }
  assert.deepEqual(await processorsOf(host), {
    inOrder: [0, 4, 2, 6, 1, 5, 3, 7],
    sockets: [2, 2],
    threadsPerCore: 2,
    spareThreads: 0,
  });
});

test('on a hybrid processor, each core counts once, as in SLURM, and the fast ones come first', async () => {
  const host = new MemoryHost();
  for (const [path, text] of Object.entries(hybridSysfs)) host.put(`/sys/devices/system/cpu/${path}`, text);
  assert.deepEqual((await processorsOf(host)).inOrder, [0, 2, 4, 6, 8, 10, 12, 13, 14, 15, 16, 17, 18, 19]);
  assert.deepEqual(await sharesController.facts(host), { cores: 14, threadsPerCore: 1, spareThreads: 6 });
});

test('a daemon that keeps exiting is started ever more rarely, with a report, and at once with new settings', async () => {
  const limit = new StartLimit();
  const start = (goal: string) => ({
    ...action('slurmd', 'start slurmd', async () => {}),
    limit: { goal, burst: 2, place: 'the log' },
  });
  const seconds = Array.from({ length: 100 }, (_, at) => at).filter(
    at => limit.apply(start('a'), at * 1000, undefined).limit,
  );
  assert.deepEqual(seconds, [0, 1, 6, 16, 36, 76]);
  await assert.rejects(
    limit.apply(start('a'), 100_000, undefined).run(new MemoryHost()),
    /had to start slurmd several times.*see the log/,
  );
  assert.ok(limit.apply(start('b'), 100_000, undefined).limit);
});

test('/etc/hosts follows a new address, keeps other names, and can be put back exactly', () => {
  const original = '127.0.0.1 localhost\n127.0.1.1\ta.example.org A # mine\n10.0.0.9 nas';
  const moved = hostsText(hostsText(original, [{ ip: '100.64.0.1', names: ['a'] }]), [
    { ip: '100.64.0.7', names: ['a'] },
  ]);
  assert.deepEqual(moved.match(/^[^#].*/gm), [
    '100.64.0.7\ta',
    '127.0.1.1\ta.example.org',
    '127.0.0.1 localhost',
    '10.0.0.9 nas',
  ]);
  assert.equal(hostsText(moved, []), original);
});
