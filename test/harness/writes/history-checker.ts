// Checks the recorded history of a cluster: no acknowledged write may be lost, duplicated or changed, and no node may return to an earlier
// state.
import type { Entry } from '../../../src/election/entry.ts';
import {
  type DiskLog,
  type History,
  type LeaderReport,
  type Operation,
  type Write,
  writeIn,
} from './history.ts';

/** Returns one sentence for each violation. */
export function violationsOf(history: History): string[] {
  return [
    ...goneBack(history.diskLogs),
    ...contradictions(history.diskLogs),
    ...splitTerms(history.leaders),
    ...lackingAtTheEnd(history),
    ...unexplainedWrites(history),
  ];
}

const lastIndexOf = ({ saved }: DiskLog): number => saved.base.index + saved.entries.length;

/** A node's term and commit index must not decrease. Its cluster ID and its vote in a term must not change. */
function goneBack(diskLogs: readonly DiskLog[]): string[] {
  const found: string[] = [];
  const former = new Map<string, DiskLog['saved']>();
  for (const diskLog of diskLogs) {
    const { node, saved } = diskLog;
    const before = former.get(node);
    former.set(node, saved);
    if (saved.commitIndex > lastIndexOf(diskLog))
      found.push(
        `${node} has commit index ${saved.commitIndex}, but its last entry is ${lastIndexOf(diskLog)}`,
      );
    if (before === undefined || before.clusterId === '') continue;
    if (before.clusterId !== saved.clusterId)
      found.push(`${node} was in cluster ${before.clusterId} and is now in "${saved.clusterId}"`);
    if (saved.term < before.term)
      found.push(`the term of ${node} went back from ${before.term} to ${saved.term}`);
    if (saved.commitIndex < before.commitIndex)
      found.push(`the commit index of ${node} went back from ${before.commitIndex} to ${saved.commitIndex}`);
    if (saved.term === before.term && before.votedFor !== '' && saved.votedFor !== before.votedFor)
      found.push(`${node} voted in term ${saved.term} for ${before.votedFor}, then for "${saved.votedFor}"`);
  }
  return found;
}

/**
 * Entries with the same index and term must be equal. Committed entries with the same index must also be equal. Each difference is reported
 * once.
 */
function contradictions(diskLogs: readonly DiskLog[]): string[] {
  const found = new Map<string, string>();
  const seen = new Map<string, { readonly text: string; readonly node: string }>();
  const compare = (place: string, text: string, node: string) => {
    const other = seen.get(place) ?? { text, node };
    seen.set(place, other);
    if (other.text !== text && !found.has(place))
      found.set(place, `${place} is ${other.text} on ${other.node} and ${text} on ${node}`);
  };
  for (const { node, saved } of diskLogs)
    for (const entry of saved.entries) {
      const text = JSON.stringify(entry);
      compare(`entry ${entry.index} of term ${entry.term}`, text, node);
      if (entry.index <= saved.commitIndex) compare(`committed entry ${entry.index}`, text, node);
    }
  return [...found.values()];
}

function splitTerms(leaders: readonly LeaderReport[]): string[] {
  const first = new Map<number, LeaderReport>();
  return leaders.flatMap(reported => {
    const { term, leader, reporter } = reported;
    const other = first.get(term) ?? reported;
    first.set(term, other);
    return other.leader === leader
      ? []
      : [
          `term ${term} has two leaders: ${other.leader} according to ${other.reporter}, ${leader} according to ${reporter}`,
        ];
  });
}

function finalDiskLogs(diskLogs: readonly DiskLog[]): DiskLog[] {
  return [...new Map(diskLogs.map(diskLog => [diskLog.node, diskLog])).values()];
}

/** At the end, all disks must have the same committed entries, and no entry that was committed earlier may be missing. */
function lackingAtTheEnd({ diskLogs, decidedIndex }: History): string[] {
  const found: string[] = [];
  const texts = new Map<number, { readonly text: string; readonly node: string }>();
  for (const diskLog of finalDiskLogs(diskLogs)) {
    if (diskLog.saved.base.index > 0)
      found.push(
        `the log of ${diskLog.node} starts after entry ${diskLog.saved.base.index}: too many writes to check`,
      );
    if (lastIndexOf(diskLog) < decidedIndex)
      found.push(
        `the log of ${diskLog.node} ends at entry ${lastIndexOf(diskLog)}, but ${decidedIndex} are committed`,
      );
    for (const entry of diskLog.saved.entries.filter(({ index }) => index <= decidedIndex)) {
      const text = JSON.stringify(entry);
      const other = texts.get(entry.index) ?? { text, node: diskLog.node };
      texts.set(entry.index, other);
      if (other.text !== text)
        found.push(
          `at the end entry ${entry.index} is ${other.text} on ${other.node} and ${text} on ${diskLog.node}`,
        );
    }
  }
  for (const { node, saved } of diskLogs)
    if (saved.commitIndex > decidedIndex)
      found.push(
        `${node} had committed entry ${saved.commitIndex}, but at the end only ${decidedIndex} are committed`,
      );
  return found;
}

