// Handles requests from other members, and requests that this node sends to itself.
import { operatorCommandFrom } from '../../model/state/command.ts';
import type { PeerHandlers } from '../peers/handlers.ts';
import type { TagStore } from '../storage/tags.ts';
import { expectKey } from './cluster-key.ts';
import type { AdminContext } from './handler.ts';
import { linkTo } from './members.ts';
import { ownUsage } from './workload.ts';

export function peerHandlers({ agent, host, keys, copies }: AdminContext, tagStore: TagStore): PeerHandlers {
  const { id, integrations } = agent.options;
  return {
    usage: () => ownUsage({ agent, host }),
    links: async ({ members }) => ({ links: members.map(member => linkTo(agent, member)) }),
    tag: async ({ set, remove }) => {
      const tags = await tagStore.change(set, remove);
      agent.describe({ tags });
      return { tags };
    },
    confirm: async () => ({ refused: '', ...(await agent.consensus.readIndex()) }),
    recordVersion: async () => {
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
    counterpart: async ({ service, question }, asker) => {
      const asked = integrations.find(({ name }) => name === service);
      if (!asked?.answer)
        throw new Error(`service ${service} is not enabled on this agent, or does not accept requests`);
      return { answer: await asked.answer(host, question, asker) };
    },
  };
}
