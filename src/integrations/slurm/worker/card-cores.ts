// Chooses the cores that jobs without a GPU must leave free for each card (slurm.conf(5), RestrictedCoresPerGPU). Pure.
import { coresPerCardMax } from '../config/job-defaults.ts';

export interface CardCores {
  /** Physical cores for each card. */
  readonly count: number;
  /** For each card, all cores of the socket that has those, such as `16-31` (gres.conf(5), Cores). */
  readonly ranges: readonly string[];
}

export interface Processor {
  /** The number of physical cores of each socket. */
  readonly sockets: readonly number[];
  readonly threadsPerCore: number;
  /** The logical processors that jobs get, counted from the first. */
  readonly cpus: number;
}

/**
 * Returns undefined if the machine has no cores to spare. SLURM takes the cores of a card from one socket, so some machines keep fewer
 * than `cpusPerGpu`.
 */
export function cardCores(processor: Processor, cards: number, cpusPerGpu: number): CardCores | undefined {
  const { sockets, threadsPerCore, cpus } = processor;
  const [size = 0] = sockets;
  // slurmd would count such a machine in another way, and reject the ranges.
  if (cards === 0 || size === 0 || sockets.some(each => each !== size)) return undefined;
  const usable = sockets.map((_, at) => Math.max(0, Math.min(size, cpus / threadsPerCore - at * size)));
  const most = Math.min(Math.ceil(cpusPerGpu / threadsPerCore), coresPerCardMax({ ...processor, cards }));
  for (let count = most; count > 0; count--) {
    const chosen = spread(usable, cards, count);
    if (chosen) return { count, ranges: chosen.map(at => `${at * size}-${(at + 1) * size - 1}`) };
  }
  return undefined;
}

/** The socket of each card; undefined if they do not fit. Boards usually give their first slots to the first socket. */
function spread(usable: readonly number[], cards: number, count: number): readonly number[] | undefined {
  const left = [...usable];
  const chosen: number[] = [];
  while (chosen.length < cards) {
    const most = Math.max(...left);
    if (most < count) return undefined;
    const emptiest = left.indexOf(most);
    left[emptiest] = most - count;
    chosen.push(emptiest);
  }
  return chosen.toSorted((a, b) => a - b);
}
