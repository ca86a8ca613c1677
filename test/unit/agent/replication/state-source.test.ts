// Tests how the controller detects new versions of its state files and provides copies of them. The tests replace real files in the same
// way as slurmctld.
import assert from 'node:assert/strict';
import { appendFile, mkdir, rename, rm, unlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { type Disk, realDisk } from '../../../../src/agent/replication/disk.ts';
import type { Manifest } from '../../../../src/agent/replication/manifest.ts';
import { StateSource } from '../../../../src/agent/replication/source.ts';
import { CopyStore } from '../../../../src/agent/replication/store.ts';
import { temporaryFolder } from '../../../harness/temporary-folder.ts';
import { undoAfter } from '../../../harness/undo-after.ts';
import { waitFor } from '../../../harness/wait-for.ts';
import { dance, isWhole, job, rules, versionText } from './state-folder.ts';

async function begin(t: TestContext, disk: Disk = realDisk) {
  const parent = await temporaryFolder(t);
  const folder = join(parent, 'slurmctld');
  await mkdir(folder);
  const store = await CopyStore.open(join(parent, 'store'));
  undoAfter(t, () => store.close());
  /** The texts of all files in each generation; undefined if the content was no longer available. */
  const shown = new Map<Manifest, Promise<ReadonlyMap<string, string | undefined>>>();
  const textsOf = async ({ files }: Manifest) => {
    const texts = new Map<string, string | undefined>();
    for (const { path, sha256 } of files.values()) {
      const content = await store.content(sha256);
      texts.set(path, content && Buffer.from(content).toString());
    }
    return texts;
  };
  const problems: string[] = [];
  const source = new StateSource({
    disk,
    store,
    folder,
    token: 5,
    rules,
    onManifest: manifest => shown.has(manifest) || shown.set(manifest, textsOf(manifest)),
    onProblem: why => problems.push(why),
  });
  undoAfter(t, () => source.close());
  const text = async (path: string) => (await [...shown.values()].at(-1))?.get(path);
  const shows = (path: string, expected: string | undefined) =>
    waitFor(async () => (await text(path)) === expected, { what: `${path} to be ${expected?.slice(-40)}` });
  return { folder, source, store, shown, shows, problems };
}

test('files that are replaced continuously are complete in every generation, and never missing', async t => {
  const { folder, source, shown } = await begin(t);
  const names = ['job_state', 'node_state', 'part_state', 'resv_state', 'trigger_state'];
  for (const name of names) await dance(folder, name, versionText(name, 0));
  await source.start();
  let version = 1;
  let ids = 0;
  // Write often enough that many scans happen while a file is being replaced.
  const write = async () => {
    for (; shown.size < 20 && version < 3000; version++) {
      for (const name of names) await dance(folder, name, versionText(name, version));
      if (version % 50 === 0) await job(folder, ids++);
      if (version % 7 === 0) await new Promise(resolve => setTimeout(resolve, 15));
    }
  };
  await write();
  await source.stop();
  assert.ok(shown.size >= 10, `${shown.size} generations`);
  let former: Manifest | undefined;
  for (const [manifest, texts] of shown) {
    assert.ok(former === undefined || manifest.generation > former.generation);
    former = manifest;
    for (const name of names) assert.ok(manifest.files.has(name), `${name} in ${manifest.generation}`);
    for (const [path, text] of await texts) {
      if (text === undefined) continue;
      const name = (path.split('/').at(-1) ?? '').replace('.old', '');
      if (path.startsWith('hash.')) continue;
      assert.ok(isWhole(name, text), `${path} of ${manifest.generation}: ${text.slice(-80)}`);
    }
  }
  const texts = (await [...shown.values()].at(-1)) ?? new Map();
  for (const name of names) assert.equal(texts.get(name), versionText(name, version - 1));
  for (let id = 0; id < ids; id++)
    assert.equal(texts.get(`hash.${id % 10}/job.${id}/script`), versionText('script', id));
});

test('a file that stays missing is replaced by its previous version', async t => {
  const { folder, source, shows } = await begin(t);
  await dance(folder, 'job_state', 'one');
  await dance(folder, 'job_state', 'two');
  await source.start();
  await shows('job_state', 'two');
  await unlink(join(folder, 'job_state'));
  await shows('job_state', 'one');
  await dance(folder, 'job_state', 'three');
  await shows('job_state', 'three');
});

test('if a scan finds neither a file nor its previous version, it looks again', async t => {
  let hidden = 0;
  const files: Disk['files'] = async path => {
    const listed = await realDisk.files(path);
    hidden -= 1;
    return hidden < 0 ? listed : listed.filter(each => !each.path.startsWith('job_state'));
  };
  const { folder, source, shown, shows } = await begin(t, { ...realDisk, files });
  for (const text of ['one', 'two']) await dance(folder, 'job_state', text);
  await source.start();
  hidden = 3;
  await dance(folder, 'node_state', 'one');
  await shows('node_state', 'one');
  assert.ok(hidden < 0, 'it was hidden from the first scans');
  for (const manifest of shown.keys())
    assert.ok(manifest.files.has('job_state') && manifest.files.has('job_state.old'));
});

test('a file that is being replaced during the first scan is included', async t => {
  const { folder, source, store, shows } = await begin(t);
  await writeFile(join(folder, 'job_state.old'), 'one');
  await writeFile(join(folder, 'job_state.new'), 'two');
  await source.start();
  await shows('job_state', 'one');
  assert.ok(!store.manifest?.files.has('job_state.new'));
});

test('new and deleted folders are noticed, and excluded files create no generation', async t => {
  const { folder, source, store, shown, shows } = await begin(t);
  await dance(folder, 'job_state', 'one');
  await source.start();
  await job(folder, 31);
  await shows('hash.1/job.31/script', versionText('script', 31));
  await appendFile(join(folder, 'hash.1/job.31/script'), 'more');
  await shows('hash.1/job.31/script', `${versionText('script', 31)}more`);
  await rm(join(folder, 'hash.1/job.31'), { recursive: true });
  await shows('hash.1/job.31/script', undefined);
  const { size } = shown;
  await writeFile(join(folder, 'heartbeat'), 'beat');
  await dance(folder, 'job_state', 'two');
  await shows('job_state', 'two');
  assert.equal(shown.size, size + 1);
  assert.ok(!store.manifest?.files.has('heartbeat'));
});

test('a file is noticed at once, even if its new folder was still empty when it was read', async t => {
  let whenListed = async () => {};
  let waits = 0;
  /** The number of waits when the new folder was first listed, and when its file was. */
  let [emptyAtWait, filledAtWait] = [-1, -1];
  const untilChange: Disk['untilChange'] = (...args) => {
    waits += 1;
    return realDisk.untilChange(...args);
  };
  const files: Disk['files'] = async path => {
    const listed = await realDisk.files(path);
    if (filledAtWait < 0 && listed.some(each => each.path.endsWith('script'))) filledAtWait = waits;
    await whenListed();
    return listed;
  };
  const { folder, source, shows } = await begin(t, { ...realDisk, files, untilChange });
  await mkdir(join(folder, 'hash.1'));
  await dance(folder, 'job_state', 'one');
  await source.start();
  await waitFor(() => waits > 0, { what: 'the source to wait for a change' });
  whenListed = async () => {
    emptyAtWait = waits;
    whenListed = async () => {};
    await writeFile(join(folder, 'hash.1/job.1/script'), 'sleep');
  };
  await mkdir(join(folder, 'hash.1/job.1'));
  await shows('hash.1/job.1/script', 'sleep');
  assert.equal(filledAtWait, emptyAtWait, 'the file was noticed only by a later scan');
});

test('folders that are deleted while the state folder is listed cause no error', async t => {
  const folder = await temporaryFolder(t);
  await writeFile(join(folder, 'job_state'), 'one');
  let isOver = false;
  const churn = async (first: number) => {
    for (let id = first; !isOver; id += 10) {
      await job(folder, id);
      // With some other folders in between, find(1) has read a folder's name long before it opens the folder.
      await rm(join(folder, `hash.${first}/job.${id - 300}`), { recursive: true, force: true });
    }
  };
  const churns = [0, 1, 2, 3].map(churn);
  undoAfter(t, async () => {
    isOver = true;
    await Promise.all(churns);
  });
  for (let i = 0; i < 60; i++) {
    const listed = await realDisk.files(folder);
    assert.ok(listed.some(({ path }) => path === 'job_state'));
  }
});

test('an empty or missing folder creates no generation, so the existing copies are kept', async t => {
  const { folder, source, store, shown, shows, problems } = await begin(t);
  await source.start();
  assert.equal(store.manifest, undefined);
  assert.match(problems.join(), /is empty/);
  await dance(folder, 'job_state', 'one');
  await shows('job_state', 'one');
  await rename(folder, `${folder}.away`);
  const { size } = shown;
  await waitFor(() => /No such file/.test(problems.join()), {
    what: 'the problem to be reported',
  });
  assert.equal(shown.size, size);
  await rename(`${folder}.away`, folder);
  await dance(folder, 'job_state', 'two');
  await shows('job_state', 'two');
  await dance(folder, 'job_state', 'three');
  await shows('job_state', 'three');
});

test('generations increase even when the agent restarts with its clock set back', async t => {
  const { folder, source, store, shown } = await begin(t);
  let last = 0;
  for (const nowMs of [1_000_000, 900_000, 1_000_000, 5]) {
    t.mock.method(Date, 'now', () => nowMs);
    await dance(folder, 'job_state', `at ${nowMs} after ${last}`);
    await source.stop();
    const { generation = 0 } = store.manifest ?? {};
    assert.ok(generation > last, `${generation} after ${last}`);
    last = generation;
  }
  await Promise.all(shown.values());
});
