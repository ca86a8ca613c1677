// A host of a lab. To the programs on it, a host looks like a machine with its own name, address, disk and processes.
import { chmodSync, chownSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type KernelError, kernelErrorIn } from '../kernel/console.ts';
import { Child, type LaunchOptions } from './child.ts';
import { bootTimeoutMs, launchPollMs, reachTimeoutMs } from './limits.ts';
import {
  type AgentPaths,
  environment,
  type FileOptions,
  type Machine,
  type RunOptions,
  type RunResult,
  resultOf,
} from './machine.ts';
import type { Port } from './network.ts';
import { childrenOf, isRunning, type ProcessIdentity, sendSignal, untilGone } from './processes.ts';
import { type System, type SystemOptions, systemAt } from './systems.ts';

export interface HostOptions extends SystemOptions {
  /** If false, the kernel kills the host's processes when the process that booted the host ends. */
  readonly outlivesOwner: boolean;
}

export class Host implements Machine {
  readonly name: string;
  readonly port: Port;
  readonly hasSystemd: boolean;
  readonly paths: AgentPaths = {
    config: '/etc/clusteros/node.yaml',
    clusterKey: '/etc/clusteros/cluster.key',
    dataDir: '/var/lib/clusteros',
    socket: '/run/clusteros/agent.sock',
    log: '/var/log/node-agent.log',
  };
  readonly #disk: string;
  readonly #outlivesOwner: boolean;
  readonly #system: System;
  #init: ProcessIdentity | undefined;

  constructor(port: Port, labFolder: string, options: HostOptions) {
    this.name = `node-${port.letter}`;
    this.port = port;
    this.hasSystemd = options.tree !== undefined;
    this.#disk = `${labFolder}/${port.letter}`;
    this.#outlivesOwner = options.outlivesOwner;
    const root = () => `/proc/${this.initPid}/root`;
    this.#system = systemAt(
      { name: this.name, folder: this.#disk, namespace: port.namespace, root },
      options,
    );
    this.#system.createDisk?.();
  }

  get ip(): string {
    return this.port.ip;
  }

  /** Gives a host with systemd that is off a fresh system. */
  async erase(): Promise<void> {
    this.#checkKernel();
    await this.#system.untilDiskFree?.();
    rmSync(this.#disk, { recursive: true });
    this.#system.createDisk?.();
  }

  /** Boots the host. @throws Error with the output of PID 1 if the host does not become ready */
  async boot(): Promise<void> {
    await this.#system.untilDiskFree?.();
    const deathWish = this.#outlivesOwner ? [] : ['setpriv', '--pdeathsig', 'KILL', '--'];
    const unshare = 'unshare --mount --uts --pid --ipc --fork --kill-child=KILL --mount-proc'.split(' ');
    const enter = ['ip', 'netns', 'exec', this.port.namespace, ...deathWish];
    const child = await Child.launch([...enter, ...unshare, 'bash', ...this.#system.init], {
      env: environment,
      wrapped: true,
    });
    const deadline = performance.now() + bootTimeoutMs;
    while (!child.stdout.includes('ready')) {
      if (!child.isRunning || performance.now() > deadline) {
        child.kill('SIGKILL');
        this.#checkKernel();
        throw new Error(
          `${this.name} did not boot: ${child.stderr.join('; ') || `not ready within ${bootTimeoutMs} ms`}`,
        );
      }
      await sleep(launchPollMs);
    }
    this.#init = child.process;
    child.release();
  }

  get isOn(): boolean {
    return this.#init !== undefined && isRunning(this.#init);
  }

  /** PID of the host's first process, as seen in the root PID namespace. @throws Error if the host is off */
  get initPid(): number {
    if (this.#init === undefined || !this.isOn) throw this.kernelError ?? new Error(`${this.name} is off`);
    return this.#init.pid;
  }

  /** Kills all processes on the host at once. Unplug the host first. Otherwise, its peers notice that their connections are closed. */
  async kill(): Promise<void> {
    if (this.#init === undefined) return;
    if (this.isOn) this.#system.cutDisk?.();
    const wrapped = childrenOf(this.#init.pid);
    sendSignal(this.#init, 'SIGKILL');
    await untilGone([this.#init, ...wrapped]);
    this.#init = undefined;
  }

  /** Copies as much of /var/log as can be read to the folder `log` in `folder`, even if the host is off. */
  copyLogs(folder: string): void {
    this.#system.copyLogs(folder, this.isOn);
  }

  /** The first BUG or panic of the host's own kernel, also from an earlier boot. */
  get kernelError(): KernelError | undefined {
    return kernelErrorIn(this.#disk, this.name);
  }

  #checkKernel(): void {
    const error = this.kernelError;
    if (error) throw error;
  }

  async run(argv: readonly string[], options: RunOptions = {}): Promise<RunResult> {
    const { timeoutMs, ...launch } = options;
    const child = await this.spawn(argv, launch);
    return await resultOf(child, [this.name, ...argv].join(' '), timeoutMs).finally(() =>
      this.#checkKernel(),
    );
  }

  async spawn(argv: readonly string[], options: Omit<LaunchOptions, 'wrapped'> = {}): Promise<Child> {
    const { logFile, env, ...rest } = options;
    return await Child.launch([...this.enterCommand(), '--', ...argv], {
      ...rest,
      env: { ...environment, PATH: this.#system.path ?? environment.PATH, ...env },
      wrapped: true,
      isRelay: this.#system.hasRelay ?? false,
      ...(logFile === undefined ? {} : { logFile: this.outside(logFile) }),
    });
  }

  /** Returns the prefix that a command needs to run on this host when it is started from a shell on this computer. */
  enterCommand(): string[] {
    const namespaces = ['--mount', '--uts', '--ipc', '--net', '--pid', '--root', '--wd'];
    const nsenter = ['nsenter', '--target', String(this.initPid), ...namespaces];
    return this.#system.enter?.(nsenter) ?? nsenter;
  }

  /** Writes a file on the host, and creates its parent folders. @throws Error if the path is not private to the host */
  writeFile(path: string, content: string | Uint8Array, { mode = 0o644, owner }: FileOptions = {}): void {
    const file = this.outside(path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, content, { mode });
    chmodSync(file, mode);
    if (owner !== undefined) chownSync(file, owner.uid, owner.gid);
  }

  /** Reads a text file on the host. @throws Error if the file cannot be read, or if the path is not private to the host */
  readFile(path: string): string {
    return readFileSync(this.outside(path), 'utf8');
  }

  /**
   * Returns whether packets can reach an address and responses can return. Connects to a port where nothing is listening, so that the
   * connection is refused immediately.
   */
  async reaches(ip: string, timeoutMs = reachTimeoutMs): Promise<boolean> {
    const probe = `exec 3<>/dev/tcp/${ip}/9`;
    const { exitCode, stderr } = await this.run(['timeout', String(timeoutMs / 1000), 'bash', '-c', probe]);
    return exitCode === 0 || (exitCode === 1 && stderr.includes('refused'));
  }

  /**
   * Returns the path at which this computer can access a file on the host.
   * @throws Error if the path is not private to the host, or if it is in /run and the host is off
   */
  outside(path: string): string {
    return this.#system.outside(path);
  }
}
