// Decides whether to reinstall the system disk's boot loaders, and which commands to run. Has no side effects.
import { above, type Device, systemDisks } from '../disks/devices.ts';
import { BootError } from '../exit.ts';
import {
  type Architecture,
  efiTargets,
  espFolder,
  grubForBios,
  grubForEfi,
  grubMenu,
  partitionTypes,
} from './grub.ts';

/** Temporary folder for the new EFI loaders, which are then moved into place. */
export const stagingFolder = `${espFolder}/clusteros-new`;

/** Packages that manage the boot loader. If any of them is installed, renew-boot-loader does nothing. */
const loaderPackages = ['grub-pc', 'grub-efi-amd64', 'grub-efi-arm64', 'grub-cloud-amd64'];

export interface LoaderFacts {
  readonly devices: readonly Device[];
  readonly architecture: Architecture;
  /** Name of the folder in EFI/ where the signed GRUB looks for grub.cfg. */
  readonly loader: string;
  /** Names of the folders in /usr/lib/grub, one for each installed GRUB platform. */
  readonly modules: readonly string[];
  /** Names of the installed packages. */
  readonly packages: readonly string[];
}

export interface Renewal {
  /** The command that writes the EFI loaders to `stagingFolder`. Undefined if the disk has no EFI loaders. */
  readonly efi: readonly string[] | undefined;
  readonly others: readonly (readonly string[])[];
}

/**
 * Returns the commands to run, or a string that explains why there is nothing to do.
 * @throws BootError if the ESP exists but is not mounted, because the ESP would keep its old loader
 */
export function renewalFrom(facts: LoaderFacts): Renewal | string {
  const { devices, architecture, loader, modules, packages } = facts;
  const other = loaderPackages.find(name => packages.includes(name));
  if (other !== undefined) return `this machine's boot loader is managed by ${other}`;
  const system = systemDisks(devices);
  const disks = devices.filter(({ kname }) => ['/', '/boot'].includes(system.get(kname) ?? ''));
  if (disks.length === 0) return 'cannot determine which disk holds the root file system';
  const hasPartition = (disk: Device, type: string) =>
    above(disk, devices).some(({ parttype }) => parttype === type);
  const isMounted = devices.some(({ mountpoints }) => mountpoints.includes(espFolder));
  if (!isMounted && disks.some(disk => hasPartition(disk, partitionTypes.esp)))
    throw BootError.failed(
      `${espFolder} is not mounted, but the system disk has an ESP`,
      `run "mount ${espFolder}", then "renew-boot-loader"`,
    );
  const target = efiTargets[architecture];
  const isEfi = isMounted && modules.includes(target);
  const biosDisks = modules.includes('i386-pc')
    ? disks.filter(disk => hasPartition(disk, partitionTypes.biosBoot))
    : [];
  if (!isEfi && biosDisks.length === 0)
    return 'the disk has no boot partition for the installed GRUB packages';
  return {
    // Pass --no-nvram: the path of the boot loader does not change, so the firmware's boot entry stays valid.
    efi: isEfi ? [...grubForEfi(target, loader, stagingFolder), '--no-nvram'] : undefined,
    others: [...biosDisks.map(({ path }) => grubForBios(path)), grubMenu],
  };
}
