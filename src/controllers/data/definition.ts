// What a data folder is for one member. If any of it changes, the member takes the folder away, and sets it up again. Pure.
import { z } from 'zod';
import { type DataFolder, sourceOf } from '../../model/data.ts';

const common = { name: z.string().regex(/^\w[\w.-]*$/), readOnly: z.boolean() };
/** The name of a member is left out, because renaming it must not disturb a job. Each change of a member's folder gives it a new port. */
export const definitionShape = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('nas'), ...common, source: z.string() }),
  z.object({ kind: z.enum(['own', 'member']), ...common, port: z.int(), path: z.string() }),
]);
export type Definition = z.infer<typeof definitionShape>;

/** @param self the name of the member */
export function definitionOf(folder: DataFolder, self: string): Definition {
  const { name, readOnly, source, served } = folder;
  if (!served) return { kind: 'nas', name, readOnly, source };
  const { machine, path } = sourceOf(folder);
  return { kind: machine === self ? 'own' : 'member', name, readOnly, port: served.port, path };
}

/**
 * Whether the member uses the folder without NFS. Its `flock` would not see the locks of the other members (flock(2), "NFS details"), so
 * that is only for a folder that nobody can change.
 */
export const isDirect = ({ kind, readOnly }: Definition): boolean => kind === 'own' && readOnly;

/** Undefined unless the text is the JSON of a definition. */
export function definitionFrom(json: string): Definition | undefined {
  try {
    return definitionShape.parse(JSON.parse(json));
  } catch {
    return undefined;
  }
}
