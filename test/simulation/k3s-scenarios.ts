// Scenarios about Kubernetes clusters that are created, grow, shrink and are repaired while nodes crash.
import assert from 'node:assert/strict';
import { folders } from '../../src/integrations/k3s/names.ts';
import { decideThrough, leaderOf } from './acts.ts';
import { K3sWorld } from './k3s-world.ts';
import type { Machine } from './machine.ts';
import { type Finished, scenario } from './scenario.ts';

scenario('S60: a Kubernetes cluster grows from one machine to five', 20, async seed => {
  const { world } = await grown(new K3sWorld(seed, 1));
  return world;
});

crashScenario('S60b: the leader crashes at any time while the cluster grows', 32, (seed, after) =>
  grown(new K3sWorld(seed, 1).crashAfter(after)),
);

crashScenario('S60c: the leader crashes at any time while three machines start', 20, (seed, after) =>
  ready(new K3sWorld(seed, 3).crashAfter(after), 3),
);

crashScenario('S60d: an agent crashes after any command or file write', 20, (seed, after) =>
  shrunk(new K3sWorld(seed, 3).crashAfterEffect(after), 0),
);

// In S60d, the agent is often back before k3s has written anything.
scenario(
  'S60e: the agent that has just started the first server is away until the datastore exists',
  5,
  async seed => {
    const kube = new K3sWorld(seed, 3);
    const { world, k3s } = kube;
    const starter = () => world.machines.find(machine => kube.machineOf(machine).life !== undefined);
    world.bootAll();
    await kube.until(() => starter() !== undefined, 120_000, 'k3s starts');
    const founder = starter();
    assert.ok(founder);
    founder.crash();
    await kube.until(() => k3s.founders.length > 0, 60_000, 'the datastore exists');
    world.boot(founder);
    await kube.settle(3);
    return world;
  },
);

// Twenty seeds for each phase.
scenario('S61: the first server loses power in any phase of its start', 160, founderLost);

scenario('S61b: all machines lose power and come back one after another', 20, async seed => {
  const kube = await ready(new K3sWorld(seed, 5), 3);
  const { machines, random } = kube.world;
  for (const machine of machines) kube.powerOff(machine);
  await kube.world.run(random() * 20_000);
  for (const machine of machines.toSorted(() => random() - 0.5)) {
    kube.world.boot(machine);
    await kube.world.run(random() * 20_000);
  }
  await kube.settle(3);
  return kube.world;
});

scenario('S61c: the first server loses its data while all machines are off', 20, async seed => {
  const kube = await ready(new K3sWorld(seed, 3), 3);
  const { world, k3s } = kube;
  const founder = world.machines.find(({ name }) => name === k3s.founders[0]);
  assert.ok(founder);
  for (const machine of world.machines) kube.powerOff(machine);
  k3s.wipe(kube.machineOf(founder));
  const others = world.others(founder);
  // At first, boot only one of the other two machines. Two of three agents are a majority, but a single k3s server that still has its
  // data is not.
  world.boot(founder);
  for (const [i, machine] of others.entries()) {
    if (i === 1) await kube.run(30_000 + world.random() * 60_000);
    world.boot(machine);
  }
  await kube.settle(3, 600_000);
  return world;
});

scenario('S62: a reinstalled machine becomes ready under its old name', 20, async seed => {
  const kube = await ready(new K3sWorld(seed, 5), 3);
  const roles = ['coordinator', 'server', 'agent'] as const;
  const former = holderOf(kube, roles[seed % 3] ?? 'agent');
  await kube.world.run(kube.world.random() * 10_000);
  kube.powerOff(former);
  const recreated = kube.world.recreated(former);
  await kube.world.run(kube.world.random() * 30_000);
  kube.world.boot(recreated);
  await kube.until(() => stateOf(kube).nodes[recreated.id] !== undefined, 60_000, 'it is admitted');
  await kube.settle(3, 600_000);
  assert.equal(stateOf(kube).nodes[recreated.id]?.name, former.name);
  assert.equal(kube.k3s.kube.nodes.get(former.name)?.labels['clusteros.io/member'], recreated.id);
  return kube.world;
});

crashScenario('S63: a node is drained and resumed while the leader crashes', 5, drained);

crashScenario('S64: a fourth machine replaces a lost server', 20, replaced);

crashScenario('S65: etcd keeps its quorum while the number of servers changes', 54, (seed, after) =>
  shrunk(new K3sWorld(seed, 3), after),
);

scenario('S66: all nodes become ready after many faults', 10, async seed => {
  const kube = new K3sWorld(seed, 5);
  const { world } = kube;
  world.bootAll();
  for (let round = 0; round < 15; round++) {
    const [one, two] = [0, 1].map(() => world.machine(Math.floor(world.random() * 5)));
    assert.ok(one && two);
    const harm = world.random();
    if (!one.agent) await kube.run(1000);
    else if (harm < 0.4) one.crash();
    else if (harm < 0.6) kube.powerOff(one);
    else if (harm < 0.8) kube.k3s.kill(kube.machineOf(one));
    else if (one !== two) world.network.cut(one.id, two.id);
    await kube.run(world.random() * 8000);
    world.network.healAll();
    if (!one.agent) world.boot(one);
    await kube.run(world.random() * 8000);
  }
  await kube.settle(3, 900_000);
  return world;
});

