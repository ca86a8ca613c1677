// Scenarios about disks that fail, lose data, are restored to an older state, or are cloned.
import assert from 'node:assert/strict';
import {
  allHold,
  clusterIdOf,
  decideThrough,
  followerOf,
  formedBy,
  holds,
  inCluster,
  inWorld,
  leaderOf,
  settled,
  tryWrite,
  untilAnotherLeads,
  votersOf,
  write,
  writeThrough,
} from './acts.ts';
import type { Machine } from './machine.ts';
import type { World } from './world.ts';

inCluster('S26: an agent exits when a write to its log fails', 3, 40, async world => {
  const former = leaderOf(world);
  const acknowledged: string[] = [];
  tryWrite(former, 'before', acknowledged);
  await world.run(world.random() * 12);
  former.disk.fault = 'input/output error';
  tryWrite(former, 'into-the-fault', acknowledged);
  await world.runUntil(() => former.fatal !== undefined, 1000, 'the process exits');
  assert.match(String(former.fatal), /could not be written \(input\/output error\)/);
  assert.ok(!acknowledged.includes('into-the-fault'), 'the write was not acknowledged');
  await writeThrough(world, 'without-it');
  world.boot(former);
  await world.runUntil(() => former.fatal !== undefined, 1000, 'it does not start on a broken disk');
  former.disk.fault = undefined;
  world.boot(former);
  await allHold(world, [...acknowledged, 'without-it']);
  await world.settleDown();
});

inWorld('S27: no write is lost when nodes repeatedly lose power', 3, 120, async (world, seed) => {
  const every = 1 + (seed % 9);
  let [writes, crashes] = [0, 0];
  for (const machine of world.machines) {
    machine.disk.onWrite = () => {
      writes += 1;
      if (writes % every !== 0 || crashes >= 30) return;
      crashes += 1;
      world.timeline.after(world.random() * 3, () => {
        if (!machine.agent) return;
        machine.crash();
        world.timeline.after(200 + world.random() * 1500, () => {
          if (!machine.agent) world.boot(machine);
        });
      });
    };
  }
  world.bootAll();
  const acknowledged: string[] = [];
  for (let n = 0; crashes < 30 && n < 400; n++) {
    await world.run(250);
    const leader = world.leader();
    if (leader) tryWrite(leader, `write-${n}`, acknowledged);
  }
  assert.equal(crashes, 30, 'the planned number of power failures has happened');
  await world.run(3000);
  await world.settleDown(60_000);
  await writeThrough(world, 'after-all');
  await allHold(world, [...acknowledged, 'after-all']);
});

inWorld('S28: a voter with a damaged log does not start, and can be replaced', 4, 25, async world => {
  const replacement = world.machine(3);
  await formedBy(world, world.others(replacement));
  await writeThrough(world, 'before');
  // Do not damage the leader's log. The writes in this scenario assign roles to the leader, so removing the leader would remove them
  // too.
  const damaged = followerOf(world);
  damaged.crash();
  damaged.disk.fault = 'checksum mismatch';
  world.boot(damaged);
  await world.runUntil(() => damaged.fatal !== undefined, 1000, 'it does not start');
  assert.match(String(damaged.fatal), /damaged \(checksum mismatch\)/);
  await writeThrough(world, 'by-two');
  await decideThrough(world, { kind: 'remove', node: damaged.id, atMs: 1 });
  world.boot(replacement);
  const replaced = () => leaderOf(world).voters.includes(replacement.id);
  await world.runUntil(replaced, 60_000, 'the replacement votes as a new node');
  await allHold(world, ['before', 'by-two']);
  const followers = votersOf(world).filter(({ leads }) => !leads);
  assert.equal(followers.length, 2);
  for (const machine of followers) {
    machine.crash();
    machine.disk.fault = 'checksum mismatch';
    world.boot(machine);
  }
  const last = leaderOf(world);
  await world.run(5000);
  for (const { fatal } of followers) assert.ok(fatal, 'two of three do not start');
  assert.notEqual(await settled(world, last.agent ? write(last, 'alone') : undefined), undefined);
  assert.equal(last.agent?.leadership.leader, '', 'the last voter cannot lead');
});

inCluster('S29: a voter that has lost its log does not vote', 3, 40, async world => {
  await writeThrough(world, 'before');
  await world.run(1000);
  const leader = leaderOf(world);
  const { term } = leader;
  const victim = followerOf(world);
  victim.crash();
  victim.disk.loseLog('stays');
  world.boot(victim);
  await world.runUntil(() => victim.fatal !== undefined, 1000, 'it does not start');
  victim.disk.loseLog('goes');
  await exitsAfterLosingLog(world, victim);
  assert.equal(world.leader(), leader, 'the leader is the same');
  assert.equal(leader.term, term, 'the term is the same');
  await writeThrough(world, 'after');
});

inCluster('S30: a voter whose disk was restored to an older state exits', 3, 40, async world => {
  const leader = leaderOf(world);
  const victim = followerOf(world);
  const backup = victim.disk.saved;
  for (let n = 0; n < 10; n++) await writeThrough(world, `of-today-${n}`);
  await world.run(1000);
  victim.crash();
  victim.disk.saved = backup;
  await exitsAfterLosingLog(world, victim);
  const reported = world.events.filter(({ on, event }) => event === 'member.log-lost' && on === leader.name);
  assert.equal(reported.length, 1, 'the leader reports it once');
  assert.match(reported[0]?.message ?? '', new RegExp(victim.name));
  assert.ok(!holds(victim, 'of-today-9'));
  await decideThrough(world, { kind: 'remove', node: victim.id, atMs: 1 });
  await writeThrough(world, 'after');
});

