import type { PeerMessage } from '../../../src/agent/runtime/environment.ts';
import type { ElectionMessage } from '../../../src/election/messages.ts';
import type { CarriedRecord } from '../../../src/membership/member.ts';
import type { MembershipMessage } from '../../../src/membership/messages.ts';

export const id = '0123456789abcdef0123456789abcdef';
const key = Buffer.alloc(32, 7).toString('base64');
const signature = Buffer.alloc(64, 9).toString('base64');
const record: CarriedRecord = {
  signed: { body: '{"id":"..."}', publicKey: key, signature },
  accusations: [{ observer: id, evidence: 'gone', publicKey: key, signature }],
};
export const envelope = { clusterId: id, term: 4 };

export const snapshot = { index: 9, checksum: '0a1b2c3d' };
const noop = { index: 5, term: 4, payload: { kind: 'noop' } } as const;

const membershipMessages: MembershipMessage[] = [
  { kind: 'ping', seq: 1, digest: 2 ** 52 - 1, rttMs: 0.5, loss: 0.25, records: [record] },
  { kind: 'ack', seq: 1, digest: 3, records: [] },
  { kind: 'ping-request', seq: 2, subject: id },
  { kind: 'ping-report', seq: 2, subject: id, reached: true },
  { kind: 'records', records: [record, record], buckets: [0, 31] },
  { kind: 'buckets', digests: [0, 2 ** 52 - 1] },
  { kind: 'duplicate-identity', epoch: 4, address: '100.64.0.3:7443' },
];

const electionMessages: ElectionMessage[] = [
  { kind: 'vote-request', ...envelope, preVote: true, transfer: false, lastLogIndex: 5, lastLogTerm: 3 },
  { kind: 'vote-reply', ...envelope, preVote: false, granted: true },
  { kind: 'timeout-now', ...envelope },
  { kind: 'log-lost', ...envelope, matchIndex: 12 },
  { kind: 'snapshot-offer', ...envelope, ...snapshot, lastTerm: 2, bytes: 70_000, leads: true, round: 4 },
  { kind: 'snapshot-request', clusterId: id, ...snapshot, offset: 65_536 },
  { kind: 'snapshot-chunk', clusterId: id, ...snapshot, offset: 65_536, data: new Uint8Array([1, 2, 255]) },
  {
    kind: 'append-request',
    ...envelope,
    prevLogIndex: 4,
    prevLogTerm: 3,
    commitIndex: 4,
    round: 12,
    echo: 11,
    confirmed: 10,
    entries: [
      noop,
      {
        index: 6,
        term: 4,
        payload: { kind: 'command', command: { kind: 'admit', node: id, name: 'atlas' } },
      },
      {
        index: 7,
        term: 4,
        payload: { kind: 'configuration', configuration: { voters: [id], outgoing: [], learners: [] } },
      },
    ],
  },
  { kind: 'append-reply', ...envelope, success: true, matchIndex: 7, conflictIndex: 0, round: 12 },
  { kind: 'commit-notice', ...envelope, commitIndex: 9, leader: '' },
  { kind: 'fetch-request', clusterId: id, nextIndex: 3 },
  { kind: 'fetch-reply', clusterId: id, prevLogIndex: 4, prevLogTerm: 3, commitIndex: 9, entries: [noop] },
];

export const messages: PeerMessage[] = [
  ...membershipMessages.map(message => ({ layer: 'membership', message }) as const),
  ...electionMessages.map(message => ({ layer: 'election', message }) as const),
];
