// Ends all jobs and pods of this machine, and drops what they have not written yet.
import { textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { succeeds } from '../../host/run-checked.ts';
import { waitUntil } from '../../host/wait-until.ts';
import { killPods, podsGroup } from '../../integrations/k3s/node/pods.ts';
import { dropUnsent, failRequests, type NfsMount } from '../../integrations/nfs/mounts.ts';
import { groupsOfAllJobs, killJobs } from '../../integrations/slurm/worker/kill-jobs.ts';
import { unexpected } from '../../model/service-error.ts';

/** Each round fails the requests that wait at that moment. The kernel then sends the next pages, which needs a few rounds for a GiB. */
const rounds = { timeoutMs: 30_000, pollMs: 250 };
/** Also writes what the local disks have cached. */
const syncTimeoutMs = 120_000;

/** Neither SLURM nor Kubernetes hears of it, so they start the runs again instead of calling them failed. @throws ServiceError */
export async function endRuns(host: Host): Promise<void> {
  await killJobs(host);
  await killPods(host);
}

/** A killed program lasts until each write to its open files has succeeded or failed. */
export async function haveRunsEnded(host: Host): Promise<boolean> {
  const groups = [...(await groupsOfAllJobs(host)), podsGroup];
  const events = await Promise.all(groups.map(each => textOrEmpty(host, `${each}/cgroup.events`)));
  return !events.some(text => /^populated 1$/m.test(text));
}

/**
 * Fails every request to these mounts until the killed programs are gone, and the kernel has nothing left to write. The mounts stay, so
 * logins keep their folders and their open files. @throws ServiceError
 */
export async function dropCache(host: Host, mounts: readonly NfsMount[]): Promise<void> {
  const failUntil = (isDone: () => boolean | Promise<boolean>) =>
    waitUntil(host, rounds, async () => {
      const wasDone = await isDone();
      await failRequests(host, mounts);
      return wasDone;
    });
  if (!(await failUntil(() => haveRunsEnded(host)))) throw unexpected('some killed programs do not end');
  if (mounts.length === 0) return;
  // Pages can outlast their program if it has used mmap(2), or if the server has delegated the file.
  let isSynced = false;
  const syncing = succeeds(host, 'sync', [], { timeoutMs: syncTimeoutMs }).then(hasSucceeded => {
    isSynced = hasSucceeded;
  });
  const isDropped = await failUntil(() => isSynced);
  await syncing;
  if (!isDropped) throw unexpected('"sync" does not end');
  await dropUnsent(host, mounts);
}
