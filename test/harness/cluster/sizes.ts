// Makes a lab host look like a machine of another size, to the agent and to slurmd. Only for hosts without cgroup controllers.

import { exec } from '../exec.ts';
import type { Machine } from '../lab/machine.ts';

export interface Size {
  readonly sockets: number;
  readonly coresPerSocket: number;
  readonly threadsPerCore: number;
  /** Less than this computer has. */
  readonly memoryGib: number;
}

/** Call this before the agent starts. It lasts until the host boots again. */
export async function giveSize(host: Machine, size: Size): Promise<void> {
  const { sockets, coresPerSocket, threadsPerCore, memoryGib } = size;
  const perSocket = coresPerSocket * threadsPerCore;
  const cpus = Array.from({ length: sockets * perSocket }, (_, cpu) => cpu);
  const rangeOf = (cpu: number, length: number) => {
    const first = cpu - (cpu % length);
    return `${first}-${first + length - 1}`;
  };
  const topology = cpus.map(
    cpu => `mkdir -p cpu${cpu}/topology
echo ${rangeOf(cpu, perSocket)} >cpu${cpu}/topology/package_cpus_list
echo ${rangeOf(cpu, threadsPerCore)} >cpu${cpu}/topology/thread_siblings_list`,
  );
  await exec(
    host,
    `mkdir -p /run/size/cpu; cd /run/size/cpu
${topology.join('\n')}
echo ${rangeOf(0, cpus.length)} | tee possible present >online
printf 'processor\\t: %s\\n\\n' ${cpus.join(' ')} >../cpuinfo
sed 's/^MemTotal:.*/MemTotal: ${memoryGib * 2 ** 20} kB/; s/^MemAvailable:.*/MemAvailable: ${memoryGib * 3 * 2 ** 18} kB/' /proc/meminfo >../meminfo
mount --bind . /sys/devices/system/cpu
mount --bind ../cpuinfo /proc/cpuinfo
mount --bind ../meminfo /proc/meminfo
systemctl set-environment HWLOC_SYNTHETIC='package:${sockets} core:${coresPerSocket} pu:${threadsPerCore}'`,
  );
}
