// Lists the partitions that slurmctld has: those of the lab, and the two that ClusterOS adds. Pure.
import { background, type Partition, type SlurmSettings } from '../../../model/slurm.ts';
import { minutesOf } from '../../../model/time.ts';

export type SlurmPartition = Partition & { readonly needsGpu?: true };

/**
 * Adds `background`, and `gpu`, which job scripts from other clusters ask for, unless the lab has its own. Both have the machines and the
 * limits of the default partition, but `gpu` only those machines that have a card.
 */
export function partitionsOf(
  { partitions }: Pick<SlurmSettings, 'partitions'>,
  hasGpus: boolean,
): readonly SlurmPartition[] {
  const main = partitions.find(each => each.default);
  if (!main) return partitions;
  const lacks = (wanted: string) => !partitions.some(({ name }) => name.toLowerCase() === wanted);
  const all: SlurmPartition[] = [...partitions];
  if (hasGpus && lacks('gpu')) all.push({ ...main, name: 'gpu', default: false, needsGpu: true });
  const options = Object.entries(main.options).filter(([key]) => !preemptionKey.test(key));
  if (lacks(background))
    all.push({ ...main, name: background, default: false, options: Object.fromEntries(options) });
  return all;
}

const preemptionKey = /^(Priority|PriorityTier|PreemptMode|GraceTime)$/i;

export function selectsNodes({ tags, needsGpu }: Pick<SlurmPartition, 'tags' | 'needsGpu'>): boolean {
  return needsGpu === true || Object.keys(tags).length > 0;
}

/** The time limits in a partition, as the settings spell them. A default never exceeds the longest limit. */
export function timeLimitsOf(settings: SlurmSettings, partition: Partition | undefined) {
  const { maxTime = settings.maxTime } = partition ?? {};
  const fits = minutesOf(settings.defaultTime) <= minutesOf(maxTime);
  return { maxTime, defaultTime: fits ? settings.defaultTime : maxTime };
}
