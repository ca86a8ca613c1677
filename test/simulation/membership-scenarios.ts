// Scenarios about membership: lossy links, stalls, changed addresses and forged records. Scenarios with a hundred nodes are in
// swarm-scenarios.ts.
import assert from 'node:assert/strict';
import type { Accusation, CarriedRecord } from '../../src/membership/member.ts';
import type { Rejection } from '../../src/membership/messages.ts';
import {
  clusterIdOf,
  followerOf,
  formed,
  inCluster,
  inWorld,
  leaderOf,
  untilAnotherLeads,
  writeThrough,
} from './acts.ts';
import { scenario } from './scenario.ts';
import { sealOf } from './seal.ts';
import type { World } from './world.ts';

function reportedEvents(world: World, event: string, sinceMs = 0): World['events'] {
  return world.events.filter(each => each.event === event && each.nowMs >= sinceMs);
}

function assertNoFailures(world: World, sinceMs: number): void {
  assert.deepEqual(
    reportedEvents(world, 'member.failed', sinceMs).map(
      ({ on, member, nowMs }) => `${on} declared ${member} dead at ${nowMs}`,
    ),
    [],
    'I19: no healthy node is declared dead',
  );
}

inCluster('S17: a node that loses 80 % of its packets is degraded, not dead', 8, 15, async (world, seed) => {
  await world.run(5000);
  const sick = world.machine(seed % 8);
  const sinceMs = world.timeline.nowMs;
  const others = world.others(sick);
  for (const { id } of others) world.network.lossy(id, sick.id, 0.8);
  const degraded = () => others.every(({ agent }) => agent?.record(sick.id)?.state === 'degraded');
  await world.runUntil(degraded, 30_000, 'all others mark it degraded');
  await world.run(90_000 - (world.timeline.nowMs - sinceMs));
  assertNoFailures(world, sinceMs);
  const turns = reportedEvents(world, 'member.degraded').filter(({ member }) => member === sick.name);
  for (const { name } of others) {
    const own = turns.filter(({ on }) => on === name);
    assert.ok(own.length <= 2, `${name} marked it degraded ${own.length} times`);
  }
  world.network.healAll();
  await world.settleDown(120_000);
  const well = () => world.machines.every(({ agent }) => agent?.record(sick.id)?.state === 'alive');
  await world.runUntil(well, 180_000, 'it is healthy again in every table');
});

inCluster('S54d: nodes behind a failed switch are declared dead together', 12, 15, async world => {
  await world.run(20_000);
  const sinceMs = world.timeline.nowMs;
  const [behind, others] = [world.machines.slice(0, 5), world.machines.slice(5)];
  for (const { id } of behind) for (const other of others) world.network.cut(id, other.id);
  const dead = () =>
    others.every(({ agent }) => behind.every(({ id }) => agent?.record(id)?.state === 'dead'));
  await world.runUntil(dead, 15_000, 'all others declare the five dead');
  await world.run(5000);
  const names = behind.map(({ name }) => name).sort();
  for (const { name } of others) {
    const verdicts = reportedEvents(world, 'members.failed-together', sinceMs)
      .filter(({ on }) => on === name)
      .map(({ fields }) => String(fields.members).split(' '));
    assert.equal(verdicts.length, 1, `${name} reports one failure, not five`);
    const [together = []] = verdicts;
    assert.ok(together.length >= 3, `${name} reports only ${together} as failed together`);
    for (const each of together) assert.ok(names.includes(each), 'no other node is reported');
  }
  world.network.healAll();
  await world.settleDown(60_000);
});

inCluster('S17b: a loss of 20 % of the packets has no effect', 5, 15, async (world, seed) => {
  const sinceMs = world.timeline.nowMs;
  const [a, b] = [world.machine(seed % 5), world.machine((seed + 1) % 5)];
  world.network.lossy(a.id, b.id, 0.2);
  world.network.lossy(b.id, a.id, 0.2);
  await world.run(60_000);
  for (const other of world.others(a)) world.network.lossy(other.id, a.id, 0.2);
  await world.run(60_000);
  assertNoFailures(world, sinceMs);
  assert.equal(reportedEvents(world, 'member.degraded', sinceMs).length, 0);
  world.network.healAll();
  await world.settleDown();
});

