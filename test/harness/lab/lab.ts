// Simulates several machines with Linux namespaces, for tests that need real processes and failures. See README.md.

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { buildKernel } from '../kernel/build.ts';
import { machinesInUse } from '../post-mortem.ts';
import { Host } from './host.ts';
import {
  createFolder,
  folderOf,
  labNames,
  readRecord,
  removeLab,
  sweepLabs,
  writeRecord,
} from './leftovers.ts';
import { ensureMountPoints } from './mount-points.ts';
import { Network, type Wire } from './network.ts';
import { identityOf } from './processes.ts';
import type { GuestSize } from './systems.ts';

const janitorProgram = fileURLToPath(new URL('janitor.ts', import.meta.url));

export interface LabOptions {
  /** Number of hosts. They are named node-a, node-b and so on, with the addresses 100.64.0.1, 100.64.0.2 and so on. */
  readonly hosts: number;
  /**
   * Set this if {@link Lab.keep} may be called later. With this option, the janitor stops the hosts when this process ends. Without it, the
   * kernel does.
   */
  readonly mayBeKept?: boolean;
  /** Address range and MTU of the lab's network. Default: those of a tailnet. */
  readonly wire?: Wire;
  /**
   * Folder with a Debian system from `debianTree`, which the hosts boot with systemd. By default, the hosts use this computer's programs
   * and do not run systemd, so an agent there is only a member. A list has one folder for each host.
   */
  readonly tree?: string | readonly string[];
  /** Shows the checkout and the cache on each host with systemd, at the same paths as on this computer. Not with `ownKernels`. */
  readonly seesTools?: boolean;
  /** Gives each host with systemd an ext4 disk of its own. {@link Lab.powerOff} then loses the data that was not synced. */
  readonly ownDisks?: boolean;
  /** The size of each such disk. */
  readonly diskGib?: number | undefined;
  /**
   * Gives the first `hosts` hosts (default: all), except the first `skips`, a kernel and a disk of their own, with cgroup controllers, NFS, DRBD and quotas. They are
   * several times slower. Needs a `tree` with Python, udev and sftp-server. Call `missingForKernel` first.
   */
  readonly ownKernels?: (GuestSize & { readonly hosts?: number; readonly skips?: number }) | undefined;
}

/** Thirty at once would starve each other. */
const bootsAtOnce = 5;

let labsOfThisProcess = 0;
const running = new Set<Lab>();

export class Lab {
  readonly name: string;
  readonly hosts: readonly Host[];
  readonly #network: Network;
  readonly #janitor: ChildProcess;

  private constructor(name: string, hosts: readonly Host[], network: Network, janitor: ChildProcess) {
    this.name = name;
    this.hosts = hosts;
    this.#network = network;
    this.#janitor = janitor;
    running.add(this);
    for (const host of hosts) machinesInUse.add(host);
  }

  /** Creates the network and boots the hosts. Call `missingForLab` first. */
  static async start({
    hosts: count,
    mayBeKept = false,
    wire,
    tree,
    seesTools = false,
    ownDisks = false,
    diskGib,
    ownKernels,
  }: LabOptions): Promise<Lab> {
    if (ownKernels) await buildKernel();
    await sweepLabs();
    labsOfThisProcess += 1;
    const name = `clab-${process.pid}-${labsOfThisProcess}`;
    createFolder(name, { owner: ownIdentity(), isKept: false });
    const janitor = startJanitor(name);
    try {
      await ensureMountPoints(folderOf(name));
      const network = new Network(name, count, wire);
      await network.create();
      const hosts = network.ports.map(
        (port, at) =>
          new Host(port, folderOf(name), {
            outlivesOwner: mayBeKept,
            tree: typeof tree === 'object' ? tree[at] : tree,
            seesTools,
            hasOwnDisk: ownDisks,
            diskGib,
            ownKernel:
              at >= (ownKernels?.skips ?? 0) && at < (ownKernels?.hosts ?? count) ? ownKernels : undefined,
          }),
      );
      for (let at = 0; at < count; at += bootsAtOnce)
        await Promise.all(hosts.slice(at, at + bootsAtOnce).map(host => host.boot()));
      return new Lab(name, hosts, network, janitor);
    } catch (error) {
      await takeApart(name, janitor);
      throw error;
    }
  }

