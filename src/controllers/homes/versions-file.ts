// The two versions of the blocks in which the copies differ, and the operator's choice. Both are in the volume, outside what it exports,
// so every later server has them. Only programs touch them, because the device can be suspended at any moment.
import { basename } from 'node:path';
import { z } from 'zod';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { runChecked } from '../../host/run-checked.ts';
import { runFolder, volumeFolder } from '../../integrations/nfs/server.ts';
import { parseStored } from '../../model/stored.ts';

const folder = `${volumeFolder}/differences`;
const versionsName = 'versions.json';
const choiceName = 'choice';
/** Changes with each choice, so that the server notices it without reading the volume. */
export const choiceSignal = `${runFolder}/chosen`;
/** Well above what `blocksMax` blocks need. */
const outputMax = 32 * 2 ** 20;

const pair = z.tuple([z.string(), z.string()]);
export const versionsShape = z.object({
  /** The IDs of the members whose copies have differed. */
  nodes: pair,
  /** `owner` is the file that had the block. `contents` are in base64, in the order of `nodes`. */
  blocks: z.array(z.object({ number: z.int(), owner: z.string(), contents: pair })),
  /** Blocks that differ too, but are only on the disks of the copies. It ends early if there are too many. */
  missing: z.array(z.int()),
});
export type Versions = z.infer<typeof versionsShape>;

export interface Saved {
  readonly versions: Versions | undefined;
  /** The ID of the member whose version is right. */
  readonly choice: string | undefined;
}

const run = (host: Host, [program = '', ...args]: readonly string[], input = '') =>
  runChecked(host, program, args, { timeoutMs: commandTimeoutMs, outputMax, input });

/** Call these functions only while this member serves. @throws ServiceError */
export async function readSaved(host: Host): Promise<Saved> {
  // XFS has the top folder in memory.
  const exists = (await host.listFolder(volumeFolder)).includes(basename(folder));
  const names = exists ? (await run(host, ['ls', folder])).split('\n') : [];
  const read = async (name: string) =>
    names.includes(name) ? await run(host, ['cat', `${folder}/${name}`]) : undefined;
  const text = await read(versionsName);
  return {
    versions: text === undefined ? undefined : parseStored(versionsShape, text, `${folder}/${versionsName}`),
    choice: await read(choiceName),
  };
}

async function write(host: Host, name: string, text: string): Promise<void> {
  const path = `${folder}/${name}`;
  await run(host, ['mkdir', '--parents', '--mode=700', folder]);
  await run(host, ['dd', `of=${path}.new`, 'bs=1M', 'conv=fsync', 'status=none'], text);
  await run(host, ['mv', `${path}.new`, path]);
  await run(host, ['sync', folder]);
}

export const saveVersions = (host: Host, versions: Versions) =>
  write(host, versionsName, JSON.stringify(versions));

export async function saveChoice(host: Host, node: string): Promise<void> {
  await write(host, choiceName, node);
  await host.writeFile(choiceSignal, '', { mode: 0o600, isVolatile: true });
}

export async function removeVersions(host: Host): Promise<void> {
  await run(host, ['rm', '--force', `${folder}/${versionsName}`]);
}

export async function removeSaved(host: Host): Promise<void> {
  await run(host, ['rm', '--recursive', '--force', folder]);
}
