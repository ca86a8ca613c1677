// `node-agent init`: creates the data folder and checks the cluster key, as the agent does on first start. Idempotent.
import { access } from 'node:fs/promises';
import { join } from 'node:path';
import { nothingSaved } from '../../election/replica.ts';
import type { Config } from '../config.ts';
import { readClusterKey } from '../identity/cluster-key.ts';
import { loadIdentity } from '../identity/identity.ts';
import { StartError } from '../start-error.ts';
import { ensureDataFolder, openLogIn } from '../storage/data-folder.ts';
import { writeDurably } from '../storage/durable-file.ts';

const markerName = 'found-at-next-start';

/** Returns the path of the marker file that `init --found` writes, or undefined if the file does not exist. */
export async function foundingMarker(dataDir: string): Promise<string | undefined> {
  const path = join(dataDir, markerName);
  return access(path).then(
    () => path,
    () => undefined,
  );
}

/**
 * Prepares the data folder. If `found` is true, the agent creates a new cluster when it next starts, unless a peer is already in a cluster.
 * Returns the text to print.
 */
export async function init({ values }: Config, found: boolean): Promise<string> {
  const { dataDir, name } = values;
  await readClusterKey(values.clusterKey);
  await ensureDataFolder(dataDir);
  const { id } = await loadIdentity(dataDir);
  const log = await openLogIn(dataDir);
  const saved = await log.load();
  await log.close();
  if (saved !== nothingSaved && saved.clusterId !== '') {
    if (found)
      throw new StartError(
        `this machine already belongs to cluster ${saved.clusterId} and cannot create another cluster`,
      );
    return `${name} (${id}) already belongs to cluster ${saved.clusterId}; nothing to do`;
  }
  if (!found) return `${dataDir} is ready for ${name} (${id}). Start the agent with "node-agent start"`;
  await writeDurably(join(dataDir, markerName), '');
  return `${dataDir} is ready for ${name} (${id}). The machine will create a new cluster, unless a peer already belongs to one. Start the agent with "node-agent start"`;
}
