// Tests when a node leaves its cluster: to join another cluster, or because the cluster can no longer elect a leader.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Discovery, type FoundingPolicy } from '../../../src/election/bootstrap.ts';
import { Election } from '../../../src/election/election.ts';
import type { Entry, Payload } from '../../../src/election/entry.ts';
import { aloneMaxMs, discoveryWindowMs, leaderlessBeforeYieldMs } from '../../../src/election/limits.ts';
import type { ElectionEffect, MemberAdvice } from '../../../src/election/messages.ts';
import { nothingSaved } from '../../../src/election/replica.ts';
import { member } from './member-advice.ts';

const own = 'c'.repeat(32);
const other = 'd'.repeat(32);

/** What the node `a` decides after it has been without a leader for a while. It knows the nodes `b` and `v` of its cluster. */
function decisionWith(members: readonly MemberAdvice[], voters = ['v'], roles: readonly string[] = []) {
  const discovery = new Discovery('a', { kind: 'auto' }, 0);
  discovery.advise(members, false, 0);
  const configuration = { voters, outgoing: [], learners: [] };
  const nodes = Object.fromEntries(['a', 'b', 'v'].map(id => [id, { id, name: id, admittedAt: 1 }]));
  const assignments = roles.map(role => ({ service: 'slurm', role, node: 'b', token: 5 }));
  const raft = { clusterId: own, configuration, commitIndex: 5, lastIndex: 5 };
  return discovery.decideLeaving(raft, { nodes, assignments, recoveries: [] }, leaderlessBeforeYieldMs);
}

test('a node leaves its cluster when all voters have left', () => {
  const [stay, leave] = [{ kind: 'stay' }, { kind: 'leave', inFavourOf: '' }];
  assert.deepEqual(decisionWith([member('v', '')]), leave);
  assert.deepEqual(decisionWith([member('v', other)]), leave);
  assert.deepEqual(decisionWith([member('v', own)]), stay);
  assert.deepEqual(decisionWith([]), stay, 'a voter that was never seen may still appear');
  const offline = member('v', '', { alive: false });
  assert.deepEqual(decisionWith([offline]), stay, 'a voter that is offline has not left');
  assert.deepEqual(decisionWith([member('v', '')], ['v', 'w']), stay);
  const assigned = decisionWith([member('v', '')], ['v'], ['worker']);
  assert.deepEqual(assigned, stay, 'a node stays in a cluster that has role assignments');
  const recovered = { formerClusters: [own] };
  assert.deepEqual(decisionWith([member('v', other, recovered)]), { kind: 'leave', inFavourOf: other });
  const claimed = decisionWith([member('stranger', other, recovered)], ['v'], ['worker']);
  assert.equal(claimed.kind, 'conflict', 'only a machine can have recovered the cluster');
});

test('a cluster without services yields to a cluster that runs services, whatever their IDs are', () => {
  for (const busy of ['0'.repeat(32), 'f'.repeat(32)]) {
    const members = ['b', 'v'].map(id => member(id, busy, { isServing: true }));
    assert.deepEqual(decisionWith(members, ['a']), { kind: 'leave', inFavourOf: busy });
  }
});

const newNode = (bootstrap: FoundingPolicy) =>
  new Election({
    id: 'a',
    name: 'node-a',
    clusterName: 'lab',
    bootstrap,
    saved: nothingSaved,
    random: () => 0.5,
    nowMs: 0,
  });

test('a node that waits for a cluster sleeps between its checks', () => {
  const election = newNode({ kind: 'join' });
  let ticks = 0;
  for (let nowMs = 0; nowMs < 60_000; nowMs = Math.max(nowMs + 1, election.nextWakeMs()), ticks++)
    election.step({ kind: 'tick' }, nowMs);
  assert.ok(ticks <= 60_000 / discoveryWindowMs + 1, `${ticks} ticks in a minute`);
});

