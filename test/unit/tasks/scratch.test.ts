// What the cleaning deletes from the scratch folders, with the real find and rm.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { neededBytes } from '../../../src/controllers/logins/scratch-limits.ts';
import { cleanScratch } from '../../../src/tasks/clean-scratch.ts';
import { must } from '../../harness/command.ts';
import { missingNamespaces } from '../../harness/lab/requirements.ts';
import { temporaryFolder } from '../../harness/temporary-folder.ts';
import { testUnless } from '../../harness/test-unless.ts';

const [mib, dayMs] = [2 ** 20, 86_400_000];
const uid = process.getuid?.() ?? 0;

/** Nobody can set a file's time of change back, so the files are from day 0, and the cleaning comes later. */
const fileReadOn = (day: number, path: string) =>
  `install -D <(head -c 1M /dev/urandom) ${path}; touch -a -d '+${day} days' ${path}\n`;
const listing = 'find . -type f -printf "%P\\n" | sort | xargs';

async function scratchWith(t: TestContext, script: string) {
  const cwd = await temporaryFolder(t);
  must('bash', ['-ec', script], { cwd });
  const clean = async (day: number, neededMib: number, busy = '') => {
    const folders = ['ada', 'bob'].map(name => ({ path: `${cwd}/${name}`, uid, isIdle: name !== busy }));
    await cleanScratch({ folders, nowMs: Date.now() + day * dayMs, neededBytes: neededMib * mib });
    return must('bash', ['-ec', listing], { cwd }).trim();
  };
  return { cwd, clean };
}

test('only as many caches go as are needed, the oldest of all users first', async t => {
  const { clean } = await scratchWith(
    t,
    fileReadOn(1, 'bob/.cache/first/f') +
      fileReadOn(2, 'ada/.cache/second/f') +
      fileReadOn(3, 'bob/.cache/third/f') +
      fileReadOn(10, 'ada/.cache/today/f') +
      fileReadOn(0, 'ada/data/f'),
  );
  assert.match(await clean(10, 0), /first/);
  assert.equal(await clean(10, 2), 'ada/.cache/today/f ada/data/f bob/.cache/third/f');
  assert.equal(await clean(10, 100, 'bob'), 'ada/.cache/today/f ada/data/f bob/.cache/third/f');
  assert.equal(await clean(10, 100), 'ada/.cache/today/f ada/data/f');
});

test('data goes only when its room is needed, after the caches, and the oldest of all users first', async t => {
  const { clean } = await scratchWith(
    t,
    fileReadOn(1, 'bob/first/f') +
      fileReadOn(2, 'ada/.tmp/second/f') +
      fileReadOn(3, 'ada/third/f') +
      fileReadOn(390, 'ada/recent/f') +
      fileReadOn(395, 'bob/.cache/c'),
  );
  const left = 'ada/recent/f ada/third/f';
  assert.equal(await clean(400, 0), `ada/.tmp/second/f ${left} bob/.cache/c bob/first/f`);
  assert.equal(await clean(400, 1), `ada/.tmp/second/f ${left} bob/first/f`);
  assert.equal(await clean(400, 1), `ada/.tmp/second/f ${left}`);
  assert.equal(await clean(400, 1), left);
  assert.equal(await clean(400, 100), 'ada/recent/f');
});

test('a folder goes as a whole, unless a file in it was read within a month, or is open', async t => {
  const { cwd, clean } = await scratchWith(
    t,
    ['ada/unused/f', 'ada/read/rare', 'bob/open/f'].map(each => fileReadOn(0, each)).join('') +
      fileReadOn(20, 'ada/read/often'),
  );
  const file = openSync(`${cwd}/bob/open/f`, 'r');
  t.after(() => closeSync(file));
  assert.equal(await clean(31, 100), 'ada/read/often ada/read/rare bob/open/f');
});

testUnless(missingNamespaces())(
  'the /tmp of a job stays while the job has no process of its user',
  async t => {
    const { clean } = await scratchWith(
      t,
      fileReadOn(0, 'ada/.tmpdirs/900001/f') + fileReadOn(0, 'bob/.tmpdirs/900002/f'),
    );
    const step = spawn('sleep', ['600'], { argv0: 'slurmstepd: [900001.extern]' });
    t.after(() => step.kill());
    assert.equal(await clean(1, 0), 'ada/.tmpdirs/900001/f');
  },
);

testUnless(missingNamespaces())(
  'with noatime, data never goes, and a cache only once its user has been away',
  async t => {
    const cwd = await temporaryFolder(t);
    const module = new URL('../../../src/tasks/clean-scratch.ts', import.meta.url);
    // The files are two seconds older than the last sign of her, and a month and one second older than the first cleaning.
    const clean = (lateMs: number, isIdle: boolean) =>
      `"$0" -e "(await import('${module}')).cleanScratch({ folders: [{ path: '.', uid: ${uid}, isIdle: ${isIdle} }], nowMs: $at * 1000 + ${30 * dayMs + lateMs}, neededBytes: 0 })"; ${listing}`;
    const script = `mount -t tmpfs -o noatime none .; cd "$PWD"; ${fileReadOn(0, '.cache/c')}${fileReadOn(0, 'data/f')}at=$(stat -c %Z data)
sleep 2; mkdir .tmpdirs; ${clean(1000, true)}; ${clean(dayMs, false)}; ${clean(dayMs, true)}`;
    const args = ['--mount', 'bash', '-ec', script, process.execPath];
    assert.equal(must('unshare', args, { cwd }), '.cache/c data/f\n.cache/c data/f\ndata/f\n');
  },
);

test('room is needed for a full volume or a user near her limit, but not for one who has all that a job may ask for', () => {
  const needed = (...used: readonly number[]) =>
    neededBytes(
      used.map((usedBytes, at) => ({ id: 256 + at, usedBytes, limitBytes: 0 })),
      { bytes: 1000, roomBytes: used.reduce((left, each) => left - each, 1000) },
    );
  assert.deepEqual([needed(300, 50), needed(690)], [0, 0]);
  assert.equal(needed(850), 50);
  assert.ok(needed(400, 350) > 0 && needed(400, 350) < 100, String(needed(400, 350)));
});
