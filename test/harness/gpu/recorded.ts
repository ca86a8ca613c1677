// GPUs as their drivers describe them, and the files and programs that stand in for a machine with such cards.

export interface RecordedCard {
  /** PCI vendor and device. */
  readonly id: string;
  /** nvidia-smi's name, memory.total, memory.used, utilization.gpu, temperature.gpu and mig.mode.current. */
  readonly row?: string;
  /** amdgpu's mem_info_vram_total. */
  readonly bytes?: number;
}

export const cards = {
  // The values of "nvidia-smi -q" on real machines, as users sent them to the Telegraf project.
  a100Mig: { id: '10de:20b2', row: 'NVIDIA A100-SXM4-80GB, 81920, 50, [N/A], 27, Enabled' },
  p2000: { id: '10de:1c30', row: 'Quadro P2000, 5120, 1, 0, 34, [N/A]' },
  p400: { id: '10de:1cb3', row: 'Quadro P400, 1998, 0, 0, 33, [N/A]' },
  rtx3060: { id: '10de:2487', row: 'NVIDIA GeForce RTX 3060, 12288, 116, 0, 42, [N/A]' },
  rtx3080: { id: '10de:2216', row: 'NVIDIA GeForce RTX 3080, 10240, 9184, 65, 27, [N/A]' },
  rtx4000: { id: '10de:27b0', row: 'NVIDIA RTX 4000 SFF Ada Generation, 20475, 3534, 0, 38, [N/A]' },
  t4: { id: '10de:1eb8', row: 'Tesla T4, 15360, 1032, 0, 40, [N/A]' },
  unnamed: { id: '10de:2184', row: 'Graphics Device, 5912, 0, 0, 40, [N/A]' },
  // From ROCm/rocm-systems#8419.
  strixHalo: { id: '1002:1586', bytes: 536_870_912 },
  // Not recorded as a whole: the names and sizes are the published ones, and the measurements are made up.
  gb10: { id: '10de:2e12', row: 'NVIDIA GB10, [N/A], [N/A], 0, 45, [N/A]' },
  rtx5090: { id: '10de:2b85', row: 'NVIDIA GeForce RTX 5090, 32607, 1885, 3, 41, [N/A]' },
  a6000: { id: '10de:2230', row: 'NVIDIA RTX A6000, 49140, 1024, 7, 51, [N/A]' },
  rx7900: { id: '1002:744c', bytes: 25_753_026_560 },
} as const satisfies Record<string, RecordedCard>;

/** Error messages of nvidia-smi, with its exit codes. */
export const failures = {
  lost: {
    exitCode: 15,
    stdout: 'Unable to determine the device handle for GPU0000:01:00.0: Unknown Error\n',
  },
  mismatch: {
    exitCode: 18,
    stdout: 'Failed to initialize NVML: Driver/library version mismatch\nNVML library version: 550.163\n',
  },
  notLoaded: {
    exitCode: 9,
    stdout: "NVIDIA-SMI has failed because it couldn't communicate with the NVIDIA driver.\n",
  },
} as const;

/** The files in /sys, the device files and the rows of nvidia-smi for a machine with these cards. NVIDIA's must come first. */
export function machineWith(all: readonly RecordedCard[]) {
  const files: Record<string, string> = {};
  const devices: string[] = [];
  const rows: string[] = [];
  for (const [at, { id, row, bytes }] of all.entries()) {
    const [bus, [vendor, device]] = [`0000:0${at + 1}:00.0`, id.toUpperCase().split(':')];
    files[`/sys/bus/pci/devices/${bus}/modalias`] =
      `pci:v0000${vendor}d0000${device}sv00001028sd00000A88bc03sc00i00\n`;
    devices.push(...(row ? [`/dev/nvidia${at}`] : ['/dev/kfd', `/dev/dri/renderD${128 + at}`]));
    if (row) rows.push(`${at}, 0000${bus}, ${row}\n`);
    const drm = {
      vendor: '0x1002',
      device: `0x${id.slice(5)}`,
      revision: '0xc8',
      uevent: `PCI_SLOT_NAME=${bus}`,
      mem_info_vram_total: bytes,
    };
    for (const [name, text] of row ? [] : Object.entries(drm))
      files[`/sys/class/drm/renderD${128 + at}/device/${name}`] = `${text}\n`;
  }
  files['/usr/share/libdrm/amdgpu.ids'] = '744C,\tC8,\tAMD Radeon RX 7900 XTX\n';
  return { files, devices: [...new Set(devices)], rows };
}
