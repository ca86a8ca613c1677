// Reads the log of a node that is down. Opens a copy of the log, so that the original does not change.
import { cpSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openLogStore } from '../../../src/election/log-store.ts';
import type { DiskLog } from './history.ts';

/**
 * @param dataDir path at which this computer can access the node's data folder
 * @throws LogStoreError if the agent could not open the log either
 */
export async function inspectLog(node: string, dataDir: string): Promise<DiskLog> {
  const folder = mkdtempSync(join(tmpdir(), 'clusteros-log-copy-'));
  try {
    const log = join(folder, 'log');
    for (const name of ['log', 'log.begun'])
      if (existsSync(join(dataDir, name)))
        cpSync(join(dataDir, name), join(folder, name), { recursive: true });
    const store = await openLogStore(log);
    try {
      return { node, saved: await store.load() };
    } finally {
      await store.close();
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
}