inCluster('S17c: a connection that is stuck in TCP retransmission is replaced', 5, 15, async world => {
  await world.run(5000);
  const sinceMs = world.timeline.nowMs;
  const follower = followerOf(world);
  world.network.stall(leaderOf(world).id, follower.id, 100_000);
  await world.runUntil(() => !world.agreed(), 5000, 'the follower loses the leader');
  await world.runUntil(() => world.agreed(), 20_000, 'the follower hears from the leader again');
  assertNoFailures(world, sinceMs);
  await world.settleDown();
});

inCluster(
  'S17d: after a gap, nobody waits for TCP to retransmit, even on links that were lossy',
  5,
  30,
  async (world, seed) => {
    const { network, machines } = world;
    const hit = seed % 3 === 0 ? machines : [world.machine(seed % 5)];
    const links = hit.flatMap(one =>
      world.others(one).flatMap(other => [[one.id, other.id] as const, [other.id, one.id] as const]),
    );
    for (const [from, to] of links) network.lossy(from, to, seed % 2 === 0 ? 0.3 : 0);
    await world.run(15_000);
    for (const [from, to] of links) network.cutOneWay(from, to);
    const gapMs = 8000 + 1000 * (seed % 18);
    await world.run(gapMs);
    network.healAll();
    // TCP's next attempt can be as far away as its first one.
    for (const [from, to] of links) network.stall(from, to, gapMs);
    const leaders = () => new Set(machines.map(({ agent }) => agent?.leadership.leader));
    await world.runUntil(
      () => leaders().size === 1 && !leaders().has(''),
      3000,
      'all follow one leader again',
    );
    await world.settleDown(120_000);
  },
);

inCluster('S18: tables become equal although one link loses large messages', 4, 15, async world => {
  const sinceMs = world.timeline.nowMs;
  const [a, b] = [world.machine(0), world.machine(1)];
  const ends = [a.id, b.id];
  world.network.drops = (from, to, message) =>
    ends.includes(from) && ends.includes(to) && JSON.stringify(message).length > 1200;
  for (let i = 0; i < 5; i++) {
    a.agent?.describe({ tags: { round: `${i}`, padding: 'x'.repeat(250), more: 'y'.repeat(250) } });
    await world.run(3000);
  }
  assertNoFailures(world, sinceMs);
  await world.settleDown(60_000);
  assert.equal(b.agent?.record(a.id)?.tags.round, '4');
  world.network.healAll();
  await world.settleDown();
});

inCluster('S19: a path that becomes slow does not count as a failure', 5, 15, async (world, seed) => {
  await world.run(5000);
  const sinceMs = world.timeline.nowMs;
  const moved = world.machine(seed % 5);
  world.network.lateness = from => (from === moved.id ? 300 : 0);
  await world.run(60_000);
  assertNoFailures(world, sinceMs);
  const degraded = reportedEvents(world, 'member.degraded', sinceMs);
  assert.equal(degraded.length, 0, 'a slow path does not count as lossy');
  const rttMs = world.machine((seed + 1) % 5).agent?.contact(moved.id).rttMs ?? 0;
  assert.ok(rttMs > 250, `the measured round-trip time is only ${rttMs} ms`);
  await world.settleDown();
});

inWorld('S20: the protocol does not depend on wall clocks', 4, 10, async world => {
  world.machine(1).wallOffsetMs = 3_600_000;
  world.machine(2).wallOffsetMs = -3_600_000;
  world.bootAll();
  await world.runUntil(() => world.agreed() && world.leader() !== undefined, 20_000, 'a cluster');
  await world.run(10_000);
  const [term, sinceMs] = [leaderOf(world).term, world.timeline.nowMs];
  world.machine(1).wallOffsetMs = -3_600_000;
  world.machine(3).wallOffsetMs = 3_600_000;
  await world.run(30_000);
  assertNoFailures(world, sinceMs);
  assert.equal(leaderOf(world).term, term, 'there is no election');
  await writeThrough(world, 'meanwhile');
  await world.settleDown();
});

