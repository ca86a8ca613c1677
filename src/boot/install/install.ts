// Installs the running system to a disk. No other module writes to a disk. The installer runs in its own namespaces (see
// cluster-os-install.ts), so the kernel removes the installer's mounts when it exits.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync } from 'node:fs';
import { lstat, mkdir, open } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { BootError } from '../exit.ts';
import {
  bootProblems,
  efiTargets,
  grubForBios,
  grubForEfi,
  grubMenu,
  loaderName,
  partitionTypes,
} from '../loader/grub.ts';
import { nodeSettings } from '../tailnet/node-settings.ts';
import { unfinishedName } from './content.ts';
import { copyFilters, fstabText, identities, keptFolders, vitalGlobs } from './copy-rules.ts';
import { Journal, startOver } from './journal.ts';
import { biosBootMib, comparedFilesMax, espMib } from './limits.ts';
import { type Disk, installSteps, type Machine } from './plan.ts';

/** Mount points, on a tmpfs that is private to this program. */
const [source, target] = ['/mnt/system', '/mnt/disk'];
/** Files that the installation itself writes. */
const written = /^(boot\/(grub|efi)\/|etc\/(fstab|machine-id)$|var\/log\/)/;

export class Installation {
  readonly #host: Host;
  readonly #machine: Machine;
  readonly #disk: Disk;
  readonly #journal: Journal;
  readonly #startedAtMs = Date.now();

  constructor(host: Host, machine: Machine, disk: Disk) {
    this.#host = host;
    this.#machine = machine;
    this.#disk = disk;
    this.#journal = new Journal(host);
  }

  /** Erases the disk and installs the system. @throws BootError if a step fails */
  async run(): Promise<void> {
    const steps = installSteps(this.#machine, this.#path);
    try {
      for (const [index, [step, title]] of steps.entries()) {
        this.#journal.say(`[${index + 1}/${steps.length}] ${title}`);
        await this[step]();
      }
    } catch (error) {
      this.#journal.note(`failed: ${(error as Error).message}`);
      // Ignore errors: the disk may be full or not yet mounted.
      await this.#saveLog().catch(() => {});
      // `syscall` is set on operating system errors, such as those caused by a full or failing disk.
      const isOfSystem = (error as NodeJS.ErrnoException).syscall !== undefined;
      throw isOfSystem ? BootError.failed((error as Error).message, startOver) : error;
    }
  }

  get #path(): string {
    return this.#disk.device.path;
  }

