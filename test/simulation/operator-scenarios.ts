// Scenarios about the work of an operator, such as removing nodes, upgrading them, and recovering a cluster.
import assert from 'node:assert/strict';
import { planRecovery } from '../../src/election/recovery.ts';
import { clusterVersionMax, emptyState } from '../../src/model/state/cluster-state.ts';
import { MemoryHost } from '../unit/host/memory-host.ts';
import {
  allHold,
  clusterIdOf,
  decideThrough,
  followerOf,
  formed,
  haveVoters,
  holds,
  inCluster,
  leaderOf,
  settled,
  untilAnotherLeads,
  write,
  writeThrough,
} from './acts.ts';
import { afterSave } from './disk.ts';
import type { Machine } from './machine.ts';
import { scenario } from './scenario.ts';

inCluster('S33: a removed voter that boots again learns this and exits', 4, 25, async world => {
  await world.run(2000);
  const gone = followerOf(world);
  gone.crash();
  await decideThrough(world, { kind: 'remove', node: gone.id, atMs: 1 });
  const rest = world.others(gone);
  const replaced = () => haveVoters(rest, 3) && rest.every(({ voters }) => !voters.includes(gone.id));
  await world.runUntil(replaced, 20_000, 'a learner votes in its place');
  const { term } = leaderOf(world);
  world.boot(gone);
  await world.runUntil(() => gone.fatal !== undefined, 60_000, 'the process exits');
  assert.match(String(gone.fatal), /was permanently removed from cluster lab by an operator/);
  assert.equal(leaderOf(world).term, term, 'the removed node has caused no election');
  await writeThrough(world, 'after-the-removal');
  await world.settleDown();
});

inCluster('S33b: voters can be removed until one node is left', 3, 15, async world => {
  for (let left = 2; left >= 1; left--) {
    const victim = world.machines.find(({ agent, leads }) => agent && !leads);
    assert.ok(victim, 'another node runs');
    victim.crash();
    await decideThrough(world, { kind: 'remove', node: victim.id, atMs: 1 });
    const alone = () => leaderOf(world).voters.length === 1;
    await world.runUntil(alone, 20_000, 'one voter is left, never two');
    await writeThrough(world, `with-${left}`);
  }
});

inCluster('S48: the cluster version rises after the last node is upgraded', 3, 25, async world => {
  const versionOf = () => leaderOf(world).agent?.state.clusterVersion;
  await world.runUntil(
    () => versionOf() === clusterVersionMax,
    10_000,
    'all nodes support the cluster version',
  );
  for (const machine of world.machines) {
    assert.equal(
      versionOf(),
      clusterVersionMax,
      'the cluster version stays the same until all programs are upgraded',
    );
    machine.crash();
    machine.clusterVersion = clusterVersionMax + 1;
    world.boot(machine);
    await writeThrough(world, `with-${machine.name}-upgraded`);
    await world.settleDown();
  }
  await world.runUntil(() => versionOf() === clusterVersionMax + 1, 10_000, 'the cluster version rises');
  const old = followerOf(world);
  await world.run(2000);
  old.crash();
  old.clusterVersion = clusterVersionMax;
  world.boot(old);
  await world.runUntil(() => old.fatal !== undefined, 20_000, 'the older program exits');
  const why = `requires cluster version ${clusterVersionMax + 1}, but this agent supports only versions up to ${clusterVersionMax}: upgrade`;
  assert.ok(String(old.fatal).includes(why), String(old.fatal));
  old.clusterVersion = clusterVersionMax + 1;
  world.boot(old);
  await writeThrough(world, 'after-the-downgrade');
  await world.settleDown();
});