test('a node that is slow to start still gives its peers the whole time to answer', () => {
  const discovery = new Discovery('a', { kind: 'auto' }, 0);
  const listensAtMs = aloneMaxMs - 1;
  discovery.advise([member('a', '')], true, listensAtMs);
  assert.equal(discovery.waitsFor(listensAtMs + aloneMaxMs - discoveryWindowMs), 'looking for peers');
  assert.equal(discovery.waitsFor(listensAtMs + aloneMaxMs), undefined);
});

/** Creates a node that `v` has admitted to its cluster. The cluster has no role assignments. */
function admitted() {
  const election = newNode({ kind: 'auto' });
  const payloads: Payload[] = [
    { kind: 'configuration', configuration: { voters: ['v'], learners: [], outgoing: [] } },
    { kind: 'command', command: { kind: 'found', clusterId: own, clusterName: 'lab', founder: 'v' } },
    { kind: 'command', command: { kind: 'admit', node: 'v', name: 'node-v' } },
    { kind: 'command', command: { kind: 'admit', node: 'b', name: 'node-b' } },
    { kind: 'command', command: { kind: 'admit', node: 'a', name: 'node-a' } },
  ];
  const entries: Entry[] = payloads.map((payload, i) => ({ index: i + 1, term: 1, payload }));
  const log = { clusterId: own, prevLogIndex: 0, prevLogTerm: 0, entries, commitIndex: 5 };
  const notice = { kind: 'commit-notice', clusterId: own, commitIndex: 5, term: 1, leader: '' } as const;
  /** Simulates that the node learns from `from` about new entries, requests them and receives them. */
  const takeLog = (from: string, nowMs: number) => {
    election.step({ kind: 'message', from, message: notice }, nowMs);
    election.step({ kind: 'message', from, message: { kind: 'fetch-reply', ...log } }, nowMs);
  };
  const see = (members: readonly MemberAdvice[], nowMs: number) =>
    election.step({ kind: 'advice', members, awaitsStrangers: false }, nowMs);
  takeLog('v', 0);
  assert.equal(election.raft.clusterId, own);
  return { election, takeLog, see };
}
const givenUp = (effects: readonly ElectionEffect[]) => effects.filter(({ kind }) => kind === 'abandon');

test('a node leaves a cluster whose voters have all left, and founds a new one', () => {
  const { election, takeLog, see } = admitted();
  assert.deepEqual(givenUp(see([member('v', ''), member('b', own)], 1000)), []);
  const lateMs = 1000 + leaderlessBeforeYieldMs;
  assert.deepEqual(givenUp(election.step({ kind: 'tick' }, lateMs)), [
    { kind: 'abandon', clusterId: own, inFavourOf: '' },
  ]);
  // A neighbour that is still in the old cluster cannot bring this node back.
  takeLog('b', lateMs + 1);
  assert.equal(election.raft.clusterId, '');
  election.step({ kind: 'tick' }, lateMs + discoveryWindowMs);
  assert.notEqual(election.raft.clusterId, '', 'it does not wait for the old cluster');
  assert.notEqual(election.raft.clusterId, own);
});

test('a node stays in its cluster when a voter comes back in time', () => {
  const { election, see } = admitted();
  see([member('v', '')], 1000);
  see([member('v', own)], 5000);
  assert.deepEqual(givenUp(election.step({ kind: 'tick' }, 1000 + leaderlessBeforeYieldMs)), []);
  assert.equal(election.raft.clusterId, own);
});

test('a node ignores a reported leader that has moved to another cluster', () => {
  const { election, see } = admitted();
  const leader = (effects: readonly ElectionEffect[]) =>
    effects.flatMap(effect => (effect.kind === 'role' ? [effect.leader] : []));
  see([member('v', own)], 1000);
  const message = { kind: 'commit-notice', clusterId: own, commitIndex: 5, term: 1, leader: 'v' } as const;
  assert.deepEqual(leader(election.step({ kind: 'message', from: 'b', message }, 1001)), ['v']);
  assert.deepEqual(leader(see([member('v', other)], 1002)), ['']);
});
