// Stops ordinary users from binding the cluster's ports, with systemd's SocketBindDeny= (systemd.resource-control(5)). The setting is made
// with `set-property`, because systemd does not apply a drop-in to a control group that already exists.
import { textOf } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { evictUsers } from '../../host/port-holders.ts';
import { systemctl } from '../../host/systemd.ts';
import type { Port } from '../../integrations/nftables/ruleset.ts';
import { workerPort } from '../../integrations/slurm/names.ts';
import { storagePorts } from '../../model/home.ts';

/** Without cgroup support in SLURM, jobs run in the unit of slurmd, which itself needs one of the ports. */
const slurmdUnits = 'clusteros-slurmd-';
/** The units in which users can start programs: logins, logins without logind, scheduled commands, and jobs. */
const userUnits = [
  'user.slice',
  'ssh.service',
  'cron.service',
  'atd.service',
  '*slurmstepd.scope',
  `${slurmdUnits}*`,
];

/** The time of systemd's last reload, and what else was known when the ports were last reserved on a host. */
const reservedAfter = new WeakMap<Host, { readonly reload: string; readonly inputs: string }>();

/** Denies `ports` in every unit that does not deny them yet. The settings last until the next boot. @throws ServiceError */
export async function reservePorts(host: Host, ports: readonly Port[]): Promise<void> {
  // Each reload recreates the folders of the generators in /run/systemd (systemd.generator(7)). Without one, only a transient unit can be new.
  const transient = (await host.listFolder('/run/systemd/transient')).filter(name => name.includes('slurm'));
  const inputs = JSON.stringify([await host.versionOf('/run/systemd'), transient, ports]);
  if (reservedAfter.get(host)?.inputs === inputs) return;
  // A reload makes systemd 257 detach the BPF programs, although it still shows the setting. Setting it again attaches them.
  const reload = await systemctl(host, 'show', '--property=UnitsLoadTimestampMonotonic');
  const isStale = reservedAfter.get(host)?.reload !== reload;
  for (const { unit, denied } of await unitsOn(host)) {
    const wanted = ports.filter(({ number }) => !(number === workerPort && unit.startsWith(slurmdUnits)));
    if (!isStale && wanted.every(({ number }) => denied.includes(number))) continue;
    const settings = wanted.map(({ protocol, number }) => `SocketBindDeny=${protocol}:${number}`);
    await systemctl(host, 'set-property', '--runtime', unit, 'SocketBindDeny=', ...settings);
  }
  reservedAfter.set(host, { reload, inputs });
}

/** The kernel's NFS client connects from a free port between 665 and 1023 (sunrpc.min_resvport). A few are enough. */
const clientPorts = [665, 666, 667, 668];

/**
 * Where the lab lets users bind low ports, ends their programs on those that the shared folders need. The kernel binds these by itself and
 * at any time, so there is no start before which to do it.
 */
export async function reclaimLowPorts(host: Host, dataPorts: readonly number[]): Promise<void> {
  const firstOpen = Number((await textOf(host, '/proc/sys/net/ipv4/ip_unprivileged_port_start')) ?? 1024);
  await evictUsers(
    host,
    [...storagePorts, ...dataPorts, ...clientPorts].filter(port => port >= firstOpen),
  );
}

/** Lets users bind all ports again. @throws ServiceError */
export async function releasePorts(host: Host): Promise<void> {
  for (const { unit, denied } of await unitsOn(host))
    if (denied.length > 0) await systemctl(host, 'set-property', '--runtime', unit, 'SocketBindDeny=');
}

async function unitsOn(host: Host): Promise<readonly { unit: string; denied: readonly number[] }[]> {
  const text = await systemctl(host, 'show', '--property=Id,LoadState,SocketBindDeny', ...userUnits);
  return text
    .split('\n\n')
    .filter(each => /^LoadState=loaded$/m.test(each))
    .map(each => ({
      unit: /^Id=(.*)$/m.exec(each)?.[1] ?? '',
      denied: [...each.matchAll(/^SocketBindDeny=\D*(\d+)$/gm)].map(([, port]) => Number(port)),
    }));
}
