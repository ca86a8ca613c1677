// Hides each user's processes from the other users, because command lines contain tokens (proc(5), hidepid).
// The mount names no group, so group 0 still sees everything. Root's daemons need that if they lack CAP_SYS_PTRACE.

import { dirname } from 'node:path';
import { confMark, keepFiles, textOf } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { fstabEntries, readMountedTrees } from '../../host/mounts.ts';
import { hasDesktop, keepUnits, runningAmong, runUnconfined, systemctl } from '../../host/systemd.ts';

const unit = 'clusteros-hide-processes.service';
const unitFolder = '/etc/systemd/system';
const files = {
  unit: `${unitFolder}/${unit}`,
  // The agent may start long after the first login.
  atBoot: `${unitFolder}/sysinit.target.d/40-clusteros-hide-processes.conf`,
  busPolicy: '/etc/dbus-1/system.d/clusteros-hide-processes.conf',
};

const unitText = `${confMark}
[Unit]
Description=Hide each user's processes from the other users
DefaultDependencies=no
After=systemd-remount-fs.service
Before=sysinit.target
ConditionPathIsSymbolicLink=!${unitFolder}/display-manager.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=mount -o remount,hidepid=invisible /proc
`;

const denial = (type: string, method: string) =>
  `    <deny send_destination="org.freedesktop.systemd1" send_interface="org.freedesktop.systemd1.${type}" send_member="${method}"/>\n`;
const denials = [
  denial('Manager', 'GetUnitProcesses'),
  ...['Mount', 'Scope', 'Service', 'Slice', 'Socket', 'Swap'].map(type => denial(type, 'GetProcesses')),
];
/** systemd would read the command lines for anybody who runs `systemctl status`. Its own policy still allows root everything. */
const busPolicyText = `<!-- ${confMark} -->
<busconfig>
  <policy context="default">
${denials.join('')}  </policy>
</busconfig>
`;

/** Services that run as system accounts, and must see all processes. A restart harms none of them. */
const observers = [
  'polkit',
  'nagios-nrpe-server',
  'netdata',
  'node_exporter',
  'prometheus-node-exporter',
  'prometheus-process-exporter',
  'snmpd',
  'telegraf',
  'zabbix-agent',
  'zabbix-agent2',
].map(name => `${name}.service`);
const exemptionOf = (service: string) => `${unitFolder}/${service}.d/40-clusteros-hide-processes.conf`;
/** With these, systemd mounts a new /proc for the service, which hides nothing. */
const exemptionText = `${confMark}\n[Service]\nPrivateMounts=yes\nMountAPIVFS=yes\n`;

const hidepidIn = (options: readonly string[] = []) => options.find(each => each.startsWith('hidepid='));

const hidepidInFstab = async (host: Host) =>
  hidepidIn((await fstabEntries(host)).findLast(({ folder }) => folder === '/proc')?.options);

/** The kernel lists the option only while it is on. */
const isHidden = async (host: Host) =>
  hidepidIn((await readMountedTrees(host)).findLast(({ folder }) => folder === '/proc')?.options) !==
  undefined;

/** Whether the machine's owner has set hidepid herself, in fstab(5) or otherwise. Her value counts, even if it is `off`. */
async function hasOwnersSetting(host: Host): Promise<boolean> {
  if ((await hidepidInFstab(host)) !== undefined) return true;
  return (await textOf(host, files.unit)) === undefined && (await isHidden(host));
}

async function installedObservers(host: Host): Promise<readonly string[]> {
  const folders = [unitFolder, '/usr/lib/systemd/system', '/lib/systemd/system'];
  const installed = (await Promise.all(folders.map(folder => host.listFolder(folder)))).flat();
  return observers.filter(service => installed.includes(service));
}

/** Changes when {@link keepProcessesHidden} has something to do, except after a change of the mount itself. */
export const hidingInputs = async (host: Host): Promise<string> =>
  `${await hasDesktop(host)} ${await hidepidInFstab(host)} ${await runningAmong(host, observers)}`;

async function hide(host: Host): Promise<void> {
  await keepUnits(host, {
    [files.unit]: unitText,
    [files.atBoot]: `${confMark}\n[Unit]\nWants=${unit}\n`,
  });
  for (const service of await installedObservers(host))
    if (await keepUnits(host, { [exemptionOf(service)]: exemptionText }))
      await systemctl(host, 'try-restart', '--no-block', service);
  if (!(await isHidden(host))) await systemctl(host, 'restart', unit);
}

/** Gives /proc back as fstab has it. The unit's file goes last, because it says that the option is ours. */
async function undoHiding(host: Host): Promise<void> {
  if ((await textOf(host, files.unit)) === undefined) return;
  const option = (await hidepidInFstab(host)) ?? 'hidepid=off';
  if (await isHidden(host)) await runUnconfined(host, ['mount', '-o', `remount,${option}`, '/proc']);
  await systemctl(host, 'stop', unit);
  const dropIns = [...observers.map(exemptionOf), files.atBoot];
  await keepUnits(host, Object.fromEntries([...dropIns, files.unit].map(path => [path, undefined])));
  // rmdir leaves a folder that is not empty.
  await host.run('rmdir', dropIns.map(dirname), { timeoutMs: commandTimeoutMs });
}

/** The bus notices a new file only if its folder was there at the start. */
async function keepBusPolicy(host: Host, text: string | undefined): Promise<void> {
  if (!(await keepFiles(host, { [files.busPolicy]: text }))) return;
  for (const bus of await runningAmong(host, ['dbus.service', 'dbus-broker.service']))
    await systemctl(host, 'reload', bus);
}

/** @throws ServiceError */
export async function keepProcessesHidden(host: Host): Promise<void> {
  if (await hasDesktop(host)) return await showProcesses(host);
  await ((await hasOwnersSetting(host)) ? undoHiding(host) : hide(host));
  await keepBusPolicy(host, (await isHidden(host)) ? busPolicyText : undefined);
}

/** @throws ServiceError */
export async function showProcesses(host: Host): Promise<void> {
  await undoHiding(host);
  await keepBusPolicy(host, undefined);
}
