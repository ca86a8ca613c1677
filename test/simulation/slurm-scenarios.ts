// Scenarios in which the machines run SLURM.
import assert from 'node:assert/strict';
import { settleMs } from '../../src/agent/limits.ts';
import { slowSaveMemoryMs } from '../../src/election/limits.ts';
import { slurmIntegration } from '../../src/integrations/slurm/slurm.ts';
import type { MemberRecord } from '../../src/membership/member.ts';
import { MemoryHost, SlurmWorld } from '../unit/host/memory-host.ts';
import { CopyWorld, MemoryCopies } from '../unit/reconcile/memory-copies.ts';
import { allAdmitted, clusterIdOf, decideThrough, leaderOf } from './acts.ts';
import type { Machine } from './machine.ts';
import { scenario } from './scenario.ts';
import { World } from './world.ts';

/** Defines a scenario with `nodes` machines, on which munge and SLURM are installed but not running. */
function withSlurm(
  title: string,
  nodes: number,
  seeds: number,
  act: (world: World, slurm: SlurmWorld) => Promise<void>,
): void {
  scenario(title, seeds, async seed => {
    const slurm = new SlurmWorld();
    const copies = new CopyWorld();
    const world: World = new World({
      seed,
      nodes,
      host: (name, ip) => slurm.addHost(name, ip),
      integrations: name => {
        const { host, id = '' } = world.machines.find(machine => machine.name === name) ?? {};
        assert.ok(host instanceof MemoryHost);
        return [
          slurmIntegration({
            fencingFile: '/var/lib/clusteros/fencing.json',
            takenFile: '/var/lib/clusteros/slurm-taken',
            retry: attempt => attempt(),
            copies: new MemoryCopies(copies, id, host),
            counterparts: { ask: async () => undefined },
            wallMs: () => world.timeline.nowMs,
            record: async () => true,
            view: () => Promise.reject(new Error('no request is simulated')),
          }),
        ];
      },
    });
    await act(world, slurm);
    return world;
  });
}

/** Reboots the agent's machine, which also ends the daemons. */
function reboot({ host }: Machine): void {
  if (host instanceof MemoryHost) host.reboot();
}

const hasAssignment = ({ machines }: World) =>
  machines.some(({ agent }) => (agent?.state.assignments.length ?? 0) > 0);

withSlurm('join: all machines join SLURM, although machines crash', 4, 60, async (world, slurm) => {
  world.bootAll();
  await world.runUntil(() => hasAssignment(world), 30_000, 'the first role assignment');
  // For some time after its founding, a cluster of one node can still join a larger cluster, so it must not assign roles yet.
  const lastAdmitted = world.events.findLast(({ event }) => event === 'node.admitted')?.nowMs ?? 0;
  const waitedMs = world.timeline.nowMs - lastAdmitted;
  assert.ok(waitedMs >= settleMs - 100, `the first role came ${waitedMs} ms after the last admission`);
  for (let round = 0; round < 3; round++) {
    await world.run(world.random() * 40);
    const victim = round === 0 ? world.leader() : world.machine(Math.floor(world.random() * 4));
    if (!victim?.agent) continue;
    victim.crash();
    // In half of the cases, the whole machine reboots, which also ends its daemons.
    if (world.random() < 0.5) reboot(victim);
    await world.run(world.random() * 3000);
    world.boot(victim);
  }
  const joined = () =>
    world.machines.every(({ agent }) => {
      const assignments = agent?.state.assignments ?? [];
      const operations = agent?.state.operations ?? [];
      const done = (token: number) =>
        operations.some(each => each.token === token && each.outcome === 'done');
      return (
        assignments.length === 5 &&
        assignments.every(({ token }) => done(token)) &&
        operations.every(({ outcome, reason }) => outcome === 'done' || reason === 'role-moved')
      );
    });
  await world.runUntil(joined, 60_000, 'one controller and four workers have joined');
  const isReady = ({ services }: MemberRecord) =>
    services.length > 0 && services.every(({ state }) => state === 'ready' || state === 'released');
  const ready = () => world.machines.every(({ agent }) => agent?.records().every(isReady));
  await world.runUntil(ready, 60_000, 'every service on every machine is ready');
  await world.runUntil(() => world.leader() !== undefined, 10_000, 'a leader is elected');
  const assignments = leaderOf(world).agent?.state.assignments ?? [];
  const controllers = assignments.filter(({ role }) => role === 'controller');
  assert.equal(controllers.length, 1, 'I16: there is one controller');
  const tokens = new Set(assignments.map(({ token }) => token));
  assert.equal(tokens.size, 5, 'I16: each assignment has its own token');
  const serving = [...slurm.hosts.values()].filter(host => host.runs('slurmctld'));
  assert.equal(serving.length, 1, 'one slurmctld runs');
  await world.settleDown();
});

