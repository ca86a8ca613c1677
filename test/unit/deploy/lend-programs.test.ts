// Runs the hook that speeds up builds for another architecture on a tiny tree.
import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '../../harness/command.ts';
import { missingFor } from '../../harness/lab/requirements.ts';
import { temporaryFolder } from '../../harness/temporary-folder.ts';
import { testUnless } from '../../harness/test-unless.ts';

const hook = join(import.meta.dirname, '../../../deploy/image/lend-programs');
const test = testUnless(missingFor({ 'dpkg-query': 'dpkg', unshare: 'util-linux' }));

test('native programs run in the tree, /usr stays merged, and nothing is left afterwards', async t => {
  const tree = await temporaryFolder(t);
  // Like Debian for arm64, the tree has no /lib64.
  for (const name of ['bin', 'lib']) {
    mkdirSync(join(tree, 'usr', name), { recursive: true });
    symlinkSync(`usr/${name}`, join(tree, name));
  }
  writeFileSync(join(tree, 'usr/bin/ls'), 'a program for another architecture');
  writeFileSync(join(tree, 'usr/lib/os-release'), '');
  const paths = () => readdirSync(tree, { recursive: true }).sort();
  const before = paths();
  const script = '"$0" lend "$1"; chroot "$1" /bin/ls --classify /; "$0" take-back "$1"';
  const listed = must('unshare', ['--mount', 'sh', '-ec', script, hook, tree]).split('\n');
  assert.deepEqual(
    listed.filter(name => name.endsWith('/')),
    ['lent/', 'usr/'],
  );
  assert.deepEqual(paths(), before);
});
