// The list of what is stored is complete, and this version reads every form that an earlier one could write (docs/compatibility.md).
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { z } from 'zod';
import { textual } from '../../../src/model/schema.ts';
import { table } from '../../../src/model/state/shapes.ts';
import { buildsWithState } from '../../harness/release/former-builds.ts';
import { recordedLines, root } from './fixture.ts';
import { narrowings, type Schema, schemaOf, storedSchemas } from './schemas.ts';
import { dataFolder, storedAt } from './stored.ts';
import { writeCall, writers } from './writers.ts';

const sources = globSync('**/*.ts', { cwd: join(root, 'src') }).map(
  file => [file, readFileSync(join(root, 'src', file), 'utf8')] as const,
);

test('no module writes a file that the list does not account for', () => {
  const found = sources
    .map(([file, text]) => [file, text.match(writeCall)?.length])
    .filter(([, count]) => count);
  assert.deepEqual(
    Object.fromEntries(found),
    Object.fromEntries(Object.entries(writers).map(([file, [count]]) => [file, count])),
    'if a later release must read the file, add it to stored.ts with its shape. Then update writers.ts',
  );
});

test('each name that the code gives a file in the data folder is in the list', () => {
  const names = sources.flatMap(([, text]) => [
    ...text.matchAll(/(?:dataDir\}\/|join\([\w.]*dataDir, ')([\w.-]+)/g),
  ]);
  assert.ok(names.length > 20);
  assert.deepEqual(
    names.map(([, name]) => `${dataFolder}/${name}`).filter(path => !storedAt(path)),
    [],
  );
});

for (const build of buildsWithState)
  test(`every schema accepts all that it did in ${build}, or has a migration`, () => {
    const present = storedSchemas();
    const found = recordedLines<[string, Schema]>(build, 'schemas.jsonl').flatMap(([name, schema]) =>
      present[name] ? narrowings(schema, present[name], name) : `${name} is no longer in the list`,
    );
    assert.deepEqual([...new Set(found)], []);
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
