// Every version must read what each release has sent and saved, and must tolerate what a later one adds (docs/compatibility.md).

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { decodeFrame } from '../../../src/agent/peers/codec.ts';
import { openAdminClient } from '../../../src/api/admin-client.ts';
import { v1 } from '../../../src/api/proto.ts';
import { version } from '../../../src/api/version.ts';
import { claimFrom } from '../../../src/membership/claim-codec.ts';
import { settingsIn as k3sSettingsIn } from '../../../src/model/k3s.ts';
import { settingsIn as userSettingsIn } from '../../../src/model/users.ts';
import { must } from '../../harness/command.ts';
import { temporaryFolder } from '../../harness/temporary-folder.ts';
import { waitFor } from '../../harness/wait-for.ts';
import { startAgent } from '../agent/agent-process.ts';
import { fixtureFlags, fixtures } from './fixture.ts';

const read = (release: string, name: string) => readFileSync(join(fixtures, release, name), 'utf8');
const { requestSerialize, requestDeserialize } = v1.PeerService.service.Exchange;

test('this version has been recorded', () => {
  assert.ok(readdirSync(fixtures).includes(version), 'run "node test/unit/compatibility/record.ts"');
});

/** This version was never published. Only its backups can still be read. */
const former = '0.2.0';

test('an agent that finds a data folder with another format changes nothing, and says what to do', async t => {
  const folder = await temporaryFolder(t);
  must('tar', ['-xzf', join(fixtures, version, 'data.tar.gz'), '--no-same-owner', '-C', folder]);
  writeFileSync(join(folder, 'data/format'), '2\n');
  const flags = await fixtureFlags(folder);
  const listing = () => must('find', [folder, '-printf', '%p %s %m %T@\\n']);
  const before = listing();
  for (const verb of ['start', 'init']) {
    const { status, stderr } = spawnSync(`${import.meta.dirname}/../../../bin/node-agent`, [verb, ...flags], {
      encoding: 'utf8',
    });
    assert.equal(status, 2);
    assert.match(stderr, /has format 2.*Nothing was changed.*restore a backup/);
  }
  assert.deepEqual(listing(), before);
});

test(`a backup of ${former} restores`, async t => {
  const folder = await temporaryFolder(t);
  await startAgent(t, await fixtureFlags(folder));
  const client = openAdminClient(`unix:${folder}/agent.sock`, 30_000);
  t.after(() => client.close());
  await client.importState({ content: Buffer.from(read(former, 'backup.json')) });
  assert.deepEqual(JSON.parse((await client.getConfig()).json).access, [
    { who: 'ada@example.com', role: 'operator' },
  ]);
});

for (const release of readdirSync(fixtures).filter(each => each !== former)) {
  test(`the messages of ${release} still mean the same`, () => {
    for (const line of read(release, 'frames.jsonl').trim().split('\n')) {
      const { bytes, message } = JSON.parse(line);
      const decoded = decodeFrame(requestDeserialize(Buffer.from(bytes, 'base64')));
      assert.partialDeepStrictEqual(JSON.parse(JSON.stringify(decoded)), message);
    }
    const record = read(release, 'member-record.json');
    assert.partialDeepStrictEqual(claimFrom(record), JSON.parse(record));
  });

  test(`an agent starts from the data folder of ${release}, and arrives at the state in its backup`, async t => {
    const folder = await temporaryFolder(t);
    must('tar', ['-xzf', join(fixtures, release, 'data.tar.gz'), '--no-same-owner', '-C', folder]);
    await startAgent(t, await fixtureFlags(folder));
    const client = openAdminClient(`unix:${folder}/agent.sock`, 10_000);
    t.after(() => client.close());
    const { content } = await waitFor(() => client.exportState(), { what: 'a backup' });
    const { clusterVersion: _raised, ...recorded } = JSON.parse(read(release, 'backup.json')).decided.state;
    await client.importState({ content: Buffer.from(read(release, 'backup.json')), dryRun: true });
    assert.partialDeepStrictEqual(JSON.parse(content.toString()).decided.state, recorded);
    assert.deepEqual((await client.listMembers()).members[0]?.tags, { site: 'north' });
  });
}

test('an unknown field, report state, condition or kind of evidence does not cost a member record', () => {
  const body = read(version, 'member-record.json')
    .replace('"draining"', '"warming","degrees":3')
    .replace('"idle"', '"idle","humming"')
    .replace('{', '{"rack":7,');
  assert.partialDeepStrictEqual(claimFrom(body), {
    services: [{ role: 'worker', state: 'starting', conditions: ['idle'] }],
  });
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
  assert.equal(userSettingsIn({ settings })?.users[0]?.name, 'ada');
  assert.equal(settings.k3s.settings.later, true);
});
