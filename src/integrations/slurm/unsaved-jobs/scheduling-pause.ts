// Pauses job scheduling after a crash or a failover, because the saved queue can list a job as pending that has started. slurmctld starts
// with its partitions down, so no job can slip through. It still accepts jobs. repeated-jobs.ts ends the pause.
import { textOrEmpty } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { scontrol } from '../commands.ts';
import { files } from '../names.ts';

const mark = ' # Until the machines have said what they have started.';
const pausedLine = new RegExp(`^(PartitionName=(\\S+) .*?)State=DOWN(.*)${mark}$`, 'gm');

/** Returns slurmctld's configuration with its partitions down. */
export const withPause = (conf: string): string =>
  conf.replace(/^(PartitionName=\S+ .*?)State=UP(.*)$/gm, `$1State=DOWN$2${mark}`);

export const withoutPause = (conf: string): string => conf.replace(pausedLine, '$1State=UP$3');

export async function pausedPartitions(host: Host): Promise<readonly string[]> {
  const conf = await textOrEmpty(host, files.controllerConf);
  return [...conf.matchAll(pausedLine)].map(([, , name = '']) => name);
}

/** @throws ServiceError when slurmctld refuses the request or does not respond */
export async function resumeScheduling(host: Host): Promise<void> {
  for (const name of await pausedPartitions(host))
    await scontrol(host, ['update', `partitionname=${name}`, 'state=up'], /invalid partition name/i);
  const conf = await textOrEmpty(host, files.controllerConf);
  await host.writeFile(files.controllerConf, withoutPause(conf), { mode: 0o644 });
}
