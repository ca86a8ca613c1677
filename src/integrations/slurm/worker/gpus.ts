// Finds the GPUs that SLURM can assign to jobs on this machine. Only GPUs with a device file qualify.
import { confMark, textOrEmpty } from '../../file-text.ts';
import type { Host } from '../../host.ts';
import { gpusPerMachineMax } from '../limits.ts';

export interface GpuDevice {
  /** The GPU's vendor, which SLURM shows as its type. */
  readonly type: 'nvidia' | 'amd';
  /** Path of the device file. */
  readonly file: string;
}

/**
 * Lists the GPUs, sorted by vendor and device number. An NVIDIA GPU has /dev/nvidiaN once its driver is loaded. With AMD's compute driver,
 * /dev/kfd exists and each GPU is a render node with PCI vendor ID 0x1002. slurmd 22.05 exits when a configured device file is missing, so
 * a card without a device file is left out.
 */
export async function gpuDevices(host: Host): Promise<readonly GpuDevice[]> {
  const devices = await host.listFolder('/dev');
  const nvidia = devices.flatMap(name => /^nvidia(\d+)$/.exec(name)?.[1] ?? []).map(Number);
  const found: GpuDevice[] = nvidia
    .toSorted((a, b) => a - b)
    .map(number => ({ type: 'nvidia', file: `/dev/nvidia${number}` }));
  if (devices.includes('kfd')) found.push(...(await renderNodes(host)));
  return found.slice(0, gpusPerMachineMax);
}

async function renderNodes(host: Host): Promise<readonly GpuDevice[]> {
  const numbers = (await host.listFolder('/dev/dri'))
    .flatMap(name => /^renderD(\d+)$/.exec(name)?.[1] ?? [])
    .map(Number)
    .toSorted((a, b) => a - b);
  const found: GpuDevice[] = [];
  for (const number of numbers.slice(0, gpusPerMachineMax)) {
    const vendor = await textOrEmpty(host, `/sys/class/drm/renderD${number}/device/vendor`);
    if (vendor.trim() === '0x1002') found.push({ type: 'amd', file: `/dev/dri/renderD${number}` });
  }
  return found;
}

/** Renders gres.conf(5), with one line per GPU. The output is deterministic. */
export function gresConfText(devices: readonly GpuDevice[]): string {
  const lines = devices.map(({ type, file }) => `Name=gpu Type=${type} File=${file}\n`);
  return `${confMark}\n${lines.join('')}`;
}

/** Formats the GPUs in SLURM's notation, such as `gpu:nvidia:2,gpu:amd:1`. Returns an empty string if there are none. */
export function gresText(devices: readonly GpuDevice[]): string {
  const types = [...new Set(devices.map(({ type }) => type))];
  return types.map(type => `gpu:${type}:${devices.filter(each => each.type === type).length}`).join(',');
}
