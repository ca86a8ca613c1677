// The list of what is stored is complete, and this version reads every form that an earlier one could write (docs/compatibility.md).

import assert from 'node:assert/strict';
import { matchesGlob } from 'node:path';
import { test } from 'node:test';
import { z } from 'zod';
import { textual } from '../../../src/model/schema.ts';
import { table } from '../../../src/model/state/shapes.ts';
import { buildsWithState, releases } from '../../harness/release/former-builds.ts';
import { recorded, recordedLines, root } from './fixture.ts';
import { narrowings, type Schema, schemaOf, storedSchemas } from './schemas.ts';
import { dataFolder, storedAt } from './stored.ts';
import { listedFiles, sourcesIn, spelled } from './stored-names.ts';
import { writeCall, writers } from './writers.ts';

const sources = sourcesIn(root);

test('no module writes a file that the list does not account for', () => {
  const calls = sources
    .map(([file, text]) => [file, text.match(writeCall)?.length])
    .filter(([, count]) => count);
  assert.deepEqual(
    Object.fromEntries(calls),
    Object.fromEntries(Object.entries(writers).map(([file, [count]]) => [file, count])),
    'if a later release must read the file, add it to stored.ts with its shape. Then update writers.ts',
  );
});

const found = (pattern: RegExp) =>
  sources.flatMap(([, text]) => [...text.matchAll(pattern)].map(([, name = '']) => name));

test('each path that the code names in our own folders is in the list', () => {
  const names = found(/(?:dataDir\}\/|join\([\w.]*dataDir, ')([\w.-]+)/g);
  const paths = found(/['"`](\/(?:var\/lib|etc)\/clusteros\/[\w.-]+)/g);
  assert.ok(names.length > 20 && paths.length > 5);
  assert.deepEqual(
    [...names.map(name => `${dataFolder}/${name}`), ...paths].filter(path => !storedAt(path)),
    [],
    'add it to stored.ts. If it replaces a file, keep reading the old one',
  );
});

test('each JSON file that the code names is in the list', () => {
  const insideEntries = ['cluster', 'input', 'left-out', 'skipped', 'status', 'takeovers'];
  const ofOtherPrograms = ['clusteros', 'config', 'docker-config', 'events', 'package'];
  const known = [...listedFiles, ...[...insideEntries, ...ofOtherPrograms].map(name => `${name}.json`)];
  assert.deepEqual(
    found(/['"`/]([\w-]+\.json)['"`]/g).filter(name => !known.some(glob => matchesGlob(name, glob))),
    [],
    'add it to stored.ts, with its shape',
  );
});

for (const { version, commit } of releases)
  test(`the code still names each file and secret of ${version}`, () => {
    const names = recorded(commit, 'stored-names.txt').trim().split('\n');
    assert.deepEqual(spelled(names), names, 'labs have data under that name: keep reading it');
  });

for (const build of buildsWithState)
  test(`every schema accepts all that it did in ${build}, or has a migration`, () => {
    const present = storedSchemas();
    const lines = recordedLines<[string, Schema]>(build, 'schemas.jsonl').flatMap(([name, schema]) =>
      present[name] ? narrowings(schema, present[name], name) : `${name} is no longer in the list`,
    );
    assert.deepEqual([...new Set(lines)], [], 'write a migration: see docs/compatibility.md');
  });

const text = z.string();
const slot = z.object({ slot: z.int() });
const stamp = z.object({ kind: z.literal('stamp'), id: z.int() });
const grow = z.object({ kind: z.literal('grow') });

const changes: readonly (readonly [string, z.ZodType, z.ZodType, readonly string[]])[] = [
  [
    'a renamed field',
    slot,
    z.object({ index: z.int() }),
    ['.slot is removed or renamed', '.index is newly required'],
  ],
  ['a field that was optional', slot.partial(), slot, ['.slot is newly required']],
  ['a lost default', z.object({ slot: z.int().default(0) }), slot, ['.slot is newly required']],
  ['a field in a table', table(z.object({})), table(slot), ['[].slot is newly required']],
  [
    'a field of one kind',
    z.union([grow, stamp]),
    z.union([grow, stamp.extend(slot.shape)]),
    ['.slot is newly required'],
  ],
  [
    'a removed kind',
    z.union([grow, stamp]),
    grow,
    ['.kind is narrower (const)', '.id is removed or renamed'],
  ],
  ['a removed value', z.enum(['a', 'b']), z.enum(['a']), [' is narrower (enum)']],
  [
    'another type',
    z.number(),
    z.int(),
    [' is narrower (type)', ' is narrower (minimum)', ' is narrower (maximum)'],
  ],
  ['a shorter list', z.array(text).max(9), z.array(text).max(8), [' is narrower (maxItems)']],
  ['a new pattern', text, text.regex(/a/), [' is narrower (regexes)']],
  [
    'a pattern behind a pipe',
    textual.pipe(text),
    textual.pipe(text.regex(/a/)),
    ['[] is narrower (regexes)'],
  ],
  ['a new refinement', text, text.refine(Boolean), [' is narrower (refinements)']],
  ['a strict object', z.looseObject({}), z.strictObject({}), ['[] is narrower (enum)']],
  ['an optional field', z.strictObject({}), z.strictObject(slot.partial().shape), []],
  ['a new kind, and wider limits', z.enum(['a']).array().max(1), z.enum(['a', 'b']).array().max(2), []],
  [
    'a migration',
    slot,
    z.union([z.object({ index: z.int() }), slot.transform(({ slot }) => ({ index: slot }))]),
    [],
  ],
];

for (const [name, former, next, expected] of changes)
  test(`${name} ${expected.length > 0 ? 'is found' : 'is accepted'}`, () => {
    assert.deepEqual(narrowings(schemaOf(former), schemaOf(next), '').sort(), expected.toSorted());
  });
