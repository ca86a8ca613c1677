// Mounts the shared home folders on every member. Uses a systemd unit so that they are also mounted at boot.
import type { ClusterView, ServiceReport } from '../cluster-view.ts';
import { confMark, isGenerated, textOf, textOrEmpty } from '../file-text.ts';
import type { Host, Outcome } from '../host.ts';
import { commandTimeoutMs } from '../limits.ts';
import { Waiting } from '../reconciler.ts';
import { oneLine, ServiceError, serviceErrorFrom } from '../service-error.ts';
import { controlPlane, systemctl } from '../systemd.ts';
import { ensureCertificate } from './certificate.ts';
import { type Home, keepEntries } from './entries.ts';
import { homeAnswerTimeoutMs, mountTimeoutMs } from './limits.ts';
import { files, volumeName, volumesFolder } from './names.ts';
import { storageMembers, storageReport } from './placement.ts';
import { removeRepairMount } from './repair-mount.ts';
import { homeFolder, service, settingsIn } from './settings.ts';

const unit = 'home.mount';

/**
 * Mounts or unmounts the home folders according to the settings. Resolves with a report, or with an empty list if the settings have never
 * been changed.
 */
export async function mountHome(
  host: Host,
  view: ClusterView,
  homes: readonly Home[],
): Promise<readonly ServiceReport[]> {
  const settings = settingsIn(view);
  // This version of ClusterOS cannot read the settings, so change nothing.
  if (!settings) return [];
  const report = { service, role: 'mount', token: 0, step: '', reason: '', detail: '' } as const;
  const version = view.settings[service]?.version ?? 0;
  try {
    if (settings.storage === 'none') {
      await unmountHome(host);
      return version === 0 ? [] : [{ ...report, state: 'released', settingsVersion: version }];
    }
    await mount(host, await unitText(host, view, settings.storage));
    const detail = await freeSpace(host);
    const entries = await keepEntries(host, view, settings.storage === 'replicated', homes);
    return [
      {
        ...report,
        state: 'ready',
        settingsVersion: version,
        ...entries,
        detail: oneLine(entries.detail ?? detail),
      },
    ];
  } catch (error) {
    if (error instanceof Waiting)
      return [{ ...report, state: 'starting', step: 'mount', detail: error.message }];
    const { reason, message } = serviceErrorFrom(error);
    return [{ ...report, state: 'failing', step: 'mount', reason, detail: message }];
  }
}

/** Unmounts the home folders, if ClusterOS mounted them. @throws ServiceError while they are in use */
export async function unmountHome(host: Host): Promise<void> {
  await removeRepairMount(host);
  if (!(await isGenerated(host, files.mountUnit))) return;
  // Stop the unit before disabling it. If stopping fails because the folders are in use, the unit stays enabled, in case the operator
  // reverts the settings.
  await systemctl(host, 'stop', unit);
  await systemctl(host, 'disable', unit);
  await host.removeFile(files.mountUnit);
}

/** True if /home is the shared file system rather than a local disk. */
export async function isMounted(host: Host): Promise<boolean> {
  const { type = '' } = (await presentMount(host)) ?? {};
  return type === 'fuse.glusterfs' || /^nfs4?$/.test(type);
}

/**
 * The file system that is mounted at /home, if any. Reads only the kernel's mount table, because accessing the folder can hang.
 */
async function presentMount(host: Host): Promise<Present | undefined> {
  const lines = (await textOrEmpty(host, '/proc/self/mounts')).split('\n').map(line => line.split(' '));
  // If several file systems are mounted there, only the last one is visible.
  const [source = '', , type = ''] = lines.findLast(([, folder]) => folder === homeFolder) ?? [];
  return type === '' ? undefined : { source, type };
}

type Present = { readonly source: string; readonly type: string };

/** Returns the text of the mount unit. @throws Waiting while no member stores the home folders */
async function unitText(host: Host, view: ClusterView, storage: string): Promise<string> {
  if (storage !== 'replicated') {
    await need(host, 'mount.nfs', 'nfs-common');
    return unitFor(storage, 'nfs', ['vers=4.2', 'hard']);
  }
  await need(host, 'mount.glusterfs', 'glusterfs-client');
  const members = storageMembers(view);
  const isReady = members.some(each => storageReport(each)?.state === 'ready');
  const [first, ...others] = members.map(({ ip }) => ip);
  // Wait for a storage member to become ready only if the folders are not mounted yet. Mounted folders stay available while the volume
  // changes.
  if ((!isReady && !(await isMounted(host))) || first === undefined)
    throw new Waiting('mount', 'waiting for a member that stores the home folders');
  await ensureCertificate(host, view);
  const more = others.length === 0 ? [] : [`backup-volfile-servers=${others.join(':')}`];
  return unitFor(`${first}:/${volumeName}`, 'glusterfs', more);
}

