// Lists the fields of the configuration for docs/reference.md, from the zod shapes that validate them.
import assert from 'node:assert/strict';
import { z } from 'zod';
import { configShape } from '../../../src/model/config.ts';
import { fixedKeys } from '../../../src/model/k3s.ts';

/** Removes the defaults, conversions and lists around a type. Also returns `[]` for each list. */
function unwrapped(type: unknown, lists = ''): readonly [unknown, string] {
  if (type instanceof z.ZodArray) return unwrapped(type.element, `${lists}[]`);
  if (type instanceof z.ZodRecord && unwrapped(type.valueType)[0] instanceof z.ZodObject)
    return unwrapped(type.valueType, `${lists}.NAME`);
  if (type instanceof z.ZodPipe) return unwrapped(type.in, lists);
  if (type instanceof z.ZodDefault || type instanceof z.ZodPrefault || type instanceof z.ZodOptional)
    return unwrapped(type.unwrap(), lists);
  return [type, lists];
}

function defaultOf(field: z.ZodType): string {
  const { success, data } = field.safeParse(undefined);
  if (!success) return 'required';
  if (unwrapped(field)[0] instanceof z.ZodObject && unwrapped(field)[1] === '') return '';
  return data === undefined ? 'not set' : `\`${JSON.stringify(data)}\``;
}

/** One row for each field, including nested fields. `fixed` names the fields that cannot change later. */
function rowsOf(type: unknown, fixed: readonly string[] = [], prefix = ''): (readonly string[])[] {
  const [object] = unwrapped(type);
  if (!(object instanceof z.ZodObject)) return [];
  return Object.entries<z.ZodType>(object.shape).flatMap(([key, field]) => {
    const [inner, lists] = unwrapped(field);
    const name = `${prefix}${key}${lists}`;
    assert.ok(field.description, `the setting ${name} has no description: add .describe() to its shape`);
    const about = [
      field.description,
      ...(inner instanceof z.ZodEnum ? [`Values: \`${inner.options.join('`, `')}\`.`] : []),
      ...(fixed.includes(name) ? ['This setting cannot be changed once Kubernetes has started.'] : []),
    ];
    return [[`\`${name}\``, defaultOf(field), about.join(' ')], ...rowsOf(inner, fixed, `${name}.`)];
  });
}

export const configRows = rowsOf(
  configShape,
  fixedKeys.map(key => `k3s.${key}`),
);