scenario('S67: all nodes become ready after changed roles, drains and crashes', 10, async seed => {
  const kube = await ready(new K3sWorld(seed, 5), 3);
  const { world } = kube;
  const any = <Thing>(things: readonly Thing[]) => things[Math.floor(world.random() * things.length)];
  for (let round = 0; round < 12; round++) {
    const machine = any(world.machines);
    assert.ok(machine);
    const act = world.random();
    if (act < 0.35) await configure(kube, { servers: any([1, 3, 5, 'auto']), ...rolesBy(any, machine.name) });
    else if (act < 0.5) await drain(kube, machine.id, true);
    else if (act < 0.65) await drain(kube, machine.id, false);
    else if (act < 0.85) machine.crash();
    else kube.powerOff(machine);
    await kube.run(world.random() * 40_000);
    if (!machine.agent) world.boot(machine);
    await kube.run(world.random() * 10_000);
  }
  for (const { id } of world.machines) await drain(kube, id, false);
  await configure(kube, {});
  await kube.settle(3, 900_000);
  return world;
});

crashScenario('S68: another machine replaces one that cannot be a server', 20, unfit);

crashScenario('S68b: another machine replaces a server that was lost while it joined', 32, lostBeforeJoined);

function rolesBy(any: <Thing>(things: readonly Thing[]) => Thing | undefined, name: string) {
  const role = any(['server', 'agent', 'none', undefined]);
  return role === undefined ? {} : { roles: { [name]: role } };
}

async function configure(kube: K3sWorld, settings: Readonly<Record<string, unknown>>): Promise<void> {
  await kube.until(() => kube.world.leader() !== undefined, 20_000, 'a leader is elected');
  const from = stateOf(kube).settings.k3s?.version ?? 0;
  await decideThrough(kube.world, { kind: 'configure', from: { k3s: from }, sections: { k3s: settings } });
}

async function drain(kube: K3sWorld, node: string, wanted: boolean): Promise<void> {
  await kube.until(() => kube.world.leader() !== undefined, 20_000, 'a leader is elected');
  if (Object.hasOwn(stateOf(kube).drains, node) === wanted) return;
  if (wanted) await decideThrough(kube.world, { kind: 'drain', node, reason: 'fans', requeueAtMs: 0 });
  else await decideThrough(kube.world, { kind: 'resume', node });
}

const stateOf = (kube: K3sWorld) => {
  const state = leaderOf(kube.world).agent?.state;
  assert.ok(state);
  return state;
};

/** Returns a machine that has the role. For `server`, this machine is not the coordinator. */
function holderOf(kube: K3sWorld, role: 'coordinator' | 'server' | 'agent'): Machine {
  const { assignments } = stateOf(kube);
  const coordinator = assignments.find(each => each.role === 'coordinator')?.node;
  const id = assignments.find(
    each => each.role === role && (role === 'coordinator' || each.node !== coordinator),
  )?.node;
  const found = kube.world.machines.find(machine => machine.id === id);
  assert.ok(found, `a machine has the role ${role}`);
  return found;
}

async function ready(kube: K3sWorld, servers: number): Promise<K3sWorld> {
  kube.world.bootAll();
  await kube.settle(servers);
  return kube;
}

async function grown(kube: K3sWorld): Promise<K3sWorld> {
  await ready(kube, 1);
  for (const servers of [1, 3, 3, 3]) {
    kube.grow();
    await kube.settle(servers);
  }
  return kube;
}

/**
 * Defines a scenario whose seed chooses the moment of a crash. `stride` consecutive seeds cover each moment once.
 * @param stride a seed needs only one run as long as there are no more moments than this
 */
function crashScenario(
  title: string,
  stride: number,
  run: (seed: number, after: number) => Promise<K3sWorld>,
): void {
  scenario(title, Math.max(20, stride), async seed => {
    const hashes: string[] = [];
    for (let after = 1 + (seed % stride); ; after += stride) {
      const { world, momentsAfterCrash } = await run(seed, after);
      assert.ok(after + momentsAfterCrash > 0, 'the run has no moment for a crash');
      hashes.push(world.traceHash());
      if (momentsAfterCrash < stride) return { traceHash: () => hashes.join(' '), events: world.events };
    }
  });
}

/** The phases in which the first server loses power. Each function returns true once its phase is reached. */
const founderPhases: readonly ((kube: K3sWorld) => boolean)[] = [
  kube => kube.world.leader()?.agent?.state.assignments.some(({ role }) => role === 'coordinator') === true,
  kube => kube.world.leader()?.agent?.state.assignments.some(({ role }) => role === 'server') === true,
  kube => [...kube.k3s.machines.values()].some(({ life }) => life !== undefined),
  kube => kube.k3s.founders.length > 0,
  kube => kube.k3s.answers(),
  kube => Object.hasOwn(kube.world.leader()?.agent?.state.secrets ?? {}, 'k3s/ca'),
  kube => kube.k3s.etcd.members.some(({ isLearner }) => isLearner),
  kube => kube.k3s.etcd.voters.length === 2,
];

