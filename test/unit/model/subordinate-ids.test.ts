// Tests which subordinate IDs a user gets, and which local ranges are a danger. Journey 6 tries them on a cluster.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keepGrants } from '../../../src/controllers/users/subordinate-ids.ts';
import { textOf } from '../../../src/host/file-text.ts';
import { localGrants } from '../../../src/host/subordinate-ids.ts';
import { isSystemId } from '../../../src/model/limits.ts';
import {
  covers,
  podIds,
  rangeOf,
  subordinateOverlaps,
  withGrants,
} from '../../../src/model/subordinate-ids.ts';
import { settingsFrom, type UserSettings } from '../../../src/model/users.ts';
import { MemoryHost } from '../host/memory-host.ts';

const after = (before: UserSettings | undefined, ...users: readonly object[]) =>
  settingsFrom({ users }, before) as UserSettings;

test("a user's range never changes, is never given out again, and has no ID that a person or a pod can have", () => {
  const first = after(undefined, { name: 'ada' }, { name: 'eve' });
  const later = after(first, { name: 'old', uid: 1000 }, { name: 'eve' });
  assert.deepEqual(later.rangeOwners, [20_000, 20_001, 1000]);
  assert.deepEqual(rangeOf(later.rangeOwners, 20_001), rangeOf(first.rangeOwners, 20_001));
  const owners = Array.from({ length: 2000 }, (_, at) => 20_000 + at);
  const ranges = owners.flatMap(uid => rangeOf(owners, uid) ?? []);
  assert.equal(new Set(ranges.map(each => each.first)).size, 1536);
  for (const { first, count } of [podIds, ...ranges])
    assert.ok(isSystemId(first) && isSystemId(first + count - 1));
  assert.ok(!ranges.some(each => covers(podIds, each.first)));
});

test("the machine's own lines stay, an adopted account keeps its range, and leaving restores the file", () => {
  const own = '# mine\nadmin:100000:65536\n1001:165536:65536\n';
  const owners = [1000, 1001, 261_098];
  const users = ['admin', 'carol', 'vic'].map((name, at) => ({
    name,
    uid: owners[at] ?? 0,
    range: rangeOf(owners, owners[at] ?? 0),
  }));
  const text = withGrants(own, users, owners);
  assert.equal(text, `${own}vic:2046820352:65536\nclusteros-reserved:261098:1\n`);
  assert.equal(withGrants(text, users, owners), text);
  const afterUseradd = `${text}guest:261099:65536\n`;
  assert.equal(withGrants(afterUseradd, users, owners), afterUseradd);
  assert.equal(withGrants(text, [], []), own);
});

test('the former file is kept, and a machine without the file gets none', async () => {
  const [host, own] = [new MemoryHost(), 'admin:100000:65536\n'];
  host.put('/etc/subuid', own);
  const settings = after(undefined, { name: 'ada' });
  await keepGrants(host, settings, settings.users);
  await keepGrants(host, settings, settings.users);
  assert.match((await textOf(host, '/etc/subuid')) ?? '', /^ada:/m);
  assert.equal(await textOf(host, '/etc/subuid-'), own);
  assert.equal(await textOf(host, '/etc/subgid'), undefined);
});

test("a person's local range must contain neither somebody else nor the cluster's containers", async () => {
  const host = new MemoryHost();
  host.put('/etc/passwd', 'root:x:0:0::/root:/bin/sh\nlxd:x:990:990::/:/bin/false\n');
  host.put(
    '/etc/subuid',
    'root:1000:4000000000\nlxd:100000:1000000000\nada:100000:65536\nvic:261098:1\nclusteros-reserved:261098:1\n',
  );
  host.put('/etc/subgid', 'eve:231072:65536\nbig:2000000000:100000000\nbob:2046689280:65536\n');
  const overlaps = subordinateOverlaps(await localGrants(host), [['vic', 261_098]]);
  assert.deepEqual(
    overlaps.map(({ grant, victim }) => `${grant.owner}: ${victim}`),
    ['eve: vic (ID 261098)', "big: the cluster's containers"],
  );
});
