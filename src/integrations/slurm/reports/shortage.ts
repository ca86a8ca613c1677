// Finds out which resource a waiting job lacks, and which jobs have it. SLURM itself says only "Resources" or "Priority".
import type { Host } from '../../../host/host.ts';
import { resourceKinds, type Shortage } from '../../../model/jobs.ts';
import { limitAtMsFrom } from '../../../model/time.ts';
import { countIn, nodesFrom, type SlurmNode, scontrol, wordIn } from '../commands.ts';
import { ask, mibFrom, resourceIn } from './queries.ts';

type Resource = (typeof resourceKinds)[number];
type Amounts = Readonly<Record<Resource, number>>;

/** More would not be read. */
const holdersShownMax = 3;

export interface Need {
  /** On each node. */
  readonly amounts: Amounts;
  readonly nodeCount: number;
  readonly partitions: readonly string[];
  /** Empty for any. */
  readonly gpuType: string;
  readonly nodes: readonly string[];
  readonly features: string;
}

const amountsIn = (tres: string): Amounts => ({
  gpus: Number(resourceIn(tres, 'gres/gpu')),
  shards: Number(resourceIn(tres, 'gres/shard')),
  memoryMib: mibFrom(resourceIn(tres, 'mem')),
  cores: Number(resourceIn(tres, 'cpu')),
});

/** The fields of squeue(1) that {@link needFrom} reads. The user chooses the last one. */
const needFields =
  'tres-alloc NumNodes Partition tres-per-node tres-per-job tres-per-task cpus-per-tres mem-per-tres MinMemory ReqNodes Feature'.split(
    ' ',
  );

/** Without accounting, SLURM leaves GPUs and shards out of a job's totals. Pure. */
function amountsOf(tres: string, nodeCount: number, perNode: string, perJob: string): Amounts {
  const counted = amountsIn(tres);
  const total = (name: 'gpu' | 'shard') => {
    const pattern = new RegExp(`\\b${name}(?::[^:,=]*[^:,=\\d][^:,=]*)?(?:[:=](\\d+))?(?:,|$)`);
    const inText = (text: string) => (pattern.test(text) ? Number(pattern.exec(text)?.[1] ?? 1) : 0);
    return Math.max(nodeCount * inText(perNode), inText(perJob));
  };
  return { ...counted, gpus: counted.gpus || total('gpu'), shards: counted.shards || total('shard') };
}

/** The fields of squeue(1) that {@link gpusFrom} reads. */
export const gpuFields = ['tres-alloc', 'NumNodes', 'tres-per-node', 'tres-per-job'] as const;

/** The number of GPUs that a job has or asks for, on all its nodes. Pure. */
export function gpusFrom(fields: readonly string[]): number {
  const [tres = '', count = '', perNode = '', perJob = ''] = fields;
  // A queue can have 100,000 jobs without any.
  if (!fields.some(each => each.includes('gpu'))) return 0;
  return amountsOf(tres, Number.parseInt(count, 10) || 1, perNode, perJob).gpus;
}

/** Pure. @param nodes those that the job has named */
export function needFrom(fields: readonly string[], nodes: readonly string[]): Need {
  const [tres = '', count, partitions = '', perNode = '', perJob = '', perTask = '', ...rest] = fields;
  const [coresPerGpu = '', memoryPerGpu = '', minMemory = '', , ...features] = rest;
  const nodeCount = Number.parseInt(count ?? '', 10) || 1;
  const all = amountsOf(tres, nodeCount, perNode, perJob);
  const each = (amount: number) => Math.ceil(amount / nodeCount);
  const withGpus = (text: string) => each(all.gpus) * Number(/gpu[:=](\d+)/.exec(text)?.[1] ?? 0);
  const [, gpuType = ''] = /gpu:([^:,=]*[^:,=\d][^:,=]*)/.exec([perNode, perJob, perTask].join()) ?? [];
  return {
    amounts: {
      gpus: each(all.gpus),
      shards: each(all.shards),
      // SLURM clears the job's own memory where that of its GPUs applies, but keeps it in the total.
      memoryMib: (mibFrom(minMemory) === 0 && withGpus(memoryPerGpu)) || each(all.memoryMib),
      cores: Math.max(each(all.cores), withGpus(coresPerGpu)),
    },
    nodeCount,
    partitions: partitions.split(','),
    gpuType,
    nodes,
    features: features.join('|').replace('(null)', ''),
  };
}

