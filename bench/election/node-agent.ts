// Starts the ClusterOS agent of this checkout, reads its log, and sends requests with the client that clusterctl uses. A write sets the
// target number of voters, which adds a log entry even if the number does not change.
import { type AdminClient, openAdminClient } from '../../src/api/admin-client.ts';
import { adminSocketOf, agentArgv, agentVersion, fieldsOf, prepareAgents } from '../testbed/agent-process.ts';
import type { Connection, Contender } from './contender.ts';
import { memberCount } from './limits.ts';

export const nodeAgent: Contender = {
  name: 'node-agent',
  prepare: prepareAgents,
  argv: (spec, specs) =>
    agentArgv(
      spec,
      specs.filter(other => other !== spec).map(({ ip }) => ip),
    ),
  observation(line) {
    const { event, member, term, node } = fieldsOf(line);
    if (event === 'agent.started') return { kind: 'known-as', name: String(node) };
    if (event !== 'leader.elected') return undefined;
    return { kind: 'leader', leader: String(member), term: Number(term) };
  },
  async connect(spec, timeoutMs) {
    return connectionOf(openAdminClient(`unix:${adminSocketOf(spec)}`, timeoutMs));
  },
  version: agentVersion,
};

function connectionOf(client: AdminClient): Connection {
  return {
    async status() {
      const { role, leader, voters, logIndex } = await client.getStatus();
      const votes = role === 'leader' || role === 'voter';
      return {
        isSettled: votes && leader !== '' && voters === memberCount,
        lastIndex: logIndex,
      };
    },
    async write() {
      await client.changeVoting({ count: memberCount });
    },
    close: () => client.close(),
  };
}
