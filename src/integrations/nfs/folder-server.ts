// Exports a data folder with an NFS server of its own (docs/decisions/0034-data-folders.md). The firewall leads a port of the member to it.
// The unit is in /run, so a machine never serves at boot by itself.
import { confMark, keepFiles, textOf, textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { runChecked } from '../../host/run-checked.ts';
import { readScript, withVariables } from '../../host/scripts.ts';
import { controlPlane, keepUnits, runningAmong, runUnconfined, systemctl } from '../../host/systemd.ts';
import { serviceIp } from '../../model/home.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import { ServiceError } from '../../model/service-error.ts';
import { folderServerIp, linkPrefix } from '../nftables/storage-rules.ts';
import { noDelegationsFile, noDelegationsUnit } from './delegations.ts';

/** Only root can enter this folder. */
export const dataRunFolder = '/run/clusteros-data';

const script = readScript(new URL('./serve-folder.sh', import.meta.url));

export interface Export {
  readonly port: number;
  /** A mount point. */
  readonly folder: string;
  readonly readOnly: boolean;
  /** Tells this server from all others, and stays the same when it restarts. */
  readonly name: string;
  /** The interface through which the members reach it. */
  readonly device: string;
}

const unitOf = (port: number) => `clusteros-data-server-${port}.service`;
const unitFileOf = (port: number) => `/run/systemd/system/${unitOf(port)}`;
const scriptFileOf = (port: number) => `${dataRunFolder}/server-${port}.sh`;
/** In /var/lib. It lists the clients that may reclaim their locks. */
const stateFolderOf = (port: number) => `clusteros-nfs-${port}`;
const linksOn = (host: Host) => host.listFolder('/sys/class/net');

/** The machine's own programs write through the server, so a shutdown ends them first. */
const writersUnits = 'remote-fs.target systemd-user-sessions.service';

const unitText = ({ port, folder }: Export) => `${confMark}
[Unit]
Description=NFS server for a data folder
Requires=${noDelegationsUnit}
After=network.target ${noDelegationsUnit}
Before=${writersUnits}
StartLimitIntervalSec=0
RequiresMountsFor=${folder}

[Service]
Type=notify
NotifyAccess=all
PrivateNetwork=yes
PrivateMounts=yes
InaccessiblePaths=-/etc/nfs.conf -/etc/nfs.conf.d
StateDirectory=${stateFolderOf(port)}
StateDirectoryMode=0700
Environment=LC_ALL=C
ExecStart=unshare --uts bash ${scriptFileOf(port)}
ExecReload=exportfs -f
KillMode=mixed
TimeoutStartSec=45
TimeoutStopSec=20
LogRateLimitBurst=20
${controlPlane.join('\n')}
`;

export const hasFolderServers = async (host: Host): Promise<boolean> =>
  (await linksOn(host)).some(name => name.startsWith(linkPrefix));

/** Starts no program. */
export const isServerRunning = async (host: Host, port: number): Promise<boolean> =>
  (await linksOn(host)).includes(`${linkPrefix}${port}`) &&
  (await runningAmong(host, [unitOf(port)])).length > 0;

/** Starts the server, or starts it again. @throws ServiceError */
export async function startFolderServer(host: Host, wanted: Export): Promise<void> {
  const { port, folder, readOnly, name, device } = wanted;
  const hasModule = /\bnfsd$/m.test(await textOrEmpty(host, '/proc/filesystems'));
  if (!hasModule) await runUnconfined(host, ['modprobe', 'nfsd']);
  // `secure` admits only low ports, also while somebody has flushed the firewall. `mountpoint` never exports the folder below the mount.
  const options = `${readOnly ? 'ro' : 'rw'},sync,secure,mountpoint,fsid=0,no_subtree_check,no_root_squash`;
  const variables = {
    folder,
    options,
    name,
    link: `${linkPrefix}${port}`,
    mtu: Number(await textOf(host, `/sys/class/net/${device}/mtu`)),
    own_ip: folderServerIp(port),
    client_ip: serviceIp,
  };
  await keepFiles(host, { [scriptFileOf(port)]: withVariables(script, variables) });
  await keepUnits(host, { [unitFileOf(port)]: unitText(wanted), ...noDelegationsFile });
  await systemctl(host, 'restart', unitOf(port)).catch(() => {
    throw new ServiceError(
      newProblem('data-unit-failed', { what: 'its NFS server does not start', unit: unitOf(port) }),
    );
  });
}

/** Makes the server look up the users' groups again. @throws ServiceError */
export async function refreshGroups(host: Host, port: number): Promise<void> {
  await systemctl(host, 'reload', unitOf(port));
}

/** The clients wait, and get their locks back from the next start. @throws ServiceError */
export async function stopFolderServer(host: Host, port: number): Promise<void> {
  if ((await textOf(host, unitFileOf(port))) !== undefined) await systemctl(host, 'stop', unitOf(port));
}

/** Stops the server, and deletes its own files. @throws ServiceError */
export async function removeFolderServer(host: Host, port: number): Promise<void> {
  await stopFolderServer(host, port);
  await runChecked(host, 'rm', ['-rf', '--one-file-system', `/var/lib/${stateFolderOf(port)}`]);
  await keepUnits(host, { [unitFileOf(port)]: undefined, [scriptFileOf(port)]: undefined });
}
