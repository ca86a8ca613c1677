// Combines the agent's replies into a single view of the cluster, for the web page and `clusterctl top`. Has no side effects.

import { type Card, cardsOf } from './cards.ts';
import type { Disk__Output } from './gen/clusteros/v1/Disk.ts';
import type { Job__Output } from './gen/clusteros/v1/Job.ts';
import type { JobCount__Output } from './gen/clusteros/v1/JobCount.ts';
import type { Verdict } from './gen/clusteros/v1/Verdict.ts';
import type { Workload__Output } from './gen/clusteros/v1/Workload.ts';
import type { Check, Health } from './health.ts';
import { activeReports } from './health.ts';
import { operationText } from './operations.ts';

export interface OverviewMember {
  readonly name: string;
  /** The state of the member. During a drain, a reachable member shows the phase: `draining` or `drained`. */
  readonly state: string;
  /** Whether the member is responding. */
  readonly isUp: boolean;
  readonly role: string;
  readonly address: string;
  readonly version: string;
  /** Reason for the drain; empty if the member is not drained. */
  readonly drain: string;
  /** Time since the reporting agent last heard from the member, rounded to seconds. */
  readonly seenS: number;
  readonly cores: number;
  readonly memoryMib: number;
  /** How many of the cards work. */
  readonly gpus: number;
  readonly cards: readonly Card[];
  readonly disks: readonly Disk__Output[];
  /** One-minute load average; 0 if unknown. */
  readonly load: number;
  readonly memoryAvailableMib: number;
  readonly coresAllocated: number;
  readonly memoryAllocatedMib: number;
  readonly gpusAllocated: number;
  /** What all jobs together can get; 0 if the member is not in SLURM. */
  readonly offered: { readonly cores: number; readonly memoryMib: number };
  /** Why the member takes no new jobs; empty if it does. */
  readonly whyClosed: string;
  /** What new jobs can get. */
  readonly free: { readonly cores: number; readonly memoryMib: number; readonly gpus: number };
  /** IDs of the SLURM jobs running on the member. */
  readonly jobs: readonly string[];
  /** The owners of these jobs. */
  readonly users: readonly string[];
  readonly pods: readonly string[];
  readonly services: readonly { readonly name: string; readonly state: string; readonly detail: string }[];
}

export interface Overview {
  readonly atMs: number;
  readonly cluster: string;
  /** Name of the member whose agent sent the data. */
  readonly reporter: string;
  readonly verdict: Verdict;
  /** One-sentence summary of cluster health. */
  readonly summary: string;
  /** What to do about the problem; empty if nothing is wrong, or if no action is necessary. */
  readonly fix: string;
  /** Problems that `summary` does not mention, one sentence each. */
  readonly others: readonly string[];
  /** What would stop if a machine failed now; empty without a quorum. */
  readonly failover: string;
  readonly members: readonly OverviewMember[];
  readonly jobs: readonly Job__Output[];
  /** Number of jobs in any state other than PENDING. Each task in a job array counts as one job. */
  readonly jobsRunning: number;
  readonly jobsWaiting: number;
  readonly pods: Workload__Output['pods'];
  readonly podServices: Workload__Output['podServices'];
  readonly dataFolders: Workload__Output['dataFolders'];
  readonly operations: readonly { readonly id: number; readonly text: string; readonly outcome: string }[];
  /** Messages that explain why some data is missing, if any. */
  readonly problems: readonly string[];
}

