// Scenarios in which a reboot, a leave and a recovery reach a time limit, or are cancelled.
import assert from 'node:assert/strict';
import { rebootMember } from '../../src/agent/handlers/availability.ts';
import type { OperationKind } from '../../src/model/operations.ts';
import { jobsLimitMs } from '../../src/operations/operation.ts';
import { whyNotCancellable } from '../../src/operations/sequences.ts';
import { decideThrough, leaderOf } from './acts.ts';
import { FleetWorld } from './fleet-world.ts';
import { K3sWorld } from './k3s-world.ts';
import { scenario } from './scenario.ts';
import type { World } from './world.ts';

const minuteMs = 60_000;

const agentOf = (world: World) => leaderOf(world).agent ?? assert.fail();
const firstOf = (world: World, kind: OperationKind) =>
  world.leader()?.agent?.state.operations.find(each => each.kind === kind);
const refusalOf = (world: World, kind: OperationKind) =>
  whyNotCancellable(agentOf(world).view(), firstOf(world, kind) ?? assert.fail());

function cancel(world: World, kind: OperationKind) {
  const { id } = firstOf(world, kind) ?? assert.fail();
  return decideThrough(world, {
    kind: 'stop-operation',
    id,
    reason: 'cancelled',
    detail: '',
    atMs: 0,
  });
}

async function readyK3s(seed: number, nodes: number): Promise<K3sWorld> {
  const kube = new K3sWorld(seed, nodes);
  kube.world.bootAll();
  await kube.settle(3);
  return kube;
}

scenario(
  'S120: a reboot whose drain never ends fails at its limit, and the member takes jobs again',
  2,
  async seed => {
    const fleet = new FleetWorld(seed, 3);
    const { world } = fleet;
    world.bootAll();
    await world.runUntil(
      () => world.leader()?.agent?.state.storage?.volume?.isStandbyCurrent === true,
      minuteMs,
      'two copies',
    );
    await world.runUntil(() => world.leader()?.voters.length === 3, minuteMs, 'three voters');
    const [machine = assert.fail()] = world.others(leaderOf(world));
    fleet.hostOf(machine).jobUntilMs = Number.POSITIVE_INFINITY;
    const request = { member: machine.name, force: false, requeue: false, requeueAfterMs: 0 };
    assert.ok(await fleet.request(machine, admin => rebootMember(admin, request)));
    await world.run(minuteMs);
    // Two weeks would take too long to simulate. The next leader goes on from the time in the log.
    const { id, steps: before } = firstOf(world, 'reboot') ?? assert.fail();
    const steps = before.map(step =>
      step.name === 'drain' ? { ...step, waitedMs: jobsLimitMs - minuteMs } : step,
    );
    await decideThrough(world, {
      kind: 'advance-operation',
      id,
      steps,
      outcome: 'running',
      reason: '',
      atMs: 0,
    });
    fleet.restartAgent(leaderOf(world));
    await world.runUntil(
      () => firstOf(world, 'reboot')?.reason === 'timed-out',
      5 * minuteMs,
      'the reboot ends',
    );
    await world.runUntil(() => !agentOf(world).state.drains[machine.id], minuteMs, 'the drain is lifted');
    assert.deepEqual(fleet.violations, []);
    return world;
  },
);

scenario(
  'S121: a leave that a pod holds up can be cancelled once the member has its role back',
  2,
  async seed => {
    const kube = await readyK3s(seed, 4);
    const { world } = kube;
    const { node } = agentOf(world).state.assignments.find(({ role }) => role === 'agent') ?? assert.fail();
    const name = agentOf(world).nameOf(node);
    const setRoles = (roles: object) => {
      const from = { k3s: agentOf(world).state.settings.k3s?.version ?? 0 };
      return decideThrough(world, { kind: 'configure', from, sections: { k3s: { roles } } });
    };
    kube.k3s.kube.addPod({ name: 'lone', node: name, kind: 'bare' });
    await setRoles({ [name]: 'none' });
    await kube.run(minuteMs);
    assert.match(refusalOf(world, 'leave') ?? '', /first give it the role back/);
    await setRoles({});
    assert.equal(refusalOf(world, 'leave'), undefined);
    await cancel(world, 'leave');
    await kube.settle(3);
    await kube.run(minuteMs);
    assert.equal(firstOf(world, 'leave')?.reason, 'cancelled');
    assert.equal(kube.k3s.kube.podsOn(name).length, 1);
    assert.equal(kube.k3s.kube.nodes.get(name)?.unschedulable, false);
    return world;
  },
);

scenario(
  'S122: a recovery from a server that is off ends by a cancel or by its limit, and changes nothing',
  2,
  async seed => {
    const kube = await readyK3s(seed, 3);
    const { world } = kube;
    const [machine = assert.fail()] = world.others(leaderOf(world));
    const serversOf = () => agentOf(world).state.assignments.filter(({ role }) => role === 'server');
    const before = serversOf();
    const { service, role, node, token } = before.find(each => each.node === machine.id) ?? assert.fail();
    kube.powerOff(machine);
    const opening = {
      service,
      role,
      node,
      token,
      steps: ['check', 'fence', 'reset'],
      spec: { snapshot: '' },
      atMs: 0,
    };
    await decideThrough(world, { kind: 'open-operation', operation: 'recover', ...opening });
    await kube.run(minuteMs);
    const isCancelled = seed % 2 === 0;
    assert.equal(refusalOf(world, 'recover'), undefined);
    if (isCancelled) await cancel(world, 'recover');
    await kube.until(
      () => firstOf(world, 'recover')?.outcome === 'failed',
      70 * minuteMs,
      'the recovery ends',
    );
    assert.equal(firstOf(world, 'recover')?.reason, isCancelled ? 'cancelled' : 'timed-out');
    assert.deepEqual(serversOf(), before);
    return world;
  },
);
