// Scenarios about founding a cluster and joining it.
import assert from 'node:assert/strict';
import { allAdmitted, clusterIdOf, formedBy, inCluster, inWorld } from './acts.ts';

inWorld('S53: three new nodes that start within seconds found one cluster', 3, 1000, async world => {
  world.network.latencyMsMax = 5 + world.random() * 200;
  for (const machine of world.machines) {
    world.boot(machine);
    await world.run(world.random() * 2500);
  }
  await world.runUntil(() => allAdmitted(world), 30_000, 'all three are in one cluster');
  assert.equal(new Set(world.machines.map(clusterIdOf)).size, 1, 'there is one cluster');
  await world.settleDown();
});

inWorld('S53b: a new node waits for a cluster without a majority', 4, 30, async (world, seed) => {
  const fresh = world.machine(seed % 4);
  const old = world.others(fresh);
  await formedBy(world, old);
  const clusterId = clusterIdOf(old[0] ?? fresh);
  for (const machine of old.slice(1)) machine.crash();
  world.boot(fresh);
  await world.run(60_000);
  assert.ok(['', clusterId].includes(clusterIdOf(fresh)), 'it founds no cluster');
  assert.equal(fresh.agent?.state.nodes[fresh.id], undefined, 'nobody can admit it');
  for (const machine of old.slice(1)) world.boot(machine);
  await world.settleDown(60_000);
  const admitted = () => fresh.agent?.state.nodes[fresh.id] !== undefined;
  await world.runUntil(admitted, 20_000, 'it is admitted');
});

inWorld('S52: an isolated node later joins the larger cluster', 4, 30, async world => {
  const loner = world.machine(0);
  world.isolate(loner);
  world.bootAll();
  const founded = () => world.machines.every(machine => clusterIdOf(machine) !== '');
  await world.runUntil(founded, 30_000, 'two clusters are founded');
  assert.equal(
    new Set(world.machines.map(clusterIdOf)).size,
    2,
    'the isolated node has founded its own cluster',
  );
  const larger = clusterIdOf(world.machine(1));
  world.network.healAll();
  await world.runUntil(() => allAdmitted(world), 60_000, 'all four nodes are in one cluster');
  for (const machine of world.machines)
    assert.equal(clusterIdOf(machine), larger, 'the larger cluster has stayed');
  await world.settleDown();
});

inWorld('S52d: a node that founded alone hears a new node before the larger cluster', 5, 100, async world => {
  const [loner, fresh] = [world.machine(3), world.machine(4)];
  const old = world.machines.slice(0, 3);
  await formedBy(world, old);
  const larger = clusterIdOf(world.machine(0));
  // An agent on an overloaded machine can be deaf for longer than it waits for its peers.
  world.isolate(loner);
  world.boot(loner);
  await world.runUntil(() => clusterIdOf(loner) !== '', 30_000, 'it founds its own cluster');
  world.network.healAll();
  for (const late of [loner, fresh])
    for (const { address } of old) world.network.stall(late.address, address, world.random() * 2000);
  world.boot(fresh);
  await world.runUntil(() => allAdmitted(world), 60_000, 'all five nodes are in one cluster');
  for (const machine of world.machines)
    assert.equal(clusterIdOf(machine), larger, 'the larger cluster has stayed');
  await world.settleDown();
});

inCluster('S55: member tables become equal after leaves, crashes and restarts', 6, 40, async world => {
  const stable = world.machines.slice(0, 2);
  for (let round = 0; round < 12; round++) {
    const machine = world.machine(2 + Math.floor(world.random() * 4));
    if (!machine.agent) world.boot(machine);
    else if (world.random() < 0.4) {
      machine.agent.stop().then(() => machine.crash());
      // The crash may interrupt the leave message.
      await world.run(world.random() * 500);
      machine.crash();
    } else {
      machine.crash();
      await world.run(world.random() * 1500);
      world.boot(machine);
    }
    const flooding = stable[round % 2]?.agent;
    for (let i = 0; i < 20; i++) flooding?.describe({ version: `0.0.${round * 20 + i}` });
    await world.run(world.random() * 1200);
  }
  for (const machine of world.machines) if (!machine.agent) world.boot(machine);
  await world.run(3000);
  await world.settleDown(60_000);
  const records = world.machines.flatMap(({ agent }) => agent?.records() ?? []);
  assert.ok(
    records.every(({ state }) => state === 'alive'),
    'every member is alive in every table',
  );
});
