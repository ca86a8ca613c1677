// Tests the Kubernetes settings that an operator can change: their defaults, their effects, and the errors for invalid values.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { settingsValidator } from '../../../../src/integrations/k3s/config/settings-check.ts';
import { configIn } from '../../../../src/model/config.ts';
import { defaultSettings, settingsFrom, settingsIn } from '../../../../src/model/k3s.ts';
import { K3sBench, readyBench } from './bench.ts';

test('empty settings mean the defaults', () => {
  assert.deepEqual(settingsFrom({}), defaultSettings);
  assert.deepEqual(settingsFrom(undefined), defaultSettings);
  assert.deepEqual(settingsIn({ settings: {} }), defaultSettings);
});

test('the default address of the DNS server is in the service range', () => {
  const read = settingsFrom({ serviceCidr: '10.96.0.0/16' });
  assert.ok(!('refused' in read));
  assert.equal(read.clusterDns, '10.96.0.10');
});

const refusals: readonly (readonly [unknown, RegExp])[] = [
  [{ server: 3 }, /server/],
  [{ servers: 2 }, /^servers: /],
  [{ servers: '3' }, /^servers: /],
  [{ roles: { atlas: 'master' } }, /^roles\.atlas: /],
  [{ roles: { 'At las': 'server' } }, /^roles\.?/],
  [{ clusterCidr: '10.42.0.0' }, /^clusterCidr: .*10\.42\.0\.0\/16/],
  [{ clusterDns: 'dns' }, /^clusterDns: .*10\.43\.0\.10/],
  [{ flannelBackend: 'udp' }, /^flannelBackend: /],
  [{ disable: ['all'] }, /^disable\.0: /],
  [{ tlsSans: ['a b'] }, /^tlsSans\.0: expected a host name or IP address/],
  [{ taints: [{ key: 'a b' }] }, /^taints\.0\.key: expected a key such as/],
  [{ taints: [{ key: 'a', effect: 'Never' }] }, /^taints\.0\.effect: /],
  [{ taints: [{ key: 'a', colour: 'red' }] }, /^taints\.0: .*colour/],
  [{ snapshots: { schedule: 'daily' } }, /^snapshots\.schedule: expected a five-field cron schedule/],
  [{ snapshots: { schedule: '0 77 * * *' } }, /^snapshots\.schedule: /],
  [{ snapshots: { keep: 0 } }, /^snapshots\.keep: /],
  [{ clusterCidr: '300.1.2.3/99' }, /^clusterCidr: expected an IPv4 address range/],
  [{ clusterCidr: '100.64.0.0/16' }, /^clusterCidr: 100\.64\.0\.0\/16 overlaps 100\.64\.0\.0\/10/],
  [
    { serviceCidr: '10.42.128.0/17' },
    /^serviceCidr: 10\.42\.128\.0\/17 overlaps clusterCidr \(10\.42\.0\.0\/16\)/,
  ],
  [
    { serviceCidr: '10.96.0.0/16', clusterDns: '10.43.0.10' },
    /^clusterDns: 10\.43\.0\.10 is not in serviceCidr/,
  ],
  ['text', /^the settings: /],
  [[], /^the settings: /],
];
for (const [value, why] of refusals)
  test(`${JSON.stringify(value)} is refused`, () => {
    const read = settingsFrom(value);
    assert.ok('refused' in read);
    assert.match(read.refused, why);
    // An unknown name may come from a newer agent (test/unit/compatibility).
    if (read.refused.includes('unknown setting')) return;
    assert.throws(() => settingsIn({ settings: { k3s: { version: 1, settings: value } } }), {
      reason: 'settings-unreadable',
    });
  });

async function validated(bench: K3sBench, wanted: unknown) {
  const [node] = bench.nodes;
  assert.ok(node);
  return settingsValidator.validate(node.machine.host, bench.view(node), wanted);
}

test('basic settings can be changed only before the Kubernetes cluster exists', async () => {
  const fresh = new K3sBench();
  await fresh.add('atlas');
  const wanted = { clusterCidr: '10.50.0.0/16' };
  const before = await validated(fresh, wanted);
  assert.ok(!('refused' in before));
  assert.partialDeepStrictEqual(before.settings, wanted);
  const after = await validated(await readyBench(1), wanted);
  assert.ok('refused' in after);
  assert.deepEqual(after, {
    path: ['clusterCidr'],
    refused: 'cannot be changed once the Kubernetes cluster exists (current value: 10.42.0.0/16)',
  });
  for (const fixed of [
    { serviceCidr: '10.9.0.0/16' },
    { clusterDns: '10.43.0.9' },
    { clusterDomain: 'k.lab' },
    { flannelBackend: 'host-gw' },
    { secretsEncryption: true },
  ])
    assert.ok('refused' in (await validated(await readyBench(1), fixed)), JSON.stringify(fixed));
});

test('the check lists the changes, and what is lost when a node leaves Kubernetes', async () => {
  const bench = await readyBench(4);
  const judgement = await validated(bench, { servers: 3, roles: { doris: 'none' } });
  assert.ok(!('refused' in judgement));
  assert.deepEqual(judgement.changes, ['servers: "auto" becomes 3', 'roles: {} becomes {"doris":"none"}']);
  assert.deepEqual(judgement.disruptions, [
    "terminate the pods on doris, which will leave Kubernetes (data on the machine's disk will be kept)",
  ]);
});

test('a role for an unknown member is pointed out', async () => {
  const judgement = await validated(await readyBench(1), { roles: { nobody: 'server' } });
  assert.partialDeepStrictEqual(judgement, {
    changes: ['nobody is not in the cluster, so its role has no effect yet'],
  });
});

test('the settings in force include the defaults', () => {
  const { clusterDns: _follows, ...rest } = defaultSettings;
  assert.deepEqual(configIn({ settings: { k3s: { version: 1, settings: { servers: 1 } } } })?.k3s, {
    ...rest,
    servers: 1,
  });
  const own = { clusterDns: '10.43.0.9' };
  assert.deepEqual(configIn({ settings: { k3s: { version: 1, settings: own } } })?.k3s, { ...rest, ...own });
});

test('a minimum version that no member has is refused', async () => {
  const bench = await readyBench(1);
  for (const node of bench.nodes) node.facts = { versions: { k3s: 'v1.35.1' } };
  const judgement = await validated(bench, { minimumVersion: 'v1.99.0' });
  assert.deepEqual(judgement, { path: ['minimumVersion'], refused: 'no machine has k3s v1.99.0 or later' });
});
