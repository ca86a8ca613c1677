// Creates this machine's identity on its first boot, and detects a disk that comes from another machine. In that case, the old identity
// files are not deleted. They are moved to a subfolder on the same file system, so that an operator can restore them.
import { z } from 'zod';
import { textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { machineIdentity, readEnrolment, writeEnrolment } from '../../integrations/tailscale/enrolment.ts';
import { type Act, BootError } from '../exit.ts';
import { firstBootCommandTimeoutMs, sshKeysTimeoutMs, udevSettleS } from '../limits.ts';
import { nodeSettings } from '../tailnet/node-settings.ts';
import { defaultSettingsFile, settingsFrom } from '../tailnet/settings.ts';
import {
  derivedHostName,
  hostsWith,
  isDefaultName,
  isDerivedName,
  isHostName,
  physicalCards,
} from './host-name.ts';

/** Records which machine the disk belongs to. */
const recordFile = '/var/lib/clusteros/machine.json';
/** `machine` is a hash of the hardware's serial number (`machineIdentity`). */
export const recordShape = z.object({ machine: z.string() });

/**
 * Node-specific file names, by folder. Once these files have been moved aside, `first-boot` creates new SSH host keys, and each
 * service creates a new identity.
 */
const nodeFiles: readonly (readonly [string, RegExp])[] = [
  ['/var/lib/clusteros', /^(?!machine\.json$|former-)/],
  ['/var/lib/tailscale', /^(?!former-)/],
  ['/etc/ssh', /^ssh_host_/],
  // systemd would restore the old machine-id from this file.
  ['/var/lib/dbus', /^machine-id$/],
  // A cloned k3s server would use the original server's identity in the etcd cluster.
  ['/var/lib/rancher/k3s', /^server$/],
  // The old kubelet certificate would make the new node assume that this k3s installation belongs to another cluster. Keep only the
  // container images.
  ['/var/lib/rancher/k3s/agent', /^(?!images$|former-)/],
  ['/etc/rancher/node', /^(?!former-)/],
];

/**
 * Safe to interrupt: the next boot completes the remaining steps.
 * @param adopts whether to treat this machine as the same node on new hardware (`--adopt`)
 * @param say receives warnings
 */
export async function createIdentity(
  host: Host,
  adopts: boolean,
  act: Act,
  say: (line: string) => void,
): Promise<void> {
  const machine = await machineIdentity(host);
  if (machine === undefined)
    say('this hardware has no serial number, so a copy of this disk cannot be detected');
  const recorded = await recordedMachine(host);
  const enrolment = await readEnrolment(host);
  const former = recorded ?? enrolment?.machine;
  const isOther = machine !== undefined && former !== undefined && former !== machine;
  const isCopy = isOther && !adopts;
  const { name: requestedName, dataDir } = await configuredValues(host, say);
  const ssh = await host.listFolder('/etc/ssh');
  if (isCopy) {
    say(
      'this disk comes from another machine, so this machine will get a new identity. To keep the old identity on this hardware, move the files back from the "former-" folders and run "first-boot --adopt"',
    );
    await refuseWhileInUse(host);
    // Record the original machine first, because the next step moves tailnet.json aside. That file may be the only evidence that the disk
    // comes from another machine.
    if (recorded === undefined)
      await act('record which machine this disk comes from', () => record(host, former));
    await moveAside(host, dataDir, former, act);
  }
  const machineId = (await textOrEmpty(host, '/etc/machine-id')).trim().replace('uninitialized', '');
  if (machineId === '') await act('create /etc/machine-id', () => createMachineId(host, isCopy));
  else if (isCopy)
    await act('replace /etc/machine-id; running services will use the old one until the next boot', () =>
      createMachineId(host, isCopy),
    );
  if (ssh.includes('sshd_config') && (isCopy || !ssh.some(name => /^ssh_host_.*_key$/.test(name))))
    await act('create SSH host keys', () => createSshKeys(host));
  await nameHost(host, { requestedName, isCopy, machine }, act, say);
  if (isOther && adopts && enrolment)
    await act('record that this machine has signed in to the tailnet', () =>
      writeEnrolment(host, { ...enrolment, machine }),
    );
  if (machine !== undefined && recorded !== machine)
    await act('record that this disk belongs to this machine', () => record(host, machine));
}

async function recordedMachine(host: Host): Promise<string | undefined> {
  try {
    return recordShape.parse(JSON.parse(await textOrEmpty(host, recordFile))).machine;
  } catch {
    return undefined;
  }
}

async function record(host: Host, machine: string): Promise<void> {
  const folder = '/var/lib/clusteros';
  if ((await host.listFolder(folder)).length === 0) await host.ensureFolder(folder, { mode: 0o700 });
  await host.writeFile(recordFile, `${JSON.stringify({ machine })}\n`, { mode: 0o600 });
}

/** Reads the host name and the data folder from node.yaml. If node.yaml contains no name, uses TAILSCALE_HOSTNAME. */
async function configuredValues(host: Host, say: (line: string) => void) {
  const { name, dataDir } = await nodeSettings(host, say);
  let other: string | undefined;
  try {
    const settings = settingsFrom(await textOrEmpty(host, defaultSettingsFile), defaultSettingsFile);
    other = settings.get('TAILSCALE_HOSTNAME');
  } catch (error) {
    if (!(error instanceof BootError)) throw error;
    say(`${error.message}; ignoring the host name in this file`);
  }
  const requested = name || other || '';
  if (requested === '' || isHostName(requested)) return { name: requested, dataDir };
  say(
    `ignoring the host name "${requested}" from the settings: it must consist of at most 63 letters, digits and dashes`,
  );
  return { name: '', dataDir };
}

/** @throws BootError if a running service is using files that are about to be moved */
async function refuseWhileInUse(host: Host): Promise<void> {
  for (const unit of ['tailscaled', 'node-agent', 'k3s']) {
    const { exitCode: code } = await host.run('systemctl', ['is-active', '--quiet', unit], {
      timeoutMs: firstBootCommandTimeoutMs,
    });
    if (code === 0)
      throw BootError.failed(
        `this disk comes from another machine, and ${unit} is running with the old identity`,
        `run "systemctl stop node-agent tailscaled k3s; first-boot", then restart the machine`,
      );
  }
}

async function moveAside(host: Host, dataDir: string, former: string, act: Act): Promise<void> {
  const when = new Date().toISOString().slice(0, 19).replace(/[-:T]/g, '');
  const aside = `former-${when}-${former.slice(0, 8)}`;
  for (const [folder, pattern] of new Map([[dataDir, /^(?!former-)/], ...nodeFiles])) {
    const names = (await host.listFolder(folder)).filter(name => pattern.test(name));
    if (names.length === 0) continue;
    await act(`move to ${folder}/${aside}: ${names.join(', ')}`, async () => {
      await host.ensureFolder(`${folder}/${aside}`, { mode: 0o700 });
      for (const name of names) await host.rename(`${folder}/${name}`, `${folder}/${aside}/${name}`);
    });
  }
}

async function createMachineId(host: Host, isCopy: boolean): Promise<void> {
  if (!isCopy) {
    await host.run('systemd-machine-id-setup', [], { timeoutMs: firstBootCommandTimeoutMs });
    if (/^[0-9a-f]{32}$/.test((await textOrEmpty(host, '/etc/machine-id')).trim())) return;
  }
  // Use a random UUID from the kernel, because systemd might derive the old ID again, from the hypervisor or from D-Bus.
  const id = (await textOrEmpty(host, '/proc/sys/kernel/random/uuid')).replace(/[^0-9a-f]/g, '');
  await host.writeFile('/etc/machine-id', `${id}\n`, { mode: 0o444 });
}

async function createSshKeys(host: Host): Promise<void> {
  const { exitCode: code, stderr } = await host.run('ssh-keygen', ['-A'], { timeoutMs: sshKeysTimeoutMs });
  if (code !== 0)
    throw BootError.failed(
      `ssh-keygen could not create host keys: ${stderr.trim().split('\n').at(-1)}`,
      'check whether the disk is full ("df /etc")',
    );
}

interface Naming {
  readonly requestedName: string;
  readonly isCopy: boolean;
  readonly machine: string | undefined;
}

/**
 * Replaces a default host name, or a name derived from another machine's hardware. Keeps a name that an operator chose, even on a copied
 * disk.
 */
async function nameHost(
  host: Host,
  { requestedName, isCopy, machine }: Naming,
  act: Act,
  say: (line: string) => void,
): Promise<void> {
  const [former = ''] = (await textOrEmpty(host, '/etc/hostname')).trim().split('\n');
  if (!isDefaultName(former) && !(isCopy && isDerivedName(former))) return;
  // Wait for the network cards to initialise, in case the name has to be derived from a MAC address.
  await host.run('udevadm', ['settle', `--timeout=${udevSettleS}`], {
    timeoutMs: udevSettleS * 1000 + firstBootCommandTimeoutMs,
  });
  const name = requestedName || derivedHostName(await physicalCards(host), machine ?? '');
  if (name === undefined || name === former) return;
  await act(`set the host name to ${name}${former === '' ? '' : ` (was ${former})`}`, async () => {
    // Write /etc/hosts before the host name, so that this step runs again if the boot is interrupted in between.
    const hosts = hostsWith(await textOrEmpty(host, '/etc/hosts'), former, name);
    await host.writeFile('/etc/hosts', hosts, { mode: 0o644 });
    await host.writeFile('/etc/hostname', `${name}\n`, { mode: 0o644 });
    const { exitCode: code } = await host.run('hostname', [name], { timeoutMs: firstBootCommandTimeoutMs });
    if (code !== 0) say(`the host name ${name} will take effect at the next boot`);
  });
}
