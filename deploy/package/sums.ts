// Updates the SHA256SUMS file in a folder, in the format read by `sha256sum --check`. Keeps entries for other files that still exist.
import { createHash } from 'node:crypto';
import { createReadStream, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pipeline } from 'node:stream/promises';

/** @param made files in the folder that were built */
export async function updateSums(folder: string, made: readonly string[]): Promise<void> {
  const sums = sumsIn(folder);
  for (const file of made) sums.set(basename(file), await sumOf(file));
  const lines = [...sums]
    .filter(([name]) => existsSync(join(folder, name)))
    .sort(([a], [b]) => (a < b ? -1 : 1));
  writeFileSync(join(folder, 'SHA256SUMS'), lines.map(([name, sum]) => `${sum}  ${name}\n`).join(''));
}

/** Reads SHA256SUMS. Returns the hash of each file, by name. */
export function sumsIn(folder: string): Map<string, string> {
  const list = join(folder, 'SHA256SUMS');
  const text = existsSync(list) ? readFileSync(list, 'utf8') : '';
  return new Map([...text.matchAll(/^(\w+) {2}(.+)$/gm)].map(([, sum = '', name = '']) => [name, sum]));
}

/** Returns the SHA-256 hash of a file. Reads it as a stream, because images can be larger than the available memory. */
export async function sumOf(file: string): Promise<string> {
  const hash = createHash('sha256');
  await pipeline(createReadStream(file), hash);
  return hash.digest('hex');
}
