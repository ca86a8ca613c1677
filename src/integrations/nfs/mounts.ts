// Finds the NFS mounts to which the cluster's jobs write, and makes the kernel give up what it still has for their servers.
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { type MountedTree, readMountedTrees } from '../../host/mounts.ts';
import { runChecked } from '../../host/run-checked.ts';
import { runUnconfined } from '../../host/systemd.ts';
import { isIpv4, serviceIp } from '../../model/home.ts';
import { unexpected } from '../../model/service-error.ts';

export const usualNfsPort = 2049;

export interface NfsMount {
  readonly folder: string;
  readonly ip: string;
  readonly port: number;
  /** False for a lab's own server. */
  readonly isOfMember: boolean;
}

function nfsMountOf({ folder, options }: MountedTree): NfsMount {
  const option = (name: string) => options.find(each => each.startsWith(`${name}=`))?.slice(name.length + 1);
  const ip = option('addr') ?? '';
  return { folder, ip, port: Number(option('port')) || usualNfsPort, isOfMember: ip === serviceIp };
}

/** A machine that runs from a server cannot do without it. */
const systemFolders = ['/', '/usr', '/var'];

/** One for each file system. Jobs can write to the lab's own mounts too, such as its /home. */
export async function writableMounts(host: Host): Promise<readonly NfsMount[]> {
  const trees = (await readMountedTrees(host)).filter(({ type }) => /^nfs4?$/.test(type));
  const needed = trees
    .filter(({ folder }) => systemFolders.includes(folder))
    .map(nfsMountOf)
    .map(addressOf);
  const writable = trees.filter(
    each => each.options.includes('rw') && !needed.includes(addressOf(nfsMountOf(each))),
  );
  // The shortest path is the mount itself, and not a pod's bind mount, which disappears with it.
  const byLength = writable.toSorted((a, b) => a.folder.length - b.folder.length);
  return [...Map.groupBy(byLength, ({ device }) => device).values()].flatMap(same =>
    same.slice(0, 1).map(nfsMountOf),
  );
}

const addressOf = ({ ip, port }: NfsMount) => `${isIpv4(ip) ? ip : `[${ip}]`}:${port}`;

/**
 * Fails the requests that are waiting now, and so drops the pages that they were to write. Only `umount --force` does that on every
 * kernel. In a mount namespace of its own, it unmounts nothing for anybody else. @throws ServiceError
 */
export async function failRequests(host: Host, mounts: readonly NfsMount[]): Promise<void> {
  const umount = ['umount', '--force', '--lazy', '--internal-only', '--no-canonicalize'];
  for (const { folder } of mounts) await runUnconfined(host, ['unshare', '--mount', ...umount, folder]);
}

/** Ends each connection that has not delivered all its requests. It would do so as soon as it gets through. @throws ServiceError */
export async function dropUnsent(host: Host, mounts: readonly NfsMount[]): Promise<void> {
  for (const address of new Set(mounts.map(addressOf))) {
    const filter = ['--no-header', '--tcp', '--numeric', 'state', 'synchronized', 'dst', address];
    // The columns begin with the state, Recv-Q and Send-Q.
    const hasUnsent = async () => /^\S+ +\d+ +[1-9]/m.test(await runChecked(host, 'ss', filter));
    if (!(await hasUnsent())) continue;
    // Not every kernel can do this. There, the connection ends with its timeout.
    await host.run('ss', ['--kill', ...filter], { timeoutMs: commandTimeoutMs });
    if (await hasUnsent()) throw unexpected(`the connection to ${address} still has requests`);
  }
}
