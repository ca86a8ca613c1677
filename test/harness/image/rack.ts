// Several virtual machines that share a network, a folder and an SSH key. When this process ends, even by SIGKILL, the kernel kills QEMU
// and ssh, and a janitor removes the folder.
import { statSync } from 'node:fs';
import { DiskMachine, makeDisk, makeKey } from '../disk/disk-machine.ts';
import { type WatchedFolder, watchedFolder } from './janitor.ts';
import { type MachineRoot, machineRoot, type RootRecipe } from './machine-root.ts';
import { makeProgramsDisk } from './programs-disk.ts';
import { randomWire } from './wire.ts';

export type RackMachine = DiskMachine & { readonly ip: string };

/** A bare machine gets no host name or addresses on the kernel command line, and reaches a control server through eth2. */
interface BareMake {
  readonly controlPort: number;
}

interface Hardware {
  readonly processors: number;
  readonly bare?: BareMake;
}

export class Rack {
  readonly machines: readonly RackMachine[];
  readonly #folder: WatchedFolder;

  private constructor(machines: readonly RackMachine[], folder: WatchedFolder) {
    this.machines = machines;
    this.#folder = folder;
  }

  /** Creates a rack with one bare machine. `rootIn` creates the machine's root disk in the rack's folder. */
  static async buildBare(
    bare: BareMake,
    rootIn: (folder: string) => Promise<MachineRoot>,
  ): Promise<{ readonly rack: Rack; readonly machine: RackMachine }> {
    const rack = await Rack.#assemble(1, rootIn, { processors: 1, bare });
    return { rack, machine: rack.machine('node-a') };
  }

  /**
   * Creates the machines node-a (100.64.0.1), node-b and so on, but does not switch them on. Each has a new root disk, and the programs in
   * /opt/clusteros. Call `missingForImage` first.
   * @param processors for each machine. Two emulated processors slow each other down on a busy computer
   * @param recipe a list has one for each machine
   */
  static async build(
    count: number,
    processors = 1,
    recipe?: RootRecipe | readonly RootRecipe[],
  ): Promise<Rack> {
    const recipes = [recipe].flat();
    return await Rack.#assemble(count, (_, index) => machineRoot(recipes[index] ?? recipes[0]), {
      processors,
    });
  }

  static async #assemble(
    count: number,
    rootIn: (folder: string, index: number) => Promise<MachineRoot>,
    hardware: Hardware,
  ): Promise<Rack> {
    const folder = watchedFolder('clusteros-rack-');
    try {
      const programs = `${folder.path}/programs.img`;
      await makeProgramsDisk(programs);
      const roots: MachineRoot[] = [];
      for (let index = 0; index < count; index++) roots.push(await rootIn(folder.path, index));
      const machines = roots.map(machineMaker(folder.path, programs, hardware));
      return new Rack(machines, folder);
    } catch (error) {
      folder.remove();
      throw error;
    }
  }

  machine(name: string): RackMachine {
    const found = this.machines.find(each => each.name === name);
    if (found === undefined) throw new Error(`unknown machine ${name}`);
    return found;
  }

  async powerOn(): Promise<void> {
    await Promise.all(this.machines.map(each => each.powerOn()));
  }

  /** Cuts the power of all machines and deletes their disks. */
  async remove(): Promise<void> {
    await Promise.all(this.machines.map(each => each.powerOff()));
    this.#folder.remove();
  }
}

function machineMaker(folder: string, programs: string, { processors, bare }: Hardware) {
  makeKey(folder);
  const group = randomWire();
  return (root: MachineRoot, index: number): RackMachine => {
    const [name, ip] = [`node-${String.fromCharCode(97 + index)}`, `100.64.0.${index + 1}`];
    const number = (index + 1).toString(16).padStart(2, '0');
    const address = (own: string, card: string) => `ip=${own}:::255.255.255.0::${card}:off`;
    // net.ifnames=0 names the cards eth0, eth1 and eth2. An emulated processor does not speculate, so it needs no mitigations.
    const always = 'root=/dev/vda rw console=ttyS0 net.ifnames=0 mitigations=off';
    const given = `systemd.hostname=${name} ${address('10.0.2.15', 'eth0')} ${address(ip, 'eth1')}`;
    const overlay = makeDisk(
      `${folder}/${name}.qcow2`,
      Math.ceil(statSync(root.disk).size / 2 ** 20),
      root.disk,
    );
    const machine = new DiskMachine({
      folder,
      name,
      firmware: 'bios',
      kernel: { file: root.kernel, initrd: root.initrd, arguments: bare ? always : `${always} ${given}` },
      disks: [
        { file: overlay, format: 'qcow2', bus: 'virtio', serial: 'root' },
        { file: programs, format: 'raw', bus: 'virtio', serial: 'programs', isVolatile: true },
      ],
      uuid: `00000000-0000-4000-8000-0064000000${number}`,
      wire: { group, mac: `52:54:00:64:00:${number}` },
      controlPort: bare?.controlPort,
      processors,
    });
    return Object.assign(machine, { ip });
  };
}
