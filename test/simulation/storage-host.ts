// A simulated machine with DRBD, loop devices, systemd and an NFS server, as far as a copy of the shared folders uses them.
import { dirname } from 'node:path';
import { confMark } from '../../src/host/file-text.ts';
import { homeMountUnit } from '../../src/host/home-mount.ts';
import type { Outcome, RunOptions } from '../../src/host/host.ts';
import { volumeFolder } from '../../src/integrations/nfs/server.ts';
import { copiesFolder } from '../../src/model/home.ts';
import { MemoryHost, type Program } from '../unit/host/memory-host.ts';
import { Drbd, newMetadata, type Stored, type Surroundings } from './drbd.ts';

export interface Happenings extends Surroundings {
  pause(durationMs: number): Promise<void>;
  /** Called before each command that changes something. Resolves after as long as a command takes. */
  step(): Promise<void>;
  /** Resolves with false if a write of this machine to /cluster gets no answer. */
  probe(): Promise<boolean>;
  /** The file system on the volume, whichever copy has it. */
  readonly fileSystem: { sizeGib: number; usedGib: number };
}

const gib = 2 ** 30;
/** The system keeps a tenth of its disk. */
const diskGib = 100;
const failed = (stderr: string) => ({ exitCode: 1, stdout: '', stderr });

/** All copies are on one disk, and use one of the two devices at a time. */
export class StorageHost extends MemoryHost {
  /** By the folder of the copy. */
  stored = new Map<string, Stored>();
  device: Drbd | undefined;
  isDiskBroken = false;
  /** Whether the disk has ever failed. */
  hasLostDisk = false;
  isServing = false;
  isMuted = false;
  /** Whether XFS has shut the volume down, until it is unmounted. Only the agent sees that here. */
  isShutDown = false;
  /** The room on the disk that the copies may take together. */
  roomGib = 5;
  /** Whether writes to an image can be synchronous after the next boot. */
  kernel = '6.12';
  #minor = '';
  #boots = 0;
  readonly #loops = new Set<string>();
  readonly #happenings: Happenings;

