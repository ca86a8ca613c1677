// Tests when a node accepts a cluster key from a peer, which may be hostile.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Agent } from '../../../src/agent/agent.ts';
import { keyIdOf } from '../../../src/agent/identity/cluster-keys.ts';
import { KeyFollower } from '../../../src/agent/key-follower.ts';
import type { GrpcPeerTransport } from '../../../src/agent/peers/transport.ts';
import { keysFrom } from './loopback.ts';

const next = keysFrom('new').current;
const nextId = keyIdOf(next);

function setUp({ isMember, isTicket = false }: { readonly isMember: boolean; readonly isTicket?: boolean }) {
  const keys = keysFrom('old', isTicket);
  const timers: (() => void)[] = [];
  let wake = (_isLate: boolean) => {};
  const cluster = { leader: '', isMember, wanted: undefined as string | undefined, asked: 0 };
  const agent = {
    options: { id: 'self', onFatal: (error: unknown) => assert.fail(String(error)) },
    events: { report: () => {} },
    get state() {
      return cluster.wanted === undefined ? {} : { clusterKey: { id: cluster.wanted, former: '' } };
    },
    get leadership() {
      return { leader: cluster.leader };
    },
    isAdmitted: () => cluster.isMember,
    records: () => {
      cluster.asked += 1;
      return [];
    },
    until: (isTrue: () => boolean) =>
      new Promise<void>(resolve => {
        wake = isLate => void ((isLate || isTrue()) && resolve());
      }),
  } as unknown as Agent;
  const transport = { expelStrangers: () => {} } as unknown as GrpcPeerTransport;
  const setTimer = (_delayMs: number, run: () => void) => {
    timers.push(run);
    return () => void timers.splice(timers.indexOf(run), 1);
  };
  const follower = new KeyFollower({ agent, keys, transport, setTimer });
  /** @param isLate also ends the wait for the next attempt */
  const change = async (to: Partial<typeof cluster>, isLate = false) => {
    Object.assign(cluster, to);
    wake(isLate);
    await new Promise(resolve => setImmediate(resolve));
  };
  return { keys, follower, change, timers, cluster };
}

test('a member with a leader accepts only the key that the cluster has committed', async () => {
  const { keys, follower, change } = setUp({ isMember: true });
  const own = keys.id;
  await change({ leader: 'a' });
  await assert.rejects(follower.offered(next), /this machine already has the current key/);
  assert.equal(keys.id, own);
  await change({ wanted: nextId });
  await assert.rejects(follower.offered(keysFrom('false').current));
  await follower.offered(next);
  assert.deepEqual([keys.id, keys.isOnTrial], [nextId, false]);
});

test('a member that was off keeps its own key until the cluster state confirms the new key', async () => {
  const { keys, follower, change, timers } = setUp({ isMember: true });
  const own = keys.id;
  await follower.offered(next);
  assert.deepEqual([keys.id, keys.isOnTrial], [nextId, true]);
  await change({ leader: 'a' });
  assert.equal(keys.isOnTrial, true, 'it has not read the log yet');
  await change({ wanted: nextId });
  assert.deepEqual([keys.id, keys.isOnTrial], [nextId, false]);
  assert.equal(timers.length, 0);

  const misled = setUp({ isMember: true });
  await misled.follower.offered(keysFrom('false').current);
  for (const end of misled.timers) end();
  assert.deepEqual([misled.keys.id, misled.keys.isOnTrial], [own, false]);
  await misled.follower.offered(keysFrom('outdated').current);
  await assert.rejects(misled.follower.offered(next), /different cluster keys/);
  assert.equal(misled.keys.id, own, 'the next peer can send the right key');
});

test('a machine with a ticket stores the key once it is a member', async () => {
  const { keys, follower, change } = setUp({ isMember: false, isTicket: true });
  await follower.offered(next);
  // A second peer sends the same key.
  await follower.offered(next);
  assert.equal(keys.isTicket, false);
  await change({ leader: 'a' });
  assert.equal(keys.isOnTrial, true);
  await change({ isMember: true });
  assert.deepEqual([keys.id, keys.isOnTrial, keys.isTicket], [nextId, false, false]);
});

test('a machine with a ticket still gets the key if it became a member before it stored the key', async () => {
  const { keys, follower, change } = setUp({ isMember: true, isTicket: true });
  await change({ leader: 'a' });
  await follower.offered(next);
  await change({ leader: 'b' });
  assert.deepEqual([keys.id, keys.hasTicket], [nextId, false]);
});

test('a member that cannot get the current key retries after a delay, not after each change', async () => {
  const { change, cluster } = setUp({ isMember: true });
  await change({ leader: 'a', wanted: nextId });
  for (let n = 0; n < 10; n++) await change({});
  assert.equal(cluster.asked, 1);
  await change({}, true);
  assert.equal(cluster.asked, 2);
});
