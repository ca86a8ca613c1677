// The cases that the simulator (S140, S141) does not have: pods, cancelled jobs, old agents and old log entries.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fenceController } from '../../../src/controllers/fence/fence.ts';
import { writableMounts } from '../../../src/integrations/nfs/mounts.ts';
import { StrandedJobs } from '../../../src/integrations/slurm/controller/stranded-jobs.ts';
import { arePodsShutOut, decideFences, isShutOut } from '../../../src/model/fence.ts';
import type { RoleStatus } from '../../../src/model/statuses.ts';
import type { ClusterView, ViewNode } from '../../../src/model/view.ts';
import { readyReport } from '../../../src/reconcile/reconciler.ts';
import { MemoryHost } from '../host/memory-host.ts';
import { clocksAt, clusterView, storageOn, viewNode } from '../model/views.ts';

const fence = { service: 'fence', role: 'fence', node: 'b', token: 9 };
const roles = [
  { service: 'slurm', role: 'controller', node: 'a', token: 1, exclusive: true },
  { service: 'k3s', role: 'coordinator', node: 'a', token: 2, exclusive: true },
  { service: 'slurm', role: 'worker', node: 'b', token: 3 },
] as const;

/** `a` has all exclusive roles, and `b` has been dead for ten minutes. */
function viewWith(
  status: RoleStatus,
  b: Partial<ViewNode> = {},
  change: Partial<ClusterView> = {},
): ClusterView {
  const reports = [
    ...roles
      .slice(0, 2)
      .map(({ service, role, token }) => ({ ...readyReport(service, role), token, status })),
    { ...readyReport('firewall', 'firewall'), status },
  ];
  const nodes = [
    viewNode({ id: 'a', name: 'a', capabilities: ['fence'], reports }),
    viewNode({ id: 'b', name: 'b', capabilities: ['fence'], state: 'dead', awayMs: 600_000, ...b }),
  ];
  return clusterView({ self: { id: 'a', name: 'a', ip: '' }, nodes, assignments: roles, ...change });
}
const kinds = (view: ClusterView) => decideFences(view).map(({ kind }) => kind);
const fenced = { assignments: [...roles, fence] };

test('a machine is fenced for its pods only once it is known to have no jobs', () => {
  assert.deepEqual(kinds(viewWith({ idleWorkers: ['b'] })), []);
  assert.deepEqual(kinds(viewWith({ strandedOn: ['b'] })), []);
  assert.deepEqual(kinds(viewWith({ strandedOn: ['b'], idleWorkers: ['b'] })), ['assign']);
  assert.deepEqual(kinds(viewWith({ strandedOn: ['b'] }, {}, { assignments: roles.slice(0, 2) })), [
    'assign',
  ]);
});

test('a fence stays until the machine is clean, and nobody asks for it any more', () => {
  const report = { ...readyReport('fence', 'fence'), state: 'released', token: 9 } as const;
  const clean = { state: 'alive', reports: [report] } as const;
  assert.deepEqual(kinds(viewWith({}, clean, fenced)), ['revoke']);
  assert.deepEqual(kinds(viewWith({ lostWorkers: ['b'] }, clean, fenced)), []);
  assert.deepEqual(kinds(viewWith({}, { ...clean, reports: [{ ...report, token: 8 }] }, fenced)), []);
});

test('nothing starts elsewhere while the server of the shared folders is away, or lacks the rule', () => {
  const shutsOut = (server: string, newestFence: number) => {
    const view = viewWith({ newestFence }, {}, { ...fenced, storage: storageOn(server) });
    return isShutOut(view, view.nodes[1] ?? assert.fail(), 60_000);
  };
  assert.deepEqual([shutsOut('a', 9), shutsOut('a', 8), shutsOut('b', 9)], [true, false, false]);
});

test('a machine with the agent of 0.3.0 loses its jobs without a fence, which it could not end', () => {
  const view = viewWith({ lostWorkers: ['b'] }, { capabilities: [] });
  assert.deepEqual([kinds(view), isShutOut(view, view.nodes[1] ?? assert.fail(), 60_000)], [[], true]);
});

test('a leader with the agent of 0.3.0 would never assign a fence, so jobs do not wait for one', () => {
  const view = viewWith({});
  const [a, b] = view.nodes as [ViewNode, ViewNode];
  const withOldVoter = { ...view, nodes: [{ ...a, standing: 'voter', capabilities: [] } as const, b] };
  assert.deepEqual([isShutOut(view, b, 60_000), isShutOut(withOldVoter, b, 60_000)], [false, true]);
});

test('the pods of a machine that was fenced early for its jobs wait until it has held itself back', () => {
  const after = (awayMs: number, status: RoleStatus) => {
    const view = viewWith(status, { awayMs }, fenced);
    return arePodsShutOut(view, view.nodes[1] ?? assert.fail());
  };
  assert.deepEqual(
    [after(121_000, {}), after(900_000, {}), after(121_000, { idleWorkers: ['b'] })],
    [false, true, true],
  );
});

