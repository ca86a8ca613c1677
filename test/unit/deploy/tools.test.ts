// Checks how much of a program's output a build prints.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';

const tools = join(import.meta.dirname, '../../../deploy/package/tools.ts');

/** Returns the output of a build that runs a successful program with these options. */
function seen(options: string): { stdout: string; stderr: string } {
  const build = `import { run } from ${JSON.stringify(tools)};
    run('sh', ['-c', 'echo a step; echo a warning >&2'], ${options});`;
  const { stdout, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', build], {
    encoding: 'utf8',
  });
  return { stdout, stderr };
}

test('with isShown, output and warnings are printed', () => {
  assert.deepEqual(seen('{ isShown: true }'), { stdout: 'a step\n', stderr: 'a warning\n' });
});

test('without isShown, nothing is printed', () => {
  assert.deepEqual(seen('{}'), { stdout: '', stderr: '' });
});
