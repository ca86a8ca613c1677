// Tests that machines with an old cluster key or a ticket can get the current key, but cannot do anything else.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { type ClusterKeys, keyIdOf } from '../../../src/agent/identity/cluster-keys.ts';
import { nonceOf, sealerFrom } from '../../../src/agent/identity/sealing.ts';
import { type KeyCheck, KeyRefusal } from '../../../src/agent/peers/key-exchange.ts';
import type { ClusterState } from '../../../src/model/state/cluster-state.ts';
import { identityOf, keysFrom, openLoopback } from './loopback.ts';

const refuseAll: KeyCheck = () => Promise.reject(new KeyRefusal('no key for you'));

/** Opens a node. @param members names of the members that this node knows */
function openNode(
  t: TestContext,
  name: string,
  keys: ClusterKeys,
  members: readonly string[] = [],
  check = refuseAll,
) {
  const admitted = members.map(each => identityOf(each).id);
  const keyHandlers = Promise.resolve({
    check,
    describe: () => '',
    onKey: (key: Uint8Array) => keys.replace(key),
  });
  return openLoopback(t, name, { keys, keyHandlers, directory: { isAdmitted: id => admitted.includes(id) } });
}

/** Returns the keys of a member whose cluster has replaced the cluster key `former` with `text`, and has created `ticket`. */
function replacedKeys(text: string, former: string, ticket: string): ClusterKeys {
  const keys = keysFrom(text);
  const joined = keysFrom(former).current;
  const clusterKey = { id: keys.id, former: keys.seal(joined) };
  const secret = keysFrom(ticket).current;
  const tickets = { [keyIdOf(secret)]: { sealed: keys.seal(secret), untilMs: 1 } };
  return keysFrom(text, false, { clusterKey, tickets });
}

const members = ['atlas', 'borea'];

test('a member with an old key gets the current key and connects with it', async t => {
  const asked: string[] = [];
  const check: KeyCheck = async (id, keyId) => void asked.push(`${id} ${keyId}`);
  const atlas = await openNode(t, 'atlas', replacedKeys('new', 'old', 'ticket'), members, check);
  const borea = await openNode(t, 'borea', keysFrom('old'), members);
  const former = borea.keys.id;
  borea.transport.dial(atlas.address);
  await Promise.all([borea.until('up'), atlas.until('up')]);
  assert.deepEqual(asked, [`${borea.id} ${former}`]);
  assert.equal(borea.keys.id, atlas.keys.id);
});

test('a new machine gets the key in exchange for its ticket, or the reason if the ticket has expired', async t => {
  let isVoid = true;
  const atlas = await openNode(t, 'atlas', replacedKeys('new', 'old', 'ticket'), ['atlas'], async () => {
    if (isVoid) throw new KeyRefusal('the ticket has expired');
  });
  const fresh = await openNode(t, 'fresh', keysFrom('ticket', true));
  fresh.transport.dial(atlas.address);
  const expired = { reason: 'old-key', detail: 'the ticket has expired' };
  assert.partialDeepStrictEqual(await fresh.until('unreachable'), expired);
  assert.equal(fresh.keys.isTicket, true);
  isVoid = false;
  fresh.transport.dial(atlas.address);
  await fresh.until('up');
  assert.equal(fresh.keys.isTicket, false);

  const other = await openNode(t, 'other', keysFrom('unknown ticket', true));
  other.transport.dial(atlas.address);
  assert.equal((await other.until('unreachable')).reason, 'old-key');
});

test('a machine with an old key can neither open a stream nor send a request', async t => {
  const atlas = await openNode(t, 'atlas', replacedKeys('new', 'old', 'ticket'), members);
  const borea = await openNode(t, 'borea', keysFrom('old'), members);
  const client = await borea.transport.client(atlas.address, atlas.id);
  t.after(() => client.close());
  const error = await new Promise(resolve => client.links({ members: [] }, resolve));
  assert.match(String(error), /UNIMPLEMENTED/);
  assert.deepEqual(atlas.events, []);
});

test('secrets stay readable while the key is replaced', async () => {
  const state: { clusterKey?: NonNullable<ClusterState['clusterKey']> } = {};
  const keys = keysFrom('old', false, state);
  const sealed = keys.seal(new Uint8Array([1, 2, 3]));
  const next = keysFrom('new').current;
  await keys.expect(next);
  assert.equal(keys.expected('unknown'), undefined);
  assert.deepEqual(keys.expected(keyIdOf(next)), next);
  await keys.replace(next);
  const former = sealerFrom(next, count => new Uint8Array(count)).seal(keysFrom('old').current);
  state.clusterKey = { id: keys.id, former };
  assert.deepEqual(keys.open(sealed), new Uint8Array([1, 2, 3]));
  const renewed = keys.renew(sealed);
  assert.deepEqual(keysFrom('new').open(renewed), new Uint8Array([1, 2, 3]));
  assert.equal(nonceOf(renewed), nonceOf(sealed), 'services see the same secret');
});

test('old keys and keys with a wrong length are rejected', async () => {
  const keys = keysFrom('old');
  const former = keys.current;
  await keys.replace(keysFrom('new').current);
  await assert.rejects(keys.expect(former), /cannot reuse an old cluster key/);
  assert.equal(keys.find(keyIdOf(former))?.isFull, false);
  for (const length of [0, 5, 33]) {
    await assert.rejects(keys.replace(new Uint8Array(length)), /32 bytes/);
    await assert.rejects(keys.expect(new Uint8Array(length)), /32 bytes/);
    assert.throws(() => keys.try(new Uint8Array(length)), /32 bytes/);
  }
});

test('a key on trial is not stored, and the node uses its own key again after the trial', async () => {
  const keys = keysFrom('old');
  const [own, other] = [keys.id, keysFrom('other').current];
  keys.try(other);
  assert.equal(keys.id, keyIdOf(other));
  assert.equal(keys.find(own)?.isFull, true, 'other members may still have that key');
  keys.revert();
  assert.equal(keys.id, own);
  assert.equal(keys.find(keyIdOf(other)), undefined);
});

test('a machine that has only a ticket accepts no connections', () => {
  const keys = keysFrom('ticket', true);
  assert.equal(keys.find(keys.id), undefined);
});
