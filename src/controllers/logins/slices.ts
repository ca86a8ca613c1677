// Limits what logins can take from jobs (systemd.resource-control(5)).

import { confMark, textOf, textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { hasDesktop, keepUnits, systemctl } from '../../host/systemd.ts';
import { gpusOf } from '../../integrations/gpu/inventory.ts';
import { sharesOf } from '../../model/division.ts';
import { hasOwner } from '../../model/tags.ts';
import type { ClusterView, ViewNode } from '../../model/view.ts';

const rootUnit = 'clusteros-root-login.service';
const dropIn = (slice: string) => `/etc/systemd/system/${slice}.slice.d/40-clusteros.conf`;
const files = {
  all: dropIn('user'),
  each: dropIn('user-'),
  root: dropIn('user-0'),
  rootUnit: `/etc/systemd/system/${rootUnit}`,
};

/** Root's logins are in user.slice too, so the slice gets this much more while root is logged in. */
const rootMib = 1024;

/** systemd has no list of denied devices. These patterns match every driver in /proc/devices except nvidia*, drm and kfd. */
const noGpus = `DevicePolicy=closed
${['block-*', 'char-[!ndk]*', 'char-n[!v]*', 'char-nv[!i]*', 'char-d[!r]*', 'char-k[!f]*'].map(each => `DeviceAllow=${each} rwm\n`).join('')}`;

const rootUnitText = (mib: number) => `${confMark}
[Unit]
Description=Room for root's login, even if users have taken all their memory
StopWhenUnneeded=yes
StartLimitIntervalSec=0

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=systemctl set-property --runtime user.slice MemoryMax=${mib + rootMib}M
ExecStop=systemctl set-property --runtime user.slice MemoryMax=${mib}M
`;

export async function removeLimits(host: Host): Promise<void> {
  if ((await textOf(host, files.rootUnit)) === undefined) return;
  await systemctl(host, 'stop', rootUnit);
  await systemctl(host, 'set-property', '--runtime', 'user.slice', 'MemoryMax=infinity');
  await keepUnits(host, Object.fromEntries(Object.values(files).map(path => [path, undefined])));
}

/** Memory of all logins that the kernel cannot reclaim, in MiB. */
async function usedMib(host: Host, kinds = /^(?:anon|shmem) (\d+)/gm): Promise<number> {
  const lines = (await textOrEmpty(host, '/sys/fs/cgroup/user.slice/memory.stat')).matchAll(kinds);
  return [...lines].reduce((sum, [, bytes]) => sum + Number(bytes), 0) / 2 ** 20;
}

/** @throws Error if files in a tmpfs take most of the logins' memory. They stay after their owner has logged out. */
export async function checkRoom(host: Host): Promise<void> {
  const [mib, limitMib] = [await usedMib(host, /^shmem (\d+)/gm), await presentLimitMib(host)];
  if (mib > 0.7 * limitMib)
    throw new Error('files take most of their memory: delete large files in /tmp and /dev/shm');
}

const presentLimitMib = async (host: Host) =>
  Number(/^MemoryMax=(\d+)/m.exec(await textOrEmpty(host, files.all))?.[1] ?? Number.POSITIVE_INFINITY);

/** @throws Error with the reason why logins are not limited, and the fix */
export async function keepLimits(host: Host, view: ClusterView, own: ViewNode): Promise<void> {
  const shares = sharesOf(view, own);
  if (!shares?.logins.memoryMib) return;
  const isGraphical = hasOwner(own) || (await hasDesktop(host));
  if (isGraphical && !hasOwner(own) && own.tags.kind !== 'server') {
    await removeLimits(host);
    throw new Error(
      `the machine has a desktop: run "clusterctl member tag ${own.name} kind=workstation", or use kind=laptop or kind=server`,
    );
  }
  const mib = shares.logins.memoryMib + shares.desktop.memoryMib;
  // One user must leave room for the others to log in.
  const eachMib = mib - Math.ceil(shares.logins.memoryMib / 5);
  const hidesGpus = !isGraphical && (await gpusOf(host).cards(view.wallMs)).length > 0;
  if (mib < (await presentLimitMib(host)) && (await usedMib(host)) > eachMib)
    throw new Error(
      `they already use more than their ${mib} MiB: end their programs, or run "clusterctl member share set --login-memory SIZE"`,
    );
  const hasChanged = await keepUnits(host, {
    [files.all]: `${confMark}\n[Slice]\nMemoryMax=${mib}M\n${hasOwner(own) ? '' : 'MemorySwapMax=0\nCPUWeight=10\nIOWeight=10\n'}`,
    [files.each]: `${confMark}\n[Slice]\nMemoryMax=${eachMib}M\n${hidesGpus ? noGpus : ''}`,
    // This replaces the drop-in of the same name above.
    [files.root]: `${confMark}\n[Unit]\nWants=${rootUnit}\nAfter=${rootUnit}\n`,
    [files.rootUnit]: rootUnitText(mib),
  });
  if (hasChanged) await systemctl(host, 'restart', rootUnit);
  const canLimit = (await textOrEmpty(host, '/sys/fs/cgroup/cgroup.controllers')).includes('memory');
  if (
    canLimit &&
    (await host.which('sshd')) &&
    !(await textOrEmpty(host, '/etc/pam.d/common-session')).includes('pam_systemd')
  )
    throw new Error('run "clusterctl package add libpam-systemd"');
}
