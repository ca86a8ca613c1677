// Cancels operations, and gives their steps the agent's means.
import { stepIndexOf } from '../../model/operations.ts';
import { type OperationContext, StepFailure } from '../../operations/operation.ts';
import { whyNotCancellable } from '../../operations/sequences.ts';
import { askMember } from '../request/ask.ts';
import { decide } from '../request/decide.ts';
import type { AdminContext, Handler } from '../request/handler.ts';
import { notFound, rejected } from '../request/refusal.ts';
import { rotateClusterKey } from './cluster-key.ts';
import { unappliedOn } from './config.ts';
import { untilCaughtUp } from './leader.ts';
import { addPackages } from './packages.ts';
import { keyOf, replaceKey } from './services.ts';
import { inheritBackups, restoreState } from './state-backup.ts';

/** Resolves once the request is in the log. The operation ends when it has put back what it has changed. */
export const cancelOperation: Handler<'CancelOperation'> = async (admin, { id, dryRun }) => {
  const { agent, caller } = admin;
  await untilCaughtUp(admin);
  if (agent.state.upgrade?.id === id) {
    if (!dryRun) await decide(admin, { kind: 'steer-upgrade', id, state: 'aborted' });
    return {};
  }
  const operation = agent.state.operations.find(each => each.id === id);
  if (!operation)
    throw notFound('no-such-operation', `operation ${id} not found: run "clusterctl operations"`);
  if (operation.outcome !== 'running') throw rejected('already-ended', `operation ${id} has already ended`);
  const why = whyNotCancellable(agent.view(), operation);
  const step = operation.steps[stepIndexOf(operation)]?.name;
  if (why !== undefined)
    throw rejected('irreversible', `operation ${id} cannot be cancelled at the step ${step}: ${why}`);
  const detail = `${caller.name || 'an operator'} has cancelled it`;
  if (!dryRun)
    await decide(admin, {
      kind: 'stop-operation',
      id,
      reason: 'cancelled',
      detail,
      atMs: Math.round(agent.wallMs),
    });
  return {};
};

export function operationContextOf(admin: AdminContext): OperationContext {
  const { agent } = admin;
  return {
    view: () => agent.view(),
    services: agent.options.controllers,
    voters: () => (agent.configuration.outgoing.length > 0 ? undefined : agent.configuration.voters),
    commit: command => decide(admin, command),
    ask: (node, name, request) =>
      askMember(admin, node, name, request).catch(error => {
        throw error.reason === 'member-failed' ? new StepFailure(error.reason, error.message) : error;
      }),
    poll: (node, name, request) => askMember(admin, node, name, request),
    replaceClusterKey: async () => void (await rotateClusterKey(admin, { dryRun: false })),
    async replaceServiceKey(service) {
      const key = keyOf(agent, service);
      // The k3s servers take minutes to restart one at a time.
      if (key) await replaceKey(admin, service, key, service !== 'k3s');
    },
    addPackage: async name => void (await addPackages(admin, { names: [name], tags: {}, dryRun: false })),
    restoreState: (text, reinstate, keepsAfter) =>
      restoreState(admin, text, { dryRun: false, isNewCluster: true, reinstate, keepsAfter }).then(
        ({ skipped }) => skipped,
        error => {
          throw ['bad-backup', 'reinstates'].includes(error.reason)
            ? new StepFailure(error.reason, error.message)
            : error;
        },
      ),
    inheritBackups: (cluster, text) => inheritBackups(admin, cluster, text),
    pending: (section, member) => unappliedOn(agent, section, member.id),
  };
}