/** Of a constraint with brackets or counts, which only SLURM can evaluate, every node passes. */
function mayRunOn(node: SlurmNode, { partitions, nodes, nodeCount, features }: Need): boolean {
  const isOff = node.words.some(word => /^(down|drain|not_responding|fail)/.test(word));
  const isLeftOut = nodes.length >= nodeCount && !nodes.includes(node.name);
  const wanted = /[[(*]/.test(features) ? [] : features.split(/[&,]/).filter(Boolean);
  const hasFeatures = wanted.every(choice => choice.split('|').some(each => node.features.includes(each)));
  return !isOff && !isLeftOut && hasFeatures && partitions.some(each => node.partitions.includes(each));
}

/** What the job could get of a node if it were idle, and what it could get now. @param line of `scontrol --details show node` */
function offerOf(node: SlurmNode, line: string, { gpuType, amounts }: Need) {
  const ofType = (gres: string) =>
    gpuType ? (gres.match(/[^,(]+/g) ?? []).filter(each => each.startsWith(`gpu:${gpuType}:`)).join() : gres;
  const used = wordIn(line, 'GresUsed');
  const cards = countIn(node.gres, 'gpu');
  const keptFor = (others: number) => node.coresPerCard * Math.max(0, others - amounts.gpus);
  const cores = node.cores - node.reservedCores;
  const all: Amounts = {
    gpus: countIn(ofType(node.gres), 'gpu'),
    shards: countIn(node.gres, 'shard'),
    memoryMib: node.memoryMib,
    cores: cores - keptFor(cards),
  };
  // A card is either whole or in shards.
  const shardsPerCard = cards > 0 ? all.shards / cards : 0;
  const sharedCards = shardsPerCard > 0 ? Math.ceil(countIn(used, 'shard') / shardsPerCard) : 0;
  const free: Amounts = {
    gpus: all.gpus - countIn(ofType(used), 'gpu') - sharedCards,
    shards: all.shards - countIn(used, 'shard') - countIn(used, 'gpu') * shardsPerCard,
    memoryMib: all.memoryMib - Number(wordIn(line, 'AllocMem')),
    cores: cores - Number(wordIn(line, 'CPUAlloc')) - keptFor(cards - countIn(used, 'gpu')),
  };
  return { name: node.name, all, free };
}

/**
 * Names the resource that is lacking on the machine which comes closest, and the machines that lack it. Undefined if enough is free. Pure.
 * @param nodesText the output of `scontrol --details --oneliner show nodes`
 */
export function lackOf(need: Need, nodesText: string) {
  const offers = nodesText.split('\n').flatMap(line =>
    nodesFrom(line)
      .filter(node => mayRunOn(node, need))
      .map(node => offerOf(node, line, need)),
  );
  const lacksIn = (amounts: Amounts) =>
    resourceKinds.filter(kind => need.amounts[kind] > Math.max(0, amounts[kind]));
  const largeEnough = offers.filter(({ all }) => lacksIn(all).length === 0);
  // A job with many tasks spreads over as many machines as it needs.
  const candidates = largeEnough.length > 0 ? largeEnough : offers;
  const busy = candidates.filter(({ free }) => lacksIn(free).length > 0);
  if (candidates.length - busy.length >= need.nodeCount) return undefined;
  const [closest] = busy.toSorted((a, b) => lacksIn(a.free).length - lacksIn(b.free).length);
  const [resource] = closest ? lacksIn(closest.free) : [];
  if (resource === undefined) return undefined;
  const lacking = busy.filter(({ free }) => lacksIn(free).includes(resource));
  return {
    resource,
    needed: need.amounts[resource],
    free: Math.floor(Math.max(0, ...lacking.map(({ free }) => free[resource]))),
    nodes: lacking.map(({ name }) => name),
  };
}

/** @param fields no value but the last may contain a bar */
async function rowsOf(
  host: Host,
  fields: readonly string[],
  ...args: readonly string[]
): Promise<string[][]> {
  const format = fields.map((name, at) => `${name}:${at < fields.length - 1 ? '|' : ''}`).join();
  const text = await ask(host, ['squeue', '--noheader', '--all', ...args], { SQUEUE_FORMAT2: format });
  return text
    .split('\n')
    .filter(Boolean)
    .map(line => line.split('|'));
}

async function holdersOf(host: Host, resource: Resource, nodes: readonly string[]) {
  const fields =
    'JobArrayID UserName NodeList StartTime EndTime tres-alloc NumNodes tres-per-node tres-per-job'.split(
      ' ',
    );
  const rows = await rowsOf(host, fields, '--states=running', `--nodelist=${nodes}`);
  const holders = rows.map(
    ([id = '', user = '', names = '', startS, endS, tres = '', count, perNode = '', perJob = '']) => {
      const amounts = amountsOf(tres, Number(count) || 1, perNode, perJob);
      return {
        id,
        user,
        nodes: names,
        amount: amounts[resource],
        untilMs: limitAtMsFrom(startS, endS),
      };
    },
  );
  const endOf = ({ untilMs }: { readonly untilMs: number }) => untilMs || Number.MAX_SAFE_INTEGER;
  return holders.filter(({ amount }) => amount > 0).sort((a, b) => endOf(a) - endOf(b));
}

/** Undefined if slurmctld does not know the job. @throws ServiceError */
export async function needOf(host: Host, id: string): Promise<Need | undefined> {
  const [fields] = await rowsOf(host, needFields, `--job=${id}`);
  if (!fields) return undefined;
  const list = fields[needFields.indexOf('ReqNodes')] ?? '';
  const named = /^\w[\w.,[\]-]*$/.test(list) ? await scontrol(host, ['show', 'hostnames', list]) : '';
  return needFrom(fields, named.split('\n').filter(Boolean));
}

/** Undefined if the job lacks nothing, and only other jobs come first. @throws ServiceError */
export async function shortageOf(host: Host, need: Need): Promise<Shortage | undefined> {
  const lack = lackOf(need, await scontrol(host, ['--details', '--oneliner', 'show', 'nodes']));
  if (!lack) return undefined;
  const { nodes, ...amounts } = lack;
  const holders = await holdersOf(host, lack.resource, nodes);
  return {
    ...amounts,
    holders: holders.slice(0, holdersShownMax),
    others: Math.max(0, holders.length - holdersShownMax),
  };
}
