// A health check that fails on every member drains none. test/unit/operations/availability.test.ts has the drains.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checksRole, decideHealth, service } from '../../../src/model/checks.ts';
import type { ServiceReport } from '../../../src/model/report.ts';
import type { ViewNode } from '../../../src/model/view.ts';
import { clusterView, viewNode } from './views.ts';

const passing = { service, role: checksRole, token: 0, step: '', detail: '', state: 'ready' } as const;
const starting = { ...passing, state: 'starting' } as const;
const failing = (effect: 'drain' | 'overruled' = 'drain'): ServiceReport => ({
  ...passing,
  state: 'failing',
  status: { failedChecks: [{ name: 'typo', effect }] },
});

const decisionsFor = (nodes: readonly ViewNode[]) =>
  decideHealth(clusterView({ self: { id: 'a', name: 'a', ip: '' }, nodes }));

/** The members a, b and c have these reports. Returns those that are drained. */
const drained = (...reports: readonly ServiceReport[]) =>
  decisionsFor(reports.map((report, at) => viewNode({ id: 'abc'.charAt(at), reports: [report] })))
    .map(each => (each.kind === 'drain' ? each.node : each.kind))
    .join('');

test('a member that restarts, or whose check is overruled, does not count as passing', () => {
  assert.equal(drained(failing(), failing(), passing), 'ab');
  assert.equal(drained(failing(), failing(), starting), '');
  assert.equal(drained(failing(), failing(), failing('overruled')), '');
});
