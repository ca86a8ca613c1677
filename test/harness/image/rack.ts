// Several virtual machines that share a network, a folder and an SSH key. When this process ends, even by SIGKILL, the kernel kills QEMU
// and ssh, and a janitor removes the folder.
import { readFileSync } from 'node:fs';
import { must } from '../command.ts';
import { type WatchedFolder, watchedFolder } from './janitor.ts';
import { type MachineRoot, machineRoot, type RootRecipe } from './machine-root.ts';
import { makeProgramsDisk } from './programs-disk.ts';
import { type BareMake, VirtualMachine } from './virtual-machine.ts';
import { randomWire } from './wire.ts';

interface Hardware {
  readonly processors: number;
  readonly bare?: BareMake;
}

export class Rack {
  readonly machines: readonly VirtualMachine[];
  readonly #folder: WatchedFolder;

  private constructor(machines: readonly VirtualMachine[], folder: WatchedFolder) {
    this.machines = machines;
    this.#folder = folder;
  }

  /** Creates a rack with one bare machine. `rootIn` creates the machine's root disk in the rack's folder. */
  static async buildBare(
    bare: BareMake,
    rootIn: (folder: string) => Promise<MachineRoot>,
  ): Promise<{ readonly rack: Rack; readonly machine: VirtualMachine }> {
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

  machine(name: string): VirtualMachine {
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

function machineMaker(folder: string, programs: string, hardware: Hardware) {
  const key = `${folder}/key`;
  must('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-C', 'test', '-f', key]);
  const publicKey = readFileSync(`${key}.pub`, 'utf8').trim();
  const network = randomWire();
  return (root: MachineRoot, index: number) =>
    new VirtualMachine({
      name: `node-${String.fromCharCode(97 + index)}`,
      index,
      folder,
      root,
      programs,
      network,
      key,
      publicKey,
      ...hardware,
    });
}
