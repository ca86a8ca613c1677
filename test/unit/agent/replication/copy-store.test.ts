// Tests how a standby node stores state copies. Even after a crash or data corruption, a copy is either complete or not used at all.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import {
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { realDisk } from '../../../../src/agent/replication/disk.ts';
import { checkManifest, isNewer, type Manifest } from '../../../../src/agent/replication/manifest.ts';
import { recoverPlacement } from '../../../../src/agent/replication/placement.ts';
import { CopyStore } from '../../../../src/agent/replication/store.ts';
import { temporaryFolder } from '../../../harness/temporary-folder.ts';
import { undoAfter } from '../../../harness/undo-after.ts';
import { waitFor } from '../../../harness/wait-for.ts';
import { contentsOf, manifestOf, modeOf } from './state-folder.ts';
import { PowerCut, stoppingDisk } from './stopping-disk.ts';

type Copy = ReturnType<typeof manifestOf>;

const first = manifestOf(7, 10, { job_state: 'jobs 1', 'hash.1/job.1/script': 'sleep', same: 'same' });
const second = manifestOf(7, 11, { job_state: 'jobs 2', 'hash.2/job.2/script': 'true', same: 'same' });

async function open(t: TestContext, folder: string, disk = realDisk): Promise<CopyStore> {
  const store = await CopyStore.open(folder, disk);
  undoAfter(t, () => store.close());
  return store;
}

/** Closes a store and opens it again, as a restart of the agent does. */
async function reopened(t: TestContext, store: CopyStore, folder: string): Promise<CopyStore> {
  await store.close();
  return open(t, folder);
}

async function commit(store: CopyStore, { manifest, contents }: Copy): Promise<void> {
  for (const { sha256 } of store.lacking(manifest)) {
    const content = contents.get(sha256);
    assert.ok(content);
    await store.put(sha256, content);
  }
  await store.commit(manifest);
}

const nameOf = (manifest: Manifest | undefined) => manifest && [manifest.token, manifest.generation];
const textsOf = ({ manifest, contents }: Copy) =>
  Object.fromEntries(
    [...manifest.files.values()].map(({ path, sha256 }) => [path, contents.get(sha256)?.toString()]),
  );

async function assertHolds(store: CopyStore, { manifest, contents }: Copy): Promise<void> {
  assert.deepEqual(store.manifest, manifest);
  for (const [sha256, content] of contents)
    assert.deepEqual(Buffer.from((await store.content(sha256)) ?? ''), content);
}

test('a committed copy survives a restart, and only changed contents are requested', async t => {
  const folder = await temporaryFolder(t);
  const store = await open(t, folder);
  assert.equal(store.manifest, undefined);
  await commit(store, first);
  const lacking = store.lacking(second.manifest);
  assert.deepEqual(lacking.map(file => file.path).sort(), ['hash.2/job.2/script', 'job_state']);
  await commit(store, second);
  for (const sha256 of first.contents.keys())
    assert.ok(await store.content(sha256), 'a standby can still copy the previous generation');
  await assertHolds(await reopened(t, store, folder), second);
});

test('content with a wrong hash is rejected, and an incomplete copy is not committed', async t => {
  const store = await open(t, await temporaryFolder(t));
  await commit(store, first);
  const [sha256 = ''] = second.contents.keys();
  await assert.rejects(store.put(sha256, Buffer.from('a lie')), /does not match its hash/);
  await assert.rejects(store.commit(second.manifest), /is not in the store/);
  assert.deepEqual(nameOf(store.manifest), [7, 10]);
});

test('a copy is never replaced by an older copy', async t => {
  const store = await open(t, await temporaryFolder(t));
  await commit(store, second);
  await assert.rejects(commit(store, first), /not newer than the existing copy/);
  await assert.rejects(
    commit(store, manifestOf(6, 99, { job_state: 'of an earlier role assignment' })),
    /not newer than the existing copy/,
  );
  assert.deepEqual(nameOf(store.manifest), [7, 11]);
  await commit(store, manifestOf(8, 1, { job_state: 'of a later role assignment' }));
  assert.deepEqual(nameOf(store.manifest), [8, 1]);
});

