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
import {
  expiryProblem,
  isRelayed,
  tailnetWarnings,
} from '../../../../src/integrations/tailscale/warnings.ts';
import { MemoryHost } from '../../host/memory-host.ts';
import { said } from '../../model/views.ts';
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

const warn = (status: Status) => tailnetWarnings(status, 'same');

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

const expiry = (fields: Partial<FakeDevice>) =>
  expiryProblem(tailnet(device('atlas', 1, fields)).Self, nowMs);

test("a key without an expiry, or with Go's zero time, is no problem", () => {
  assert.deepEqual([expiry({}), expiry({ KeyExpiry: '0001-01-01T00:00:00Z' })], [undefined, undefined]);
});

test('a key that expires is named with its date, however far away', () => {
  assert.deepEqual(
    [180, 3].map(days => expiry({ KeyExpiry: inDays(days) })?.code),
    ['key', 'key-urgent'],
  );
  assert.match(said(expiry({ KeyExpiry: inDays(3) })), /expires on 2026-11-30/);
});

test('an expired key has another hint, because disabling key expiry no longer helps', () => {
  for (const fields of [{ KeyExpiry: inDays(-1) }, { KeyExpiry: inDays(3), Expired: true }])
    assert.match(said(expiry(fields)), /tailscale up/);
});

test('only an active peer without a direct path or a peer relay is relayed', () => {
  const active = (fields: Partial<FakeDevice>) => device('p', 2, { Active: true, ...fields });
  const peers = [{}, { CurAddr: '192.0.2.1:41641' }, { PeerRelay: '192.0.2.9:7777:1' }, { Active: false }];
  assert.deepEqual(
    peers.flatMap(each => tailnet(null, [active(each)]).Peer.map(isRelayed)),
    [true, false, false, false],
  );
});

test('problems that tailscaled reports are passed on', () => {
  const [warning] = warn(tailnet(device('atlas', 1, ours), [], { Health: ['Tailscale cannot\n reach DNS'] }));
  assert.equal(warning?.code, 'tailscaled-health');
  assert.match(warning?.text ?? '', /Tailscale cannot reach DNS/);
});

test('a copied or renewed tailnet identity is reported before less severe problems', () => {
  const of = tailnet(device('atlas', 1, ours), [], { Health: ['no DNS'] });
  const codes = (verdict: 'cloned' | 'renewed') => tailnetWarnings(of, verdict).map(({ code }) => code);
  assert.deepEqual(codes('cloned'), ['cloned-state', 'tailscaled-health']);
  assert.deepEqual(codes('renewed'), ['ephemeral', 'tailscaled-health']);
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
