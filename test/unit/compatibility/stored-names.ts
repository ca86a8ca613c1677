// Finds the names of stored files and secrets in the source. A release that drops one no longer reads what is stored under it.
import { globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { root } from './fixture.ts';
import { secretNames, stored } from './stored.ts';

export const sourcesIn = (checkout: string) =>
  globSync('**/*.ts', { cwd: join(checkout, 'src') }).map(
    file => [file, readFileSync(join(checkout, 'src', file), 'utf8')] as const,
  );

/** `a{,.b}` gives `a` and `a.b`. */
function expanded(glob: string): string[] {
  const [braces, choices = ''] = /\{(.*?)\}/.exec(glob) ?? [];
  return braces ? choices.split(',').flatMap(each => expanded(glob.replace(braces, each))) : [glob];
}

/** The last parts of the paths in the list. */
export const listedFiles = Object.values(stored)
  .flatMap(({ paths }) => paths.flatMap(expanded))
  .map(path => basename(path));

/** Those of the names that a string in the source has. */
export function spelled(names: readonly string[], checkout = root): string[] {
  const texts = sourcesIn(checkout).map(([, text]) => text.replace(/^\s*(\/\/|\/?\*).*/gm, ''));
  const code = texts.join('\n');
  return names.filter(name => new RegExp(`['\`/]${RegExp.escape(name)}['\`/]`).test(code));
}

export const storedNames = (checkout = root) =>
  spelled([...new Set([...listedFiles, ...secretNames.flatMap(expanded)])].sort(), checkout);