  /** The folder of this computer that the hosts with systemd have at /lustre/lab. */
  get sharedFolder(): string {
    return `${folderOf(this.name)}/shared`;
  }

  host(name: string): Host {
    const found = this.hosts.find(host => host.name === name);
    if (found === undefined)
      throw new Error(`unknown host ${name}: the lab has ${this.hosts.map(host => host.name).join(', ')}`);
    return found;
  }

  /** Silently drops all packets between two hosts, including those of open connections. */
  async cut(one: string, other: string): Promise<void> {
    await this.cutOneWay(one, other);
    await this.cutOneWay(other, one);
  }

  /** Silently drops all packets from `from` to `to`. */
  async cutOneWay(from: string, to: string): Promise<void> {
    await this.#network.cut(this.host(from).port, this.host(to).port);
  }

  /** Puts these hosts at a second site. */
  async separate(far: readonly Host[], roundTripMs: number): Promise<void> {
    await this.#network.separate(
      far.map(({ port }) => port),
      roundTripMs,
    );
  }

  /** Ends all cuts and isolations. */
  async heal(): Promise<void> {
    await this.#network.heal();
  }

  /** Unplugs a host from the bridge. Its own interface stays up, and its packets are lost silently. */
  async isolate(name: string): Promise<void> {
    await this.#network.unplug(this.host(name).port);
  }

  /** Cuts the power of a host. Its processes are killed without closing their connections, and its disk is kept. */
  async powerOff(name: string): Promise<void> {
    const host = this.host(name);
    if (!this.#network.has(host.port)) return;
    await this.#network.unplug(host.port);
    await host.kill();
    await this.#network.remove(host.port);
  }

  /** Boots a host that is off, with its old disk. No agent is started. */
  async powerOn(name: string): Promise<void> {
    const host = this.host(name);
    if (host.isOn) throw new Error(`${name} is already on`);
    await this.#network.add(host.port);
    await host.boot();
  }

  /** Gives a host that is off the address that ends in `number`. */
  async renumber(name: string, number: number): Promise<void> {
    await this.#network.renumber(this.host(name).port, number);
  }

  /** Keeps the lab running after this process has ended, until `Lab.stopKept` is called. Requires the option `mayBeKept`. */
  keep(): void {
    writeRecord(this.name, { owner: ownIdentity(), isKept: true });
    this.#janitor.stdin?.end();
  }

  /** Kills all processes in the lab, and removes everything that the lab created. @throws KernelError afterwards, if a kernel has failed */
  async stop(): Promise<void> {
    running.delete(this);
    for (const host of this.hosts) machinesInUse.delete(host);
    const error = this.hosts.map(host => host.kernelError).find(Boolean);
    await takeApart(this.name, this.#janitor);
    if (error) throw error;
  }

  /** Stops the labs that this process has started. */
  static async stopOwn(): Promise<void> {
    await Promise.all([...running].map(lab => lab.stop()));
  }

  /** Removes all kept labs on this computer. @returns their names */
  static async stopKept(): Promise<string[]> {
    const kept = labNames().filter(name => readRecord(name)?.isKept);
    for (const name of kept) await removeLab(name);
    return kept;
  }
}

function ownIdentity() {
  const identity = identityOf(process.pid);
  if (identity === undefined) throw new Error('/proc does not show this process');
  return identity;
}

/** Starts the janitor. It waits until the pipe from this process closes, which happens when this process ends. */
function startJanitor(lab: string): ChildProcess {
  const janitor = spawn(process.execPath, [janitorProgram, lab], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
    env: { PATH: process.env.PATH ?? '' },
  });
  janitor.once('error', () => {}); // without a janitor, the next lab cleans up
  janitor.unref();
  if (janitor.stdin && 'unref' in janitor.stdin && typeof janitor.stdin.unref === 'function')
    janitor.stdin.unref();
  return janitor;
}

async function takeApart(lab: string, janitor: ChildProcess): Promise<void> {
  await removeLab(lab);
  if (janitor.exitCode !== null || janitor.signalCode !== null || janitor.pid === undefined) return;
  janitor.stdin?.end();
  janitor.ref();
  await once(janitor, 'exit');
}
