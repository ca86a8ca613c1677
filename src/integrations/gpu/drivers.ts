// Chooses the packages that make a machine's GPUs work. Pure.
import { generationOf, type PciGpu } from './pci.ts';

/** `open`: the open modules from NVIDIA's repository. `debian`: Debian's driver 550. `own`: one that somebody installed by hand. */
export type Driver = 'open' | 'debian' | 'own' | 'none';

export interface GpuMachine {
  readonly gpus: readonly Pick<PciGpu, 'vendor' | 'model'>[];
  /** The NVIDIA driver that is there already. */
  readonly present: Driver;
  /** Such as `debian 13`. */
  readonly system: string;
  /** Such as `amd64` or `cloud-amd64`. */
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

const driverPackages = {
  open: ['nvidia-kernel-open-dkms', 'nvidia-driver-cuda'],
  debian: ['nvidia-kernel-dkms', 'libcuda1', 'nvidia-smi', 'nvidia-persistenced'],
};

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
  if (system !== 'debian 13')
    return {
      driver: present,
      packages: [],
      note: gpus.length > 0 ? 'GPU drivers are installed only on Debian 13' : '',
    };
  const others = [
    ...(gpus.some(({ vendor }) => vendor === 'amd') ? ['firmware-amd-graphics', 'libdrm-common'] : []),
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
  // Only Debian's driver runs old and newer cards together. It does not know Blackwell, which is then the better card.
  const best = usable.includes('closed-only') && !usable.includes('open-only') ? 'debian' : 'open';
  const driver = present === 'none' ? best : present;
  const notes = {
    open: `NVIDIA's open driver${usable.includes('closed-only') ? ', which cannot run the card that is older than Turing' : ''}`,
    debian: usable.includes('open-only')
      ? "Debian's NVIDIA driver, which cannot run the Blackwell card: drain the member, and purge nvidia-kernel-dkms"
      : "Debian's NVIDIA driver, which needs a build of PyTorch for CUDA 12",
  };
  // The kernel module turns nouveau off, so a desktop needs NVIDIA's graphics libraries too.
  const packages = [
    `linux-headers-${kernelFlavour}`,
    'mokutil',
    ...driverPackages[driver],
    ...(hasDesktop ? ['nvidia-driver'] : []),
  ];
  return { driver, packages: [...packages, ...others], note: notes[driver] };
}
