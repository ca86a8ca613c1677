// What this version does with data that it does not know: it reports that, and changes nothing (docs/compatibility.md).

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { backupFrom, backupText } from '../../../src/agent/handlers/state-backup.ts';
import { followSchedule } from '../../../src/agent/handlers/upgrade.ts';
import { decodeFrame } from '../../../src/agent/peers/codec.ts';
import { v1 } from '../../../src/api/proto.ts';
import { version } from '../../../src/api/version.ts';
import { openLogStore } from '../../../src/election/log-store.ts';
import { readRecord } from '../../../src/host/account-record.ts';
import { claimFrom } from '../../../src/membership/claim-codec.ts';
import { configIn, configShape, sections } from '../../../src/model/config.ts';
import { settingsIn as k3sSettingsIn } from '../../../src/model/k3s.ts';
import { clusterVersionMax, emptyState } from '../../../src/model/state/cluster-state.ts';
import { settingsIn as userSettingsIn } from '../../../src/model/users.ts';
import { fenceIn } from '../../../src/reconcile/fencing.ts';
import { must } from '../../harness/command.ts';
import { lastRelease } from '../../harness/release/former-builds.ts';
import { MemoryHost } from '../host/memory-host.ts';
import { dataFolderOf, fixtureFlags, recorded, root, startRecordedAgent } from './fixture.ts';

const { commit } = lastRelease;

test('an agent that finds a data folder with another format changes nothing, and says what to do', async t => {
  const folder = await dataFolderOf(t, commit);
  writeFileSync(join(folder, 'data/format'), '2\n');
  const flags = await fixtureFlags(folder);
  const listing = () => must('find', [folder, '-printf', '%p %s %m %T@\\n']);
  const before = listing();
  for (const verb of ['start', 'init']) {
    const { status, stderr } = spawnSync(`${root}/bin/node-agent`, [verb, ...flags], { encoding: 'utf8' });
    assert.equal(status, 2);
    assert.match(
      stderr,
      /has format 2.*Nothing was changed: install the version of ClusterOS that wrote it\n/,
    );
  }
  assert.deepEqual(listing(), before);
});

test('only a damaged file comes with the advice to delete it', async () => {
  const host = new MemoryHost();
  const admit = async (text: string) => {
    await host.writeFile('/fencing.json', text, { mode: 0o600 });
    await fenceIn('/fencing.json').admit(host, { service: 'slurm', role: 'worker', node: 'a', token: 1 });
  };
  await assert.rejects(admit('{"slurm/wor'), /is damaged.*delete the file/);
  await assert.rejects(admit('{"slurm/worker":{"token":7}}'), /has a format that .* keep the file/);
  const read = async (text: string) => {
    await host.writeFile('/accounts.json', text, { mode: 0o600 });
    await readRecord(host, '/accounts.json');
  };
  await assert.rejects(read('{"users":{"ad'), /is damaged.*move it aside/);
  await assert.rejects(read('{"users":["ada"]}'), /has a format that .* keep the file/);
});

test('an export in a later format is refused, with the release that it needs', () => {
  const own = JSON.parse(backupText({ atMs: 0, index: 1, state: emptyState }));
  assert.equal(own.release, version);
  const later = (release: string | undefined, decided: object) => () =>
    backupFrom(JSON.stringify({ ...own, release, decided: { ...own.decided, ...decided } }));
  assert.throws(later('7.1.0', { version: 999 }), /needs release 7\.1\.0 or later/);
  assert.throws(later('7.1.0', { version: 999, state: [] }), /needs release 7\.1\.0 or later/);
  assert.throws(
    later('7.1.0', { state: { clusterVersion: clusterVersionMax + 1 } }),
    /needs release 7\.1\.0/,
  );
  for (const release of [undefined, version])
    assert.throws(later(release, { version: 999 }), new RegExp(`needs a release after ${version}`));
  assert.doesNotThrow(later('7.1.0', {}));
});

/** For each section, a value that this version does not accept. */
const unreadable = {
  users: { users: [{ name: 'ada', shell: 7 }] },
  packages: { packages: 'all' },
  members: { 'node-a': { tags: [] } },
  slurm: { failoverSeconds: 'never' },
  k3s: { clusterCidr: ['10.50.0.0/16'] },
  shares: { rules: [{ gpus: 'both' }] },
  home: { storage: 'erasure coded' },
  data: { folders: {} },
  backup: { repository: 'rclone:lab' },
  access: { entries: [{ who: 'ada', role: 'owner' }] },
  upgrade: { schedule: 'daily' },
  notify: { format: 'matrix' },
  firewall: { trustedNetworks: ['campus'] },
};

