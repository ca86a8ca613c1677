// Reads the SLURM settings, and computes the features of a machine that jobs and partitions can require. Pure.

import type { Partition, SlurmSettings } from '../../../model/slurm.ts';
import { settingsIn } from '../../../model/slurm.ts';
import { hasTags } from '../../../model/tags.ts';
import type { ClusterView, ViewNode } from '../../../model/view.ts';
import { partitionsOf, selectsNodes } from './partitions.ts';

/** The SLURM feature that assigns a machine to a partition. */
export function partitionFeature({ name }: Pick<Partition, 'name'>): string {
  return `partition_${featureWord(name)}`;
}

/**
 * Returns a machine's features, sorted. They include hardware features such as `arch_x86_64`, the release, such as `os_ubuntu_24.04`, and an
 * operator's tags (for example, rack=a1 becomes rack_a1). There is also one feature for each partition that selects the machine by its
 * tags. Characters with a special meaning in job constraints (sbatch(1), --constraint) become `_`.
 */
export function featuresOf(
  { facts: { arch, link, os, gpus }, tags }: Pick<ViewNode, 'facts' | 'tags'>,
  settings: Pick<SlurmSettings, 'partitions'>,
  offersGpus = false,
): readonly string[] {
  // The worker adds the vendors of the cards that it offers. It offers none of Intel's.
  const gpu = gpus?.find(({ vendor }) => vendor === 'intel')?.vendor;
  const pairs = [...Object.entries({ arch, link, os, gpu }), ...Object.entries(tags)];
  const labels = pairs.flatMap(([key, value]) => (value === undefined ? [] : `${key}_${value}`));
  // The `partition_` prefix is reserved. Otherwise, a tag such as partition=gpu would put the machine into a partition.
  const words = labels.map(featureWord).filter(each => !each.startsWith('partition_'));
  const places = partitionsOf(settings, offersGpus)
    .filter(each => selectsNodes(each) && hasTags({ tags }, each.tags))
    .map(partitionFeature);
  return [...new Set(words), ...places].toSorted();
}

/** The feature with which a job asks for nodes at any site. */
export const anySite = 'any_site';
/** The features of a node at the site with this number. Unlike a name, a number in the constraint of a waiting job survives a change of the tags. */
export const siteFeatures = (site = 1): readonly string[] => [anySite, `site${site}`];

function featureWord(text: string): string {
  return text.replace(/[^A-Za-z0-9_.]/g, '_');
}

/** How long the controller must be unreachable before its role moves, in milliseconds. */
export const failoverMs = (view: Pick<ClusterView, 'settings'>) => settingsIn(view).failoverSeconds * 1000;
