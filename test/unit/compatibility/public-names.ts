// Lists the names that a script may use: those in docs/reference.md, the options in the help texts, and the keys of `-o json`.

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { marked, type Tokens } from 'marked';
import { clusterctl } from '../cli/clusterctl.ts';
import { root } from './fixture.ts';
import { jsonKeys } from './json-keys.ts';

/** The rows of all tables whose first column has this title. test/unit/tidy/reference.test.ts keeps that page true. */
function rowsOf(title: string): string[][] {
  const tokens = marked.lexer(readFileSync(join(root, 'docs/reference.md'), 'utf8'));
  return tokens
    .filter((each): each is Tokens.Table => each.type === 'table')
    .filter(({ header }) =>
      header
        .map(({ text }) => text)
        .join()
        .startsWith(title),
    )
    .flatMap(({ rows }) => rows.map(row => row.map(({ text }) => text.replaceAll('`', ''))));
}

async function helpOf(command: string): Promise<string> {
  const [program = '', ...args] = [...command.split(' '), '--help'];
  if (program === 'clusterctl') return (await clusterctl(args.join(' '))).stdout;
  return spawnSync(join(root, 'bin', program), args, { encoding: 'utf8' }).stdout;
}

async function commandsAndOptions(): Promise<string[]> {
  const usages = [...rowsOf('command'), ...rowsOf('program,what')].map(([usage = '']) =>
    usage.replace(/ [<[].*/, ''),
  );
  // A group, such as `clusterctl upgrade`, can have options of its own.
  const groups = usages.map(usage => usage.replace(/ \S+$/, ''));
  const names: string[] = [];
  for (const command of new Set([...usages, ...groups])) {
    const options = (await helpOf(command)).matchAll(/^ {2}(?:(-\w), )?(--[\w-]+)/gm);
    const flags = [...options].flatMap(([, ...both]) => both.filter(Boolean));
    names.push(command, ...flags.map(flag => `${command} ${flag}`));
  }
  return names;
}

/** A code keeps its meaning, so that is part of its name. Only the first row of a program names it. */
function exitCodes(): string[] {
  let program = '';
  return rowsOf('program,code').map(([name, code, meaning = '']) => {
    program = name || program;
    return `${program} exits with ${code}: ${meaning.replace(/[;,:(].*/, '').trim()}`;
  });
}

/** A default says what a file without the setting means. A required setting may become optional. */
const settingNames = (name: string, usual = '') =>
  ['', 'required'].includes(usual) ? [name] : [name, `${name} defaults to ${usual}`];

export async function publicNames(): Promise<string[]> {
  const names = [
    ...(await commandsAndOptions()),
    ...(await jsonKeys()),
    ...exitCodes(),
    ...rowsOf('setting,default,variable').flatMap(([name, usual, variable = '']) => [
      ...settingNames(`node.yaml ${name}`, usual),
      variable,
    ]),
    ...rowsOf('setting,default,what').flatMap(([name, usual]) => settingNames(`config ${name}`, usual)),
    ...rowsOf('event').map(([name]) => `event ${name}`),
    ...rowsOf('metric').map(([name, type]) => `${type} ${name}`),
  ];
  return [...new Set(names)].sort();
}

/** The names that are gone, unless `steps` has "Removed: `NAME`" or "Changed: `NAME`". A name stands for the longer ones too. */
export function unannounced(former: readonly string[], present: readonly string[], steps: string): string[] {
  const announced = [...steps.matchAll(/(?:Removed|Changed): `([^`]+)`/g)].map(([, name]) => name);
  const gone = former.filter(name => !present.includes(name));
  return gone.filter(name => !announced.some(each => `${name} `.startsWith(`${each} `)));
}

/** The text of the upgrade steps of all releases after `version`. */
export function stepsSince(version: string, changelog: string): string {
  const later = changelog.slice(0, changelog.indexOf(`\n## ${version}`));
  return later
    .split(/^(?=##+ )/m)
    .filter(part => part.startsWith('### Upgrade steps'))
    .join('');
}
