// `cluster-os-install`: installs the system from the running USB stick to a disk in this machine. Rejects a disk that is in use, and asks
// for confirmation before it erases anything. `--check-only` and `--dry-run` never load the code that writes to a disk.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createServer } from 'node:net';
import { fileURLToPath } from 'node:url';
import { realHost } from '../host/host.ts';
import { answerTo, confirmed, nothingChanged } from './confirmation.ts';
import { type Device, sizeText } from './disks/devices.ts';
import { BootError, exitCode, newProgram, type Problem, runProgram } from './exit.ts';
import {
  afterEarlierRun,
  inspectDisk,
  inspectDisks,
  inspectMachine,
  refuseIfChanged,
} from './install/inspect.ts';
import {
  chosenDisk,
  consentFor,
  contentText,
  type Disk,
  type DiskSelector,
  deviceText,
  diskRefusals,
  diskSelectorFrom,
  installSteps,
  listText,
  type Machine,
  machineRefusals,
  requiredBytes,
} from './install/plan.ts';

interface Flags {
  readonly disk?: string;
  readonly auto?: boolean;
  readonly list?: boolean;
  readonly checkOnly?: boolean;
  readonly dryRun?: boolean;
  readonly yes?: boolean;
}

const program = newProgram(
  'cluster-os-install',
  'Install the system from this USB stick to a disk in this machine. The disk then boots without the stick, in UEFI or BIOS mode. The installation copies the settings and keys in /etc/clusteros, but not the machine identity, so the installed system joins as a new machine. Everything on the disk is erased.',
  `
Examples:
  cluster-os-install --list
  cluster-os-install /dev/nvme0n1                   show what will be erased, then ask
  cluster-os-install --auto --yes                   use the only blank disk
  cluster-os-install --disk serial:S4EWNX0R --yes   erase this disk without asking

Exit codes:
  0    success
  1    failure; run the same command again to start over
  2    invalid usage
  4    refused; the error message says why
  130  interrupted`,
)
  .argument('[DEVICE]', 'the disk, such as /dev/nvme0n1')
  .option(
    '--disk <NAME>',
    'select the disk by its serial number (serial:NUMBER), or by its name in /dev/disk/by-id (by-id:NAME)',
  )
  .option(
    '--auto',
    'select the disk automatically. Fails unless exactly one disk is blank, not removable, large enough and not in use',
  )
  .option('--list', 'list the disks in this machine and, if a disk cannot be used, explain why')
  .option('--check-only', 'check whether the disk can be used, and print every problem')
  .option('--dry-run', 'show what would be done, without changing anything')
  .option('--yes', 'do not ask for confirmation. If the disk is not blank, --yes works only with --disk');

const host = realHost();
/** Path of this program in a source checkout. When installed, the program is found on the PATH instead. */
const checkoutPath = fileURLToPath(new URL('../../bin/cluster-os-install', import.meta.url));

async function main(): Promise<number> {
  program.parse();
  const flags = program.opts<Flags>();
  const writes = !flags.list && !flags.checkOnly && !flags.dryRun;
  const selector = flags.list
    ? undefined
    : diskSelectorFrom(program.args[0], flags.disk, flags.auto === true);
  // PID 1 means that the program has already re-executed itself in its own namespaces.
  if (writes && process.getuid?.() === 0 && process.pid !== 1) return await runInNamespaces();
  const machine = await inspectMachine(host);
  const disks = await inspectDisks(host, machine);
  if (selector === undefined) {
    console.log(listText(disks, machine));
    return exitCode.done;
  }
  if (!flags.checkOnly) refuse(machineRefusals(machine));
  const device = chosenDisk(selector, disks, machine);
  await lockDisk(device);
  const disk = await afterEarlierRun(host, await inspectDisk(host, device), machine);
  const refusals = diskRefusals(disk, machine);
  if (flags.checkOnly) return check(disk, [...machineRefusals(machine), ...refusals]);
  refuse(refusals);
  if (flags.dryRun) {
    console.log(planText(disk, machine));
    return exitCode.done;
  }
  await confirm(disk, machine, selector, flags.yes === true);
  await refuseIfChanged(host, disk);
  // Import the disk-writing code lazily so that read-only commands cannot run it.
  const { Installation } = await import('./install/install.ts');
  await new Installation(host, machine, disk).run();
  console.log(doneText(device.path));
  return exitCode.done;
}

