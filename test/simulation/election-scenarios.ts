// Scenarios about elections and replication.
import assert from 'node:assert/strict';
import { replaceVoterAfterMs, snapshotEntries, trailingEntries } from '../../src/election/limits.ts';
import {
  allHold,
  clusterIdOf,
  followerOf,
  formedBy,
  haveVoters,
  holds,
  inCluster,
  inWorld,
  leaderOf,
  settled,
  tryWrite,
  untilAnotherLeads,
  voteByFive,
  write,
  writeMany,
  writeThrough,
} from './acts.ts';

inCluster('S1: three new nodes elect one leader in a single term', 3, 1000, async world => {
  await world.run(10_000);
  for (const { term } of world.machines) assert.equal(term, 1, 'one term is enough on a quiet network');
});

inCluster('S3: a new leader soon replaces one that is killed', 3, 60, async world => {
  const former = leaderOf(world);
  former.crash();
  // This is much shorter than the election timeout. The followers campaign early, because their streams to the leader were reset.
  await untilAnotherLeads(world, former, 700);
  await writeThrough(world, 'after-the-kill');
  const failed = () =>
    world.machines.every(({ agent }) => !agent || agent.record(former.id)?.state === 'dead');
  await world.runUntil(failed, 5000, 'both survivors declare the killed node dead');
  world.boot(former);
  await allHold(world, ['after-the-kill']);
  await world.settleDown();
});

inCluster('S3b: resets of single streams to the leader do not depose it', 3, 60, async world => {
  await world.run(2000);
  const leader = leaderOf(world);
  const { term } = leader;
  for (let round = 0; round < 20; round++) {
    const victim = world.others(leader)[round % 2];
    if (victim) world.network.reset(leader.id, victim.id);
    await world.run(1000 + world.random() * 2000);
    assert.equal(world.leader(), leader, 'the leader stays');
  }
  for (const machine of world.machines) assert.equal(machine.term, term, 'the term is the same');
  await writeThrough(world, 'after-the-resets');
  await world.settleDown();
});

inCluster('S6: a stopping leader transfers its leadership and loses no write', 3, 60, async world => {
  const former = leaderOf(world);
  const term = former.term ?? 0;
  const written = ['first', 'second', 'third'].map(async name =>
    (await write(former, name)) === undefined ? name : '',
  );
  const stopped = former.agent?.stop();
  await untilAnotherLeads(world, former, 100, 'another node leads at once');
  assert.equal(leaderOf(world).term, term + 1, 'it leads in the next term');
  await writeThrough(world, 'under-the-next');
  await world.run(1000);
  await stopped;
  former.crash();
  world.boot(former);
  const acknowledged = (await Promise.all(written)).filter(name => name !== '');
  await allHold(world, [...acknowledged, 'under-the-next']);
  await world.settleDown();
});

inCluster('S7: the target of a leadership transfer crashes during the transfer', 3, 60, async world => {
  const former = leaderOf(world);
  const target = followerOf(world);
  const answer = former.agent?.consensus.handOver(target.id);
  await world.run(world.random() * 15);
  target.crash();
  await writeThrough(world, 'after-the-transfer');
  await world.run(2000);
  const refused = await answer;
  assert.ok(refused === undefined || refused === 'target-silent', `the answer was ${refused}`);
  world.boot(target);
  await allHold(world, ['after-the-transfer']);
  await world.settleDown();
});

inCluster('S4: no write is lost when leaders crash and links are cut', 3, 100, async world => {
  const acknowledged: string[] = [];
  for (let round = 0; round < 12; round++) {
    const leader = world.leader();
    for (let i = 0; leader && i < 4; i++) tryWrite(leader, `write-${round}-${i}`, acknowledged);
    // Append, fsync, send, acknowledgement and apply happen within a few milliseconds. Stop at a random moment between them.
    await world.run(world.random() * 25);
    const victim = world.random() < 0.7 ? leader : world.machine(Math.floor(world.random() * 3));
    const cut = world.random() < 0.4;
    if (cut && victim) world.isolate(victim);
    if (!cut && victim?.agent) victim.crash();
    await world.run(world.random() * 4000);
    world.network.healAll();
    if (victim && !victim.agent) world.boot(victim);
    await world.run(world.random() * 2500);
  }
  await world.settleDown(60_000);
  assert.ok(acknowledged.length > 0, 'some writes were acknowledged');
  await allHold(world, acknowledged);
});

