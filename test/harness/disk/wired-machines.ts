// Several machines that boot the same image on one network, without a tailnet. Each machine gets the common cluster key, its settings and
// its address from a cloud-init seed disk.
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { stringify } from 'yaml';
import { must } from '../command.ts';
import { randomWire } from '../image/wire.ts';
import { DiskMachine, type MachineDisk, makeDisk, makeKey } from './disk-machine.ts';
import { seedMib } from './limits.ts';

export interface WiredOptions {
  /** Folder for disks, the SSH key and console output. */
  readonly folder: string;
  readonly count: number;
  /** Raw disk image that all machines boot. It does not change. */
  readonly image: string;
  readonly diskMib: number;
  readonly bus: MachineDisk['bus'];
  readonly memoryMib?: number;
  readonly processors?: number;
  /** Returns additional settings for the machine's node.yaml. */
  readonly settings?: (number: number) => object;
  /** Files that cloud-init creates on each machine: their content, keyed by path. */
  readonly files?: Readonly<Record<string, string>>;
}

const addressOf = (number: number) => `100.64.0.${number}`;
const macOf = (number: number, card: number) => `52:54:00:ab:0${card}:0${number}`;

/** Returns the host name of a machine, which is derived from its MAC address. Numbers start at 1. */
export const wiredName = (number: number) => `node-ab010${number}`;

/** Creates the machines, but does not switch them on. */
export function wiredMachines(options: WiredOptions): readonly DiskMachine[] {
  const { folder, count, image, diskMib, bus, memoryMib } = options;
  makeKey(folder);
  const group = randomWire();
  const clusterKey = `${randomBytes(32).toString('base64')}\n`;
  return Array.from({ length: count }, (_, index) => {
    const number = index + 1;
    const name = `machine-${number}`;
    const system = makeDisk(`${folder}/${name}.qcow2`, diskMib, image);
    const seed = makeSeed(number, clusterKey, options);
    return new DiskMachine({
      folder,
      name,
      firmware: 'bios',
      disks: [
        { file: system, format: 'qcow2', bus, serial: `SYSTEM${number}` },
        { file: seed, format: 'raw', bus: 'virtio', serial: 'SEED', isVolatile: true },
      ],
      mac: macOf(number, 1),
      ...(memoryMib === undefined ? {} : { memoryMib }),
      processors: options.processors ?? 1,
      uuid: `c3f0c0de-1111-4222-8333-44445555000${number}`,
      wire: { group, mac: macOf(number, 2) },
    });
  });
}

/** Creates a cloud-init seed disk. The NoCloud data source finds it by its label, CIDATA. */
function makeSeed(
  number: number,
  clusterKey: string,
  { folder, count, settings: own, files = {} }: WiredOptions,
): string {
  const file = `${folder}/seed-${number}.img`;
  const wire = {
    network: {
      version: 2,
      renderer: 'networkd',
      ethernets: {
        wire: { match: { macaddress: macOf(number, 2) }, addresses: [`${addressOf(number)}/24`] },
      },
    },
  };
  const settings = {
    bind: `${addressOf(number)}:7443`,
    peers: Array.from({ length: count }, (_, index) => `${addressOf(index + 1)}:7443`),
    // Without this, each machine would create its own cluster: emulated machines start up to a minute apart, and a handshake takes seconds.
    bootstrap: `expect:${count}`,
    'integrations.tailscale.enabled': false,
    ...own?.(number),
  };
  const put = `umask 077; echo '${JSON.stringify(wire)}' > /etc/netplan/60-wire.yaml; netplan apply`;
  const userData = {
    bootcmd: [['sh', '-c', put]],
    write_files: [
      { path: '/etc/clusteros/cluster.key', permissions: '0600', content: clusterKey },
      { path: '/etc/clusteros/node.yaml', permissions: '0600', content: stringify(settings) },
      ...Object.entries(files).map(([path, content]) => ({ path, content })),
    ],
  };
  writeFileSync(`${folder}/user-data`, `#cloud-config\n${JSON.stringify(userData)}\n`);
  writeFileSync(`${folder}/meta-data`, `instance-id: seed-${number}\n`);
  must('mkfs.vfat', ['-C', '-n', 'CIDATA', file, String(seedMib * 1024)]);
  for (const name of ['user-data', 'meta-data'])
    must('mcopy', ['-o', '-i', file, `${folder}/${name}`, `::${name}`]);
  return file;
}
