// Selects the target disk, explains why a disk cannot be used, and lists the installation steps.
import { existsSync, realpathSync } from 'node:fs';
import { above, type Device, isRemovable, isRootKnown, sizeText, systemDisks } from '../disks/devices.ts';
import { BootError, type Problem } from '../exit.ts';
import type { Architecture } from '../loader/grub.ts';
import type { Content } from './content.ts';
import { biosBootMib, espMib, mibBytes, rootFreeMib, rootOverhead } from './limits.ts';

export interface Machine {
  readonly devices: readonly Device[];
  readonly isRoot: boolean;
  /** Disk space that the running system uses, in bytes. */
  readonly usedBytes: number;
  readonly architecture: Architecture;
  readonly isEfi: boolean;
  /** Required packages that are not installed. */
  readonly missing: readonly string[];
  /** Folders on separate file systems, which the installation would not copy. */
  readonly apart: readonly string[];
  /** Set only in test mode. */
  readonly testMode: TestMode | undefined;
}

/** Test mode installs the contents of a folder to a loop device, without boot loaders. All other disks are rejected in this mode. */
export interface TestMode {
  readonly loop: string;
  readonly source: string;
}

export interface Disk {
  readonly device: Device;
  /** The disk's content, or undefined if the disk could not be read. */
  readonly content: Content | undefined;
  /** Whether the kernel allowed exclusive access. This check also detects mounts in other namespaces. */
  readonly isFree: boolean;
}

/** Returns the problems that prevent an installation, regardless of which disk is selected. */
export function machineRefusals({ isRoot, missing, apart }: Machine): readonly Problem[] {
  const refusals: Problem[] = [];
  if (!isRoot) refusals.push({ why: 'this command must be run as root', fix: 'run it with sudo' });
  if (missing.length > 0)
    refusals.push({
      why: `required packages are not installed: ${missing.join(', ')}`,
      fix: `run "apt-get install ${missing.join(' ')}"`,
    });
  if (apart.length > 0)
    refusals.push({
      why: `cannot install from a system with separate file systems (${apart.join(', ')})`,
      fix: 'install from a system with a single root file system, such as an image from "make image"',
    });
  return refusals;
}

export function requiredBytes(usedBytes: number): number {
  return Math.ceil(usedBytes * rootOverhead) + (biosBootMib + espMib + rootFreeMib + 2) * mibBytes;
}

/**
 * Returns the reasons why the system cannot be installed to this disk, most important first.
 * @param required minimum size in bytes
 */
export function diskRefusals(
  { device, isFree }: Disk,
  { devices, testMode, usedBytes }: Machine,
  required: number = requiredBytes(usedBytes),
): readonly Problem[] {
  const { path, type } = device;
  if (testMode === undefined ? type !== 'disk' : path !== testMode.loop)
    return [
      {
        why: `${path} is not a disk (${type})`,
        fix: 'run "cluster-os-install --list" to see the disks in this machine',
      },
    ];
  const refusals: Problem[] = [];
  const refuse = (why: string, fix: string) => refusals.push({ why: `${path} ${why}`, fix });
  const paths = pathsTo(device, devices);
  const system = systemDisks(devices);
  const own = paths.find(({ kname }) => system.has(kname));
  if (own !== undefined) refuse(`holds the running system (${system.get(own.kname)})`, 'choose another disk');
  if (device.ro) refuse('is read-only', 'check whether it has a write-protect switch');
  for (const each of paths.flatMap(disk => [disk, ...above(disk, devices)])) {
    const [point] = each.mountpoints;
    if (point === '[SWAP]')
      refuse(`contains active swap space (${each.path})`, `run "swapoff ${each.path}" if it is not needed`);
    else if (point !== undefined)
      refuse(`is in use: ${each.path} is mounted on ${point}`, `run "umount ${point}" if it is not needed`);
    else if (!['disk', 'part', 'loop'].includes(each.type))
      refuse(
        `is part of ${each.path} (${each.type})`,
        'if that device is not needed, stop it first (vgchange -an, mdadm --stop, cryptsetup close)',
      );
  }
  if (!isFree && refusals.length === 0)
    refuse(
      'is in use, but not mounted in this namespace',
      'find and stop whatever is using the disk, such as a volume, a ZFS pool, another installation, or a container',
    );
  if (device.size < required)
    refuse(
      `is too small: it has ${sizeText(device.size)}, but the system needs ${sizeText(required)}`,
      'choose a larger disk',
    );
  return refusals;
}

