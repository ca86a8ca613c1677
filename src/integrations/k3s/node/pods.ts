// Finds and ends the pods of this machine through their control groups, without the Kubernetes API.
import { textOrEmpty } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { systemctl } from '../../../host/systemd.ts';
import { isRunning, stopK3s } from './service-unit.ts';

export const podsGroup = '/sys/fs/cgroup/kubepods.slice';

/** The control groups of the containers below `group`. */
async function containersIn(host: Host, group: string): Promise<readonly string[]> {
  const below = (await host.listFolder(group)).map(async name => {
    if (name.endsWith('.slice')) return await containersIn(host, `${group}/${name}`);
    return name.endsWith('.scope') ? [`${group}/${name}`] : [];
  });
  return (await Promise.all(below)).flat();
}

/** Whether a container has a folder on an NFS server. Starts no program. */
export async function hasNfsPods(host: Host): Promise<boolean> {
  // The container can end at any moment.
  const read = (path: string) =>
    textOrEmpty(host, path).catch(error =>
      ['ENODEV', 'EINVAL', 'ESRCH'].includes(error.code) ? '' : Promise.reject(error),
    );
  for (const group of await containersIn(host, podsGroup)) {
    const [pid] = /^\d+/.exec(await read(`${group}/cgroup.procs`)) ?? [];
    if (pid !== undefined && / - nfs4? /.test(await read(`/proc/${pid}/mountinfo`))) return true;
  }
  return false;
}

/** Stops k3s first, whose kubelet would start the containers again from its old list. Does not wait for their programs. @throws ServiceError */
export async function killPods(host: Host): Promise<void> {
  if ((await host.listFolder(podsGroup)).length === 0) return;
  for (const kind of ['server', 'agent'] as const) if (await isRunning(host, kind)) await stopK3s(host, kind);
  await systemctl(host, 'kill', '--signal=KILL', 'kubepods*.slice');
}
