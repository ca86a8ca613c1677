// A member's newest signed record names its tailnet device. Its identity key is rejected on any other device, for incoming and outgoing
// connections. A member that signed in to the tailnet again is accepted with its newer record.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { recordSignerOf } from '../../../src/agent/identity/identity.ts';
import type { KnownMembers, PeerGate } from '../../../src/agent/peers/known-members.ts';
import { claimText } from '../../../src/membership/claim-codec.ts';
import type { Claim, MemberRecord } from '../../../src/membership/member.ts';
import { claimOf } from '../membership/records.ts';
import { identityOf, membersOf, openLoopback } from './loopback.ts';

const [atlas, borea, mallory] = ['atlas', 'borea', 'mallory'].map(name => identityOf(name).id) as [
  string,
  string,
  string,
];

/** A record that `name` has signed with its own key. */
function recordOf(name: string, device: string, change: Partial<Claim> = {}): MemberRecord {
  const identity = identityOf(name);
  const claim = claimOf(identity.id, {
    facts: { cores: 8, ...(device && { tailnetDevice: device }) },
    ...change,
  });
  const { publicKey, sign } = recordSignerOf(identity);
  const body = claimText(claim);
  return { ...claim, signed: { body, publicKey, signature: sign(body) }, accusations: [] };
}

/** The directory of an agent that has these records. */
const directoryOf = (...records: readonly MemberRecord[]) => ({
  record: (id: string) => records.find(each => each.id === id),
  isAdmitted: () => true,
  isRemoved: () => false,
});

function membersWith(record: MemberRecord): KnownMembers {
  return membersOf(identityOf('atlas'), directoryOf(record));
}

test('the newest record determines the device of a member, not an unsigned claim', () => {
  const members = membersWith(recordOf('borea', 'n2'));
  assert.equal(members.deviceOf(borea), 'n2');
  assert.equal(members.deviceOf(borea, { device: 'n9' }), 'n2');
  const newer = recordOf('borea', 'n9', { incarnation: 2 }).signed;
  assert.equal(members.deviceOf(borea, { device: 'n9', record: newer }), 'n9');
});

test('older, foreign and unsigned records are ignored', () => {
  const members = membersWith(recordOf('borea', 'n2', { epoch: 2 }));
  const forged = recordOf('mallory', 'n9', { id: borea, epoch: 3 }).signed;
  const unsigned = { ...recordOf('borea', 'n9', { epoch: 3 }).signed, signature: forged.signature };
  const shown = [recordOf('borea', 'n9').signed, recordOf('mallory', 'n9').signed, forged, unsigned];
  for (const record of [...shown, { ...forged, body: 'no claim' }])
    assert.equal(members.deviceOf(borea, { device: 'n9', record }), 'n2');
});

test('a record without a device does not remove the known device', () => {
  const members = membersWith(recordOf('borea', 'n2'));
  const silent = recordOf('borea', '', { epoch: 2 }).signed;
  assert.equal(members.deviceOf(borea, { record: silent }), 'n2');
  assert.equal(members.deviceOf(borea, { device: 'n3', record: silent }), 'n3');
  assert.equal(members.deviceOf(mallory), '');
});

/** Opens the agent of atlas, which knows that borea uses the device n2. Its tailnet reports that this machine is the device n9. */
function openAtlas(t: TestContext) {
  const asked = new Set<string>();
  const gate: PeerGate = {
    device: '',
    refusalOf: async ip => {
      for (const each of ip === 'localhost' ? ['127.0.0.1', '::1'] : [ip]) asked.add(each);
      return undefined;
    },
    mismatchOf: (ip, wanted) => {
      if (!asked.has(ip)) return `the device of ${ip} was never looked up`;
      return ['', 'n9'].includes(wanted) ? undefined : `the machine uses ${wanted}, this is n9`;
    },
  };
  return openLoopback(t, 'atlas', { gate, directory: directoryOf(recordOf('borea', 'n2')) });
}

const otherDevice = { reason: 'other-device', id: borea, detail: 'the machine uses n2, this is n9' };

test('the key of a member is rejected on another device, even without a claimed device', async t => {
  const [a, b] = [await openAtlas(t), await openLoopback(t, 'borea')];
  b.transport.dial(a.address);
  assert.partialDeepStrictEqual(await a.until('turned-away'), otherDevice);
  await b.until('unreachable');
});

test('a member that signed in to the tailnet again is accepted with its newer record', async t => {
  const a = await openAtlas(t);
  const newer = recordOf('borea', 'n9', { incarnation: 2 });
  const b = await openLoopback(t, 'borea', { directory: directoryOf(newer) });
  b.transport.dial(a.address);
  assert.equal((await a.until('up')).id, borea);
});

test('the device is also checked when the peer is dialled by name', async t => {
  const [a, b] = [await openAtlas(t), await openLoopback(t, 'borea')];
  a.transport.dial(b.address.replace('127.0.0.1', 'localhost'));
  assert.partialDeepStrictEqual(await a.until('unreachable'), otherDevice);
});

test('requests are sent to a member, and accepted from it, only on its own device', async t => {
  const [a, b] = [await openAtlas(t), await openLoopback(t, 'borea')];
  await assert.rejects(a.transport.client(b.address, borea), /the machine uses n2, this is n9/);
  // The agent also rejects requests from a member on the wrong device.
  const client = await b.transport.client(a.address, atlas);
  t.after(() => client.close());
  const refusal = await new Promise(resolve => client.confirm({}, resolve));
  assert.match(String(refusal), /PERMISSION_DENIED: the machine uses n2, this is n9/);
});

for (const [what, known, reason] of [
  ['believes that its identity is in use twice if it receives', [{ epoch: 5 }], 'superseded'],
  [
    'ignores a claim that its identity is in use twice with an older record instead of',
    [{ epoch: 2 }],
    'protocol',
  ],
  ['ignores a claim that its identity is in use twice without', [], 'protocol'],
] as const)
  test(`a node ${what} a signed record of a later boot`, async t => {
    const records = known.map(change => recordOf('borea', '', change));
    const observer = await openLoopback(t, 'atlas', { directory: directoryOf(...records) });
    const later = await openLoopback(t, 'borea', { epoch: 5 });
    const earlier = await openLoopback(t, 'borea', { epoch: 3 });
    later.transport.dial(observer.address);
    await observer.until('up');
    earlier.transport.dial(observer.address);
    assert.equal((await earlier.until('unreachable')).reason, reason);
  });

test('a node that dials an earlier boot of a connected peer reports the peer as outdated, and not itself', async t => {
  const observer = await openLoopback(t, 'atlas');
  const later = await openLoopback(t, 'borea', { epoch: 5 });
  const earlier = await openLoopback(t, 'borea', { epoch: 3 });
  observer.transport.dial(later.address);
  await observer.until('up');
  observer.transport.dial(earlier.address);
  await observer.until('outdated');
  assert.equal((await observer.until('unreachable')).reason, 'protocol');
});
