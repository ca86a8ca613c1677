// Compiles the libraries in fixtures/ that tests preload into agents.
import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isInstalled } from './requirements.ts';

/** Returns the reason to skip tests with these libraries; undefined if this computer can compile them. */
export function missingForShim(): string | undefined {
  if (process.platform !== 'linux') return 'needs Linux';
  if (!isInstalled('gcc')) return 'needs gcc (packages gcc, libc6-dev)';
  return existsSync('/usr/include/stdlib.h') ? undefined : 'needs the C library headers (package libc6-dev)';
}

/** Compiles a library, or the program delay-line, into a new folder that every user can read. @throws Error with the compiler's output */
export function compileShim(
  name: 'lossy-disk' | 'clock-ahead' | 'slow-disk' | 'other-sender' | 'delay-line',
): {
  readonly shim: string;
  readonly remove: () => void;
} {
  const source = fileURLToPath(new URL(`../fixtures/${name}.c`, import.meta.url));
  const folder = mkdtempSync(join(tmpdir(), 'clusteros-shim-'));
  chmodSync(folder, 0o755);
  const shim = join(folder, `${name}.so`);
  const warnings = ['-Wall', '-Wextra', '-Werror'];
  const kind = name === 'delay-line' ? [] : ['-shared', '-fPIC'];
  const args = ['-std=gnu2x', ...warnings, '-O1', ...kind, '-o', shim, source, '-ldl', '-pthread'];
  const { status, stderr } = spawnSync('gcc', args, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`gcc could not compile ${source}: ${stderr}`);
  return { shim, remove: () => rmSync(folder, { recursive: true }) };
}
