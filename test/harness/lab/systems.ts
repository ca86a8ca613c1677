// The three kinds of system that a host can run, and all that differs between them.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { cacheFolder } from '../cache-folder.ts';
import { kernelFile } from '../kernel/build.ts';
import { consoleIn } from '../kernel/console.ts';
import { cgroupMountOptions } from './control-groups.ts';
import { environment } from './machine.ts';
import { layOutDisk, privateFolders } from './mount-points.ts';
import { createDisk, createSystemDisk, cutDisk, diskMountPoint, imageIn, untilDiskFree } from './own-disk.ts';

export interface System {
  /** The script that runs as PID 1 in the host's namespaces, with its arguments. It prints "ready". */
  readonly init: readonly string[];
  /** Returns the prefix of a command on the host, given the nsenter that joins the namespaces of PID 1. Default: just that. */
  enter?(nsenter: readonly string[]): string[];
  /** The PATH of commands, if it is not the usual one. */
  readonly path?: string;
  /** True if a command runs elsewhere, and a process on this computer only stands for it. */
  readonly hasRelay?: boolean;
  createDisk?(): void;
  /** Waits until this computer no longer uses the disk of a host that is off. */
  untilDiskFree?(): Promise<void>;
  /** Stops all writes before the host is killed. */
  cutDisk?(): void;
  /** Returns the path at which this computer can access a file on the host. */
  outside(path: string): string;
  /** Copies as much of /var/log as can be read to the folder `log` in `target`. */
  copyLogs(target: string, isOn: boolean): void;
}

/** Where a system runs. */
export interface Place {
  readonly name: string;
  /** For all that survives a power cut. */
  readonly folder: string;
  readonly namespace: string;
  /** Returns the path at which this computer sees the root folder of PID 1. @throws Error if the host is off */
  root(): string;
}

export interface SystemOptions {
  /** Folder with a Debian system from `debianTree`, which the host boots with systemd. The checkout is then at /opt/clusteros. */
  readonly tree?: string | undefined;
  readonly seesTools: boolean;
  readonly hasOwnDisk: boolean;
  readonly diskGib?: number | undefined;
  readonly ownKernel?: GuestSize | undefined;
}

export interface GuestSize {
  /** Default: 1. */
  readonly cpus?: 1 | 2;
  /** Default: 3072. */
  readonly memoryMib?: number;
}

const pathOf = (name: string) => join(import.meta.dirname, name);
/** The files of a guest that hangs would never arrive. */
const copyTimeoutMs = 60_000;
const copy = (from: string, target: string) =>
  spawnSync('cp', ['-r', from, target], { timeout: copyTimeoutMs, killSignal: 'SIGKILL' });
const copyFromDisk = (folder: string, path: string, cwd: string) =>
  spawnSync('debugfs', ['-c', '-R', `rdump ${path} .`, imageIn(folder)], { cwd });

export function systemAt(place: Place, options: SystemOptions): System {
  const { tree, ownKernel } = options;
  if (tree !== undefined) return (ownKernel ? guest : container)(place, tree, options);
  if (ownKernel) throw new Error(`${place.name} needs a tree to boot its own kernel`);
  return withoutSystemd(place);
}

/** This computer's programs and those of the checkout, with a few private folders. */
function withoutSystemd({ name, folder, root }: Place): System {
  return {
    init: [pathOf('host-init.sh'), name, folder, ...privateFolders],
    path: `${pathOf('../../../bin')}:${environment.PATH}`,
    createDisk: () => layOutDisk(folder),
    outside(path) {
      if (privateFolders.some(each => `${path}/`.startsWith(`${each}/`))) return `${folder}${path}`;
      if (path.startsWith('/run/')) return `${root()}${path}`;
      throw new Error(`${path} is not private to ${name}, but shared with the computer that runs the lab`);
    },
    copyLogs: target => copy(`${folder}/var/log`, target),
  };
}

/** Debian on this computer's kernel. */
function container(
  { name, folder, namespace, root }: Place,
  tree: string,
  { seesTools, hasOwnDisk, diskGib }: SystemOptions,
): System {
  return {
    init: [
      pathOf('systemd-init.sh'),
      name,
      folder,
      tree,
      pathOf('../../..'),
      namespace,
      cgroupMountOptions(),
      ...(seesTools ? [pathOf('../../..'), cacheFolder] : []),
    ],
    // On a computer with cgroup v2, systemd cannot move a process from outside the host's group into a session (nsdelegate, cgroups(7)).
    enter: nsenter => [
      'sh',
      '-c',
      'echo 0 >"$0" && unset PWD && exec "$@"',
      `${root()}/sys/fs/cgroup/cgroup.procs`,
      ...nsenter,
      '--cgroup',
    ],
    ...(hasOwnDisk && {
      createDisk: () => createDisk(folder, diskGib),
      untilDiskFree: () => untilDiskFree(folder),
      cutDisk: () => cutDisk(folder, `${root()}${diskMountPoint}`),
    }),
    outside: path => `${root()}${path}`,
    copyLogs(target, isOn) {
      if (isOn) copy(`${root()}/var/log`, target);
      else if (hasOwnDisk) copyFromDisk(folder, '/changes/var/log', target);
      else copy(`${folder}/changes/var/log`, target);
    },
  };
}

/** Debian on its own kernel (../kernel/README.md). Its page cache dies with it, so the disk needs no cut. */
function guest(
  { name, folder, root }: Place,
  tree: string,
  { diskGib, ownKernel = {} }: SystemOptions,
): System {
  const { cpus = 1, memoryMib = 3072 } = ownKernel;
  const outside = (path: string) => `${root()}${folder}/root${path}`;
  return {
    init: [
      pathOf('../kernel/kernel-init.sh'),
      name,
      folder,
      kernelFile,
      `ncpus=${cpus}`,
      `mem=${memoryMib}M`,
    ],
    hasRelay: true,
    enter: nsenter => [...nsenter, 'python3', '-IS', pathOf('../kernel/remote.py')],
    createDisk: () => createSystemDisk(folder, tree, diskGib),
    outside,
    copyLogs(target, isOn) {
      copy(consoleIn(folder), target);
      if (isOn) copy(outside('/var/log'), target);
      else copyFromDisk(folder, '/var/log', target);
    },
  };
}
