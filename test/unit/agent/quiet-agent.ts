// An agent that has just started, for tests of the metrics and the web page. Tests can change its values.
import type { LocalAdmin } from '../../../src/agent/admin/local-admin.ts';
import type { Agent } from '../../../src/agent/agent.ts';
import type { Measured } from '../../../src/agent/http/metrics.ts';
import { apiMethods } from '../../../src/api/proto.ts';
import { Counters } from '../../../src/membership/counters.ts';
import type { MemberState } from '../../../src/membership/member.ts';

const service = apiMethods;
const nothing = Buffer.alloc(0);

/** Every reply has its default values. */
export const quietAdmin: LocalAdmin = {
  getHealth: async () => ({
    ...service.GetHealth.responseDeserialize(nothing),
    status: service.GetStatus.responseDeserialize(nothing),
  }),
  getWorkload: async () => service.GetWorkload.responseDeserialize(nothing),
};

export function quietAgent() {
  const states: MemberState[] = [];
  const agent = {
    membership: {
      counters: new Counters(),
      health: { score: 0, lapses: 0, lapseMs: 0 },
      probes: { sent: 0, late: 0 },
      connected: () => new Set<string>(),
    },
    inputsDropped: 0,
    consensus: { logIndexes: { last: 0, applied: 0 } },
    leadership: { role: 'follower', term: 0 },
    records: () => states.map(state => ({ state, name: 'atlas' })),
    state: { assignments: [] },
    options: { id: 'a' },
  };
  const copies: Measured['copies'] = { served: undefined, standbys: () => [] };
  const measured = { agent: agent as unknown as Agent, transport: { shed: 0, dropped: 0 }, copies };
  return { agent, states, measured };
}
