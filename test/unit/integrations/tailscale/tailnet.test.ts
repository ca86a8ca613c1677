// Tests which peers and warnings ClusterOS derives from the status of tailscaled.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  enrolmentVerdict,
  machineIdentity,
  readEnrolment,
  writeEnrolment,
} from '../../../../src/integrations/tailscale/enrolment.ts';
import {
  membersIn,
  nameOf,
  type Status,
  statusShape,
} from '../../../../src/integrations/tailscale/schemas.ts';
import { tailnetWarnings, type WarningInputs } from '../../../../src/integrations/tailscale/warnings.ts';
import { MemoryHost } from '../memory-host.ts';
import { device, type FakeDevice } from './fake-tailscaled.ts';

const ours = { Tags: ['tag:cluster'] };
const nowMs = Date.parse('2026-11-27T00:00:00Z');
const inDays = (days: number) => new Date(nowMs + days * 86_400_000).toISOString();

const tailnet = (self: FakeDevice | null, peers: FakeDevice[] = [], more: object = {}) =>
  statusShape.parse({
    Version: '1.102.3',
    BackendState: 'Running',
    Self: self,
    Peer: Object.fromEntries(peers.map(peer => [`nodekey:${peer.ID}`, peer])),
    ...more,
  });

const warn = (status: Status, more: Partial<WarningInputs> = {}) =>
  tailnetWarnings({ status, tag: 'tag:cluster', nowMs, enrolment: 'same', ...more });

test('phones, nodes with other tags and devices shared into the tailnet are not members', () => {
  const status = tailnet(device('atlas', 1, ours), [
    device('same-name', 6, { Tags: ['tag:rack', 'tag:cluster'], DNSName: '' }),
    device('phone', 3),
    device('printer', 4, { Tags: ['tag:clusterish', 'tag:printer'] }),
    device('guest', 5, { ...ours, ShareeNode: true }),
    device('same-name', 2, { ...ours, TailscaleIPs: ['fd7a::2', '100.64.0.2'] }),
  ]);
  assert.deepEqual(
    membersIn(status, 'tag:cluster').map(each => [each.ID, nameOf(each), each.TailscaleIPs[0]]),
    [
      ['n2CNTRL', 'same-name', '100.64.0.2'],
      ['n6CNTRL', 'same-name', '100.64.0.6'],
    ],
    'sorted by stable ID',
  );
});

test('a machine that is not signed in has no device in the tailnet', () => {
  const status = tailnet(null, [], {
    BackendState: 'NeedsLogin',
    Self: { ID: '', HostName: 'atlas', TailscaleIPs: null },
    Peer: null,
    Health: null,
  });
  assert.deepEqual([status.Self, status.Peer, warn(status)], [undefined, [], []]);
});

test("a healthy tagged node has no warnings, also if the expiry of its key is Go's zero time", () => {
  assert.deepEqual(warn(tailnet(device('atlas', 1, ours), [device('borea', 2, ours)])), []);
  const zero = device('atlas', 1, { ...ours, KeyExpiry: '0001-01-01T00:00:00Z' });
  assert.deepEqual(warn(tailnet(zero)), []);
});

for (const [days, severity] of [
  [31, undefined],
  [29.9, 'notice'],
  [7, 'warning'],
  [1, 'error'],
  [0.1, 'error'],
] as const)
  test(`a key that expires in ${days} days causes ${severity === undefined ? 'no warning' : `a warning of severity ${severity}`}`, () => {
    const [warning] = warn(tailnet(device('atlas', 1, { ...ours, KeyExpiry: inDays(days) })));
    assert.equal(warning?.severity, severity);
    if (warning === undefined) return;
    assert.equal(warning.code, 'key-expires');
    assert.match(warning.text, new RegExp(inDays(days).slice(0, 10)));
  });

test('an expired key is an error with a different hint, because disabling key expiry no longer helps', () => {
  for (const fields of [{ KeyExpiry: inDays(-1) }, { KeyExpiry: inDays(3), Expired: true }]) {
    const [warning] = warn(tailnet(device('atlas', 1, { ...ours, ...fields })));
    assert.deepEqual([warning?.code, warning?.severity], ['key-expired', 'error']);
    assert.match(warning?.fix ?? '', /tailscale-auth/);
  }
});

