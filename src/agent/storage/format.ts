// Records which format the data folder has, so that an agent never touches one that it cannot read.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { usageError } from '../start-error.ts';
import { readIfThere, writeDurably } from './durable-file.ts';

/** The number changes only if an older agent must not start from the folder. */
const format = '1';
const fileIn = (dataDir: string) => join(dataDir, 'format');

/** Changes nothing. @throws StartError unless the folder is new, or has this agent's format */
export async function checkFormat(dataDir: string): Promise<void> {
  if (!existsSync(join(dataDir, 'log'))) return;
  const found = (await readIfThere(fileIn(dataDir)))?.trim() ?? 'none';
  if (found === format) return;
  throw usageError(
    `the data folder ${dataDir} has format ${found.slice(0, 20)}, but this agent reads only format ${format}. Nothing was changed: install the version of ClusterOS that wrote it`,
  );
}

/** Call this before the log is created. */
export async function recordFormat(dataDir: string): Promise<void> {
  if (!existsSync(fileIn(dataDir))) await writeDurably(fileIn(dataDir), `${format}\n`);
}
