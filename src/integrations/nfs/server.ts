// Mounts the volume, and exports it with the kernel's NFS server. The units are in /run, so a machine never serves at boot by itself.

import { confMark, keepFiles, logEnd, textOf, textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { evictUsers } from '../../host/port-holders.ts';
import { codeOf } from '../../host/read-file.ts';
import { runChecked } from '../../host/run-checked.ts';
import { readScript, withVariables } from '../../host/scripts.ts';
import { controlPlane, keepUnits, runningAmong, systemctl } from '../../host/systemd.ts';
import { nfsPort, serviceIp } from '../../model/home.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import { ServiceError } from '../../model/service-error.ts';
import { noDelegationsFile, noDelegationsUnit } from './delegations.ts';
import { hasFolderServers } from './folder-server.ts';

/** Only root can enter this folder. */
export const runFolder = '/run/clusteros-home';
/** Exists only while this member serves. */
export const volumeFolder = `${runFolder}/volume`;
/** What the members see at /cluster. */
export const exportedFolder = `${volumeFolder}/files`;
const exportsFile = `${runFolder}/exports`;
const scriptFile = `${runFolder}/start-nfsd.sh`;

const mountErrorsFile = `${runFolder}/mount-errors`;

export const volumeUnit = 'clusteros-home-volume.service';
export const serverUnit = 'clusteros-home-nfsd.service';
const clientsUnit = 'clusteros-home-nfsdcld.service';
const exportsUnit = 'clusteros-home-mountd.service';
const groupsUnit = 'clusteros-home-groups';
const units = [volumeUnit, clientsUnit, exportsUnit, `${groupsUnit}.path`, serverUnit];
/** The kernel has only one server, and the package starts it even without exports. */
const distributionUnits = ['nfs-server.service', 'nfs-mountd.service', 'nfsdcld.service'];

const script = readScript(new URL('./start-nfsd.sh', import.meta.url));
const onVolume = `Requires=${volumeUnit}\nAfter=${volumeUnit}`;
const ownSettings = 'InaccessiblePaths=-/etc/nfs.conf -/etc/nfs.conf.d';

function unitTexts(device: string): Readonly<Record<string, string>> {
  const texts = {
    [volumeUnit]: `Description=Volume of the shared folders
Requires=proc-fs-nfsd.mount rpc_pipefs.target
After=proc-fs-nfsd.mount rpc_pipefs.target network.target tailscaled.service

[Service]
Type=oneshot
RemainAfterExit=yes
Environment=LC_ALL=C
StandardError=append:${mountErrorsFile}
ExecStart=mkdir --parents ${volumeFolder} ${runFolder}/state
ExecStart=mount -t xfs -o noatime,nosuid,nodev,nosymfollow,usrquota,prjquota,logbsize=256k ${device} ${volumeFolder}
ExecStart=mkdir --parents ${exportedFolder} ${volumeFolder}/clients
ExecStopPost=-umount --lazy ${volumeFolder}
# This also takes the mount out of the namespaces of users, who could otherwise keep the server from moving (mount_namespaces(7)).
ExecStopPost=rmdir ${volumeFolder}`,
    [clientsUnit]: `Description=Clients that may reclaim locks in the shared folders
${onVolume}

[Service]
Type=forking
ExecStart=nfsdcld --storagedir ${volumeFolder}/clients
LogRateLimitBurst=20
${controlPlane.join('\n')}`,
    [exportsUnit]: `Description=Export of the shared folders
${onVolume}

[Service]
Type=forking
# Somebody's "exportfs -r" must not end this export.
BindPaths=${runFolder}/state:/var/lib/nfs ${exportsFile}:/etc/exports
TemporaryFileSystem=/etc/exports.d
${ownSettings}
ExecStartPre=exportfs -r
# A request has room for only 16 groups, so the server looks them up itself.
ExecStart=rpc.mountd --no-nfs-version 3 --no-udp --no-tcp --manage-gids
ExecReload=exportfs -r
${controlPlane.join('\n')}`,
    [`${groupsUnit}.path`]: `Description=Changes of the groups, for the shared folders
DefaultDependencies=no
PartOf=${volumeUnit}

[Path]
PathChanged=/etc/group`,
    [`${groupsUnit}.service`]: `Description=Make the server of the shared folders look the groups up again
StartLimitIntervalSec=0

[Service]
Type=oneshot
ExecStart=exportfs -f`,
    [serverUnit]: `Description=Server of the shared folders
${onVolume} ${clientsUnit} ${exportsUnit} ${noDelegationsUnit}
Requires=${noDelegationsUnit}

[Service]
Type=oneshot
RemainAfterExit=yes
${ownSettings}
ExecStart=unshare --uts sh ${scriptFile}
ExecStopPost=rpc.nfsd 0
ExecStopPost=exportfs -f`,
    ...Object.fromEntries(
      distributionUnits.map(unit => [`${unit}.d/clusteros.conf`, `ConditionPathExists=!${volumeFolder}`]),
    ),
  };
  return Object.fromEntries(
    Object.entries(texts).map(([name, text]) => [
      `/run/systemd/system/${name}`,
      `${confMark}\n[Unit]\n${text}\n`,
    ]),
  );
}

/** Whether the machine's owner exports something. */
export async function hasOwnExports(host: Host): Promise<boolean> {
  const more = (await host.listFolder('/etc/exports.d')).filter(name => name.endsWith('.exports'));
  const files = ['/etc/exports', '/var/lib/nfs/etab', ...more.map(name => `/etc/exports.d/${name}`)];
  return (await Promise.all(files.map(each => textOrEmpty(host, each)))).some(text =>
    /^\s*[^#\s]/m.test(text),
  );
}

/** The kernel counts the threads of all servers together. So beside those of data folders, only the port tells. */
async function hasThreads(host: Host): Promise<boolean> {
  if (!/^th [1-9]/m.test(await textOrEmpty(host, '/proc/net/rpc/nfsd'))) return false;
  if (!(await hasFolderServers(host))) return true;
  return (await runChecked(host, 'ss', ['-Hltn', `sport = :${nfsPort}`])) !== '';
}

/** Whether all parts of the server run. Never waits for the volume. */
export async function isExporting(host: Host): Promise<boolean> {
  const services = units.filter(name => name.endsWith('.service'));
  return (await runningAmong(host, services)).length === services.length && (await hasThreads(host));
}

/** Stops the distribution's server if it has nothing to serve. @throws ServiceError */
export async function stopIdleServer(host: Host): Promise<void> {
  const running = await runningAmong(host, distributionUnits);
  if (running.length === 0 || (await hasOwnExports(host))) return;
  // nfsdcld goes first, because it can fill the journal in a busy loop once the server has stopped.
  for (const unit of running.toReversed()) await systemctl(host, 'stop', unit);
}

/** Exports the folders to these IPv4 addresses. `secure` admits only low ports, from which the firewall lets no user connect. @throws ServiceError */
export async function keepExports(host: Host, addresses: readonly string[]): Promise<void> {
  const options = 'rw,sync,secure,no_wdelay,fsid=0,no_subtree_check,no_root_squash';
  // While somebody has flushed the firewall, the server's own requests arrive untranslated, and must not fail.
  const text = [serviceIp, ...addresses].map(ip => `${exportedFolder} ${ip}(${options})\n`).join('');
  if (!(await keepFiles(host, { [exportsFile]: text }))) return;
  if ((await runningAmong(host, [exportsUnit])).length === 0) return;
  await systemctl(host, 'reload', exportsUnit).catch(async error => {
    // Without the file, the next pass tries again.
    await host.removeFile(exportsFile);
    throw error;
  });
}

/** Loads the units. A standby does that too, which shortens the pause when it takes over. @throws ServiceError */
export async function prepareServer(host: Host, device: string, volume: string): Promise<void> {
  await keepFiles(host, {
    [scriptFile]: withVariables(script, { port: nfsPort, name: `clusteros-${volume}` }),
  });
  await keepUnits(host, { ...unitTexts(device), ...noDelegationsFile });
}

/** Starts the parts that do not run. @throws ServiceError */
export async function startServer(host: Host): Promise<void> {
  await unmuteServer(host);
  await stopIdleServer(host);
  if ((await runningAmong(host, distributionUnits)).length > 0)
    throw new ServiceError(newProblem('other-nfs-server'));
  if (!(await hasThreads(host)) && (await runningAmong(host, [serverUnit])).length > 0)
    await systemctl(host, 'stop', serverUnit, clientsUnit);
  await evictUsers(host, [nfsPort]);
  await runChecked(host, 'nft', [holdingErrors]);
  await host.removeFile(mountErrorsFile);
  await systemctl(host, 'start', ...units).catch(async error => {
    const errors = await logEnd(host, mountErrorsFile);
    const [why] =
      /Structure needs cleaning|bad superblock|can't read superblock|Bad message/.exec(errors) ?? [];
    if (why) throw new ServiceError(newProblem('volume-damaged', { why: `mount says "${why}"` }));
    const [first = ''] = errors.split('\n');
    throw first === '' ? error : new ServiceError(newProblem('unit-failed', { cause: first }));
  });
}

/** Stops the server, and unmounts the volume. Clients wait. @throws ServiceError */
export async function stopServer(host: Host): Promise<void> {
  if (await textOf(host, `/run/systemd/system/${volumeUnit}`)) await systemctl(host, 'stop', ...units);
}

const muteTable = 'table ip clusteros_mute';
const unmuting = `add ${muteTable}; delete ${muteTable}`;
const muteChain = `chain output { type filter hook output priority filter; tcp sport ${nfsPort} reject with tcp reset; }`;
/** The script for nft(8) that {@link muteServer} runs. */
export const muting = `${unmuting}; ${muteTable} { ${muteChain}; }`;

/** Ends each connection on which the server tries to answer. Clients then repeat their requests, and get no errors. @throws ServiceError */
export async function muteServer(host: Host): Promise<void> {
  await runChecked(host, 'nft', [muting]);
}

/** @throws ServiceError */
export async function unmuteServer(host: Host): Promise<void> {
  await runChecked(host, 'nft', [`${unmuting}; ${forgettingErrors}`]);
}

/**
 * Matches a segment that begins with the reply to a COMPOUND whose status is NFS4ERR_IO. After the record mark and the XID, these are the
 * type REPLY, four zeros for an accepted call without a verifier (RFC 5531, section 9), and the status 5 (RFC 8881, section 16.2).
 */
const isErrorReply = (headerWords: number) => {
  const field = (word: number, words: number) => `@th,${32 * (headerWords + word)},${32 * words}`;
  return `tcp doff ${headerWords} ${field(2, 1)} 1 ${field(3, 4)} 0 ${field(7, 1)} 5`;
};
/** TCP's header, without and with time stamps. */
const tcpHeaderWords = [5, 8];
const errorsTable = 'table ip clusteros_errors';
const forgettingErrors = `add ${errorsTable}; delete ${errorsTable}`;

/**
 * Once XFS has shut down, nfsd answers everything with an error, long before the agent can mute it. So the first I/O error mutes the server
 * for its client, which waits and repeats the request. By then the volume is mounted again. An error that has another cause gets through
 * after 20 s, and so do all others in the next ten minutes.
 */
const holdingErrors = `${forgettingErrors}
${errorsTable} {
  set held { type ipv4_addr; flags dynamic, timeout; timeout 20s; }
  set recent { type ipv4_addr; flags dynamic, timeout; timeout 10m; }
  chain hold { ip daddr != @recent add @recent { ip daddr } add @held { ip daddr }; }
  chain output {
    type filter hook output priority filter;
    ${tcpHeaderWords.map(words => `tcp sport ${nfsPort} ${isErrorReply(words)} jump hold`).join('; ')}
    tcp sport ${nfsPort} ip daddr @held reject with tcp reset
  }
}`;

/** Whether XFS has shut the volume down. It then answers every stat(2) with EIO (xfs_vn_getattr), until it is mounted again. Never waits. */
export const hasShutDown = (host: Host): Promise<boolean> =>
  host.versionOf(volumeFolder).then(
    () => false,
    error => (codeOf(error) === 'EIO' ? true : Promise.reject(error)),
  );
