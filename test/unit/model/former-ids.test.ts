// The IDs of a machine's earlier clusters.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  displacedBy,
  lastKnownId,
  noKnownIds,
  retirementsFor,
  withIssued,
} from '../../../src/model/former-ids.ts';
import { noUsers } from '../../../src/model/users.ts';
import { viewNode } from './views.ts';

const first = withIssued(noKnownIds, { ...noUsers, issued: { 1000: 'owner', 20000: 'ada' } });

test('files lose an ID only if the next cluster has given it to another name, and no account here has it', () => {
  assert.deepEqual(retirementsFor(first, [], [['ada', 20_000]]), []);
  const owner = (['passwd', 'group'] as const).map(database => ({
    database,
    name: 'owner',
    id: 1000,
    isLocal: true,
  }));
  const changes = retirementsFor(first, owner, [
    ['eve', 1000],
    ['bob', 20_000],
  ]);
  assert.deepEqual(
    changes.map(({ database, from, to }) => [database, from, to]),
    [
      ['passwd', 20_000, 2_001_020_000],
      ['group', 20_000, 2_001_020_000],
    ],
  );
});

test('a machine that returns to its second cluster leaves the files of that one alone', () => {
  const second = withIssued(first, { ...noUsers, issued: { 20000: 'bob' } });
  assert.deepEqual(retirementsFor(second, [], [['bob', 20_000]]), []);
  assert.deepEqual(displacedBy(second, [{ name: 'bob', id: 20_000 }]), [{ name: 'ada', id: 20_000 }]);
  assert.deepEqual(displacedBy(first, [{ name: 'ada', id: 20_001 }]), [{ name: 'ada', id: 20_000 }]);
});

test('the IDs on a machine that is off still count', () => {
  const nodes = [viewNode({ id: 'a' }), viewNode({ id: 'b', state: 'dead', facts: { lastKnownId: 20_007 } })];
  assert.equal(lastKnownId({ nodes }), 20_007);
});
