// Keeps a machine fit for jobs: bounds the logs of the cluster's daemons, and stops logind from suspending the machine or breaking jobs.
import { dirname } from 'node:path';
import { confMark, isGenerated, keepFiles, textOf } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { hostsFile, keepHostNames, writeHosts } from '../../host/host-names.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { isActive, runInUnit, runUnconfined, systemctl } from '../../host/systemd.ts';
import { waitUntil } from '../../host/wait-until.ts';
import { gpusOf } from '../../integrations/gpu/inventory.ts';
import { service } from '../../model/checks.ts';
import { isEvacuating, isShuttingDown } from '../../model/drains.ts';
import { problemText } from '../../model/problems/catalogue.ts';
import { faultOf } from '../../model/report.ts';
import { isLaptop } from '../../model/tags.ts';
import type { ClusterView } from '../../model/view.ts';
import type { RoleGroup } from '../../reconcile/controller.ts';
import { maintain, readyReport } from '../../reconcile/reconciler.ts';
import { shareRootReserve } from './reserve.ts';
import { keepSandboxes } from './sandboxes.ts';

const upkeepRestMs = 60_000;
const options = { timeoutMs: commandTimeoutMs };

export function upkeepGroup(peers: readonly string[], currentView: () => Promise<ClusterView>): RoleGroup {
  const steps = [
    {
      what: 'machine names may not resolve',
      warns: 'machine-upkeep',
      run: (host: Host, view: ClusterView) => keepHostNames(host, view, peers),
    },
    { what: 'users cannot open the AMD GPUs', warns: 'machine-upkeep', run: openAmdCards },
    {
      what: 'confined programs cannot use the shared homes',
      warns: 'machine-upkeep',
      run: (host: Host) => keepSandboxes(host, true),
    },
    { what: 'cannot limit the size of the logs', warns: 'machine-upkeep', run: trimLogs },
    {
      what: 'a full disk would stop SLURM',
      warns: 'machine-upkeep',
      run: (host: Host) => shareRootReserve(host, true),
    },
    { what: 'jobs can fail when their user logs out', warns: 'machine-upkeep', run: keepSemaphores },
    { what: 'cannot prevent suspend', warns: 'machine-upkeep', run: keepAwake },
  ] as const;
  return {
    name: 'upkeep',
    restMs: () => upkeepRestMs,
    async watch(host) {
      return `${(await currentView()).nodes.map(({ ip }) => ip)} ${await textOf(host, hostsFile)}`;
    },
    async pass(host, view) {
      const report = await maintain(steps, host, view, readyReport(service, 'upkeep'));
      return faultOf(report) === undefined ? [] : [report];
    },
  };
}

const amdRules = '/etc/udev/rules.d/70-clusteros-amdgpu.rules';
const amdRulesText = `${confMark}
KERNEL=="kfd", MODE="0666"
KERNEL=="renderD*", DRIVERS=="amdgpu", MODE="0666"
`;

/** Opens AMD's device files to everybody, as NVIDIA's are. SLURM and the limits for logins decide who may use them. */
async function openAmdCards(host: Host, { nowMs }: ClusterView): Promise<void> {
  const cards = (await gpusOf(host).cards(nowMs)).filter(
    ({ vendor, file }) => vendor === 'amd' && file !== '',
  );
  if (cards.length === 0 || (await textOf(host, amdRules)) === amdRulesText) return;
  await runUnconfined(host, ['chmod', '666', '/dev/kfd', ...cards.map(({ file }) => file)]);
  await keepFiles(host, { [amdRules]: amdRulesText });
}

/** Undoes all changes of the upkeep on this machine. @throws ServiceError if systemd refuses */
export async function endUpkeep(host: Host): Promise<void> {
  await writeHosts(host, []);
  await host.removeFile(amdRules);
  await keepSandboxes(host, false);
  await shareRootReserve(host, false);
  if (await isActive(host, inhibitorUnit)) await systemctl(host, 'stop', inhibitorUnit);
  if (!(await isGenerated(host, logindConf))) return;
  await host.removeFile(logindConf);
  await reloadLogind(host);
}

const logFolders = ['/var/log/slurm', '/var/log/munge'];
const logMibMax = 32;
const keptBytes = 4 * 2 ** 20;

/**
 * Empties each log that has grown too large, and keeps its end in NAME.end. Debian's logrotate runs at most once a day, may not be installed,
 * and needs room for a copy, so it cannot protect a disk from a daemon that logs in a loop.
 */
async function trimLogs(host: Host): Promise<void> {
  const args = [...logFolders, '-type', 'f', '-name', '*.log', '-size', `+${logMibMax}M`, '-print0'];
  // find fails if a folder does not exist, but still searches the others.
  const { stdout } = await host.run('find', args, options);
  for (const path of stdout.split('\0').slice(0, -1)) {
    const { text } = await host.readEnd(path, keptBytes);
    await host.emptyFile(path);
    await host.writeFile(`${path}.end`, text, { mode: 0o600 });
  }
}

const logindConf = '/etc/systemd/logind.conf.d/60-clusteros.conf';
const logindText = `${confMark}
[Login]
# A job is not a login session, so logind would delete its semaphores and shared memory when its user logs out.
RemoveIPC=no
`;

async function keepSemaphores(host: Host): Promise<void> {
  if ((await textOf(host, logindConf)) === logindText) return;
  await host.ensureFolder(dirname(logindConf), { mode: 0o755 });
  await host.writeFile(logindConf, logindText, { mode: 0o644 });
  await reloadLogind(host).catch(async error => {
    // Without the file, the next pass tries again.
    await host.removeFile(logindConf);
    throw error;
  });
}

/** A restart would end the desktop sessions, and systemd 252 has no reload command for logind. */
async function reloadLogind(host: Host): Promise<void> {
  const unit = 'systemd-logind.service';
  if (await isActive(host, unit)) await systemctl(host, 'kill', '--signal=HUP', unit);
}

const inhibitorUnit = 'clusteros-awake.service';

/** Holds an inhibitor lock (systemd-inhibit(1)) until the member is drained for maintenance. The lock outlives the agent, as jobs do. */
async function keepAwake(host: Host, { nodes, self }: ClusterView): Promise<void> {
  // Only logind suspends a machine automatically, and it needs D-Bus.
  if (!(await host.listFolder('/run/dbus')).includes('system_bus_socket')) return;
  const own = nodes.find(({ id }) => id === self.id);
  // A laptop must sleep when its lid is closed.
  const maySleep =
    own !== undefined && (isLaptop(own) || (isEvacuating(own) && own.drain?.phase === 'drained'));
  const hasLock = await isActive(host, inhibitorUnit);
  if (maySleep && hasLock) await systemctl(host, 'stop', inhibitorUnit);
  if (maySleep || hasLock || (own && isShuttingDown(own))) return;
  const why = `--why=The cluster is using this machine. To suspend it, first run: clusterctl member drain ${self.name}`;
  const lock = [
    'systemd-inhibit',
    '--what=sleep:handle-lid-switch',
    '--who=ClusterOS',
    why,
    'sleep',
    'infinity',
  ];
  await runInUnit(host, lock, { unit: inhibitorUnit }, options);
  const isListed = async () =>
    (await host.run('systemd-inhibit', ['--list', '--no-pager'], options)).stdout.includes('ClusterOS');
  if (!(await waitUntil(host, { timeoutMs: 5000, pollMs: 250 }, isListed)))
    throw new Error(problemText('inhibitor-missing', { unit: inhibitorUnit }));
}
