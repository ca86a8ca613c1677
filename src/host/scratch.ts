// Provides /scratch, without letting it fill the system disk (docs/decisions/0022). Unless the lab has mounted something there, it is a
// btrfs file system in a file whose space is allocated in advance.

import { newProblem } from '../model/problems/catalogue.ts';
import { scratchFolder, scratchImage, scratchReadyFile } from '../model/scratch.ts';
import { messageOf, ServiceError } from '../model/service-error.ts';
import { Backoff } from './backoff.ts';
import { refuseDiscards } from './block-queue.ts';
import { textOf } from './file-text.ts';
import type { Host } from './host.ts';
import { commandTimeoutMs } from './limits.ts';
import { mountAt } from './mounts.ts';
import { entriesAt } from './owners.ts';
import { runChecked } from './run-checked.ts';
import { SerialQueue } from './serial.ts';
import { type Space, spaceAt } from './space.ts';
import { runUnconfined } from './systemd.ts';

/** A new volume takes this part of the system disk's free space beyond `systemBytes`. The rest is for packages and the home folders. */
const volumeShare = 1 / 3;
const systemBytes = 4 * 2 ** 30;
const volumeBytesMin = 256 * 2 ** 20;

export interface Scratch extends Space {
  /** The loop device of ClusterOS's volume, such as `loop3`; undefined if /scratch is a file system of the lab. */
  readonly volume: string | undefined;
}

/** The loop device of the volume, if that is what /scratch shows. Never touches the folder. */
export async function mountedVolume(host: Host): Promise<string | undefined> {
  const mount = await mountAt(host, scratchFolder);
  const [, loop] = /^\/dev\/(loop\d+)$/.exec(mount?.source ?? '') ?? [];
  const file = loop && (await textOf(host, `/sys/block/${loop}/loop/backing_file`));
  return file?.trim() === scratchImage ? loop : undefined;
}

class ScratchKeeper {
  readonly #host: Host;
  readonly #queue = new SerialQueue();
  readonly #attempts = new Backoff(10_000, 600_000);
  #failure: unknown;
  readonly #reservations = new Backoff(60_000, 600_000);

  constructor(host: Host) {
    this.#host = host;
  }

