// Tests how the admin API reports the outcome of a leadership transfer.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AdminContext } from '../../../src/agent/admin/handler.ts';
import { transferLeader } from '../../../src/agent/admin/leader.ts';

/** A cluster that atlas leads. `winners` are the leaders after each wait, empty during an election. Each node's ID is its name. */
function clusterWhere(...winners: string[]): AdminContext {
  const records = ['atlas', 'borea', 'ceres'].map(name => ({ id: name, name, address: '', state: 'alive' }));
  const agent = {
    leadership: { leader: 'atlas', role: 'follower', term: 1, sinceMs: 0 },
    nowMs: 0,
    records: () => records,
    isRemoved: () => false,
    record: (id: string) => records.find(each => each.id === id),
    nameOf: (id: string) => id,
    async until(_isDone: unknown, timeoutMs: number) {
      agent.nowMs += timeoutMs;
      agent.leadership.leader = winners.shift() ?? agent.leadership.leader;
    },
  };
  const peers = { handOver: async () => '', confirm: async () => ({ index: 1 }) };
  return { agent, peers } as unknown as AdminContext;
}

test('a transfer succeeds if the target wins the election, or if no target was given', async () => {
  assert.equal((await transferLeader(clusterWhere('borea'), { member: 'borea' })).name, 'borea');
  assert.equal((await transferLeader(clusterWhere('ceres'), { member: '' })).name, 'ceres');
});

test('a transfer outlasts a failed attempt, a slow election and a wrong winner', async () => {
  const cluster = clusterWhere('atlas', '', 'ceres', 'borea');
  assert.equal((await transferLeader(cluster, { member: 'borea' })).name, 'borea');
});

test('a transfer fails if another voter wins every election', async () => {
  await assert.rejects(
    async () => transferLeader(clusterWhere('ceres'), { member: 'borea' }),
    /ceres is the leader instead of borea/,
  );
});
