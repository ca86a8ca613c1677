// Keeps the SLURM setup that a machine had before it joined.
import { textOrEmpty } from '../../file-text.ts';
import type { Host } from '../../host.ts';
import { hasOriginal, keepOriginal } from '../../originals.ts';
import { SerialQueue } from '../../serial.ts';
import { files } from '../names.ts';
import { isOurs } from './generated-files.ts';

const queue = new SerialQueue();

/** Call this before writing slurm.conf or the munge key. A key has no marker, so slurm.conf decides for both files. */
export function keepOriginals(host: Host, clusterKey: Uint8Array | undefined): Promise<void> {
  return queue.run(async () => {
    if (isOurs(await textOrEmpty(host, files.slurmConf))) return;
    const key = await host.readFile(files.mungeKey);
    const isForeign = key && !(clusterKey && Buffer.compare(key, clusterKey) === 0);
    if (isForeign && !(await hasOriginal(host, files.mungeKey))) await keepOriginal(host, files.mungeKey);
    await keepOriginal(host, files.slurmConf);
  });
}
