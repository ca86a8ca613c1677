// On the leader, runs the steps of the operations in src/operations, and records their progress in the log.

import type { OperationKind, OperationOf, OperationStep, OperationView } from '../../model/operations.ts';
import { runningOperations, stepIndexOf } from '../../model/operations.ts';
import { messageOf, oneLine } from '../../model/service-error.ts';
import { backup, checkBackup } from '../../operations/backup.ts';
import { moveDisk } from '../../operations/move-disk.ts';
import { moveStorage } from '../../operations/move-storage.ts';
import type { OperationContext, Sequence } from '../../operations/operation.ts';
import { StepFailure } from '../../operations/operation.ts';
import { removeMember } from '../../operations/remove-member.ts';
import { renameMember } from '../../operations/rename-member.ts';
import { restoreCluster } from '../../operations/restore-cluster.ts';
import { restoreFiles } from '../../operations/restore-files.ts';
import { rotateClusterKey } from '../handlers/cluster-key.ts';
import { pendingOf } from '../handlers/config.ts';
import { addPackages } from '../handlers/packages.ts';
import { keyOf, replaceKey } from '../handlers/services.ts';
import { inheritBackups, restoreState } from '../handlers/state-backup.ts';
import { askMember } from '../request/ask.ts';
import { decide } from '../request/decide.ts';
import type { AdminContext } from '../request/handler.ts';

const sequences = [
  removeMember,
  renameMember,
  moveDisk,
  moveStorage,
  backup,
  checkBackup,
  restoreFiles,
  restoreCluster,
] as readonly Sequence[];
const pollMs = 1000;
const retryMsMax = 60_000;
const stepLimitMs = 3_600_000;

function contextOf(admin: AdminContext): OperationContext {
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
    restoreState: (text, keepsAfter) =>
      restoreState(admin, text, { dryRun: false, isNewCluster: true, keepsAfter }).then(
        ({ skipped }) => skipped,
        error => {
          throw error.reason === 'bad-backup' ? new StepFailure(error.reason, error.message) : error;
        },
      ),
    inheritBackups: (cluster, text) => inheritBackups(admin, cluster, text),
    pending: section => pendingOf(agent, [section])[0]?.detail,
  };
}

/** Each entry makes every member look at its roles, so a message that differs only in its numbers is not recorded again. */
const gistOf = (steps: readonly OperationStep[]) =>
  JSON.stringify(steps.map(({ state, detail }) => [state, detail.replace(/\d+/g, '')]));

/** Records that the step at `index` is running or has failed, and that the steps before it are done. */
async function record(
  { agent }: AdminContext,
  operation: OperationView,
  index: number,
  detail: string,
  reason = '',
): Promise<void> {
  const steps = operation.steps.map(({ name }, at): OperationStep => {
    if (at !== index) return { name, state: at < index ? 'done' : 'pending', detail: '' };
    return { name, state: reason === '' ? 'running' : 'failed', detail: oneLine(detail) };
  });
  if (gistOf(steps) === gistOf(operation.steps)) return;
  const outcome = reason !== '' ? 'failed' : index < steps.length ? 'running' : 'done';
  const command = {
    kind: 'advance-operation',
    id: operation.id,
    steps,
    outcome,
    reason,
    atMs: Math.round(agent.wallMs),
  } as const;
  // After a refusal, the step runs again, here or on the next leader.
  if ((await agent.consensus.decide(command)) !== undefined) await agent.until(() => false, pollMs);
}

/** Resolves when the operation has ended, or when this node no longer leads. */
async function run(admin: AdminContext, id: number, { steps }: Sequence): Promise<void> {
  const { agent } = admin;
  const context = contextOf(admin);
  const current = () =>
    agent.consensus.leads
      ? agent.state.operations.find(each => each.id === id && each.outcome === 'running')
      : undefined;
  let attempt = { index: -1, sinceMs: 0, errors: 0 };
  for (let operation = current(); operation; operation = current()) {
    const index = stepIndexOf(operation);
    // A newer agent may have opened the operation, with a step that only such an agent can run.
    const step = steps.find(({ name }) => name === operation.steps[index]?.name);
    if (!step) return;
    if (attempt.index !== index) attempt = { index, sinceMs: agent.nowMs, errors: 0 };
    const waitedMs = agent.nowMs - attempt.sinceMs;
    let waitsFor: string | undefined;
    try {
      waitsFor = (await step.run(context, operation as OperationOf<OperationKind>, waitedMs)) ?? undefined;
      attempt.errors = 0;
    } catch (error) {
      if (error instanceof StepFailure) {
        await record(admin, operation, index, error.message, error.reason);
        continue;
      }
      waitsFor = messageOf(error);
      attempt.errors += 1;
    }
    if (waitsFor === undefined) {
      await record(admin, operation, index + 1, '');
      continue;
    }
    await record(
      admin,
      operation,
      index,
      waitsFor,
      waitedMs > (step.limitMs ?? stepLimitMs) ? 'timed-out' : '',
    );
    await agent.until(() => !current(), Math.min(retryMsMax, pollMs * 2 ** attempt.errors));
  }
}

/** Continues every running operation, whenever this node leads. */
export function runOperations(admin: AdminContext): void {
  const { agent } = admin;
  const active = new Set<number>();
  const startDue = () => {
    if (!agent.consensus.leads) return;
    for (const sequence of sequences)
      for (const { id } of runningOperations(agent.state, sequence.kind)) {
        if (active.has(id)) continue;
        active.add(id);
        run(admin, id, sequence).then(() => active.delete(id), agent.options.onFatal);
      }
  };
  agent.listen(startDue);
  startDue();
}
