// Feeds the decoders for data from other machines with every variant of valid data (variants.ts), and with random data. They must decode
// the data or reject it. FUZZ_RUNS sets the number of random attempts for each decoder.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { backupFrom, backupText } from '../../../src/agent/handlers/state-backup.ts';
import { decodeFrame } from '../../../src/agent/peers/codec.ts';
import { definitions } from '../../../src/agent/registry.ts';
import { v1 } from '../../../src/api/proto.ts';
import { payloadFrom } from '../../../src/election/entry.ts';
import { snapshotContent, snapshotText } from '../../../src/election/snapshot.ts';
import { claimFrom } from '../../../src/membership/claim-codec.ts';
import type { Section } from '../../../src/model/config.ts';
import { configIn, sections, withDefaults } from '../../../src/model/config.ts';
import type { Capability, Facts } from '../../../src/model/facts.ts';
import { answerFrom } from '../../../src/model/requests.ts';
import { ifReadable } from '../../../src/model/section.ts';
import { applyCommand } from '../../../src/model/state/apply-command.ts';
import { type ClusterState, emptyState, isClusterState } from '../../../src/model/state/cluster-state.ts';
import type { Command } from '../../../src/model/state/command.ts';
import { operatorCommandFrom } from '../../../src/model/state/command.ts';
import type { Context } from '../../../src/reconcile/definition.ts';
import { oddValues, variantsOf } from '../../harness/variants.ts';
import { MemoryHost } from '../host/memory-host.ts';
import { claimOf } from '../membership/records.ts';
import { clusterView, viewNode } from '../model/views.ts';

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
    kind: 'configure',
    from: { a: 0 },
    sections: { a: { b: 1 } },
    secrets: { a: 'b' },
    voting: { wanted: 3, overrides: { [id]: 'always' } },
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
    spec: { snapshot: '' },
    service: 'slurm',
    role: 'worker',
    node: id,
    token: 3,
    steps: ['a'],
    atMs: 1,
  },
  {
    kind: 'advance-operation',
    id: 4,
    steps: [{ name: 'a', state: 'done', detail: '' }],
    outcome: 'done',
    reason: '',
    atMs: 1,
  },
  {
    kind: 'record-events',
    events: [{ atMs: 1, event: 'member.failed', level: 'warn', member: 'a', message: 'x' }],
  },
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

const near = (samples: readonly unknown[]) =>
  fc
    .tuple(
      fc.constantFrom(...samples),
      fc.array(fc.nat(12), { maxLength: 4 }),
      fc.oneof(fc.constantFrom(...oddValues), fc.jsonValue()),
    )
    .map(([sample, path, value]) => changed(sample, path, value));