inCluster('S2: the leader of five voters is replaced within three seconds', 7, 40, async world => {
  await voteByFive(world);
  const former = leaderOf(world);
  former.crash();
  await untilAnotherLeads(world, former, 3000);
  await writeThrough(world, 'by-four-of-five');
  world.boot(former);
  await world.settleDown();
});

inCluster('S5: a leader that was frozen answers neither reads nor writes', 3, 40, async world => {
  const former = leaderOf(world);
  world.freeze(former, 5000);
  await untilAnotherLeads(world, former, 4500);
  await world.runUntil(() => former.backlog === undefined, 6000, 'the process continues');
  const [claim, late] = [former.agent?.consensus.readIndex(), write(former, 'late')];
  assert.notEqual((await settled(world, claim))?.refused, undefined, 'the read is not confirmed');
  assert.notEqual(await settled(world, late), undefined, 'the write is not committed');
  await writeThrough(world, 'after-the-pause');
  await allHold(world, ['after-the-pause']);
  await world.settleDown();
});

inCluster('S69: election timeouts grow while leaders stall repeatedly', 3, 20, async world => {
  const standStill = async (times: number) => {
    for (let time = 0; time < times; time++) {
      await world.runUntil(() => world.leader() !== undefined, 15_000, 'a leader');
      world.freeze(leaderOf(world), 2000 + world.random() * 800);
      await world.run(5000);
    }
  };
  await standStill(20);
  await world.runUntil(() => world.leader() !== undefined, 15_000, 'a leader');
  const { term } = leaderOf(world);
  await standStill(10);
  assert.equal(leaderOf(world).term, term, 'no other node was elected');
  await writeThrough(world, 'in-the-end');
  await world.settleDown();
});

inCluster('S9: a leader that cannot receive steps down', 3, 30, async world => {
  const former = leaderOf(world);
  for (const other of world.others(former)) world.network.cutOneWay(other.id, former.id);
  await world.runUntil(() => !former.leads, 3000, 'check-quorum: the leader steps down');
  await writeThrough(world, 'without-the-deaf');
  world.network.healAll();
  await allHold(world, ['without-the-deaf']);
  await world.settleDown(60_000);
});

inCluster('S10: a voter that cannot receive does not depose the leader', 3, 30, async world => {
  const leader = leaderOf(world);
  const term = leader.term;
  const deaf = followerOf(world);
  for (const other of world.others(deaf)) world.network.cutOneWay(other.id, deaf.id);
  await world.run(30_000);
  assert.equal(world.leader(), leader, 'the leader stays');
  assert.equal(leader.term, term, 'the term is the same');
  await writeThrough(world, 'meanwhile');
  world.network.healAll();
  await allHold(world, ['meanwhile']);
  await world.settleDown(60_000);
  assert.equal(leader.term, term, 'the term is the same after the voter can receive again');
});

inCluster('S11: elections end although two of three voters cannot reach each other', 3, 40, async world => {
  world.network.cut(leaderOf(world).id, followerOf(world).id);
  await world.run(20_000);
  const latestTerm = () => Math.max(...world.machines.map(({ term = 0 }) => term));
  const before = latestTerm();
  await world.run(30_000);
  assert.equal(latestTerm(), before, 'there are no more elections');
  await writeThrough(world, 'through-the-middle');
  world.network.healAll();
  await allHold(world, ['through-the-middle']);
  await world.settleDown(60_000);
});

inCluster('S12: there is a leader soon after links have flapped for a minute', 5, 15, async world => {
  for (let round = 0; round < 200; round++) {
    world.network.healAll();
    for (const a of world.machines)
      for (const b of world.machines) if (a.id < b.id && world.random() < 0.4) world.network.cut(a.id, b.id);
    await world.run(300);
  }
  world.network.healAll();
  await world.runUntil(() => world.leader() !== undefined, 10_000, 'a leader is elected');
  await writeThrough(world, 'after-the-flaps');
  await allHold(world, ['after-the-flaps']);
  await world.settleDown(60_000);
});

