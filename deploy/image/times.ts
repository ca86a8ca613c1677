// Clamps the timestamps in an image to the commit date (SOURCE_DATE_EPOCH), so that builds are reproducible.
import { lstatSync, lutimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathsIn } from '../package/folders.ts';
import { BuildError, run } from '../package/tools.ts';

/** Sets the modification time of newer files to `epoch`. */
export function clampTimes(tree: string, epoch: number): void {
  for (const path of [...pathsIn(tree), tree]) {
    const { mtimeMs } = lstatSync(path);
    const seconds = Math.min(epoch, Math.floor(mtimeMs / 1000));
    lutimesSync(path, seconds, seconds);
  }
}

/**
 * Sets the access and change times of all inodes to `epoch`. mke2fs copies these times from the source files, which were created during the
 * build.
 * @param work folder for temporary files
 */
export function setInodeTimes(raw: string, offsetBytes: number, epoch: number, work: string): void {
  const device = `${raw}?offset=${offsetBytes}`;
  const script = join(work, 'times.debugfs');
  const lines = usedInodes(run('dumpe2fs', [device])).flatMap(inode =>
    ['atime', 'ctime'].map(field => `set_inode_field <${inode}> ${field} @${epoch}`),
  );
  writeFileSync(script, `${lines.join('\n')}\n`);
  run('debugfs', ['-w', '-f', script, device], { env: { E2FSPROGS_FAKE_TIME: String(epoch) } });
}

/** @param dump output of dumpe2fs @throws BuildError if it cannot be parsed */
export function usedInodes(dump: string): readonly number[] {
  const count = (name: string) => Number(new RegExp(`^${name}: +(\\d+)$`, 'm').exec(dump)?.[1]);
  const [all, free, first] = [count('Inode count'), count('Free inodes'), count('First inode')];
  const isFree = new Set<number>();
  for (const [, ranges = ''] of dump.matchAll(/^ {2}Free inodes: (.+)$/gm))
    for (const range of ranges.split(', ')) {
      const [from = Number.NaN, to = from] = range.split('-').map(Number);
      for (let inode = from; inode <= to; inode++) isFree.add(inode);
    }
  if (!(all > 0) || isFree.size !== free)
    throw new BuildError('cannot parse the list of inodes from dumpe2fs');
  const used: number[] = [];
  // Skip the reserved inodes, except for inode 2, which is the root folder.
  for (let inode = 2; inode <= all; inode++)
    if ((inode === 2 || inode >= first) && !isFree.has(inode)) used.push(inode);
  return used;
}
