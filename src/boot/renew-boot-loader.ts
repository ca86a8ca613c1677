// `renew-boot-loader`: reinstalls shim and GRUB on the disk that the system runs from. Upgrading shim or GRUB replaces files in /usr but
// not the boot loader on the ESP, so dpkg runs this program after each such upgrade.
import { stat } from 'node:fs/promises';
import { textOf } from '../host/file-text.ts';
import { realHost } from '../host/host.ts';
import { inspectDevices } from './disks/devices.ts';
import { BootError, exitCode, newProgram, runProgram } from './exit.ts';
import { grubTimeoutMs } from './limits.ts';
import { replaceWhole } from './loader/atomic-replace.ts';
import { bootProblems, espFolder, hostArchitecture, loaderName } from './loader/grub.ts';
import { renewalFrom, stagingFolder } from './loader/reinstall-plan.ts';

const program = newProgram(
  'renew-boot-loader',
  'Reinstall the boot loaders on the system disk: shim and GRUB for EFI (also at the removable media path), GRUB for BIOS, and the GRUB menu. Does nothing if a distribution package, such as grub-pc, maintains the boot loaders. Upgrades of GRUB and shim run this command automatically.',
  `
Exit codes:
  0    success, or nothing to do
  1    failure; fix the error and run this command again before the next reboot
  2    invalid usage
  4    permission denied`,
).option('--dry-run', 'print the commands without running them');

const host = realHost();

async function main(): Promise<number> {
  program.parse();
  const { dryRun = false } = program.opts<{ dryRun?: boolean }>();
  if (process.getuid?.() !== 0)
    throw BootError.refused('this command must be run as root', 'run it with sudo');
  const guest = await guestKind();
  if (guest !== undefined) {
    console.log(`nothing to do: this is ${guest}, and the disk belongs to the host`);
    return exitCode.done;
  }
  const loader = await loaderName(host);
  const installed = await host.listFolder('/var/lib/dpkg/info');
  const renewal = renewalFrom({
    loader,
    devices: await inspectDevices(host),
    architecture: hostArchitecture,
    modules: await host.listFolder('/usr/lib/grub'),
    packages: installed.map(name => name.replace(/\.list$/, '')),
  });
  if (typeof renewal === 'string') {
    console.log(`nothing to do: ${renewal}`);
    return exitCode.done;
  }
  const { efi, others } = renewal;
  if (dryRun) {
    for (const argv of [...(efi ? [efi] : []), ...others]) console.log(`would run: ${argv.join(' ')}`);
    return exitCode.done;
  }
  if (efi) await replaceWhole({ staging: stagingFolder, place: espFolder, make: () => run(efi), sync });
  for (const argv of others) await run(argv);
  if (!efi) return exitCode.done;
  const rootUuid = (await must(['findmnt', '--noheadings', '--output', 'UUID', '/'])).trim();
  const [problem] = await bootProblems(host, '', rootUuid, hostArchitecture, loader);
  if (problem === undefined) return exitCode.done;
  throw BootError.failed(problem, 'check "efibootmgr -v" and /boot/efi, then run this command again');
}

/**
 * Returns "a container" or "a chroot" if this program is not running on the machine's root file system. In a container, either
 * /run/systemd/container exists (systemd.exec(5)), or PID 1's root folder is inaccessible. In a chroot, either this process and PID 1 have
 * different root folders, or /sys is not mounted.
 */
async function guestKind(): Promise<string | undefined> {
  if ((await textOf(host, '/run/systemd/container')) !== undefined) return 'a container';
  if ((await host.listFolder('/sys/block')).length === 0) return 'a chroot';
  const [own, first] = await Promise.all([stat('/'), stat('/proc/1/root/').catch(() => undefined)]);
  if (first === undefined) return 'a container';
  return own.dev === first.dev && own.ino === first.ino ? undefined : 'a chroot';
}

/** Flushes the ESP to disk. */
async function sync(): Promise<void> {
  await must(['sync', '--file-system', espFolder]);
}

async function run(argv: readonly string[]): Promise<void> {
  console.log(argv.join(' '));
  await must(argv);
}

async function must([name = '', ...args]: readonly string[]): Promise<string> {
  const { exitCode: code, stdout, stderr } = await host.run(name, args, { timeoutMs: grubTimeoutMs });
  if (code === 0) return stdout;
  const last = stderr.trim().split('\n').slice(-2).join(' / ');
  throw BootError.failed(
    `${name} failed with exit code ${code}: ${last}`,
    'the boot loader may be incomplete: fix this error, then run this command again before the next reboot',
  );
}

await runProgram(main);
