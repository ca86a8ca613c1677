// Scenarios about growing clusters and changing voters, in some cases over slow or broken links.
import assert from 'node:assert/strict';
import { bytesInFlightMax, snapshotEntries, trailingEntries } from '../../src/election/limits.ts';
import {
  allAdmitted,
  allHold,
  clusterIdOf,
  decideThrough,
  followerOf,
  formedBy,
  haveVoters,
  holds,
  inCluster,
  inWorld,
  leaderOf,
  settled,
  tryWrite,
  voteByFive,
  write,
  writeMany,
  writeThrough,
} from './acts.ts';

inCluster('S15: no write is lost when messages arrive late and out of order', 3, 40, async world => {
  const acknowledged: string[] = [];
  for (let round = 0; round < 10; round++) {
    world.network.lateness = () => world.random() * 2000;
    const leader = world.leader();
    for (let n = 0; leader && n < 3; n++) tryWrite(leader, `write-${round}-${n}`, acknowledged);
    void leader?.agent?.consensus.handOver(world.machine(round % 3).id);
    await world.run(2500);
    // Stop the delays for a while, so that a leader is elected before the next round.
    world.network.lateness = () => 0;
    await world.run(3000);
  }
  await world.settleDown();
  assert.ok(acknowledged.length > 0, 'some writes were acknowledged');
  await allHold(world, acknowledged);
});

inCluster('S16: late votes do not count in a later term', 5, 60, async world => {
  await voteByFive(world);
  world.network.lateness = (_from, _to, { message }) =>
    message.kind === 'vote-reply' && world.random() < 0.6 ? world.random() * 3000 : 0;
  for (let round = 0; round < 6; round++) {
    await world.runUntil(() => world.leader() !== undefined, 60_000, 'a leader is elected');
    const victim = leaderOf(world);
    victim.crash();
    await world.run(1000 + world.random() * 4000);
    world.boot(victim);
    await world.run(world.random() * 1000);
  }
  world.network.lateness = () => 0;
  await writeThrough(world, 'after-the-late-votes');
  await world.settleDown();
  await allHold(world, ['after-the-late-votes']);
});

inWorld('S34: a cluster grows while leaders crash between the steps', 6, 20, async world => {
  const acknowledged: string[] = [];
  let written = 0;
  let crashes = 0;
  const known = new Map<string, string>();
  const step = async (durationMs: number) => {
    for (const untilMs = world.timeline.nowMs + durationMs; world.timeline.nowMs < untilMs;) {
      await world.run(5);
      const leader = world.leader();
      if (!leader?.agent) continue;
      if (written % 7 === 0) tryWrite(leader, `write-${written}`, acknowledged);
      written += 1;
      // Whenever the configuration changes, the leader may crash before the next step.
      const { voters, outgoing, learners } = leader.agent.configuration;
      const now = [voters, outgoing, learners].map(ids => ids.toSorted().join()).join(' ');
      const moved = known.has(leader.id) && known.get(leader.id) !== now;
      known.set(leader.id, now);
      if (!moved || (crashes > 0 && world.random() < 0.5)) continue;
      crashes += 1;
      await world.run(world.random() * 15);
      leader.crash();
      await world.run(100 + world.random() * 600);
      world.boot(leader);
    }
  };
  for (const [i, machine] of world.machines.entries()) {
    world.boot(machine);
    await step(i === 0 ? 12_000 : 4000);
    if (i === 2) await decideThrough(world, { kind: 'want-voters', count: 5 });
  }
  const five = () => {
    const leader = world.leader();
    return leader !== undefined && haveVoters([leader], 5);
  };
  await world.runUntil(five, 90_000, 'five voters');
  assert.ok(crashes > 0, 'leaders crashed during changes');
  await world.settleDown();
  assert.equal(new Set(world.machines.map(clusterIdOf)).size, 1, 'there is one cluster');
  await allHold(world, acknowledged);
});

inCluster('S36: of two nodes, only the voter can continue alone', 2, 40, async world => {
  const voter = leaderOf(world);
  const [other] = world.others(voter);
  assert.ok(other);
  const clusterId = clusterIdOf(voter);
  world.network.cut(voter.id, other.id);
  await world.run(60_000);
  assert.equal(await settled(world, write(voter, 'by-the-voter')), undefined);
  assert.equal(await settled(world, write(other, 'by-the-other')), 'not-leader');
  assert.equal(clusterIdOf(other), clusterId, 'it waits for its cluster');
  world.network.healAll();
  await allHold(world, ['by-the-voter']);
  await world.settleDown();
  voter.crash();
  await world.run(60_000);
  assert.equal(await settled(world, write(other, 'alone')), 'not-leader');
  world.boot(voter);
  await writeThrough(world, 'together-again');
  await world.settleDown();
});

