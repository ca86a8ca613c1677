// Scenarios about exclusive roles: clients can never reach two holders at the same time, even if a machine freezes or loses its
// connections.
import assert from 'node:assert/strict';
import { roleLeaseAloneMs } from '../../src/agent/limits.ts';
import type { Assignment } from '../../src/model/state/cluster-state.ts';
import type { ClusterView } from '../../src/model/view.ts';
import type { Integration } from '../../src/reconcile/controller.ts';
import { beginsInMs } from '../../src/reconcile/exclusive-role.ts';
import { MemoryHost } from '../unit/host/memory-host.ts';
import { haveVoters } from './acts.ts';
import { scenario } from './scenario.ts';
import { World } from './world.ts';

const service = 'single';
const role = 'holder';
const exclusiveAssignment = ({ assignments }: ClusterView) =>
  assignments.find(each => each.service === service);

withService('S50: two nodes never serve in the same exclusive role', 5, 40, async (world, serving) => {
  const ready = () => world.agreed() && haveVoters(world.machines, 3) && serving() === 1;
  await world.runUntil(ready, 30_000, 'five nodes form a cluster, and one serves');
  const assigned = () => world.leader()?.agent?.state.assignments.find(each => each.service === service);
  const tokens = new Set<number>();
  for (let round = 0; round < 12; round++) {
    const assignment = assigned();
    if (assignment) tokens.add(assignment.token);
    const holder = world.machines.find(({ id }) => id === assignment?.node) ?? world.machine(0);
    // The first holder stays down for a long time, so that the role moves in every run.
    const harm = round === 0 ? 0.3 : world.random();
    if (!holder.agent || holder.backlog) await world.run(500);
    else if (harm < 0.25) world.freeze(holder, 1000 + world.random() * 12_000);
    else if (harm < 0.5) holder.crash();
    else if (harm < 0.75) world.isolate(holder);
    else for (const other of world.others(holder)) world.network.cutOneWay(holder.id, other.id);
    await world.run(round === 0 ? 12_000 : 4000 + world.random() * 11_000);
    world.network.healAll();
    if (!holder.agent) world.boot(holder);
    await world.run(world.random() * 5000);
  }
  await world.settleDown(60_000);
  await world.runUntil(() => serving() === 1, 60_000, 'one node serves in the end');
  tokens.add(assigned()?.token ?? 0);
  assert.ok(tokens.size >= 2, 'the role has moved');
});

withService('S50b: a single machine serves again after a power failure', 1, 10, async (world, serving) => {
  const serves = () => serving() === 1;
  await world.runUntil(serves, 30_000, 'it serves');
  const machine = world.machine(0);
  machine.crash();
  await world.run(roleLeaseAloneMs + world.random() * 5000);
  assert.ok(!serves(), 'the service has ended');
  world.boot(machine);
  await world.runUntil(serves, 30_000, 'it serves again');
  await world.run(10_000);
  assert.ok(serves(), 'it continues to serve');
});

/**
 * Defines a scenario with machines that run a service with an exclusive role. `serving` returns the number of machines that clients can
 * reach as the holder of the role.
 */
function withService(
  title: string,
  nodes: number,
  seeds: number,
  act: (world: World, serving: () => number) => Promise<void>,
): void {
  scenario(title, seeds, async seed => {
    /**
     * Machine → the time until which clients can reach its service. If the agent has not stopped the service by that time, a supervisor
     * process kills it.
     */
    const reachableUntilMs = new Map<string, number>();
    // An assertion inside of a pass would not fail the run: the agent reports the error and tries again.
    const overlaps: string[] = [];
    const world: World = new World({
      seed,
      nodes,
      host: () => new MemoryHost(),
      integrations: name => [
        exclusiveIntegration(name, reachableUntilMs, overlaps, () => world.timeline.nowMs),
      ],
    });
    world.bootAll();
    await act(world, () => [...reachableUntilMs.values()].filter(ms => ms > world.timeline.nowMs).length);
    assert.equal(overlaps.length, 0, `I16: ${overlaps[0]}`);
    return world;
  });
}

/** A service that does nothing but hold an exclusive role. */
function exclusiveIntegration(
  name: string,
  reachableUntilMs: Map<string, number>,
  overlaps: string[],
  nowMs: () => number,
): Integration {
  const end = () => reachableUntilMs.delete(name);
  const begin = (leftMs: number) => {
    for (const [other, untilMs] of reachableUntilMs)
      if (other !== name && untilMs > nowMs())
        overlaps.push(
          `${name} starts to serve while ${other} can still be reached for ${untilMs - nowMs()} ms`,
        );
    reachableUntilMs.set(name, nowMs() + leftMs);
  };
  const report = (assignment: Assignment, state: 'ready' | 'starting' | 'released') => ({
    service,
    role,
    token: assignment.token,
    state,
    step: '',
    detail: '',
  });
  return {
    name: service,
    capabilities: async () => [],
    decide(view) {
      const assignment = exclusiveAssignment(view);
      const holder = view.nodes.find(({ id }) => id === assignment?.node);
      const keeps = holder && holder.standing !== 'observer' && !['dead', 'left'].includes(holder.state);
      if (keeps) return [];
      const able = view.nodes.filter(
        ({ id, state, standing }) => state === 'alive' && standing !== 'observer' && id !== assignment?.node,
      );
      const next = able.find(({ id }) => id === view.self.id) ?? able[0];
      return next ? [{ kind: 'move', service, role, node: next.id, from: assignment?.token ?? 0 }] : [];
    },

    settings: { validate: async () => ({ refused: 'this service has no settings' }) },
    requests: {},
    withdraw: async () => undefined,
    exclusiveRole: {
      pause: async () => end(),
      stop: async () => undefined,
      async renew(_host, leftMs) {
        if (reachableUntilMs.has(name)) begin(leftMs());
      },
    },
    roleGroups: [
      {
        name: role,
        async pass(_host, view) {
          const assignment = exclusiveAssignment(view);
          if (!assignment) return [];
          if (assignment.node !== view.self.id) {
            end();
            return assignment.former?.node === view.self.id ? [report(assignment, 'released')] : [];
          }
          if (beginsInMs(view, assignment) > 0) return [report(assignment, 'starting')];
          begin(view.roleLease.leftMs());
          return [report(assignment, 'ready')];
        },
      },
    ],
  };
}
