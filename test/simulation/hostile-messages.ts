// Creates random messages of every kind with boundary values, as a hostile node with the cluster key could send them.
import type { PeerMessage } from '../../src/agent/runtime/environment.ts';
import type { ElectionMessage } from '../../src/election/messages.ts';
import type { MembershipMessage } from '../../src/membership/messages.ts';

/** What the hostile node knows about the cluster. */
export interface Target {
  /** ID of the hostile node. */
  readonly self: string;
  readonly leader: string;
  readonly term: number;
  readonly clusterId: string;
  readonly nodes: readonly string[];
  /** Index of the last log entry. */
  readonly last: number;
}

export function hostileMessage(random: () => number, target: Target): PeerMessage {
  const values = boundaryValues(random, target);
  return random() < 0.8
    ? { layer: 'election', message: electionMessage(values, target) }
    : { layer: 'membership', message: membershipMessage(values, random) };
}

type BoundaryValues = ReturnType<typeof boundaryValues>;

/** Returns functions that choose random values for the fields of a message. */
function boundaryValues(
  random: () => number,
  { self, leader, term: present, clusterId, nodes, last }: Target,
) {
  const pick = <Value>(...values: readonly Value[]) => values[Math.floor(random() * values.length)] as Value;
  const term = () => pick(0, 1, present - 1, present, present + 1, 2 ** 31, Number.MAX_SAFE_INTEGER);
  const index = () => pick(0, 1, last - 1, last, last + 1, last + 1000, Number.MAX_SAFE_INTEGER);
  const flag = () => random() < 0.5;
  const id = () => pick(self, leader || self, ...nodes);
  const envelope = () => ({ clusterId, term: term() });
  const entries = (after: number) =>
    Array.from({ length: Math.floor(random() * 3) }, (_, at) => ({
      index: after + 1 + at,
      term: term(),
      payload: pick(
        { kind: 'noop' } as const,
        { kind: 'command', command: { kind: 'remove', node: id(), atMs: 1 } } as const,
        {
          kind: 'configuration',
          configuration: { voters: [self], outgoing: [], learners: [] },
        } as const,
      ),
    }));
  const snapshot = () => ({ index: index(), checksum: '0a1b2c3d' });
  const appended = () => {
    const prevLogIndex = index();
    return { prevLogIndex, prevLogTerm: term(), entries: entries(prevLogIndex), commitIndex: index() };
  };
  return { pick, term, index, flag, id, envelope, snapshot, appended };
}

function electionMessage(values: BoundaryValues, { clusterId }: Target): ElectionMessage {
  const { pick, term, index, flag, id, envelope, snapshot, appended } = values;
  const kinds: {
    readonly [Kind in ElectionMessage['kind']]: () => Extract<ElectionMessage, { kind: Kind }>;
  } = {
    'vote-request': () => ({
      kind: 'vote-request',
      ...envelope(),
      preVote: flag(),
      transfer: flag(),
      lastLogIndex: index(),
      lastLogTerm: term(),
    }),
    'vote-reply': () => ({ kind: 'vote-reply', ...envelope(), preVote: flag(), granted: flag() }),
    'timeout-now': () => ({ kind: 'timeout-now', ...envelope() }),
    'log-lost': () => ({ kind: 'log-lost', ...envelope(), matchIndex: index() }),
    'append-request': () => ({
      kind: 'append-request',
      ...envelope(),
      ...appended(),
      round: index(),
      echo: index(),
      confirmed: index(),
    }),
    'append-reply': () => ({
      kind: 'append-reply',
      ...envelope(),
      success: flag(),
      matchIndex: index(),
      conflictIndex: index(),
      round: index(),
    }),
    'snapshot-offer': () => ({
      kind: 'snapshot-offer',
      ...envelope(),
      ...snapshot(),
      lastTerm: term(),
      bytes: pick(0, 1, 100, 2 ** 40),
      leads: flag(),
      round: index(),
    }),
    'snapshot-request': () => ({
      kind: 'snapshot-request',
      clusterId,
      ...snapshot(),
      offset: index(),
    }),
    'snapshot-chunk': () => ({
      kind: 'snapshot-chunk',
      clusterId,
      ...snapshot(),
      offset: pick(0, 1, 65_536),
      data: new Uint8Array(pick(0, 1, 100)),
    }),
    'commit-notice': () => ({ kind: 'commit-notice', ...envelope(), commitIndex: index(), leader: id() }),
    'fetch-request': () => ({ kind: 'fetch-request', clusterId, nextIndex: index() }),
    'fetch-reply': () => ({ kind: 'fetch-reply', clusterId, ...appended() }),
  };
  return pick(...Object.values(kinds))();
}

function membershipMessage(
  { pick, index, flag, id }: BoundaryValues,
  random: () => number,
): MembershipMessage {
  const kinds: readonly (() => MembershipMessage)[] = [
    () => ({
      kind: 'ping',
      seq: index(),
      digest: index(),
      rttMs: random() * 1000,
      loss: random(),
      records: [],
    }),
    () => ({ kind: 'ack', seq: index(), digest: index(), records: [] }),
    () => ({ kind: 'ping-request', seq: index(), subject: id() }),
    () => ({ kind: 'ping-report', seq: index(), subject: id(), reached: flag() }),
    () => ({ kind: 'buckets', digests: Array.from({ length: pick(0, 1, 32, 200) }, index) }),
    () => ({ kind: 'records', records: [], buckets: Array.from({ length: pick(0, 1, 32, 200) }, index) }),
    () => ({ kind: 'duplicate-identity', epoch: index(), address: '100.64.9.9:7443' }),
  ];
  return pick(...kinds)();
}