withSlurm('S51: all machines use the latest key after it was replaced twice', 6, 40, async (world, slurm) => {
  world.bootAll();
  const keyName = 'slurm/munge.key';
  const keysOf = () => [...slurm.hosts.values()].map(({ mungedKey }) => Buffer.from(mungedKey ?? []));
  const works = ({ agent, id }: Machine) =>
    agent?.record(id)?.services.some(({ role, state }) => role === 'worker' && state === 'ready');
  const areAllReady = () => world.machines.every(works);
  await world.runUntil(areAllReady, 60_000, 'six machines work for SLURM');
  const [first] = keysOf();
  assert.ok(
    first && first.length > 0 && keysOf().every(key => key.equals(first)),
    'all machines share a key',
  );
  // At most one of the machines that are off is a voter, so that a quorum remains.
  const { voters } = leaderOf(world);
  const one = world.machine(Math.floor(world.random() * 6));
  const other = world.machines.find(machine => machine !== one && !voters.includes(machine.id));
  assert.ok(other);
  const off = [one, other];
  const isRebooted = world.random() < 0.5;
  for (const machine of off) {
    machine.crash();
    if (isRebooted) reboot(machine);
  }
  for (let round = 0; round < 2; round++) {
    const { agent } = world.machines.find(each => each.agent !== undefined && !off.includes(each)) ?? {};
    assert.ok(agent);
    const command = { kind: 'replace-secret', name: keyName, sealed: agent.newSecret(1024) } as const;
    await decideThrough(world, command);
    const leader = world.leader();
    if (leader && world.random() < 0.5) {
      await world.run(world.random() * 40);
      leader.crash();
      await world.run(world.random() * 2000);
      world.boot(leader);
    }
  }
  await world.run(world.random() * 30_000);
  for (const machine of off) world.boot(machine);
  const { agent } = world.machines.find(each => each.agent !== undefined) ?? {};
  const areAllAtOne = () => {
    const keys = keysOf();
    return keys.every(key => keys[0]?.equals(key) === true && !key.equals(first));
  };
  await world.runUntil(() => areAllReady() && areAllAtOne(), 120_000, 'all machines use one new key');
  assert.ok(agent);
  const decided = agent.view().secret(keyName);
  assert.ok(decided && keysOf().every(key => key.equals(decided)), 'it is the latest committed key');
  const usesIt = ({ services }: MemberRecord) =>
    services.some(({ role, keyId }) => role === 'worker' && keyId === agent.view().secretId(keyName));
  const saysSo = () => world.machines.every(machine => machine.agent?.records().every(usesIt));
  await world.runUntil(saysSo, 10_000, 'all members report that they use this key');
  await world.settleDown();
});