test('every decoded command can be applied and results in a valid state', () => {
  const kinds = new Set<string>();
  const apply = (command: unknown) => {
    const decoded = payloadFrom(JSON.parse(JSON.stringify({ kind: 'command', command })));
    if ('refused' in decoded || decoded.kind !== 'command') return;
    kinds.add(decoded.command.kind);
    const { state: after } = applyCommand(state, decoded.command, 7, { client: 'c', seq: 1, by: 'ada' });
    assert.ok(isClusterState(JSON.parse(JSON.stringify(after))), JSON.stringify(command));
    assert.equal(Object.getPrototypeOf(after.secrets), Object.prototype);
  };
  for (const command of commands) for (const each of [command, ...variantsOf(command)]) apply(each);
  fc.assert(fc.property(near(commands), apply), { numRuns });
  assert.deepEqual(kinds, new Set(commands.map(({ kind }) => kind)), 'each kind was tried');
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

const report = {
  service: 'slurm',
  role: 'worker',
  token: 3,
  state: 'ready',
  step: '',
  reason: '',
  detail: '',
} as const;
/** Every list has an item, and every optional field is set, so that the fuzzer reaches all fields. */
const claim = claimOf(id, {
  clusterId: id,
  facts: { cores: 8 },
  tags: { site: 'north' },
  services: [
    {
      ...report,
      keyId: 'k',
      settingsVersion: 1,
      conditions: ['idle'],
      problems: [{ code: 'copy-no-room', args: { gib: 1 } }],
      status: { foreignDrain: 'a', accountingVersion: 1 },
    },
  ],
  lossy: [other],
  problems: ['disk-full'],
  formerClusters: [other],
});

/** A state in which every list and every table has an entry. */
const fullState = commands.reduce<ClusterState>(
  (before, command, at) =>
    ['remove', 'resume', 'admit', 'forget-service'].includes(command.kind)
      ? before
      : applyCommand(before, command, 10 + at, { client: 'c', seq: at + 1, by: 'ada', atMs: 1 }).state,
  {
    ...state,
    removed: { [other]: 1 },
    forgotten: { k3s: 1 },
    vacant: state.assignments,
    recoveries: [{ formerId: 'b', node: id, index: 1, atMs: 1 }],
  },
);

const decoders: readonly (readonly [string, readonly unknown[], (text: string) => unknown])[] = [
  ['a member record', [claim], claimFrom],
  ['a log entry', payloads, decodeLogEntry],
  ['an operator command', commands, text => operatorCommandFrom(Buffer.from(text))],
  [
    'a snapshot',
    [
      JSON.parse(
        snapshotText({ configuration: { voters: [id], outgoing: [], learners: [] }, state: fullState }),
      ),
    ],
    // A state that passes the check must be usable.
    text => {
      const { state: read } = snapshotContent(text);
      for (const command of commands) applyCommand(read, command, 99, { client: 'd', seq: 1, by: 'ada' });
    },
  ],
  ['a backup', [JSON.parse(backupText({ atMs: 1, index: 2, state }))], backupFrom],
  [
    'a workload',
    [{ jobs: [{ id: '1' }], jobCounts: [{ partition: 'main', state: 'PENDING', count: 1 }], problem: '' }],
    json => answerFrom('slurm.workload', json),
  ],
  [
    'an admission to Kubernetes',
    [
      { kind: 'welcome', token: 'x' },
      { kind: 'wait', detail: 'x' },
    ],
    json => answerFrom('k3s.admit', json),
  ],
];

for (const [what, samples, decode] of decoders)
  test(`${what} with arbitrary values is decoded or rejected`, () => {
    const attempt = (given: string) => {
      try {
        decode(given);
      } catch (error) {
        // These errors show a bug in the decoder instead of a problem with the data.
        assert.ok(error instanceof Error);
        const isBug = error instanceof TypeError || error instanceof RangeError;
        assert.ok(!isBug, `${error.stack}\nfor ${given.slice(0, 2000)}`);
      }
    };
    const textOf = (value: unknown) => JSON.stringify(value) ?? '';
    for (const sample of samples) for (const each of [sample, ...variantsOf(sample)]) attempt(textOf(each));
    fc.assert(fc.property(fc.oneof(near(samples).map(textOf), fc.string()), attempt), { numRuns });
  });

/** Settings that use every field. */
const settings: Readonly<Record<string, object>> = {
  slurm: {
    partitions: [
      { name: 'main', default: true, tags: { a: 'b' }, maxTime: '60', options: { PriorityTier: 1 } },
    ],
    memoryPerCpuMib: 1,
    extra: ['KillWait=1'],
    accounting: { enabled: true, keepMonths: 1 },
  },
  k3s: {
    servers: 3,
    roles: { atlas: 'server' },
    minimumVersion: 'v1.34.9',
    serviceCidr: '10.96.0.0/16',
    tlsSans: ['kube.example.org'],
    taints: [{ tags: { rack: '2' }, key: 'a', value: 'b', effect: 'NoSchedule' }],
    snapshots: { schedule: '0 */12 * * *', keep: 5 },
  },
  users: {
    users: [
      {
        name: 'ada',
        uid: 2000,
        home: '/home/ada',
        shell: '/bin/sh',
        groups: ['lab'],
        sshKeys: ['ssh-ed25519 AAAA'],
      },
    ],
    groups: [{ name: 'lab', gid: 2001 }],
    lastId: 2001,
  },
  home: { storage: 'replicated' },
  members: { atlas: { tags: { site: 'north' } } },
  packages: { packages: [{ name: 'r-base', tags: { gpu: 'yes' } }] },
  upgrade: { schedule: 'Sun 03:00', hours: 4, timeZone: 'UTC' },
  firewall: { trustedNetworks: ['10.0.0.0/8'] },
  access: { entries: [{ who: 'ada@example.com', role: 'viewer', account: 'ada' }] },
};

// A member can commit settings without any check, and every agent then reads them.
for (const { name, create } of definitions)
  test(`${name} reads any member record, and reads or reports any settings`, async () => {
    const integration = await create({
      flag: () => false,
      nowMs: () => 0,
      wallMs: () => 0,
      counterparts: { ask: async () => '' },
    } as unknown as Context);
    const capabilities: Capability[] = ['slurm-controller', 'slurm-worker', 'home-storage'];
    const facts: Facts = { versions: { slurm: '24.11.5', k3s: 'v1.35.1+k3s1' }, memoryMib: 900, cores: 2 };
    const viewWith = (
      given: unknown,
      { tags, services, capabilities: can, facts: has } = { ...claim, capabilities, facts } as typeof claim,
    ) =>
      clusterView({
        self: { id, name: 'atlas', ip: '100.64.0.1' },
        nodes: [viewNode({ id, name: 'atlas', capabilities: can, facts: has, tags, reports: services })],
        assignments: state.assignments,
        settings: { [name]: { version: 1, settings: given } },
      });
    if (sections.includes(name as Section))
      assert.ok(withDefaults(name as Section, settings[name]), 'the sample settings are invalid');
    const host = new MemoryHost();
    host.programs.set('getent', () => ({ exitCode: 2 }));
    for (const each of variantsOf(settings[name])) {
      configIn(viewWith(each));
      ifReadable(() => integration.decide?.(viewWith(each)));
      await integration.settings?.validate(host, viewWith(settings[name]), each);
    }
    for (const each of variantsOf({ ...claim, capabilities, facts })) {
      const read = claimFrom(JSON.stringify(each) ?? '');
      if (typeof read !== 'string') integration.decide?.(viewWith(settings[name], read));
    }
  });
