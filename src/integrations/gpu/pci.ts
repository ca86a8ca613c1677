// Finds the GPUs on the PCI bus, whether or not they have a driver.
import { textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';

export interface PciGpu {
  readonly vendor: string;
  /** Such as `0000:3b:00.0`. */
  readonly bus: string;
  /** Vendor and device ID, such as `10de:20b0`. */
  readonly model: string;
  readonly isIntegrated: boolean;
}

export const pciFolder = '/sys/bus/pci/devices';

/** Other vendors' devices are plain display adapters for remote consoles (1a03, 102b) or virtual machines (1234, 1af4, 15ad). */
const vendors: Readonly<Record<string, string>> = { '10de': 'nvidia', '1002': 'amd', '8086': 'intel' };

/** Whether an AMD device ID belongs to a processor. Cards have IDs from 6600 to 7fff (amdgpu_drv.c). */
export const isApu = (model: string): boolean => /^1002:[19]/.test(model);

/** Content of a file in sysfs; empty if the device does not answer. */
export const sysfsText = async (host: Host, path: string) =>
  (await textOrEmpty(host, path).catch(() => '')).trim();

export async function gpusOnPci(host: Host): Promise<readonly PciGpu[]> {
  const found: PciGpu[] = [];
  // Check the devices one at a time: reading thousands of virtual devices at once would exceed the open file limit.
  for (const bus of await host.listFolder(pciFolder)) {
    const alias = (await sysfsText(host, `${pciFolder}/${bus}/modalias`)).toLowerCase();
    const [, vendorId = '', deviceId, kind = ''] =
      /^pci:v0000(\w{4})d0000(\w{4})sv.*bc(\w\wsc\w\w)/.exec(alias) ?? [];
    const vendor = vendors[vendorId];
    const model = `${vendorId}:${deviceId}`;
    // AMD's largest GPUs (MI300) have the PCI class "processing accelerator". Other vendors' devices in this class are not GPUs.
    const isGpu = ['03sc00', '03sc02', '03sc80'].includes(kind) || (kind === '12sc00' && vendor === 'amd');
    if (vendor === undefined || !isGpu) continue;
    // These drivers mean that the card belongs to a virtual machine, or is too old to compute.
    if (/^DRIVER=(vfio-pci|radeon)$/m.test(await sysfsText(host, `${pciFolder}/${bus}/uevent`))) continue;
    // Intel's integrated graphics adapter is always at this PCI address.
    found.push({
      vendor,
      bus,
      model,
      isIntegrated: vendor === 'intel' ? /:00:02\.\d$/.test(bus) : isApu(model),
    });
  }
  return found;
}

/**
 * The kind of NVIDIA driver that a card needs. Device IDs grow with the generation: Maxwell begins at 1340, Turing at 1e00, and Blackwell
 * at 2900 (README of the driver, "Supported NVIDIA GPU Products").
 */
export function generationOf({
  model,
}: Pick<PciGpu, 'model'>): 'unsupported' | 'closed-only' | 'either' | 'open-only' {
  const id = Number.parseInt(model.slice(5), 16);
  if (id < 0x1340) return 'unsupported';
  if (id < 0x1e00) return 'closed-only';
  return id < 0x2900 ? 'either' : 'open-only';
}
