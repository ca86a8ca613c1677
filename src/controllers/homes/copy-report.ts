// Turns what a member has observed about its copies of the shared folders into its report. Pure.

import { type DeviceState, isInSync } from '../../integrations/drbd/drbd.ts';
import { isHere, isShuttingDown } from '../../model/drains.ts';
import { copyRole, serverRole, service, storageReport } from '../../model/home.ts';
import {
  canStandbyServe,
  capacityGib,
  isStandbyExcused,
  memberAt,
  placeOn,
  whyNoCopy,
} from '../../model/placement.ts';
import type { Problem } from '../../model/problems/catalogue.ts';
import { newProblem, sentenceOf } from '../../model/problems/catalogue.ts';
import type { ServiceReport } from '../../model/report.ts';
import type { ServiceError } from '../../model/service-error.ts';
import { isSamePlace } from '../../model/state/storage.ts';
import type { CopyStatus } from '../../model/statuses.ts';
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

export interface VolumeUse {
  readonly usedGib: number;
  /** The size that the volume should have. */
  readonly wantedGib: number;
}

export interface CopyObservation {
  readonly replicas: readonly ReplicaState[];
  readonly offer: CopyStatus;
  readonly softwareObstacle: Problem | undefined;
  /** Whether this member's standby has kept failing, so that another member should get the copy. */
  readonly isDiskBroken: boolean;
  /** These two count only on the server. */
  readonly versions: CopyStatus['versions'];
  readonly heldBecause: string | undefined;
  /** Set only while this member exports the volume. */
  readonly use: VolumeUse | undefined;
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
    const problem = softwareObstacle
      ? newProblem('copy-obstructed', { obstacle: sentenceOf(softwareObstacle), cause: error.message })
      : error.problem;
    return { ...report, state, problems: [problem] };
  }
  if (server) {
    const kib = Math.max(status.differingKib ?? 0, status.versions?.kib ?? 0);
    const problems = [
      kib > 0 ? newProblem('copies-differ', { kib }) : undefined,
      standbyProblem(view, server, observed.heldBecause),
    ].filter(each => each !== undefined);
    if (problems.length > 0) return { ...report, problems };
    return {
      ...report,
      detail: `serves ${server.volume.sizeGib} GiB, which can grow to ${capacityGib(view)} GiB`,
    };
  }
  if (replicas.length === 0)
    return { ...report, state: 'absent', detail: status.obstacle ? sentenceOf(status.obstacle) : '' };
  return {
    ...report,
    detail: view.storage.volume?.isStandbyCurrent ? 'has the second copy' : 'is catching up',
  };
}

function statusOf(view: ClusterView, observed: CopyObservation): CopyStatus {
  const { replicas, offer, use, versions } = observed;
  const server = replicas.find(({ isServer }) => isServer);
  const obstacle = obstacleOf(view, observed);
  return {
    ...offer,
    ...Object.assign({}, ...replicas.map(findingsOf)),
    ...(obstacle !== undefined && { obstacle }),
    workingCopies: replicas.filter(isWorking).map(({ copy }) => copy.id),
    ...(server && versions && { versions }),
    ...(server && use && { servedCopy: server.copy.id, ...use }),
  };
}

const firstErrorOf = (replicas: readonly ReplicaState[]) => replicas.find(({ error }) => error)?.error;

const lacksRoom = ({ error }: ReplicaState) => error?.reason === 'copy-no-room';

function isWorking(replica: ReplicaState): boolean {
  const hasAllData = replica.isServer || replica.volume.isStandbyCurrent;
  // The kernel keeps a deleted file until its device is closed, so the server can still serve and hand over.
  const servesDeletedFile =
    replica.isServer && replica.device !== undefined && replica.error?.reason === 'copy-deleted';
  return !replica.error || (hasAllData && lacksRoom(replica)) || servesDeletedFile;
}

/** Why the standby should move to another member, judging by how it has fared here. */
function obstacleOf(view: ClusterView, { replicas, isDiskBroken }: CopyObservation): Problem | undefined {
  // A full system disk is no obstacle for a disk that was added since.
  const place = placeOn(view, view.self.id);
  const isStuck = replicas.some(each => !each.isServer && lacksRoom(each) && isSamePlace(each.copy, place));
  if (isStuck) return firstErrorOf(replicas)?.problem;
  return isDiskBroken ? newProblem('disk-keeps-failing') : undefined;
}

/** What only the kernel of this member knows about a copy. */
function findingsOf({ copy, isServer, device, wasInSync }: ReplicaState): CopyStatus {
  if (device?.disk !== 'UpToDate') return {};
  const { syncedPercent, outOfSyncKib } = device;
  if (!isServer) return outOfSyncKib > 0 || wasInSync ? { provenCopy: copy.id } : {};
  return {
    ...(syncedPercent !== undefined && { syncedPercent }),
    ...(isInSync(device) && outOfSyncKib > 0 && { differingKib: outOfSyncKib }),
  };
}

/** Warns while the files have only one current copy, unless the cluster has only one machine that stays. */
function standbyProblem(
  view: ClusterView,
  { volume, device }: ReplicaState,
  heldBecause: string | undefined,
): Problem | undefined {
  const standby = memberAt(view, volume.standby);
  if (!standby) return missingStandby(view);
  const member = standby.name;
  if (volume.isStandbyHeld) return newProblem('standby-held', { server: view.self.name, member });
  if (volume.isStandbyCurrent) {
    // The log soon records that the copy of an absent standby is stale. An agent that has just started has no report yet.
    const isKnown = isHere(standby) && storageReport(standby) !== undefined;
    if (!isKnown || canStandbyServe(view)) return undefined;
    return newProblem('home-no-failover', {
      server: view.self.name,
      member,
      why: whyNoCopy(view, standby) ?? 'has a problem with its copy',
    });
  }
  if (!isHere(standby)) return newProblem('one-copy', { member, why: 'is offline' });
  if (heldBecause && device?.connection === 'StandAlone')
    return newProblem('standby-differs', { member, why: heldBecause });
  if (device?.syncedPercent !== undefined)
    return newProblem('copy-syncing', { member, percent: device.syncedPercent });
  if (isStandbyExcused(view))
    return newProblem('one-copy', {
      member,
      why: isShuttingDown(standby) ? 'is shutting down' : 'is drained',
    });
  return newProblem('copy-connecting', { member });
}

/** A single machine is not unhealthy for having one copy. */
function missingStandby(view: ClusterView): Problem | undefined {
  const [first, ...others] = view.nodes.filter(each => each.id !== view.self.id && !isLaptop(each));
  if (!first) return undefined;
  const whyNot = (node: ViewNode) => whyNoCopy(view, node) ?? 'is about to get one';
  const why = [whyNot(first), ...others.map(each => `${each.name} ${whyNot(each)}`)].join('; ');
  return newProblem('one-copy', { member: first.name, why });
}
