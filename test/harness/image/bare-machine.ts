// A virtual machine whose kernel QEMU starts directly. It gets its name and its addresses as a real one would.
import { statSync } from 'node:fs';
import { DiskMachine, makeDisk, makeKey } from '../disk/disk-machine.ts';
import type { MachineRoot } from './machine-root.ts';
import { makeProgramsDisk } from './programs-disk.ts';
import { randomWire } from './wire.ts';

/** Does not switch it on. It has the programs in /opt/clusteros, and reaches the control server through eth2. */
export async function bareMachine(
  folder: string,
  root: MachineRoot & { readonly disk: string },
  controlPort: number,
): Promise<DiskMachine> {
  const programs = `${folder}/programs.img`;
  await makeProgramsDisk(programs);
  makeKey(folder);
  const overlay = makeDisk(`${folder}/root.qcow2`, Math.ceil(statSync(root.disk).size / 2 ** 20), root.disk);
  // net.ifnames=0 names the cards eth0, eth1 and eth2. An emulated processor does not speculate, so it needs no mitigations.
  const options = 'root=/dev/vda rw console=ttyS0 net.ifnames=0 mitigations=off';
  return new DiskMachine({
    folder,
    name: 'node-a',
    firmware: 'bios',
    kernel: { file: root.kernel, initrd: root.initrd, arguments: options },
    disks: [
      { file: overlay, format: 'qcow2', bus: 'virtio', serial: 'root' },
      { file: programs, format: 'raw', bus: 'virtio', serial: 'programs', isVolatile: true },
    ],
    uuid: '00000000-0000-4000-8000-006400000001',
    wire: { group: randomWire(), mac: '52:54:00:64:00:01' },
    controlPort,
  });
}
