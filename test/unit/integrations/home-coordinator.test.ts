// Who changes the GlusterFS volume and creates the home folders, and that two members never do so at once.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { Coordinator } from '../../../src/integrations/gluster/coordinator.ts';
import { confirmationLifeMs, takeoverMs } from '../../../src/integrations/gluster/limits.ts';

import { decideHome } from '../../../src/integrations/gluster/placement.ts';
import type { ServiceReport } from '../../../src/model/report.ts';
import type { Assignment } from '../../../src/model/state/cluster-state.ts';
import type { RoleLeaseView, ViewNode } from '../../../src/model/view.ts';
import { fenceIn } from '../../../src/reconcile/fencing.ts';
import { readyReport, Waiting } from '../../../src/reconcile/reconciler.ts';
import { MemoryHost } from './memory-host.ts';
import { clusterView, openLease, operatorDrain, viewNode } from './views.ts';

const onA: Assignment = { service: 'home', role: 'coordinator', node: 'a', token: 10, exclusive: true };
const onB: Assignment = { ...onA, node: 'b', token: 20, former: { node: 'a', token: 10 } };
const onC: Assignment = { ...onA, node: 'c', token: 30, former: { node: 'b', token: 20 } };

const reporting = (change: Partial<ServiceReport>) => ({
  reports: [{ ...readyReport('home', 'storage'), conditions: ['copy'] as const, ...change }],
});

/** The member to which the leader moves the role, if `a` differs from the others in this way. */
function successor(a: Partial<ViewNode>, ...held: Assignment[]): string | undefined {
  const nodes = ['a', 'b', 'c'].map(id => viewNode({ id, ...reporting({}), ...(id === 'a' && a) }));
  const storage = nodes.map(({ id }, token) => ({ service: 'home', role: 'storage', node: id, token }));
  const settings = { home: { version: 1, settings: { storage: 'replicated' } } };
  const view = clusterView({
    self: viewNode({ id: 'c' }),
    nodes,
    settings,
    assignments: [...storage, ...held],
  });
  return decideHome(view).find(each => each.kind === 'move')?.node;
}

test('the role goes to a member with a copy, once all have reported', () => {
  assert.equal(successor({}), 'a');
  assert.equal(successor(reporting({ conditions: [] })), 'b');
  assert.equal(successor({ reports: [] }), undefined);
});

test('the role stays through a short gap and a refused change, and leaves a member that is lost, broken or drained', () => {
  assert.equal(successor({ state: 'dead', awayMs: 5000 }, onA), undefined);
  assert.equal(successor(reporting({ state: 'failing', reason: 'gluster-failed' }), onA), undefined);
  assert.equal(successor({ state: 'dead' }, onA), 'b');
  assert.equal(successor(reporting({ state: 'failing', reason: 'volume-missing' }), onA), 'b');
  assert.equal(successor({ drain: operatorDrain('fans', 0) }, onA), 'b');
  assert.equal(successor({}, onB), undefined);
});

/** An agent on a member without a role lease, as an observer is. */
function agentOn(
  id: string,
  lease: Partial<RoleLeaseView> = {},
  catchUp = async () => true,
  host = new MemoryHost(),
) {
  const coordinator = new Coordinator(fenceIn('/fence'), catchUp);
  const roleLease = { ...openLease, leftMs: () => 0, knownForMs: () => 0, ...lease };
  const view = (assignment: Assignment) =>
    clusterView({ self: viewNode({ id }), nodes: [], assignments: [assignment], roleLease });
  return {
    host,
    state: async (assignment: Assignment) => (await coordinator.pass(host, view(assignment)))[0]?.state,
    change: (assignment: Assignment, work = async () => 'changed') =>
      coordinator.change(host, view(assignment), work),
  };
}

test('a holder makes no change if it is cut off, has been replaced, or was stalled after the confirmation', async () => {
  assert.equal(await agentOn('a').change(onA), 'changed');
  await assert.rejects(agentOn('b').change(onA), Waiting);
  await assert.rejects(agentOn('a', {}, async () => false).change(onA), Waiting);
  await assert.rejects(agentOn('a', { stands: () => false }).change(onA), Waiting);
  const times = [0, confirmationLifeMs + 1];
  await assert.rejects(agentOn('a', { knownForMs: () => times.shift() ?? 0 }).change(onA), Waiting);
});

test('the next holder waits for a release or for the longest change, but not again after a restart', async () => {
  const early = agentOn('b', { knownForMs: () => takeoverMs - 1 });
  assert.equal(await early.state(onB), 'starting');
  await assert.rejects(early.change(onB), Waiting);
  assert.equal(await agentOn('b', { hasReleased: () => true }).change(onB), 'changed');
  const late = agentOn('b', { knownForMs: () => takeoverMs });
  assert.equal(await late.state(onB), 'ready');
  assert.equal(await agentOn('b', {}, undefined, late.host).change(onB), 'changed');
});

test('a holder releases the role only after its change, and only if it had taken over', async () => {
  const [a, b] = [agentOn('a'), agentOn('b')];
  const work = Promise.withResolvers<string>();
  const change = a.change(onA, () => work.promise);
  await setImmediate();
  assert.equal(await a.state(onB), undefined);
  assert.deepEqual([await b.state(onB), await b.state(onC)], ['starting', undefined]);
  work.resolve('');
  await change;
  assert.equal(await a.state(onB), 'released');
});
