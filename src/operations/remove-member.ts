// Removes a member permanently, and then replaces the keys that it still has.

import { type Services, workLeft } from '../model/availability.ts';
import { isMovingFrom } from '../model/backup-place.ts';
import { type Disruption, isEvacuating, isHere } from '../model/drains.ts';
import { type OperationOf, rebootsIn, stepOf } from '../model/operations.ts';
import { problemText } from '../model/problems/catalogue.ts';
import { ifReadable } from '../model/section.ts';
import type { ClusterView, ViewNode } from '../model/view.ts';
import type { OperationContext, Sequence } from './operation.ts';
import { dayMs, hourMs, jobsLimitMs, kubernetesObstacle, StepFailure } from './operation.ts';
import { isBeingUpgraded, rebootTimeoutMs } from './reboot/reboot.ts';

/** Time that the leader needs to catch up a learner and make it a voter. */
const voterReplacedMs = 20_000;

/** What must not happen to the services. An unreachable member cannot hand anything over, so only the operator can decide about it. */
export const removalDisruption = (
  view: ClusterView,
  services: Services,
  id: string,
): Disruption | undefined =>
  services.map(each => each.removalDisruption?.(view, id)).find(each => each !== undefined);

/** What the services wait for. @throws StepFailure if waiting does not help */
function serviceObstacle(
  { view, services }: OperationContext,
  { node, spec }: OperationOf<'remove'>,
): string | undefined {
  // A member that was offline when the operator asked may have returned.
  const isOnline = spec.waits || view().nodes.some(each => each.id === node && isHere(each));
  const disruption = isOnline ? removalDisruption(view(), services, node) : undefined;
  if (disruption?.isPermanent) throw new StepFailure('needed', disruption.text);
  return disruption?.text;
}

/** The work that a leaving member still has. @throws StepFailure */
function workObstacle(context: OperationContext, operation: OperationOf<'remove'>): string | undefined {
  const view = context.view();
  const node = view.nodes.find(({ id }) => id === operation.node);
  if (!node) return undefined;
  if (!isEvacuating(node)) return 'draining the machine';
  return kubernetesObstacle(view, node) ?? workLeft(view, context.services, node)[0]?.text;
}

function backupObstacle(view: ClusterView, node: string): string | undefined {
  const isMoving = ifReadable(() => isMovingFrom(view, node));
  return isMoving ? 'moving the backups to another machine' : undefined;
}

/** Says why the other voters may not be a majority; undefined if they are, or must do without this one already. */
function voterObstacle(view: ClusterView, voters: readonly string[], node: string): string | undefined {
  if (!view.nodes.some(each => each.id === node && isHere(each))) return undefined;
  const others = view.nodes.filter(({ id }) => id !== node && voters.includes(id));
  const restarts = (each: ViewNode) =>
    isBeingUpgraded(view, each) ||
    rebootsIn(view).some(reboot => reboot.node === each.id && ['reboot', 'check'].includes(stepOf(reboot)));
  const missing = others.filter(each => !isHere(each) || restarts(each));
  if (others.length - missing.length > voters.length / 2) return undefined;
  return `the cluster would have no leader without ${missing.map(({ name }) => name).join(' and ') || 'the voter that it is replacing'}`;
}

export const removeMember: Sequence<'remove'> = {
  kind: 'remove',
  service: 'machine',
  steps: [
    {
      name: 'wait',
      limitMs: dayMs,
      run: async (context, operation) =>
        (operation.spec.leaves ? workObstacle(context, operation) : undefined) ??
        backupObstacle(context.view(), operation.node) ??
        serviceObstacle(context, operation),
    },
    {
      // The others stop listening to a removed voter at once, so it is replaced first, or they must be a majority without it.
      name: 'voters',
      limitMs: hourMs,
      async run(context, { node, spec }, waitedMs) {
        const { view, voters, commit } = context;
        const present = voters();
        const { nodes } = view();
        if (!present) return 'waiting for the voters to change';
        if (!present.includes(node)) return undefined;
        const obstacle = voterObstacle(view(), present, node);
        const mayBeReplaced =
          present.length === 1 || nodes.some(each => isHere(each) && !present.includes(each.id));
        if (mayBeReplaced && waitedMs <= voterReplacedMs) {
          await commit({ kind: 'override-voter', node, override: 'never' });
          return 'waiting for another machine to become a voter';
        }
        if (present.length > 1 && (obstacle === undefined || waitedMs <= rebootTimeoutMs)) return obstacle;
        if (present.length > 1)
          throw new StepFailure('needed', problemText('voter-needed', { obstacle: obstacle ?? '' }));
        throw new StepFailure('only-voter', problemText('only-voter', { member: spec.name }));
      },
    },
    {
      name: 'remove',
      limitMs: hourMs,
      async run(context, operation) {
        const { nodes, wallMs } = context.view();
        const { node } = operation;
        if (!nodes.some(({ id }) => id === node)) return undefined;
        // The previous step may have taken minutes, or was done by another leader.
        const present = context.voters();
        if (!present) return 'waiting for the voters to change';
        const obstacle =
          serviceObstacle(context, operation) ??
          (present.includes(node) ? voterObstacle(context.view(), present, node) : undefined);
        if (obstacle === undefined) await context.commit({ kind: 'remove', node, atMs: Math.round(wallMs) });
        return obstacle;
      },
    },
    {
      // This key comes first. Otherwise, the machine could join again with it, and read the other new keys.
      name: 'cluster-key',
      limitMs: jobsLimitMs,
      async run({ replaceClusterKey }, { spec }) {
        if (spec.rotate.includes('cluster')) await replaceClusterKey();
      },
    },
    {
      name: 'service-keys',
      limitMs: jobsLimitMs,
      async run({ replaceServiceKey }, { spec }) {
        for (const service of spec.rotate) if (service !== 'cluster') await replaceServiceKey(service);
      },
    },
  ],
  whyIrreversible: ({ nodes }, { node, spec }) =>
    nodes.some(({ id }) => id === node)
      ? undefined
      : `${spec.name} is removed, and must not keep keys that work`,
  async undo({ view, commit }, { node, steps }) {
    const mayBeOverridden = steps.some(({ name, state }) => name === 'voters' && state !== 'pending');
    if (mayBeOverridden && view().nodes.some(({ id }) => id === node))
      await commit({ kind: 'override-voter', node, override: 'none' });
  },
};
