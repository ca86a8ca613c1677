// What a user asks to get back from a backup. An operation holds it, so this file imports nothing of the model.
import { z } from 'zod';

const path = z
  .string()
  .max(4096)
  .regex(/^(\/[^\0]*)?$/);

/** An empty `backup` means the newest complete one that has the path. `to` is the folder to restore into; empty for the original place. */
export const restoreRequest = z.object({
  path,
  to: path,
  backup: z.string().max(64),
  overwrite: z.boolean(),
  dryRun: z.boolean(),
});
export type RestoreRequest = z.infer<typeof restoreRequest>;