async function founderLost(seed: number): Promise<Finished> {
  const isDue = founderPhases[seed % founderPhases.length] ?? assert.fail();
  const kube = new K3sWorld(seed, 3);
  kube.world.bootAll();
  await kube.until(() => isDue(kube), 60_000, 'the phase is reached');
  const founder = holderOf(kube, 'coordinator');
  kube.powerOff(founder);
  await kube.run(2000 + kube.world.random() * 40_000);
  kube.world.boot(founder);
  await kube.settle(3, 600_000);
  return kube.world;
}

async function drained(seed: number, after: number): Promise<K3sWorld> {
  const kube = await ready(new K3sWorld(seed, 4), 3);
  const { kube: api } = kube.k3s;
  const node = holderOf(kube, seed % 2 === 0 ? 'agent' : 'server');
  api.budgets.set('web', 0);
  api.addPod({ name: 'web', node: node.name, kind: 'movable', budget: 'web' });
  api.addPod({ name: 'daemon', node: node.name, kind: 'bound' });
  kube.crashAfter(after);
  await decideThrough(kube.world, { kind: 'drain', node: node.id, reason: 'fans', requeueAtMs: 0 });
  const says = () =>
    kube.world
      .leader()
      ?.agent?.record(node.id)
      ?.services.filter(({ role }) => role !== 'coordinator')
      .map(({ state }) => state)
      .join();
  await kube.until(() => says() === 'draining', 60_000, 'the node reports that pods remain');
  await kube.run(30_000);
  assert.equal(says(), 'draining', 'a disruption budget keeps the pod on the node');
  api.budgets.set('web', 1);
  await kube.until(() => says() === 'drained', 60_000, 'no pods remain');
  assert.deepEqual(
    api.podsOn(node.name).map(({ name }) => name),
    ['daemon'],
  );
  await decideThrough(kube.world, { kind: 'resume', node: node.id });
  await kube.until(
    () => api.nodes.get(node.name)?.unschedulable === false,
    60_000,
    'the node takes work again',
  );
  await kube.settle(3);
  return kube;
}

async function replaced(seed: number, after: number): Promise<K3sWorld> {
  const kube = await ready(new K3sWorld(seed, 4), 3);
  const gone = holderOf(kube, seed % 2 === 0 ? 'server' : 'coordinator');
  kube.crashAfter(after);
  kube.powerOff(gone);
  await kube.run(kube.world.random() * 30_000);
  await decideThrough(kube.world, { kind: 'remove', node: gone.id, atMs: 1 });
  await kube.settle(3, 600_000);
  assert.ok(!kube.k3s.kube.nodes.has(gone.name), 'Kubernetes no longer lists the node');
  return kube;
}

/**
 * One machine has a configuration file that changes a setting, although this setting must be the same on all servers. With this file, k3s
 * can create a cluster, but cannot join one.
 */
async function unfit(seed: number, after: number): Promise<K3sWorld> {
  const kube = await ready(new K3sWorld(seed, 1), 1);
  kube.crashAfter(after);
  const grown = [0, 1, 2].map(() => kube.grow());
  const odd = grown[seed % 3];
  assert.ok(odd);
  kube.machineOf(odd).host.put(`${folders.drop}/90-site.yaml`, 'cluster-domain: other.local\n');
  await kube.settle(3, 600_000);
  assert.ok(!stateOf(kube).assignments.some(({ role, node }) => role === 'server' && node === odd.id));
  return kube;
}

/**
 * Either the second server is lost while it is an etcd learner, or the third server right after it became a voter. Kubernetes never
 * registered the lost node.
 */
async function lostBeforeJoined(seed: number, after: number): Promise<K3sWorld> {
  const kube = await ready(new K3sWorld(seed, 1), 1);
  const { etcd } = kube.k3s;
  for (let more = 0; more < 3; more++) kube.grow();
  const members = seed % 2 === 0 ? 2 : 3;
  const learner = () => etcd.members.find(({ isLearner }) => isLearner && etcd.members.length === members);
  await kube.until(() => learner() !== undefined, 300_000, 'a server is an etcd learner');
  const member = learner();
  const lost = kube.world.machines.find(({ name }) => member && etcd.of(name) === member);
  assert.ok(member && lost);
  kube.crashAfter(after);
  kube.powerOff(lost);
  if (members === 3) member.isLearner = false;
  await kube.settle(3, 1_200_000);
  assert.equal(etcd.of(lost.name), undefined);
  return kube;
}

/** @param after number of changes after which the leader crashes, counted from the first new setting; 0 for no crash */
async function shrunk(kube: K3sWorld, after: number): Promise<K3sWorld> {
  await ready(kube, 3);
  if (after > 0) kube.crashAfter(after);
  for (const servers of [1, 3]) {
    await configure(kube, { servers });
    await kube.settle(servers, 600_000);
  }
  return kube;
}
