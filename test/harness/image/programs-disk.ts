// Creates a disk with the programs of ClusterOS, packaged from this checkout. Machines mount it at /opt/clusteros. They do not run the
// sources, because an emulated processor needs minutes to remove the types.
import { rmSync } from 'node:fs';
import { must } from '../command.ts';
import { buildPackages } from '../package/packages.ts';
import { makeDisk } from './ext4-disk.ts';
import { programsDiskMib } from './limits.ts';

/** Folder whose subfolder `bin` has the programs. */
export const programsPath = '/opt/clusteros';
export const programsLabel = 'clusteros';

export async function makeProgramsDisk(file: string): Promise<void> {
  const folder = `${file}.tree`;
  try {
    buildPackages({ VERSION: '0.0.0', OUT: folder });
    must('dpkg-deb', ['--extract', `${folder}/clusteros_0.0.0_amd64.deb`, folder]);
    await makeDisk(file, { tree: `${folder}/usr`, sizeMib: programsDiskMib, label: programsLabel });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