inCluster('S23: a follower with a slow disk does not block writes', 3, 20, async world => {
  const leader = leaderOf(world);
  const term = leader.term;
  const slow = followerOf(world);
  slow.disk.fsyncMsMax = 2000;
  for (let n = 0; n < 20; n++) await writeThrough(world, `write-${n}`);
  await world.run(10_000);
  assert.equal(world.leader(), leader, 'the leader stays');
  assert.equal(leader.term, term, 'the term is the same');
  slow.disk.fsyncMsMax = 3;
  await allHold(world, ['write-19']);
  await world.settleDown();
});

inCluster('S24: a leader with a hanging disk is replaced, and no write is lost', 3, 30, async world => {
  const former = leaderOf(world);
  former.disk.fsyncMsMax = 60_000;
  const hung = write(former, 'on-the-hung-disk');
  await untilAnotherLeads(world, former, 5000);
  await writeThrough(world, 'meanwhile');
  await world.run(30_000);
  former.disk.fsyncMsMax = 3;
  await world.run(70_000);
  const names =
    (await settled(world, hung)) === undefined ? ['meanwhile', 'on-the-hung-disk'] : ['meanwhile'];
  await allHold(world, names);
  await world.settleDown(60_000);
});

inCluster('S8: a leader without a majority commits no writes and confirms no reads', 3, 40, async world => {
  const former = leaderOf(world);
  world.isolate(former);
  const lost = write(former, 'lost');
  const claim = former.agent?.consensus.readIndex();
  await untilAnotherLeads(world, former, 5000, 'the majority elects another leader');
  await writeThrough(world, 'kept');
  await world.run(5000);
  assert.notEqual(await lost, undefined, 'a write in the minority is refused');
  assert.notEqual((await claim)?.refused, undefined, 'a read in the minority is refused');
  assert.ok(!former.leads, 'check-quorum: the old leader has stepped down');
  assert.ok(!holds(former, 'kept'), 'the minority does not have the later write');
  world.network.healAll();
  await allHold(world, ['kept']);
  await world.settleDown(60_000);
});

inCluster('S13: a voter that returns after an hour does not depose the leader', 4, 2, async world => {
  world.isolate(followerOf(world));
  await world.run(3_600_000);
  await writeThrough(world, 'meanwhile');
  const { id, term } = leaderOf(world);
  world.network.healAll();
  await allHold(world, ['meanwhile']);
  await world.settleDown(60_000);
  const after = leaderOf(world);
  assert.deepEqual(
    [after.id, after.term],
    [id, term],
    'the returning voter changes neither the leader nor the term',
  );
});

inWorld('S14: duplicated and reordered messages do no harm', 3, 40, async world => {
  world.network.copies = 3;
  world.network.lateness = () => world.random() * 60;
  await formedBy(world, world.machines);
  const names: string[] = [];
  for (let round = 0; round < 4; round++) {
    const name = `round-${round}`;
    await writeThrough(world, name);
    names.push(name);
    const leader = world.leader();
    if (!leader) continue;
    leader.crash();
    await world.run(500 + world.random() * 2500);
    world.boot(leader);
    await world.run(world.random() * 2000);
  }
  await allHold(world, names);
  world.network.copies = 1;
  world.network.lateness = () => 0;
  await world.settleDown();
});

inCluster('S37: a learner replaces a lost voter after six minutes', 5, 20, async world => {
  await world.run(10_000);
  const leader = leaderOf(world);
  const victim = followerOf(world);
  victim.crash();
  const sinceMs = world.timeline.nowMs;
  const replaced = () => {
    assert.equal(leader.voters.length, 3, 'there are always three voters');
    return !leader.voters.includes(victim.id);
  };
  await world.runUntil(replaced, replaceVoterAfterMs + 30_000, 'a learner has replaced it');
  const tookMs = world.timeline.nowMs - sinceMs;
  assert.ok(tookMs >= replaceVoterAfterMs, 'a voter that reboots is not replaced');
  await writeThrough(world, 'with-the-learner');
  world.boot(victim);
  await allHold(world, ['with-the-learner']);
  await world.settleDown();
  assert.ok(
    !leader.voters.includes(victim.id),
    'the lost voter does not become a voter again when it returns',
  );
});

