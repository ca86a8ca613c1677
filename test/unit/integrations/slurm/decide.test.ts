// Tests the leader's decisions about SLURM with random reports from the nodes. There must be few log entries, at most one controller, and
// no join that is repeated forever.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { accountingFromStart } from '../../../../src/integrations/slurm/config/settings-check.ts';
import { partsOf } from '../../../../src/integrations/slurm/names.ts';
import { decideSlurm } from '../../../../src/integrations/slurm/plan/decide.ts';
import type { Capability } from '../../../../src/model/facts.ts';
import { newProblem } from '../../../../src/model/problems/catalogue.ts';
import type { ServiceReport } from '../../../../src/model/report.ts';
import { slurmShape } from '../../../../src/model/slurm.ts';
import type { ViewNode } from '../../../../src/model/view.ts';
import { clusterView, viewNode } from '../../model/views.ts';
import { applied, emptyLog as empty, type LogState as Log } from '../k3s/log-state.ts';

const ids = ['a', 'b', 'c'] as const;
const service = 'slurm';

type Said = Pick<ServiceReport, 'state' | 'step' | 'problems' | 'detail'>;
const ready: Said = { state: 'ready', step: '', detail: '' };

const viewOf = (log: Log, self: string, nodes: readonly ViewNode[]) =>
  clusterView({ ...log, self: { id: self, name: self, ip: '100.64.0.1' }, nodes });

const controllerIn = ({ assignments }: Log) => assignments.find(({ role }) => role === 'controller');

/** Applies the leader's decisions until there are none left. @throws Error if this takes too many rounds */
function decided(log: Log, self: string, nodesOf: (log: Log) => readonly ViewNode[]): Log {
  let after = log;
  for (let round = 0; round < 6; round++) {
    const decisions = decideSlurm(viewOf(after, self, nodesOf(after)));
    if (decisions.length === 0) return after;
    assert.ok(
      !decisions.some(({ kind }) => kind === 'keep' || kind === 'revoke'),
      'SLURM needs no decisions of these kinds',
    );
    after = decisions.reduce(applied, after);
  }
  throw new Error('the leader never stops deciding');
}

const able: Capability[] = ['slurm-controller', 'slurm-worker'];
const nodeOf = (id: string, change: Partial<ViewNode> = {}) =>
  viewNode({ id, capabilities: able, ...change });

/** Returns the reports of a node that sends `said` for all its roles. `behind` makes them reports about previous assignments. */
const reportsOf = ({ assignments }: Log, id: string, said: Said, behind = 0) =>
  assignments
    .filter(({ node }) => node === id)
    .map(({ role, token }) => ({ service, role, token: token - behind, ...said }));

/** Every node sends the same report for all its roles. `changes` are further properties of nodes. */
const saying =
  (said: Said, changes: Readonly<Record<string, Partial<ViewNode>>> = {}) =>
  (log: Log) =>
    ids.map(id => {
      const { reports = [], ...change } = changes[id] ?? {};
      return nodeOf(id, { ...change, reports: [...reportsOf(log, id, said), ...reports] });
    });

const anySaid = fc.oneof(
  fc.constant(ready),
  fc.record({
    state: fc.constantFrom('starting' as const, 'failing' as const),
    step: fc.constantFrom('', ...partsOf('controller'), ...partsOf('worker'), 'unknown step'),
    reason: fc.constantFrom(
      '',
      'slurmctld-missing',
      'slurmd-missing',
      'wrong-cluster-name',
      'port-in-use',
      'unexpected',
    ),
    detail: fc.constantFrom('', 'process 17 died', 'process 23 died'),
  }),
);
const anyNodes = fc.tuple(
  ...ids.map(() =>
    fc.record({
      state: fc.constantFrom('alive' as const, 'suspect' as const, 'dead' as const),
      capabilities: fc.subarray(able),
      said: anySaid,
      /** 1 if the report belongs to a previous role assignment. */
      behind: fc.constantFrom(0, 1),
    }),
  ),
);

test('for any reports and any leader, the decisions come to an end, and there is at most one controller', () => {
  const anyRun = fc.array(fc.tuple(fc.constantFrom(...ids), anyNodes), { maxLength: 12 });
  fc.assert(
    fc.property(anyRun, run => {
      let log = empty;
      for (const [leader, nodes] of run) {
        log = decided(log, leader, now =>
          nodes.map(({ state, capabilities, said, behind }, i) => {
            const id = ids[i] ?? '';
            return nodeOf(id, { state, capabilities, reports: reportsOf(now, id, said, behind) });
          }),
        );
        assert.ok(log.assignments.filter(({ role }) => role === 'controller').length <= 1);
        for (const { node, role, token } of log.assignments) {
          const joins = log.operations.filter(each => each.token === token);
          assert.ok(joins.length === 1 || joins.length === 2, `${joins.length} joins of ${node} as ${role}`);
          assert.ok(joins.filter(({ outcome }) => outcome === 'running').length <= 1);
        }
      }
      const end = decided(log, 'a', saying(ready));
      assert.ok(!end.operations.some(({ outcome }) => outcome === 'running'), 'a join of a ready node ends');
    }),
    { numRuns: 500 },
  );
});

test('the leader becomes the controller if it can, and otherwise the capable node with the lowest ID', () => {
  const controllerOf = (leader: string, capable: readonly string[]) => {
    const nodes = ids.map(id => nodeOf(id, capable.includes(id) ? {} : { capabilities: ['slurm-worker'] }));
    return controllerIn(decided(empty, leader, () => nodes))?.node;
  };
  assert.equal(controllerOf('b', ['a', 'b', 'c']), 'b');
  assert.equal(controllerOf('a', ['b', 'c']), 'b');
  assert.equal(controllerOf('a', []), undefined);
});

