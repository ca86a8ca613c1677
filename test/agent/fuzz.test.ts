// Feeds arbitrary data to the decoders for data from other machines. They must decode the data or reject it. FUZZ_RUNS sets the number of
// attempts for each decoder.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { backupFrom, backupText } from '../../src/agent/admin/backup.ts';
import { decodeFrame } from '../../src/agent/peers/codec.ts';
import { v1 } from '../../src/api/proto.ts';
import { applyCommand } from '../../src/election/apply-command.ts';
import { type ClusterState, emptyState, isClusterState } from '../../src/election/cluster-state.ts';
import { type Command, operatorCommandFrom, payloadFrom } from '../../src/election/command.ts';
import { snapshotContent, snapshotText } from '../../src/election/snapshot.ts';
import { admissionFrom } from '../../src/integrations/k3s/api/member-requests.ts';
import { claimFrom } from '../../src/membership/claim-codec.ts';
import { claimOf } from '../membership/records.ts';

const numRuns = Number(process.env.FUZZ_RUNS ?? 2000);
const id = 'a'.repeat(32);
const other = 'b'.repeat(32);

/** One command of each kind. */
const commands: readonly Command[] = [
  { kind: 'found', clusterId: 'c', clusterName: 'lab', founder: id },
  { kind: 'admit', node: other, name: 'borea', replaces: id },
  { kind: 'override-voter', node: id, override: 'never' },
  { kind: 'want-voters', count: 5 },
  { kind: 'remove', node: id, atMs: 1 },
  { kind: 'drain', node: id, reason: 'fans', requeueAtMs: 0 },
  { kind: 'resume', node: id },
  {
    kind: 'restore',
    wanted: 3,
    overrides: { [id]: 'always' },
    secrets: { a: 'b' },
    settings: { a: { b: 1 } },
  },
  { kind: 'raise-version', clusterVersion: 3 },
  { kind: 'secret', name: 'new', sealed: 'x' },
  { kind: 'replace-secret', name: 'a', sealed: 'x' },
  {
    kind: 'save-records',
    service: 'slurm',
    atMs: 1,
    records: [{ key: 'job/1', event: 'job.lost', message: 'x', fields: { formerId: 1, user: 'ada' } }],
  },
  { kind: 'configure', service: 'slurm', from: 0, settings: { a: [1] } },
  { kind: 'replace-cluster-key', id: 'k', from: '', former: 'x', secrets: { x: 'y' }, having: [id] },
  { kind: 'create-ticket', ticket: 't', sealed: 'x', atMs: 1, untilMs: 2 },
  { kind: 'use-ticket', ticket: 'ticket', node: other, atMs: 1 },
  { kind: 'require-approval', required: true },
  { kind: 'approve', node: other },
  { kind: 'assign', service: 'slurm', role: 'worker', node: id },
  { kind: 'revoke', service: 'slurm', role: 'worker', node: id, token: 3 },
  { kind: 'forget-service', service: 'slurm', atMs: 1 },
  { kind: 'move', service: 'slurm', role: 'controller', node: id, from: 0 },
  {
    kind: 'open-operation',
    operation: 'recover',
    service: 'slurm',
    role: 'worker',
    node: id,
    token: 3,
    steps: ['a'],
    atMs: 1,
  },
  { kind: 'advance-operation', id: 4, steps: [], outcome: 'done', reason: '', atMs: 1 },
];

const state: ClusterState = {
  ...emptyState,
  clusterId: 'c',
  nodes: { [id]: { id, name: 'atlas', admittedAt: 1 }, c: { id: 'c', name: 'ceres', admittedAt: 2 } },
  assignments: [
    { service: 'slurm', role: 'worker', node: id, token: 3 },
    { service: 'slurm', role: 'controller', node: 'c', token: 2, exclusive: true },
  ],
  secrets: { a: 'x' },
  tickets: { ticket: { sealed: 'x', untilMs: 9 } },
};

