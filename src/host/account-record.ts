// Reads what ClusterOS has done to this machine's accounts. The users controller writes that file.
import { z } from 'zod';
import { parseStored } from '../model/stored.ts';
import { textOf } from './file-text.ts';
import type { Host } from './host.ts';

export const recordFileIn = (configDir: string) => `${configDir}/accounts.json`;

/** `home` is the account's former home, once it has the shared one. `groups` are those that ClusterOS has added. */
const adoptionShape = z.object({ uid: z.int(), home: z.string().optional(), groups: z.array(z.string()) });
export type Adoption = z.infer<typeof adoptionShape>;

/** `users` and `groups` have the IDs of those that ClusterOS has created. */
export const recordShape = z.object({
  users: z.record(z.string(), z.int()).default(() => ({})),
  groups: z.record(z.string(), z.int()).default(() => ({})),
  adopted: z.record(z.string(), adoptionShape).default(() => ({})),
});

export const readRecord = async (host: Host, file: string) =>
  parseStored(recordShape, (await textOf(host, file)) ?? '{}', file);
