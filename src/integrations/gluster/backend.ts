// The replicated home folders, as the homes controller sees them. With facts.ts, this is all that other folders import.
import type { Host } from '../../host/host.ts';
import { pgrep } from '../../host/pgrep.ts';
import { storageMembers, storageReport } from '../../model/home.ts';
import type { Mountable } from '../../model/tasks.ts';
import type { ClusterView, ViewNode } from '../../model/view.ts';
import type { Context } from '../../reconcile/definition.ts';
import { fenceIn } from '../../reconcile/fencing.ts';
import { Waiting } from '../../reconcile/reconciler.ts';
import { ensureCertificate, restoreCertificate } from './certificate.ts';
import { mountOptions } from './consistency.ts';
import { Coordinator } from './coordinator.ts';
import { copiesGroup } from './copies.ts';
import { storageFacts } from './facts.ts';
import { glusterPortTimeoutMs, glusterTimeoutMs } from './limits.ts';
import { certificateKey, clientPattern, files, glusterdPort, volumeName } from './names.ts';
import { endStorage } from './owner.ts';
import { decideHome, homeDisruptions, homeWork, removalDisruption } from './placement.ts';
import { capabilities, storageGroup } from './storage-role.ts';

/**
 * Returns the addresses from which to fetch the volume, in order. The client waits for each in turn, and a machine that is off never
 * refuses the connection, so the members that respond come first.
 * @throws Waiting while no member stores the home folders
 */
async function serversFor(host: Host, view: ClusterView, isUp: boolean): Promise<readonly string[]> {
  const members = storageMembers(view);
  // Mounted folders stay available while the volume changes.
  if (members.length === 0 || (!isUp && !members.some(each => storageReport(each)?.state === 'ready')))
    throw new Waiting('mount', 'waiting for a member that stores the home folders');
  const isOwn = ({ id }: ViewNode) => id === view.self.id;
  const ips = members.toSorted((a, b) => Number(isOwn(b)) - Number(isOwn(a))).map(({ ip }) => ip);
  if (isUp) return ips;
  const accepting = await Promise.all(ips.map(ip => host.accepts(ip, glusterdPort, glusterPortTimeoutMs)));
  if (!accepting.includes(true))
    throw new Waiting('mount', 'waiting for a member that stores the home folders');
  return [...ips.filter((_, at) => accepting[at]), ...ips.filter((_, at) => !accepting[at])];
}

/** Returns what to mount at /cluster, and installs the member's certificate. @throws Waiting, ServiceError */
export async function prepareMount(host: Host, view: ClusterView, isUp: boolean): Promise<Mountable> {
  const [first, ...others] = await serversFor(host, view, isUp);
  await ensureCertificate(host, view);
  const more = others.length === 0 ? [] : [`backup-volfile-servers=${others.join(':')}`];
  return {
    what: `${first}:/${volumeName}`,
    type: storageFacts.fileSystem,
    options: [...mountOptions, ...more],
  };
}

export const isClient = (host: Host, pid: number) => host.isRunning(pid, 'glusterfs');

/** The PID of the client that serves /cluster; undefined if there is none. @throws ServiceError */
export async function clientPid(host: Host): Promise<number | undefined> {
  return (await pgrep(host, '--uid', '0', '--newest', '--full', clientPattern))[0];
}

export function replicatedStorage({
  dataDir,
  retry,
  catchUp,
}: Pick<Context, 'dataDir' | 'retry' | 'catchUp'>) {
  const fence = fenceIn(`${dataDir}/fencing-home.json`);
  const coordinator = new Coordinator(fence, catchUp);
  const copies = copiesGroup();
  return {
    roleGroups: [storageGroup(retry, fence, coordinator), coordinator, copies],
    /** The paths on which programs of this member get I/O errors. */
    suspects: copies.suspects,
    boundSecrets: [certificateKey.name],
    capabilities,
    decide: decideHome,
    workLeft: homeWork,
    disruptions: homeDisruptions,
    removalDisruption,
    /** Runs `work`, which must end within `changeTimeoutS`, on the coordinator. @throws Waiting */
    change: <T>(host: Host, view: ClusterView, work: () => Promise<T>) =>
      coordinator.change(host, view, work),
    async withdraw(host: Host) {
      await endStorage(host);
      await restoreCertificate(host);
    },
  };
}
export type ReplicatedStorage = ReturnType<typeof replicatedStorage>;

/** Whether the machine serves volumes of its own. The certificate that the members use would cut their clients off. */
export const hasOwnStorage = async (host: Host) =>
  (await host.listFolder(`${files.state}/vols`)).length > 0 &&
  (await host.listFolder(files.private)).length === 0;

export const changeTimeoutS = glusterTimeoutMs / 1000;

export { unhealedPaths } from './copies.ts';
export { checkDisk, moveStatus, startMove } from './disk.ts';
export { couldBeCloser, homeDisruptions, isCoordinator } from './placement.ts';
export { usageOn } from './space.ts';
