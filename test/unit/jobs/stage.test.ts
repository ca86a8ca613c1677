// Stages folders with the real rsync.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { dirname } from 'node:path';
import type { TestContext } from 'node:test';
import { removeTree } from '../../../src/jobs/programs.ts';
import { stage } from '../../../src/jobs/stage.ts';
import { cleanScratch } from '../../../src/tasks/clean-scratch.ts';
import { must } from '../../harness/command.ts';
import { missingFor } from '../../harness/lab/requirements.ts';
import { temporaryFolder } from '../../harness/temporary-folder.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { undoAfter } from '../../harness/undo-after.ts';

const test = testUnless(missingFor({ rsync: 'rsync' }));

async function bench(t: TestContext) {
  const cwd = await temporaryFolder(t);
  const scratch = `${cwd}/scratch`;
  undoAfter(t, () => removeTree(scratch));
  const shell = (script: string) => must('sh', ['-ec', script], { cwd });
  shell(
    'mkdir -p scratch data/sub; echo one >data/a; echo two >data/sub/b; echo far >far; ln -s ../far data/link; mkfifo data/pipe',
  );
  return {
    shell,
    scratch,
    staged: (job: string) => stage(`${cwd}/data`, { scratch, job, say: () => {} }),
    epilog: (job: string) => fs.rmSync(`${scratch}/.tmpdirs/${job}`, { recursive: true, force: true }),
    contentOf: (copy: string) => shell(`cd ${copy}; grep -r '' . | sort`).trim().split('\n'),
  };
}

test('tasks that start together share one read-only copy, which has the targets of outside links', async t => {
  const { staged, contentOf } = await bench(t);
  const [copy = '', ...others] = new Set(await Promise.all(['1', '1', '2', '3'].map(staged)));
  assert.deepEqual([others, await staged('4')], [[], copy]);
  assert.deepEqual(contentOf(copy), ['./a:one', './link:far', './sub/b:two']);
  assert.equal((fs.statSync(copy).mode | fs.statSync(`${copy}/a`).mode) & 0o222, 0);
});

test("each kind of change gives a new copy, and a running job's copy stays as it is", async t => {
  const { staged, shell, contentOf, epilog } = await bench(t);
  const first = await staged('1');
  const listing = () => shell(`cd ${first}; find . -printf '%p %m %T@\\n'; cat a`);
  const [before, copies] = [listing(), [first]];
  for (const change of ['echo uno >data/a', 'rm data/link', 'chmod +x data/sub/b', 'echo new >data/sub/c']) {
    shell(change);
    copies.push(await staged('2'));
  }
  assert.deepEqual([new Set(copies).size, listing()], [5, before]);
  assert.deepEqual(contentOf(copies[4] ?? ''), ['./a:uno', './sub/b:two', './sub/c:new']);
  assert.equal(fs.statSync(`${copies[4]}/a`).ino, fs.statSync(`${copies[1]}/a`).ino);
  epilog('2');
  await staged('3');
  assert.deepEqual(copies.map(fs.existsSync), [true, false, false, false, true]);
});

test('a copy that was interrupted is completed before it is used', async t => {
  const { staged, shell, contentOf, epilog } = await bench(t);
  const copy = await staged('1');
  epilog('1');
  shell(
    `cd ${dirname(copy)}; chmod -R u+w 1; mv 1 partial; echo o >partial/a; touch partial/.b.XyZ; rm partial/sub/b`,
  );
  assert.deepEqual(contentOf(await staged('2')), ['./a:one', './link:far', './sub/b:two']);
});

test('a copy that has failed is not used, and the error names the file', async t => {
  const { staged, shell, scratch } = await bench(t);
  shell('ln -s /nowhere data/broken');
  await assert.rejects(staged('1'), /cannot stage .*broken/);
  assert.equal(shell('find scratch -name 1 -path "*staged*"'), '');
  await assert.rejects(stage(`${scratch}/none`, { scratch, job: '1', say: () => {} }), /is not a folder/);
  await assert.rejects(stage('/', { scratch, job: '1', say: () => {} }), /would contain its own copy/);
});

test('the cleaning of scratch spares a copy until its job has ended', async t => {
  const { staged, scratch, epilog } = await bench(t);
  const copy = await staged('1');
  const folders = [{ path: scratch, uid: process.getuid?.() ?? 0, isIdle: true }];
  const clean = () => cleanScratch({ folders, nowMs: Date.now() + 2 * 86_400_000, neededBytes: 2 ** 40 });
  await clean();
  assert.ok(fs.existsSync(`${copy}/sub/b`));
  epilog('1');
  await clean();
  assert.ok(!fs.existsSync(dirname(copy)));
});

test('a copy of a folder that loses files meanwhile is not used', async t => {
  const { staged, shell, scratch } = await bench(t);
  // The copying rsync reports vanished files as long as there is a file `busy`.
  const script = `#!/bin/sh\n/usr/bin/rsync "$@"; [ ! -e ${scratch}/busy ] || exit 24\n`;
  fs.writeFileSync(`${scratch}/rsync`, script, { mode: 0o755 });
  const { PATH } = process.env;
  process.env.PATH = `${scratch}:${PATH}`;
  t.after(() => Object.assign(process.env, { PATH }));
  shell('touch scratch/busy');
  await assert.rejects(staged('1'), /keeps changing/);
  shell('rm scratch/busy');
  assert.match(await staged('1'), /\/1$/);
});
