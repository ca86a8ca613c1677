// Checks that every command, option and link in the user documentation exists.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, globSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import {
  documentedCommands,
  entryOf,
  followed,
  notRun,
  taskPages,
} from '../../harness/documented-commands.ts';
import { clusterctl } from '../cli/clusterctl.ts';
import { commandsIn as subcommandsIn } from './reference-text.ts';

const root = new URL('../../../', import.meta.url).pathname;
const pages = [
  'README.md',
  ...taskPages.map(name => `docs/${name}.md`),
  'docs/api.md',
  'docs/troubleshooting.md',
  'docs/concepts.md',
  'docs/failure-modes.md',
  'docs/security.md',
  'docs/README.md',
  'docs/first-jobs.md',
  'docs/glossary.md',
  'docs/publish.md',
];
const otherPages = [
  'ARCHITECTURE.md',
  'CONTRIBUTING.md',
  'SECURITY.md',
  'CHANGELOG.md',
  'docs/performance.md',
];
const read = (page: string) => readFileSync(join(root, page), 'utf8');
const programs = readdirSync(join(root, 'bin')).filter(name => !name.includes('.'));
const command = new RegExp(`(?:^|(?<!-u)[\\s\`(;$])((?:${programs.join('|')})(?: [^\`\\n;)>#]*)?)`, 'gm');

