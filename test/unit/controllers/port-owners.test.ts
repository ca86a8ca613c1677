// Whose ports are private, and which computers are hers. faults/people/private-ports.test.ts tries the rules.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { linkedDevices, portOwners, sendsNoNumbers } from '../../../src/controllers/firewall/owners.ts';
import { grantsForJobs } from '../../../src/integrations/tailscale/grants.ts';
import { statusShape } from '../../../src/integrations/tailscale/schemas.ts';
import { accessShape } from '../../../src/model/access.ts';
import { settingsFrom, type UserSettings } from '../../../src/model/users.ts';

const usersFrom = (users: readonly object[], before?: UserSettings) =>
  settingsFrom({ users }, before) as UserSettings;
const first = usersFrom([{ name: 'owner', uid: 1000 }, { name: 'ada' }, { name: 'bob' }]);
const placesOf = (users: UserSettings) =>
  portOwners(users, [], []).map(({ index, ids }) => [ids[0]?.first, index]);

test('a user keeps her number when others come and go, so members with older settings never mistake her', () => {
  assert.deepEqual(placesOf(first), [
    [1000, 0],
    [20_000, 1],
    [20_001, 2],
  ]);
  const later = usersFrom([{ name: 'cem', uid: 1001 }, { name: 'bob' }], first);
  // ada's programs stay private after her removal. The adopted UID 1000 is the machine's own again.
  assert.deepEqual(placesOf(later), [
    [20_000, 1],
    [20_001, 2],
    [1001, 3],
  ]);
});

test("the subordinate IDs that a machine has given her count as hers, and nobody else's do", () => {
  const grants = ['owner', '1000', 'guest'].map((owner, at) => ({
    owner,
    first: 100_000 * (at + 1),
    count: 65_536,
  }));
  const [owner, ada] = portOwners(first, grants, []);
  assert.deepEqual(
    owner?.ids.map(each => each.first),
    [1000, 2_046_689_280, 100_000, 200_000],
  );
  assert.deepEqual(
    ada?.ids.map(each => each.first),
    [20_000, 2_046_754_816],
  );
});

test('only the untagged computers of a linked login are hers, and never a member', () => {
  const peers = [
    { ID: 'laptop', UserID: 1, TailscaleIPs: ['100.64.0.1', 'fd7a:115c:a1e0::1'] },
    { ID: 'tagged', UserID: 1, TailscaleIPs: ['100.64.0.2'], Tags: ['tag:ci'] },
    { ID: 'member', UserID: 1, TailscaleIPs: ['100.64.0.3', 'fd7a:115c:a1e0::3'] },
    { ID: 'renumbered', UserID: 1, TailscaleIPs: ['100.64.0.4'] },
    { ID: 'colleague', UserID: 2, TailscaleIPs: ['100.64.0.5'] },
    { ID: 'unknown', UserID: 3, TailscaleIPs: ['100.64.0.6'] },
  ];
  const status = statusShape.parse({
    Version: '1',
    BackendState: 'Running',
    Peer: Object.fromEntries(peers.map(each => [each.ID, each])),
    User: { 1: { LoginName: 'Ada@example.com' }, 2: { LoginName: 'bob@example.com' } },
  });
  const entries = ['ada@example.com', '*@example.com', 'tag:ci'].map(who => ({
    who,
    role: 'viewer',
    account: 'ada',
  }));
  const members = [
    { ip: '100.64.0.3', facts: {} },
    { ip: '100.64.0.9', facts: { tailnetDevice: 'renumbered' } },
  ];
  assert.deepEqual(linkedDevices(status, accessShape.parse({ entries }), members), [
    { account: 'ada', ip: '100.64.0.1' },
    { account: 'ada', ip: 'fd7a:115c:a1e0::1' },
  ]);
});

test('only a member that runs an older agent is trusted without a number', () => {
  const members = [['slurm-worker'], ['slurm-worker', 'private-ports'], []] as const;
  assert.deepEqual(
    members.map(capabilities => sendsNoNumbers({ capabilities })),
    [true, false, false],
  );
});

test("a restricted tailnet opens the jobs' ports only to the linked logins", () => {
  assert.deepEqual(grantsForJobs(['tag:cluster'], []), []);
  assert.deepEqual(grantsForJobs(['tag:cluster'], ['ada@example.com', 'bob']), [
    '{"src":["ada@example.com","bob@"],"dst":["tag:cluster"],"ip":["tcp:1024-65535"]}',
  ]);
});