scenario('S48b: a reinstalled machine gets its old name back', 25, async seed => {
  const world = await formed({ seed, nodes: 4, host: numberedHost });
  const state = () => leaderOf(world).agent?.state ?? emptyState;
  const admitted = async (machine: Machine) => {
    world.boot(machine);
    await world.runUntil(() => state().nodes[machine.id] !== undefined, 30_000, 'it is admitted');
    return state().nodes[machine.id]?.name;
  };
  await world.runUntil(
    () => state().clusterVersion === clusterVersionMax,
    10_000,
    'all nodes can replace an identity',
  );
  await world.run(world.random() * 3000);
  const former = world.machine(Math.floor(world.random() * 4));
  const recreated = world.recreated(former);
  await writeThrough(world, 'while-it-is-gone');
  if (world.random() < 0.5) await world.run(world.random() * 20_000);
  assert.equal(await admitted(recreated), former.name, 'it has the same name');
  assert.ok(Object.hasOwn(state().removed, former.id), 'its previous identity is removed');
  assert.equal(Object.keys(state().nodes).length, 4);
  await world.settleDown();
  // A machine with the same name but different hardware does not replace the member.
  const other = world.another(recreated.name, numberedHost('other'));
  assert.equal(await admitted(other), `${recreated.name}-2`);
  assert.ok(Object.hasOwn(state().nodes, recreated.id));
  // A machine with the same hardware serial number as a member that is alive does not replace it either.
  const duplicate = world.another(recreated.name, numberedHost(recreated.name));
  assert.equal(await admitted(duplicate), `${recreated.name}-3`);
  assert.ok(Object.hasOwn(state().nodes, recreated.id), 'the original member stays');
  await world.settleDown();
  return world;
});

inCluster('S49: a repeated request is applied only once (I15)', 3, 60, async world => {
  let asked = 0;
  for (let round = 1; round <= 5; round++) {
    const session = { client: 'an operator', seq: round };
    const { id: node } = world.machine(0);
    const command = { kind: 'assign', service: 'simulation', role: `r${round}`, node } as const;
    let outcome: string | undefined = 'not asked';
    for (let tries = 0; tries < 20 && outcome !== undefined; tries++) {
      const leader = world.leader();
      const answer = leader?.agent?.consensus.decide(command, session);
      asked += answer ? 1 : 0;
      // In the first two tries, the leader crashes and may not have answered yet.
      if (leader && tries < 2) {
        await world.run(world.random() * 12);
        leader.crash();
        await world.run(world.random() * 200);
        world.boot(leader);
        await world.run(400);
      } else outcome = await settled(world, answer ?? Promise.resolve('no leader'));
      if (outcome !== undefined) await world.run(300);
    }
    assert.equal(outcome, undefined, 'the command is acknowledged in the end');
  }
  await world.settleDown();
  // Each assignment gets a new token, so the token would change if a command were applied twice.
  const tokens = (leaderOf(world).agent?.state.assignments ?? []).map(({ token }) => token);
  const { entries } = leaderOf(world).disk.saved;
  const firstOf = (seq: number) =>
    entries.find(({ payload }) => 'session' in payload && payload.session?.seq === seq)?.index;
  const firsts = [1, 2, 3, 4, 5].map(firstOf);
  assert.deepEqual(tokens, firsts, 'each request is applied where it first appears in the log');
  assert.ok(asked >= 10, 'requests were repeated');
});

inCluster('S35: an operator recovers a cluster from one of three nodes', 3, 25, async world => {
  await writeThrough(world, 'before-the-loss');
  await world.run(1000);
  const [kept, late, gone] = world.machines;
  assert.ok(kept && late && gone);
  const former = clusterIdOf(kept);
  for (const machine of world.machines) machine.crash();
  world.boot(kept);
  await world.run(10_000);
  assert.equal(kept.agent?.leadership.leader, '', 'one of three nodes has no leader');
  const refused = await settled(world, kept.agent ? write(kept, 'alone') : undefined);
  assert.equal(refused, 'not-leader');
  kept.crash();
  recover(kept);
  world.boot(kept);
  await writeThrough(world, 'after-the-recovery');
  assert.ok(holds(kept, 'before-the-loss'), 'its entries are kept');
  world.boot(late);
  const over = () => clusterIdOf(late) === recoveredId;
  await world.runUntil(over, 60_000, 'the returning node joins the recovered cluster');
  assert.notEqual(former, clusterIdOf(late));
  await allHold(world, ['before-the-loss', 'after-the-recovery']);
  await world.settleDown();
});

