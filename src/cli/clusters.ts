// Reads and writes ~/.config/clusterctl/clusters.json, which lists the clusters that this computer can administer over the tailnet. Cluster
// machines normally do not have this file. Without it, clusterctl uses the local agent's socket.
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { usageError } from './exit.ts';
import type { Shell } from './shell.ts';

export interface Clusters {
  /** The cluster that clusterctl uses by default; if unset, clusterctl uses the local agent. */
  readonly current?: string | undefined;
  /** Member addresses, keyed by cluster name. clusterctl uses the first member that responds. */
  readonly clusters: Readonly<Record<string, readonly string[]>>;
}

function fileOf({ env }: Pick<Shell, 'env'>): string {
  const folder = env.XDG_CONFIG_HOME || join(env.HOME || homedir(), '.config');
  return join(folder, 'clusterctl/clusters.json');
}

/** @throws CliError (usage) if the file is invalid */
export function readClusters(shell: Pick<Shell, 'env'>): Clusters {
  const file = fileOf(shell);
  if (!existsSync(file)) return { clusters: {} };
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as Clusters;
  } catch {
    throw usageError(`cannot parse ${file}`, `delete it, and run "clusterctl cluster add" again`);
  }
}

export function writeClusters(shell: Pick<Shell, 'env'>, clusters: Clusters): void {
  const file = fileOf(shell);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(`${file}.new`, `${JSON.stringify(clusters, null, 2)}\n`);
  renameSync(`${file}.new`, file);
}

/** Returns the endpoint of a saved cluster. @throws CliError (usage) if the cluster is unknown */
export function endpointOf({ clusters }: Clusters, name: string): string {
  const members = Object.hasOwn(clusters, name) ? clusters[name] : undefined;
  if (members) return `tcp:${members.join(',')}`;
  const known = Object.keys(clusters).join(', ');
  const fix = `run "clusterctl cluster add ${name} MACHINE", where MACHINE is the Tailscale name of any machine`;
  throw usageError(`unknown cluster "${name}"`, known === '' ? fix : `use one of ${known}, or ${fix}`);
}
