// What a move does with odd entries, with the real cp and find.
import assert from 'node:assert/strict';
import { pendingSuffix } from '../../../src/model/tasks.ts';
import { move } from '../../../src/tasks/move.ts';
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
