// Keeps the SLURM setup that a machine had before it joined.
import { textOf } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { hasOriginal, keepOriginal } from '../../../host/originals.ts';
import { SerialQueue } from '../../../host/serial.ts';
import { files } from '../names.ts';
import { isOurs } from './generated-files.ts';

const queue = new SerialQueue();

/** Call this before writing slurm.conf or the munge key. A key has no marker, so slurm.conf decides for both files. */
export function keepOriginals(host: Host, clusterKey: Uint8Array | undefined): Promise<void> {
  return queue.run(async () => {
    const conf = await textOf(host, files.slurmConf);
    if (isOurs(conf ?? '')) return;
    const key = await host.readFile(files.mungeKey);
    const isForeign = key && !(clusterKey && Buffer.compare(key, clusterKey) === 0);
    if (isForeign && !(await hasOriginal(host, files.mungeKey))) await keepOriginal(host, files.mungeKey);
    // A file that has appeared meanwhile is from another role of this agent.
    if (conf !== undefined) await keepOriginal(host, files.slurmConf);
  });
}
