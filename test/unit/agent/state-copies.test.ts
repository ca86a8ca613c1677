// Tests how agents copy state folders, with real connections on loopback and real files.
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { globSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { stateSilenceMs } from '../../../src/agent/limits.ts';
import type { Manifest } from '../../../src/agent/replication/manifest.ts';
import { isNewer } from '../../../src/agent/replication/manifest.ts';
import { partsOf } from '../../../src/agent/replication/manifest-parts.ts';
import { StateLink } from '../../../src/agent/replication/state-link.ts';
import type { CopyName } from '../../../src/reconcile/copies.ts';
import { temporaryFolder } from '../../harness/temporary-folder.ts';
import { waitFor } from '../../harness/wait-for.ts';
import { type CopyAgent, portOf, setTimer, startAgent, startPeer } from './copy-agents.ts';
import { contentsOf, dance, isWhole, job, manifestOf, versionText } from './replication/state-folder.ts';

const newest = ({ copies }: CopyAgent) => copies.newest();
const same = (a: CopyName | undefined, b: CopyName | undefined) =>
  a !== undefined && a.token === b?.token && a.generation === b.generation;

/** Starts agents with the numbers 1 to `count`. */
async function started(t: TestContext, count: number) {
  const parent = await temporaryFolder(t);
  const agents: CopyAgent[] = [];
  while (agents.length < count) agents.push(await startAgent(t, parent, agents.length + 1));
  return { parent, agents: agents as [CopyAgent, CopyAgent, CopyAgent, CopyAgent] };
}

/** Waits until the standby has the newest generation of the holder. The holder's files must not change in the meantime. */
async function settled(holder: CopyAgent, standby: CopyAgent): Promise<void> {
  const content = JSON.stringify(contentsOf(holder.folder));
  await waitFor(
    async () => {
      const shown = await textsOf(holder);
      return JSON.stringify(shown) === content && same(newest(standby), newest(holder));
    },
    { what: 'the standby to have the newest generation', explain: () => standby.problems.join('\n') },
  );
}

/** The contents of the newest manifest, in the order of `contentsOf`. */
async function textsOf(agent: CopyAgent): Promise<Record<string, string | undefined>> {
  const texts: Record<string, string | undefined> = {};
  const files = newest(agent)?.files ?? new Map();
  for (const path of new Set([...Object.keys(contentsOf(agent.folder)), ...files.keys()])) {
    const sha256 = files.get(path)?.sha256 ?? '';
    texts[path] = Buffer.from((await agent.copies.content(sha256)) ?? '').toString();
  }
  return texts;
}

/** A holder whose folder contains `one`, and a standby that has copied it. */
async function copied(t: TestContext) {
  const { parent, agents } = await started(t, 2);
  const [holder, standby] = agents;
  await dance(holder.folder, 'job_state', 'one');
  await holder.copies.hold(7, holder.folder);
  standby.copies.follow(holder);
  await settled(holder, standby);
  return { parent, holder, standby };
}

const reports = ({ problems }: CopyAgent, expected: RegExp) =>
  waitFor(() => problems.some(each => expected.test(each)), {
    what: `the problem ${expected}`,
    explain: () => problems.join('\n'),
  });

/** The state with which the standby would start the role. */
async function placed(standby: CopyAgent): Promise<Record<string, string>> {
  await standby.copies.materialise(standby.folder, undefined);
  return contentsOf(standby.folder);
}

test('a standby receives each change, and the holder knows its progress', async t => {
  const { agents } = await started(t, 2);
  const [holder, standby] = agents;
  standby.copies.follow(holder);
  await dance(holder.folder, 'job_state', 'one');
  await holder.copies.hold(7, holder.folder);
  await settled(holder, standby);
  await dance(holder.folder, 'job_state', 'two');
  await job(holder.folder, 12);
  await settled(holder, standby);
  await rm(join(holder.folder, 'hash.2'), { recursive: true });
  await settled(holder, standby);
  await waitFor(() => same(holder.copies.standbys()[0], holder.copies.served), {
    what: 'the holder to know the progress of the standby',
  });
  assert.deepEqual(await placed(standby), contentsOf(holder.folder));
  await standby.stop();
  holder.skip(stateSilenceMs + 1);
  assert.deepEqual(holder.copies.standbys(), []);
});

test('every copy is consistent while the holder writes continuously', async t => {
  const { agents } = await started(t, 2);
  const [holder, standby] = agents;
  const names = ['job_state', 'node_state', 'part_state'];
  for (const name of names) await dance(holder.folder, name, versionText(name, 0));
  await holder.copies.hold(7, holder.folder);
  standby.copies.follow(holder);
  await settled(holder, standby);
  let version = 1;
  for (let round = 0; round < 10; round++) {
    const before = newest(standby)?.generation;
    await waitFor(
      async () => {
        for (let i = 0; i < 20; i++, version++)
          for (const name of names) await dance(holder.folder, name, versionText(name, version));
        return newest(standby)?.generation !== before;
      },
      { what: 'another generation' },
    );
    const contents = await placed(standby);
    for (const name of names) assert.ok(isWhole(name, contents[name] ?? ''), `${name}: ${contents[name]}`);
  }
});

test('a standby reconnects to a restarted holder, whose generation numbers keep increasing', async t => {
  const { parent, holder: first, standby } = await copied(t);
  const before = newest(standby)?.generation ?? 0;
  await first.stop();
  await dance(first.folder, 'job_state', 'two');
  const again = await startAgent(t, parent, 1, { port: portOf(first) });
  await again.copies.hold(7, again.folder);
  await settled(again, standby);
  assert.ok((newest(standby)?.generation ?? 0) > before);
  assert.equal((await placed(standby)).job_state, 'two');
});

test('a restarted standby continues with its copy', async t => {
  const { parent, holder, standby: first } = await copied(t);
  await first.stop();
  const again = await startAgent(t, parent, 2);
  assert.ok(same(newest(again), newest(holder)));
  again.copies.follow(holder);
  await dance(holder.folder, 'job_state', 'two');
  await settled(holder, again);
});

test('when the role moves, the new holder has the latest state and the other standbys copy from it', async t => {
  const { agents } = await started(t, 3);
  const [a, b, c] = agents;
  await dance(a.folder, 'job_state', 'one');
  await a.copies.hold(7, a.folder);
  for (const standby of [b, c]) standby.copies.follow(a);
  for (const standby of [b, c]) await settled(a, standby);
  // Change the file right before the release, too late for the file watcher to notice.
  await dance(a.folder, 'job_state', 'last change');
  await a.copies.release();
  assert.equal(a.copies.served, undefined);
  for (const standby of [b, c])
    assert.ok(same(newest(standby), newest(a)), 'the previous holder keeps a copy as well');
  assert.equal((await placed(b)).job_state, 'last change');
  await dance(b.folder, 'job_state', 'of b');
  await b.copies.hold(8, b.folder);
  for (const standby of [a, c]) {
    standby.copies.follow(b);
    await settled(b, standby);
    assert.equal((await placed(standby)).job_state, 'of b');
  }
});

test('a standby ignores a holder with an older role assignment', async t => {
  const { agents } = await started(t, 3);
  const [former, holder, standby] = agents;
  await dance(holder.folder, 'job_state', 'of the later assignment');
  await holder.copies.hold(8, holder.folder);
  standby.copies.follow(holder);
  await settled(holder, standby);
  const copy = newest(standby);
  await dance(former.folder, 'job_state', 'of the earlier assignment');
  await former.copies.hold(7, former.folder);
  standby.copies.follow(former);
  await reports(standby, /fencing token 7, but this machine's copy has the newer token 8/);
  assert.deepEqual(await standby.copies.newestFrom([former], 5000), { copy, missed: [], silent: [] });
});

test('a new holder uses the newest copy of any reachable member', async t => {
  const { parent, agents } = await started(t, 4);
  const [holder, far, behind, fresh] = agents;
  await dance(holder.folder, 'job_state', 'one');
  await holder.copies.hold(7, holder.folder);
  for (const standby of [far, behind]) {
    standby.copies.follow(holder);
    await settled(holder, standby);
  }
  behind.copies.follow(undefined);
  for (let id = 0; id < 20; id++) await job(holder.folder, id);
  await dance(holder.folder, 'job_state', 'two');
  await settled(holder, far);
  const expected = contentsOf(holder.folder);
  await holder.stop();
  for (const standby of [behind, fresh]) {
    const { copy, missed } = await standby.copies.newestFrom([holder, behind, far], 5000);
    assert.ok(same(copy, newest(far)));
    assert.deepEqual(missed, []);
    assert.deepEqual(await placed(standby), expected);
  }
  assert.ok(readdirSync(join(parent, '3')).some(name => name.startsWith('slurmctld.before-')));
});

test('if no member is reachable, the search for copies ends in time and finds none', async t => {
  const { agents } = await started(t, 2);
  const [alone, gone] = agents;
  await gone.stop();
  assert.deepEqual(await alone.copies.newestFrom([gone], 1000), {
    copy: undefined,
    missed: [],
    silent: [gone.id],
  });
  await assert.rejects(
    alone.copies.materialise(alone.folder, undefined),
    /has no copy of the service's state/,
  );
});

test('a damaged copy is fetched again', async t => {
  const { parent, holder, standby: first } = await copied(t);
  await first.stop();
  // At its next start, LevelDB moves the data from its log to a table.
  await (await startAgent(t, parent, 2)).stop();
  for (const table of globSync(join(parent, '2/copy/*.ldb')))
    writeFileSync(
      table,
      readFileSync(table).map(byte => byte ^ 1),
    );
  const again = await startAgent(t, parent, 2);
  assert.equal(newest(again), undefined);
  assert.match(again.problems.join(), /cannot be used/);
  again.copies.follow(holder);
  await settled(holder, again);
});

test('a node that is not admitted receives no state', async t => {
  const parent = await temporaryFolder(t);
  const holder = await startAgent(t, parent, 1, { isAdmitted: () => false });
  const standby = await startAgent(t, parent, 2);
  await dance(holder.folder, 'job_state', 'one');
  await holder.copies.hold(7, holder.folder);
  standby.copies.follow(holder);
  await reports(standby, /PERMISSION_DENIED/);
  assert.deepEqual(await standby.copies.newestFrom([holder], 2000), {
    copy: undefined,
    missed: [],
    silent: [holder.id],
  });
});

test("a member's identity on another tailnet device receives no state", async t => {
  const parent = await temporaryFolder(t);
  const gate = { device: '', refusalOf: async () => undefined, mismatchOf: () => 'this is another device' };
  const holder = await startAgent(t, parent, 1, { gate });
  const standby = await startAgent(t, parent, 2);
  await dance(holder.folder, 'job_state', 'one');
  await holder.copies.hold(7, holder.folder);
  standby.copies.follow(holder);
  await reports(standby, /PERMISSION_DENIED: this is another device/);
});

/** A peer that offers a manifest, which the test can replace, and returns arbitrary contents for it. */
async function peerThatShows(
  t: TestContext,
  manifest: Manifest,
  content: (sha256: string) => Promise<Uint8Array | undefined>,
) {
  const shown = { manifest };
  const peer = await startPeer(t, 99, async () => ({
    content,
    describe: () => ({ ...shown.manifest }),
    async *partsFor(_id: string, held: CopyName) {
      if (isNewer(shown.manifest, held)) yield* partsOf(shown.manifest, undefined);
      else await sleep(20);
    },
  }));
  return { ...peer, shown };
}

test('a manifest with a path outside the folder is rejected completely', async t => {
  const { agents } = await started(t, 1);
  const [standby] = agents;
  for (const path of ['../escaped', '/tmp/clusteros-escaped', 'a/../../escaped']) {
    const { manifest, contents } = manifestOf(9, 1, { good: 'good', [path]: 'bad' });
    const liar = await peerThatShows(t, manifest, async sha256 => contents.get(sha256));
    standby.copies.follow(liar);
    await reports(standby, new RegExp(`invalid file .*${path}`));
    const missed = [{ id: liar.id, token: 9, generation: 1, atMs: 1 }];
    assert.deepEqual(await standby.copies.newestFrom([liar], 2000), { copy: undefined, missed, silent: [] });
    standby.copies.follow(undefined);
    await liar.transport.close();
  }
});

test('contents that do not match their hash or size are rejected', async t => {
  const { agents } = await started(t, 1);
  const [standby] = agents;
  const { manifest } = manifestOf(9, 1, { job_state: 'good' });
  for (const [lie, expected] of [
    ['evil', /does not match its hash/],
    ['much more than announced', /sent more data than requested/],
  ] as const) {
    const liar = await peerThatShows(t, manifest, async () => Buffer.from(lie));
    standby.copies.follow(liar);
    await reports(standby, expected);
    assert.equal(newest(standby), undefined);
    standby.copies.follow(undefined);
    await liar.transport.close();
  }
});

test('if a file is no longer available, the copy stays unchanged until the next generation', async t => {
  const { agents } = await started(t, 1);
  const [standby] = agents;
  const one = manifestOf(9, 1, { job_state: 'one' });
  const two = manifestOf(9, 2, { job_state: 'two', node_state: 'two' });
  const three = manifestOf(9, 3, { job_state: 'three', node_state: 'two' });
  const all = new Map([...one.contents, ...three.contents]);
  all.delete(hash('sha256', 'two'));
  const holder = await peerThatShows(t, one.manifest, async sha256 => all.get(sha256));
  standby.copies.follow(holder);
  await waitFor(() => newest(standby)?.generation === 1, { what: 'the first generation' });
  holder.shown.manifest = two.manifest;
  await reports(standby, /changed during the transfer/);
  assert.equal(newest(standby)?.generation, 1);
  for (const [sha256, content] of three.contents) all.set(sha256, content);
  holder.shown.manifest = three.manifest;
  await waitFor(() => newest(standby)?.generation === 3, { what: 'the next generation' });
});

test('a slow standby skips generations', async t => {
  const { agents } = await started(t, 1);
  const [standby] = agents;
  const { manifest: first } = manifestOf(9, 1, { job_state: '1' });
  const copied: (number | undefined)[] = [];
  const holder = await peerThatShows(t, first, async sha256 => {
    copied.push(newest(standby)?.generation);
    for (const generation of [2, 3, 4])
      holder.shown.manifest = manifestOf(9, generation, { job_state: `${generation}` }).manifest;
    return Buffer.from(sha256 === hash('sha256', '1') ? '1' : '4');
  });
  standby.copies.follow(holder);
  await waitFor(() => newest(standby)?.generation === 4, { what: 'the newest generation' });
  assert.deepEqual(copied, [undefined, 1]);
});

test('a connection to a peer that does not answer ends', async t => {
  const silent = await startPeer(t, 1, async () => ({
    describe: () => ({ token: 0, generation: 0, atMs: 0 }),
    content: async () => undefined,
    async *partsFor() {
      await new Promise(() => {});
    },
  }));
  const link = new StateLink(silent.transport.client(silent.address, silent.id), (_delayMs, run) =>
    setTimer(100, run),
  );
  t.after(() => link.close());
  await assert.rejects(link.newerThan(undefined), /timed out waiting for a message/);
});

test('the standbys keep their copies when the holder loses its folder', async t => {
  const { holder, standby } = await copied(t);
  await rm(holder.folder, { recursive: true });
  await holder.copies.release();
  assert.ok(same(newest(holder), newest(standby)));
  assert.equal((await placed(standby)).job_state, 'one');
});

test('the holder hears which files a standby has stored', async t => {
  const { holder, standby } = await copied(t);
  const path = 'hash.2/job.12/script';
  const storedAtNotice: boolean[] = [];
  await holder.copies.hold(7, holder.folder, async isCopied => {
    if (isCopied(path)) storedAtNotice.push(newest(standby)?.files.has(path) === true);
  });
  await job(holder.folder, 12);
  await waitFor(() => storedAtNotice.length > 0, { what: 'the notice' });
  assert.equal(storedAtNotice[0], true);
});

test("the holder's own copy refills the script that a power cut has emptied", async t => {
  const { holder, standby } = await copied(t);
  await job(holder.folder, 12);
  await settled(holder, standby);
  await holder.copies.release();
  const before = contentsOf(holder.folder);
  writeFileSync(join(holder.folder, 'hash.2/job.12/script'), '');
  await holder.copies.recover(holder.folder);
  assert.deepEqual(contentsOf(holder.folder), before);
});
