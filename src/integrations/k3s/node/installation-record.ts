// Records the cluster, the role and the settings with which k3s was last started on this machine. A k3s installation without this record
// was set up outside ClusterOS, so the agent never changes it.
import { z } from 'zod';
import { textOf } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import { ServiceError } from '../../../model/service-error.ts';
import { parseStored } from '../../../model/stored.ts';
import type { ClusterView } from '../../../model/view.ts';
import { files, folders } from '../names.ts';

export const installationShape = z.object({
  /** ID of the ClusterOS cluster. */
  clusterId: z.string(),
  kind: z.enum(['server', 'agent']),
  /** Token of the role assignment under which this node was admitted. */
  token: z.int(),
  /** Identifies the settings that k3s last started with (agent: `restartSettingsOf`, server: `startedWithOf`); empty before the first start. */
  startedWith: z.string(),
  /** ID of the last recovery operation that this server completed. */
  recovered: z.int().optional(),
});
export type Installation = z.infer<typeof installationShape>;

/** @throws ServiceError if the file is damaged, or has an unknown format */
export async function readInstallation(host: Host, file: string): Promise<Installation | undefined> {
  const text = await textOf(host, file);
  if (text === undefined) return undefined;
  return parseStored(installationShape, text, file, newProblem('mark-damaged', { file }));
}

export async function writeInstallation(host: Host, file: string, installation: Installation): Promise<void> {
  await host.writeFile(file, `${JSON.stringify(installation)}\n`, { mode: 0o600 });
}

/** Signs that k3s has run on this machine, whether or not ClusterOS set it up. */
export interface Traces {
  /** An etcd datastore exists. */
  readonly isMember: boolean;
  /**
   * This server was removed from etcd. At its next start, k3s would move the datastore aside, and then join or create a cluster according
   * to its settings.
   */
  readonly isRemoved: boolean;
  /** A server has accepted this machine's kubelet. */
  readonly isNode: boolean;
}

export async function tracesOf(host: Host): Promise<Traces> {
  return {
    isMember: (await host.listFolder(folders.members)).length > 0,
    isRemoved: (await host.readFile(files.tombstone)) !== undefined,
    isNode: (await host.readFile(files.kubeletCertificate)) !== undefined,
  };
}

/** True when this machine has a k3s installation that does not belong to this cluster. */
export function isForeign(
  { isMember, isNode }: Pick<Traces, 'isMember' | 'isNode'>,
  installation: Installation | undefined,
  view: Pick<ClusterView, 'clusterId' | 'formerClusters'>,
): boolean {
  return (isMember || isNode) && !isOf(view, installation);
}

/**
 * True if the record belongs to this cluster, under its current ID or a former one. Recovering the ClusterOS cluster changes its ID, but
 * the Kubernetes cluster stays the same.
 */
export function isOf(
  { clusterId, formerClusters }: Pick<ClusterView, 'clusterId' | 'formerClusters'>,
  installation: Installation | undefined,
): installation is Installation {
  return installation !== undefined && [clusterId, ...formerClusters].includes(installation.clusterId);
}

export function foreignK3s(): ServiceError {
  return new ServiceError(newProblem('foreign-k3s'), { isPermanent: true });
}
