// Collects the cluster's workload and each member's load. The members that hold the exclusive SLURM and Kubernetes roles report the jobs
// and pods. Each member reports its own load.

import { freemem, loadavg } from 'node:os';
import { type ServiceError, status } from '@grpc/grpc-js';
import type { DiskKind } from '../../api/gen/clusteros/v1/DiskKind.ts';
import type { NodeUse } from '../../api/gen/clusteros/v1/NodeUse.ts';
import type { UsageReply } from '../../api/gen/clusteros/v1/UsageReply.ts';
import type { Workload } from '../../api/gen/clusteros/v1/Workload.ts';
import { spaceAt } from '../../host/space.ts';
import { volumeFolder } from '../../integrations/nfs/server.ts';
import { gpuUsage } from '../../integrations/slurm/worker/gpu-usage.ts';
import { isReachable } from '../../membership/member.ts';
import type { AnswerTo, RequestName, RequestOf } from '../../model/requests.ts';
import { scratchFolder } from '../../model/scratch.ts';
import { ifReadable } from '../../model/section.ts';
import { peerNamed } from '../request/decide.ts';
import type { AdminContext } from '../request/handler.ts';
import { unavailable } from '../request/refusal.ts';
import { dataUsage } from './data.ts';
import { exclusiveOf } from './services.ts';

/** A disk that takes longer is left out, so that a dead mount does not hold up the page. */
const diskAnswerMs = 1500;

type Asking = Pick<AdminContext, 'agent' | 'peers'>;

/** Returns this machine's load average, available memory, GPUs and disks. */
export async function ownUsage({ agent, host }: Pick<AdminContext, 'agent' | 'host'>): Promise<UsageReply> {
  return {
    load: loadavg()[0] ?? 0,
    memoryAvailableMib: Math.round(freemem() / 2 ** 20),
    gpus: await gpuUsage(host, agent.view()),
    disks: await disksOn(host),
  };
}

async function disksOn(host: AdminContext['host']) {
  const disks: { name: DiskKind; sizeMib: number; freeMib: number }[] = [];
  for (const [name, folder] of Object.entries({
    system: '/',
    scratch: scratchFolder,
    homes: volumeFolder,
  })) {
    const space = await spaceAt(host, folder, diskAnswerMs).catch(() => undefined);
    const sizeMib = Math.floor((space?.bytes ?? 0) / 2 ** 20);
    // Folders on one file system report the same size.
    if (space && sizeMib > 0 && sizeMib !== disks[0]?.sizeMib)
      disks.push({ name: name as DiskKind, sizeMib, freeMib: Math.floor(space.roomBytes / 2 ** 20) });
  }
  return disks;
}

/** Returns a function that calls `collect` at most once every `lifeMs`, because many clients may be watching the cluster. */
export function reused<Result>(lifeMs: number, collect: () => Promise<Result>): () => Promise<Result> {
  let kept: { readonly result: Promise<Result>; readonly untilMs: number } | undefined;
  return () => {
    if (!kept || performance.now() >= kept.untilMs)
      kept = { result: collect(), untilMs: performance.now() + lifeMs };
    return kept.result;
  };
}

export async function collectWorkload({
  agent,
  peers,
  host,
}: Asking & Pick<AdminContext, 'host'>): Promise<Workload> {
  const members = agent.records().filter(({ id, state }) => isReachable(state) && agent.isAdmitted(id));
  const problems: string[] = [];
  const services = agent.state.assignments.flatMap(({ exclusive, service }) =>
    exclusive && (service === 'slurm' || service === 'k3s') ? service : [],
  );
  const [dataFolders, usages, workloads] = await Promise.all([
    ifReadable(() => dataUsage({ agent, host }, diskAnswerMs)) ?? [],
    Promise.all(members.map(member => peers.usage(member))),
    Promise.all(
      services.map(service =>
        askHolder({ agent, peers }, service, `${service}.workload`, null).catch((error: Error) => {
          problems.push(`${service}: ${error.message}`);
          return undefined;
        }),
      ),
    ),
  ]);
  const known = workloads.filter(each => each !== undefined);
  const allocations = known.flatMap(each => each.allocations);
  const kubernetesNodes = known.flatMap(each => each.kubernetesNodes);
  const nodes = members.map(({ id }, at): NodeUse => {
    const member = agent.nameOf(id);
    const allocated = allocations.find(({ name }) => name === member);
    const node = kubernetesNodes.find(({ name }) => name === member);
    return {
      ...usages[at],
      member,
      coresAllocated: allocated?.cores ?? 0,
      memoryAllocatedMib: allocated?.memoryMib ?? 0,
      gpusAllocated: allocated?.gpus ?? 0,
      coresFree: allocated?.free?.cores ?? 0,
      memoryFreeMib: allocated?.free?.memoryMib ?? 0,
      gpusFree: allocated?.free?.gpus ?? 0,
      coresOffered: allocated?.offered?.cores ?? 0,
      memoryOfferedMib: allocated?.offered?.memoryMib ?? 0,
      whyClosed: allocated ? (allocated.whyClosed ?? '') : 'the machine takes no jobs',
      kubernetes: node ? (node.ready ? 'ready' : 'not-ready') : '',
      pods: node?.pods ?? [],
    };
  });
  return {
    jobs: known.flatMap(({ jobs }) => jobs),
    isShortened: known.some(({ isShortened }) => isShortened),
    nodes,
    dataFolders,
    pods: known.flatMap(({ pods }) => pods),
    podServices: known.flatMap(each => each.services),
    problems: [...problems, ...known.map(({ problem }) => problem).filter(each => each !== '')],
    jobCounts: known.flatMap(({ jobCounts }) => jobCounts),
    waitingSinceMs: Math.max(0, ...known.map(({ waitingSinceMs }) => waitingSinceMs)),
  };
}

/** Queries the member that holds the exclusive role for `service`. @throws Error with a message for the operator */
export async function askHolder<Name extends RequestName>(
  { agent, peers }: Asking,
  service: string,
  name: Name,
  request: RequestOf<Name>,
  timeoutMs?: number,
): Promise<AnswerTo<Name>> {
  const holder = exclusiveOf(agent, service)?.node;
  if (holder === undefined) throw unavailable('no-role', `${service} is not running`);
  return await peers.ask(peerNamed(agent, holder), name, request, timeoutMs).catch((error: ServiceError) => {
    const isSilent = error.code === status.UNAVAILABLE || error.code === status.DEADLINE_EXCEEDED;
    throw isSilent ? unavailable('unreachable', `${agent.nameOf(holder)} is not responding`) : error;
  });
}