  /** Returns the kernel's path for a partition, such as /dev/sda1 or /dev/nvme0n1p1. */
  #partition(number: number): string {
    return `${this.#path}${/\d$/.test(this.#path) ? 'p' : ''}${number}`;
  }

  get #esp(): string {
    return this.#partition(2);
  }

  get #root(): string {
    return this.#partition(3);
  }

  async partition(): Promise<void> {
    const table = [
      'label: gpt',
      `size=${biosBootMib}MiB, type=${partitionTypes.biosBoot}, name=bios-boot`,
      `size=${espMib}MiB, type=${partitionTypes.esp}, name=esp`,
      `type=${partitionTypes.root[this.#machine.architecture]}, name=${unfinishedName}`,
    ];
    // Wipe explicitly, because a new partition table does not erase all old file system, volume and pool signatures.
    const args = ['--wipe=always', '--wipe-partitions=always', this.#path];
    await this.#journal.must('sfdisk', args, table.join('\n'));
    await this.#appear();
  }

  /** Waits for the kernel and udev to read the new partition table. On some devices, sfdisk cannot notify the kernel itself. */
  async #appear(): Promise<void> {
    await this.#journal.run('udevadm', ['settle']);
    await this.#journal.run('partx', ['--update', this.#path]);
    await this.#journal.run('udevadm', ['settle']);
  }

  async format(): Promise<void> {
    await this.#journal.must('mkfs.vfat', ['-F', '32', '-n', 'ESP', this.#esp]);
    await this.#journal.must('mke2fs', ['-q', '-F', '-t', 'ext4', '-m', '1', '-L', 'clusteros', this.#root]);
  }

  /** Creates the mount point and runs mount(8) with these arguments. */
  async #mount(args: readonly string[], point: string): Promise<void> {
    await mkdir(point, { recursive: true });
    await this.#journal.must('mount', [...args, point]);
  }

  async copy(): Promise<void> {
    const from = this.#machine.testMode?.source ?? '/';
    await this.#mount(['-t', 'tmpfs', 'tmpfs'], '/mnt');
    await this.#mount(['--bind', from], source);
    await this.#mount([this.#root], target);
    const { dataDir } = await nodeSettings(this.#host, () => {}, `${source}/etc/clusteros/node.yaml`);
    const args = ['-aHAX', '--numeric-ids', '--one-file-system'];
    if (process.stderr.isTTY) args.push('--info=progress2');
    args.push(...copyFilters(dataDir).map(filter => `--filter=${filter}`), `${source}/`, `${target}/`);
    this.#journal.note(`$ rsync ${args.join(' ')}`);
    const [code] = await once(spawn('rsync', args, { stdio: ['ignore', 2, 2] }), 'exit');
    // Exit code 24 means that some files vanished during the copy, which is normal on a running system.
    if (code !== 0 && code !== 24) throw BootError.failed(`rsync failed with exit code ${code}`, startOver);
  }

  async settings(): Promise<void> {
    const host = this.#host;
    const fstab = fstabText(await this.#uuids(), await textOrEmpty(host, `${source}/etc/fstab`));
    await host.ensureFolder(`${target}/etc`, { mode: 0o755 });
    await host.writeFile(`${target}/etc/fstab`, fstab, { mode: 0o644 });
    // The file must be empty. If it were missing or contained "uninitialized", systemd would run its interactive first-boot setup
    // (machine-id(5)).
    await host.writeFile(`${target}/etc/machine-id`, '', { mode: 0o444 });
    for (const folder of ['/proc', '/sys', '/dev', '/run', '/boot/efi', '/mnt', '/media'])
      await host.ensureFolder(`${target}${folder}`, { mode: 0o755 });
    for (const folder of ['/tmp', '/var/tmp'])
      await host.ensureFolder(`${target}${folder}`, { mode: 0o1777 });
  }

  async #uuids(): Promise<{ readonly root: string; readonly esp: string }> {
    const uuid = async (path: string) =>
      (await this.#journal.must('blkid', ['--probe', '-s', 'UUID', '-o', 'value', path])).trim();
    return { root: await uuid(this.#root), esp: await uuid(this.#esp) };
  }

  /** Runs the new system's GRUB tools in a chroot on the disk. */
  async boot(): Promise<void> {
    const { architecture, isEfi } = this.#machine;
    await this.#mount(['-t', 'vfat', '-o', 'umask=0077', this.#esp], `${target}/boot/efi`);
    await this.#mount(['-t', 'proc', 'proc'], `${target}/proc`);
    await this.#mount(['--rbind', '/sys'], `${target}/sys`);
    await this.#mount(['--bind', '/dev'], `${target}/dev`);
    await this.#mount(['-t', 'tmpfs', 'tmpfs'], `${target}/run`);
    // GRUB reads disk names from udev's database.
    await this.#mount(['--bind', '/run/udev'], `${target}/run/udev`);
    const efi = [target, ...grubForEfi(efiTargets[architecture], await loaderName(this.#host))];
    const isEntered = isEfi && (await this.#journal.run('chroot', efi)).exitCode === 0;
    if (isEfi && !isEntered)
      this.#journal.say(
        'the firmware rejected the boot entry; once the stick is removed, the firmware will boot the disk from the removable media path',
      );
    if (!isEntered) await this.#journal.must('chroot', [...efi, '--no-nvram']);
    if (architecture === 'x64') await this.#journal.must('chroot', [target, ...grubForBios(this.#path)]);
    await this.#journal.must('chroot', [target, ...grubMenu]);
  }

  /** Verifies the installation. Unmounts the file systems first, so that the checks read from the disk rather than the page cache. */
  async verify(): Promise<void> {
    const { architecture, testMode } = this.#machine;
    await this.#saveLog();
    await this.#journal.must('umount', ['--recursive', target]);
    await this.#journal.must('e2fsck', ['-f', '-n', this.#root]);
    await this.#mount(['-o', 'ro', this.#root], target);
    const uuids = await this.#uuids();
    const fstab = await textOrEmpty(this.#host, `${target}/etc/fstab`);
    const problems = await this.#differences();
    if (!fstab.includes(`UUID=${uuids.root} / `) || !fstab.includes(`UUID=${uuids.esp} /boot/efi `))
      problems.push('fstab does not contain the UUIDs of the file systems on this disk');
    // The disk must not contain any identity files, except the empty machine-id that the installation creates.
    for (const path of identities.flatMap(glob => globSync(`${target}${glob}`)))
      if ((await lstat(path)).size > 0 || !path.endsWith('/etc/machine-id'))
        problems.push(`${path.slice(target.length)} must not exist on this disk`);
    if (testMode === undefined) {
      await this.#mount(['-t', 'vfat', '-o', 'ro', this.#esp], `${target}/boot/efi`);
      const loader = await loaderName(this.#host);
      problems.push(...(await bootProblems(this.#host, target, uuids.root, architecture, loader)));
      if (architecture === 'x64' && !(await this.#hasBiosLoader()))
        problems.push('the first sector does not contain GRUB');
    }
    await this.#journal.must('umount', ['--recursive', target]);
    if (problems.length > 0) throw BootError.failed(problems.join('; '), startOver);
  }

  /**
   * Compares the content and permissions of installed files with the originals. Checks all keys and boot-critical files, and a sample of
   * the rest.
   */
  async #differences(): Promise<string[]> {
    const files = globSync('**', { cwd: target, withFileTypes: true })
      .filter(entry => entry.isFile())
      .map(entry => relative(target, join(entry.parentPath, entry.name)))
      .filter(path => !written.test(path))
      .sort();
    const step = Math.ceil(files.length / comparedFilesMax);
    const chosen = [
      ...[...keptFolders, ...vitalGlobs].flatMap(glob => globSync(glob, { cwd: source })),
      ...files.filter((_, index) => index % step === 0),
    ];
    const args = [
      '-aHAX',
      '--numeric-ids',
      '--omit-dir-times',
      '--dry-run',
      '--checksum',
      '--itemize-changes',
    ];
    const places = ['--recursive', '--ignore-missing-args', '--files-from=-', source, target];
    const changes = await this.#journal.must('rsync', [...args, ...places], chosen.join('\n'));
    this.#journal.note(`${chosen.length} of ${files.length} files compared`);
    const problems: string[] = [];
    for (const [, path = ''] of changes.matchAll(/^\S{11} (.*)$/gm)) {
      const { mtimeMs, ctimeMs } = await lstat(join(source, path));
      // Ignore files that the running system has changed since the installation started.
      if (Math.max(mtimeMs, ctimeMs) <= this.#startedAtMs)
        problems.push(`/${path} differs from the original`);
    }
    return problems;
  }

  async #hasBiosLoader(): Promise<boolean> {
    await using disk = await open(this.#path, 'r');
    const { buffer: sector } = await disk.read(Buffer.alloc(512), { position: 0 });
    return sector.includes('GRUB') && sector.readUInt16LE(510) === 0xaa55;
  }

  async #saveLog(): Promise<void> {
    const file = `${target}/var/log/cluster-os-install.log`;
    await this.#host.writeFile(file, this.#journal.text, { mode: 0o600 });
  }

  /** Renames the root partition to mark the installation as complete. */
  async finish(): Promise<void> {
    await this.#mount([this.#root], target);
    this.#journal.note('all done');
    await this.#saveLog();
    await this.#journal.must('umount', [target]);
    await this.#journal.must('sfdisk', ['--part-label', this.#path, '3', 'root']);
    await this.#appear();
  }
}
