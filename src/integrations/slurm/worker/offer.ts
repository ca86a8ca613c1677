// Works out what this node offers to jobs, and compares that with what slurmctld has registered.

import { textOrEmpty } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { commandTimeoutMs } from '../../../host/limits.ts';
import { processorsOf } from '../../../host/processors.ts';
import { scratchOf } from '../../../host/scratch.ts';
import type { Share } from '../../../model/division.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import { jobScratchShare } from '../../../model/scratch.ts';
import { ServiceError } from '../../../model/service-error.ts';
import { ruleFor } from '../../../model/shares.ts';
import { sitesOf } from '../../../model/sites.ts';
import { settingsIn } from '../../../model/slurm.ts';
import type { ClusterView, ViewNode } from '../../../model/view.ts';
import type { Ledger } from '../../../reconcile/ledger.ts';
import { Waiting } from '../../../reconcile/reconciler.ts';
import { type Card, memoryFeatures, whyWithheld } from '../../gpu/card.ts';
import { gpusOf } from '../../gpu/inventory.ts';
import type { SlurmNode } from '../commands.ts';
import { isOurs } from '../config/generated-files.ts';
import { jobDefaultsIn } from '../config/job-defaults.ts';
import { confines } from '../config/node-conf.ts';
import { featuresOf, siteFeatures } from '../config/node-resources.ts';
import { files, gresTypes } from '../names.ts';
import { isCurrentRelease } from '../plan/versions.ts';
import { cardCores } from './card-cores.ts';
import { comparable, type GresLine, gresConfText, gresLines, gresText } from './gres.ts';

export interface Offer {
  /** Undefined if the machine does not report its size. */
  readonly share: Share | undefined;
  /** Number of processors, counted from the last, that jobs do not get. */
  readonly reservedCores: number;
  /** Physical cores for each card, which jobs without a GPU do not get. */
  readonly coresPerCard: number;
  /** For `sbatch --tmp`. */
  readonly scratchMib: number;
  /** Sorted. */
  readonly features: readonly string[];
  /** Such as `gpu:a6000:2`; empty if there are none. */
  readonly gres: string;
  /** Either generated, or the operator's. */
  readonly gresConf: string;
}

