// Tests that the history checker finds every kind of violation, and none in a correct history.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Entry } from '../../../src/election/entry.ts';
import { noBase } from '../../../src/election/raft-log.ts';
import type { DiskLog, History, Operation, Outcome } from '../../harness/writes/history.ts';
import { violationsOf } from '../../harness/writes/history-checker.ts';

const voters = 'voters wanted';

function wanted(index: number, count: number, term = 1): Entry {
  return { index, term, payload: { kind: 'command', command: { kind: 'want-voters', count } } };
}

function log(...counts: number[]): Entry[] {
  return counts.map((count, at) => wanted(at + 1, count));
}

function diskLog(node: string, entries: readonly Entry[], more: Partial<DiskLog['saved']> = {}): DiskLog {
  const commitIndex = entries.length;
  const saved = { clusterId: 'c', term: 1, votedFor: '', commitIndex, base: noBase, entries, ...more };
  return { node, saved };
}

/** Creates the history of one client from its writes, such as [5, 'acknowledged'], [3, 'unknown']. */
function writes(...each: readonly (readonly [number, Outcome])[]): Operation[] {
  return each.map(([count, outcome], at) => ({
    register: voters,
    value: String(count),
    request: '',
    outcome,
    answer: '',
    invokedAt: 2 * at,
    returnedAt: 2 * at + 1,
  }));
}

const right: History = {
  operations: writes([5, 'acknowledged'], [3, 'refused'], [3, 'acknowledged']),
  diskLogs: [diskLog('a', log(5, 3)), diskLog('b', log(5, 3)), diskLog('c', log(5, 3))],
  leaders: [
    { reporter: 'a', term: 1, leader: 'a' },
    { reporter: 'b', term: 1, leader: 'a' },
    { reporter: 'b', term: 2, leader: 'b' },
  ],
  decidedIndex: 2,
};

function everywhere(entries: readonly Entry[]): Pick<History, 'diskLogs' | 'decidedIndex'> {
  return { diskLogs: ['a', 'b', 'c'].map(node => diskLog(node, entries)), decidedIndex: entries.length };
}

function finds(history: Partial<History>, ...expected: readonly RegExp[]): void {
  const found = violationsOf({ ...right, ...history });
  assert.equal(found.length, expected.length, found.join('\n'));
  for (const [at, pattern] of expected.entries()) assert.match(found[at] ?? '', pattern);
}

test('a correct history has no violations', () => {
  finds({});
});

test('the checker finds an acknowledged write that is missing at the end or in the middle of the log', () => {
  finds(everywhere(log(5)), /the acknowledged write of 3 \(started at 4, returned at 5\) is not in the log/);
  finds(everywhere(log(3)), /entry 1 is 3, but 5 is expected there/);
  finds(everywhere([]), /write of 5 .* is not in the log/, /write of 3 .* is not in the log/);
});

test('the checker finds a write that is in the log twice, was refused, or was never requested', () => {
  finds(everywhere(log(5, 3, 3)), /entry 3 is 3, but no further write was requested/);
  finds(everywhere(log(5, 3, 3, 3)), /entry 3 is 3/);
  finds({ operations: [], ...everywhere(log(1)) }, /entry 1 is 1, but no further write was requested/);
});

test('a write with an unknown outcome may be present, late or missing, but not duplicated or too early', () => {
  const operations = writes([5, 'acknowledged'], [3, 'unknown'], [5, 'acknowledged'], [5, 'acknowledged']);
  for (const counts of [
    [5, 5, 5],
    [5, 3, 5, 5],
    [5, 5, 3, 5],
    [5, 5, 5, 3],
  ])
    finds({ operations, ...everywhere(log(...counts)) });
  finds({ operations, ...everywhere(log(3, 5, 5, 5)) }, /entry 1 is 3, but 5 is expected there/);
  finds({ operations, ...everywhere(log(5, 3, 3, 5, 5)) }, /entry 3 is 3, but 5 is expected there/);
});