test('a node without the tag is an error, because the members cannot find it', () => {
  const [none] = warn(tailnet(device('atlas', 1)));
  assert.equal(none?.code, 'untagged');
  assert.match(none?.text ?? '', /belongs to a user and has no tag/);
  const [other] = warn(tailnet(device('atlas', 1, { Tags: ['tag:printer'] })));
  assert.match(other?.text ?? '', /has tag:printer: without tag:cluster/);
});

test('a notice names the peers that can be reached only through a relay, up to a limit', () => {
  const peers = Array.from({ length: 7 }, (_, i) => device(`p${i}`, i + 2, { ...ours, Active: true }));
  const direct = device('direct', 0, { ...ours, Active: true, CurAddr: '192.0.2.1:41641' });
  const byPeer = device('by-peer', 0, { ...ours, Active: true, PeerRelay: '192.0.2.9:7777:1' });
  const idle = device('idle', 0, ours);
  assert.deepEqual(warn(tailnet(device('atlas', 1, ours), [direct, byPeer, idle])), []);
  const [warning] = warn(tailnet(device('atlas', 1, ours), peers));
  assert.deepEqual([warning?.code, warning?.severity], ['relay-only', 'notice']);
  assert.match(warning?.text ?? '', /p0 \(fra\), .*p4 \(fra\) and 2 more/);
});

test('problems that tailscaled reports are passed on', () => {
  const [warning] = warn(tailnet(device('atlas', 1, ours), [], { Health: ['Tailscale cannot\n reach DNS'] }));
  assert.equal(warning?.code, 'tailscaled-health');
  assert.match(warning?.text ?? '', /Tailscale cannot reach DNS/);
});

test('a copied or renewed tailnet identity is reported before less severe problems', () => {
  const of = tailnet(device('atlas', 1, { ...ours, KeyExpiry: inDays(20) }));
  assert.deepEqual(
    warn(of, { enrolment: 'cloned' }).map(({ code }) => code),
    ['cloned-state', 'key-expires'],
  );
  assert.deepEqual(
    warn(of, { enrolment: 'renewed' }).map(({ code }) => code),
    ['ephemeral', 'key-expires'],
  );
});

test('a machine is identified by its firmware or device tree, and placeholders are ignored', async () => {
  const host = new MemoryHost();
  assert.equal(await machineIdentity(host), undefined);
  host.put('/sys/class/dmi/id/product_uuid', '00000000-0000-0000-0000-000000000000\n');
  assert.equal(await machineIdentity(host), undefined);
  host.put('/sys/firmware/devicetree/base/serial-number', '10000000abcdef01\0');
  const board = await machineIdentity(host);
  assert.match(board ?? '', /^[0-9a-f]{32}$/);
  host.put('/sys/class/dmi/id/product_uuid', '4C4C4544-0042-3510-8051-B4C04F4A3332\n');
  const dmi = await machineIdentity(host);
  assert.notEqual(dmi, board);
  host.put('/sys/class/dmi/id/product_uuid', '4c4c4544-0042-3510-8051-b4c04f4a3332');
  assert.equal(await machineIdentity(host), dmi, 'upper and lower case are the same');
});

test('the record of a sign-in can be read again, and a damaged record is ignored', async () => {
  const host = new MemoryHost();
  assert.equal(await readEnrolment(host), undefined);
  await writeEnrolment(host, { machine: 'm1', stableId: 'n1' });
  assert.deepEqual(await readEnrolment(host), { machine: 'm1', stableId: 'n1' });
  host.put('/var/lib/clusteros/tailnet.json', '{"machine":');
  assert.equal(await readEnrolment(host), undefined);
});

test('the record distinguishes the same machine, a copied disk, and a node that was created again', () => {
  const record = { machine: 'm1', stableId: 'n1' };
  assert.equal(enrolmentVerdict(undefined, 'm1', 'n1'), 'unknown');
  assert.equal(enrolmentVerdict(record, undefined, 'n1'), 'unknown');
  assert.equal(enrolmentVerdict(record, 'm1', 'n1'), 'same');
  assert.equal(enrolmentVerdict(record, 'm1', undefined), 'same');
  assert.equal(enrolmentVerdict(record, 'm2', 'n1'), 'cloned');
  assert.equal(enrolmentVerdict(record, 'm2', undefined), 'cloned');
  assert.equal(enrolmentVerdict(record, 'm2', 'n2'), 'unknown', 'the copy has signed in as its own node');
  assert.equal(enrolmentVerdict(record, 'm1', 'n2'), 'renewed');
});