  constructor(happenings: Happenings) {
    super();
    this.#happenings = happenings;
    this.put('/proc/filesystems', 'nfsd xfs');
    this.put('/proc/self/mounts', 'server:/ /cluster nfs4 rw 0 0');
    this.put(homeMountUnit, confMark);
    this.put('/sys/block/loop0/loop/dio', '1');
    this.folders.set(copiesFolder, { mode: 0o700 });
    const programs: Readonly<Record<string, Program>> = {
      drbdsetup: args => (this.#drbdsetup(args) ? {} : failed('State change failed')),
      drbdmeta: args => this.#drbdmeta(args),
      fallocate: args => this.#fallocate(args),
      findmnt: () => ({ stdout: '/dev/nvme0n1p2' }),
      journalctl: () => ({ stdout: this.device?.kernelLog ?? '' }),
      lsblk: () => ({ stdout: '0 0' }),
      ln: ([, link = '']) => {
        this.put(link, '');
        return {};
      },
      losetup: args => this.#losetup(args),
      nft: ([script = '']) => {
        if (script.includes('clusteros_mute')) this.isMuted = script.includes('reject');
        return {};
      },
      rm: args => {
        for (const folder of args.slice(2)) this.#delete(folder);
        return {};
      },
      stat: ([format, file = '']) => ({
        stdout:
          { '--format=%b %B': `${this.#storedOf(file)?.sizeGib ?? 0} ${gib}`, '--format=%Y': '1700000000' }[
            format ?? ''
          ] ?? '',
      }),
      xfs_growfs: () => {
        this.#happenings.fileSystem.sizeGib = this.device?.stored.metadata.deviceGib ?? 0;
        return {};
      },
      systemctl: args => this.#systemctl(args),
    };
    for (const name of [
      'chattr',
      'conntrack',
      'dd',
      'mkfs.xfs',
      'rpc.nfsd',
      'sync',
      'tee',
      'touch',
      'truncate',
    ])
      this.programs.set(name, () => ({}));
    for (const [name, program] of Object.entries(programs)) this.programs.set(name, program);
  }

  override async run(
    program: string,
    args: readonly string[],
    options?: Partial<RunOptions>,
  ): Promise<Outcome> {
    const [name = '', ...rest] = commandOf(program, args);
    const boot = this.#boots;
    const input = /StandardInputData=(\S+)/.exec(args.join(' '))?.[1];
    if (name === 'tee' && input) this.put(rest[0] ?? '', atob(input));
    this.commands.length = 0;
    if (name === 'dd' && !rest.join().includes(copiesFolder))
      return (await this.#happenings.probe()) ? super.run('tee', []) : { ...failed(''), exitCode: -1 };
    if (['drbdsetup', 'drbdmeta', 'systemctl', 'rm', 'nft'].includes(name) && rest[0] !== 'list')
      await this.#happenings.step();
    // An unmount waits for the device.
    const isBlocked = () => this.isServing && this.device?.hasDisk && !this.device.canConfirm;
    for (let waitedS = 0; name === 'systemctl' && rest[0] === 'stop' && isBlocked(); waitedS++) {
      if (waitedS === 90) return failed('timed out');
      await this.#happenings.pause(1000);
    }
    return boot === this.#boots ? super.run(name, rest, options) : failed('the power was cut');
  }

  override async readFile(path: string): Promise<Uint8Array | undefined> {
    if (path === '/proc/drbd')
      this.put(
        path,
        `version: 8.4.11\n${this.#minor && `${this.#minor}: ${this.device?.text ?? 'cs:Unconfigured'}`}`,
      );
    if (path === '/proc/net/rpc/nfsd') this.put(path, `th ${Number(this.isServing)}`);
    if (path === '/proc/sys/kernel/osrelease') this.put(path, this.kernel);
    const [loop] = [...this.#loops];
    if (path === '/sys/block/loop0/size')
      this.put(path, `${(this.#storedOf(loop ?? '')?.sizeGib ?? 0) * 2 ** 21}`);
    if (/^\/sys\/block\/drbd\d+\/size$/.test(path))
      this.put(path, `${(this.device?.stored.metadata.deviceGib ?? 0) * 2 ** 21}`);
    return super.readFile(path);
  }

  override async versionOf(path: string): Promise<string> {
    if (path === volumeFolder && this.isShutDown)
      throw Object.assign(new Error('i/o error'), { code: 'EIO' });
    return super.versionOf(path);
  }

  override async sizeOf(folder: string) {
    if (folder !== volumeFolder) return super.sizeOf(folder);
    return this.isServing
      ? { bytes: this.#happenings.fileSystem.sizeGib * gib, freeInodeShare: 1 }
      : undefined;
  }

  override async roomIn(folder: string): Promise<number | undefined> {
    const { sizeGib, usedGib } = this.#happenings.fileSystem;
    if (folder === volumeFolder) return this.isServing ? Math.max(0, sizeGib - usedGib) * gib : undefined;
    return this.folders.has(folder) ? this.#freeGib * gib : undefined;
  }

  override async rename(from: string, to: string): Promise<void> {
    const stored = this.stored.get(from);
    if (stored && this.stored.delete(from)) this.stored.set(to, stored);
    await super.rename(from, to);
  }

  get #freeGib(): number {
    return this.stored.values().reduce((free, { sizeGib }) => free - sizeGib, diskGib / 10 + this.roomGib);
  }

  #storedOf = (file: string) => this.stored.get(dirname(file));

  #fallocate(args: readonly string[]): Partial<Outcome> {
    const file = args.at(-1) ?? '';
    this.put(file, '');
    const sizeGib = Number(/--length=(\d+)GiB/.exec(args.join(' '))?.[1] ?? 0);
    const stored = this.stored.getOrInsert(dirname(file), {
      writes: new Set(),
      sizeGib: 0,
      metadata: newMetadata(),
    });
    if (sizeGib - stored.sizeGib > this.#freeGib) return failed('No space left on device');
    stored.sizeGib = Math.max(stored.sizeGib, sizeGib);
    this.#happenings.fileSystem.sizeGib ||= sizeGib;
    return {};
  }

  override pause(durationMs = 0): Promise<void> {
    return this.#happenings.pause(durationMs);
  }

  override reboot(): void {
    super.reboot();
    this.#boots += 1;
    this.#loops.clear();
    this.#minor = '';
    this.device = undefined;
    this.isServing = this.isMuted = this.isShutDown = false;
  }

  breakDisk(): void {
    this.isDiskBroken = this.hasLostDisk = true;
    this.device?.loseDisk();
  }

  hang(hangs: boolean): void {
    if (this.device) this.device.hangs = hangs;
  }

  /** The disk is replaced by an empty one. */
  loseFiles(): void {
    for (const folder of this.stored.keys()) this.#delete(folder);
  }

  /** Takes an image of the disk with the copies. Returns the function that puts it back. */
  snapshot(): () => void {
    const isOnDisk = ([path]: readonly [string, unknown]) => path.startsWith(`${copiesFolder}/`);
    const [files, folders] = [[...this.files].filter(isOnDisk), [...this.folders].filter(isOnDisk)];
    const stored = structuredClone(this.stored);
    return () => {
      this.loseFiles();
      for (const [path, file] of files) this.files.set(path, file);
      for (const [path, folder] of folders) this.folders.set(path, folder);
      this.stored = structuredClone(stored);
    };
  }

  #delete(folder: string): void {
    this.stored.delete(folder);
    for (const all of [this.files, this.folders])
      for (const path of all.keys()) if (`${path}/`.startsWith(`${folder}/`)) all.delete(path);
  }

  #drbdmeta(args: readonly string[]): Partial<Outcome> {
    if (this.isDiskBroken) return failed('Input/output error');
    if (args.includes('apply-al')) return {};
    const stored = this.#storedOf(args[3] ?? '');
    if (!stored) return failed('No such file or directory');
    if (args.includes('dstate'))
      return { stdout: `${stored.metadata.isConsistent ? 'Consistent' : 'Inconsistent'}\n` };
    stored.metadata = newMetadata();
    return {};
  }

  /** The name of a loop device has its file, so that `attach` can find the copy. */
  #losetup(args: readonly string[]): Partial<Outcome> {
    const file = args.at(-1) ?? '';
    if (args.includes('--find')) this.#loops.add(file);
    if (args.includes('--detach')) this.#loops.delete(dirname(file));
    return { stdout: this.#loops.has(file) ? `${file}/loop0 0\n` : '' };
  }

  #drbdsetup([verb, ...args]: readonly string[]): boolean {
    const { device } = this;
    if (verb === 'new-minor') this.#minor = args[1] ?? '';
    if (verb === 'down' && !this.isServing) this.#minor = '';
    if (verb === 'attach') {
      const stored = this.stored.get(dirname(dirname(args[1] ?? '')));
      if (!stored || device || this.isDiskBroken) return false;
      this.device = new Drbd(stored, this.#happenings);
    }
    if (!device) return ['attach', 'down', 'new-resource', 'new-minor'].includes(verb ?? '');
    if (verb === 'primary') return device.promote(args.includes('--force'));
    if (['secondary', 'down'].includes(verb ?? '') && this.isServing) return false;
    if (verb === 'secondary' || verb === 'down') device.demote();
    if (verb === 'disconnect' || verb === 'down') device.disconnect();
    if (verb === 'down') this.device = undefined;
    if (verb === 'disk-options') device.isFenced = args.includes('--fencing=resource-and-stonith');
    if (verb === 'connect') device.secret = args.at(-1);
    if (verb === 'verify')
      return device.verify(Number(args[1]?.split('=')[1]), Number(args[2]?.split('=')[1]));
    if (verb === 'resize') return device.resize();
    if (verb === 'resume-io') device.resume();
    if (verb === 'detach') device.loseDisk();
    return true;
  }

  #systemctl([verb, ...units]: readonly string[]): Partial<Outcome> {
    if (verb !== 'start' && verb !== 'stop') return {};
    if (verb === 'start' && !this.device?.isPrimary) return failed('cannot mount the volume');
    this.isServing = verb === 'start';
    this.isShutDown &&= this.isServing;
    for (const path of units.map(unit => `/run/systemd/units/invocation:${unit}`))
      if (this.isServing) this.put(path, '');
      else this.files.delete(path);
    return {};
  }
}

/** Takes away `systemd-run ... -- timeout --verbose --kill-after=2 SECONDS`. */
const commandOf = (program: string, args: readonly string[]) =>
  program === 'systemd-run' ? args.slice(args.indexOf('--') + 5) : [program, ...args];
