// Names of the output files, and the offset of each partition. The root partition comes last so that it can grow to fill the disk.
import { biosBootMib, espMib, settingsMib } from './limits.ts';

export const mibBytes = 2 ** 20;

/** Partition 1, GRUB for BIOS. Offsets are in MiB from the start of the disk. */
export const biosBootAtMib = 1;
/** Partition 2, the ESP. */
export const espAtMib = biosBootAtMib + biosBootMib;
/** Partition 3, the settings partition: see settings-partition.ts. */
export const settingsAtMib = espAtMib + espMib;
/** Partition 4, the root. */
export const rootAtMib = settingsAtMib + settingsMib;

/** File names contain the architecture only if it is not amd64. */
const wordOf = (architecture: string) => (architecture === 'amd64' ? '' : `-${architecture}`);
/** Name of the image files, without extension. */
export const imageNameOf = (architecture: string) => `cluster-os-node${wordOf(architecture)}`;
/** Name of the stick image. */
export const usbNameOf = (architecture: string) => `cluster-os-usb${wordOf(architecture)}.img`;
