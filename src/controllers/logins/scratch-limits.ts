// Keeps one user from filling the scratch volume. Each user's folder is a subvolume with a limit (btrfs-quota(8)).
import { textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import type { Space } from '../../host/space.ts';
import { runUnconfined } from '../../host/systemd.ts';
import { problemText } from '../../model/problems/catalogue.ts';
import { jobScratchShare, scratchFolder } from '../../model/scratch.ts';
import { sizeText } from '../../model/text.ts';

/** btrfs keeps the rest for its own records. */
const usableShare = 0.9;
/** A user may have this part of what the others leave, so there is always room for the next one. */
const userShare = 3 / 4;
/** Limits change in steps of this part of the volume, because each change starts a program. */
const stepShare = 1 / 32;
/** A user can create subvolumes without end. */
const changesPerPassMax = 64;
const topSubvolume = 5;

export interface Subvolume {
  readonly id: number;
  readonly usedBytes: number;
  /** 0 if it has none. */
  readonly limitBytes: number;
  /** Set if btrfs has counted below zero. It then refuses every write, and `usedBytes` is 0. */
  readonly isMiscounted?: true;
}

export type Volume = Pick<Space, 'bytes' | 'roomBytes'>;

/** Returns the limit that a user should have. Pure. */
export function limitFor(
  own: Subvolume,
  all: readonly Subvolume[],
  { bytes: volumeBytes, roomBytes }: Volume,
): number {
  // The sum counts a snapshot's data again. The difference counts what the user has written since the last commit.
  const othersBytes = Math.min(
    all.reduce((sum, each) => sum + (each === own ? 0 : each.usedBytes), 0),
    Math.max(0, volumeBytes - roomBytes - own.usedBytes),
  );
  const stepBytes = Math.floor(stepShare * volumeBytes);
  return (
    stepBytes * Math.max(1, Math.round((userShare * (usableShare * volumeBytes - othersBytes)) / stepBytes))
  );
}

/** Caches and old data give way until this share of the volume is free, and each user has this much below her limit. */
const aim = { freeShare: 0.2, headroomShare: 0.05 };

/** Returns how much room is needed. Nothing goes for a user who has all that SLURM offers to a job. Pure. */
export function neededBytes(all: readonly Subvolume[], volume: Volume): number {
  const { bytes, roomBytes } = volume;
  const forUsers = all
    .filter(
      ({ id, usedBytes }) => id !== topSubvolume && usedBytes > 0 && usedBytes < jobScratchShare * bytes,
    )
    .map(own => {
      const wantedBytes = Math.min(own.usedBytes + aim.headroomShare * bytes, jobScratchShare * bytes);
      return (wantedBytes - limitFor(own, all, volume)) / userShare;
    });
  return Math.round(Math.max(0, aim.freeShare * bytes - roomBytes, ...forUsers));
}

/** btrfs refuses a write a little before the limit, because it counts what the write may need at worst. */
export const isAtLimit = ({ usedBytes, limitBytes }: Subvolume) =>
  limitBytes > 0 && usedBytes >= 0.95 * limitBytes;

/**
 * Reads the figures that btrfs has last committed, at most 30 s ago, without starting a program. Empty while quotas are off.
 * @param loop the device of the volume
 */
export async function subvolumesOn(host: Host, loop: string): Promise<readonly Subvolume[]> {
  for (const uuid of await host.listFolder('/sys/fs/btrfs')) {
    if (!(await host.listFolder(`/sys/fs/btrfs/${uuid}/devices`)).includes(loop)) continue;
    const folder = `/sys/fs/btrfs/${uuid}/qgroups`;
    const ids = (await host.listFolder(folder))
      .filter(name => /^0_\d+$/.test(name))
      .map(name => Number(name.slice(2)));
    const all: Subvolume[] = [];
    // Users' folders are usually older than what they have created in them.
    for (const id of ids.sort((a, b) => a - b).slice(0, 1024)) {
      const read = async (name: string) => Number(await textOrEmpty(host, `${folder}/0_${id}/${name}`));
      const usedBytes = await read('referenced');
      const limitBytes = await read('max_referenced');
      // The kernel prints a negative number as an unsigned one.
      const isNegative = usedBytes >= 2 ** 63;
      all.push(
        isNegative ? { id, usedBytes: 0, limitBytes, isMiscounted: true } : { id, usedBytes, limitBytes },
      );
    }
    return all;
  }
  return [];
}

/** Starts a count in the background, unless one is running. @throws ServiceError */
async function countAgain(host: Host): Promise<void> {
  const { stdout } = await host.run('btrfs', ['quota', 'rescan', '--status', scratchFolder], {
    timeoutMs: commandTimeoutMs,
  });
  if (!stdout.includes('running')) await runUnconfined(host, ['btrfs', 'quota', 'rescan', scratchFolder]);
}

/** Sets the limits. Resolves with who has taken the space if somebody has run out of it; otherwise with nothing. @throws ServiceError */
export async function keepLimitsOn(host: Host, loop: string, volume: Volume): Promise<string | undefined> {
  if ((await subvolumesOn(host, loop)).length === 0) {
    await runUnconfined(host, ['btrfs', 'quota', 'enable', scratchFolder]);
    // Otherwise, the kernel would cache everything twice. It refuses on some file systems, which only costs memory.
    await runUnconfined(host, ['losetup', '--direct-io=on', `/dev/${loop}`]).catch(() => {});
  }
  const all = await subvolumesOn(host, loop);
  if (all.some(each => each.isMiscounted)) await countAgain(host);
  const names = new Map<number, string>();
  for (const name of await host.listFolder(scratchFolder)) {
    const args = ['inspect-internal', 'rootid', `${scratchFolder}/${name}`];
    names.set(Number((await host.run('btrfs', args, { timeoutMs: commandTimeoutMs })).stdout), name);
  }
  const wanted = all
    .filter(({ id }) => id !== topSubvolume)
    // A subvolume that a user has created would not count towards her limit.
    .map(each => ({ ...each, wantedBytes: names.has(each.id) ? limitFor(each, all, volume) : 1 }));
  const due = wanted
    .filter(each => each.limitBytes !== each.wantedBytes)
    .sort((a, b) => b.wantedBytes - a.wantedBytes);
  for (const { id, wantedBytes } of due.slice(0, changesPerPassMax))
    await runUnconfined(host, ['btrfs', 'qgroup', 'limit', String(wantedBytes), `0/${id}`, scratchFolder]);
  const isShort =
    isNearlyFull(volume) ||
    wanted.some(each => names.has(each.id) && isAtLimit({ ...each, limitBytes: each.wantedBytes }));
  const [largest] = wanted.filter(({ id }) => names.has(id)).sort((a, b) => b.usedBytes - a.usedBytes);
  if (!isShort || !largest) return undefined;
  const namedBytes = wanted.reduce((sum, { id, usedBytes }) => sum + (names.has(id) ? usedBytes : 0), 0);
  const restBytes = volume.bytes - volume.roomBytes - namedBytes;
  if (restBytes > largest.usedBytes && wanted.some(({ id }) => !names.has(id)))
    return problemText('scratch-subvolumes');
  return problemText('scratch-filled', {
    name: names.get(largest.id) ?? '',
    size: sizeText(largest.usedBytes),
  });
}

export const isNearlyFull = ({ bytes, roomBytes }: Volume) => roomBytes < 0.05 * bytes;
