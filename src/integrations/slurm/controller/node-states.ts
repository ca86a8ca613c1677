// Updates the compute nodes and partitions in slurmctld. The controller drains a node in SLURM if the node's agent is down, or if the
// member is drained. The controller resumes the node once the reason no longer applies, but never overrides a drain that was
// set directly in SLURM. When a member is removed, the controller deletes its node.

import type { Host } from '../../../host/host.ts';
import { isShuttingDown } from '../../../model/drains.ts';
import { settingsIn } from '../../../model/slurm.ts';
import { ageMsOf, type Clocks } from '../../../model/time.ts';
import type { ClusterView, ViewNode } from '../../../model/view.ts';
import {
  drainMark,
  isDrained,
  isOurDrain,
  listNodes,
  type SlurmNode,
  scontrol,
  squeue,
} from '../commands.ts';
import { partitionFeature } from '../config/node-resources.ts';
import { partitionsOf, selectsNodes } from '../config/partitions.ts';
import { nodeJobsMax } from '../limits.ts';
import { keepNodeTable } from '../submission/tables.ts';
import { drainReason } from './drain-reason.ts';
import { deleteNode, restoreReservations } from './reservations.ts';

/**
 * Updates the nodes and partitions in the local slurmctld to match the cluster view.
 * @throws ServiceError when slurmctld rejects a change or does not respond; the next pass makes the remaining changes
 */
export async function keepNodes(
  host: Host,
  view: Pick<ClusterView, 'nodes' | 'settings' | 'assignments'> & Clocks,
): Promise<void> {
  const present = await listNodes(host);
  // A reservation that cannot be restored must not keep its node, or the others, from their work.
  const failure = await restoreReservations(host, view).catch((error: unknown) => error);
  for (const node of present) {
    const member = view.nodes.find(({ name }) => name === node.name);
    if (member) await keepNode(host, node, member, view);
    else if (node.member !== '') await removeNode(host, view, node.name);
  }
  await keepPartitions(host, view, present);
  await keepNodeTable(host, present);
  if (failure) throw failure;
}

async function keepNode(
  host: Host,
  node: SlurmNode,
  member: ViewNode,
  view: Pick<ClusterView, 'assignments'> & Clocks,
): Promise<void> {
  const reason = drainReason(view, member);
  const update = ['update', `nodename=${node.name}`];
  // Restoring a reservation may have resumed the node already.
  if (isOurDrain(node) && reason === undefined)
    await scontrol(host, [...update, 'state=resume'], /invalid node state/i);
  const isOutdated = isOurDrain(node) ? node.reason !== reason : !isDrained(node);
  if (reason !== undefined && isOutdated)
    await scontrol(host, [...update, 'state=drain', `reason=${reason}`]);
  const { requeueAtMs = 0 } = member.drain ?? {};
  const isDue = requeueAtMs > 0 && ageMsOf(view, requeueAtMs) >= 0;
  // systemd is about to kill the jobs, which would then count as failed.
  if (!isDue && !isShuttingDown(member)) return;
  // Skip jobs that are completing, or whose owners have disabled requeueing.
  const stays =
    /disabled|completing|invalid job id|already (done|finished)|not pending|is pending|batch jobs/i;
  for (const { id } of await jobsOn(host, node.name)) await scontrol(host, ['requeue', id], stays);
}

async function removeNode(
  host: Host,
  view: Pick<ClusterView, 'assignments' | 'nodes' | 'wallMs'>,
  name: string,
): Promise<void> {
  // Mark the node as down first. slurmctld then requeues the node's jobs, and terminates them if the machine is reachable.
  await scontrol(host, ['update', `nodename=${name}`, 'state=down', `reason=${drainMark}removed`]);
  await deleteNode(host, view, name);
}

/**
 * Updates partitions that select their machines by tags. SLURM 22.05 evaluates node features only when slurmctld starts, so the controller
 * must update these partitions if the features change while slurmctld is running.
 */
async function keepPartitions(
  host: Host,
  view: Pick<ClusterView, 'settings'>,
  nodes: readonly SlurmNode[],
): Promise<void> {
  for (const partition of partitionsOf(settingsIn(view), true).filter(selectsNodes)) {
    const wanted = nodes.filter(({ features }) => features.includes(partitionFeature(partition)));
    const present = nodes.filter(({ partitions }) => partitions.includes(partition.name));
    if (wanted.length === present.length && wanted.every(each => present.includes(each))) continue;
    const names = wanted.map(({ name }) => name).join(',');
    // If slurmctld rejected the latest settings, a new partition may not exist yet.
    const unknown = /invalid partition name/i;
    await scontrol(host, ['update', `partitionname=${partition.name}`, `nodes=${names}`], unknown);
  }
}

export interface JobOnNode {
  readonly id: string;
  readonly user: string;
  /** Whether slurmctld has ended the job, and waits for the node to confirm that. */
  readonly isEnding: boolean;
}

/** Lists up to `nodeJobsMax` jobs that are running or completing on a node. @throws ServiceError when slurmctld does not respond */
export async function jobsOn(host: Host, node: string): Promise<readonly JobOnNode[]> {
  const states = 'running,suspended,completing,stopped';
  // For one task of an array, %A is the ID of the whole array. Requeueing that would run its finished tasks again.
  const jobs = await squeue(host, '--nodelist', node, '--states', states, '--format', '%i %u %T');
  return [...jobs.matchAll(/^ *(\d[\d_+]*) (\S+)( COMPLETING)?/gm)]
    .slice(0, nodeJobsMax)
    .map(([, id = '', user = '', completing]) => ({ id, user, isEnding: completing !== undefined }));
}
