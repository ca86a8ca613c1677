// Chooses the next step for one copy of the shared folders, from the log and from what the kernel shows. Pure.
import { type DeviceState, hasLostDisk, isInSync, isPeerCurrent } from '../../integrations/drbd/drbd.ts';
import { isBeingRepaired, type Volume } from '../../model/state/storage.ts';

export interface CopyFacts {
  readonly role: 'server' | 'standby';
  readonly volume: Pick<Volume, 'isNew' | 'isStandbyCurrent' | 'repair'>;
  /** Undefined if the copy is not attached. */
  readonly device: DeviceState | undefined;
  /**
   * `old`: the disk has the stamp that the log has, but from before it was attached. `wrong`: it has only earlier ones, so it is a clone, or
   * was restored. `unknown`: it has a later one or none, so it may be the log that was restored.
   */
  readonly stamp: 'fresh' | 'old' | 'wrong' | 'unknown';
  /** Whether the device was last connected to the copy that the log names, at its present address, and has not begun to leave it. */
  readonly hasRightPeer: boolean;
  /** Whether the log names another copy, and its address is known. */
  readonly hasPeer: boolean;
  readonly isExporting: boolean;
  /** Whether XFS has shut the mounted volume down. */
  readonly hasShutDown: boolean;
  /** Whether the standby has stayed attached since it was in sync, or has writes that the server's disk has missed. */
  readonly isStandbyProven: boolean;
  // These two decide only when something happens. The log decides whether it may.
  readonly wantsHandover: boolean;
  readonly hasServerFailed: boolean;
}

export type CopyStep =
  | 'attach'
  /** Leaves a new mark on the disk, and records it. */
  | 'stamp'
  /** Makes DRBD forget what it knows about a standby, which then gets a full resync. */
  | 'reset'
  /** Takes a standby out of use, and leaves its files to a person. */
  | 'keep'
  | 'connect'
  | 'disconnect'
  /** Closes a device that the log does not allow to be primary. */
  | 'step-down'
  /** Records that the standby is stale, and then closes it. A disk that has failed cannot note that it has missed writes. */
  | 'close-failed'
  /** Confirms in the log that both copies are current, and then becomes primary. */
  | 'promote'
  /** Records that only this copy is current, and then becomes primary. */
  | 'promote-alone'
  /** Records that only this copy is current, and then confirms the writes that were held back. */
  | 'resume-alone'
  /** Records that only this copy is current, and then disconnects without holding writes back. */
  | 'go-alone'
  | 'record-current'
  | 'record-stale'
  | 'record-formatted'
  | 'serve'
  /** Stops serving a volume that has shut down, so that it is mounted again. */
  | 'unmount'
  | 'repair'
  | 'hand-over'
  /** The standby records that it is the server now, and that the other copy is stale. */
  | 'take-over'
  /** The server records the same, because its own copy may lack writes. */
  | 'resign'
  /** This copy lacks writes, and the other one may too. */
  | 'refuse';

/** These steps need no `disconnect` before them. */
const disconnecting: readonly (CopyStep | undefined)[] = ['step-down', 'close-failed', 'resign', 'go-alone'];

/** Returns undefined if nothing is left to do. */
export function nextCopyStep(facts: CopyFacts): CopyStep | undefined {
  const { role, device, hasRightPeer, hasPeer } = facts;
  if (!device) return 'attach';
  const step = role === 'server' ? serverStep(facts, device) : standbyStep(facts, device);
  if (disconnecting.includes(step)) return step;
  if (isLinked(device) && !hasRightPeer) return 'disconnect';
  // The server connects only as primary, because DRBD never overwrites a primary.
  return step ?? (hasPeer && !isLinked(device) ? 'connect' : undefined);
}

const isLinked = ({ connection }: DeviceState) => connection !== 'StandAlone';

function standbyStep(
  { volume, stamp, hasServerFailed }: CopyFacts,
  device: DeviceState,
): CopyStep | undefined {
  if (device.isPrimary) return 'step-down';
  if (hasLostDisk(device)) return 'close-failed';
  if (stamp === 'old') return 'stamp';
  const mayBeNewer = stamp === 'unknown' && device.disk !== 'Inconsistent';
  if (stamp !== 'fresh') return mayBeNewer ? 'keep' : 'reset';
  return hasServerFailed && volume.isStandbyCurrent && device.disk === 'UpToDate' ? 'take-over' : undefined;
}

function serverStep(facts: CopyFacts, device: DeviceState): CopyStep | undefined {
  const { volume, stamp } = facts;
  const isWhole = device.disk === 'UpToDate' || (volume.isNew && device.disk === 'Inconsistent');
  if (!isWhole || stamp === 'wrong' || stamp === 'unknown') {
    if (volume.isStandbyCurrent) return 'resign';
    // The resync has ended just before the disk has failed.
    return device.isPrimary && hasLostDisk(device) && isPeerCurrent(device) ? 'record-current' : 'refuse';
  }
  // After a reboot, the disk may be one that had failed, or a snapshot.
  if (stamp === 'old') return facts.isStandbyProven ? 'resign' : 'stamp';
  if (device.isPrimary) return primaryStep(facts, device);
  if (isInSync(device) && volume.isStandbyCurrent) return 'promote';
  // A handshake between two secondaries could start a resync in either direction.
  return isLinked(device) ? 'disconnect' : 'promote-alone';
}

function primaryStep(
  { volume, hasRightPeer, isExporting, hasShutDown, wantsHandover }: CopyFacts,
  device: DeviceState,
): CopyStep | undefined {
  if (device.isSuspended) return 'resume-alone';
  if (isLinked(device) && !hasRightPeer) return 'go-alone';
  if (volume.isNew) return 'record-formatted';
  if (hasShutDown) return 'unmount';
  if (isBeingRepaired(volume)) return 'repair';
  // Only a new connection overwrites the blocks that a comparison has found to differ.
  if (isInSync(device) && !volume.isStandbyCurrent)
    return device.outOfSyncKib > 0 ? 'go-alone' : 'record-current';
  if (!isInSync(device) && volume.isStandbyCurrent) return 'record-stale';
  if (wantsHandover && volume.isStandbyCurrent) return 'hand-over';
  return isExporting ? undefined : 'serve';
}
