// Loads LevelDB's native addon, which cannot be bundled, from a file next to the executable. Verifies the file's hash first to detect an
// incomplete upgrade or a modified file.
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

export const addonName = 'classic-level.node';

/** @param sha256 in hexadecimal digits @throws Error if the file does not match */
export function loadAddon(sha256: string, folder = dirname(process.execPath)): unknown {
  const file = join(folder, addonName);
  const found = createHash('sha256').update(readFileSync(file)).digest('hex');
  if (found !== sha256)
    throw new Error(
      `${file} does not match this version of the program: run "apt-get install --reinstall clusteros"`,
    );
  const loaded = { exports: {} };
  process.dlopen(loaded, file);
  return loaded.exports;
}