/** Starts an agent of the recorded cluster, after a later version has stored these sections. */
async function startWithSections(t: TestContext, changed: Readonly<Record<string, Record<string, unknown>>>) {
  const folder = await dataFolderOf(t, commit);
  const { settings } = JSON.parse(recorded(commit, 'export.json')).decided.state;
  const from = Object.fromEntries(Object.keys(changed).map(name => [name, settings[name].version]));
  const store = await openLogStore(join(folder, 'data/log'));
  const { entries, ...saved } = await store.load();
  const index = entries.length + 1;
  const payload = { kind: 'command', command: { kind: 'configure', from, sections: changed } } as const;
  await store.save({
    ...saved,
    commitIndex: index,
    truncateFrom: 0,
    entries: [{ index, term: saved.term, payload }],
  });
  await store.close();
  return await startRecordedAgent(t, folder);
}

test('unreadable sections are reported, and the commands that do not need them work', async t => {
  const client = await startWithSections(t, unreadable);
  const { problems, verdict } = await client.getHealth();
  const reported = problems.filter(({ code }) => code === 'settings-unreadable');
  assert.deepEqual(reported.map(({ args }) => args.what).sort(), sections.toSorted());
  assert.equal(verdict, 'degraded');
  assert.partialDeepStrictEqual((await client.listMembers()).members, [{ name: 'node-a', admitted: true }]);
  assert.equal((await client.getWorkload()).nodes.length, 1);
  const { settings } = JSON.parse((await client.exportState()).content.toString()).decided.state;
  for (const section of sections) assert.deepEqual(settings[section].settings, unreadable[section]);
});

test('a request that needs an unreadable section is refused, instead of using the defaults', async t => {
  const client = await startWithSections(t, { backup: unreadable.backup, k3s: unreadable.k3s });
  await assert.rejects(client.startBackup({}), /cannot read the backup settings \(repository: must be/);
  await assert.rejects(client.invite({ lifeMs: 60_000 }), /cannot read the k3s settings/);
});

test('the leader does not follow a schedule of upgrades that it cannot read', t => {
  t.mock.timers.enable({ apis: ['setInterval'] });
  const settings = { upgrade: { version: 1, settings: unreadable.upgrade } };
  const report = t.mock.fn();
  const agent = {
    leadership: { role: 'leader' },
    state: { settings },
    events: { report },
    wallMs: 0,
    nowMs: 0,
  };
  followSchedule({ agent } as never);
  assert.doesNotThrow(() => t.mock.timers.tick(60_000));
  assert.equal(report.mock.callCount(), 0);
});

test('a partition that was stored with the time limit 0 has none, but nobody can set that value', () => {
  const slurm = { partitions: [{ name: 'main', default: true, maxTime: '0' }] };
  const config = configIn({ settings: { slurm: { version: 1, settings: slurm } } });
  assert.equal(config?.slurm.partitions[0]?.maxTime, 'infinite');
  assert.equal(configShape.safeParse({ slurm }).success, false);
});

test('an unknown field, report state, condition or kind of evidence does not cost a member record', () => {
  const body = recorded('0.3.0', 'member-record.json')
    .replace('"draining"', '"warming","degrees":3')
    .replace('"idle"', '"idle","humming"')
    .replace('{', '{"rack":7,');
  assert.partialDeepStrictEqual(claimFrom(body), {
    services: [{ role: 'worker', state: 'starting', conditions: ['idle'] }],
  });
  const { requestSerialize, requestDeserialize } = v1.PeerService.service.Exchange;
  const frame = requestDeserialize(
    requestSerialize({ records: { records: [{ body, accusations: [{ evidence: 'asleep' }] }] } }),
  );
  assert.partialDeepStrictEqual(decodeFrame(frame).message, { records: [{ signed: { body } }] });
});

test('an unknown setting does not cost the known ones', () => {
  const settings = {
    k3s: { version: 1, settings: { clusterCidr: '10.50.0.0/16', later: true } },
    users: { version: 1, settings: { users: [{ name: 'ada', uid: 20_000, later: true }] } },
  };
  assert.equal(k3sSettingsIn({ settings }).clusterCidr, '10.50.0.0/16');
  assert.equal(userSettingsIn({ settings }).users[0]?.name, 'ada');
  assert.equal(settings.k3s.settings.later, true);
});
