// Starts the ClusterOS agent of this checkout, and reads its log.
import { clusterctlProgram } from '../../test/harness/agents/agent-host.ts';
import { adminSocketOf, agentArgv, agentVersion, fieldsOf, prepareAgents } from '../testbed/agent-process.ts';
import type { Contender, Observation, ObservationKind } from './contender.ts';

const kinds: Readonly<Record<string, ObservationKind>> = {
  'agent.started': 'listening',
  'member.alive': 'alive',
  'member.suspected': 'suspected',
  'member.degraded': 'degraded',
  'member.failed': 'failed',
  'member.left': 'left',
  'member.refuted': 'refuted',
};

export const nodeAgent: Contender = {
  name: 'node-agent',
  prepare: prepareAgents,
  argv: agentArgv,
  observation(line) {
    const { event, member, epoch } = fieldsOf(line);
    const kind = kinds[String(event)];
    if (kind === undefined) return undefined;
    const observation: Observation = { kind, member: kind === 'listening' ? '' : String(member ?? '') };
    return typeof epoch === 'number' ? { ...observation, epoch } : observation;
  },
  tableArgv: spec => [
    clusterctlProgram,
    '--endpoint',
    `unix:${adminSocketOf(spec)}`,
    'members',
    '-o',
    'json',
  ],
  presentIn(table) {
    const members = JSON.parse(table) as { readonly name: string; readonly state: string }[];
    const isPresent = ({ state }: { readonly state: string }) => !['failed', 'dead', 'left'].includes(state);
    return members.filter(isPresent).map(({ name }) => name);
  },
  version: agentVersion,
};
