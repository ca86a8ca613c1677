// Reads which logical processors share a physical core.
import { textOrEmpty } from './file-text.ts';
import type { Host } from './host.ts';

const folder = '/sys/devices/system/cpu';

/** Expands a list such as `0-2,8` (cpuset(7)). */
export function numbersIn(list: string): number[] {
  return [...list.matchAll(/(\d{1,4})(?:-(\d{1,4}))?/g)].flatMap(([, first, last = first]) =>
    Array.from({ length: Number(last) - Number(first) + 1 }, (_, at) => Number(first) + at),
  );
}

const numbersAt = async (host: Host, path: string) => numbersIn(await textOrEmpty(host, `${folder}/${path}`));

export const threadsPerCore = async (host: Host) =>
  (await numbersAt(host, 'cpu0/topology/thread_siblings_list')).length;

/** The kernel's numbers of all processors, in the order of SLURM's numbers: by socket, cache, core and thread (slurm.conf(5), CpuSpecList). */
export async function processorsInOrder(host: Host): Promise<readonly number[]> {
  const levels = [
    'topology/package_cpus_list',
    'cache/index3/shared_cpu_list',
    'topology/thread_siblings_list',
  ];
  const ranked: { cpu: number; rank: number }[] = [];
  for (const cpu of await numbersAt(host, 'online')) {
    let rank = 0;
    for (const level of levels)
      rank = 10_000 * rank + ((await numbersAt(host, `cpu${cpu}/${level}`))[0] ?? 0);
    ranked.push({ cpu, rank });
  }
  return ranked.toSorted((a, b) => a.rank - b.rank).map(({ cpu }) => cpu);
}
