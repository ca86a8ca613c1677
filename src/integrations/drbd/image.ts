// A copy on its disk: a folder with an XFS image and DRBD's metadata. All their space is reserved, so no write ever finds the disk full.
import { basename, dirname } from 'node:path';
import { textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { runChecked } from '../../host/run-checked.ts';
import { runUnconfined } from '../../host/systemd.ts';
import { copiesFolder } from '../../model/home.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import { ServiceError } from '../../model/service-error.ts';
import { folderOn } from './disk.ts';
import { minorOf } from './drbd.ts';

const gib = 2 ** 30;
/** A file on ext4 ends just below 16 TiB. */
export const imageGibMax = 16_383;
const options = { timeoutMs: commandTimeoutMs };
/** DRBD's bitmap has one bit for 4 KiB. */
const bytesPerMetadataByte = 32_768;
/** The oldest kernel that a member can have must be able to mount the file system. */
const oldestFeatures = '/usr/share/xfsprogs/mkfs/lts_5.15.conf';
/** For a mkfs.xfs that refuses that file. Debian 12's has a mistake, and Ubuntu 22.04 has neither the file nor any newer feature. */
const fallbackFeatures = [
  ['-m', 'bigtime=1,rmapbt=1', '-i', 'nrext64=0'],
  ['-m', 'bigtime=1,rmapbt=1'],
];

/** XFS's log is in this first part of the image. */
const logEndMib = 72;

/** The size of a block device in whole GiB; 0 if there is none. */
export async function gibOf(host: Host, device: string | undefined): Promise<number> {
  const sectors = device ? await textOrEmpty(host, `/sys/block/${basename(device)}/size`) : 0;
  return Math.floor((512 * Number(sectors)) / gib);
}

/** What the system keeps of its own disk: a tenth, at least 4 GiB, and at most half. */
export const systemReserveOf = (diskBytes: number) =>
  Math.min(diskBytes / 2, Math.max(diskBytes / 10, 4 * gib));

/** How many more GiB a copy may take on a disk. */
export async function spareGib(host: Host, disk: string): Promise<number> {
  const folder = (await host.sizeOf(folderOn(disk))) ? folderOn(disk) : dirname(copiesFolder);
  const { bytes = 0 } = (await host.sizeOf(folder)) ?? {};
  const reserve = disk === '' ? systemReserveOf(bytes) : bytes / 100;
  return Math.max(0, Math.floor((((await host.roomIn(folder)) ?? 0) - reserve) / gib));
}

/** The IDs of a volume's copies on a disk. */
export async function imagesOn(host: Host, disk: string, volume: string): Promise<readonly number[]> {
  const names = await host.listFolder(folderOn(disk));
  return names
    .flatMap(name => new RegExp(`^home-${volume}-(\\d+)(\\.new)?$`).exec(name)?.[1] ?? [])
    .map(Number);
}

export const imageFolder = (disk: string, volume: string, id: number) =>
  `${folderOn(disk)}/home-${volume}-${id}`;

/** All changes throw a ServiceError if they fail. */
export class Image {
  readonly #host: Host;
  readonly folder: string;
  readonly data: string;
  readonly #metadata: string;

  constructor(host: Host, folder: string) {
    this.#host = host;
    this.folder = folder;
    this.data = `${folder}/files.img`;
    this.#metadata = `${folder}/drbd.img`;
  }

  async exists(): Promise<boolean> {
    return (await this.#host.listFolder(dirname(this.folder))).includes(basename(this.folder));
  }

  async hasData(): Promise<boolean> {
    return (await this.#host.listFolder(this.folder)).includes(basename(this.data));
  }

  /** Who has created the copy; empty if that is unknown. */
  creator(): Promise<string> {
    return textOrEmpty(this.#host, `${this.folder}/member`);
  }

  /** The folder gets its name when it is complete. @param isFirst whether it gets an empty file system, instead of a resync */
  async create(sizeGib: number, isFirst: boolean, creator: string): Promise<void> {
    const host = this.#host;
    const draft = new Image(this.#host, `${this.folder}.new`);
    await draft.delete();
    await host.ensureFolder(draft.folder, { mode: 0o700 });
    await host.writeFile(`${draft.folder}/member`, creator, { mode: 0o600 });
    // On btrfs, overwriting needs new space unless copy-on-write is off. The other file systems refuse this, and need nothing.
    await host.run('chattr', ['+C', draft.folder], options);
    // The metadata cannot grow, so allow for a disk that does.
    const { bytes = 0 } = (await host.sizeOf(draft.folder)) ?? {};
    const metadataMib = 4 + Math.ceil((8 * bytes) / bytesPerMetadataByte / 2 ** 20);
    await this.#run('fallocate', `--length=${metadataMib}MiB`, draft.#metadata);
    await this.#run('fallocate', `--length=${sizeGib}GiB`, draft.data);
    await draft.resetMetadata();
    if (isFirst) await draft.#format();
    // The first write to reserved space costs the outer file system a commit of its journal. Every new file writes to XFS's log.
    await this.#run(
      'dd',
      `if=${draft.data}`,
      `of=${draft.data}`,
      'bs=1M',
      `count=${logEndMib}`,
      'conv=notrunc',
    );
    await this.#run('sync', draft.data, draft.#metadata, draft.folder);
    await host.rename(draft.folder, this.folder);
    await this.#run('sync', dirname(this.folder), dirname(dirname(this.folder)));
  }

  /** Takes over a closed image that will never serve again. The resync then sends only the blocks that differ. */
  async adopt(former: Image): Promise<void> {
    // Its bitmap says nothing about a server that has had another standby meanwhile.
    await former.resetMetadata();
    await former.#protect(false);
    await this.#host.rename(former.folder, this.folder);
    await this.#run('sync', dirname(this.folder));
  }

  /** Call this while the image is closed. DRBD then takes the copy for an empty one, and resyncs all blocks that differ. */
  async resetMetadata(): Promise<void> {
    // Until it has seen a peer, DRBD would split every write into pages.
    await this.#drbdmeta('create-md', '--peer-max-bio-size=1M');
  }

  /** Whether the copy has a file system, and not half of a resync. Call this while the image is closed. */
  async isConsistent(): Promise<boolean> {
    return /^(Consistent|UpToDate)\b/.test(await this.#drbdmeta('dstate'));
  }

  #drbdmeta(...args: readonly string[]): Promise<string> {
    // drbdmeta refuses the number of a device that is in use, and does not save it.
    const unusedMinor = String(minorOf(1) + 1);
    return this.#run('drbdmeta', '--force', unusedMinor, 'v08', this.#metadata, 'flex-external', ...args);
  }

  /** The wall-clock time of the last write that has reached this copy. */
  async writtenAtMs(): Promise<number> {
    return 1000 * Number(await this.#run('stat', '--format=%Y', this.data));
  }

  async stamps(): Promise<readonly number[]> {
    const names = await this.#host.listFolder(this.folder);
    return names.flatMap(name => /^stamp-(\d+)$/.exec(name)?.[1] ?? []).map(Number);
  }

  /** A hard link needs no block and no inode, which a user could have taken. */
  async addStamp(stamp: number): Promise<void> {
    await this.#run('ln', `${this.folder}/member`, `${this.folder}/stamp-${stamp}`);
    await this.#run('sync', this.folder);
  }

  /** Also protects the folder. */
  async removeStampsExcept(stamp: number): Promise<void> {
    const earlier = (await this.stamps()).filter(each => each !== stamp);
    if (earlier.length > 0) await this.#protect(false);
    for (const each of earlier) await this.#host.removeFile(`${this.folder}/stamp-${each}`);
    await this.#protect(true);
  }

  /** Not even root can delete a file from an append-only folder (chattr(1)). */
  #protect(isWanted: boolean): Promise<void> {
    return runUnconfined(this.#host, ['chattr', isWanted ? '+a' : '-a', this.folder]);
  }

  async #format(): Promise<void> {
    // Growing adds allocation groups of the first size, so begin with few and large ones.
    const layout = ['-d', 'agcount=2', '-l', 'size=64m,agnum=0', '-s', 'size=4096', '-i', 'maxpct=0'];
    // Reverse mappings tell which file has a block that differs between the copies.
    const conf = (await textOrEmpty(this.#host, oldestFeatures)).replace('rmapbt=0', 'rmapbt=1');
    await this.#host.writeFile(`${this.folder}/mkfs.conf`, conf, { mode: 0o600 });
    const featureSets = [...(conf ? [['-c', `options=${this.folder}/mkfs.conf`]] : []), ...fallbackFeatures];
    for (const features of featureSets) {
      const args = ['-q', '-K', ...features, ...layout, this.data];
      const isRefused = (await this.#host.run('mkfs.xfs', ['-N', ...args], options)).exitCode > 0;
      if (!isRefused || features === featureSets.at(-1)) return void (await this.#run('mkfs.xfs', ...args));
    }
  }

  /** The space that the image has on its disk, in whole GiB. */
  async reservedGib(): Promise<number> {
    if (!(await this.hasData())) return 0;
    const stdout = await this.#run('stat', '--format=%b %B', this.data);
    const [blocks = 0, blockBytes = 0] = stdout.split(' ').map(Number);
    return Math.floor((blocks * blockBytes) / gib);
  }

  /** Fills the holes, and extends the image. */
  async reserve(sizeGib: number): Promise<void> {
    const writtenAtS = (await this.writtenAtMs()) / 1000;
    // A call that fails halfway must not leave an odd size.
    await this.#run('fallocate', '--keep-size', `--length=${sizeGib}GiB`, this.data);
    await this.#run('truncate', `--size=>${sizeGib}GiB`, this.data);
    await this.#run('touch', `--date=@${writtenAtS}`, this.data);
    await this.#run('sync', this.data);
    const loop = await this.#loopOf(this.data);
    if (loop) await runUnconfined(this.#host, ['losetup', '--set-capacity', loop]);
  }

  /** The size that DRBD sees; 0 while the image is not open. */
  async sizeGib(): Promise<number> {
    return await gibOf(this.#host, await this.#loopOf(this.data));
  }

  /** Resolves with the loop devices of the data and of the metadata. */
  async open(): Promise<readonly [string, string]> {
    const loopFor = async (file: string) => {
      // Without direct I/O, writing dirty pages back would need more of them.
      if (!(await this.#loopOf(file)))
        await runUnconfined(this.#host, ['losetup', '--find', '--direct-io=on', '--sector-size=512', file]);
      const loop = await this.#loopOf(file);
      if (!loop)
        throw new ServiceError(newProblem('copy-offline', { what: `${file} has got no loop device` }));
      return loop;
    };
    return [await loopFor(this.data), await loopFor(this.#metadata)];
  }

  /**
   * Makes each write to the open image durable before it completes, if the kernel can. A flush of a loop device is an fsync(2), which also
   * commits the file's time stamp to the journal, and XFS asks for two around each write to its log. Resolves with whether it can.
   */
  async makeSynchronous(loop: string): Promise<boolean> {
    // Without direct I/O, the loop device would sync each page by itself.
    const isDirect = (await textOrEmpty(this.#host, `/sys/block/${basename(loop)}/loop/dio`)).trim() === '1';
    // Before Linux 6.0, its direct writes ignore the attribute (iocb_is_dsync in include/linux/fs.h).
    const major = Number.parseInt(await textOrEmpty(this.#host, '/proc/sys/kernel/osrelease'), 10);
    const isPossible = isDirect && major >= 6;
    await this.#run('chattr', isPossible ? '+S' : '-S', this.data);
    await this.#run('sync', this.data);
    return isPossible;
  }

  async close(): Promise<void> {
    for (const file of [this.data, this.#metadata]) {
      const loop = await this.#loopOf(file);
      if (loop) await runUnconfined(this.#host, ['losetup', '--detach', loop]);
    }
  }

  /** Also deletes an unfinished folder. */
  async delete(): Promise<void> {
    if (await this.exists()) await this.#protect(false);
    await this.#run('rm', '-rf', '--one-file-system', this.folder, `${this.folder}.new`);
  }

  /** Somebody who reads the files has a read-only device of her own. */
  async #loopOf(file: string): Promise<string | undefined> {
    const args = ['--noheadings', '--raw', '--output=NAME,RO', '--associated', file];
    const stdout = await this.#run('losetup', ...args);
    return /^(\S+) 0$/m.exec(stdout)?.[1];
  }

  #run(program: string, ...args: readonly string[]): Promise<string> {
    return runChecked(this.#host, program, args);
  }
}