test('after a power cut at any point of a commit, either the previous copy or the new copy is complete', async t => {
  const parent = await temporaryFolder(t);
  const whole = join(parent, 'whole');
  const former = await open(t, whole);
  await commit(former, first);
  const store = await reopened(t, former, whole);
  await commit(store, second);
  const [log = ''] = globSync('*.log', { cwd: whole });
  const seen = new Set<string>();
  // LevelDB only appends to its log, so a power cut leaves the beginning of the log.
  for (let bytes = statSync(join(whole, log)).size; bytes >= 0; bytes -= 40) {
    const folder = join(parent, `${bytes}`);
    cpSync(whole, folder, { recursive: true });
    truncateSync(join(folder, log), bytes);
    const cut = await open(t, folder);
    assert.equal(cut.damage, undefined, `after ${bytes} bytes`);
    await assertHolds(cut, cut.manifest?.generation === 11 ? second : first);
    seen.add(`${cut.manifest?.generation}`);
    const third = manifestOf(7, 12, { job_state: `jobs 3 ${bytes}`, same: 'same' });
    await commit(cut, third);
    await assertHolds(await reopened(t, cut, folder), third);
  }
  assert.deepEqual([...seen], ['11', '10']);
});

test('after a power cut while a copy is put in place, either the old folder or the new folder is complete', async t => {
  const parent = await temporaryFolder(t);
  const folder = join(parent, 'store');
  const former = await open(t, folder);
  await commit(former, first);
  await former.close();
  const old = { job_state: 'of my own', clustername: 'lab' };
  const seen: string[] = [];
  for (let changesMax = 0; seen.at(-1) !== 'done'; changesMax++) {
    const target = join(parent, `${changesMax}`, 'slurmctld');
    mkdirSync(target, { recursive: true });
    for (const [name, text] of Object.entries(old)) writeFileSync(join(target, name), text);
    const store = await open(t, folder, stoppingDisk(changesMax)).catch(() => undefined);
    const result = await store?.materialise(target, undefined).catch((error: unknown) => error);
    await store?.close();
    assert.ok(result === undefined || result instanceof PowerCut || store?.manifest, String(result));
    await recoverPlacement(realDisk, target);
    const contents = contentsOf(target);
    const isNew = contents.job_state === 'jobs 1';
    assert.deepEqual(contents, isNew ? textsOf(first) : old, `after ${changesMax} changes`);
    const beside = readdirSync(join(parent, `${changesMax}`)).filter(name => name !== 'slurmctld');
    assert.equal(beside.length, isNew ? 1 : 0, `no temporary files are left: ${beside}`);
    seen.push(isNew ? 'new' : 'old');
    if (result !== undefined && !(result instanceof PowerCut)) seen.push(isNew ? 'done' : 'lost');
  }
  assert.ok(seen.length > 8 && seen.includes('old') && !seen.includes('lost'));
});

test('a copy is put in place with its file modes and owner, and the two most recent previous folders are kept', async t => {
  const parent = await temporaryFolder(t);
  const target = join(parent, 'slurmctld');
  const store = await open(t, join(parent, 'store'));
  const isRoot = process.getuid?.() === 0;
  for (let token = 1; token <= 4; token++) {
    const texts = { job_state: `of ${token}`, 'hash.1/job.1/script': 'x' };
    const { manifest, contents } = manifestOf(token, 1, texts);
    const files = new Map([...manifest.files].map(([path, file]) => [path, { ...file, mode: 0o640 }]));
    await commit(store, { manifest: { ...manifest, files }, contents });
    await store.materialise(target, isRoot ? 'games' : undefined);
  }
  assert.equal(modeOf(join(target, 'job_state')), 0o640);
  assert.equal(modeOf(join(target, 'hash.1/job.1')), 0o700);
  if (isRoot)
    for (const path of ['', 'job_state', 'hash.1', 'hash.1/job.1', 'hash.1/job.1/script']) {
      const { uid, gid } = statSync(join(target, path));
      assert.deepEqual([uid, gid], [5, 60], path);
    }
  const former = readdirSync(parent).filter(name => name.startsWith('slurmctld.before-'));
  const texts = former.sort().map(name => readFileSync(join(parent, name, 'job_state'), 'utf8'));
  assert.deepEqual(texts, ['of 2', 'of 3']);
});

test('a damaged copy is reported and not used, and the next commit replaces it', async t => {
  const parent = await temporaryFolder(t);
  const whole = join(parent, 'whole');
  const former = await open(t, whole);
  await commit(former, first);
  await (await reopened(t, former, whole)).close();
  const [table = ''] = globSync('*.ldb', { cwd: whole });
  const { size } = statSync(join(whole, table));
  const damages = Array.from({ length: 20 }, (_, i) => (path: string) => changeByte(path, (i * size) / 20));
  for (const [at, damage] of [...damages, (path: string) => truncateSync(path, size / 2)].entries()) {
    const folder = join(parent, `${at}`);
    cpSync(whole, folder, { recursive: true });
    damage(join(folder, table));
    const store = await open(t, folder);
    if (store.manifest) await assertHolds(store, first);
    else {
      assert.match(store.damage ?? '', /cannot be used/);
      await assert.rejects(
        store.materialise(join(folder, 'target'), undefined),
        /has no copy of the service's state/,
      );
      assert.ok(!existsSync(join(folder, 'target')));
    }
    await commit(store, second);
    await assertHolds(await reopened(t, store, folder), second);
  }
});