/**
 * Returns all block devices that refer to the same physical disk as this one. A multipath disk appears as several devices, only one of
 * which is mounted.
 */
function pathsTo(device: Device, devices: readonly Device[]): readonly Device[] {
  const { serial, size, model } = device;
  const isSame = (each: Device) => each.serial === serial && each.size === size && each.model === model;
  return [
    device,
    ...devices.filter(each => each !== device && each.type === 'disk' && serial !== '' && isSame(each)),
  ];
}

/**
 * Returns the reasons why `--auto` does not select this disk. `--auto` never selects a disk that contains data. A disk with an interrupted
 * installation is eligible even while busy, because the kernel may still be unmounting it.
 */
function autoRefusals(disk: Disk, machine: Machine): readonly string[] {
  const { device, content } = disk;
  const isFree = disk.isFree || content?.kind === 'unfinished';
  const refusals = diskRefusals({ ...disk, isFree }, machine).map(({ why }) => why);
  if (isRemovable(device)) refusals.push(`${device.path} is removable, so it may be a USB stick`);
  if (content === undefined || content.kind === 'something')
    refusals.push(`${device.path} is not blank (${contentText(content)})`);
  if (!isRootKnown(machine.devices)) refusals.push('cannot determine which disk holds the running system');
  return refusals;
}

/** The operator's choice of disk. `isStable` means that the selector still refers to the same disk after other disks are plugged in. */
export type DiskSelector =
  | { readonly kind: 'path'; readonly path: string; readonly isStable: boolean }
  | { readonly kind: 'serial'; readonly serial: string; readonly isStable: true }
  | { readonly kind: 'auto'; readonly isStable: false };

/** @throws BootError unless exactly one disk is selected */
export function diskSelectorFrom(
  path: string | undefined,
  disk: string | undefined,
  isAuto: boolean,
): DiskSelector {
  const usage = 'use one of: /dev/X, --disk serial:NUMBER, --disk by-id:NAME, --auto';
  const given = [path, disk, isAuto ? 'auto' : undefined].filter(each => each !== undefined);
  if (given.length !== 1)
    throw BootError.usage(`${given.length === 0 ? 'no disk' : 'more than one disk'} selected`, usage);
  if (isAuto) return { kind: 'auto', isStable: false };
  if (path?.startsWith('/dev/')) return { kind: 'path', path, isStable: false };
  const [, kind, value = ''] = /^(serial|by-id):(.+)$/.exec(disk ?? '') ?? [];
  if (kind === 'serial') return { kind, serial: value, isStable: true };
  if (kind === 'by-id' && !value.includes('/'))
    return { kind: 'path', path: `/dev/disk/by-id/${value}`, isStable: true };
  throw BootError.usage(`invalid disk "${path ?? disk}"`, usage);
}

