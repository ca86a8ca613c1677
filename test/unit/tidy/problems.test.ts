// Checks that all advice is in the catalogue of problems, and generates its page.
import assert from 'node:assert/strict';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { catalogue, type ProblemCode, sections } from '../../../src/model/problems/catalogue.ts';
import { type Entry, placeholder } from '../../../src/model/problems/entry.ts';
import { spanText } from '../../../src/model/text.ts';
import { table } from './reference-text.ts';

const root = new URL('../../../', import.meta.url).pathname;
const read = (file: string) => readFileSync(`${root}${file}`, 'utf8');
const codes = Object.values(sections).flatMap(section => Object.keys(section));

const withNames = (template = '') =>
  template
    .replace(
      placeholder,
      (_all, name, format) =>
        `_${name}_${format === 'is' ? ' is' : ''}${format?.startsWith('#') ? ` ${format.slice(1)}s` : ''}`,
    )
    .replaceAll('*', '\\*');

function rowOf([code, entry]: readonly [string, Entry]): readonly string[] {
  const { severity, afterMs, text, fix, explainedBy = [], explainedByAny = [] } = entry;
  const level = afterMs ? `${severity} after ${spanText(afterMs)}` : severity;
  return [
    `\`${code}\``,
    level,
    withNames(text),
    withNames(fix),
    [...new Set([...explainedBy, ...explainedByAny])].join(', '),
  ];
}

const pageText = () => `# Problems

Generated from the code by \`REWRITE=1 node --test test/unit/tidy/problems.test.ts\`. Do not edit this page.

\`clusterctl status -o json\` has the code and the arguments of each problem. The arguments are in italics here.

${table(
  ['severity', 'meaning', 'status'],
  [
    ['error', 'something does not work', 'DEGRADED, with a notification'],
    ['warning', 'everything works, but a guarantee is off', 'DEGRADED, with a notification'],
    ['progress', 'it ends without help', 'SETTLING'],
    ['notice', 'it is worth knowing', 'HEALTHY'],
    ['refusal', 'a command cannot do what you have asked for', ''],
  ],
)}

A problem with a time counts as progress until it has lasted that long. A problem that another one explains is shown as a consequence of that one.
${Object.entries(sections)
  .map(
    ([title, entries]) =>
      `\n## ${title}\n\n${table(['code', 'severity', 'text', 'fix', 'explained by'], Object.entries(entries).map(rowOf))}\n`,
  )
  .join('')}`;

test('docs/problems.md matches the catalogue', () => {
  if (process.env.REWRITE === '1') writeFileSync(`${root}docs/problems.md`, pageText());
  assert.equal(
    read('docs/problems.md'),
    pageText(),
    'run "REWRITE=1 node --test test/unit/tidy/problems.test.ts"',
  );
});

test('no two services declare the same code, and every code is used', () => {
  assert.equal(new Set(codes).size, codes.length);
  const sources = globSync('src/**/*.ts', { cwd: root }).filter(
    file => !file.startsWith('src/model/problems/'),
  );
  const text = sources.map(read).join();
  const fromState: readonly ProblemCode[] = [
    'member-dead',
    'member-suspect',
    'member-left',
    'member-degraded',
  ];
  assert.deepEqual(
    codes.filter(code => !text.includes(`'${code}'`) && !fromState.some(each => each === code)),
    [],
  );
});

test('a problem that is no alarm at first becomes one, and progress is never late', () => {
  const late = Object.entries(catalogue).filter(
    ([, { severity, afterMs }]) => afterMs && severity !== 'error' && severity !== 'warning',
  );
  assert.deepEqual(late, []);
});

/** A command to run, a page to read, or an instruction after a colon. */
const advice =
  /\b(clusterctl|node-agent) [a-z]|\b(run|see|with) \\?"|\bin [\w/]+\.md\b|: (run|check|choose|copy|correct|set|see|delete|move|free|install|start|stop|remove|add|give|mount|use|try|wait|rename|upgrade|update|switch|connect) /i;
const exceptions: Readonly<Record<string, string>> = {
  'src/integrations/slurm/reports/explain.ts': 'the catalogue of how jobs end, for their owners',
  'src/integrations/slurm/reports/reasons.ts': 'the catalogue of why jobs wait, for their owners',
  'src/integrations/slurm/config/node-conf.ts': 'a comment in a generated file',
  'src/integrations/k3s/tenants/': 'what the Kubernetes API answers to the owner of a pod',
  'src/controllers/health/upkeep.ts': 'the reason of the lock that a desktop shows',
};

test('no controller, integration or operation has advice outside the catalogue', () => {
  assert.match('the disk is full: free some space', advice);
  const files = globSync('src/{controllers,integrations,operations,reconcile,host}/**/*.ts', { cwd: root });
  assert.ok(files.length > 200);
  const found = files
    .filter(file => !Object.keys(exceptions).some(each => file.startsWith(each)))
    .flatMap(file =>
      read(file)
        .split('\n')
        .filter(line => !/^\s*(\/\/|\/?\*|#)/.test(line))
        .filter(line => line.match(/'[^']*'|`[^`]*`|"[^"]*"/g)?.some(text => advice.test(text)))
        .map(line => `${file}: ${line.trim()}`),
    );
  assert.deepEqual(found, []);
});
