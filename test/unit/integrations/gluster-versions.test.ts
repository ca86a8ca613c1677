// Which members get the copies of the shared folders if their versions of GlusterFS differ.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fittingMembers, withVersionAdvice } from '../../../src/integrations/gluster/versions.ts';
import type { ServiceReport } from '../../../src/model/report.ts';
import type { ClusterView } from '../../../src/model/view.ts';
import { clusterView, viewNode } from './views.ts';

/** The members are a, b, c and so on. The view is that of a. */
function viewOf(versions: readonly number[], holders = ''): ClusterView {
  const nodes = versions.map((version, at) =>
    viewNode({ id: 'abcde'.charAt(at), capabilities: ['home-storage', `home-version=${version}`] }),
  );
  const assignments = [...holders].map((node, token) => ({ service: 'home', role: 'storage', node, token }));
  return clusterView({ self: nodes[0], nodes, assignments } as Partial<ClusterView> as ClusterView);
}

test('the copies go to members of one version', () => {
  const chosen = (view: ClusterView) => fittingMembers(view).reduce((ids, { id }) => ids + id, '');
  assert.equal(chosen(viewOf([10, 11, 10])), 'b', 'the newest, if no version gives three copies');
  assert.equal(chosen(viewOf([10, 11, 10, 10])), 'acd');
  assert.equal(chosen(viewOf([10, 11, 11, 11], 'a')), 'a', 'the present copy decides');
  assert.equal(chosen(viewOf([11, 10, 10, 10], 'abc')), 'bcd', 'one member has moved to its next release');
});

test('a version that costs a copy is reported', () => {
  const ready = { state: 'ready', reason: '' } as ServiceReport;
  const reason = (view: ClusterView) => withVersionAdvice(view, ready).reason;
  assert.equal(reason(viewOf([10, 11, 11], 'a')), '');
  assert.equal(reason(viewOf([10, 11, 11, 11], 'a')), 'one-copy');
  assert.equal(reason(viewOf([11, 10, 10], 'abc')), 'version-differs');
});
