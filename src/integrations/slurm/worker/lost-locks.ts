// Requeues the jobs that fail because their machine was cut off from the shared folders, and has lost its locks. The kernel then refuses
// all writes to the locked files (nfs(5), "recover_lost_locks"). That is no fault of the job, so it counts like a failure of the node.
import { presentMount } from '../../../host/home-mount.ts';
import type { Host } from '../../../host/host.ts';
import { commandTimeoutMs } from '../../../host/limits.ts';
import { jobRecords, scontrol } from '../commands.ts';

/** A job that fails later than this has probably failed for another reason. */
const suspectForS = 900;
/** Only a batch job can be requeued, and only if its owner allows it. */
const stays = /disabled|invalid job id|batch jobs/i;

/** A requeued job starts after the loss, and so is not requeued again. @throws ServiceError */
export async function requeueAfterLostLocks(host: Host, node: string): Promise<void> {
  if (!(await presentMount(host))?.type.startsWith('nfs')) return;
  const search = [
    '--dmesg',
    `--since=-${suspectForS}s`,
    '--grep=^NFS: \\S+ lost \\d+ locks',
    '--output=short-unix',
  ];
  const { stdout } = await host.run('journalctl', search, { timeoutMs: commandTimeoutMs });
  const losses = [...stdout.matchAll(/^(\d+)\.\d+ /gm)].map(([, atS]) => Number(atS));
  if (losses.length === 0) return;
  // For one task of an array, %A is also the ID of the whole array.
  const { records } = await jobRecords(host, ['%i', '%S', '%e'], ['--nodelist', node, '--states', 'failed']);
  // The kernel reports the loss when it has tried all locks, and the job may have failed by then.
  for (const [id = '', startS, endS] of records)
    if (losses.some(atS => Number(startS) < atS && Number(endS) >= atS - 10))
      await scontrol(host, ['requeue', id], stays);
}
