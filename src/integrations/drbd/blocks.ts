// Reads and writes single blocks of a copy. A block's content is in base64.
import type { Host } from '../../host/host.ts';
import { runChecked } from '../../host/run-checked.ts';
import { runUnconfined } from '../../host/systemd.ts';
import { unexpected } from '../../model/service-error.ts';
import { runFolder } from '../nfs/server.ts';
import type { Device } from './drbd.ts';

/** Of XFS, and of DRBD's comparison. */
export const blockBytes = 4096;

/** `count` blocks from the number `first`. */
export interface Run {
  readonly first: number;
  readonly count: number;
}

/** Joins neighbours, and keeps the order. Pure. */
export function runsOf(numbers: readonly number[]): readonly Run[] {
  const runs: { first: number; count: number }[] = [];
  for (const number of numbers) {
    const last = runs.at(-1);
    if (last && last.first + last.count === number) last.count += 1;
    else runs.push({ first: number, count: 1 });
  }
  return runs;
}

/** Reads from the image, because DRBD lets nobody read a standby or a suspended device. @throws ServiceError */
export async function readBlocks(
  host: Host,
  image: string,
  numbers: readonly number[],
): Promise<readonly string[]> {
  const contents: string[] = [];
  for (const { first, count } of runsOf(numbers)) {
    // Not every file system has direct I/O. Where it has, the loop device goes past the cache.
    const script = '{ dd "$@" iflag=direct || dd "$@"; } | base64 --wrap=0';
    const args = [`if=${image}`, `bs=${blockBytes}`, `skip=${first}`, `count=${count}`, 'status=none'];
    const outputMax = 2 * count * blockBytes;
    const bytes = Buffer.from(
      await runChecked(host, 'sh', ['-c', script, 'sh', ...args], { outputMax }),
      'base64',
    );
    if (bytes.length !== count * blockBytes) throw unexpected(`cannot read block ${first} of ${image}`);
    for (let at = 0; at < bytes.length; at += blockBytes)
      contents.push(bytes.toString('base64', at, at + blockBytes));
  }
  return contents;
}

/** Changes both copies. Call this while the volume is not mounted. @param contents by the block's number @throws ServiceError */
export async function writeBlocks(
  host: Host,
  { path }: Device,
  contents: ReadonlyMap<number, string>,
): Promise<void> {
  const file = `${runFolder}/blocks`;
  const bytes = Buffer.concat([...contents.values()].map(each => Buffer.from(each, 'base64')));
  await host.writeFile(file, bytes, { mode: 0o600, isVolatile: true });
  try {
    let done = 0;
    for (const { first, count } of runsOf([...contents.keys()])) {
      const where = [`bs=${blockBytes}`, `skip=${done}`, `seek=${first}`, `count=${count}`];
      await runUnconfined(host, [
        'dd',
        `if=${file}`,
        `of=${path}`,
        ...where,
        'oflag=direct',
        'conv=notrunc,fsync',
      ]);
      done += count;
    }
  } finally {
    await host.removeFile(file);
  }
}
