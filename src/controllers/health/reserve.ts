// Lets SLURM's daemons use the blocks that ext4 keeps for root, so that they can save the queue when users have filled the disk.
import { entriesOf } from '../../host/getent.ts';
import type { Host } from '../../host/host.ts';
import { describeMount } from '../../host/mounts.ts';
import { runUnconfined } from '../../host/systemd.ts';
import { folders } from '../../integrations/slurm/names.ts';

/** Sets the mount option resgid (ext4(5)), unless the lab has. It lasts until the next boot, so nothing on the disk changes. Without `isMember`, undoes that. */
export async function shareRootReserve(host: Host, isMember: boolean): Promise<void> {
  const mount = await describeMount(host, folders.stateParent, ['FSTYPE', 'FS-OPTIONS', 'TARGET']);
  // A file system that has become read-only after an error must stay so.
  const [, options = '', target] = /^ext4 (rw\S*) (\/[\w/.-]*)$/.exec(mount.join(' ')) ?? [];
  if (target === undefined || options.includes('resgid=') === isMember) return;
  const gid = (await entriesOf(host, 'group', ['slurm']))[0]?.[2];
  if (gid && (isMember || options.split(',').includes(`resgid=${gid}`)))
    await runUnconfined(host, ['mount', '-o', `remount,resgid=${isMember ? gid : 0}`, target]);
}
