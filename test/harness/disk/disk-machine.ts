// A virtual machine in QEMU. It boots from its first disk as a real machine does, with firmware and a boot loader, unless it is given a kernel.
// Tests log in with an SSH key that systemd reads from the firmware, so the disks contain no test files.

import { copyFileSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { stripVTControlCharacters } from 'node:util';
import { must } from '../command.ts';
import { freePort } from '../free-port.ts';
import { dieWithUs } from '../image/build.ts';
import {
  connectPauseMs,
  consoleLinesMax,
  runTimeoutMs,
  memoryMib as usualMemoryMib,
} from '../image/limits.ts';
import { acceleration } from '../image/requirements.ts';
import { ignoreLostConnection, Shell } from '../image/shell.ts';
import { Child } from '../lab/child.ts';
import { environment, type RunOptions, type RunResult } from '../lab/machine.ts';
import { explainFailure, machinesInUse } from '../post-mortem.ts';
import { bootTimeoutMs, menuPollMs, powerOffTimeoutMs } from './limits.ts';
import { takePicture } from './screen.ts';
import { clusterSlowdown, removeSlowClockFiles, withSlowClock } from './slow-clock.ts';

const ovmf = '/usr/share/OVMF';
const codeFiles = {
  uefi: `${ovmf}/OVMF_CODE_4M.fd`,
  'secure-boot': `${ovmf}/OVMF_CODE_4M.secboot.fd`,
};
/** Initial firmware variables. Those for Secure Boot contain Microsoft's keys. */
const blankVariables = {
  uefi: `${ovmf}/OVMF_VARS_4M.fd`,
  'secure-boot': `${ovmf}/OVMF_VARS_4M.ms.fd`,
};
export const firmwareFiles = [codeFiles, blankVariables].flatMap(of => [of.uefi, of['secure-boot']]);
export type Firmware = 'bios' | keyof typeof codeFiles;

export interface MachineDisk {
  readonly file: string;
  readonly format: 'qcow2' | 'raw';
  readonly bus: 'usb' | 'virtio' | 'nvme';
  readonly serial: string;
  /** Discard all writes at power-off. */
  readonly isVolatile?: boolean;
}

export interface DiskMachineOptions {
  /** Folder for sockets, console output and firmware variables. It must contain an SSH key from `makeKey`. */
  readonly folder: string;
  readonly name: string;
  readonly firmware: Firmware;
  /** Name of another machine in this folder whose firmware variables are copied. Default: the initial variables. */
  readonly variablesOf?: string;
  /** The machine boots from the first disk. */
  readonly disks: readonly MachineDisk[];
  /**
   * Hardware UUID. first-boot uses it to recognise the machine, and in a virtual machine, systemd derives the machine-id from it. Default:
   * none.
   */
  readonly uuid?: string;
  /** MAC address of the first network card. The host name is derived from it. */
  readonly mac?: string;
  /** Give the machine a screen, and save a screenshot of the boot menu to this file. */
  readonly menuPicture?: string;
  /**
   * Second network card, which connects the machine to other machines. `group` is the ADDRESS:PORT of a multicast group on the loopback
   * interface.
   */
  readonly wire?: { readonly group: string; readonly mac: string };
  /** Without KVM, slows the clock (slow-clock.ts). With accounting and shared folders, its checks alone fill the processor. */
  readonly hasSlowClock?: boolean;
  /** Memory in MiB. Default: enough for SLURM and an agent. */
  readonly memoryMib?: number;
  /** A kernel that QEMU starts itself, for a disk without a boot loader. The clock of such a machine is never slowed down. */
  readonly kernel?: { readonly file: string; readonly initrd: string; readonly arguments: string };
  /** Adds a network card with DHCP that reaches only this port of this computer's loopback interface, at {@link controlAddress}. */
  readonly controlPort?: number | undefined;
}

/** HOST:PORT at which a machine reaches its `controlPort`. */
export const controlAddress = '10.0.3.100:8080';

/** Creates the SSH key for logging in to the machines in this folder. */
export function makeKey(folder: string): void {
  must('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-C', 'test', '-f', `${folder}/key`]);
}

/** Creates a qcow2 disk, which is either blank or an overlay on the raw disk `base`. */
export function makeDisk(file: string, sizeMib: number, base?: string): string {
  const from = base === undefined ? [] : ['-F', 'raw', '-b', base];
  must('qemu-img', ['create', '-q', '-f', 'qcow2', ...from, file, `${sizeMib}M`]);
  return file;
}

export class DiskMachine {
  readonly #options: DiskMachineOptions;
  /** Real seconds per second on the machine's clock. All timeouts refer to the machine's clock. */
  readonly #slowdown: number;
  #qemu: Child | undefined;
  #shell: Shell | undefined;

