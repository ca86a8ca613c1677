// Prepares a machine for pods that are root in a user namespace (kubernetes.io, "User Namespaces").
import { keepFiles } from '../../../host/file-text.ts';
import { localEntries } from '../../../host/getent.ts';
import type { Host } from '../../../host/host.ts';
import { describeMount } from '../../../host/mounts.ts';
import { runChecked } from '../../../host/run-checked.ts';
import { readScript, withVariables } from '../../../host/scripts.ts';
import { runUnconfined } from '../../../host/systemd.ts';
import { podIds } from '../../../model/subordinate-ids.ts';
import { folders } from '../names.ts';

const getsubids = withVariables(readScript(new URL('./getsubids.sh', import.meta.url)), { ...podIds });

/** Without an account of this name, the kubelet gives pods the IDs from 65536 on, which people and their containers have. */
const account = 'kubelet';
const accountComment = 'ClusterOS pods';

const accountOn = async (host: Host) =>
  (await localEntries(host, 'passwd')).find(([name]) => name === account);

/** The options of the mount that has the local volumes, and the folder of its file system that it shows. */
async function volumesMount(
  host: Host,
): Promise<{ readonly options: readonly string[]; readonly root: string }> {
  const [options = '', root = ''] = await describeMount(host, folders.localVolumes, [
    'VFS-OPTIONS',
    'FSROOT',
  ]);
  return { options: options.split(','), root };
}

/** Must be called before k3s starts. @throws ServiceError */
export async function prepareUserNamespaces(host: Host): Promise<void> {
  await keepFiles(host, { [`${folders.ownPrograms}/getsubids`]: getsubids }, 0o755);
  const locked = ['--system', '--no-create-home', '--home-dir=/nonexistent', '--shell=/usr/sbin/nologin'];
  if (!(await accountOn(host)))
    await runChecked(host, 'useradd', [...locked, `--comment=${accountComment}`, account]);
  // What root in such a pod writes to a volume belongs to the real root. k3s closes this folder only after it has created the first volume.
  await host.ensureFolder(folders.localVolumes, { mode: 0o700 });
  if (!(await volumesMount(host)).options.includes('nosuid'))
    await runUnconfined(host, [
      'mount',
      '--rbind',
      '-o',
      'nosuid,nodev',
      folders.localVolumes,
      folders.localVolumes,
    ]);
}

/** Undoes {@link prepareUserNamespaces}, but leaves the volumes closed. @throws ServiceError */
export async function releaseUserNamespaces(host: Host): Promise<void> {
  const isOurMount = (await volumesMount(host)).root.endsWith('/k3s/storage');
  if (isOurMount) await runUnconfined(host, ['umount', '--lazy', folders.localVolumes]);
  const [, , , , comment] = (await accountOn(host)) ?? [];
  if (comment === accountComment) await runChecked(host, 'userdel', [account]);
}