const detects = (gresConf: string) => /^[^#\n]*AutoDetect=(?!off)/im.test(gresConf);

/** @throws ServiceError if the operator's gres.conf cannot work; Waiting */
export async function offerOf(host: Host, view: ClusterView, own: ViewNode, ledger: Ledger): Promise<Offer> {
  const share = await ledger.claim(host, view, own);
  if (share?.cores === 0 || share?.memoryMib === 0)
    throw new Waiting('slurmd', 'waiting for Kubernetes to release the share of jobs');
  const { gpuShards: shards = 0, integratedGpus } = ruleFor(view, own);
  const cards = await gpusOf(host).cards(view.nowMs);
  const working =
    share?.gpus === false ? [] : cards.filter(each => whyWithheld(each, integratedGpus) === undefined);
  const free = working.filter(({ outsider }) => outsider === undefined);
  const present = await textOrEmpty(host, files.gresConf);
  const isOperators = present !== '' && !isOurs(present);
  // Jobs with shards could not use the cores of the cards.
  const keepsCores = !isOperators && shards === 0;
  const cores = keepsCores && share ? await coresForCards(host, view, own, share, free.length) : undefined;
  const gresConf = isOperators
    ? present
    : gresConfText({ cards, offered: free, shards, confines: confines(view), cores });
  const all = isOperators
    ? await operatorsLines(host, view, gresConf, working)
    : gresLines(gresConf, own.name);
  const lines = all.filter(({ name }) => share?.gpus !== false || !['gpu', 'shard', 'mps'].includes(name));
  const offered = cards.filter(({ file }) =>
    lines.some(each => each.name === 'gpu' && each.files.includes(file)),
  );
  const gpuFeatures = [...offered.map(({ vendor }) => `gpu_${vendor}`), ...memoryFeatures(offered)];
  return {
    share,
    reservedCores: share ? Math.max(0, (own.facts.cores ?? 0) - share.cores) : 0,
    coresPerCard: cores?.count ?? 0,
    scratchMib: own.capabilities.includes('logins') ? await scratchMibOn(host, view) : 0,
    features: [
      ...new Set([
        ...featuresOf(
          own,
          settingsIn(view),
          lines.some(({ name }) => name === 'gpu'),
        ),
        ...gpuFeatures,
        ...siteFeatures(sitesOf(view).get(own.id)),
      ]),
    ].sort(),
    gres: gresText(lines),
    gresConf,
  };
}

async function coresForCards(host: Host, view: ClusterView, own: ViewNode, share: Share, cards: number) {
  const { perGpu } = jobDefaultsIn(view);
  // These parameters can change what slurmd takes for a socket.
  const hasOwnSockets = settingsIn(view).extra.some(line => /^SlurmdParameters=.*_as_socket/i.test(line));
  if (!perGpu || cards === 0 || hasOwnSockets || !isCurrentRelease(own)) return undefined;
  return cardCores({ ...(await processorsOf(host)), cpus: share.cores }, cards, perGpu.cpus);
}

/** The logins controller reports why there is none. */
async function scratchMibOn(host: Host, { nowMs }: ClusterView): Promise<number> {
  const scratch = await scratchOf(host)
    .ensure(nowMs)
    .catch(() => undefined);
  return Math.floor((jobScratchShare * (scratch?.bytes ?? 0)) / 2 ** 20);
}

async function operatorsLines(
  host: Host,
  view: ClusterView,
  text: string,
  working: readonly Card[],
): Promise<readonly GresLine[]> {
  const lines = gresLines(text, view.self.name);
  const known =
    settingsIn(view)
      .extra.findLast(line => /^GresTypes=/i.test(line))
      ?.toLowerCase()
      .split(/[=,]/) ?? gresTypes;
  const unknown = lines.find(({ name }) => !known.includes(name));
  if (unknown) {
    throw new ServiceError(newProblem('bad-gres', { types: `${gresTypes},${unknown.name}` }), {
      isPermanent: true,
    });
  }
  if (!detects(text) || lines.some(({ name }) => name === 'gpu')) return lines;
  const isDivided = gpusOf(host).latest.some(each => each.isDivided && each.problem === undefined);
  const listed = isDivided
    ? (await host.run('nvidia-smi', ['-L'], { timeoutMs: commandTimeoutMs })).stdout
    : '';
  const count = working.length + (listed.match(/^ +MIG /gm)?.length ?? 0);
  return count === 0
    ? lines
    : [{ name: 'gpu', type: '', files: working.map(({ file }) => file), count }, ...lines];
}

/** The node's line of slurm.conf(5), for `slurmd --conf`. */
export function nodeLine(offer: Offer): readonly string[] {
  const { share, reservedCores, coresPerCard, scratchMib, features, gres } = offer;
  const first = share?.cores ?? 0;
  return [
    ...(share ? [`RealMemory=${share.memoryMib}`] : []),
    ...(reservedCores === 0 ? [] : [`CpuSpecList=${first}-${first + reservedCores - 1}`]),
    ...(coresPerCard === 0 ? [] : [`RestrictedCoresPerGPU=${coresPerCard}`]),
    ...(scratchMib === 0 ? [] : [`TmpDisk=${scratchMib}`]),
    ...(features.length === 0 ? [] : [`Feature=${features.join(',')}`]),
    ...(gres === '' ? [] : [`Gres=${gres}`]),
  ];
}

/** The memory that the kernel reports changes a little from one boot to the next. The system's share absorbs that. */
const toleranceMib = 16;

/**
 * Compares the registered node with the offer. `shrinks` means that a new job could get something that it must not have. Pure.
 * @param startedWith the gres.conf that slurmd has read
 */
export function changeOf(node: SlurmNode, offer: Offer, startedWith: string): 'none' | 'grows' | 'shrinks' {
  const gainMib = offer.share && node.memoryMib > 0 ? offer.share.memoryMib - node.memoryMib : 0;
  const cardsIn = (text: string) =>
    gresLines(text, node.name).flatMap(each => (each.name === 'gpu' ? each.files : []));
  const losesCards =
    cardsIn(startedWith).some(file => !cardsIn(offer.gresConf).includes(file)) ||
    (node.gres.includes('gpu:') && !offer.gres.includes('gpu:'));
  if (gainMib < -toleranceMib || node.reservedCores < offer.reservedCores || losesCards) return 'shrinks';
  // With AutoDetect, slurmd chooses the types.
  const hasSameGres = detects(offer.gresConf)
    ? (node.gres === '') === (offer.gres === '')
    : comparable(node.gres) === comparable(offer.gres);
  const isSame =
    gainMib <= toleranceMib &&
    node.reservedCores === offer.reservedCores &&
    // slurmd could not start again while /scratch does not respond.
    (offer.scratchMib === 0 || Math.abs(node.scratchMib - offer.scratchMib) <= offer.scratchMib / 8) &&
    hasSameGres &&
    startedWith === offer.gresConf;
  return isSame ? 'none' : 'grows';
}