test('a new cluster turns on accounting if a possible controller can run it, and otherwise leaves it pending', () => {
  const decisions = (capable: readonly string[]) => {
    const more = (id: string): Capability[] => (capable.includes(id) ? ['slurm-accounting'] : []);
    const nodes = ids.map(id => nodeOf(id, { capabilities: ['slurm-controller', ...more(id)] }));
    return accountingFromStart(viewOf(empty, 'a', nodes));
  };
  const accountingOf = (capable: readonly string[]) =>
    slurmShape.parse(decisions(capable).find(each => each.kind === 'configure')?.settings).accounting;
  for (const capable of [ids, ['a']]) assert.equal(accountingOf(capable).enabled, true);
  assert.deepEqual(accountingOf([]), { enabled: false, pending: true, keepMonths: 24 });
});

test('if the munge key was lost with the previous leader, the next leader creates a new key', () => {
  const log = decided(empty, 'a', saying(ready));
  assert.deepEqual(decideSlurm(viewOf({ ...log, secretNames: [] }, 'b', saying(ready)(log))), [
    { kind: 'secret', name: 'slurm/munge.key', bytes: 1024 },
  ]);
});

test('a daemon that crashes again and again adds only a few entries to the log', () => {
  let log = decided(empty, 'a', () => ids.map(id => nodeOf(id)));
  const before = log.index;
  for (let pass = 0; pass < 200; pass++) {
    const starting = { state: 'starting', step: 'slurmd', detail: 'start slurmd' } as const;
    log = decided(log, 'a', saying(starting));
    const detail = `running slurmd failed: process ${pass} died`;
    log = decided(
      log,
      'a',
      saying({
        state: 'failing',
        step: 'registered',
        problems: [newProblem('unexpected', { cause: detail })],
        detail: '',
      }),
    );
  }
  assert.ok(log.index - before <= 12, `${log.index - before} entries after 200 passes`);
});

test('a join that is no longer in the list of operations is not repeated', () => {
  const kept = 200;
  const assignments = Array.from({ length: kept + 50 }, (_, i) => {
    return { service, role: i === 0 ? 'controller' : 'worker', node: `n${i}`, token: 100 + i };
  });
  const operations = assignments.slice(-kept).map(assignment => {
    const id = assignment.token + 1000;
    return { ...assignment, id, kind: 'join', steps: [], outcome: 'done', reason: '' } as const;
  });
  const log: Log = { ...empty, assignments, operations, secretNames: ['slurm/munge.key'] };
  const nodes = assignments.map(({ node }) =>
    nodeOf(node, { capabilities: [], reports: reportsOf(log, node, ready) }),
  );
  assert.deepEqual(decideSlurm(viewOf(log, 'n0', nodes)), []);
});

const withRelease = (version: string) => ({ facts: { versions: { slurm: version } } });

test('the node with the newest SLURM release becomes the first controller, because slurmctld rejects a newer slurmd', () => {
  const [a, b, c] = ['22.05.8', '23.02.1', '22.05.9'].map(withRelease);
  const holderOf = (newest: Partial<ViewNode>) => {
    const nodes = [nodeOf('a', a), nodeOf('b', { ...b, ...newest }), nodeOf('c', c)];
    return controllerIn(decided(empty, 'a', () => nodes))?.node;
  };
  assert.equal(holderOf({}), 'b');
  assert.equal(holderOf({ state: 'dead' }), 'a', 'an absent node is not considered');
});

const standbyFor = (token: number) => ({ service, role: 'standby', token, ...ready });

test('a controller that has served is replaced only by a node with a copy of its state', () => {
  const first = decided(empty, 'a', saying(ready));
  const from = controllerIn(first)?.token ?? 0;
  const moved = applied(first, { kind: 'move', service, role: 'controller', node: 'b', from });
  const log = decided(moved, 'c', saying(ready));
  const full: Said = {
    state: 'failing',
    step: 'answering',
    problems: [newProblem('state-disk-full')],
    detail: '',
  };
  const successorWith = (token: number, before: Log) =>
    controllerIn(decided(before, 'c', saying(full, { c: { reports: [standbyFor(token)] } })))?.node;
  assert.equal(successorWith(from, log), 'b');
  assert.equal(successorWith(moved.index, log), 'c');
  assert.equal(successorWith(from, moved), 'c', 'the previous controller has never served');
});

test('only a node with the same SLURM release as the controller, or with an unknown release, takes over the role', () => {
  const log = decided(empty, 'a', saying(ready));
  const { node, token = 0 } = controllerIn(log) ?? {};
  assert.equal(node, 'a');
  const successorWith = (change: Partial<ViewNode>) => {
    const a = { state: 'dead', ...withRelease('22.05.8') } as const;
    const b = { ...change, reports: [standbyFor(token)] };
    return controllerIn(decided(log, 'b', saying(ready, { a, b })))?.node;
  };
  assert.equal(successorWith(withRelease('22.05.2')), 'b');
  assert.equal(successorWith({}), 'b');
  assert.equal(successorWith(withRelease('21.08.8')), 'a', 'an older release cannot read the state');
  assert.equal(
    successorWith(withRelease('23.02.1')),
    'a',
    'no other node could take over from a newer release',
  );
});

test('after the controller has been removed from the cluster, a node with a newer SLURM release does not keep others from taking over', () => {
  const log = decided(empty, 'a', saying(ready));
  const reports = [standbyFor(controllerIn(log)?.token ?? 0)];
  const nodes = [nodeOf('b', { ...withRelease('22.05.8'), reports }), nodeOf('c', withRelease('24.11.5'))];
  assert.equal(controllerIn(decided(log, 'c', () => nodes))?.node, 'b');
});
