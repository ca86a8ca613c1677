// Reads and writes the cluster key files. The file that the operator provides contains one key, and other tools can read or change that
// file. A second file in the data folder contains all of this node's keys, so that the node can rejoin its cluster after a key rotation.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { newProblem } from '../../model/problems/catalogue.ts';
import { messageOf } from '../../model/service-error.ts';
import { parseStored } from '../../model/stored.ts';
import { StartError } from '../start-error.ts';
import { readIfThere, writeDurably } from '../storage/durable-file.ts';
import { clusterKeyBytes, readClusterKey } from './cluster-key.ts';
import { type KeysOptions, keyIdOf, type StoredKeys } from './cluster-keys.ts';

const ownFile = (dataDir: string): string => join(dataDir, 'cluster.keys');
const textOf = (key: Uint8Array): string => Buffer.from(key).toString('base64');
const keyShape = z
  .string()
  .transform(text => new Uint8Array(Buffer.from(text, 'base64')))
  .refine(({ length }) => length === clusterKeyBytes);
export const storedShape = z.object({
  current: keyShape,
  former: z.array(keyShape),
  next: z.array(keyShape),
});

export const hasOwnKeys = (dataDir: string): boolean => existsSync(ownFile(dataDir));

/** @throws StartError */
async function readOwnKeys(file: string): Promise<z.infer<typeof storedShape> | undefined> {
  const text = await readIfThere(file);
  if (text === undefined) return undefined;
  try {
    return parseStored(storedShape, text, file, newProblem('keys-damaged', { file }));
  } catch (error) {
    throw new StartError(messageOf(error));
  }
}

/**
 * Loads this node's keys. A key or ticket in `path` takes precedence if this node has never used it, because an operator must have put it
 * there. An old key in `path` (for example, one restored by a configuration tool) is overwritten with the current key.
 * @param onCopy called after an attempt to replace `path`, or when the file is invalid
 * @throws StartError if there is no valid key
 */
export async function openKeyFiles(
  { path, dataDir }: { readonly path: string; readonly dataDir: string },
  onCopy: (text: string, isProblem: boolean) => void,
): Promise<KeysOptions> {
  const own = ownFile(dataDir);
  const copy = (key: Uint8Array) =>
    writeDurably(path, `${textOf(key)}\n`).then(
      () => onCopy(`wrote the current cluster key to ${path}`, false),
      ({ message }: Error) => onCopy(`${message}. The agent will use the copy in its data folder`, true),
    );
  const save = async ({ current, former, next }: StoredKeys) => {
    const texts = { current: textOf(current), former: former.map(textOf), next: next.map(textOf) };
    await writeDurably(own, JSON.stringify(texts));
    // Do not update the operator's file while keys are pending, because the current key has not changed yet.
    if (next.length === 0) await copy(current);
  };
  const stored = await readOwnKeys(own);
  if (!stored) {
    const { key, isTicket } = await readClusterKey(path);
    return { current: key, isTicket, save };
  }
  const known = [stored.current, ...stored.former];
  const given = await readClusterKey(path).catch((error: Error) => error);
  if (given instanceof Error) {
    // Leave an invalid file in place so that the operator can correct it.
    if (existsSync(path))
      onCopy(
        `${given.message}. Until you fix this, the agent will use the copy of the key in its data folder`,
        true,
      );
    else await copy(stored.current);
  } else if (!known.some(each => keyIdOf(each) === keyIdOf(given.key))) {
    return { current: given.key, isTicket: given.isTicket, former: known, save };
  } else if (keyIdOf(given.key) !== keyIdOf(stored.current)) await copy(stored.current);
  return { ...stored, isConfirmed: true, save };
}