test('a copy that another process uses is not deleted', async t => {
  const folder = await temporaryFolder(t);
  const store = await open(t, folder);
  await commit(store, first);
  await assert.rejects(CopyStore.open(folder));
  await commit(store, second);
  await assertHolds(await reopened(t, store, folder), second);
});

test('content that cannot be read makes the copy count as missing, until it is copied again', async t => {
  const folder = await temporaryFolder(t);
  const former = await open(t, folder);
  await commit(former, first);
  const store = await reopened(t, former, folder);
  const table = join(folder, globSync('*.ldb', { cwd: folder })[0] ?? '');
  changeByte(table, readFileSync(table).indexOf('jobs 1'));
  for (const sha256 of first.contents.keys()) await store.content(sha256);
  await waitFor(() => !store.manifest, { what: 'the copy to be dropped' });
  await commit(store, second);
  await assertHolds(store, second);
});

test('on a full disk, the copy can still be read', { skip: process.getuid?.() !== 0 }, async t => {
  const small = await temporaryFolder(t);
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=24m', 'tmpfs', small]);
  undoAfter(t, () => execFileSync('umount', ['--lazy', small]));
  const store = await open(t, join(small, 'store'));
  const copyOf = (generation: number) =>
    manifestOf(1, generation, { job_state: randomBytes(250_000).toString('hex') });
  let kept = copyOf(1);
  await commit(store, kept);
  writeFileSync(join(small, 'filler'), Buffer.alloc(20 * 2 ** 20));
  const fill = async () => {
    for (let generation = 2; generation < 50; generation++) {
      const next = copyOf(generation);
      await commit(store, next);
      kept = next;
    }
  };
  await assert.rejects(fill());
  await assert.rejects(commit(store, copyOf(99)), /is full/);
  await assertHolds(store, kept);
  rmSync(join(small, 'filler'));
  await commit(store, copyOf(100));
  assert.deepEqual(nameOf(store.manifest), [1, 100]);
});

test('the size of the store does not grow with the number of generations', async t => {
  const folder = await temporaryFolder(t);
  const store = await open(t, folder);
  for (let generation = 1; generation <= 300; generation++) {
    const block = randomBytes(150_000).toString('hex');
    const texts = { job_state: block, [`hash.1/job.${generation % 5}/script`]: 'same' };
    await commit(store, manifestOf(1, generation, texts));
  }
  // LevelDB deletes files in the background while the store is open.
  await store.close();
  const sizes = readdirSync(folder).map(name => statSync(join(folder, name)).size);
  const total = sizes.reduce((sum, size) => sum + size, 0);
  assert.ok(total < 40_000_000, `${total} bytes of the 90 million that were written`);
});

test('a manifest with an invalid entry or a path outside the folder is rejected', async () => {
  const good = { path: 'hash.1/job.1/script', bytes: 1, mode: 0o600, sha256: 'a'.repeat(64) };
  const check = (file: object) =>
    checkManifest({ token: 1, generation: 1, atMs: 1, files: new Map([['x', { ...good, ...file }]]) });
  await check({});
  const paths = ['', '/etc/passwd', '../x', 'a/../../x', 'a/./b', 'a//b', 'a/', '..', '.', 'a\0b', 'a\nb'];
  for (const bad of [
    ...[...paths, 'x'.repeat(256)].map(path => ({ path })),
    ...[-1, 1.5, Number.NaN, 1e12].map(bytes => ({ bytes })),
    ...[-1, 0o4755, 0.5].map(mode => ({ mode })),
    ...['', 'A'.repeat(64), 'a'.repeat(63)].map(sha256 => ({ sha256 })),
  ])
    await assert.rejects(check(bad), /invalid file/, JSON.stringify(bad));
});

test('a copy from a later role assignment is newer than all copies from an earlier one', () => {
  assert.ok(isNewer({ token: 2, generation: 1 }, { token: 1, generation: 99 }));
  assert.ok(isNewer({ token: 2, generation: 2 }, { token: 2, generation: 1 }));
  assert.ok(!isNewer({ token: 2, generation: 2 }, { token: 2, generation: 2 }));
  assert.ok(!isNewer({ token: 1, generation: 99 }, { token: 2, generation: 1 }));
  assert.ok(isNewer({ token: 0, generation: 0 }, undefined));
});

function changeByte(path: string, at: number): void {
  const bytes = readFileSync(path);
  const place = Math.floor(at);
  bytes[place] = (bytes[place] ?? 0) ^ 1;
  writeFileSync(path, bytes);
}