withSlurm('S52c: a machine joins the cluster that runs services', 2, 30, async world => {
  const [first, second] = [world.machine(0), world.machine(1)];
  world.isolate(first);
  world.boot(first);
  const serves = () => (first.agent?.state.assignments.length ?? 0) > 0;
  await world.runUntil(serves, 90_000, 'the first machine runs services');
  const kept = clusterIdOf(first);
  world.boot(second);
  await world.runUntil(() => clusterIdOf(second) !== '', 30_000, 'the second machine founds a cluster');
  world.network.healAll();
  await world.runUntil(() => allAdmitted(world), 60_000, 'both machines are in one cluster');
  assert.equal(clusterIdOf(first), kept, 'the cluster with the services has stayed');
});

withSlurm('S52b: three isolated machines later form one cluster', 3, 30, async world => {
  for (const machine of world.machines) world.isolate(machine);
  world.bootAll();
  const founded = () => world.machines.every(machine => clusterIdOf(machine) !== '');
  await world.runUntil(founded, 30_000, 'three clusters are founded');
  await world.run(25_000);
  assert.ok(
    world.machines.every(({ agent }) => agent?.state.assignments.length === 0),
    'a node assigns no roles before it has reached one of its configured peers',
  );
  world.network.healAll();
  await world.runUntil(() => allAdmitted(world), 60_000, 'all three nodes are in one cluster');
  assert.equal(new Set(world.machines.map(clusterIdOf)).size, 1);
  await world.runUntil(() => hasAssignment(world), 60_000, 'the first role assignment');
  await world.settleDown();
});

withSlurm(
  'S81: gaps, losses, slow disks and crashed agents do not restart the controller',
  3,
  30,
  async (world, slurm) => {
    world.bootAll();
    const serving = () =>
      [...slurm.hosts].flatMap(([ip, host]) =>
        host.runs('slurmctld') ? [`${ip} ${host.pidOf('slurmctld')}`] : [],
      );
    const isReady = ({ agent, id }: Machine) =>
      agent?.record(id)?.services.filter(({ state }) => state === 'ready').length === 2;
    const untilReady = () =>
      world.runUntil(() => world.machines.every(isReady), 60_000, 'all roles are ready');
    await untilReady();
    const first = serving();
    let slowAtMs = Number.NEGATIVE_INFINITY;
    for (let round = 0; round < 12; round++) {
      const hit = world.random() < 0.2 ? world.machines : [world.machine(Math.floor(world.random() * 3))];
      const links = hit.flatMap(one => world.others(one).map(other => [one.id, other.id] as const));
      const kind = Math.floor(world.random() * 5);
      const durationMs = kind === 4 ? 5000 : 1000 + world.random() * 24_000;
      if (kind === 0) for (const machine of hit) world.isolate(machine);
      if (kind === 1) for (const link of links) world.network.lossy(...link, 0.2);
      if (kind === 2) for (const link of links) world.network.narrow(...link, 2000);
      if (kind === 3) for (const { disk } of hit) disk.slowMs = 2000;
      if (kind === 4) for (const machine of hit) machine.crash();
      void world.leader()?.agent?.consensus.decide({ kind: 'want-voters', count: 3 });
      await world.run(durationMs);
      if (kind === 3) slowAtMs = world.timeline.nowMs;
      world.network.healAll();
      for (const machine of hit) {
        machine.disk.slowMs = 0;
        if (!machine.agent) world.boot(machine);
      }
      await world.run(10_000);
      await untilReady();
      assert.deepEqual(serving(), first, `after a fault of kind ${kind} for ${Math.round(durationMs)} ms`);
    }
    const holder = world.machines.find(({ host }) => host instanceof MemoryHost && host.runs('slurmctld'));
    assert.ok(holder);
    holder.crash();
    reboot(holder);
    // Slow writes extend the election timeouts for a while, and an absence only counts while there is a leader (agent/loops/absences.ts).
    if (world.timeline.nowMs - slowAtMs < slowSaveMemoryMs)
      await world.runUntil(() => world.leader() !== undefined, 20_000, 'there is a leader');
    await world.runUntil(() => serving().length === 1, 45_000, 'another machine takes over');
  },
);