inCluster('S21: a machine that wakes up does not suspect the others', 4, 10, async (world, seed) => {
  const sleeper = world.machine(seed % 4);
  world.freeze(sleeper, 600_000);
  await world.run(600_000);
  const wokenMs = world.timeline.nowMs;
  await world.run(20_000);
  for (const { on, member } of reportedEvents(world, 'member.suspected', wokenMs))
    assert.notEqual(on, sleeper.name, `it suspects ${member} because of its own sleep`);
  assertNoFailures(world, wokenMs);
  await world.settleDown(60_000);
});

scenario('S22: a process that stalls for four seconds is not declared dead', 40, async seed => {
  const world = await formed({ seed, nodes: 3 + (seed % 4) });
  await world.run(3000);
  const sinceMs = world.timeline.nowMs;
  for (const durationMs of [4000, 3000]) {
    const victim = world.machine(Math.floor(world.random() * world.machines.length));
    await world.run(world.random() * 3000);
    world.freeze(victim, durationMs);
    await world.run(durationMs + 8000);
  }
  assertNoFailures(world, sinceMs);
  await world.settleDown();
  return world;
});

inCluster('S43: a cluster continues after all nodes have got new addresses', 4, 20, async world => {
  const clusterId = clusterIdOf(world.machine(0));
  for (const machine of world.machines) machine.crash();
  await world.run(1000);
  for (const [i, machine] of world.machines.entries()) machine.address = `100.65.0.${i + 1}:7443`;
  for (const machine of world.machines) {
    machine.peers = world.others(machine).map(({ address }) => address);
    world.boot(machine);
    await world.run(world.random() * 1000);
  }
  const known = () =>
    world.machines.every(({ agent }) =>
      world.machines.every(({ id, address }) => agent?.record(id)?.address === address),
    );
  await world.runUntil(known, 5000, 'all nodes know the new addresses');
  await world.settleDown();
  for (const machine of world.machines) {
    assert.equal(clusterIdOf(machine), clusterId);
    assert.equal(Object.keys(machine.agent?.state.nodes ?? {}).length, 4, 'there is no new member');
  }
});

inCluster('S43b: a node with a new address is soon recognised', 5, 30, async (world, seed) => {
  const mover = world.machine(seed % 5);
  world.network.power(mover.address, false);
  mover.crash();
  await world.run(world.random() * 6000);
  mover.address = '100.65.0.9:7443';
  mover.peers = [];
  world.boot(mover);
  const known = () =>
    world.machines.every(({ agent }) => {
      const record = agent?.record(mover.id);
      return record?.address === mover.address && record.state === 'alive';
    });
  await world.runUntil(known, 2000, 'all nodes see it at its new address');
  await world.settleDown();
});

inCluster('S44: a node is not mistaken for the next owner of its address', 5, 20, async (world, seed) => {
  const [mover, successor] = [world.machine(3), world.machine(4)];
  const former = mover.address;
  for (const machine of [mover, successor]) machine.crash();
  await world.run(3000 * world.random());
  mover.address = '100.65.0.1:7443';
  successor.address = former;
  if (seed % 2 === 0) successor.key = 'the key of another cluster';
  for (const machine of [successor, mover]) {
    machine.peers = [world.machine(0).address];
    world.boot(machine);
  }
  const right = () =>
    world.machines.slice(0, 4).every(({ agent }) => agent?.record(mover.id)?.address === mover.address);
  await world.runUntil(right, 5000, 'the moved node is known at its new address');
  await world.run(10_000);
  for (const { agent } of world.machines.slice(0, 4)) {
    assert.equal(agent?.record(mover.id)?.state, 'alive');
    const state = agent?.record(successor.id)?.state;
    assert.equal(
      state,
      seed % 2 === 0 ? 'dead' : 'alive',
      'the node at the old address is not mistaken for the moved node',
    );
  }
  if (seed % 2 === 0) successor.crash();
  else await world.settleDown();
});

inCluster('S45: other nodes replace their streams to a restarted machine', 5, 30, async (world, seed) => {
  const victim = world.machine(seed % 5);
  world.network.power(victim.address, false);
  victim.crash();
  await world.run(world.random() * 1500);
  world.network.power(victim.address, true);
  victim.peers = [];
  world.boot(victim);
  const back = () =>
    world.machines.every(({ agent }) => {
      const record = agent?.record(victim.id);
      return record?.epoch === victim.epoch && record.state === 'alive';
    });
  await world.runUntil(back, 5000, 'all nodes see its new boot');
  await world.settleDown();
});

