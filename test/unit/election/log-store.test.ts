// Tests that the log store detects damage, because LevelDB opens some damaged folders without an error.
import assert from 'node:assert/strict';
import { mkdtemp, readdir, readFile, rm, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Level } from 'level';
import { LogStoreError, openLogStore } from '../../../src/election/log-store.ts';
import { snapshotText } from '../../../src/election/snapshot.ts';
import { emptyState } from '../../../src/model/state/cluster-state.ts';
import { undoAfter } from '../../harness/undo-after.ts';

/** Creates a log with three entries, and returns its path. */
async function writtenLog(t: TestContext): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'clusteros-log-'));
  undoAfter(t, () => rm(folder, { recursive: true }));
  const path = join(folder, 'log');
  const store = await openLogStore(path);
  await store.load();
  const entries = [1, 2, 3].map(index => ({ index, term: 1, payload: { kind: 'noop' as const } }));
  await store.save({ clusterId: 'c', term: 1, votedFor: 'me', commitIndex: 3, truncateFrom: 0, entries });
  await store.close();
  return path;
}

async function loadError(path: string): Promise<Error> {
  try {
    const store = await openLogStore(path);
    try {
      await store.load();
    } finally {
      await store.close();
    }
  } catch (error) {
    assert.ok(error instanceof Error);
    return error;
  }
  throw new Error('the log was opened');
}

async function change(path: string, edit: (db: Level<string, string>) => Promise<void>): Promise<void> {
  const db = new Level<string, string>(path, { valueEncoding: 'utf8' });
  await edit(db);
  await db.close();
}

test('a missing log folder is not treated as an empty log', async t => {
  const path = await writtenLog(t);
  await rm(path, { recursive: true });
  const error = await loadError(path);
  assert.ok(error instanceof LogStoreError);
  assert.match(error.message, /cannot open the log.*move the data folder aside/s);
});

test('a log folder that was emptied is not treated as an empty log', async t => {
  const path = await writtenLog(t);
  await change(path, db => db.clear());
  assert.match((await loadError(path)).message, /its metadata is missing/);
});

test('the checksum of an entry detects a changed character', async t => {
  const path = await writtenLog(t);
  await change(path, async db => {
    const key = 'entry/0000000000000002';
    const line = await db.get(key);
    assert.ok(line);
    await db.put(key, line.replace('"term":1', '"term":2'));
  });
  assert.match((await loadError(path)).message, /damaged \(checksum mismatch\)/);
});

test('a log from a newer version is not reported as damaged, so that the operator keeps it', async t => {
  const path = await writtenLog(t);
  const store = await openLogStore(path);
  await store.load();
  const entries = [{ index: 4, term: 1, payload: { kind: 'command', command: { kind: 'dance' } } as never }];
  await store.save({ clusterId: 'c', term: 1, votedFor: 'me', commitIndex: 3, truncateFrom: 0, entries });
  await store.close();
  const { message } = await loadError(path);
  assert.match(message, /^another version of ClusterOS wrote .*unknown command dance.*install that version/);
  assert.doesNotMatch(message, /move the data folder/);
});

test('an intact snapshot in an unknown format is not reported as damaged either', async t => {
  const configuration = { voters: ['me'], outgoing: [], learners: [] };
  const own = JSON.parse(snapshotText({ configuration, state: emptyState }));
  for (const change of [{ version: 7 }, { version: 999 }, { state: { ...emptyState, nodes: [] } }]) {
    const path = await writtenLog(t);
    const store = await openLogStore(path);
    const saved = await store.load();
    const snapshot = { index: 2, term: 1, text: JSON.stringify({ ...own, ...change }) };
    await store.save({ ...saved, entries: [], truncateFrom: 0, compaction: { base: saved.base, snapshot } });
    await store.close();
    const { message } = await loadError(path);
    assert.match(message, /^another version of ClusterOS wrote .*the snapshot has .*keep the data folder/);
    assert.doesNotMatch(message, /damaged|aside/);
  }
});

test('a missing entry is detected in the middle and at the end', async t => {
  for (const [index, expected] of [
    [2, /entry 2 is missing/],
    [3, /it ends at entry 2, but should end at entry 3/],
  ] as const) {
    const path = await writtenLog(t);
    await change(path, db => db.del(`entry/000000000000000${index}`));
    assert.match((await loadError(path)).message, expected);
  }
});

test('a truncated LevelDB log file is detected, although LevelDB opens it', async t => {
  const path = await writtenLog(t);
  const file = (await readdir(path)).find(name => name.endsWith('.log'));
  assert.ok(file);
  const size = (await readFile(join(path, file))).length;
  await truncate(join(path, file), Math.floor(size / 2));
  assert.match((await loadError(path)).message, /its metadata is missing|it ends at entry|damaged/);
});

test('if there is a file in place of the log folder, the error contains its path', async t => {
  const path = await writtenLog(t);
  await rm(path, { recursive: true });
  await writeFile(path, 'not a folder');
  assert.match((await loadError(path)).message, new RegExp(`cannot open the log in ${path}`));
});

test('a second process cannot open the log', async t => {
  const path = await writtenLog(t);
  const store = await openLogStore(path);
  undoAfter(t, () => store.close());
  const { execFile } = await import('node:child_process');
  const script = `import { openLogStore } from '${new URL('../../../src/election/log-store.ts', import.meta.url).pathname}';
    await openLogStore(${JSON.stringify(path)});`;
  const stderr = await new Promise<string>(resolve =>
    execFile(process.execPath, ['--input-type=module', '-e', script], (_error, _out, err) => resolve(err)),
  );
  assert.match(stderr, /cannot open the log.*Resource temporarily unavailable/);
});

test('a log is created again if the power failed before the first write', async t => {
  const path = await writtenLog(t);
  const manifest = (await readdir(path)).find(name => name.startsWith('MANIFEST'));
  assert.ok(manifest);
  await truncate(join(path, manifest));
  assert.match((await loadError(path)).message, /cannot open the log/, 'not if the log was in use');
  await rm(`${path}.begun`);
  const store = await openLogStore(path);
  assert.equal((await store.load()).clusterId, '');
  await store.close();
});
