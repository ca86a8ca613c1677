// What a lab decides about each member: its tags. The entries are kept by name, so they also apply to a reinstalled or a future machine.
import { z } from 'zod';
import { tagBytesMax } from './limits.ts';
import { settingsError, textual } from './schema.ts';
import { sectionReader } from './section.ts';

export type Tags = Readonly<Record<string, string>>;

/** Returns why the tags are invalid, or undefined if they are valid. */
export function tagProblem(tags: Tags): string | undefined {
  for (const [key, value] of Object.entries(tags)) {
    if (!/^[a-z0-9]([a-z0-9._/-]{0,61}[a-z0-9])?$/.test(key))
      return `invalid tag key "${key.slice(0, 80)}": use 1 to 63 lower-case letters, digits, ".", "_", "/" and "-"`;
    if (value.length > 256 || /\p{Cc}/u.test(value))
      return `invalid value for tag "${key}": use at most 256 characters and no control characters`;
  }
  const bytes = Buffer.byteLength(JSON.stringify(tags));
  return bytes > tagBytesMax
    ? `the tags take up ${bytes} bytes, but the maximum is ${tagBytesMax}: remove or shorten some tags`
    : undefined;
}

const tags = z
  .record(z.string(), textual, { error: 'must be a map of KEY: VALUE pairs' })
  .check(({ value, issues }) => {
    const problem = tagProblem(value);
    if (problem !== undefined) issues.push({ code: 'custom', input: value, message: problem });
  });

export const membersShape = z.record(
  z.string().regex(/^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/, 'must be the name of a machine'),
  z.strictObject({
    tags: tags
      .default({})
      .describe('Labels such as `{site: north}`. Partitions, packages and shares select machines by them.'),
  }),
);
export type MemberSettings = z.infer<typeof membersShape>;

/** Only this checks the entries. A command must have the same effect in every version, whether that can read them or not. */
export const checkedMembersIn = sectionReader('members', membersShape, stored => {
  const { data, error } = membersShape.safeParse(stored);
  return data ? { members: data } : { refused: settingsError(error, []) };
});

type Stored = { readonly settings: Readonly<Record<string, { readonly settings: unknown }>> };

/** The entries in the cluster state, which were validated before they were committed. */
export const memberSettingsIn = ({ settings }: Stored) =>
  (settings.members?.settings ?? {}) as MemberSettings;

export function tagsIn(state: Stored, name: string): Tags {
  const members = memberSettingsIn(state);
  return (Object.hasOwn(members, name) && members[name]?.tags) || {};
}
