// Steps that many scenarios share: form a cluster, write to it, and wait until every node has the result.
import assert from 'node:assert/strict';
import type { Command } from '../../src/model/state/command.ts';
import type { Machine } from './machine.ts';
import { scenario } from './scenario.ts';
import { World, type WorldOptions } from './world.ts';

const formLimitMs = 20_000;

type Act = (world: World, seed: number) => Promise<void>;

/** Defines a scenario with `nodes` machines, which are all off at first. */
export function inWorld(title: string, nodes: number, seeds: number, act: Act): void {
  scenario(title, seeds, async seed => {
    const world = new World({ seed, nodes });
    await act(world, seed);
    return world;
  });
}

/** Defines a scenario with `nodes` machines that have formed one cluster. */
export function inCluster(title: string, nodes: number, seeds: number, act: Act): void {
  scenario(title, seeds, async seed => {
    const world = await formed({ seed, nodes });
    await act(world, seed);
    return world;
  });
}

/** Creates a world whose nodes have formed one cluster. It has three voters, or one voter if there are fewer than three nodes. */
export async function formed(options: WorldOptions): Promise<World> {
  const world = new World(options);
  world.bootAll();
  const voters = options.nodes < 3 ? 1 : 3;
  const ready = () => allAdmitted(world) && haveVoters(world.machines, voters) && world.agreed();
  await world.runUntil(ready, formLimitMs, `${options.nodes} nodes form one cluster with ${voters} voters`);
  return world;
}

/** Boots only these machines, and waits until they have formed a cluster with three voters. */
export async function formedBy(world: World, machines: readonly Machine[]): Promise<void> {
  for (const machine of machines) world.boot(machine);
  const ready = () => machines.every(({ voters }) => voters.length === 3) && world.agreed();
  await world.runUntil(ready, formLimitMs, `${machines.length} nodes form a cluster`);
}

/** Returns true if each machine knows `count` voters, and no change of voters is in progress. */
export function haveVoters(machines: readonly Machine[], count: number): boolean {
  return machines.every(
    ({ agent, voters }) => voters.length === count && agent?.configuration.outgoing.length === 0,
  );
}

/** Returns true if every machine is running and knows all machines as nodes of its cluster. */
export function allAdmitted({ machines }: World): boolean {
  return machines.every(({ agent }) => agent && Object.keys(agent.state.nodes).length === machines.length);
}

/** Advances time until a machine other than `former` leads. */
export async function untilAnotherLeads(
  world: World,
  former: Machine,
  limitMs: number,
  what = 'another node leads',
): Promise<void> {
  await world.runUntil(() => world.others(former).some(({ leads }) => leads), limitMs, what);
}

export function leaderOf(world: World): Machine {
  const leader = world.leader();
  assert.ok(leader, 'there is a leader');
  return leader;
}

export function clusterIdOf(machine: Machine): string {
  return machine.disk.saved.clusterId;
}

/** Proposes a write on `machine`: the assignment of a role that no service uses. If the write is refused, resolves with the reason. */
export function write(machine: Machine, name: string): Promise<string | undefined> {
  assert.ok(machine.agent, `${machine.name} runs`);
  return machine.agent.consensus.decide({
    kind: 'assign',
    service: 'simulation',
    role: name,
    node: machine.id,
  });
}

/** Proposes a write without waiting for the result. Adds its name to `acknowledged` once it is committed. */
export function tryWrite(machine: Machine, name: string, acknowledged: string[]): void {
  void write(machine, name).then(refused => refused === undefined && acknowledged.push(name));
}

/** Advances time until `promise` is fulfilled, and returns its value. */
export async function settled<T>(world: World, promise: Promise<T> | undefined): Promise<T | undefined> {
  let outcome: { readonly value: T } | undefined;
  promise?.then(value => {
    outcome = { value };
  });
  await world.runUntil(() => outcome !== undefined, 20_000, 'an answer');
  return outcome?.value;
}

export function holds(machine: Machine, name: string): boolean {
  return machine.agent?.state.assignments.some(({ role }) => role === name) ?? false;
}

/** Commits `count` small writes on `machine`, 500 at a time. */
export async function writeMany(world: World, machine: Machine, count: number): Promise<void> {
  for (let left = count; left > 0; left -= 500) {
    const asked = Array.from({ length: Math.min(500, left) }, () => write(machine, 'repeated write'));
    const refused = (await settled(world, Promise.all(asked))) ?? ['no answer'];
    assert.deepEqual([...new Set(refused)], [undefined], 'every write is committed');
  }
}

/** Repeats a write on the current leader until it is committed. Use `allHold` to wait until every node has it. */
export async function writeThrough(world: World, name: string): Promise<void> {
  let outcome: string | undefined = 'not asked';
  let asking = false;
  const ask = () => {
    const leader = world.leader();
    if (asking || outcome === undefined || !leader?.agent) return;
    asking = true;
    write(leader, name).then(refused => {
      outcome = refused;
      asking = false;
    });
  };
  const done = () => {
    ask();
    return outcome === undefined;
  };
  await world.runUntil(done, 20_000, `the write ${name} is committed`);
}

/** Changes the number of voters to five, and waits until there are five. */
export async function voteByFive(world: World): Promise<void> {
  await decideThrough(world, { kind: 'want-voters', count: 5 });
  await world.runUntil(() => leaderOf(world).voters.length === 5 && world.agreed(), 20_000, 'five voters');
}

/** I9: waits until every running node has the acknowledged writes. */
export async function allHold(world: World, names: readonly string[]): Promise<void> {
  const all = () =>
    world.machines.every(machine => !machine.agent || names.every(name => holds(machine, name)));
  await world.runUntil(all, 20_000, `every node holds ${names.join(', ')}`);
}

/** The running voters, according to the leader. */
export function votersOf(world: World): Machine[] {
  const { voters } = leaderOf(world);
  return world.machines.filter(({ id, agent }) => agent && voters.includes(id));
}

/** A running voter that is not the leader. */
export function followerOf(world: World): Machine {
  const follower = votersOf(world).find(({ leads }) => !leads);
  assert.ok(follower, 'there is a voter that does not lead');
  return follower;
}

/** Repeats a command on the current leader until it is committed. */
export async function decideThrough(world: World, command: Command): Promise<void> {
  let refused: string | undefined = 'not asked';
  for (let tries = 0; tries < 20 && refused !== undefined; tries++) {
    await world.runUntil(() => world.leader() !== undefined, 10_000, 'a leader');
    refused = await settled(world, leaderOf(world).agent?.consensus.decide(command));
    if (refused !== undefined) await world.run(300);
  }
  assert.equal(refused, undefined, `${command.kind} is committed`);
}
