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

interface Core {
  readonly socket: number;
  /** The kernel's numbers of its processors. */
  readonly threads: number[];
}

/** The physical cores, in the order of SLURM's numbers: by socket, cache and core (slurm.conf(5), CpuSpecList). */
async function physicalCores(host: Host): Promise<readonly Core[]> {
  const cores = new Map<number, Core>();
  for (const cpu of await numbersAt(host, 'online')) {
    const firstIn = async (list: string) => (await numbersAt(host, `cpu${cpu}/${list}`))[0];
    const socket = (await firstIn('topology/package_cpus_list')) ?? 0;
    const core = (await firstIn('topology/thread_siblings_list')) ?? cpu;
    // Intel's low-power cores have no third cache, and come last.
    const cache = (await firstIn('cache/index3/shared_cpu_list')) ?? core;
    cores.getOrInsert(10_000 * (10_000 * socket + cache) + core, { socket, threads: [] }).threads.push(cpu);
  }
  return [...cores].toSorted(([a], [b]) => a - b).map(([, each]) => each);
}

/**
 * The processors that SLURM can give out, in its order. It needs the same number of threads on every core. Intel's efficient cores have
 * only one, so SLURM leaves out the second thread of the fast cores there (slurmd, xcpuinfo.c). `spareThreads` counts those.
 * `sockets` has the number of physical cores of each socket.
 */
export async function processorsOf(host: Host) {
  const cores = await physicalCores(host);
  const all = cores.flatMap(({ threads }) => threads).length;
  const threadsPerCore = Math.floor(all / (cores.length || 1));
  const inOrder = cores.flatMap(({ threads }) => threads.slice(0, threadsPerCore));
  const sockets = [...Map.groupBy(cores, ({ socket }) => socket).values()].map(({ length }) => length);
  return { inOrder, sockets, threadsPerCore, spareThreads: all - inOrder.length };
}
