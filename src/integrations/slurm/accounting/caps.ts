// Decides which share and which limits an association has (sacctmgr(1)). Pure.
import { ruleFor } from '../../../model/shares.ts';
import { hasExpired, type User } from '../../../model/users.ts';
import type { ClusterView } from '../../../model/view.ts';
import { gpuLicense } from '../names.ts';

/** Stands for a limit that is not set. */
const none = -1;

export interface Limits {
  readonly shares: number;
  readonly maxJobs: number;
  readonly maxCores: number;
  readonly maxGpus: number;
  readonly maxShards: number;
  /** GPUs and shards together, in the unit of {@link gpuLicense}. */
  readonly maxLicenses: number;
}

export interface Association extends Limits {
  readonly account: string;
  readonly user: string;
  /** Empty if it is for all partitions that have none of their own. */
  readonly partition: string;
}

const licenseTres = `license/${gpuLicense.name}`;

/** @param row account, user, partition, fairshare, grpjobs and grptres, with | between them */
export function associationFrom(row: string): Association {
  const [account = '', user = '', partition = '', shares, jobs, tres = ''] = row.split('|');
  const limit = (name: string) => Number(new RegExp(`(?:^|,)${name}=(\\d+)`).exec(tres)?.[1] ?? none);
  return {
    account,
    user,
    partition,
    shares: Number(shares),
    maxJobs: Number(jobs || none),
    maxCores: limit('cpu'),
    maxGpus: limit('gres/gpu'),
    maxShards: limit('gres/shard'),
    maxLicenses: limit(licenseTres),
  };
}

export const optionsOf = ({ shares, maxJobs, maxCores, maxGpus, maxShards, maxLicenses }: Limits) => [
  `fairshare=${shares}`,
  `grpjobs=${maxJobs}`,
  `grptres=cpu=${maxCores},gres/gpu=${maxGpus},gres/shard=${maxShards},${licenseTres}=${maxLicenses}`,
];

/** Into how many shards each member divides a card, by its name. Members that share no cards are left out. */
export const shardsByMember = (view: ClusterView): ReadonlyMap<string, number> =>
  new Map(
    view.nodes
      .map(node => [node.name, ruleFor(view, node).gpuShards ?? 0] as const)
      .filter(([, shards]) => shards > 0),
  );

/** If members differ, a shard counts as the largest part of a card that it is anywhere. 0 if no card is shared. */
export function shardsPerCardIn(view: ClusterView): number {
  const counts = [...shardsByMember(view).values()];
  return counts.length === 0 ? 0 : Math.min(...counts);
}

interface Policy {
  /** The cap for everybody. */
  readonly maxGpus: number | undefined;
  readonly shardsPerCard: number;
  readonly wallMs: number;
}

/** @param user undefined for somebody from a directory service. She gets the cap for everybody, and keeps her other limits */
export function limitsFor(present: Association, user: User | undefined, policy: Policy): Limits {
  const isBackground = present.partition !== '';
  const cap = isBackground ? undefined : (user?.maxGpus ?? policy.maxGpus);
  const hasShardCap = cap !== undefined && policy.shardsPerCard > 0;
  const cards = {
    maxGpus: cap ?? none,
    maxShards: hasShardCap ? cap * policy.shardsPerCard : none,
    maxLicenses: hasShardCap ? cap * gpuLicense.perCard : none,
  };
  if (!user) return { ...present, ...cards };
  const { maxJobs = none, maxCores = none } = isBackground ? {} : user;
  // The running jobs of an expired user finish, and her waiting jobs start once she has a later date.
  return {
    shares: user.shares ?? 1,
    maxJobs: hasExpired(user, policy.wallMs) ? 0 : maxJobs,
    maxCores,
    ...cards,
  };
}
