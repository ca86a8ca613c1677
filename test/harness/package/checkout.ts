// Copies the checkout for tests that run make, so that they do not overwrite dist/ or use the cluster key of a real cluster.
import { cpSync, symlinkSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '../command.ts';
import type { Shell } from '../guide.ts';
import { buildTimeoutMs } from './limits.ts';

const root = join(import.meta.dirname, '../../..');

/** Returns a shell in the copy. The shell throws if a command fails. */
export function copyCheckout(folder: string): Shell {
  for (const file of must('git', ['ls-files'], { cwd: root }).trim().split('\n'))
    cpSync(join(root, file), join(folder, file), { verbatimSymlinks: true });
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));
  // If these files were newer, make would reinstall the shared node_modules.
  for (const file of ['package.json', 'package-lock.json']) utimesSync(join(folder, file), 1, 1);
  // The copy has no commit to take the date from.
  const options = { cwd: folder, env: { SOURCE_DATE_EPOCH: '1700000000' }, timeoutMs: buildTimeoutMs };
  return async script => ({ exitCode: 0, stdout: must('bash', ['-c', script], options), stderr: '' });
}
