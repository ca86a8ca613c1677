// Lists the settings of the services for docs/reference.md, from the zod shapes that validate them.
import assert from 'node:assert/strict';
import { z } from 'zod';
import { definitions } from '../../../src/agent/registry.ts';
import { accessShape } from '../../../src/model/access.ts';
import { backupSettingsShape } from '../../../src/model/backup.ts';
import { firewallShape } from '../../../src/model/firewall.ts';
import { homeShape } from '../../../src/model/home.ts';
import { fixedKeys, k3sShape } from '../../../src/model/k3s.ts';
import { notifyShape } from '../../../src/model/notify.ts';
import { packagesShape } from '../../../src/model/packages.ts';
import { sharesShape } from '../../../src/model/shares.ts';
import { slurmShape } from '../../../src/model/slurm.ts';
import { upgradeSettingsShape } from '../../../src/model/upgrade.ts';
import { usersShape } from '../../../src/model/users.ts';

/** Removes the defaults, conversions and lists around a type. Also returns `[]` for each list. */
function unwrapped(type: unknown, lists = ''): readonly [unknown, string] {
  if (type instanceof z.ZodArray) return unwrapped(type.element, `${lists}[]`);
  if (type instanceof z.ZodPipe) return unwrapped(type.in, lists);
  if (type instanceof z.ZodDefault || type instanceof z.ZodPrefault || type instanceof z.ZodOptional)
    return unwrapped(type.unwrap(), lists);
  return [type, lists];
}

function defaultOf(field: z.ZodType): string {
  const { success, data } = field.safeParse(undefined);
  if (!success) return 'required';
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

export const serviceSettings = [
  ['slurm', rowsOf(slurmShape)],
  ['k3s', rowsOf(k3sShape, fixedKeys)],
  ['shares', rowsOf(sharesShape)],
  ['users', rowsOf(usersShape)],
  ['home', rowsOf(homeShape)],
  ['backup', rowsOf(backupSettingsShape)],
  ['notify', rowsOf(notifyShape)],
  ['packages', rowsOf(packagesShape)],
  ['upgrade', rowsOf(upgradeSettingsShape)],
  ['firewall', rowsOf(firewallShape)],
  ['access', rowsOf(accessShape)],
] as const;
assert.deepEqual(
  serviceSettings.map(([name]) => name),
  definitions.map(({ name }) => name).filter(name => !['health', 'console', 'logins'].includes(name)),
  'add the settings of each integration to test/unit/tidy/service-settings.ts',
);
