// Formats operations for display, and finds failed operations that need attention.
import type { Operation__Output } from './gen/clusteros/v1/Operation.ts';

/**
 * Describes a running or failed operation, for example:
 * `slurm worker setup on borea failed at step 2 of 3 (start-slurmd): munged is not installed`.
 */
export function operationText(operation: Operation__Output): string {
  const { kind, service, role, member, outcome } = operation;
  const subjects: Readonly<Record<string, string>> = {
    join: `${service} ${role} setup on ${member}`,
    leave: `${service} ${role} removal from ${member}`,
    recover: `${service} recovery from ${member}`,
    reboot: `the reboot of ${member}`,
    remove: `the removal of ${member}`,
    'move-disk': `the move of the home folders on ${member}`,
    'move-storage': 'the move to another storage',
    rename: `the renaming of ${member}`,
    backup: 'the backup',
    'check-backup': 'the check of the backups',
    'restore-files': 'the restore',
    restore: 'the restore of the cluster',
    upgrade: 'the upgrade',
  };
  const subject = subjects[kind] ?? `${service} ${kind} on ${member}`;
  const verb = operation.reason === 'cancelled' ? 'was cancelled' : outcome === 'failed' ? 'failed' : 'is';
  const text = `${subject} ${verb} at ${stepPhrase(operation)}`;
  const why = whyText(operation);
  return why === '' ? text : `${text}: ${why}`;
}

/** Returns the running or failed step and its position, such as `start-slurmd 2/3`. If all steps are done, returns just `3/3`. */
export function stepText({ steps }: Operation__Output): string {
  const at = steps.findIndex(({ state }) => state !== 'done');
  const step = steps[at];
  return step ? `${step.name} ${at + 1}/${steps.length}` : `${steps.length}/${steps.length}`;
}

/** Like `stepText`, but for use in a sentence: `step 2 of 3 (start-slurmd)`. */
export function stepPhrase({ steps }: Operation__Output): string {
  const at = steps.findIndex(({ state }) => state !== 'done');
  const step = steps[at];
  return step
    ? `step ${at + 1} of ${steps.length} (${step.name})`
    : `step ${steps.length} of ${steps.length}`;
}

/** Combines the running or failed step's message with the reason code: `munged is not installed (munge-missing)`. */
export function whyText(operation: Operation__Output): string {
  const detail = detailOf(operation);
  const { reason } = operation;
  return detail !== '' && reason !== '' ? `${detail} (${reason})` : detail || reason;
}

const detailOf = ({ steps }: Operation__Output) => steps.find(({ state }) => state !== 'done')?.detail ?? '';

/** Failure reasons that need no attention: for example, the role moved to another member, or the recovery was superseded. */
const noProblem: ReadonlySet<string> = new Set(['role-moved', 'superseded', 'is-coordinator', 'forgotten']);

/** A leave or a recovery of Kubernetes can be cancelled only before it has changed anything. A recovery also checks its source before. */
const endedBeforeChange: ReadonlySet<string> = new Set([
  'cancelled',
  'no-datastore',
  'no-snapshot',
  'snapshot-of-other-cluster',
]);

/** These operations are part of a healthy cluster's day, and users can start one. */
const routine: readonly string[] = ['backup', 'check-backup', 'restore-files'];

/** Whether the cluster is not settled yet because of this operation. */
export const isUnsettling = ({ kind, outcome }: Pick<Operation__Output, 'kind' | 'outcome'>): boolean =>
  outcome === 'running' && !routine.includes(kind);

/** These operations change nothing when they fail, or another check shows whether the problem lasts. */
const leaveNoFault: ReadonlySet<string> = new Set([
  'reboot',
  'remove',
  'move-disk',
  'move-storage',
  'rename',
  ...routine,
  'upgrade',
]);

/** Returns the failed operations that still need attention. Considers only the latest operation for each combination of role and member. */
export function standingFailures<
  Operation extends Pick<Operation__Output, 'id' | 'service' | 'role' | 'outcome' | 'reason'>,
>(operations: readonly Operation[], memberOf: (operation: Operation) => string): Operation[] {
  const latest = new Map<string, Operation>();
  for (const operation of operations.toSorted((a, b) => a.id - b.id)) {
    const { service, role, outcome } = operation;
    const member = role === 'restore' ? '' : memberOf(operation);
    // Nobody can repair anything on a member that has been removed.
    if (role === 'remove' && outcome === 'done')
      for (const key of latest.keys()) if (key.endsWith(`/${member}`)) latest.delete(key);
    latest.set(`${service}/${role}/${member}`, operation);
  }
  const failed = [...latest.values()].filter(({ outcome }) => outcome === 'failed');
  return failed.filter(({ service, role, reason }) => {
    const hasChangedNothing = service === 'k3s' && endedBeforeChange.has(reason);
    return !hasChangedNothing && !leaveNoFault.has(role) && !noProblem.has(reason);
  });
}