/** Replaces one value anywhere in `target`. */
function changed(target: unknown, path: readonly number[], value: unknown): unknown {
  const [at, ...rest] = path;
  if (at === undefined || typeof target !== 'object' || target === null) return value;
  const keys = Object.keys(target);
  const key = keys[at % Math.max(1, keys.length)] ?? 'kind';
  const inner = changed((target as Readonly<Record<string, unknown>>)[key], rest, value);
  return Array.isArray(target) ? [inner] : { ...target, [key]: inner };
}

/** Values that often reveal bugs. */
const odd: readonly unknown[] = [
  null,
  '',
  '__proto__',
  'constructor',
  id,
  -1,
  1.5,
  2 ** 53,
  [],
  {},
  { toString: 1 },
  ['a', ['b']],
  'x'.repeat(5000),
];

const near = (samples: readonly unknown[]) =>
  fc
    .tuple(
      fc.constantFrom(...samples),
      fc.array(fc.nat(12), { maxLength: 4 }),
      fc.oneof(fc.constantFrom(...odd), fc.jsonValue()),
    )
    .map(([sample, path, value]) => changed(sample, path, value));

test('every decoded command can be applied and results in a valid state', () => {
  const kinds = new Set<string>();
  const payload = fc
    .oneof(near(commands), fc.constantFrom(...commands))
    .map(command => ({ kind: 'command', command }));
  fc.assert(
    fc.property(payload, fc.integer({ min: 1, max: 100 }), (content, index) => {
      const decoded = payloadFrom(JSON.parse(JSON.stringify(content)));
      if ('refused' in decoded || decoded.kind !== 'command') return;
      kinds.add(decoded.command.kind);
      const { state: after } = applyCommand(state, decoded.command, index);
      assert.ok(isClusterState(after));
      assert.equal(Object.getPrototypeOf(after.secrets), Object.prototype);
    }),
    { numRuns: numRuns * 3 },
  );
  assert.equal(kinds.size, commands.length, 'each kind was tried');
});

const { requestSerialize, requestDeserialize } = v1.PeerService.service.Exchange;

/** Payloads of log entries, including values that once crashed an agent. */
const payloads: readonly object[] = [
  { kind: 'noop' },
  { kind: 'configuration', configuration: { voters: [id], outgoing: [], learners: [] } },
  ...commands.map(command => ({ kind: 'command', command, session: { client: 'c', seq: 1 } })),
  { kind: { toString: 1 } },
  { kind: 'command', command: { kind: { toString: 1 } } },
  { kind: 'command', command: { kind: '__proto__' } },
];

function decodeLogEntry(text: string): unknown {
  const entries = [{ index: 1, term: 1, payload: Buffer.from(text) }];
  return decodeFrame(
    requestDeserialize(requestSerialize({ appendRequest: { clusterId: id, term: 1, entries } })),
  );
}

const decoders: readonly (readonly [string, readonly unknown[], (text: string) => unknown])[] = [
  ['a member record', [claimOf(id, { tags: { site: 'north' } })], claimFrom],
  ['a log entry', payloads, decodeLogEntry],
  ['an operator command', commands, text => operatorCommandFrom(Buffer.from(text))],
  [
    'a snapshot',
    [JSON.parse(snapshotText({ configuration: { voters: [id], outgoing: [], learners: [] }, state }))],
    snapshotContent,
  ],
  ['a backup', [JSON.parse(backupText({ atMs: 1, index: 2, state }))], backupFrom],
  [
    'an admission to Kubernetes',
    [
      { kind: 'welcome', token: 'x' },
      { kind: 'wait', detail: 'x' },
    ],
    admissionFrom,
  ],
];

for (const [what, samples, decode] of decoders)
  test(`${what} with arbitrary values is decoded or rejected`, () => {
    const text = fc.oneof(
      fc.oneof(near(samples), fc.constantFrom(...samples)).map(value => JSON.stringify(value) ?? ''),
      fc.string(),
    );
    fc.assert(
      fc.property(text, given => {
        try {
          decode(given);
        } catch (error) {
          // These errors show a bug in the decoder instead of a problem with the data.
          assert.ok(error instanceof Error);
          assert.ok(!(error instanceof TypeError || error instanceof RangeError), String(error.stack));
        }
      }),
      { numRuns },
    );
  });
