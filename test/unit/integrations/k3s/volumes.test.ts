import assert from 'node:assert/strict';
import { test } from 'node:test';
import { portable } from '../../../../src/integrations/k3s/backup/portable.ts';
import { type ClaimingPod, planMoves } from '../../../../src/integrations/k3s/volumes/plan.ts';

const pod = (name: string, fields: Partial<ClaimingPod> = {}): ClaimingPod => ({
  name,
  claims: ['data'],
  node: '',
  isGated: false,
  hasOtherGate: false,
  isLeaving: false,
  wantedNode: '',
  isPinned: false,
  isStuck: false,
  ...fields,
});
const gated = (name: string, fields: Partial<ClaimingPod> = {}) => pod(name, { isGated: true, ...fields });
const owner = (kind: string, uid: string) => ({ owner: { kind, uid } });

function plan(...pods: readonly ClaimingPod[]): string {
  const moves = planMoves({
    pods,
    isExclusive: new Map([
      ['data', true],
      ['dumps', true],
      ['home', false],
    ]),
    nodes: new Map([
      ['atlas', 'open'],
      ['borea', 'open'],
      ['drained', 'cordoned'],
    ]),
  });
  return moves.map(move => Object.values(move).join(' ').trim()).join('; ');
}

test('a pod joins the machine that uses its ReadWriteOnce volume', () => {
  assert.equal(plan(gated('new')), 'release new');
  assert.equal(plan(pod('old', { node: 'atlas' }), gated('new')), 'release new atlas');
  assert.equal(
    plan(pod('old', { node: 'atlas' }), gated('dump', { claims: ['dumps', 'data'] })),
    'release dump atlas',
  );
  assert.equal(
    plan(pod('old', { node: 'atlas', claims: ['home'] }), gated('new', { claims: ['home'] })),
    'release new',
  );
  assert.equal(plan(pod('old', { node: 'atlas' }), gated('other', { claims: ['dumps'] })), 'release other');
});

test('of two new pods, the second waits until the first has a machine', () => {
  assert.equal(plan(gated('one'), gated('two')), 'release one');
  assert.equal(plan(pod('one'), gated('two')), '');
});

test('a pod that somebody else holds back does not keep its volume from the next one', () => {
  assert.equal(plan(gated('queued', { hasOtherGate: true }), gated('next')), 'release next');
});

test('a pod waits if it cannot join that machine, or if its claim is not known yet', () => {
  for (const old of [{ node: 'drained' }, { node: 'silent' }, { node: 'atlas', isLeaving: true }])
    assert.equal(plan(pod('old', old), gated('new')), '', JSON.stringify(old));
  assert.equal(plan(pod('old', { node: 'atlas' }), gated('new', { wantedNode: 'borea' })), '');
  const both = gated('both', { claims: ['data', 'dumps'] });
  assert.equal(
    plan(pod('one', { node: 'atlas' }), pod('two', { node: 'borea', claims: ['dumps'] }), both),
    '',
  );
  assert.equal(plan(gated('early', { claims: ['missing'] })), '');
});

test('a pod that was given up on a silent machine holds back the pods of any volume that it has', () => {
  const atHome = { claims: ['home'] };
  assert.equal(plan(pod('old', { ...atHome, node: 'silent', isLeaving: true }), gated('new', atHome)), '');
  assert.equal(
    plan(pod('old', { ...atHome, node: 'atlas', isLeaving: true }), gated('new', atHome)),
    'release new',
  );
});

test('a pod that fits nowhere does not block its correction, unless deleting it would cost something', () => {
  const fixed = gated('fixed', owner('ReplicaSet', 'v2'));
  assert.equal(plan(pod('huge', { isStuck: true, ...owner('ReplicaSet', 'v1') }), fixed), 'replace huge');
  for (const spared of [owner('ReplicaSet', 'v2'), owner('Job', 'j'), {}])
    assert.equal(plan(pod('huge', { isStuck: true, ...spared }), fixed), '');
});

test('a pod that still waits for the machine of an ended pod is replaced', () => {
  const pinned = pod('new', { isStuck: true, isPinned: true, wantedNode: 'drained', ...owner('Job', 'j') });
  assert.equal(plan(pinned), 'replace new');
  assert.equal(plan(pod('old', { node: 'drained' }), pinned), '');
});

test('a backup does not tie a pod to the machine that had its volume', () => {
  const saved = (annotations: Record<string, string>) =>
    portable('v1', 'Pod', {
      metadata: { name: 'db', namespace: 'ada', uid: '', labels: {}, annotations, ownerReferences: [] },
      spec: { nodeSelector: { 'kubernetes.io/hostname': 'atlas', disk: 'ssd' } },
    });
  const pinned = saved({ 'clusteros.io/follows-volume': 'atlas' });
  assert.deepEqual([pinned?.spec, pinned?.metadata.annotations], [{ nodeSelector: { disk: 'ssd' } }, {}]);
  assert.deepEqual(saved({})?.spec, { nodeSelector: { 'kubernetes.io/hostname': 'atlas', disk: 'ssd' } });
});
