// Scenarios that record every read and write, and check that the history is linearizable (I10, and with it I9 and I15).
import assert from 'node:assert/strict';
import { inCluster } from './acts.ts';
import { type Operation, whyNotLinearizable } from './linearizable.ts';
import type { Machine } from './machine.ts';
import { RegisterClient } from './register-client.ts';
import type { World } from './world.ts';

inCluster('I10: the history of reads and writes is linearizable', 5, 8, async world => {
  const writers = ['a', 'b', 'c'].map(name => new RegisterClient(name, world, 0.6));
  const readers = ['d', 'e', 'f'].map(name => new RegisterClient(name, world, 0));
  const clients = [...writers, ...readers];
  for (let round = 0; round < 10; round++) {
    setPaths(world, world.random() < 0.5);
    await drive(world, clients, 400 + world.random() * 800);
    const leader = world.leader();
    const victim = leader && world.random() < 0.7 ? leader : world.machine(Math.floor(world.random() * 5));
    await injectFault(world, clients, victim);
    await drive(world, clients, 500 + world.random() * 3000);
    world.network.healAll();
    if (!victim.agent) world.boot(victim);
  }
  setPaths(world, false);
  await drive(world, clients, 3000);
  await world.settleDown(60_000);
  for (const client of clients) await client.readAll();
  const history = clients.flatMap(client => client.history());
  const why = whyNotLinearizable(history);
  assert.ok(why === undefined, `I10: ${why}`);
  const reported = (kind: Operation['kind']) =>
    history.filter(each => each.kind === kind && each.endMs < Number.POSITIVE_INFINITY).length;
  assert.ok(
    reported('read') >= 60 && reported('write') >= 60,
    `there were enough reads (${reported('read')}) and writes (${reported('write')})`,
  );
  const askedAgain = clients.reduce((sum, client) => sum + client.askedAgain, 0);
  assert.ok(askedAgain > 0, 'some unanswered writes were repeated');
});

/** Simulates slow (relayed) or fast (direct) paths. On slow paths, many messages are in flight when a leader crashes. */
function setPaths(world: World, slow: boolean): void {
  [world.network.latencyMsMin, world.network.latencyMsMax] = slow ? [20, 90] : [0.5, 8];
}

async function injectFault(world: World, clients: readonly RegisterClient[], victim: Machine): Promise<void> {
  const others = world.others(victim);
  const { network } = world;
  const chance = world.random();
  if (chance < 0.15) {
    if (victim.agent) victim.crash();
  } else if (chance < 0.35) {
    if (victim.agent) world.freeze(victim, 1500 + world.random() * 3000);
  } else if (chance < 0.6) for (const other of others) network.cut(victim.id, other.id);
  else if (chance < 0.68) for (const other of others) network.cutOneWay(other.id, victim.id);
  else if (chance < 0.75) for (const other of others) network.cutOneWay(victim.id, other.id);
  else await crashAheadOfVoter(world, clients, victim);
}

/**
 * Lets a voter miss writes for less than an election timeout, and then crashes the victim. As a result, one voter lacks entries that the
 * next leader has, and the next leader does not yet know which of its entries are committed.
 */
async function crashAheadOfVoter(
  world: World,
  clients: readonly RegisterClient[],
  victim: Machine,
): Promise<void> {
  const voters = victim.agent?.configuration.voters ?? [];
  const late = voters.filter(id => id !== victim.id)[Math.floor(world.random() * (voters.length - 1))];
  setPaths(world, true);
  if (late !== undefined) world.network.cutOneWay(victim.id, late);
  await drive(world, clients, 300 + world.random() * 500);
  if (victim.agent) victim.crash();
  world.network.healAll();
}

/** Advances time, while idle clients start new requests at random. */
async function drive(world: World, clients: readonly RegisterClient[], durationMs: number): Promise<void> {
  for (const untilMs = world.timeline.nowMs + durationMs; world.timeline.nowMs < untilMs;) {
    for (const client of clients) if (world.random() < 0.25) client.begin();
    await world.run(15);
  }
}
