// Defines the commands that install GRUB on a disk, and checks the result. Used by cluster-os-install and renew-boot-loader.
import { readdir } from 'node:fs/promises';
import { textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';

export type Architecture = 'x64' | 'arm64';
export const hostArchitecture: Architecture = process.arch === 'arm64' ? 'arm64' : 'x64';

/** GPT partition types (UEFI 2.10, section 5.3.3; GRUB manual, "BIOS installation"; Discoverable Partitions Specification). */
export const partitionTypes = {
  biosBoot: '21686148-6449-6e6f-744e-656564454649',
  esp: 'c12a7328-f81f-11d2-ba4b-00a0c93ec93b',
  root: { x64: '4f68bce3-e8cd-4db1-96e7-fbcaf984b709', arm64: 'b921b045-1df0-41c3-af44-4c6f280d3fae' },
};

/** GRUB's names for the EFI platforms. */
export const efiTargets = { x64: 'x86_64-efi', arm64: 'arm64-efi' } as const;

/**
 * Boot loader file names for removable media. The firmware falls back to these if it has no boot entry for the disk (UEFI 2.10, section
 * 3.5.1.1).
 */
export const removableLoaders = { x64: 'BOOTX64.EFI', arm64: 'BOOTAA64.EFI' } as const;

/**
 * Returns the name of the folder in EFI/ where the distribution's signed GRUB looks for grub.cfg. This name cannot be changed in
 * /etc/default/grub.
 */
export async function loaderName(host: Host): Promise<string> {
  return /^ID="?ubuntu"?$/m.test(await textOrEmpty(host, '/etc/os-release')) ? 'ubuntu' : 'debian';
}

/** Mount point of the ESP. */
export const espFolder = '/boot/efi';

/**
 * Returns the command that installs shim and GRUB on the ESP, with a fallback copy at the removable media path. The command adds a boot
 * entry to the firmware unless the caller appends `--no-nvram`.
 */
export function grubForEfi(target: string, loader: string, folder = espFolder): readonly string[] {
  return [
    'grub-install',
    `--target=${target}`,
    `--efi-directory=${folder}`,
    '--recheck',
    `--bootloader-id=${loader}`,
    '--force-extra-removable',
  ];
}

/** Returns the command that installs GRUB in the first sector and the BIOS boot partition. */
export function grubForBios(disk: string): readonly string[] {
  return ['grub-install', '--target=i386-pc', '--recheck', disk];
}

/** The command that writes grub.cfg. */
export const grubMenu: readonly string[] = ['update-grub'];

/** Checks the boot loaders of a disk whose root file system and ESP are mounted under `target`. Returns a list of the problems found. */
export async function bootProblems(
  host: Host,
  target: string,
  rootUuid: string,
  architecture: Architecture,
  loader: string,
): Promise<readonly string[]> {
  const efi = `${target}/boot/efi/EFI`;
  const problems: string[] = [];
  const removable = removableLoaders[architecture];
  const names = (await readdir(`${efi}/BOOT`).catch(() => [])).map(name => name.toUpperCase());
  if (!names.includes(removable)) problems.push(`EFI/BOOT/${removable} is not on the ESP`);
  const ours = (await host.listFolder(`${efi}/${loader}`)).map(name => name.toLowerCase());
  if (!ours.some(name => /^(shim|grub)(x64|aa64)\.efi$/.test(name)))
    problems.push(`EFI/${loader} does not contain a boot loader`);
  const stub = await textOrEmpty(host, `${efi}/${loader}/grub.cfg`);
  if (ours.some(name => name.startsWith('shim')) && !stub.includes(rootUuid))
    problems.push(`EFI/${loader}/grub.cfg does not contain the UUID of the root file system`);
  const config = await textOrEmpty(host, `${target}/boot/grub/grub.cfg`);
  if (!new RegExp(`^\\s*linux\\s.*${rootUuid}`, 'm').test(config))
    problems.push('boot/grub/grub.cfg does not boot the root file system of this disk');
  return problems;
}