inCluster('S31: one of two machines with the same disk exits', 4, 40, async (world, seed) => {
  const original = world.machine(seed % 4);
  await writeThrough(world, 'before');
  const clone = world.cloneOf(original, '100.64.9.9:7443');
  await writeThrough(world, 'between');
  world.boot(clone);
  const ended = () => original.fatal !== undefined || clone.fatal !== undefined;
  await world.runUntil(ended, 20_000, 'one of the two exits');
  await world.run(5000);
  const rest = world.others(original);
  for (const { name, fatal } of rest) assert.equal(fatal, undefined, `${name} exited too`);
  await world.runUntil(() => rest.some(({ leads }) => leads), 10_000, 'one of the other nodes leads');
  await writeThrough(world, 'after');
  await allHold(world, ['before', 'between', 'after']);
});

inCluster('S31b: a running machine exits when a clone of its disk boots', 4, 20, async (world, seed) => {
  const original = world.machine(seed % 4);
  world.boot(world.cloneOf(original, '100.64.9.9:7443'));
  await world.runUntil(() => original.agent === undefined, 10_000, 'the original exits');
  assert.match(String(original.fatal), /the disk was cloned or restored/);
  await world.run(5000);
  const events = world.events.filter(
    ({ event }) => event === 'identity.conflict' || event === 'member.failed',
  );
  assert.ok(events.some(({ event, on }) => event === 'identity.conflict' && on === original.name));
  const failed = events.filter(({ event, member }) => event === 'member.failed' && member !== original.name);
  assert.deepEqual(failed, [], 'no other machine is declared dead');
});

inCluster('S31c: a machine exits if a clone of its disk has run later', 4, 40, async (world, seed) => {
  const original = world.machine(seed % 4);
  await writeThrough(world, 'before');
  original.crash();
  const clone = world.cloneOf(original, '100.64.9.9:7443');
  world.boot(clone);
  const back = () => clone.agent !== undefined && holds(clone, 'before');
  await world.runUntil(back, 20_000, 'the clone replaces its original in the cluster');
  await world.run(2000);
  clone.crash();
  await world.run(3000);
  world.boot(original);
  await world.runUntil(() => original.fatal !== undefined, 20_000, 'the original exits');
  assert.match(String(original.fatal), /the disk was cloned or restored/);
  await writeThrough(world, 'after');
  await allHold(world, ['before', 'after']);
});

inCluster('S32: one of two machines with the same identity exits', 3, 40, async (world, seed) => {
  const original = world.machine(seed % 3);
  const other = world.cloneOf(original, '100.64.9.9:7443');
  other.disk.loseLog('goes');
  other.disk.table.clear();
  other.epoch = seed % 2;
  world.boot(other);
  const ended = () => original.fatal !== undefined || other.fatal !== undefined;
  await world.runUntil(ended, 20_000, 'one of the two exits');
  await world.run(5000);
  await writeThrough(world, 'after');
  const rest = world.others(original);
  assert.equal(new Set(rest.map(clusterIdOf)).size, 1, 'there is one cluster');
  await allHold(world, ['after']);
});

inCluster(
  'S80: voters with slow disks elect a leader, keep it, and report their disks',
  3,
  60,
  async (world, seed) => {
    // In a third of the runs, one of the disks is fast.
    const slow = world.machines.slice(seed % 3 === 0 ? 1 : 0);
    for (const { disk } of slow) disk.slowMs = seed % 2 === 0 ? 2000 : 1000;
    const former = leaderOf(world);
    former.crash();
    await untilAnotherLeads(world, former, 30_000);
    world.boot(former);
    const problems = () =>
      world.machines.map(({ id }) => world.machine(0).agent?.record(id)?.problems.join() ?? '');
    const expected = world.machines.map(machine => (slow.includes(machine) ? 'disk-slow' : ''));
    await world.runUntil(
      () => String(problems()) === String(expected),
      60_000,
      'the slow disks are reported',
    );
    await world.run(30_000);
    await world.runUntil(() => world.leader() !== undefined, 30_000, 'a leader');
    const { term } = leaderOf(world);
    for (let n = 0; n < 5; n++) {
      void write(leaderOf(world), `slow-${n}`);
      await allHold(world, [`slow-${n}`]);
      await world.run(world.random() * 80_000);
      await world.runUntil(() => world.leader() !== undefined, 30_000, 'a leader');
    }
    assert.equal(leaderOf(world).term, term, 'the leader stays');
    assert.deepEqual(problems(), expected);
    for (const { disk } of slow) disk.slowMs = 0;
    await world.runUntil(() => problems().join('') === '', 60_000, 'the disks are reported as healthy');
    await world.settleDown();
  },
);

/** Boots a machine whose log lacks entries that it had acknowledged, and waits until it exits for this reason. */
async function exitsAfterLosingLog(world: World, victim: Machine): Promise<void> {
  world.boot(victim);
  await world.runUntil(() => victim.fatal !== undefined, 20_000, 'the process exits');
  assert.match(String(victim.fatal), /has lost previously acknowledged log entries for cluster lab/);
}
