// Turns the shapes of stored data into JSON Schemas, and finds where a schema accepts less than an earlier one.
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { stored } from './stored.ts';

export type Schema = z.core.JSONSchema.BaseSchema;

/** These do not change what a schema accepts, or they change with zod's version. */
const ignoredKeywords = ['description', 'default', 'readOnly', 'pattern'];

/**
 * Adds keywords for what JSON Schema leaves out. `regexes` has the patterns as we wrote them, `refinements` counts the checks that are
 * code, and `piped` is the rest of a pipe.
 */
export function schemaOf(shape: z.core.$ZodType): Schema {
  const { $schema: _, ...schema } = z.toJSONSchema(shape, {
    io: 'input',
    unrepresentable: 'any',
    override({ zodSchema, jsonSchema }) {
      const { def } = zodSchema._zod;
      const checks = (def.checks ?? []).map(check => check._zod.def);
      const regexes = checks.flatMap(check => ('pattern' in check ? String(check.pattern) : []));
      const refinements = checks.filter(({ check }) => check === 'custom').length;
      const isPipe = def.type === 'pipe' && ![def.in, def.out].some(end => end instanceof z.ZodTransform);
      if (regexes.length > 0) jsonSchema.regexes = regexes;
      if (refinements > 0) jsonSchema.refinements = refinements;
      if (isPipe) jsonSchema.piped = schemaOf(def.out);
      if (jsonSchema.type === 'string') delete jsonSchema.allOf;
      for (const keyword of ignoredKeywords) delete jsonSchema[keyword];
    },
  });
  return schema;
}

export const storedSchemas = (): Record<string, Schema> =>
  Object.fromEntries(
    Object.entries(stored).flatMap(([name, { shape }]) => (shape ? [[name, schemaOf(shape)]] : [])),
  );

const branchesOf = (schema: Schema) => schema.anyOf ?? schema.oneOf;
const valuesOf = (schema: Schema) => ('const' in schema ? [schema.const] : schema.enum);
const typesOf = ({ type }: Schema) => [type ?? 'any'].flat();

/** `true` and an absent schema accept everything. */
const asSchema = (given: unknown): Schema => (given === false ? { enum: [] } : Object(given ?? {}));

/** Returns a line for each place at which `next` may refuse or lose something that `former` has accepted. */
export function narrowings(former: Schema, next: Schema, path: string): string[] {
  if (isDeepStrictEqual(former, next) || valuesOf(former)?.length === 0) return [];
  const formerBranches = branchesOf(former);
  if (formerBranches) return formerBranches.flatMap(each => narrowings(each, next, path));
  const nextBranches = branchesOf(next);
  // A migration is such a branch. If no branch fits, the nearest one says best what is wrong.
  const [nearest] = (nextBranches ?? [])
    .map(each => narrowings(former, each, path))
    .sort((a, b) => a.length - b.length);
  if (nearest) return nearest;
  const own = Object.keys(next).filter(keyword => isNarrower(keyword, former, next));
  return [...own.map(keyword => `${path} is narrower (${keyword})`), ...innerNarrowings(former, next, path)];
}

const innerKeywords = ['items', 'additionalProperties', 'propertyNames', 'piped'];

function isNarrower(keyword: string, former: Schema, next: Schema): boolean {
  const was = former[keyword];
  const is = next[keyword];
  if (['properties', 'required', ...innerKeywords].includes(keyword)) return false;
  if (keyword === 'type') {
    const accepted = typesOf(next).flatMap(type => (type === 'number' ? [type, 'integer'] : type));
    return typesOf(former).some(type => !accepted.includes(type));
  }
  if (keyword === 'const' || keyword === 'enum')
    return !valuesOf(former)?.every(value => valuesOf(next)?.includes(value));
  if (keyword === 'refinements') return Number(is) > Number(was ?? 0);
  if (/^min/.test(keyword)) return Number(is) > Number(was ?? Number.NEGATIVE_INFINITY);
  if (/^max/.test(keyword)) return Number(is) < Number(was ?? Number.POSITIVE_INFINITY);
  // Nothing can tell whether another pattern is wider. To widen one, put the new one beside it in a union.
  if (keyword === 'regexes') return (is as string[]).some(regex => ![was].flat().includes(regex));
  return !isDeepStrictEqual(was, is);
}

function innerNarrowings(former: Schema, next: Schema, path: string): string[] {
  const fields = Object.entries(former.properties ?? {}).flatMap(([name, was]) => {
    const is = next.properties?.[name];
    if (is === undefined) return [`${path}.${name} is removed or renamed`];
    return narrowings(asSchema(was), asSchema(is), `${path}.${name}`);
  });
  const required = (next.required ?? []).filter(name => !former.required?.includes(name));
  const inner = innerKeywords
    .filter(keyword => keyword in next)
    .flatMap(keyword => narrowings(asSchema(former[keyword]), asSchema(next[keyword]), `${path}[]`));
  return [...fields, ...required.map(name => `${path}.${name} is newly required`), ...inner];
}
