// Chooses the next step for one copy of the shared folders, from the log and from what the kernel shows. Pure.
import { type DeviceState, isInSync } from '../../integrations/drbd/drbd.ts';
import type { Volume } from '../../model/state/storage.ts';

export interface CopyFacts {
  readonly role: 'server' | 'standby';
  readonly volume: Pick<Volume, 'isNew' | 'isStandbyCurrent'>;
  /** Undefined if the copy is not attached. */
  readonly device: DeviceState | undefined;
  /** Whether the device was last connected to the copy that the log names, at its present address. */
  readonly hasRightPeer: boolean;
  /** Whether the log names another copy, and its address is known. */
  readonly hasPeer: boolean;
  readonly isServing: boolean;
  readonly wantsHandover: boolean;
}

export type CopyStep =
  | 'attach'
  | 'connect'
  | 'disconnect'
  /** Closes a device that the log does not allow to be primary, or that has lost its disk. */
  | 'close'
  /** Confirms in the log that both copies are current, and then becomes primary. */
  | 'promote'
  /** Records that only this copy is current, and then becomes primary. */
  | 'promote-alone'
  /** Records that only this copy is current, and then confirms the writes that were held back. */
  | 'resume-alone'
  | 'record-current'
  | 'record-stale'
  | 'record-formatted'
  | 'serve'
  | 'hand-over'
  /** The log names this copy as the server, but DRBD knows that it lacks writes. The standby takes over if it can. */
  | 'refuse';

/** Returns undefined if nothing is left to do. */
export function nextCopyStep(facts: CopyFacts): CopyStep | undefined {
  const { role, device, hasRightPeer, hasPeer } = facts;
  if (!device) return 'attach';
  if (device.isPrimary ? role === 'standby' : device.disk === 'Diskless') return 'close';
  const isLinked = device.connection !== 'StandAlone';
  if (isLinked && !hasRightPeer) return 'disconnect';
  const step = role === 'server' ? serverStep(facts, device) : undefined;
  // The server connects only as primary, because DRBD never overwrites a primary.
  return step ?? (hasPeer && !isLinked ? 'connect' : undefined);
}

function serverStep(
  { volume, isServing, wantsHandover }: CopyFacts,
  device: DeviceState,
): CopyStep | undefined {
  if (device.disk !== 'UpToDate' && !(volume.isNew && device.disk === 'Inconsistent')) return 'refuse';
  if (!device.isPrimary) return isInSync(device) ? 'promote' : 'promote-alone';
  if (device.isSuspended) return 'resume-alone';
  if (volume.isNew) return 'record-formatted';
  if (isInSync(device) !== volume.isStandbyCurrent)
    return isInSync(device) ? 'record-current' : 'record-stale';
  if (wantsHandover && volume.isStandbyCurrent) return 'hand-over';
  return isServing ? undefined : 'serve';
}
