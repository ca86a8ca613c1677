// Looks after the jobs that SLURM lists on a silent machine. slurmctld never gives them up by itself, because the machine must be fenced
// first (src/controllers/fence/README.md).
import type { Host } from '../../../host/host.ts';
import { isHere } from '../../../model/drains.ts';
import { fenceOf, isShutOut, jobsKeptMs } from '../../../model/fence.ts';
import { hasJoined } from '../../../model/joins.ts';
import { reportListMax } from '../../../model/limits.ts';
import { newProblem, type Problem } from '../../../model/problems/catalogue.ts';
import type { ServiceReport } from '../../../model/report.ts';
import { settingsIn } from '../../../model/slurm.ts';
import { someOf } from '../../../model/text.ts';
import type { ClusterView, ViewNode } from '../../../model/view.ts';
import { listNodes, type SlurmNode, setDown } from '../commands.ts';
import { jobsShownMax, slurmdAnswerTimeoutMs } from '../limits.ts';
import { service, workerPort } from '../names.ts';
import { type JobOnNode, jobsOn } from './node-states.ts';

/** A pass comes at least every 30 s. A longer interval means that the controller was paused, and has seen nothing. */
const observedMsMax = 45_000;
/** A job that is cancelled in a shorter gap costs the machine's other jobs nothing. */
const gapMs = 60_000;

const answers = async (host: Host, { ip }: ViewNode) =>
  ip !== '' && (await host.accepts(ip, workerPort, slurmdAnswerTimeoutMs));

/** Jobs outlive the agent, so a member that is gone counts only if its slurmd is too. */
export async function hasLostJobs(host: Host, member: ViewNode): Promise<boolean> {
  return (member.state === 'dead' || member.state === 'left') && !(await answers(host, member));
}

/** Also true for a member that only the controller cannot reach, or whose slurmd does not start. */
async function isSilent(host: Host, member: ViewNode, node: SlurmNode): Promise<boolean> {
  if (node.words.includes('not_responding')) return true;
  const report = member.reports.find(each => each.service === service && each.role === 'worker');
  return !(isHere(member) && hasJoined(report)) && !(await answers(host, member));
}

interface Silence {
  readonly observedMs: number;
  readonly seenAtMs: number;
  /** The jobs that were ending when it began. */
  readonly ending: readonly string[];
}

function silenceAfter(before: Silence | undefined, jobs: readonly JobOnNode[], nowMs: number): Silence {
  if (!before)
    return { observedMs: 0, seenAtMs: nowMs, ending: jobs.filter(each => each.isEnding).map(({ id }) => id) };
  const observedMs = before.observedMs + Math.min(nowMs - before.seenAtMs, observedMsMax);
  return { ...before, observedMs, seenAtMs: nowMs };
}

/** A job that was cancelled or has timed out meanwhile still runs there, and its owner may submit it again at any time. */
const hasGivenUp = ({ ending }: Silence, jobs: readonly JobOnNode[]) =>
  jobs.some(({ id, isEnding }) => isEnding && !ending.includes(id));

export class StrandedJobs {
  /** By the ID of the member. */
  #silences: ReadonlyMap<string, Silence> = new Map();

  /** Asks for the fences that are due, and requeues the jobs behind those that are in force. @throws ServiceError */
  readonly keep = async (host: Host, view: ClusterView): Promise<Partial<ServiceReport>> => {
    const silences = new Map<string, Silence>();
    const problems: Problem[] = [];
    const lost: ViewNode[] = [];
    const idle: ViewNode[] = [];
    for (const { member, node } of await silentWorkers(host, view)) {
      const jobs = await jobsOn(host, member.name);
      if (jobs.length === 0) {
        idle.push(member);
        continue;
      }
      const silence = silenceAfter(this.#silences.get(member.id), jobs, view.nowMs);
      const isFenced = fenceOf(view, member.id) !== undefined;
      // On a member that only lacks its slurmd, jobs also end by themselves.
      const isUrgent = !isHere(member) && hasGivenUp(silence, jobs);
      const isDue = silence.observedMs >= (isUrgent ? gapMs : jobsKeptMs(view));
      if ((isFenced || isDue) && isShutOut(view, member, jobsKeptMs(view))) {
        await setDown(host, node, 'the machine has lost its jobs');
        continue;
      }
      silences.set(member.id, silence);
      if (isDue && !isFenced) lost.push(member);
      if (!isHere(member)) problems.push(strandedOn(view, member, jobs));
    }
    this.#silences = silences;
    const lostWorkers = namesOf(lost);
    const idleWorkers = namesOf(idle.filter(each => !isHere(each)));
    return {
      problems,
      ...(lostWorkers.length + idleWorkers.length > 0 && { status: { lostWorkers, idleWorkers } }),
    };
  };
}

async function silentWorkers(host: Host, view: ClusterView) {
  const all = (await listNodes(host)).map(async node => {
    const member = view.nodes.find(({ name }) => name === node.name);
    return member && (await isSilent(host, member, node)) ? [{ member, node }] : [];
  });
  return (await Promise.all(all)).flat();
}

/** If there are too many, those that have been away for longest have had their turn. */
const namesOf = (members: readonly ViewNode[]) =>
  members
    .toSorted((a, b) => a.awayMs - b.awayMs)
    .slice(0, reportListMax)
    .map(({ name }) => name)
    .toSorted();

function strandedOn(view: ClusterView, { name }: ViewNode, jobs: readonly JobOnNode[]): Problem {
  const texts = [...Map.groupBy(jobs, ({ user }) => user)].map(
    ([user, own]) => `${own.length === 1 ? 'job' : 'jobs'} ${someOf(own.map(({ id }) => id))} of ${user}`,
  );
  const minutes = settingsIn(view).keepJobsMinutes;
  return newProblem('jobs-stranded', {
    member: name,
    jobs: someOf(texts, { shownMax: jobsShownMax }),
    minutes,
  });
}
