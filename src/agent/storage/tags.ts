// Combines this node's configured tags with the changes that operators have made with clusterctl. Saves the changes in the data folder.
import { join } from 'node:path';
import { status } from '@grpc/grpc-js';
import { z } from 'zod';
import { SerialQueue } from '../../host/serial.ts';
import { tagProblem } from '../../membership/claim-codec.ts';
import { readJson, writeDurably } from './durable-file.ts';

export type Tags = Readonly<Record<string, string>>;

export class TagError extends Error {
  override readonly name = 'TagError';
  /** The gRPC status code that is returned to other members for this error. */
  readonly code = status.INVALID_ARGUMENT;
}

/** Tag changes made by operators; `null` removes a configured tag. */
const changesShape = z.record(z.string(), z.string().nullable());

export interface TagStore {
  tags(): Tags;
  /** Sets and removes tags, and saves the changes to disk. Rejects with a TagError if the result is invalid. */
  change(set: Tags, remove: readonly string[]): Promise<Tags>;
}

/** Reads the saved changes to the `configured` tags. @throws StartError if the file is damaged */
export async function openTags(dataDir: string, configured: Tags): Promise<TagStore> {
  const path = join(dataDir, 'tags.json');
  const fix = 'set the tags again with "clusterctl member tag"';
  let changes = (await readJson(path, changesShape, fix)) ?? {};
  const queue = new SerialQueue();
  const tagsWith = (these: typeof changes): Tags => {
    const all = Object.entries({ ...configured, ...these });
    const present = all.filter((entry): entry is [string, string] => entry[1] !== null);
    return Object.fromEntries(present.sort(([a], [b]) => (a < b ? -1 : 1)));
  };
  return {
    tags: () => tagsWith(changes),
    change: (set, remove) =>
      queue.run(async () => {
        const changed = { ...changes, ...set, ...Object.fromEntries(remove.map(key => [key, null])) };
        const problem = tagProblem(tagsWith(changed));
        if (problem !== undefined) throw new TagError(problem);
        await writeDurably(path, `${JSON.stringify(changed)}\n`);
        changes = changed;
        return tagsWith(changed);
      }),
  };
}
