// A structure-aware fuzzer: replaces every field of a valid value, at every depth, with every kind of JSON value.

const nested = (depth: number): unknown => JSON.parse(`${'['.repeat(depth)}${']'.repeat(depth)}`);

/** `JSON.parse` creates an own property `__proto__`. An object literal would set the prototype instead. */
const withProtoKey = (value: unknown): object => JSON.parse(`{"__proto__":${JSON.stringify(value)}}`);

/** Converting this object to a string or a number throws a TypeError. */
const unprintable = { toString: 1, valueOf: 1 };

export const oddValues: readonly unknown[] = [
  undefined,
  null,
  true,
  false,
  0,
  1,
  -1,
  1.5,
  2 ** 31,
  2 ** 53 - 1,
  2 ** 53,
  1e308,
  '',
  'x',
  '__proto__',
  'constructor',
  'toString',
  'a\n\u001b\u0000\ud800',
  'f'.repeat(32),
  'x'.repeat(5000),
  [],
  [null],
  ['a', ['b']],
  [unprintable],
  {},
  { length: 3 },
  { constructor: null, hasOwnProperty: 1 },
  unprintable,
  { a: unprintable },
  withProtoKey(null),
  withProtoKey(unprintable),
  nested(100),
];

/** Yields copies of `value`, each with one field replaced or added. */
export function* variantsOf(value: unknown): Generator<unknown> {
  yield* oddValues;
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return;
  if (Array.isArray(value)) {
    for (const [at, item] of value.entries()) for (const each of variantsOf(item)) yield value.with(at, each);
    return;
  }
  for (const extra of [unprintable, withProtoKey(null), withProtoKey(unprintable)])
    yield { ...value, ...extra };
  for (const [key, field] of Object.entries(value))
    for (const each of variantsOf(field)) yield { ...value, [key]: each };
}
