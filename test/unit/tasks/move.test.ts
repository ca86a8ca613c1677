// What a move does with odd entries, with the real cp and find.
import assert from 'node:assert/strict';
import { basename } from 'node:path';
import { pendingSuffix } from '../../../src/model/tasks.ts';
import { move } from '../../../src/tasks/move.ts';
import { stagingFor } from '../../../src/tasks/work.ts';
import { must } from '../../harness/command.ts';
import { temporaryFolder } from '../../harness/temporary-folder.ts';
import { testUnless } from '../../harness/test-unless.ts';

testUnless(process.getuid?.() === 0 ? undefined : 'a move runs as root')(
  'files on both sides of the longest path fail no move, also if the new storage has a longer name',
  async t => {
    const cwd = await temporaryFolder(t);
    const [source, folder] = [`${cwd}/old${pendingSuffix}`, `${cwd}/${'n'.repeat(100)}`];
    const bash = (script: string) => must('bash', ['-ec', script], { cwd });
    bash(`mkdir -p ${source}/home/{ada,bob}; cd ${source}/home; echo thesis | tee ada/tex >bob/tex; cd ada
for name in $(printf '%0200d ' {1..18}) {100..250}; do mkdir $name; cd $name; echo deep >f; done`);
    try {
      const shared = { folder, isMount: false };
      const { skipped } = await move({ shared, source }, { folder: cwd, progress() {} });
      assert.deepEqual(
        skipped.map(({ area, cause }) => [area, cause]),
        [['home/ada', 'File name too long']],
      );
      assert.equal(bash(`cat ${folder}/home/{ada,bob}/tex`), 'thesis\nthesis\n');
      assert.equal(bash('find old -name f -printf x').length, 18 + 151);
    } finally {
      // Node.js cannot delete such a path.
      bash('rm -rf -- *');
    }
  },
);

testUnless(process.getuid?.() === 0 ? undefined : 'a move runs as root')(
  "a namespace's volumes are staged in its own quota, and arrive closed to logins",
  async t => {
    const cwd = await temporaryFolder(t);
    const [source, folder] = [`${cwd}/old${pendingSuffix}`, `${cwd}/new`];
    const bash = (script: string) => must('bash', ['-ec', script], { cwd });
    bash(`mkdir -p ${source}/.kubernetes/ada/db; echo rows >${source}/.kubernetes/ada/db/table`);
    await move({ shared: { folder, isMount: false }, source }, { folder: cwd, progress() {} });
    assert.equal(bash('stat -c %a new/.kubernetes; cat new/.kubernetes/ada/db/table'), '700\nrows\n');
    bash('mkdir new/.staging/quota:.kubernetes{,:ada,:bob}');
    assert.deepEqual(
      ['ada/db', 'bob'].map(each => basename(stagingFor(folder, `/cluster/.kubernetes/${each}`))),
      ['quota:.kubernetes:ada', 'quota:.kubernetes'],
    );
  },
);