inCluster('S35b: no node leaves a working cluster because of a mistaken recovery', 3, 15, async world => {
  const mistaken = followerOf(world);
  mistaken.crash();
  recover(mistaken);
  world.boot(mistaken);
  await world.run(30_000);
  const rest = world.others(mistaken);
  assert.equal(new Set(rest.map(clusterIdOf)).size, 1);
  assert.ok(rest.every(machine => clusterIdOf(machine) !== clusterIdOf(mistaken)));
  const reported = world.events.filter(
    ({ on, event }) => event === 'cluster.conflict' && on !== mistaken.name,
  );
  assert.ok(reported.length > 0, 'the majority reports the conflict');
  const leader = rest.find(({ leads }) => leads);
  assert.ok(leader, 'the majority still has a leader');
  assert.equal(await settled(world, write(leader, 'all the same')), undefined);
});

inCluster('S25: a leader with a full disk transfers leadership in time', 3, 25, async world => {
  const full = 4 * 1024 * 1024;
  const leader = leaderOf(world);
  leader.disk.freeBytes = full;
  await untilAnotherLeads(world, leader, 5000, 'another node leads while the disk still accepts writes');
  await writeThrough(world, 'with-a-full-disk');
  const known = () =>
    world.machines.every(({ agent }) => agent?.record(leader.id)?.problems[0] === 'disk-full');
  await world.runUntil(known, 5000, 'all members know the reason');
  const next = leaderOf(world);
  const last = world.machines.find(machine => ![leader, next].includes(machine));
  assert.ok(last);
  // Two of three disks have no space left. These two agents must exit, because after a failed write the contents of their logs are
  // unknown.
  for (const machine of [leader, last]) machine.disk.freeBytes = 0;
  if (next.agent) void write(next, 'too much');
  await world.runUntil(() => [leader, last].every(({ agent }) => !agent), 20_000, 'both exit');
  assert.match(String(leader.fatal), /no space left/);
  await world.run(5000);
  for (const machine of [leader, last]) {
    machine.disk.freeBytes = 1024 ** 3;
    world.boot(machine);
  }
  await writeThrough(world, 'with-room-again');
  await allHold(world, ['with-a-full-disk', 'with-room-again']);
  await world.settleDown();
});

inCluster(
  'S82: a leader with a full disk hands over as soon as another voter has room',
  3,
  10,
  async world => {
    for (const { disk } of world.machines) disk.freeBytes = 4 * 1024 * 1024;
    await world.run(10_000);
    const { term } = leaderOf(world);
    await world.run(30_000);
    assert.equal(leaderOf(world).term, term, 'voters with full disks do not pass the leadership around');
    const healthy = followerOf(world);
    healthy.disk.freeBytes = 1024 ** 3;
    await world.runUntil(() => healthy.leads, 20_000, 'the voter with room leads');
  },
);

inCluster('S74: the only voter of two machines can be demoted', 2, 10, async world => {
  const former = world.leader();
  const [successor] = world.machines.filter(each => each !== former);
  assert.ok(former && successor);
  await decideThrough(world, { kind: 'override-voter', node: former.id, override: 'never' });
  const isReplaced = () => successor.leads && successor.voters.length === 1 && haveVoters(world.machines, 1);
  await world.runUntil(isReplaced, 10_000, `${successor.name} leads`);
  await decideThrough(world, { kind: 'remove', node: former.id, atMs: 1 });
  await world.run(5000);
  assert.ok(successor.leads);
});

const recoveredId = 'e'.repeat(32);

/** Recovers the cluster from this machine, as an operator would. The machine must be off. */
function recover({ id, disk }: Machine): void {
  disk.saved = afterSave(disk.saved, planRecovery(disk.saved, id, recoveredId, 1).save);
}

/** Creates a machine with a hardware serial number. */
function numberedHost(number: string): MemoryHost {
  const host = new MemoryHost();
  const content = new TextEncoder().encode(number);
  host.files.set('/sys/class/dmi/id/product_uuid', { content, mode: 0o400, owner: 'root' });
  return host;
}