inCluster('S56: forged, invalid and outdated records change no table', 4, 20, async world => {
  const [victim, honest] = [world.machine(1), world.machine(2)];
  const liarId = 'f'.repeat(32);
  const old = honest.agent?.record(victim.id);
  assert.ok(old);
  victim.agent?.describe({ tags: { site: 'here' } });
  await world.run(1000);
  const now = honest.agent?.record(victim.id);
  assert.ok(now);
  const lie = (change: object) => {
    const body = JSON.stringify({
      ...JSON.parse(now.signed.body),
      incarnation: now.incarnation + 1,
      ...change,
    });
    return { ...now.signed, body };
  };
  const signed = (body: string) => ({ body, publicKey: liarId, signature: sealOf(liarId).sign(body) });
  const own = (change: object) => signed(lie({ id: liarId, ...change }).body);
  const accusation: Accusation = {
    observer: honest.id,
    evidence: 'gone',
    publicKey: honest.id,
    signature: 'forged',
  };
  const claims = [
    lie({ state: 'left' }),
    lie({ incarnation: Number.MAX_SAFE_INTEGER }),
    signed(lie({}).body),
    own({ incarnation: Number.MAX_SAFE_INTEGER }),
    own({ tags: { big: 'x'.repeat(9000) } }),
    { body: 'no record', publicKey: liarId, signature: '' },
    old.signed,
  ];
  const lies: CarriedRecord[] = claims.map(each => ({ signed: each, accusations: [] }));
  lies.push({ signed: now.signed, accusations: [accusation] });
  // A node with the cluster key sends all these records to every machine, several times.
  const liar = world.network.transport(liarId, world.machine(0).key);
  await liar.open({ epoch: 1, boot: 'l', name: 'liar', address: '100.64.9.9:7443' }, () => {});
  const digest = honest.agent?.membership.digest;
  const sinceMs = world.timeline.nowMs;
  for (const machine of world.machines) liar.dial(machine.address);
  await world.run(500);
  for (let round = 0; round < 5; round++) {
    for (const machine of world.machines)
      for (const record of lies)
        liar.send(machine.id, {
          layer: 'membership',
          message: { kind: 'records', records: [record], buckets: [] },
        });
    await world.run(500);
  }
  assert.equal(honest.agent?.membership.digest, digest, 'no table has changed');
  assertNoFailures(world, sinceMs);
  for (const machine of world.machines) {
    assert.equal(machine.agent?.record(victim.id)?.tags.site, 'here');
    const { rejected } = machine.agent?.membership.counters ?? {};
    const reasons: Rejection[] = ['bad-signature', 'absurd', 'wrong-key', 'oversized', 'malformed'];
    if (machine !== victim) reasons.push('forged-accusation');
    for (const reason of reasons)
      assert.ok((rejected?.get(reason) ?? 0) >= 5, `${machine.name} has counted ${reason} records`);
  }
  assert.ok(
    reportedEvents(world, 'member.message-rejected').length > 0,
    'an event reports the rejected records',
  );
  liar.crash();
  await world.settleDown();
});

inCluster('S57: elections do not depend on member states', 4, 20, async world => {
  await world.run(2000);
  const leader = leaderOf(world);
  const { term } = leader;
  world.network.drops = (from, _to, message) => from === leader.id && message.layer === 'membership';
  world.network.shut.add(leader.id);
  const dead = () => world.others(leader).every(({ agent }) => agent?.record(leader.id)?.state === 'dead');
  await world.runUntil(dead, 60_000, 'the others declare it dead');
  await world.run(3000);
  assert.equal(world.leader(), leader, 'it leads as long as a majority follows it');
  assert.equal(leader.term, term);
  await writeThrough(world, 'led by the dead');
  world.network.healAll();
  await world.settleDown(60_000);
  const sinceMs = world.timeline.nowMs;
  const mute = leaderOf(world);
  world.network.drops = (from, _to, message) => from === mute.id && message.layer === 'election';
  await untilAnotherLeads(world, mute, 10_000, 'another node leads although all see the previous one alive');
  await world.run(3000);
  assertNoFailures(world, sinceMs);
  world.network.healAll();
  await world.settleDown(60_000);
});
