// Atomically writes small files in the data folder. After a crash, each file contains either the old or the new content, never a mix.
import { open, readFile, rename, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { StartError } from '../start-error.ts';

/**
 * Replaces `path` durably: writes and syncs a temporary file (mode 0600), renames it, then syncs the folder.
 * @throws StartError if the file cannot be written
 */
export async function writeDurably(path: string, data: string): Promise<void> {
  try {
    await writeFile(`${path}.new`, data, { mode: 0o600, flush: true });
    await rename(`${path}.new`, path);
    await using folder = await open(dirname(path), 'r');
    await folder.sync();
  } catch (error) {
    const { code = (error as Error).message } = error as NodeJS.ErrnoException;
    const fix =
      code === 'ENOSPC'
        ? 'free some space on its disk'
        : 'check the folder and look for disk errors in "dmesg"';
    throw new StartError(`cannot write ${path} (${code}): ${fix}, then start the agent again`);
  }
}

/** Reads `path`. Returns undefined if the file does not exist. @throws StartError if the file cannot be read */
export async function readIfThere(path: string): Promise<string | undefined> {
  try {
    return await readFile(path, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw new StartError(
      `cannot read ${path} (${(error as Error).message}): start the agent as the owner of its data folder`,
    );
  }
}
