// Finds the code that a deliberate bug replaces, regardless of how the source is formatted.
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

const biome = join(import.meta.dirname, '../../node_modules/.bin/biome');

/** Formats `files` in `folder`, which must be a copy of the source outside the checkout. */
export function reformat(folder: string, files: readonly string[], ...options: readonly string[]): void {
  const style = ['--javascript-formatter-quote-style=single', '--arrow-parentheses=as-needed'];
  execFileSync(biome, ['format', '--write', ...style, ...options, ...files], { cwd: folder, stdio: 'pipe' });
}

/** Removes the commas and parentheses that Biome adds when it wraps a line. 320 is Biome's maximum line width. */
export function unwrap(folder: string, files: readonly string[]): void {
  reformat(folder, files, '--line-width=320', '--trailing-commas=none');
}

/** White space and comments. */
const gap = String.raw`(?:\s|//.*\n|/\*(?:(?!\*/)[^])*\*/)*`;

/** Finds the places that match `from` in the text of an unwrapped file, ignoring white space and comments. */
export function placesOf(text: string, from: string): readonly RegExpExecArray[] {
  const tokens = from.match(/[\w$]+|[^\s\w$]/g) ?? [];
  const pattern = tokens.map(token => token.replace(/[^\w]/g, '\\$&')).join(gap);
  return [...text.matchAll(new RegExp(pattern, 'g'))];
}