function unitFor(what: string, type: string, options: readonly string[]): string {
  return `${confMark}
[Unit]
Description=Home folders of the cluster

[Mount]
What=${what}
Where=${homeFolder}
Type=${type}
Options=${[...options, '_netdev', 'nosuid', 'nodev'].join(',')}
TimeoutSec=${mountTimeoutMs / 1000}
${controlPlane.join('\n')}

[Install]
WantedBy=remote-fs.target
`;
}

/** Writes the unit and mounts the folders if necessary. @throws ServiceError */
async function mount(host: Host, text: string): Promise<void> {
  const former = await textOf(host, files.mountUnit);
  const present = await presentMount(host);
  if (!former?.startsWith(confMark) && (present !== undefined || former !== undefined)) {
    const fix = `back up its files, remove it from /etc/fstab, and run "umount ${homeFolder}"`;
    throw new ServiceError(
      'home-in-use',
      true,
      `${homeFolder} is a separate file system on this machine: ${fix}`,
    );
  }
  if (former !== text) await host.writeFile(files.mountUnit, text, { mode: 0o644 });
  // Enabling the unit also makes systemd reload the unit file.
  if (former !== text || !(await isEnabled(host))) await systemctl(host, 'enable', unit);
  if (!present) {
    // This placeholder file stops pods from writing to the local disk while the folders are not mounted. Mounting the folders hides the
    // file.
    const hint = 'The shared home folders are not mounted.\n';
    await host.writeFile(volumesFolder, hint, { mode: 0o600 });
    await systemctl(host, 'start', unit);
    return;
  }
  // If the GlusterFS client process has exited (ENOTCONN), the folders must be remounted. A client that is only cut off gives the same
  // error, but reconnects automatically, whereas a new mount would fail and expose the local disk.
  const isBroken = (await statHome(host)).stderr.includes('not connected') && !(await hasClient(host));
  // If the folders are in use, the restart fails and the next pass retries it.
  if (isBroken || !isWanted(present, text)) await systemctl(host, 'restart', unit);
}

async function hasClient(host: Host): Promise<boolean> {
  const args = ['--uid', '0', '--full', `^\\S*/glusterfs .* ${homeFolder}$`];
  return (await host.run('pgrep', args, { timeoutMs: commandTimeoutMs })).exitCode === 0;
}

/** Whether the unit is enabled and systemd has loaded the current unit file. A pass can be interrupted before either step. */
async function isEnabled(host: Host): Promise<boolean> {
  const properties = '--property=UnitFileState,NeedDaemonReload';
  const { stdout } = await host.run('systemctl', ['show', properties, unit], { timeoutMs: commandTimeoutMs });
  return /^UnitFileState=enabled$/m.test(stdout) && /^NeedDaemonReload=no$/m.test(stdout);
}

/**
 * Whether the mounted file system matches the unit file. The address of the GlusterFS server does not matter, because GlusterFS notifies
 * its clients when the storage members change.
 */
function isWanted({ source, type }: Present, text: string): boolean {
  if (/^Type=glusterfs$/m.test(text)) return type === 'fuse.glusterfs';
  return text.replace(/^What=(.+)\/$/m, 'What=$1').includes(`\nWhat=${source.replace(/(.)\/$/, '$1')}\n`);
}

/** Queries the size of the mounted file system. Fails if the storage is not responding. */
function statHome(host: Host): Promise<Outcome> {
  // Use the C locale so that the error message is not translated.
  const command = ['LC_ALL=C', 'stat', '--file-system', '--format', '%a %b %S', homeFolder];
  return host.run('env', command, { timeoutMs: homeAnswerTimeoutMs });
}

/** Returns the free space as text, rounded so that the report rarely changes. @throws ServiceError if the storage is not responding */
async function freeSpace(host: Host): Promise<string> {
  const { exitCode, stdout } = await statHome(host);
  if (exitCode !== 0)
    throw new ServiceError(
      'home-unavailable',
      false,
      `${homeFolder} is not responding, so programs that use it will hang: check the machines that store the home folders`,
    );
  const [free = 0, all = 0, blockBytes = 0] = stdout.split(' ').map(Number);
  const gib = (blocks: number) => Number(((blocks * blockBytes) / 2 ** 30).toPrecision(2));
  return `${gib(free)} of ${gib(all)} GiB free`;
}

/** @throws ServiceError if the program is not installed */
async function need(host: Host, program: string, name: string): Promise<void> {
  if ((await host.which(program)) === undefined)
    throw new ServiceError(
      'program-missing',
      true,
      `${program} is not installed: run "apt-get install ${name}"`,
    );
}
