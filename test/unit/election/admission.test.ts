// Tests that a leader admits new machines even if it could not admit them at first.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Election } from '../../../src/election/election.ts';
import type { Entry, Payload } from '../../../src/election/entry.ts';
import { transferTimeoutMs } from '../../../src/election/limits.ts';
import { nothingSaved } from '../../../src/election/replica.ts';
import { member } from './member-advice.ts';

const clusterId = 'c'.repeat(32);
const ids = ['a', 'b', 'c'];

/** Delivers an answer of `b` to the leader `a`, which acknowledges the whole log. */
function acknowledge(election: Election, nowMs: number): void {
  const matchIndex = election.raft.lastIndex;
  const outcome = { success: true, matchIndex, conflictIndex: 0 };
  const message = { kind: 'append-reply', clusterId, term: 2, round: 1, ...outcome } as const;
  election.step({ kind: 'message', from: 'b', message }, nowMs);
}

/** Creates the node `a`, and lets it become the leader of term 2 with the vote of `b`. */
function leader(): Election {
  const payloads: Payload[] = [
    { kind: 'configuration', configuration: { voters: ids, learners: [], outgoing: [] } },
    { kind: 'command', command: { kind: 'found', clusterId, clusterName: 'lab', founder: 'a' } },
    ...ids.map((node): Payload => ({ kind: 'command', command: { kind: 'admit', node, name: node } })),
    { kind: 'command', command: { kind: 'raise-version', clusterVersion: 2 } },
  ];
  const entries: Entry[] = payloads.map((payload, i) => ({ index: i + 1, term: 1, payload }));
  const election = new Election({
    id: 'a',
    name: 'a',
    clusterName: 'lab',
    bootstrap: { kind: 'auto' },
    saved: { ...nothingSaved, clusterId, term: 1, commitIndex: entries.length, entries },
    random: () => 0,
    nowMs: 0,
  });
  const nowMs = election.raft.nextWakeMs();
  election.step({ kind: 'tick' }, nowMs);
  for (const preVote of [true, false]) {
    const message = { kind: 'vote-reply', clusterId, term: 2, preVote, granted: true } as const;
    election.step({ kind: 'message', from: 'b', message }, nowMs);
  }
  acknowledge(election, nowMs);
  assert.ok(election.raft.ready);
  return election;
}

test('a leader admits a new machine as soon as a leadership transfer has failed', () => {
  const election = leader();
  const startMs = election.raft.nextWakeMs();
  election.step({ kind: 'transfer', request: 1, target: 'c' }, startMs);
  const members = [...ids.map(id => member(id, clusterId)), member('new', '')];
  for (let ms = 0; ms < 200; ms++)
    election.step({ kind: 'advice', members, awaitsStrangers: false }, startMs + ms);
  acknowledge(election, startMs + 200);
  election.step({ kind: 'tick' }, startMs + transferTimeoutMs);
  const [last] = election.raft.replica.log.slice(election.raft.lastIndex, 1);
  assert.partialDeepStrictEqual(last?.payload, { command: { kind: 'admit', node: 'new' } });
});
