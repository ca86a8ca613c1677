// A disk that simulates a power cut after a given number of changes. Data that was not synced is lost, and all later changes fail.
import { existsSync, truncateSync } from 'node:fs';
import { type Disk, realDisk } from '../../../../src/agent/replication/disk.ts';

export class PowerCut extends Error {
  override readonly name = 'PowerCut';
}

/** @param changesMax number of changes before the power cut */
export function stoppingDisk(changesMax: number): Disk {
  const unsynced = new Set<string>();
  let changes = 0;
  let stopped = false;
  const change = <T>(make: () => Promise<T>): Promise<T> => {
    if (!stopped && changes >= changesMax) {
      stopped = true;
      for (const path of unsynced) if (existsSync(path)) truncateSync(path);
    }
    if (stopped) throw new PowerCut('the power was cut');
    changes += 1;
    return make();
  };
  return {
    ...realDisk,
    makeFolder: async path => change(() => realDisk.makeFolder(path)),
    write: async (path, content, mode) => {
      unsynced.add(path);
      await change(() => realDisk.write(path, content, mode));
    },
    sync: async paths => {
      await change(() => realDisk.sync(paths));
      for (const path of paths) unsynced.delete(path);
    },
    rename: async (from, to) =>
      change(async () => {
        await realDisk.rename(from, to);
        for (const path of unsynced)
          if (path.startsWith(`${from}/`)) unsynced.add(to + path.slice(from.length));
      }),
    remove: async path => change(() => realDisk.remove(path)),
  };
}