export function overviewOf(
  health: Health,
  { jobs, jobCounts, nodes, pods, podServices, dataFolders, problems }: Workload__Output,
  atMs: number,
): Overview {
  const { status, members, operations, verdict } = health;
  const uses = new Map(nodes.map(each => [each.member, each]));
  const jobsOn = new Map<string, Job__Output[]>();
  for (const job of jobs)
    for (const node of expandNodes(job.nodes)) jobsOn.set(node, [...(jobsOn.get(node) ?? []), job]);
  const sum = (isCounted: (each: JobCount__Output) => boolean) =>
    jobCounts.filter(isCounted).reduce((total, { count }) => total + count, 0);
  return {
    atMs,
    cluster: status.clusterName,
    reporter: status.name,
    verdict,
    ...summaryOf(health),
    failover: health.checks.find(({ name }) => name === 'failover')?.detail ?? '',
    jobs,
    jobsRunning: sum(({ state }) => state !== 'PENDING'),
    jobsWaiting: sum(({ state }) => state === 'PENDING'),
    pods,
    podServices,
    dataFolders,
    problems,
    members: members.map(member => {
      const { name, state, role, address, version, drain, seenMs } = member;
      const use = uses.get(name);
      const isHere = state === 'alive' || state === 'degraded';
      const running = jobsOn.get(name) ?? [];
      const whyClosed = use?.whyClosed ?? 'the machine is offline';
      const cards = cardsOf(use, member.facts?.gpus ?? [], jobs);
      return {
        name,
        state: (isHere && member.drainPhase) || state,
        isUp: isHere,
        role,
        address,
        version,
        drain,
        seenS: state === 'alive' ? 0 : Math.round(seenMs / 1000),
        cores: member.facts?.cores ?? 0,
        memoryMib: member.facts?.memoryMib ?? 0,
        gpus: use?.gpus.filter(({ health }) => health !== 'unused').length || (member.facts?.gpuCount ?? 0),
        cards,
        disks: use?.disks ?? [],
        load: Math.round((use?.load ?? 0) * 100) / 100,
        memoryAvailableMib: use?.memoryAvailableMib ?? 0,
        coresAllocated: use?.coresAllocated ?? 0,
        memoryAllocatedMib: use?.memoryAllocatedMib ?? 0,
        gpusAllocated: use?.gpusAllocated ?? 0,
        offered: { cores: use?.coresOffered ?? 0, memoryMib: use?.memoryOfferedMib ?? 0 },
        whyClosed,
        free: {
          cores: use?.coresFree ?? 0,
          memoryMib: use?.memoryFreeMib ?? 0,
          gpus: cards.filter(each => each.state === 'free').length,
        },
        jobs: running.map(({ id }) => id),
        users: [...new Set(running.map(({ user }) => user))],
        pods: use?.pods ?? [],
        services: activeReports(member).map(({ service, state: is, detail }) => ({
          name: service,
          state: is,
          detail,
        })),
      };
    }),
    operations: operations
      .filter(({ outcome }) => outcome === 'running' || outcome === 'failed')
      .map(operation => ({ id: operation.id, text: operationText(operation), outcome: operation.outcome }))
      .reverse(),
  };
}

/** Returns a one-sentence health summary, and a suggested fix if something is wrong. */
export function summaryOf({
  status,
  checks,
  problems,
}: Health): Pick<Overview, 'summary' | 'fix' | 'others'> {
  if (status.clusterId === '')
    return {
      summary: `This machine has not joined a cluster yet: ${status.waitingFor}`,
      fix: '',
      others: [],
    };
  // A check that fails only because of another one is part of that one's sentence.
  const causes = problems.filter(({ severity }) => severity !== 'notice');
  const [worst, ...others] = [...new Set(causes.map(({ check }) => check))].flatMap(name =>
    checks.filter(each => each.name === name),
  );
  if (!worst) return { summary: 'No problems found.', fix: '', others: [] };
  const textOf = ({ name, detail }: Check) => {
    const consequences = causes.filter(({ check }) => check === name).flatMap(each => each.consequences);
    // The `machines` check needs no prefix, because its message already begins with the member's name.
    return [
      name === 'machines' ? detail : `${name}: ${detail}`,
      ...consequences.slice(0, consequencesMax),
    ].join('; ');
  };
  return { summary: textOf(worst), fix: worst.fix, others: others.map(textOf) };
}

/** Expands a SLURM host list, such as `atlas,node-[01-03,7]` (slurm.conf(5), NodeName). */
export function expandNodes(list: string): string[] {
  return (list.match(/[^,[]+(\[[^\]]*\])?[^,[]*/g) ?? []).flatMap(item => {
    const [, before = '', ranges, after = ''] = /^([^[]*)\[([^\]]*)\](.*)$/.exec(item) ?? [];
    if (ranges === undefined) return item === '' ? [] : [item];
    return ranges.split(',').flatMap(range => {
      const [first = '', last = first] = range.split('-');
      return Array.from(
        { length: Number(last) - Number(first) + 1 },
        (_, at) => `${before}${String(Number(first) + at).padStart(first.length, '0')}${after}`,
      );
    });
  });
}

/** The summary must fit on a few lines at login. */
const consequencesMax = 3;
