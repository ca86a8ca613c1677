// Removes a member permanently, and then replaces the keys that it still has.

import type { Services } from '../model/availability.ts';
import type { Disruption } from '../model/drains.ts';
import type { ClusterView } from '../model/view.ts';
import type { Sequence } from './operation.ts';
import { StepFailure } from './operation.ts';

/** Time that the leader needs to catch up a learner and make it a voter. */
const voterReplacedMs = 20_000;

/** What must not happen to the services. An unreachable member cannot hand anything over, so only the operator can decide about it. */
export const removalDisruption = (
  view: ClusterView,
  services: Services,
  id: string,
): Disruption | undefined =>
  services.map(each => each.removalDisruption?.(view, id)).find(each => each !== undefined);

export const removeMember: Sequence<'remove'> = {
  kind: 'remove',
  service: 'machine',
  steps: [
    {
      name: 'wait',
      limitMs: 24 * 3_600_000,
      async run({ view, services }, { node, spec }) {
        const disruption = spec.waits ? removalDisruption(view(), services, node) : undefined;
        if (disruption?.isPermanent) throw new StepFailure('needed', disruption.text);
        return disruption?.text;
      },
    },
    {
      // Without a voter, the cluster could not commit anything.
      name: 'voters',
      async run({ voters, commit }, { node, spec }, waitedMs) {
        const present = voters();
        if (present?.some(id => id !== node)) return undefined;
        if (present && waitedMs > voterReplacedMs) {
          await commit({ kind: 'override-voter', node, override: 'none' });
          throw new StepFailure(
            'only-voter',
            `${spec.name} is the only voter, and no other member can replace it: start or add another member and try again`,
          );
        }
        if (present) await commit({ kind: 'override-voter', node, override: 'never' });
        return 'waiting for another member to become a voter';
      },
    },
    {
      name: 'remove',
      async run({ view, commit }, { node }) {
        const { nodes, wallMs } = view();
        if (nodes.some(({ id }) => id === node))
          await commit({ kind: 'remove', node, atMs: Math.round(wallMs) });
      },
    },
    {
      // This key comes first. Otherwise, the machine could join again with it, and read the other new keys.
      name: 'cluster-key',
      limitMs: Number.POSITIVE_INFINITY,
      async run({ replaceClusterKey }, { spec }) {
        if (spec.rotate.includes('cluster')) await replaceClusterKey();
      },
    },
    {
      name: 'service-keys',
      limitMs: Number.POSITIVE_INFINITY,
      async run({ replaceServiceKey }, { spec }) {
        for (const service of spec.rotate) if (service !== 'cluster') await replaceServiceKey(service);
      },
    },
  ],
};
