// Handles requests from other members, and requests that this node sends to itself.
import { operatorCommandFrom } from '../../model/state/command.ts';
import type { RequestHandlers } from '../../reconcile/counterparts.ts';
import { answerRequest } from '../../reconcile/counterparts.ts';
import { expectKey } from '../handlers/cluster-key.ts';
import { linkTo } from '../handlers/members.ts';
import { ownUsage } from '../handlers/workload.ts';
import type { PeerHandlers } from '../peers/handlers.ts';
import type { AdminContext } from '../request/handler.ts';

export function peerHandlers({ agent, host, keys, copies }: AdminContext): PeerHandlers {
  const { id, controllers } = agent.options;
  const handlers: RequestHandlers = Object.assign(
    {
      'member.resume': async (_host, { owner }) =>
        controllers.find(({ name }) => name === owner)?.resume?.(host),
      'member.clock': async () => agent.wallMs,
    } satisfies RequestHandlers,
    ...controllers.map(({ requests }) => requests),
  );
  return {
    usage: () => ownUsage({ agent, host }),
    links: async ({ members }) => ({ links: members.map(member => linkTo(agent, member)) }),

    confirm: async () => ({ refused: '', ...(await agent.consensus.readIndex()) }),
    recordVersion: async () => {
      agent.publishGeneration();
      const { boot, incarnation } = agent.membership.self();
      return { bootId: boot, incarnation };
    },
    handOver: async ({ target }) => ({ refused: (await agent.consensus.handOver(target)) ?? '' }),
    decide: async ({ command: bytes, client, seq, by, atMs }) => {
      const command = operatorCommandFrom(bytes);
      if (command === undefined) return { refused: 'unknown-command' };
      const refused = await agent.consensus.decide(command, { client, seq, ...(by ? { by, atMs } : {}) });
      return { refused: refused ?? '', index: agent.consensus.logIndexes.applied };
    },
    expectKey: ({ key }) => expectKey(keys, id, new Uint8Array(key)),
    describeCopy: async () => copies.describe(),
    counterpart: async (request, asker) => ({
      json: await answerRequest(handlers, host, { ...request, asker }),
    }),
  };
}