test('a machine with a job and no leader says that it holds itself back, but leaves no hold to an older agent', async () => {
  const passWith = async (change: object) => {
    const host = new MemoryHost();
    const scripts: string[] = [];
    host.put('/proc/1/mountinfo', '1 1 0:1 / /home rw - nfs4 s:/ rw,addr=192.0.2.1\n');
    host.programs.set('pgrep', () => ({}));
    host.programs.set('nft', ([verb], _host, script) =>
      verb === 'list' ? { exitCode: 1 } : { exitCode: scripts.push(script) && 0 },
    );
    const view = viewWith({}, {}, change);
    const [role] = fenceController({
      catchUp: async () => false,
      view: async () => view,
      nowMs: () => 0,
    }).roleGroups;
    const [report] = (await role?.pass(host, view)) ?? [];
    return [report?.problems?.[0]?.code, scripts.length];
  };
  assert.deepEqual(await passWith({}), ['held-back', 1]);
  assert.deepEqual(await passWith({ upgrade: { members: { a: { step: 'check' } } } }), [undefined, 0]);
});

/** Returns the second at which the controller first asks for a fence. */
async function lostAtS(
  jobsAt: (second: number) => string,
  seconds: readonly number[],
  b: Partial<ViewNode> = {},
) {
  const [host, stranded] = [new MemoryHost(), new StrandedJobs()];
  host.programs.set('scontrol', () => ({ stdout: 'NodeName=b State=MIXED+DRAIN\n' }));
  for (const second of seconds) {
    host.programs.set('squeue', () => ({ stdout: jobsAt(second) }));
    const { status } = await stranded.keep(host, viewWith({}, b, clocksAt(1000 * second)));
    if (status && 'lostWorkers' in status && status.lostWorkers?.includes('b')) return second;
  }
  return undefined;
}
const steadily = Array.from({ length: 100 }, (_, at) => 10 * at);

test('a silent machine keeps its jobs for 15 minutes, unless SLURM gives one of them up meanwhile', async () => {
  assert.equal(await lostAtS(() => '1 ada RUNNING\n2 ada COMPLETING\n', steadily), 900);
  const cancelledAt = (atS: number) => (second: number) =>
    `1 ada RUNNING\n2 ada ${second < atS ? 'RUNNING' : 'COMPLETING'}\n`;
  assert.equal(await lostAtS(cancelledAt(200), steadily), 200);
  assert.equal(await lostAtS(cancelledAt(20), steadily), 60);
  assert.equal(await lostAtS(cancelledAt(20), steadily, { state: 'alive' }), 900, 'only slurmd is missing');
  assert.equal(await lostAtS(() => '', steadily), undefined);
});

test('the time in which the controller was paused does not count', async () => {
  assert.equal(await lostAtS(() => '1 ada RUNNING\n', [0, 3600, 3610]), undefined);
});

test('an agent that replays an old fence ends no job', async () => {
  const self = { id: 'b', name: 'b', ip: '' };
  for (const hasLeader of [true, false]) {
    const host = new MemoryHost();
    const latest = viewWith({}, {}, hasLeader ? { self } : { self, ...fenced });
    const [role] = fenceController({
      catchUp: async () => hasLeader,
      view: async () => latest,
      nowMs: () => 0,
    }).roleGroups;
    const reports = await role?.pass(host, viewWith({}, {}, { self, ...fenced }));
    assert.deepEqual([reports?.map(({ state }) => state), host.commands], [['starting'], []]);
  }
});

test('each server that jobs can write to counts once, unless the machine itself runs from it', async () => {
  const host = new MemoryHost();
  const line = (device: number, folder: string, options: string) =>
    `1 1 0:${device} / ${folder} rw - nfs4 s:/ ${options}\n`;
  host.put(
    '/proc/1/mountinfo',
    line(1, '/var/lib/kubelet/pods/x', 'rw,port=649,addr=169.254.20.49') +
      line(1, '/cluster', 'rw,port=649,addr=169.254.20.49') +
      line(2, '/cluster-data/scans', 'ro,addr=192.0.2.1') +
      line(3, '/cluster-data/results', 'rw,addr=192.0.2.2') +
      line(4, '/home', 'rw,addr=192.0.2.4') +
      line(6, '/', 'ro,addr=192.0.2.3') +
      line(5, '/mnt/other', 'rw,addr=192.0.2.3'),
  );
  assert.deepEqual(await writableMounts(host), [
    { folder: '/home', ip: '192.0.2.4', port: 2049, isOfMember: false },
    { folder: '/cluster', ip: '169.254.20.49', port: 649, isOfMember: true },
    { folder: '/cluster-data/results', ip: '192.0.2.2', port: 2049, isOfMember: false },
  ]);
});