  /**
   * Mounts the volume if it is needed, and tells logins and jobs whether they may use /scratch.
   * @throws Error with the reason why they may not, and the fix
   */
  ensure(nowMs: number): Promise<Scratch> {
    const host = this.#host;
    return this.#queue.run(async () => {
      const isReady = (await textOf(host, scratchReadyFile)) !== undefined;
      const scratch = await this.#provide(nowMs).catch(async error => {
        if (isReady) await host.removeFile(scratchReadyFile);
        throw error;
      });
      if (!isReady) await host.writeFile(scratchReadyFile, '', { mode: 0o644, isVolatile: true });
      return scratch;
    });
  }

  async #provide(nowMs: number): Promise<Scratch> {
    const host = this.#host;
    if (!(await mountedVolume(host)) && (await isOnSystemDisk(host))) {
      if ((await host.listFolder(scratchFolder)).length > 0)
        throw new ServiceError(newProblem('scratch-on-system-disk'));
      if (!this.#attempts.tryNow(nowMs) && this.#failure) throw this.#failure;
      this.#failure = await mountVolume(host).catch(error => error);
      if (this.#failure) throw this.#failure;
    }
    const space = await spaceAt(host, scratchFolder);
    if (!space) throw new ServiceError(newProblem('scratch-gone'));
    const volume = await mountedVolume(host);
    if (volume) await refuseDiscards(host, volume);
    if (volume && this.#reservations.tryNow(nowMs)) await fillHoles(host);
    return { ...space, volume };
  }
}

const keepers = new WeakMap<Host, ScratchKeeper>();
export const scratchOf = (host: Host) => keepers.getOrInsertComputed(host, () => new ScratchKeeper(host));

/** A folder that does not exist yet would be on it. @throws Error if a file system of the lab does not respond, or is not safe */
async function isOnSystemDisk(host: Host): Promise<boolean> {
  if (!(await spaceAt(host, scratchFolder))) return true;
  const own = `${scratchFolder}/`;
  const others = ['/', '/var/lib/', '/var/spool/'];
  const entries = await entriesAt(host, [own, ...others]);
  const entry = entries.get(own);
  if (!entry || others.some(path => entries.get(path)?.device === entry.device)) return true;
  if (entry.uid !== 0 || (entry.mode & 0o022) !== 0)
    throw new ServiceError(newProblem('path-open', { path: scratchFolder }));
  return false;
}

async function mountVolume(host: Host): Promise<void> {
  const run = (...command: readonly string[]) => runUnconfined(host, command);
  // Only a listing proves that there is no volume to overwrite. A failed or slow look at the file does not.
  if (!(await host.listFolder('/')).some(name => `/${name}` === scratchImage)) {
    const unfinished = `${scratchImage}.new`;
    await host.writeFile(unfinished, '', { mode: 0o600 });
    try {
      const roomBytes = (await host.roomIn('/')) ?? 0;
      if (roomBytes < 2 * volumeBytesMin)
        throw new ServiceError(newProblem('scratch-no-room', { image: scratchImage }));
      const bytes = Math.max(
        volumeBytesMin,
        Math.floor((volumeShare * (roomBytes - systemBytes)) / 2 ** 20) * 2 ** 20,
      );
      await run('fallocate', `--length=${bytes}`, unfinished);
      // Without --mixed, a write that fails at its limit can claim all space for data, and then nobody can create a file.
      await run('mkfs.btrfs', '--quiet', '--nodiscard', '--mixed', unfinished);
      await run('sync', unfinished);
      await host.rename(unfinished, scratchImage);
    } finally {
      await host.removeFile(unfinished);
    }
  }
  await host.ensureFolder(scratchFolder, { mode: 0o755 });
  // A discard would give the allocated space back to the system disk.
  await run(
    'mount',
    '-t',
    'btrfs',
    '-o',
    'loop,nodiscard,nodatacow,nosuid,nodev',
    scratchImage,
    scratchFolder,
  ).catch(error => {
    const [why = ''] = messageOf(error).split('\n');
    throw new ServiceError(newProblem('scratch-not-mounted', { image: scratchImage, why }));
  });
}

/** Reserves again what the volume has lost, for example in a restored image of the machine. Waits while the system needs that room itself. */
async function fillHoles(host: Host): Promise<void> {
  const sizes = await runChecked(host, 'stat', ['--format=%s %b %B', scratchImage]);
  const [bytes = 0, blocks = 0, blockBytes = 0] = sizes.split(' ').map(Number);
  const missingBytes = bytes - blocks * blockBytes;
  const spareBytes = ((await host.roomIn('/')) ?? 0) - systemBytes;
  if (missingBytes > 0 && missingBytes < spareBytes)
    await runUnconfined(host, ['fallocate', `--length=${bytes}`, scratchImage]);
}

/** Unmounts the volume, and deletes it if it has no files. Resolves with what stays; undefined if nothing does. @throws ServiceError */
export async function releaseScratch(host: Host): Promise<string | undefined> {
  await host.removeFile(scratchReadyFile);
  if (!(await mountedVolume(host))) return undefined;
  const files = await host.run('find', [scratchFolder, '!', '-type', 'd', '-print', '-quit'], {
    timeoutMs: commandTimeoutMs,
  });
  await runUnconfined(host, ['umount', '--lazy', scratchFolder]);
  await runUnconfined(host, ['rmdir', scratchFolder]);
  if (files.exitCode !== 0 || files.stdout !== '')
    return `the files of ${scratchFolder} stay in ${scratchImage}`;
  await host.removeFile(scratchImage);
  return undefined;
}