test('a write with an unknown outcome cannot replace an acknowledged write that started before it', () => {
  const operations = writes([5, 'acknowledged'], [3, 'acknowledged'], [3, 'unknown'], [5, 'acknowledged']);
  finds({ operations, ...everywhere(log(5, 3, 5)) });
  finds({ operations, ...everywhere(log(5, 5)) }, /entry 2 is 5, but 3 is expected there/);
});

test('a repeated request counts once, and a different request with the same value cannot replace it', () => {
  const named = (index: number, client: string): Entry => ({
    index,
    term: 1,
    payload: {
      kind: 'command',
      command: { kind: 'want-voters', count: 5 },
      session: { client, seq: 1 },
    },
  });
  const operations = writes([5, 'acknowledged'], [5, 'unknown'], [5, 'acknowledged']).map((write, at) => ({
    ...write,
    request: ['x', 'y', 'z'][at] ?? '',
  }));
  finds({ operations, ...everywhere([named(1, 'x'), named(2, 'z'), named(3, 'x')]) });
  finds(
    { operations, ...everywhere([named(1, 'x'), named(2, 'y'), named(3, 'y')]) },
    /write of 5 by z .* is not in the log/,
  );
});

test('the checker finds different committed entries with the same index, even on the same node', () => {
  const other = [wanted(1, 5), wanted(2, 5, 2)];
  finds(
    { diskLogs: [...right.diskLogs.slice(1), diskLog('a', other)] },
    /committed entry 2 is .*"count":3.* on b and .*"count":5.* on a/,
    /at the end entry 2 is/,
  );
  finds(
    { diskLogs: [diskLog('a', other), ...right.diskLogs] },
    /committed entry 2 is .*"count":5.* on a and .*"count":3.* on a/,
  );
});

test('the checker finds different uncommitted entries with the same index and term', () => {
  const diskLogs = [diskLog('a', log(5, 3, 1)), diskLog('b', log(5, 3, 5))].map(each => ({
    ...each,
    saved: { ...each.saved, commitIndex: 2 },
  }));
  finds({ diskLogs }, /entry 3 of term 1 is .*"count":1.* on a and .*"count":5.* on b/);
});

test('the checker finds two leaders in a term', () => {
  const leaders = [...right.leaders, { reporter: 'c', term: 2, leader: 'c' }];
  finds({ leaders }, /term 2 has two leaders: b according to b, c according to c/);
});

test('the checker finds a node whose term, commit index, vote or cluster was reverted', () => {
  const before = (more: Partial<DiskLog['saved']>) => ({
    diskLogs: [diskLog('a', log(5, 3), more), ...right.diskLogs],
  });
  finds(before({ term: 2 }), /the term of a went back from 2 to 1/);
  finds(before({ votedFor: 'b' }), /a voted in term 1 for b, then for ""/);
  finds(before({ clusterId: 'd' }), /a was in cluster d and is now in "c"/);
  const diskLogs = right.diskLogs.map(each => ({ ...each, saved: { ...each.saved, commitIndex: 1 } }));
  finds(
    { diskLogs: [...right.diskLogs, ...diskLogs] },
    ...['a', 'b', 'c'].map(node => new RegExp(`commit index of ${node} went back`)),
  );
});

test('the checker finds a node that lacks committed entries at the end', () => {
  finds(
    { diskLogs: [...right.diskLogs.slice(1), diskLog('a', log(5))] },
    /the log of a ends at entry 1, but 2 are committed/,
  );
  finds(
    { diskLogs: [diskLog('a', log(5, 3, 3)), ...right.diskLogs] },
    /commit index of a went back/,
    /a had committed entry 3, but at the end only 2 are committed/,
  );
});

test('the checker reports a compacted log, which it cannot check', () => {
  const base = { ...noBase, index: 1, term: 1 };
  const diskLogs = right.diskLogs.map(({ node }) => diskLog(node, [wanted(2, 3)], { base, commitIndex: 2 }));
  const found = violationsOf({ ...right, diskLogs });
  assert.match(found[0] ?? '', /starts after entry 1/);
});