  constructor(options: DiskMachineOptions) {
    this.#options = options;
    this.#slowdown = slowdownOf(options);
    const { firmware, variablesOf, folder } = options;
    if (firmware === 'bios') return;
    const from = variablesOf === undefined ? blankVariables[firmware] : `${folder}/${variablesOf}.variables`;
    copyFileSync(from, this.#file('variables'));
  }

  get name(): string {
    return this.#options.name;
  }

  /** Resolves when a shell is available. @throws Error with the last lines of the console output if the machine does not boot in time */
  async powerOn(): Promise<void> {
    machinesInUse.add(this);
    const deadline = performance.now() + bootTimeoutMs * this.#slowdown;
    while (!(await this.#boot(deadline)));
  }

  /**
   * Resolves with false if the kernel panicked because its timer did not fire. This happens when QEMU gets too little CPU time, so the
   * caller should boot the machine again.
   */
  async #boot(deadline: number): Promise<boolean> {
    const port = await freePort();
    const { name, folder, firmware, menuPicture } = this.#options;
    // Remove the console output of the previous boot, because it also contains a boot menu.
    rmSync(this.#file('console'), { force: true });
    const argv = [...dieWithUs, ...withSlowClock(this.#slowdown), ...this.#command(port)];
    this.#qemu = await Child.launch(argv, { env: environment });
    this.#shell = new Shell({ port, keyFile: `${folder}/key`, socket: this.#file('ssh') });
    if (menuPicture !== undefined) await this.#untilMenu(menuPicture, deadline);
    while (!(await this.#shell.open(deadline))) {
      // The image reboots after an error in the initramfs. A successful second boot must not hide that error.
      const [failure] = /Kernel panic.*|reboot: Restarting system/.exec(this.console()) ?? [];
      const isLate = performance.now() > deadline;
      if (failure !== undefined || isLate || !this.#qemu.isRunning) {
        const said = failure ?? this.#qemu.stderr.join('; ');
        await this.powerOff();
        if (said.includes("timer doesn't work") && !isLate) return false;
        throw new Error(`${name} did not boot with ${firmware}: ${said}\n${this.logTail()}`);
      }
      await sleep(connectPauseMs);
    }
    return true;
  }

  /** Waits for the boot menu, which is visible for two seconds, and takes a screenshot. */
  async #untilMenu(picture: string, deadline: number): Promise<void> {
    while (!this.console().includes('automatically in'))
      if (!this.#qemu?.isRunning || performance.now() > deadline)
        throw new Error(`the boot menu did not appear\n${this.logTail()}`);
      else await sleep(menuPollMs);
    await takePicture(this.#file('qmp'), picture);
  }

  /** Cuts the power. */
  async powerOff(): Promise<void> {
    machinesInUse.delete(this);
    this.#qemu?.kill('SIGKILL');
    await this.#qemu?.exited;
    if (this.#qemu !== undefined) removeSlowClockFiles(this.#qemu.pid);
    await this.#shell?.close();
  }

  /** Boots the machine, runs `work`, and cuts the power. Errors include the last lines of the console output. */
  async whileOn(work: () => Promise<void>): Promise<void> {
    try {
      await this.powerOn();
      await this.heard(work);
    } catch (error) {
      await explainFailure();
      throw error;
    } finally {
      await this.powerOff();
    }
  }

  /** Runs `work`, and adds the last lines of the console output to its errors. */
  async heard(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      throw new Error(`${(error as Error).message}\n${this.logTail()}`, { cause: error });
    }
  }

  /** Shuts down with systemd, so that all data is written to the disks. */
  async shutDown(): Promise<void> {
    await this.run(['systemctl', 'poweroff', '--no-block']).catch(ignoreLostConnection);
    const end = this.#qemu?.exited;
    await Promise.race([end, sleep(powerOffTimeoutMs * this.#slowdown, undefined, { ref: false })]);
    await this.powerOff();
  }

  async run(argv: readonly string[], options: RunOptions = {}): Promise<RunResult> {
    if (this.#shell === undefined) throw new Error(`${this.#options.name} is off`);
    const timeoutMs = (options.timeoutMs ?? runTimeoutMs) * this.#slowdown;
    return await this.#shell.run(argv, { ...options, timeoutMs });
  }

  /** Runs a shell command that must succeed. @returns its stdout */
  async must(command: string, options: RunOptions = {}): Promise<string> {
    const { exitCode, stdout, stderr } = await this.run(['sh', '-c', command], options);
    if (exitCode !== 0) throw new Error(`"${command}" failed with exit code ${exitCode}\n${stdout}${stderr}`);
    return stdout.trimEnd();
  }

  /** Writes a file as root, and creates its folder. */
  async writeFile(path: string, input: string, { mode = 0o644 } = {}): Promise<void> {
    await this.must(`install -D -m ${mode.toString(8)} /dev/stdin '${path}'`, { input });
  }

  /** Returns all console output since power-on. */
  console(): string {
    const text = existsSync(this.#file('console')) ? readFileSync(this.#file('console'), 'utf8') : '';
    return stripVTControlCharacters(text).replaceAll('\r', '');
  }

  logTail(): string {
    return this.console().split('\n').filter(Boolean).slice(-consoleLinesMax).join('\n  ');
  }

  #file(what: string): string {
    return `${this.#options.folder}/${this.#options.name}.${what}`;
  }

  #command(sshPort: number): readonly string[] {
    const { firmware, folder, uuid, disks, wire, menuPicture, mac = '52:54:00:12:34:56' } = this.#options;
    const { memoryMib = usualMemoryMib, kernel, controlPort } = this.#options;
    const isSecure = firmware === 'secure-boot';
    const key = readFileSync(`${folder}/key.pub`, 'utf8').trim();
    const door = `d /root/.ssh 0700 root root - -\nf+ /root/.ssh/authorized_keys 0600 root root - ${key}\n`;
    const card = (netdev: string, address: string) => `virtio-net-pci,netdev=${netdev},mac=${address}`;
    return [
      ['qemu-system-x86_64', '-machine', `q35${isSecure ? ',smm=on' : ''}`, ...acceleration()],
      ...(isSecure ? ['-global', 'driver=cfi.pflash01,property=secure,value=on'] : []),
      ...(firmware === 'bios' ? [] : firmwareDrives(codeFiles[firmware], this.#file('variables'))),
      // With two emulated processors, Linux sometimes panics when one of them runs code that the other has just patched.
      ['-smp', '1'],
      ['-m', String(memoryMib)],
      '-nodefaults',
      ['-display', 'none'],
      ['-serial', `file:${this.#file('console')}`],
      ['-device', 'virtio-rng-pci'],
      ['-device', 'qemu-xhci'],
      ...(menuPicture === undefined
        ? []
        : ['-device', 'VGA', '-qmp', `unix:${this.#file('qmp')},server=on,wait=off`]),
      ...(kernel ? ['-kernel', kernel.file, '-initrd', kernel.initrd, '-append', kernel.arguments] : []),
      ...disks.flatMap(diskArguments),
      // Forwards a port for SSH. restrict=on prevents internet access.
      ['-netdev', `user,id=way-in,restrict=on,hostfwd=tcp:127.0.0.1:${sshPort}-:22`],
      ['-device', card('way-in', mac)],
      ...(wire === undefined
        ? []
        : [
            ['-netdev', `socket,id=wire,mcast=${wire.group},localaddr=127.0.0.1`],
            ['-device', card('wire', wire.mac)],
          ]),
      ...(controlPort === undefined ? [] : cableTo(controlPort)),
      ...(uuid === undefined ? [] : ['-uuid', uuid]),
      [
        '-smbios',
        `type=11,value=io.systemd.credential.binary:tmpfiles.extra=${Buffer.from(door).toString('base64')}`,
      ],
    ].flat();
  }
}

function cableTo(controlPort: number): readonly string[] {
  const way = `guestfwd=tcp:${controlAddress}-cmd:socat - TCP:127.0.0.1:${controlPort}`;
  return [
    '-netdev',
    `user,id=uplink,restrict=on,net=10.0.3.0/24,${way}`,
    '-device',
    'virtio-net-pci,netdev=uplink',
  ];
}

function slowdownOf({ hasSlowClock }: DiskMachineOptions): number {
  return hasSlowClock ? clusterSlowdown : 1;
}

function firmwareDrives(code: string, variables: string): readonly string[] {
  const pflash = (unit: number, file: string, readonly: string) =>
    `if=pflash,format=raw,unit=${unit},readonly=${readonly},file=${file}`;
  return ['-drive', pflash(0, code, 'on'), '-drive', pflash(1, variables, 'off')];
}

/**
 * QEMU's options for a disk. With cache=unsafe, data that the guest syncs only goes to the host's page cache, where it survives a power cut
 * of the virtual machine. Otherwise, etcd would wait for the host's disk many times a second.
 */
function diskArguments(
  { file, format, bus, serial, isVolatile }: MachineDisk,
  index: number,
): readonly string[] {
  const drive = `if=none,id=disk${index},format=${format},file=${file},cache=unsafe,snapshot=${isVolatile ? 'on' : 'off'}`;
  const first = index === 0 ? ',bootindex=0' : '';
  const device = { usb: 'usb-storage,removable=on', virtio: 'virtio-blk-pci', nvme: 'nvme' }[bus];
  return ['-drive', drive, '-device', `${device},drive=disk${index},serial=${serial}${first}`];
}
