// Tests how the admin API reports the outcome of a leadership transfer, and how commands wait through an election.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { transferLeader } from '../../../src/agent/handlers/leader.ts';
import { decisionRetryMs } from '../../../src/agent/limits.ts';
import { decide } from '../../../src/agent/request/decide.ts';
import type { AdminContext } from '../../../src/agent/request/handler.ts';

/** A cluster that atlas leads. `winners` are the leaders after each wait, empty during an election. Each node's ID is its name. */
function clusterWhere(...winners: string[]): AdminContext {
  const records = ['atlas', 'borea', 'ceres'].map(name => ({ id: name, name, address: '', state: 'alive' }));
  const agent = {
    leadership: { leader: 'atlas', role: 'follower', term: 1, sinceMs: 0 },
    nowMs: 0,
    consensus: { logIndexes: { applied: 1 } },
    configuration: { voters: records.map(({ id }) => id) },
    records: () => records,
    isRemoved: () => false,
    record: (id: string) => records.find(each => each.id === id),
    nameOf: (id: string) => id,
    async until(isDone: () => boolean, timeoutMs: number) {
      if (isDone()) return;
      agent.nowMs += timeoutMs;
      agent.leadership.leader = winners.shift() ?? agent.leadership.leader;
    },
  };
  const peers = {
    handOver: async () => '',
    confirm: async () => ({ index: 1 }),
    decide: async () => ({ refused: '', index: 1 }),
  };
  return { agent, peers, caller: { name: '' } } as unknown as AdminContext;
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

/** A cluster in which borea wins an election after 20 s, and a caller who waits for `timeoutMs`. */
function duringElection(timeoutMs: number, notices = new Set<string>()): AdminContext {
  const admin = clusterWhere(...Array(20_000 / decisionRetryMs).fill(''), 'borea');
  Object.assign(admin.agent.leadership, { leader: '' });
  return {
    ...admin,
    deadline: { leftMs: () => timeoutMs - admin.agent.nowMs, explain: text => notices.add(text) },
  };
}

test('a command waits through a long election, and says so', async () => {
  const notices = new Set<string>();
  await decide(duringElection(60_000, notices), { kind: 'want-voters', count: 3 });
  assert.deepEqual([...notices], ['waiting for a leader']);
  assert.equal((await transferLeader(duringElection(60_000), { member: 'borea' })).name, 'borea');
});

test("a command gives its reason just before the caller's timeout", async () => {
  const admin = duringElection(10_000);
  await assert.rejects(decide(admin, { kind: 'want-voters', count: 3 }), /an election is in progress/);
  assert.equal(Math.floor(admin.agent.nowMs / 1000), 9);
});
