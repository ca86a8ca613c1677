// Decides for each GPU whether a new job can get it, and if not, who has it or why. All figures of free GPUs are counted from this. Pure.
import type { Gpu__Output } from './gen/clusteros/v1/Gpu.ts';
import type { GpuModel__Output } from './gen/clusteros/v1/GpuModel.ts';
import type { Job__Output } from './gen/clusteros/v1/Job.ts';
import type { NodeUse__Output } from './gen/clusteros/v1/NodeUse.ts';

/** No job that is worth a GPU runs with less. */
const jobMemoryMibMin = 100;

export type Holder = Pick<Job__Output, 'id' | 'user' | 'name' | 'limitAtMs'>;

export interface Card extends Gpu__Output {
  readonly state: 'free' | 'taken' | 'unusable';
  /** Why it is unusable; otherwise empty. */
  readonly why: string;
  /** The jobs that have it. A job that SLURM has not listed yet has only its ID. */
  readonly holders: readonly Holder[];
}

/** Why no job can start on a machine; empty if one can. */
function whyFull({ whyClosed, coresFree, memoryFreeMib }: NodeUse__Output): string {
  if (whyClosed !== '') return whyClosed;
  if (coresFree === 0) return 'other jobs have all cores';
  return memoryFreeMib < jobMemoryMibMin ? 'other jobs have all memory' : '';
}

/** The cards of a member that has not answered, from what it reported when it last did. */
function silentCards(models: readonly GpuModel__Output[], why: string): Card[] {
  const unknown = {
    type: '',
    memoryMib: -1,
    usedMib: -1,
    busyPercent: -1,
    celsius: -1,
    jobs: [],
    detail: '',
  };
  return models
    .flatMap(({ count, model, vendor }) => Array.from({ length: count }, () => model || vendor))
    .map((model, at) => ({
      ...unknown,
      device: String(at),
      model,
      health: '',
      state: 'unusable',
      why,
      holders: [],
    }));
}

/** @param use undefined if the member is offline */
export function cardsOf(
  use: NodeUse__Output | undefined,
  models: readonly GpuModel__Output[],
  jobs: readonly Job__Output[],
): Card[] {
  if (!use) return silentCards(models, 'the machine is offline');
  if (use.memoryAvailableMib === 0) return silentCards(models, 'the machine does not answer');
  const holderOf = (rawId: string): Holder => {
    const { id = rawId, user = '', name = '', limitAtMs = 0 } = jobs.find(each => each.rawId === rawId) ?? {};
    return { id, user, name, limitAtMs };
  };
  const idle = use.gpus.filter(card => card.jobs.length === 0 && card.health === 'ok' && card.detail === '');
  const whyUnusable = (card: Gpu__Output): string => {
    if (!idle.includes(card)) return card.detail || 'it is not offered to jobs';
    // SLURM counts a card as taken a moment before the job starts on it.
    return whyFull(use) || (idle.indexOf(card) < use.gpusFree ? '' : 'SLURM does not offer it now');
  };
  return use.gpus.map(card => {
    if (card.jobs.length > 0) return { ...card, state: 'taken', why: '', holders: card.jobs.map(holderOf) };
    const why = whyUnusable(card);
    return { ...card, state: why === '' ? 'free' : 'unusable', why, holders: [] };
  });
}
