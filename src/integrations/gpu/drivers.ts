// Chooses the packages that make a machine's GPUs work. Pure.

import { problemText } from '../../model/problems/catalogue.ts';
import type { System } from '../../model/releases.ts';
import { generationOf, type PciGpu } from './pci.ts';

/** `open` and `closed`: see `Release.gpu`. `own`: one that somebody installed by hand. */
export type Driver = 'open' | 'closed' | 'own' | 'none';

export interface GpuMachine {
  readonly gpus: readonly Pick<PciGpu, 'vendor' | 'model'>[];
  /** The NVIDIA driver that is there already. */
  readonly present: Driver;
  readonly system: System;
  /** Such as `amd64` or `generic-hwe-24.04`. */
  readonly kernelFlavour: string;
  readonly hasDesktop: boolean;
  readonly isForPods: boolean;
}

export interface DriverChoice {
  readonly driver: Driver;
  /** In the order of installation. */
  readonly packages: readonly string[];
  /** What the operator should know; may be empty. */
  readonly note: string;
}

export const toolkit = 'nvidia-container-toolkit';

export function chooseDriver({
  gpus,
  present,
  system,
  kernelFlavour,
  hasDesktop,
  isForPods,
}: GpuMachine): DriverChoice {
  const kinds = gpus.filter(({ vendor }) => vendor === 'nvidia').map(generationOf);
  const usable = kinds.filter(each => each !== 'unsupported');
  const { gpu } = system.release ?? {};
  if (!gpu || system.name !== system.release?.name)
    return {
      driver: present,
      packages: [],
      note: gpus.length > 0 ? `ClusterOS installs no GPU drivers on ${system.name}` : '',
    };
  const others = [
    ...(gpus.some(({ vendor }) => vendor === 'amd') ? gpu.amd : []),
    ...(isForPods && usable.length > 0 ? [toolkit] : []),
  ];
  if (present === 'own')
    return { driver: 'own', packages: others, note: 'keeps the NVIDIA driver that it had' };
  if (present === 'none' && usable.length === 0)
    return {
      driver: 'none',
      packages: others,
      note: kinds.length > 0 ? 'the NVIDIA card is too old for any current driver' : '',
    };
  // Only the closed driver runs old and newer cards together. It does not know Blackwell, which is then the better card.
  const best = usable.includes('closed-only') && !usable.includes('open-only') ? 'closed' : 'open';
  const driver = gpu.open ? (present === 'none' ? best : present) : 'closed';
  const { compute, desktop } = gpu[driver] ?? gpu.closed;
  const forBlackwell = gpu.open
    ? problemText('blackwell-needs-open', { driver: compute[0] ?? '' })
    : problemText('blackwell-needs-release');
  const notes = {
    open: `NVIDIA's open driver${usable.includes('closed-only') ? ', which cannot run the card that is older than Turing' : ''}`,
    closed: usable.includes('open-only')
      ? forBlackwell
      : "NVIDIA's closed driver, which needs a build of PyTorch for CUDA 12",
  };
  const packages = [
    `linux-headers-${kernelFlavour}`,
    'mokutil',
    ...compute,
    ...(hasDesktop ? [desktop] : []),
  ];
  return { driver, packages: [...packages, ...others], note: notes[driver] };
}
