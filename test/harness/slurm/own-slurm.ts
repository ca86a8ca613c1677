// Builds the SLURM that a release installs. CLUSTEROS_TEST_SLURM names another package, such as an older one.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ownArchitecture } from '../../../deploy/package/architectures.ts';
import { makeDeb } from '../../../deploy/package/deb.ts';
import { slurmPackage } from '../../../deploy/slurm/package.ts';
import { downloadSources } from '../../../deploy/slurm/sources.ts';
import { cacheFolder } from '../cache-folder.ts';

/** What a machine with Debian's SLURM lacks for ours, and for the tests of it. */
export const ownSlurmNeeds = ['liblua5.4-0', 'python3'];

/** Returns the path of clusteros-slurm. The first build on a computer takes up to ten minutes. */
export async function ownSlurmFile(): Promise<string> {
  if (process.env.CLUSTEROS_TEST_SLURM) return process.env.CLUSTEROS_TEST_SLURM;
  const out = mkdtempSync(join(tmpdir(), 'clusteros-slurm-'));
  process.once('exit', () => rmSync(out, { recursive: true }));
  const deb = await slurmPackage(downloadSources(out), ownArchitecture, join(cacheFolder, 'slurm'));
  return makeDeb(deb, { work: join(out, 'deb'), out, epoch: 1, compression: 'zstd' });
}