/** The contents of all code blocks, indented code and inline code. */
function codeIn(page: string): string[] {
  const text = read(page);
  return [
    ...[...text.matchAll(/```sh\n([\s\S]*?)```/g)].map(([, block = '']) => block),
    ...text.split('\n').filter(line => /^ {4,}\S/.test(line)),
    ...[...text.matchAll(/`([^`\n]+)`/g)].map(([, inline = '']) => inline),
  ];
}

const commandsIn = (page: string): string[] =>
  codeIn(page).flatMap(each => [...each.matchAll(command)].map(([, found = '']) => found.trim()));

const helps = new Map<string, string>();

/** The help text of the command or subcommand in `words`. */
async function helpOf(words: readonly string[]): Promise<string> {
  const [program = '', ...verbs] = words;
  const key = words.join(' ');
  const known = helps.get(key);
  if (known !== undefined) return known;
  const { stdout, stderr } =
    program === 'clusterctl'
      ? await clusterctl(`${verbs.join(' ')} --help`)
      : spawnSync(join(root, 'bin', program), [...verbs, '--help'], { encoding: 'utf8' });
  helps.set(key, `${stdout}${stderr}`);
  return `${stdout}${stderr}`;
}

/** The first of the words that is no command. `--help` itself does not tell, because it falls back to the help of the parent. */
async function unknownVerbIn(words: readonly string[]): Promise<string | undefined> {
  for (const [at, word] of words.entries()) {
    if (at === 0) continue;
    const help = await helpOf(words.slice(0, at));
    const verbs = subcommandsIn(help).map(([name]) => name.split(' ')[0]);
    const takesArguments = /^Usage:.*[<[](?!options\]|command[\]>])/m.test(help);
    // A placeholder such as COMMAND stands for any.
    if (verbs.length === 0 || !/^[a-z]/.test(word)) return undefined;
    if (!verbs.includes(word)) return takesArguments ? undefined : word;
  }
  return undefined;
}

test('a command that does not exist is noticed', async () => {
  for (const line of ['clusterctl frobnicate', 'clusterctl member frobnicate atlas', 'node-agent frobnicate'])
    assert.equal(await unknownVerbIn(line.split(' ')), 'frobnicate', line);
});

for (const page of pages)
  test(`every command in ${page} exists, with its options`, async () => {
    const wrong: string[] = [];
    for (const line of new Set(commandsIn(page))) {
      const words = line.split(/\s+/).filter(word => word !== '');
      const firstFlag = words.findIndex(word => word.startsWith('-'));
      const verbs = words.slice(0, firstFlag === -1 ? undefined : firstFlag).slice(0, 4);
      const help = await helpOf(verbs);
      const flags = words.filter(word => /^--?[a-z]/.test(word)).map(word => word.replace(/=.*/, ''));
      const isKnown = (flag: string) => new RegExp(`(^|[\\s,])${flag}(?![\\w-])`, 'm').test(help);
      const missing = flags.filter(flag => !isKnown(flag));
      const unknown = await unknownVerbIn(verbs);
      if (unknown !== undefined) wrong.push(`${line}: no command ${unknown}`);
      else if (/^error:/m.test(help)) wrong.push(`${line}: ${/^error:.*/m.exec(help)?.[0]}`);
      else if (missing.length > 0) wrong.push(`${line}: no option ${missing.join(', ')}`);
    }
    assert.deepEqual(wrong, []);
  });

test('every command on the pages by task is run by a test, or is listed with a reason', () => {
  const left = documentedCommands.filter(each => entryOf(each) === undefined).map(({ line }) => line);
  assert.deepEqual(new Set(left), new Set(Object.keys(notRun)), 'update test/harness/documented-commands.ts');
  const used = new Set(documentedCommands.map(entryOf));
  assert.deepEqual([...followed.difference(used)], [], 'the documentation has no commands for these');
});

test('every "make" target in the documentation exists', () => {
  const targets = /^\.PHONY:(.*)$/m.exec(read('Makefile'))?.[1]?.trim().split(' ') ?? [];
  const named = pages.flatMap(page =>
    codeIn(page)
      .flatMap(code => [...code.matchAll(/^\s*make ([a-z -]+)/gm)])
      .flatMap(([, words = '']) => words.split(' ').filter(word => word !== '')),
  );
  assert.ok(named.length > 3);
  assert.deepEqual(
    [...new Set(named)].filter(each => !targets.includes(each)),
    [],
  );
});

test('every link in the documentation leads to an existing file and heading', () => {
  const wrong: string[] = [];
  for (const page of [...pages, ...otherPages])
    for (const [, link = ''] of read(page).matchAll(/\]\(([^)\s]+)\)/g)) {
      if (/^https?:/.test(link)) continue;
      const [file = '', heading] = link.split('#');
      const target = file === '' ? page : join(dirname(page), file);
      if (!existsSync(join(root, target))) wrong.push(`${page}: ${link}`);
      else if (heading !== undefined) {
        const headings = [...read(target).matchAll(/^#+ (.*)$/gm)].map(([, text = '']) =>
          text
            .toLowerCase()
            .replace(/[^\w\s-]/g, '')
            .replaceAll(' ', '-'),
        );
        if (!headings.includes(heading)) wrong.push(`${page}: ${link}`);
      }
    }
  assert.deepEqual(wrong, []);
});

test('no paragraph, list item or table row has more than 300 characters', () => {
  const long = pages.flatMap(page =>
    read(page)
      .replace(/```.*?```|^ {4}.*?$/gms, '')
      .split(/\n\n|\n(?=[-|] |\d+\. )/)
      .filter(text => text.trim().length > 300)
      .map(text => `${page}: ${text.slice(0, 60)}`),
  );
  assert.deepEqual(long, []);
});

test('the pages and the messages say "machine", and not "member"', () => {
  const prose = (page: string) => read(page).replace(/```.*?```|`[^`]*`|\]\([^)]*\)|^ {4}.*?$/gms, '');
  const word = /.{0,30}(?<!clusterctl |etcd |[-_])\bmembers?\b(?![-_]).{0,30}/gi;
  const found = [...pages, 'docs/reference.md', 'docs/problems.md'].flatMap(page =>
    (prose(page).match(word) ?? []).map(text => `${page}: ${text}`),
  );
  assert.deepEqual(found, []);
});

test('every file that ARCHITECTURE.md and CONTRIBUTING.md name exists', () => {
  const files = globSync('{src,test,deploy,docs,proto}/**', { cwd: root });
  const named = ['ARCHITECTURE.md', 'CONTRIBUTING.md']
    .flatMap(page => [...read(page).matchAll(/`([a-z\d][a-z\d./-]+\.(?:ts|md|json|proto))`/g)])
    .map(([, path = '']) => path);
  assert.ok(named.length > 40);
  const exists = (path: string) => files.some(file => `/${file}`.endsWith(`/${path}`));
  assert.deepEqual(
    named.filter(path => !exists(path)),
    [],
  );
});
