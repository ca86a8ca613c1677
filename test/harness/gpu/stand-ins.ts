// Gives a lab host or a virtual machine stand-ins for GPUs.

import { untilOutput } from '../cluster/observe.ts';
import { exec } from '../exec.ts';
import type { Host } from '../lab/host.ts';
import type { Machine } from '../lab/machine.ts';
import { failures, machineWith, type RecordedCard } from './recorded.ts';

/** Like the real program, it creates the device files if it may. /run/gpu-fault makes it fail, and /run/gpu-clients has its processes. */
const nvidiaSmi = (rows: readonly string[]) => `#!/bin/sh
for n in ${[...rows.keys()].join(' ')}; do [ -e /dev/nvidia$n ] || mknod -m 666 /dev/nvidia$n c 195 $n 2>/dev/null; done
case "$(cat /run/gpu-fault 2>/dev/null) $*" in
  mismatch*) printf '${failures.mismatch.stdout}'; exit ${failures.mismatch.exitCode} ;;
  lost*--id=0000:02:00.0) printf '${rows[1]}' ;;
  lost*) printf '${failures.lost.stdout}'; exit ${failures.lost.exitCode} ;;
  *compute-apps*) cat /run/gpu-clients 2>/dev/null ;;
  *=name\\ *) printf '${rows.join('')}' | cut -d, -f3 ;;
  *) printf '${rows.join('')}' ;;
esac
`;

/** Call this before the agent starts. NVIDIA's device files do not exist until the first use. */
export async function giveCards(
  host: Machine,
  all: readonly RecordedCard[],
  hasDriver = true,
): Promise<void> {
  const { files, devices, rows } = machineWith(all);
  const amd = hasDriver ? devices.filter(each => !each.includes('nvidia')) : [];
  const script = [
    'mount -t tmpfs none /sys/bus',
    ...(amd.length > 0
      ? [
          'mkdir /run/class; cp -a /sys/class/net /run/class; mount --bind /run/class /sys/class; mkdir -p /dev/dri',
        ]
      : []),
    ...Object.entries(files)
      .filter(([path]) => hasDriver || path.startsWith('/sys/bus'))
      .map(([path, text]) => `mkdir -p $(dirname ${path}); printf '${text}' >${path}`),
    ...amd.map(path => `mknod -m 660 ${path} c 1 3`),
  ];
  await exec(host, ['sh', '-ec', script.join('\n')]);
  if (hasDriver && rows.length > 0)
    await host.writeFile('/usr/bin/nvidia-smi', nvidiaSmi(rows), { mode: 0o755 });
}

/** Waits until SLURM offers these resources of a host. @param gres a pattern */
export const untilGres = (host: Host, gres: string, state = 'idle') =>
  untilOutput(
    host,
    `sinfo -h -n ${host.name} -o '%G %T' | sed 's/(S:[0-9-]*)//g'`,
    new RegExp(`^${gres} ${state}`),
  );

/** The functions of libcuda that `clusterctl doctor test` calls, on ordinary memory. */
export const libcuda = `#include <stdlib.h>
#include <string.h>
int cuInit() { return getenv("CUDA_VISIBLE_DEVICES") ? 0 : 100; }
int cuDeviceGetCount(int *count) { *count = (strlen(getenv("CUDA_VISIBLE_DEVICES")) + 1) / 2; return 0; }
int cuDriverGetVersion(int *version) { *version = 13020; return 0; }
int cuDeviceGetName(char *name) { strcat(strcpy(name, "card "), getenv("CUDA_VISIBLE_DEVICES")); return 0; }
int cuDevicePrimaryCtxRetain() { return 0; }
int cuCtxSetCurrent() { return 0; }
int cuMemAlloc_v2(void **memory, size_t size) { return !(*memory = malloc(size)); }
int cuMemsetD8_v2(void *memory, int value, size_t size) { return !memset(memory, value, size); }
int cuMemcpyDtoH_v2(void *to, void *from, size_t size) { return !memcpy(to, from, size); }
`;
