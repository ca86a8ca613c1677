// The rules behind backups, scratch space and key files.

import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';

import { limitFor } from '../../../src/controllers/logins/scratch-limits.ts';
import { CostlyAnswers } from '../../../src/host/costly-answers.ts';
import { realHost } from '../../../src/host/host.ts';
import { entriesAt } from '../../../src/host/owners.ts';
import { jobsFrom, sampleOf } from '../../../src/integrations/slurm/reports/workload.ts';
import { backupSettingsShape } from '../../../src/model/backup.ts';
import { keysFrom } from '../../../src/setup/key-file.ts';
import { must } from '../../harness/command.ts';

test('a repository must not be within the reach of users, or show them a password', () => {
  for (const repository of ['/home/ada/b', '/cluster/b', '/tmp/b', 'b', 'rest:https://lab:secret@nas/'])
    assert.equal(backupSettingsShape.safeParse({ repository }).success, false, repository);
});

function folderFor(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'clusteros-people-'));
  t.after(() => rmSync(folder, { recursive: true }));
  return folder;
}

test('users who fill the scratch space one after another each leave room for the next', () => {
  const bytes = 2 ** 40;
  const all = [256, 257, 258].map(id => ({ id, usedBytes: 0, limitBytes: 0 }));
  const volume = () => ({ bytes, roomBytes: all.reduce((left, each) => left - each.usedBytes, bytes) });
  for (const each of all) each.usedBytes = limitFor(each, all, volume());
  assert.deepEqual(
    all.map(({ usedBytes }) => Math.round((100 * usedBytes) / bytes)),
    [69, 16, 3],
  );
});

test("a user's snapshots do not lower the limit of another", () => {
  const [ada, eve] = [
    { id: 256, usedBytes: 0, limitBytes: 0 },
    { id: 257, usedBytes: 400, limitBytes: 0 },
  ];
  const volume = { bytes: 1024, roomBytes: 624 };
  assert.equal(limitFor(ada, [ada, eve, { ...eve, id: 258 }], volume), limitFor(ada, [ada, eve], volume));
});

test("a name with a line break cannot stand in for another path's owner", async t => {
  const path = join(folderFor(t), 'x\n4294967296 0 41c0 1 2.3 data');
  must('mkdir', [path]);
  assert.deepEqual([...(await entriesAt(realHost(), [path])).keys()], [path]);
});

test('a key that is cut anywhere is refused, and another format is converted or explained', t => {
  const file = join(folderFor(t), 'key');
  must('ssh-keygen', ['-q', '-t', 'rsa', '-b', '2048', '-N', '', '-C', '', '-f', file]);
  const key = readFileSync(`${file}.pub`, 'utf8').trim();
  const read = (text: string) => JSON.stringify(keysFrom(Buffer.from(text), 'key'));
  for (let end = 1; end < key.length; end++) assert.match(read(key.slice(0, end)), /"why"/);
  assert.ok(read(must('ssh-keygen', ['-e', '-f', file])).startsWith(`["${key} `));
  assert.match(read(must('ssh-keygen', ['-e', '-m', 'PKCS8', '-f', file])), /ssh-keygen -i -m PKCS8 -f key/);
  assert.match(read('PuTTY-User-Key-File-3: ssh-rsa\n'), /puttygen key -L/);
});

test("a shortened queue still has a user's only job", () => {
  const jobs = jobsFrom(
    Array.from({ length: 1000 }, (_, at) => [`${at}`, at < 999 ? 'ada' : 'bob', 'PENDING']),
  );
  assert.deepEqual(
    sampleOf(jobs)
      .slice(-2)
      .map(({ id }) => id),
    ['298', '999'],
  );
});

test('users who ask for the same report share one answer, and cannot queue many different ones', async () => {
  const answers = new CostlyAnswers();
  let runs = 0;
  const results = await Promise.allSettled(
    [...'aaabcdefghi'].map(each => answers.get(each, async () => `${++runs}`)),
  );
  assert.equal(results.map(each => (each.status === 'fulfilled' ? each.value : '-')).join(''), '1112345678-');
});
