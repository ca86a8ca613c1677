// Decides how many cores and how much memory a job gets if it asks for none. SLURM has one default for all machines, so it must suit the
// tightest of them. Pure.
import { sharesOf } from '../../../model/division.ts';
import type { SlurmSettings } from '../../../model/slurm.ts';
import { settingsIn } from '../../../model/slurm.ts';
import type { ClusterView, ViewNode } from '../../../model/view.ts';
import { service } from '../names.ts';

/** Default memory per CPU, in MiB, unless a machine has less. */
const memoryPerCpuMibMax = 1024;
/** Defaults are multiples of this many MiB. Without rounding, every small change would restart slurmctld. */
const memoryStepMib = 64;
/** The part of a machine's cores that is for its cards. The rest is for any job, so a lab whose machines all have cards can still run others. */
const cardShare = 3 / 4;

/** What a machine offers to jobs. */
export interface Machine {
  /** Logical processors, which SLURM calls CPUs. */
  readonly cpus: number;
  readonly threadsPerCore: number;
  readonly memoryMib: number;
  readonly cards: number;
}

export interface JobDefaults {
  readonly memoryPerCpuMib: number;
  /** Absent if no machine has a card. */
  readonly perGpu?: { readonly cpus: number; readonly memoryMib: number };
}

const roundedMib = (mib: number) => Math.max(1, Math.floor(mib / memoryStepMib)) * memoryStepMib;

/** The most physical cores that each card can have, if one core stays for jobs without a card. */
export const coresPerCardMax = ({ cpus, threadsPerCore, cards }: Omit<Machine, 'memoryMib'>) =>
  Math.floor((cpus / threadsPerCore - 1) / cards);

/** SLURM gives out whole physical cores. */
const coresFor = (cpus: number, { threadsPerCore }: Machine) => Math.ceil(cpus / threadsPerCore);

function cpusPerCard(machine: Machine, wantedCpus: number): number {
  const { cpus, threadsPerCore, cards } = machine;
  const fairCores = Math.round((cardShare * cpus) / threadsPerCore / cards);
  const wantedCores = wantedCpus > 0 ? coresFor(wantedCpus, machine) : fairCores;
  return threadsPerCore * Math.max(1, Math.min(wantedCores, coresPerCardMax(machine)));
}

/** The cards get the memory that jobs on the other cores leave by default, and at least the same part as of the cores. */
function memoryPerCardMib(machine: Machine, cpusPerGpu: number, memoryPerCpuMib: number): number {
  const { cpus, threadsPerCore, memoryMib, cards } = machine;
  const cardCpus = Math.min(cpus, cards * threadsPerCore * coresFor(cpusPerGpu, machine));
  const leftMib = memoryMib - (cpus - cardCpus) * memoryPerCpuMib;
  return Math.max(leftMib, (memoryMib * cardCpus) / cpus) / cards;
}

/** With these defaults, all cards of every machine can run at once, even while jobs without a card have all that they can get. */
export function defaultsFor(
  machines: readonly Machine[],
  settings: Pick<SlurmSettings, 'memoryPerCpuMib' | 'coresPerGpu'>,
): JobDefaults {
  const leastPerCpuMib = Math.min(memoryPerCpuMibMax, ...machines.map(each => each.memoryMib / each.cpus));
  const memoryPerCpuMib = settings.memoryPerCpuMib || roundedMib(leastPerCpuMib);
  const withCards = machines.filter(({ cards }) => cards > 0);
  if (withCards.length === 0) return { memoryPerCpuMib };
  const cpus = Math.min(...withCards.map(each => cpusPerCard(each, settings.coresPerGpu)));
  const memoryMib = Math.min(...withCards.map(each => memoryPerCardMib(each, cpus, memoryPerCpuMib)));
  return { memoryPerCpuMib, perGpu: { cpus, memoryMib: roundedMib(memoryMib) } };
}

/** Counts the cards that are built in, so that the defaults stay the same while one of them is broken or in use outside SLURM. */
function machineOf(view: ClusterView, node: ViewNode): readonly Machine[] {
  const { jobs } = sharesOf(view, node) ?? {};
  if (!jobs?.cores) return [];
  const { gpus = [], threadsPerCore = 1 } = node.facts;
  const usable = gpus.filter(({ vendor, lacksDriver }) => jobs.gpus && vendor !== 'intel' && !lacksDriver);
  const cards = usable.reduce((sum, { count }) => sum + count, 0);
  return [{ cpus: jobs.cores, threadsPerCore: threadsPerCore || 1, memoryMib: jobs.memoryMib, cards }];
}

export function jobDefaultsIn(view: ClusterView): JobDefaults {
  const isWorker = ({ id }: ViewNode) =>
    view.assignments.some(each => each.service === service && each.role === 'worker' && each.node === id);
  const machines = view.nodes.filter(isWorker).flatMap(node => machineOf(view, node));
  return defaultsFor(machines, settingsIn(view));
}
