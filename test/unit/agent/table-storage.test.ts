// The member table is only a cache, so the agent must start even if the table is damaged.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { Level } from 'level';
import { tableWriter } from '../../../src/agent/effects/table-writer.ts';
import { openStores } from '../../../src/agent/storage/data-folder.ts';
import { openTableStore, type SavedRecord, savedFrom } from '../../../src/membership/table-store.ts';
import { temporaryFolder } from '../../harness/temporary-folder.ts';
import { undoAfter } from '../../harness/undo-after.ts';
import { membershipCore } from './membership-core.ts';

const idOf = (number: number) => number.toString(16).padStart(32, '0');

const coreOf = (number: number, known: readonly SavedRecord[] = []) =>
  membershipCore(idOf(number), `n${number}`, known);

/** A data folder whose member table contains the records of twenty members. */
async function filled(t: TestContext): Promise<string> {
  const dataDir = await temporaryFolder(t);
  const { logStore, tableStore } = await openStores(dataDir, what => assert.fail(what));
  for (let number = 1; number <= 20; number++) await tableStore.save([coreOf(number).self()], []);
  await tableStore.close();
  await logStore.close();
  return dataDir;
}

/** Opens the stores again. Returns the loaded records and the reported problems. */
async function reopened(dataDir: string): Promise<{ loaded: SavedRecord[]; reported: string[] }> {
  const reported: string[] = [];
  const { logStore, tableStore } = await openStores(dataDir, what => reported.push(what));
  const loaded = await tableStore.load();
  // The store must accept new records in every case.
  await tableStore.save([coreOf(99).self()], []);
  await tableStore.close();
  await logStore.close();
  return { loaded, reported };
}

const fileOf = (dataDir: string, pattern: RegExp) => {
  const name = readdirSync(join(dataDir, 'members')).find(each => pattern.test(each));
  assert.ok(name, `a file like ${pattern}`);
  return join(dataDir, 'members', name);
};

test('an undamaged table is loaded completely', async t => {
  const { loaded, reported } = await reopened(await filled(t));
  assert.equal(loaded.length, 20);
  assert.deepEqual(reported, []);
  assert.equal(coreOf(1, loaded).records().length, 20);
});

test('a table whose log was truncated by a power cut opens with the remaining records', async t => {
  const dataDir = await filled(t);
  const log = fileOf(dataDir, /\.log$/);
  truncateSync(log, Math.floor(statSync(log).size / 2));
  const { loaded } = await reopened(dataDir);
  assert.ok(loaded.length > 0 && loaded.length < 20, `${loaded.length}`);
});

test('a table that LevelDB cannot open is moved aside and replaced by an empty one', async t => {
  for (const [pattern, content] of [
    [/^CURRENT$/, 'nonsense'],
    [/^MANIFEST/, ''],
  ] as const) {
    const dataDir = await filled(t);
    writeFileSync(fileOf(dataDir, pattern), content);
    const { loaded, reported } = await reopened(dataDir);
    assert.deepEqual(loaded, []);
    assert.match(reported.join(), /was damaged and has been moved to .*members\.damaged-\d+/);
  }
});

test('a file in place of the table folder is moved aside', async t => {
  const dataDir = await temporaryFolder(t);
  writeFileSync(join(dataDir, 'members'), 'a file');
  const { loaded, reported } = await reopened(dataDir);
  assert.deepEqual(loaded, []);
  assert.equal(reported.length, 1);
});

test('records with invalid JSON are skipped and reported; modified records are rejected', async t => {
  const dataDir = await filled(t);
  const db = new Level<string, string>(join(dataDir, 'members'));
  await db.put(idOf(3), '{"torn');
  const value = await db.get(idOf(4));
  await db.put(idOf(4), value?.replace('n4', 'evil') ?? '');
  await db.close();
  const { loaded, reported } = await reopened(dataDir);
  assert.equal(loaded.length, 19);
  assert.match(reported.join(), new RegExp(`cannot read the record for ${idOf(3)} in the membership table`));
  const core = coreOf(1, loaded);
  assert.equal(core.record(idOf(4)), undefined);
  assert.equal(core.counters.rejected.get('bad-signature'), 1);
});

const noRoot = process.getuid?.() === 0 ? false : 'needs root to mount a small file system';
test('if the disk is full, the member table is written when there is space again', {
  skip: noRoot,
}, async t => {
  const small = join(await temporaryFolder(t), 'small');
  mkdirSync(small);
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=1m', 'tmpfs', small]);
  undoAfter(t, () => execFileSync('umount', [small]));
  const store = await openTableStore(join(small, 'members'), key => assert.fail(key));
  writeFileSync(join(small, 'ballast'), '');
  // Fill the file system completely.
  execFileSync('sh', ['-c', `dd if=/dev/zero of=${small}/ballast bs=4k 2>/dev/null || true`]);
  const failures: unknown[] = [];
  const timers: (() => void)[] = [];
  const setTimer = (_delayMs: number, run: () => void) => {
    timers.push(run);
    return () => {};
  };
  const writer = tableWriter({ tableStore: store, setTimer }, error => failures.push(error));
  const save = t.mock.method(store, 'save');
  const fire = async () => {
    timers.shift()?.();
    await Promise.allSettled(save.mock.calls.map(({ result }) => result));
    await setImmediate();
  };
  for (let number = 1; number <= 40; number++) writer.put(idOf(number), coreOf(number).self());
  for (let round = 0; round < 3; round++) await fire();
  assert.deepEqual(
    [failures.length, timers.length],
    [1, 1],
    'the writer retries, and reports only the first failure',
  );
  rmSync(join(small, 'ballast'));
  await fire();
  await fire();
  await writer.close();
  const again = await openTableStore(join(small, 'members'), key => assert.fail(key)).catch(error => {
    throw new Error(`the table is damaged: ${error.cause ?? error}`);
  });
  const loaded = await again.load();
  await again.close();
  assert.equal(loaded.length, 40);
  assert.deepEqual(
    savedFrom(coreOf(1).self()),
    loaded.find(({ signed }) => signed.body.includes(idOf(1))),
  );
});
