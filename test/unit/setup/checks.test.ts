// The checks before a machine joins. test/faults/setup runs them on real machines.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type ClusterFacts, invitationFrom, invitationText } from '../../../src/agent/identity/invitation.ts';
import { systemFrom } from '../../../src/model/releases.ts';
import { findingsOf, type Machine } from '../../../src/setup/checks.ts';

const nowMs = Date.UTC(2027, 0, 1);
const machine: Machine = {
  system: systemFrom('VERSION_CODENAME=trixie'),
  hasSystemd: true,
  slurm: '24.11',
  hasOwnSlurm: false,
  hasOwnK3s: false,
  accounts: [{ database: 'passwd', name: 'ada', id: 20_000, isLocal: true }],
  grants: [{ owner: 'ada', first: 100_000, count: 65_536 }],
  networks: ['192.168.1.0/24'],
  wallMs: nowMs,
  freeBytes: 10e9,
};
const cluster: ClusterFacts = {
  id: 'c',
  name: 'lab',
  version: 1,
  atMs: nowMs,
  slurm: '24.11',
  users: [['ada', 20_000]],
  ranges: ['10.42.0.0/16'],
  hasKubernetes: true,
};

const faults: readonly (readonly [Partial<Machine>, RegExp])[] = [
  [
    { system: systemFrom('ID=debian\nVERSION_ID="11"\nVERSION_CODENAME=bullseye') },
    /does not support debian 11/,
  ],
  [{ hasSystemd: false }, /systemd/],
  [{ slurm: '22.05' }, /22.05, which cannot join/],
  [{ hasOwnSlurm: true }, /SLURM is already/],
  [{ hasOwnK3s: true }, /k3s is already/],
  [{ grants: [{ owner: 'eve', first: 10_000, count: 65_536 }] }, /eve .* can act as ada \(ID 20000\)/],
  [{ accounts: [{ database: 'passwd', name: 'ada', id: 1000, isLocal: false }] }, /ada has UID 1000 here/],
  [{ networks: ['10.0.0.0/8'] }, /overlaps/],
  [{ wallMs: nowMs + 600_000 }, /10m ahead/],
  [{ freeBytes: 1e9 }, /953 MiB/],
];

test('each fault stops the setup, and all are reported together', () => {
  assert.deepEqual(findingsOf(machine, cluster, true), []);
  for (const [change, why] of faults) {
    const [found] = findingsOf({ ...machine, ...change }, cluster, true);
    assert.match(found?.why ?? '', why);
    assert.ok(!found?.isWarning);
  }
  assert.equal(
    findingsOf(Object.assign({}, machine, ...faults.map(([change]) => change)), cluster, true).length,
    faults.length,
  );
});

test('the age of an invitation is not taken for a wrong clock', () => {
  assert.deepEqual(findingsOf({ ...machine, wallMs: nowMs + 600_000 }, cluster), []);
  assert.match(findingsOf({ ...machine, wallMs: nowMs - 600_000 }, cluster)[0]?.why ?? '', /behind/);
});

test('no part of an invitation is accepted', () => {
  const invitation = {
    ticket: Buffer.alloc(32).toString('base64'),
    untilMs: 1,
    peers: ['10.0.0.1:7443'],
    cluster,
  };
  const text = invitationText(invitation);
  assert.deepEqual(invitationFrom(text), invitation);
  for (let length = 0; length < text.length; length++)
    assert.equal(invitationFrom(text.slice(0, length)), undefined);
});