/** Finds the selected disk. @throws BootError unless exactly one disk matches */
export function chosenDisk(selector: DiskSelector, disks: readonly Disk[], machine: Machine): Device {
  const all = `available disks:\n${listText(disks, machine)}`;
  if (selector.kind === 'path') {
    // The path may be a link, such as /dev/disk/by-id/...
    const path = existsSync(selector.path) ? realpathSync(selector.path) : selector.path;
    const found = machine.devices.find(each => each.path === path || `/dev/${each.kname}` === path);
    if (found) return found;
    throw BootError.refused(`${selector.path} is not a block device`, all);
  }
  if (selector.kind === 'serial') {
    const found = machine.devices.filter(
      ({ parents, serial }) => parents.length === 0 && serial === selector.serial,
    );
    if (found.length === 1 && found[0]) return found[0];
    const count = found.length === 0 ? 'no disk has' : 'more than one disk has';
    throw BootError.refused(`${count} the serial number ${selector.serial}`, all);
  }
  const fit = disks.filter(each => autoRefusals(each, machine).length === 0);
  if (fit.length === 1 && fit[0]) return fit[0].device;
  const lines = disks.map(each => `  ${autoRefusals(each, machine)[0] ?? `${each.device.path} can be used`}`);
  throw BootError.refused(
    `--auto needs exactly one disk that is blank, not removable and large enough, but found ${fit.length}`,
    `select a disk explicitly. Disks in this machine:\n${lines.join('\n')}`,
  );
}

/** Returns one line per disk, showing what the disk contains or why it cannot be used. */
export function listText(disks: readonly Disk[], machine: Machine): string {
  const lines = disks.map(each => {
    const [refusal] = diskRefusals(each, machine);
    return `  ${deviceText(each.device)}: ${refusal?.why ?? contentText(each.content)}`;
  });
  return lines.join('\n') || '  no disks';
}

export function deviceText({ path, size, model, serial, tran }: Device): string {
  const more = [model, serial === '' ? '' : `serial ${serial}`, tran].filter(each => each !== '');
  return `${path}, ${sizeText(size)}${more.length === 0 ? '' : ` (${more.join(', ')})`}`;
}

export function contentText(content: Content | undefined): string {
  if (content === undefined) return 'cannot be read';
  if (content.kind === 'something') return content.what;
  return content.kind === 'blank' ? 'blank' : 'an interrupted installation';
}

/**
 * Returns what the operator must type before the disk is erased: nothing, "y", or the name of the disk.
 * @param assumeYes whether `--yes` is set
 * @throws BootError if `--yes` is used for a disk that may contain data and was not selected by serial number or ID
 */
export function consentFor(
  { content }: Disk,
  { devices }: Machine,
  { isStable }: DiskSelector,
  assumeYes: boolean,
): 'none' | 'yes' | 'name' {
  const isEmpty = content?.kind === 'blank' || content?.kind === 'unfinished';
  const isHarmless = isEmpty && isRootKnown(devices);
  if (!assumeYes) return isHarmless ? 'yes' : 'name';
  if (isHarmless || isStable) return 'none';
  throw BootError.usage(
    `--yes is not enough to erase this disk (content: ${contentText(content)})`,
    'select the disk with --disk serial:NUMBER or --disk by-id:NAME, because names like /dev/sda can change. Alternatively, omit --yes and confirm at the prompt',
  );
}

export type Step = 'partition' | 'format' | 'copy' | 'settings' | 'boot' | 'verify' | 'finish';

/** Returns the steps in order, each with its description. If the installation is interrupted, the next run starts over. */
export function installSteps(
  { architecture, isEfi, testMode }: Machine,
  disk: string,
): readonly (readonly [Step, string])[] {
  const loaders = `GRUB for UEFI${architecture === 'x64' ? ' and BIOS' : ''}`;
  const entry = isEfi
    ? 'with a boot entry'
    : 'without a boot entry, because this machine was not booted in UEFI mode';
  const steps: readonly (readonly [Step, string])[] = [
    [
      'partition',
      `erase ${disk} and create partitions: ${biosBootMib} MiB for BIOS, ${espMib} MiB for UEFI, the rest for the root file system`,
    ],
    ['format', 'create file systems: FAT32, ext4'],
    ['copy', 'copy this system, excluding its identity and the files specific to the stick'],
    ['settings', 'write fstab; the machine-id is created on first boot'],
    ['boot', `install ${loaders}, ${entry}`],
    ['verify', 'verify the boot loaders, file systems, file contents and key permissions'],
    ['finish', 'write the log, and mark the installation as complete'],
  ];
  // Firmware cannot boot from a loop device.
  return steps.filter(([step]) => step !== 'boot' || testMode === undefined);
}
