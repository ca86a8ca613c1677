// Turns what a member has observed about its copies of the shared folders into its report. Pure.

import { type DeviceState, isInSync } from '../../integrations/drbd/drbd.ts';
import { isHere } from '../../model/drains.ts';
import { copyRole, serverRole, service } from '../../model/home.ts';
import {
  capacityGib,
  isSamePlace,
  isStandbyExcused,
  memberAt,
  placeOn,
  whyNoCopy,
} from '../../model/placement.ts';
import type { RoleStatus, ServiceReport } from '../../model/report.ts';
import type { ServiceError } from '../../model/service-error.ts';
import { isLaptop } from '../../model/tags.ts';
import type { ClusterView, ViewNode } from '../../model/view.ts';
import { readyReport } from '../../reconcile/reconciler.ts';
import type { Replica } from './replica.ts';

export interface ReplicaState extends Pick<Replica, 'volume' | 'copy' | 'isServer'> {
  /** Undefined if the copy is not attached. */
  readonly device: DeviceState | undefined;
  /** Whether it has been in sync since it was attached. */
  readonly wasInSync: boolean;
  /** The last failure, unless a pass has succeeded since. */
  readonly error: ServiceError | undefined;
}

export interface CopyObservation {
  readonly replicas: readonly ReplicaState[];
  readonly offer: RoleStatus;
  readonly softwareObstacle: string | undefined;
  /** Whether this member's standby has kept failing, so that another member should get the copy. */
  readonly isDiskBroken: boolean;
  /** The size that the volume should have. Set only while this member exports it. */
  readonly wantedGib: number | undefined;
}

export function copyReport(view: ClusterView, observed: CopyObservation): ServiceReport {
  const { replicas, softwareObstacle } = observed;
  const server = replicas.find(({ isServer }) => isServer);
  const status = statusOf(view, observed);
  const report = { ...readyReport(service, server ? serverRole : copyRole), status };
  const error = firstErrorOf(replicas);
  if (error) {
    // A copy that cannot grow still works.
    const state = replicas.some(lacksRoom) ? 'ready' : 'failing';
    // With another DRBD, for one, the error itself says little.
    const cause = softwareObstacle ? `this machine ${softwareObstacle}; ` : '';
    return { ...report, state, reason: error.reason, detail: `${cause}${error.message}` };
  }
  if (server && status.differingKib) {
    const detail = `the copies of the shared folders differ in ${status.differingKib} KiB: run "clusterctl home verify"`;
    return { ...report, reason: 'copies-differ', detail };
  }
  if (server) return { ...report, ...serverText(view, server) };
  if (replicas.length === 0) return { ...report, state: 'absent', detail: status.obstacle ?? '' };
  return {
    ...report,
    detail: view.storage.volume?.isStandbyCurrent ? 'has the second copy' : 'is catching up',
  };
}

function statusOf(view: ClusterView, observed: CopyObservation): RoleStatus {
  const { replicas, offer, wantedGib } = observed;
  const server = replicas.find(({ isServer }) => isServer);
  const obstacle = obstacleOf(view, observed);
  return {
    ...offer,
    ...Object.assign({}, ...replicas.map(findingsOf)),
    ...(obstacle !== undefined && { obstacle }),
    workingCopies: replicas.filter(isWorking).map(({ copy }) => copy.id),
    ...(server && wantedGib !== undefined && { servedCopy: server.copy.id, wantedGib }),
  };
}

const firstErrorOf = (replicas: readonly ReplicaState[]) => replicas.find(({ error }) => error)?.error;

const lacksRoom = ({ error }: ReplicaState) => error?.reason === 'copy-no-room';

function isWorking(replica: ReplicaState): boolean {
  const hasAllData = replica.isServer || replica.volume.isStandbyCurrent;
  return !replica.error || (hasAllData && lacksRoom(replica));
}

/** Why the standby should move to another member, judging by how it has fared here. */
function obstacleOf(view: ClusterView, { replicas, isDiskBroken }: CopyObservation): string | undefined {
  // A full system disk is no obstacle for a disk that was added since.
  const place = placeOn(view, view.self.id);
  const isStuck = replicas.some(each => !each.isServer && lacksRoom(each) && isSamePlace(each.copy, place));
  if (isStuck) return firstErrorOf(replicas)?.message;
  return isDiskBroken ? 'has a disk that keeps failing: see "journalctl --dmesg"' : undefined;
}

/** What only the kernel of this member knows about a copy. */
function findingsOf({ copy, isServer, device, wasInSync }: ReplicaState): RoleStatus {
  if (device?.disk !== 'UpToDate') return {};
  const { comparedPercent, outOfSyncKib } = device;
  if (!isServer) return outOfSyncKib > 0 || wasInSync ? { provenCopy: copy.id } : {};
  return {
    ...(comparedPercent !== undefined && { comparedPercent }),
    ...(isInSync(device) && outOfSyncKib > 0 && { differingKib: outOfSyncKib }),
  };
}

/** Warns while the files have only one current copy, unless the cluster has only one machine that stays. */
function serverText(
  view: ClusterView,
  { volume, device }: ReplicaState,
): Pick<ServiceReport, 'reason' | 'detail'> {
  const standby = memberAt(view, volume.standby);
  const others = view.nodes.filter(each => each.id !== view.self.id && !isLaptop(each));
  const isAlone = !standby && others.length === 0;
  if (volume.isStandbyCurrent || isAlone)
    return { reason: '', detail: `serves ${volume.sizeGib} GiB, which can grow to ${capacityGib(view)} GiB` };
  const why = standby
    ? `${standby.name} ${standbyText(view, standby, device)}`
    : others.map(each => `${each.name} ${whyNoCopy(view, each) ?? 'is about to get one'}`).join('; ');
  return { reason: 'one-copy', detail: `the shared folders have only one current copy: ${why}` };
}

function standbyText(view: ClusterView, standby: ViewNode, device: DeviceState | undefined): string {
  if (!isHere(standby)) return 'is offline: start it, or remove it';
  if (device?.syncedPercent !== undefined) return `has copied ${device.syncedPercent} %`;
  return isStandbyExcused(view) ? 'is drained' : 'is not connected yet';
}
