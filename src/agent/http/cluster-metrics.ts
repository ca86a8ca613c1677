// Cluster-wide Prometheus metrics. To avoid duplicate series, only one member exports each metric: the leader exports node states, and the
// holder of a service's exclusive role exports that service's metrics. The `node` label is the machine name.
import type { Member__Output } from '../../api/gen/clusteros/v1/Member.ts';
import type { NodeUse__Output } from '../../api/gen/clusteros/v1/NodeUse.ts';
import type { LocalAdmin } from '../admin/local-admin.ts';
import type { Agent } from '../agent.ts';
import { exclusiveOf } from '../handlers/services.ts';
import type { Metric } from './metrics.ts';

export async function clusterMetrics(agent: Agent, admin: LocalAdmin): Promise<readonly Metric[]> {
  const { healthy, members, problems, losses } = await admin.getHealth();
  const leads = agent.leadership.role === 'leader';
  const counts = [
    ...Map.groupBy(problems, ({ code, member, severity }) => `${code} ${member} ${severity}`).values(),
  ].flatMap(same =>
    same
      .slice(0, 1)
      .map(({ code, member, severity }) => [{ code, node: member, severity }, same.length] as const),
  );
  const spare = leads
    ? losses.map(({ member, stops }) => [{ node: member }, Number(stops.length === 0)] as const)
    : [];
  return [
    ['healthy', '1 if all cluster health checks pass, 0 otherwise.', Number(healthy)],
    ['problems', 'Number of problems that no other problem explains, as this agent sees them.', counts],
    ['node_expendable', '1 if all services would go on without the machine, 0 otherwise.', spare],
    ...leaderMetrics(agent, members),
    ...(await serviceMetrics(agent, admin)),
  ];
}

function leaderMetrics(agent: Agent, members: readonly Member__Output[]): readonly Metric[] {
  const leads = agent.leadership.role === 'leader';
  const nodes = members.filter(({ admitted }) => admitted && leads);
  const each = (read: (member: Member__Output) => number) =>
    nodes.map(member => [{ node: member.name }, read(member)] as const);
  const isUp = ({ state }: Member__Output) => Number(state === 'alive' || state === 'degraded');
  const tokens = agent.state.assignments
    .filter(({ exclusive }) => exclusive && leads)
    .map(({ service, role, token }) => [{ service, role }, token] as const);
  return [
    ['node_up', '1 if the machine is reachable, 0 otherwise.', each(isUp)],
    [
      'node_drained',
      '1 if the machine accepts no new work, 0 otherwise.',
      each(({ drain }) => Number(drain !== '')),
    ],
    ['exclusive_role_token', 'Fencing token of an exclusive role. It increases with each failover.', tokens],
    [
      'node_security_updates',
      'Number of pending security updates on the machine.',
      each(member => member.securityUpdates),
    ],
    [
      'node_reboot_needed',
      '1 if an update needs a reboot of the machine, 0 otherwise.',
      each(member => Number(member.needsReboot)),
    ],
    ['node_cores', 'Number of cores on the machine.', each(({ facts }) => facts?.cores ?? 0)],
    [
      'node_memory_bytes',
      'Total memory on the machine.',
      each(({ facts }) => (facts?.memoryMib ?? 0) * 2 ** 20),
    ],
    ['node_gpus', 'Number of GPUs on the machine.', each(({ facts }) => facts?.gpuCount ?? 0)],
  ];
}

async function serviceMetrics(agent: Agent, admin: LocalAdmin): Promise<readonly Metric[]> {
  const workloadOf = async (service: string) =>
    exclusiveOf(agent, service)?.node === agent.options.id ? admin.getWorkload() : undefined;
  const [slurm, kubernetes] = await Promise.all(['slurm', 'k3s'].map(workloadOf));
  const { waitingSinceMs = 0 } = slurm ?? {};
  const waitS = waitingSinceMs === 0 ? 0 : Math.max(0, (agent.wallMs - waitingSinceMs) / 1000);
  const jobs = (slurm?.jobCounts ?? []).map(
    ({ partition, state, count }) => [{ partition, state: state.toLowerCase() }, count] as const,
  );
  const allocated = (read: (use: NodeUse__Output) => number) =>
    (slurm?.nodes ?? []).map(use => [{ node: use.member }, read(use)] as const);
  const ready = (kubernetes?.nodes ?? [])
    .filter(use => use.kubernetes !== '')
    .map(use => [{ node: use.member }, Number(use.kubernetes === 'ready')] as const);
  return [
    ['slurm_jobs', 'Number of SLURM jobs.', jobs],
    [
      'slurm_queue_wait_seconds',
      'How long the oldest SLURM job has waited for free resources.',
      slurm ? waitS : [],
    ],
    [
      'slurm_allocated_cores',
      'Number of cores allocated to SLURM jobs on the machine.',
      allocated(use => use.coresAllocated),
    ],
    [
      'slurm_allocated_memory_bytes',
      'Memory allocated to SLURM jobs on the machine.',
      allocated(use => use.memoryAllocatedMib * 2 ** 20),
    ],
    [
      'slurm_allocated_gpus',
      'Number of GPUs allocated to SLURM jobs on the machine.',
      allocated(use => use.gpusAllocated),
    ],
    ['kubernetes_node_ready', '1 if Kubernetes considers the machine ready, 0 otherwise.', ready],
  ];
}
