// Tests how ClusterOS reads and extends etcd's write-ahead log. The records come from a real server with k3s v1.35.1 (etcd 3.6.7).
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { endOf, withCommitted } from '../../../../src/integrations/k3s/datastore/etcd-log.ts';

/**
 * The first records in the log of a follower: a checksum, the member's IDs, an empty snapshot and state, the snapshot from the leader, and
 * the state after that snapshot.
 */
const recorded = Uint8Array.fromBase64(
  'BAAAAAAAAIQIBBAAAAAAAB4AAAAAAACCCAEQppHpvAcaFAi66dnDvuC8xhsQxtquxdrOjPlLAAAOAAAAAAAAgggFELLB3aAOGgQIABAAAAAQAAAAAAAAAAgDEPXviY' +
    'wGGgYIAhAAGAAnAAAAAAAAgQgFEI+3iasMGh0IhwQQAhoWCIvewtrC5pPzIxC66dnDvuC8xhsoAAARAAAAAAAAhwgDEM6P0YYJGgcIAhAAGIcEAAAAAAAAAA==',
);
const lastRecordBytes = 32;

test('a state record is written exactly as etcd writes it, including the checksum', () => {
  const before = recorded.slice();
  before.fill(0, recorded.length - lastRecordBytes);
  assert.deepEqual(withCommitted(before, 519), recorded);
});

test('the end of a log is its last entry, or the snapshot that it starts from', () => {
  assert.deepEqual(endOf([recorded]), { term: 2, index: 519 });
  assert.equal(endOf([new Uint8Array(64)]), undefined);
  assert.equal(endOf([]), undefined);
});

test('a log is not changed if it has no state record, or no room for another one', () => {
  assert.equal(withCommitted(recorded, 520), undefined);
  assert.equal(withCommitted(new Uint8Array(1024), 520), undefined);
});
