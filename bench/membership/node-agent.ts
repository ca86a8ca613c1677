// Starts the ClusterOS agent of this checkout, and reads its log.
import { agentArgv, agentVersion, fieldsOf, prepareAgents } from '../testbed/agent-process.ts';
import type { Contender, Observation, ObservationKind } from './contender.ts';

const kinds: Readonly<Record<string, ObservationKind>> = {
  'agent.started': 'listening',
  'member.alive': 'alive',
  'member.degraded': 'degraded',
  'member.failed': 'failed',
  'member.left': 'left',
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
  version: agentVersion,
};
