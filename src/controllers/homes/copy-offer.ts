// Tells the leader whether this member could take a copy of the shared folders, and how large that could be.

import { isDeepStrictEqual } from 'node:util';
import { backupBytes } from '../../host/automatic-backup.ts';
import type { Host } from '../../host/host.ts';
import { isSolidState, mountDisk } from '../../integrations/drbd/disk.ts';
import { imageGibMax, spareGib } from '../../integrations/drbd/image.ts';
import { softwareObstacle, systemDiskObstacle } from '../../integrations/drbd/requirements.ts';
import { hasOwnExports } from '../../integrations/nfs/server.ts';
import { automaticFolder } from '../../model/backup.ts';
import { isIpv4 } from '../../model/home.ts';
import { memberAt, placeOn, statusOf } from '../../model/placement.ts';
import type { Problem } from '../../model/problems/catalogue.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import { problemFrom } from '../../model/service-error.ts';
import type { CopyStatus } from '../../model/statuses.ts';
import type { ClusterView } from '../../model/view.ts';
import { keptImages, type Replica, reusableImage } from './replica.ts';

/** Looking for the kernel modules starts a unit, so it is done only this often, or when the answer may have changed. */
const surveyIntervalMs = 600_000;
const nearlyFullShare = 0.9;

interface Survey {
  readonly atMs: number;
  /** What the answer depends on. */
  readonly inputs: readonly unknown[];
  readonly obstacle: Problem | undefined;
  readonly isSolidState: boolean | undefined;
  readonly backupGib: number;
}

export class CopyOffer {
  #survey: Survey | undefined;

  /** Why this machine's software cannot keep a copy, as of the last offer. It continues "this machine". */
  get softwareObstacle(): Problem | undefined {
    return this.#survey?.obstacle;
  }

  /** What the leader must know in order to place a copy here, or to let it grow. */
  async observe(host: Host, view: ClusterView, replicas: readonly Replica[]): Promise<CopyStatus> {
    const { disk } = placeOn(view, view.self.id);
    const sizeGib = (await replicas.at(-1)?.image.sizeGib()) ?? 0;
    const ofDisk = await diskObstacle(host, disk);
    const survey = await this.#recentSurvey(host, disk, view);
    const ofNetwork = isIpv4(view.self.ip) ? undefined : newProblem('no-ipv4');
    const obstacle = survey.obstacle ?? ofNetwork ?? ofDisk;
    if (obstacle) return { obstacle, sizeGib };
    const onDisk = replicas.find(({ copy }) => copy.disk === disk);
    const own = (await onDisk?.image.hasData()) ? onDisk?.image : await reusableImage(host, view, disk);
    const takenGib = (await own?.reservedGib()) ?? 0;
    const [kept] = await keptImages(host, view, disk);
    // The automatic backup gives way to a new copy and to files, but not to space that the volume only reserves in advance.
    const { usedGib = 0 } = statusOf(memberAt(view, view.storage.volume?.server));
    const needsAll = !own || usedGib >= nearlyFullShare * (view.storage.volume?.sizeGib ?? 0);
    const backupGib = disk === '' && needsAll ? survey.backupGib : 0;
    const freeGib = twoDigitsOf((await spareGib(host, disk)) + backupGib);
    return {
      disk,
      sizeGib,
      capacityGib: Math.min(imageGibMax, takenGib + freeGib),
      isSolidState: survey.isSolidState,
      ...(kept && { keptFolder: kept.folder }),
    };
  }

  async #recentSurvey(host: Host, disk: string, view: ClusterView): Promise<Survey> {
    const { nowMs } = view;
    const packagesVersion = await host.versionOf('/var/lib/dpkg/status');
    const inputs = [disk, packagesVersion, await hasOwnExports(host), await host.listFolder(automaticFolder)];
    const last = this.#survey;
    const isRecent = last !== undefined && nowMs - last.atMs < surveyIntervalMs;
    if (isRecent && isDeepStrictEqual(last.inputs, inputs)) return last;
    this.#survey = {
      atMs: nowMs,
      inputs,
      obstacle: await softwareObstacle(host),
      isSolidState: await isSolidState(host, disk),
      backupGib: Math.floor((await backupBytes(host, view)) / 2 ** 30),
    };
    return this.#survey;
  }
}

/** Mounts the disk. Resolves with the reason why it cannot take a copy, if there is one. */
async function diskObstacle(host: Host, disk: string): Promise<Problem | undefined> {
  try {
    await mountDisk(host, disk);
  } catch (error) {
    return problemFrom(error);
  }
  const isSystemDisk = disk === '';
  return isSystemDisk ? await systemDiskObstacle(host) : undefined;
}

/** Rounds down, so that the report rarely changes. */
export function twoDigitsOf(count: number): number {
  const unit = 10 ** Math.max(0, String(count).length - 2);
  return count - (count % unit);
}
