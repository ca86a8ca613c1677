// A machine that boots the image from a USB stick. Like most real sticks, the stick is larger than the image. The console output and a
// screenshot of the boot menu are saved next to the image.
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { watchedFolder } from '../image/janitor.ts';
import { DiskMachine, type Firmware, type MachineDisk, makeDisk, makeKey } from './disk-machine.ts';
import { diskImage } from './image.ts';
import { stickMib } from './limits.ts';

export interface FlashedMachine {
  readonly machine: DiskMachine;
  /** Cuts the power and deletes the disks. */
  remove(): Promise<void>;
}

export interface FlashOptions {
  readonly firmware: Firmware;
  readonly uuid: string;
  /** Raw disk image to write to the stick. Default: the result of `make image`. */
  readonly image?: string;
  readonly sizeMib?: number;
  /** A second disk, in addition to the stick. */
  readonly second?: MachineDisk;
}

/** Creates the machine, but does not switch it on. */
export function flash({
  firmware,
  uuid,
  image = diskImage,
  second,
  sizeMib = stickMib,
}: FlashOptions): FlashedMachine {
  const home = watchedFolder('clusteros-flashed-');
  const folder = home.path;
  makeKey(folder);
  const file = makeDisk(`${folder}/stick.qcow2`, sizeMib, image);
  const stick: MachineDisk = { file, format: 'qcow2', bus: 'usb', serial: 'STICK' };
  const disks = [stick, ...(second === undefined ? [] : [second])];
  // The folder does not exist yet if the test has built its own image.
  mkdirSync(dirname(diskImage), { recursive: true });
  const kept = (what: string) => join(dirname(diskImage), `${firmware}-${uuid.slice(-4)}.${what}`);
  const machine = new DiskMachine({
    folder,
    name: 'machine',
    firmware,
    uuid,
    disks,
    menuPicture: kept('menu.png'),
  });
  return {
    machine,
    async remove() {
      await machine.powerOff();
      writeFileSync(kept('console'), machine.console());
      home.remove();
    },
  };
}