function refuse([refusal]: readonly Problem[]): void {
  if (refusal) throw BootError.refused(refusal.why, refusal.fix);
}

/**
 * Re-executes this program in its own mount and PID namespaces. When the program exits, even on SIGKILL, the kernel removes its mounts and
 * kills its child processes. Resolves with the exit code.
 */
async function runInNamespaces(): Promise<number> {
  const namespaces = [
    '--mount',
    '--propagation=private',
    '--pid',
    '--fork',
    '--kill-child=KILL',
    '--mount-proc',
  ];
  // --pdeathsig and --kill-child kill each process when its parent dies. When PID 1 of the namespace exits, the kernel kills all other
  // processes in the namespace.
  const self = existsSync(checkoutPath) ? checkoutPath : 'cluster-os-install';
  const argv = ['--pdeathsig=KILL', 'unshare', ...namespaces, self, ...process.argv.slice(2)];
  const child = spawn('setpriv', argv, { stdio: 'inherit' });
  for (const [name, code] of Object.entries({ SIGINT: 130, SIGTERM: 143, SIGHUP: 129 }))
    process.on(name, () => {
      console.error(`error: interrupted by ${name}\nhint: run the same command again to start over`);
      process.exit(code);
    });
  const [code] = await once(child, 'exit');
  return code ?? exitCode.failed;
}

/** Locks the disk until the program ends. @throws BootError if another installation holds the lock */
async function lockDisk({ path }: Device): Promise<void> {
  // Use an abstract socket as the lock, because it leaves no stale file behind.
  const server = createServer().listen(`\0cluster-os-install ${path}`);
  await once(server, 'listening').catch(() => {
    throw BootError.refused(`another cluster-os-install process is using ${path}`, 'wait for it to finish');
  });
  server.unref();
}

function check({ device, content }: Disk, refusals: readonly Problem[]): number {
  console.log(`${deviceText(device)}: ${contentText(content)}`);
  for (const { why, fix } of refusals) console.log(`refused: ${why}\n  ${fix}`);
  if (refusals.length > 0) return exitCode.refused;
  console.log('this disk can be used');
  return exitCode.done;
}

function planText({ device, content }: Disk, machine: Machine): string {
  return [
    `disk: ${deviceText(device)}`,
    `current content (will be erased): ${contentText(content)}`,
    `the system uses ${sizeText(machine.usedBytes)}; the disk must have at least ${sizeText(requiredBytes(machine.usedBytes))}`,
    ...installSteps(machine, device.path).map(([, text], index) => `${index + 1}. ${text}`),
  ].join('\n');
}

/** @throws BootError if confirmation is required and the operator does not give it */
async function confirm(
  disk: Disk,
  machine: Machine,
  selector: DiskSelector,
  assumeYes: boolean,
): Promise<void> {
  const consent = consentFor(disk, machine, selector, assumeYes);
  console.error(planText(disk, machine));
  if (consent === 'none') return;
  const noTerminal = BootError.usage(
    'cannot ask for confirmation without a terminal',
    consent === 'yes' || selector.isStable
      ? 'add --yes, or use --dry-run to see what would be done'
      : 'select the disk with --disk serial:NUMBER or --disk by-id:NAME, and add --yes',
  );
  if (consent === 'yes') return await confirmed(noTerminal);
  const names = [disk.device.kname, disk.device.path, disk.device.serial].filter(name => name !== '');
  const question = `Everything on this disk will be erased. To continue, type the name of the disk (${disk.device.kname}) or its serial number: `;
  if (!names.includes(await answerTo(question, noTerminal))) throw nothingChanged();
}

function doneText(path: string): string {
  return [
    `${path} is ready. Run "poweroff", remove the stick, and switch the machine on.`,
    'The installed system has its own machine-id, SSH host keys and identity in the cluster. It will sign in to the tailnet with the settings in /etc/clusteros/tailscale.env.',
    'If the stick used a single-use auth key to sign in, set a new TAILSCALE_AUTHKEY on the installed system. To check the installed system, run "node-agent doctor" on it.',
    'The installation log is in /var/log/cluster-os-install.log on the disk.',
  ].join('\n');
}

await runProgram(main);