inCluster('S39: the leader is demoted, and a learner becomes a voter', 5, 20, async world => {
  await world.run(10_000);
  for (const round of ['first', 'second']) {
    const former = leaderOf(world);
    const override = { kind: 'override-voter', node: former.id, override: 'never' } as const;
    assert.equal(await settled(world, former.agent?.consensus.decide(override)), undefined);
    const done = () => {
      const leader = world.leader();
      if (!leader || leader === former) return false;
      return haveVoters([leader], 3) && !leader.voters.includes(former.id);
    };
    await world.runUntil(done, 20_000, 'another node leads, and the demoted node is no longer a voter');
    await writeThrough(world, round);
  }
  await allHold(world, ['first', 'second']);
  await world.settleDown();
});

inCluster('S42: no write is lost when all nodes lose power', 3, 60, async (world, seed) => {
  const clusterId = clusterIdOf(world.machine(0));
  const epochs = world.machines.map(({ epoch }) => epoch);
  const acknowledged: string[] = [];
  for (let i = 0; i < 6; i++) {
    tryWrite(leaderOf(world), `write-${i}`, acknowledged);
    await world.run(world.random() * 12);
  }
  for (const machine of world.machines) machine.crash();
  await world.run(1000);
  const order = world.machines.toSorted(() => world.random() - 0.5);
  const returning = seed % 2 === 0 ? order : order.slice(0, 2);
  for (const machine of returning) {
    // Without configured peers, the node has to find the others through the member table on its disk.
    machine.peers = [];
    world.boot(machine);
    await world.run(world.random() * 3000);
  }
  await world.runUntil(() => world.agreed(), 5000, 'the cluster runs again within 5 s of the last start');
  await allHold(world, acknowledged);
  for (const machine of returning) {
    assert.equal(clusterIdOf(machine), clusterId, 'it is the same cluster');
    assert.ok(machine.epoch > (epochs[world.machines.indexOf(machine)] ?? 0), 'the boot epoch has risen');
    assert.equal(Object.keys(machine.agent?.state.nodes ?? {}).length, 3, 'the members are the same');
  }
  await world.settleDown();
});

inWorld('S46: a returning voter and a new node install a snapshot', 5, 6, async world => {
  const late = world.machine(4);
  await formedBy(world, world.others(late));
  const leader = leaderOf(world);
  const away = followerOf(world);
  away.crash();
  const secret = (name: string) =>
    leader.agent?.consensus.decide({ kind: 'secret', name, sealed: 'x'.repeat(6000) });
  for (let n = 0; n < 30; n++) await settled(world, secret(`of-some-size-${n}`));
  await writeMany(world, leader, trailingEntries + 2 * snapshotEntries);
  const { base } = leader.disk.saved;
  assert.ok(
    base.index > away.disk.saved.entries.length,
    'the leader no longer has the entries that the voter lacks',
  );
  world.boot(away);
  world.boot(late);
  await world.run(world.random() * 150);
  if (away.agent) away.crash();
  await writeMany(world, leader, snapshotEntries);
  if (!away.agent) world.boot(away);
  await writeThrough(world, 'after-the-snapshots');
  await allHold(world, ['after-the-snapshots']);
  await world.settleDown();
  for (const machine of [away, late])
    assert.ok(machine.disk.saved.base.index > 0, `${machine.name} has installed a snapshot`);
  for (const machine of world.machines) machine.crash();
  world.bootAll();
  await world.settleDown(60_000);
  await allHold(world, ['after-the-snapshots']);
  const known = world.machines.map(({ voters }) => voters.toSorted().join());
  assert.equal(new Set(known).size, 1, 'a snapshot also contains the voters');
});
