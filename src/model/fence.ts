// Says when a silent member is fenced, and when its jobs and pods may start elsewhere (src/controllers/fence/README.md). Pure.
import { foldersOn } from './data.ts';
import { isHere } from './drains.ts';
import { storageMembers } from './home.ts';
import { reportOf } from './joins.ts';
import { settingsIn as slurmSettingsIn } from './slurm.ts';
import type { Assignment } from './state/cluster-state.ts';
import { statusIn } from './statuses.ts';
import type { ClusterView, Decision, ViewNode } from './view.ts';

/** The name of the service, and of its only role. A fence is an assignment of that role. */
export const service = 'fence';

/** How long an absent member keeps its pods that have volumes. Kubernetes gives them up after about the same time. */
export const podsKeptMs = 120_000;
export const jobsKeptMs = (view: ClusterView): number => slurmSettingsIn(view).keepJobsMinutes * 60_000;

const fencesIn = ({ assignments }: Pick<ClusterView, 'assignments'>) =>
  assignments.filter(each => each.service === service);

export const fenceOf = (view: Pick<ClusterView, 'assignments'>, id: string): Assignment | undefined =>
  fencesIn(view).find(({ node }) => node === id);

/** The token of the newest fence; undefined if no member is fenced. */
export const newestFence = (view: ClusterView): number | undefined => fencesIn(view).at(-1)?.token;

/** An agent of 0.3.0 knows no fences. It would never report that its runs have ended. */
export const knowsFences = ({ capabilities }: ViewNode): boolean => capabilities.includes('fence');

/** Whether the fenced member has ended its runs, and has dropped what they had cached. */
const isClean = (node: ViewNode, fence: Assignment) =>
  isHere(node) && reportOf([node], fence)?.state === 'released';

/** Whether each file server refuses the member. One with a data folder may be away for weeks, and then serves nobody. */
function isRefused(view: ClusterView, { token }: Assignment): boolean {
  const hasRule = ({ reports }: ViewNode) =>
    reports.some(each => (statusIn(each, 'firewall').newestFence ?? 0) >= token);
  const servers = [
    ...storageMembers(view),
    ...view.nodes.filter(({ name }) => foldersOn(view, name).length > 0),
  ];
  // An absent server of the shared folders may still serve the member, on the other side of a partition.
  const hasAbsentServer = view.nodes.some(
    each => each.id === view.storage.volume?.server.node && !isHere(each),
  );
  return !hasAbsentServer && servers.filter(isHere).filter(knowsFences).every(hasRule);
}

/**
 * Whether the member's runs can change no file any more, so that they may start elsewhere.
 * @param keptMs after this long without a leader, the member holds itself back from the lab's own NFS servers
 */
export function isShutOut(view: ClusterView, node: ViewNode, keptMs: number): boolean {
  const hasHeldBack = node.awayMs >= keptMs;
  const fence = fenceOf(view, node.id);
  if (fence) return isClean(node, fence) || (hasHeldBack && isRefused(view, fence));
  // During the upgrade from 0.3.0, the member or the leader may know no fences.
  const mayLead = view.nodes.filter(each => each.standing === 'voter' && isHere(each));
  return hasHeldBack && ![node, ...mayLead].every(knowsFences);
}

/** The status of a service's exclusive role; empty while its holder is away. */
function holderStatus<Kind extends 'slurm' | 'k3s'>(view: ClusterView, kind: Kind) {
  const holder = view.assignments.find(each => each.service === kind && each.exclusive);
  return statusIn(holder && reportOf(view.nodes.filter(isHere), holder), kind);
}

function mayHaveJobs(view: ClusterView, { id, name }: ViewNode): boolean {
  const isWorker = view.assignments.some(({ role, node }) => role === 'worker' && node === id);
  return isWorker && !holderStatus(view, 'slurm').idleWorkers?.includes(name);
}

/** Like {@link isShutOut}. A member with jobs holds itself back only when their time is up, and its pods write until then. */
export const arePodsShutOut = (view: ClusterView, node: ViewNode): boolean =>
  isShutOut(view, node, Math.max(podsKeptMs, mayHaveJobs(view, node) ? jobsKeptMs(view) : 0));

/** Only SLURM or Kubernetes ask for a fence, and only for a member that has work which they want to start elsewhere. */
function needsFence(view: ClusterView, node: ViewNode): boolean {
  if (holderStatus(view, 'slurm').lostWorkers?.includes(node.name)) return true;
  const { strandedOn = [] } = holderStatus(view, 'k3s');
  // A fence ends the member's jobs too, so its pods wait for as long as it keeps those.
  return strandedOn.includes(node.name) && !isHere(node) && !mayHaveJobs(view, node);
}

export function decideFences(view: ClusterView): Decision[] {
  return view.nodes.flatMap((node): Decision[] => {
    const fence = fenceOf(view, node.id);
    const about = { service, role: service, node: node.id };
    if (!fence) return knowsFences(node) && needsFence(view, node) ? [{ kind: 'assign', ...about }] : [];
    const isDone = isClean(node, fence) || (isHere(node) && !knowsFences(node));
    // A request that is still there would fence the member again.
    return isDone && !needsFence(view, node) ? [{ kind: 'revoke', ...about, token: fence.token }] : [];
  });
}