inCluster('S38: an unreachable node becomes a voter only once it returns', 4, 30, async world => {
  const { voters: before } = leaderOf(world);
  const away = world.machines.find(({ id }) => !before.includes(id));
  assert.ok(away, 'one node does not vote');
  world.isolate(away);
  await world.run(5000);
  await decideThrough(world, { kind: 'override-voter', node: away.id, override: 'always' });
  for (let n = 0; n < 10; n++) {
    await writeThrough(world, `meanwhile-${n}`);
    await world.run(3000);
    const { voters, outgoing } = leaderOf(world).agent?.configuration ?? { voters: [], outgoing: [] };
    assert.deepEqual([voters.toSorted(), outgoing], [before.toSorted(), []], 'the voters stay the same');
  }
  world.network.healAll();
  const votes = () => world.leader()?.voters.includes(away.id) === true;
  await world.runUntil(votes, 90_000, 'the node votes');
  await allHold(world, ['meanwhile-9']);
  await world.settleDown();
});

inWorld('S40: nodes that join at the same time are admitted only once', 5, 40, async world => {
  const old = world.machines.slice(0, 3);
  const [one, two] = world.machines.slice(3);
  assert.ok(one && two);
  await formedBy(world, old);
  one.peers = [world.machine(0).address];
  two.peers = [world.machine(1).address];
  world.boot(one);
  world.boot(two);
  await world.run(world.random() * 300);
  one.crash();
  await world.run(world.random() * 300);
  world.boot(one);
  await world.runUntil(() => allAdmitted(world), 20_000, 'both are admitted');
  await world.settleDown();
  for (const { name, disk } of old) {
    const admitted = disk.saved.entries.flatMap(({ payload }) =>
      payload.kind === 'command' && payload.command.kind === 'admit' ? [payload.command.node] : [],
    );
    assert.equal(new Set(admitted).size, admitted.length, `on ${name} no node was admitted twice`);
  }
});

inCluster('S41: the next leader completes a change of voters', 6, 60, async world => {
  await world.run(10_000);
  const leader = leaderOf(world);
  const sinceIndex = leader.agent?.consensus.logIndexes.applied ?? 0;
  const decided = () => {
    const joint = leader.disk.saved.entries.findLast(
      ({ payload }) => payload.kind === 'configuration' && payload.configuration.outgoing.length > 0,
    );
    const index = joint?.index ?? 0;
    return index > sinceIndex && leader.agent?.consensus.logIndexes.applied === index;
  };
  void leader.agent?.consensus.decide({ kind: 'want-voters', count: 5 });
  await world.runUntil(decided, 20_000, 'the joint configuration is committed');
  leader.crash();
  const five = () => {
    const next = world.leader();
    return next !== undefined && next !== leader && haveVoters([next], 5);
  };
  await world.runUntil(five, 20_000, 'another leader completes the change');
  await writeThrough(world, 'by-five');
  world.boot(leader);
  await allHold(world, ['by-five']);
  await world.settleDown();
});

inCluster('S47: a voter gets a large snapshot over a slow link', 3, 2, async world => {
  await world.run(1000);
  const leader = leaderOf(world);
  const { term } = leader;
  const away = followerOf(world);
  away.crash();
  await writeMany(world, leader, trailingEntries + snapshotEntries);
  const sealed = 'x'.repeat(480_000);
  for (let n = 0; n < 10; n++) await decideThrough(world, { kind: 'secret', name: `number-${n}`, sealed });
  await writeMany(world, leader, snapshotEntries);
  await world.run(1000);
  const bytes = leader.disk.saved.snapshot?.text.length ?? 0;
  assert.ok(bytes > 4 * 1024 * 1024, `the snapshot has ${bytes} bytes`);
  assert.ok(leader.disk.saved.base.index > away.disk.saved.entries.length, 'it needs the snapshot');
  for (const other of world.others(away)) world.network.narrow(away.id, other.id, 100_000);
  const sinceMs = world.timeline.nowMs;
  world.boot(away);
  await writeThrough(world, 'meanwhile');
  await world.runUntil(() => holds(away, 'meanwhile'), 300_000, 'it has every entry');
  assert.ok(world.timeline.nowMs - sinceMs > 40_000, 'the transfer took as long as the link requires');
  assert.equal(leader.term, term, 'the leader has stayed');
  await world.settleDown();
});

inCluster('S47b: a voter catches up over a slow link, and the leader stays', 3, 5, async world => {
  await world.run(1000);
  const leader = leaderOf(world);
  const { term } = leader;
  const [slow, third] = world.others(leader);
  assert.ok(slow && third);
  slow.crash();
  const sealed = 'x'.repeat(50_000);
  for (let n = 0; n < 60; n++) await decideThrough(world, { kind: 'secret', name: `number-${n}`, sealed });
  for (const other of world.others(slow)) world.network.narrow(slow.id, other.id, 100_000);
  world.boot(slow);
  await world.run(3000);
  third.crash();
  // Do not wait for the answer. The agent reports an unknown outcome long before this write is committed.
  void write(leader, 'with-the-slow-one');
  const isHeld = () => holds(leader, 'with-the-slow-one');
  await world.runUntil(isHeld, 60_000, 'the slow voter acknowledges it in the end');
  assert.equal(leader.term, term, 'the leader has stayed');
  const accused = world.events.filter(
    ({ event, on, message }) =>
      on === leader.name && event === 'member.failed' && message.includes(slow.name),
  );
  assert.equal(accused.length, 1, 'the leader reported only the real crash as a failure');
  const { backlogBytesMax } = world.network;
  assert.ok(backlogBytesMax < 3 * bytesInFlightMax, 'I20: the link never has a backlog of seconds');
  world.boot(third);
  await world.settleDown();
});