function unexplainedWrites({ diskLogs, operations, decidedIndex }: History): string[] {
  const log = finalDiskLogs(diskLogs).reduce<readonly Entry[]>(
    (longest, { saved }) => (saved.entries.length > longest.length ? saved.entries : longest),
    [],
  );
  const decided = log.filter(({ index }) => index <= decidedIndex);
  const written = decided.flatMap(({ index, payload }) => {
    const write = writeIn(payload);
    return write === undefined ? [] : [{ index, ...write }];
  });
  // A repeated request can be in the log twice. The cluster ignores the second entry, so ignore it here, too.
  const first = new Map(written.toReversed().map(write => [write.request, write]));
  const done = written.filter(write => write.request === '' || first.get(write.request) === write);
  const registers = new Set([...operations, ...done].map(({ register }) => register));
  return [...registers].flatMap(register =>
    explain(
      register,
      operations.filter(operation => operation.register === register).map(named),
      done.filter(write => write.register === register).map(named),
    ),
  );
}

/** Adds the request ID to the value, so that a different write of the same value does not match. */
function named<W extends Write>(write: W): W {
  return write.request === '' ? write : { ...write, value: `${write.value} by ${write.request}` };
}

interface Written {
  readonly index: number;
  readonly value: string;
}

/**
 * Checks whether one client's writes match the log. Acknowledged writes must appear exactly once and in order. A write with an unknown
 * outcome may appear once, after the writes that were acknowledged before it started. Refused writes must not appear.
 */
function explain(register: string, operations: readonly Operation[], written: readonly Written[]): string[] {
  const due = operations.filter(({ outcome }) => outcome === 'acknowledged');
  const doubts = doubtsOf(operations);
  // All possible ways to match the entries so far. Each way is a list of numbers: for each value in `doubts`, how many writes with an
  // unknown outcome it uses. All other entries match acknowledged writes.
  let ways: ReadonlyMap<string, readonly number[]> = new Map([['', doubts.map(() => 0)]]);
  for (const [read, { index, value }] of written.entries()) {
    const next = new Map<string, readonly number[]>();
    for (const taken of ways.values()) {
      const done = read - sum(taken);
      if (due[done]?.value === value) next.set(taken.join(), taken);
      const kind = doubts.findIndex(doubt => doubt.value === value);
      const free = doubts[kind]?.begunAfter.filter(before => before <= done).length ?? 0;
      const used = taken[kind] ?? 0;
      if (used < free) {
        const more = taken.with(kind, used + 1);
        next.set(more.join(), more);
      }
    }
    if (next.size === 0) {
      const missed = due[Math.max(...[...ways.values()].map(taken => read - sum(taken)))];
      const expected =
        missed === undefined
          ? 'no further write was requested'
          : `${missed.value} is expected there (${when(missed)})`;
      return [`${register}: entry ${index} is ${value}, but ${expected}`];
    }
    ways = next;
  }
  const done = Math.max(...[...ways.values()].map(taken => written.length - sum(taken)));
  return due
    .slice(done)
    .map(lost => `${register}: the acknowledged write of ${lost.value} (${when(lost)}) is not in the log`);
}

interface Doubt {
  readonly value: string;
  /** For each write of this value with an unknown outcome, the number of writes that were acknowledged before it started. */
  readonly begunAfter: readonly number[];
}

function doubtsOf(operations: readonly Operation[]): Doubt[] {
  const begunAfter = new Map<string, number[]>();
  let acknowledged = 0;
  for (const { outcome, value } of operations)
    if (outcome === 'acknowledged') acknowledged += 1;
    else if (outcome === 'unknown') begunAfter.set(value, [...(begunAfter.get(value) ?? []), acknowledged]);
  return [...begunAfter].map(([value, each]) => ({ value, begunAfter: each }));
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, each) => total + each, 0);

const when = ({ invokedAt, returnedAt }: Operation): string =>
  `started at ${invokedAt}, returned at ${returnedAt}`;
