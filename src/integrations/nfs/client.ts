// What a member needs in order to mount NFS, and to follow a server that moves. It mounts a fixed address, which its firewall translates.
import { textOf } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { runChecked } from '../../host/run-checked.ts';
import { runUnconfined, setKernelParameter } from '../../host/systemd.ts';
import { nfsPort, serviceIp } from '../../model/home.ts';
import type { Mountable } from '../../model/tasks.ts';

/** See nfs(5), and docs/decisions/0019-consistent-homes.md. */
const options = [
  // Programs wait for the server, and get no errors.
  'hard',
  // Otherwise, a new file stays missing on a member that has looked for it before.
  'lookupcache=positive',
  // After this many seconds, a member notices that another has renamed a file away. The default is up to 60.
  'acdirmin=1',
  'acdirmax=1',
];

/** A lab's own server. Without a version, mount.nfs(8) negotiates the highest that it has. */
export const exportAt = (what: string): Mountable => ({ what, type: 'nfs', options });

/** The server that the firewall has behind this port of the fixed address. */
export const exportAtPort = (port: number): Mountable => ({
  what: `${serviceIp}:/`,
  type: 'nfs',
  // The client tries to connect at least every 5 s * (2 + 1), which is within a new server's grace period.
  options: [...options, 'vers=4.2', `port=${port}`, 'timeo=50', 'retrans=2'],
});

export const replicatedExport = exportAtPort(nfsPort);

const identifierFile = '/sys/fs/nfs/net/nfs_client/identifier';

/** Call this before mounting {@link exportAtPort}. @throws ServiceError */
export async function prepareClient(host: Host, memberId: string): Promise<void> {
  // With an address of the machine itself, no request leaves it while the firewall's rule is missing.
  if (!host.interfaceWith(serviceIp))
    await runChecked(host, 'ip', ['address', 'replace', `${serviceIp}/32`, 'dev', 'lo', 'scope', 'host']);
  if ((await textOf(host, identifierFile)) === undefined) await runUnconfined(host, ['modprobe', 'nfsv4']);
  // Two machines with the same host name would cancel each other's locks.
  if (['', '(null)'].includes((await textOf(host, identifierFile))?.trim() ?? ''))
    await setKernelParameter(host, identifierFile, memberId);
}

/** @throws ServiceError */
export async function removeServiceIp(host: Host): Promise<void> {
  if (host.interfaceWith(serviceIp))
    await runChecked(host, 'ip', ['address', 'delete', `${serviceIp}/32`, 'dev', 'lo']);
}

/** A connection keeps the translation with which it began. Ends those that do not go from `ownIp` to `serverIp`. @throws ServiceError */
export async function followServer(host: Host, ownIp: string, serverIp: string, port: number): Promise<void> {
  if (!host.interfaceWith(serviceIp)) return;
  const filter = ['--proto=tcp', `--orig-dst=${serviceIp}`, `--dport=${port}`];
  const connections = (await runChecked(host, 'conntrack', ['--dump', ...filter]))
    .split('\n')
    .filter(Boolean);
  if (connections.every(line => line.includes(` src=${serverIp} dst=${ownIp} `))) return;
  await runChecked(host, 'conntrack', ['--delete', ...filter]);
  // This only spares TCP's wait for its next retransmission, and not every kernel can do it.
  await host.run('ss', ['--tcp', '--kill', 'dst', `${serviceIp}:${port}`], {
    timeoutMs: commandTimeoutMs,
  });
}
