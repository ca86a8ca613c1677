// Creates and checks the data folder, and opens the stores in it. Rejects a folder that is not writable or is in use by another agent.

import { existsSync } from 'node:fs';
import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type LogStore, openLogStore } from '../../election/log-store.ts';
import { keepNewFilesPrivate } from '../../host/child-process.ts';
import { openTableStore, type TableStore } from '../../membership/table-store.ts';
import { exitCode, StartError } from '../start-error.ts';
import { checkFormat, recordFormat } from './format.ts';

/** Creates the data folder (0700) if it is missing, and checks that it is writable. */
export async function ensureDataFolder(dataDir: string): Promise<void> {
  await checkFormat(dataDir);
  try {
    await makeFolders(dataDir);
    // Permission bits do not reveal a read-only mount, so try writing a file.
    await writeFile(join(dataDir, 'agent.pid.new'), '', { mode: 0o600 });
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    throw new StartError(
      `cannot write to data folder ${dataDir} (${code}): start the agent as root, or choose another folder with --data-dir`,
      ['EACCES', 'EPERM'].includes(code) ? exitCode.denied : exitCode.failed,
    );
  }
}

/** Creates a folder and its parents. Avoids recursive mkdir, which hangs under /proc in Node.js 26. */
async function makeFolders(path: string): Promise<void> {
  if (existsSync(path)) return;
  await makeFolders(dirname(path));
  await mkdir(path, { mode: 0o700 });
}

export interface Stores {
  readonly logStore: LogStore;
  readonly tableStore: TableStore;
}

/**
 * Opens the log and the member table. LevelDB locks the log, so a second agent cannot open it. The kernel releases the lock when the
 * process ends, even after a crash.
 * @param onTable called with a message if the member table was damaged
 */
export async function openStores(dataDir: string, onTable: (what: string) => void): Promise<Stores> {
  const logStore = await openLogIn(dataDir);
  const tableStore = await openTable(join(dataDir, 'members'), onTable);
  await writeFile(join(dataDir, 'agent.pid.new'), `${process.pid}\n`, { mode: 0o600 });
  await rename(join(dataDir, 'agent.pid.new'), join(dataDir, 'agent.pid'));
  return { logStore, tableStore };
}

/** Opens the log in a data folder. @throws StartError if another agent is using the log; LogStoreError as in `openLogStore` */
export async function openLogIn(dataDir: string): Promise<LogStore> {
  await checkFormat(dataDir);
  await recordFormat(dataDir);
  // LevelDB has no setting for the mode of its files, and creates new ones for as long as it is open.
  keepNewFilesPrivate();
  return openLogStore(join(dataDir, 'log')).catch(async error => {
    throw (await lockedBy(dataDir, error)) ?? error;
  });
}

/** Opens the member table in `folder`. Replaces a damaged table with a new one, because other members can send the records again. */
async function openTable(folder: string, onTable: (what: string) => void): Promise<TableStore> {
  const open = () =>
    openTableStore(folder, key =>
      onTable(`cannot read the record for ${key} in the membership table; other machines will send it again`),
    );
  try {
    return await open();
  } catch {
    const movedTo = `${folder}.damaged-${Date.now()}`;
    await rename(folder, movedTo);
    onTable(
      `the membership table was damaged and has been moved to ${movedTo}; other machines will send its records again`,
    );
    return open();
  }
}

async function lockedBy(dataDir: string, error: unknown): Promise<StartError | undefined> {
  if (!/lock .*(Resource temporarily unavailable|already held)/i.test(String(error))) return undefined;
  const pid = await readFile(join(dataDir, 'agent.pid'), 'utf8').then(
    text => ` (process ${text.trim()})`,
    () => '',
  );
  return new StartError(
    `data folder ${dataDir} is in use by another agent${pid}: stop that agent, or choose another folder with --data-dir`,
  );
}
