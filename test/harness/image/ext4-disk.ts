// Creates a file with an ext4 file system from the content of a folder, without mounting it.
import { build } from './build.ts';
import { diskBuildTimeoutMs } from './limits.ts';

export interface DiskContent {
  /** Folder to copy, including owners and modes. */
  readonly tree: string;
  readonly sizeMib: number;
  readonly label?: string;
}

export async function makeDisk(file: string, { tree, sizeMib, label = '' }: DiskContent): Promise<void> {
  const argv = ['mke2fs', '-q', '-F', '-t', 'ext4', '-L', label, '-d', tree, file, `${sizeMib}M`];
  await build(argv, diskBuildTimeoutMs);
}
