// A virtual machine in QEMU with its own kernel, systemd, control groups and disk. QEMU loads the kernel directly, without a boot loader.
// Data that the machine has synced survives a power cut.

import { existsSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { must } from '../command.ts';
import { freePort } from '../free-port.ts';
import { Child } from '../lab/child.ts';
import { environment, type RunOptions, type RunResult } from '../lab/machine.ts';
import { machinesInUse } from '../post-mortem.ts';
import { dieWithUs } from './build.ts';
import {
  bootTimeoutMs,
  connectPauseMs,
  consoleLinesMax,
  memoryMib,
  mtuBytes,
  powerOffTimeoutMs,
} from './limits.ts';
import type { MachineRoot } from './machine-root.ts';
import { acceleration } from './requirements.ts';
import { ignoreLostConnection, Shell } from './shell.ts';

export interface MachineMake {
  readonly name: string;
  /** Number of the machine, starting at 0. It determines the IP and MAC addresses. */
  readonly index: number;
  /** Folder for the overlay, the console output and the control socket of ssh. */
  readonly folder: string;
  readonly root: MachineRoot;
  readonly processors: number;
  /** Disk with the programs. Changes to it are lost at power-off. */
  readonly programs: string;
  /** ADDRESS:PORT of the multicast group that connects the machines. */
  readonly network: string;
  /** File with the private SSH key that matches `publicKey`. */
  readonly key: string;
  readonly publicKey: string;
  readonly bare?: BareMake;
}

/** Options for a bare machine, which gets no host name or addresses on the kernel command line, and has a third network card. */
export interface BareMake {
  /** Port of the control server on this computer's loopback interface. The machine reaches it at `controlAddress` through eth2. */
  readonly controlPort: number;
}

/** HOST:PORT at which a bare machine reaches the control server. */
export const controlAddress = '10.0.3.100:8080';

export class VirtualMachine {
  readonly name: string;
  readonly ip: string;
  /** Hardware UUID. Change it before the next boot to simulate that the disk was moved to another machine. */
  hardware: string;
  readonly #make: MachineMake;
  readonly #console: string;
  #qemu: Child | undefined;
  #shell: Shell | undefined;

  constructor(make: MachineMake) {
    this.name = make.name;
    this.ip = `100.64.0.${make.index + 1}`;
    this.hardware = `00000000-0000-4000-8000-0064${(make.index + 1).toString(16).padStart(8, '0')}`;
    this.#make = make;
    this.#console = `${make.folder}/${make.name}.console`;
  }

  get isOn(): boolean {
    return this.#qemu?.isRunning ?? false;
  }

  /** Boots the machine. Resolves when commands can run. @throws Error with the last lines of the console output if it takes too long */
  async powerOn(): Promise<void> {
    machinesInUse.add(this);
    if (this.isOn) throw new Error(`${this.name} is already on`);
    const port = await freePort();
    this.#qemu = await Child.launch([...dieWithUs, ...this.#command(port)], { env: environment });
    this.#shell = new Shell({
      port,
      keyFile: this.#make.key,
      socket: `${this.#make.folder}/${this.name}.ssh`,
    });
    const deadline = performance.now() + bootTimeoutMs;
    while (!(await this.#shell.open(deadline))) {
      const why = this.#whyNotBooting(deadline);
      if (why !== undefined) {
        await this.powerOff();
        throw new Error(`${this.name} did not boot: ${why}\n${this.logTail()}`);
      }
      await sleep(connectPauseMs);
    }
  }

  /** Cuts the power. Data that was not synced is lost. */
  async powerOff(): Promise<void> {
    machinesInUse.delete(this);
    this.#qemu?.kill('SIGKILL');
    await this.#qemu?.exited;
    await this.#shell?.close();
    this.#shell = undefined;
  }

  /** Shuts down with systemd. @throws Error with the last lines of the console output if it takes too long */
  async shutDown(): Promise<void> {
    await this.run(['systemctl', 'poweroff', '--no-block']).catch(ignoreLostConnection);
    const end = this.#qemu?.exited;
    const late = sleep(powerOffTimeoutMs, 'late' as const, { ref: false });
    const how = await Promise.race([end, late]);
    const words = this.logTail();
    await this.powerOff();
    if (how === 'late')
      throw new Error(`${this.name} did not shut down in ${powerOffTimeoutMs} ms\n${words}`);
  }

  /** Runs a command as root. @throws Error if the command does not exit in time, or if the machine cannot be reached */
  async run(argv: readonly string[], options: RunOptions = {}): Promise<RunResult> {
    if (this.#shell === undefined) throw new Error(`${this.name} is off`);
    return await this.#shell.run(argv, options).catch((error: unknown) => {
      throw new Error(`${this.name}: ${(error as Error).message}\n${this.logTail()}`, { cause: error });
    });
  }

  /** Writes a file as root and creates its folder. */
  async writeFile(path: string, content: string, { mode = 0o644 } = {}): Promise<void> {
    const argv = ['install', '-D', '-m', mode.toString(8), '/dev/stdin', path];
    const { exitCode, stderr } = await this.run(argv, { input: content });
    if (exitCode !== 0) throw new Error(`could not write ${path} on ${this.name}: ${stderr}`);
  }

  /** Returns the last lines of the console output, for error messages. */
  logTail(): string {
    if (!existsSync(this.#console)) return `${this.name} has no console output`;
    // biome-ignore lint/suspicious/noControlCharactersInRegex: colours of systemd
    const text = readFileSync(this.#console, 'utf8').replace(/\u001b\[[0-9;?]*[A-Za-z]|\r/g, '');
    const lines = text.split('\n').filter(line => line.trim() !== '');
    return [`console of ${this.name}:`, ...lines.slice(-consoleLinesMax)].join('\n  ');
  }

  #whyNotBooting(deadline: number): string | undefined {
    if (!this.isOn) return `QEMU exited: ${this.#qemu?.stderr.join('; ')}`;
    if (this.logTail().includes('Kernel panic')) return 'kernel panic';
    return performance.now() > deadline ? `no shell within ${bootTimeoutMs} ms` : undefined;
  }

  #command(sshPort: number): readonly string[] {
    const { root, programs, processors, index, network, bare } = this.#make;
    const mac = `52:54:00:64:00:${(index + 1).toString(16).padStart(2, '0')}`;
    return [
      'qemu-system-x86_64',
      ['-machine', 'q35'],
      ...acceleration(),
      ['-smp', String(processors)],
      ['-m', String(memoryMib)],
      '-nodefaults',
      ['-display', 'none'],
      ['-serial', `file:${this.#console}`],
      ['-device', 'virtio-rng-pci'],
      ['-kernel', root.kernel],
      ['-initrd', root.initrd],
      ['-append', this.#kernelArguments()],
      // With cache=writeback, data that the machine has synced is kept even if QEMU is killed.
      ['-drive', `file=${this.#rootDisk()},if=virtio,format=qcow2,cache=writeback`],
      ['-drive', `file=${programs},if=virtio,format=raw,snapshot=on`],
      // Forwards a port for SSH. restrict=on prevents internet access.
      ['-netdev', `user,id=way-in,restrict=on,hostfwd=tcp:127.0.0.1:${sshPort}-:22`],
      ['-device', 'virtio-net-pci,netdev=way-in,addr=0x10'],
      ['-netdev', `socket,id=wire,mcast=${network},localaddr=127.0.0.1`],
      ['-device', `virtio-net-pci,netdev=wire,addr=0x11,mac=${mac},host_mtu=${mtuBytes}`],
      ...(bare ? cableTo(bare) : []),
      ['-uuid', this.hardware],
      ['-smbios', `type=11,value=io.systemd.credential.binary:tmpfiles.extra=${this.#doorKey()}`],
    ].flat();
  }

  #kernelArguments(): string {
    const address = (ip: string, name: string) => `ip=${ip}:::255.255.255.0::${name}:off`;
    const reported = [
      `systemd.hostname=${this.name}`,
      address('10.0.2.15', 'eth0'),
      address(this.ip, 'eth1'),
    ];
    // net.ifnames=0 names the network cards eth0, eth1 and eth2, in the order of their addresses on the bus. An emulated
    // processor does not speculate, so it needs no mitigations.
    const always = ['root=/dev/vda', 'rw', 'console=ttyS0', 'net.ifnames=0', 'mitigations=off'];
    return [...always, ...(this.#make.bare ? [] : reported)].join(' ');
  }

  /** Returns the path of the machine's overlay. Creates it at the first boot. */
  #rootDisk(): string {
    const overlay = `${this.#make.folder}/${this.name}.qcow2`;
    if (existsSync(overlay)) return overlay;
    must('qemu-img', ['create', '-q', '-f', 'qcow2', '-F', 'raw', '-b', this.#make.root.disk, overlay]);
    return overlay;
  }

  /**
   * Settings for systemd-tmpfiles(8) that install the SSH key. systemd reads them from the firmware, so the disks contain no test files.
   */
  #doorKey(): string {
    const lines = [
      'd /root/.ssh 0700 root root - -',
      `f+ /root/.ssh/authorized_keys 0600 root root - ${this.#make.publicKey}`,
    ];
    return Buffer.from(`${lines.join('\n')}\n`).toString('base64');
  }
}

/** QEMU's options for a network card with DHCP that only reaches the control server. */
function cableTo({ controlPort }: BareMake): readonly string[] {
  const way = `guestfwd=tcp:${controlAddress}-cmd:socat - TCP:127.0.0.1:${controlPort}`;
  return [
    '-netdev',
    `user,id=uplink,restrict=on,net=10.0.3.0/24,${way}`,
    '-device',
    'virtio-net-pci,netdev=uplink,addr=0x12',
  ];
}
