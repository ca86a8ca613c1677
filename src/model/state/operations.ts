// Applies the commands that open, advance and stop operations.
import { enforcedBlockerOf, refusalOf } from '../claims.ts';
import { endedOperationsMax } from '../limits.ts';
import type { Operation } from '../operations.ts';
import type { ClusterState } from './cluster-state.ts';
import type { CommandOf } from './command.ts';

type Change = Pick<ClusterState, 'operations'> | string;

/** Marks running operations that match `isAffected` as failed. */
export function endOperations(
  { operations }: ClusterState,
  isAffected: (operation: Operation) => boolean,
  reason: string,
  closedAtMs: number,
): readonly Operation[] {
  return operations.map(each =>
    isAffected(each) && each.outcome === 'running'
      ? { ...each, outcome: 'failed', reason, closedAtMs }
      : each,
  );
}

export function openOperation(
  state: ClusterState,
  command: CommandOf<'open-operation'>,
  index: number,
): Change {
  const { kind: _kind, operation: kind, steps, atMs, ...target } = command;
  const { node, token, role } = target;
  if (!Object.hasOwn(state.nodes, node)) return 'unknown-node';
  const isSame = (each: Operation) =>
    each.outcome === 'running' &&
    each.kind === kind &&
    each.token === token &&
    each.node === node &&
    each.role === role &&
    (kind !== 'recover' || JSON.stringify(each.spec) === JSON.stringify(target.spec));
  if (state.operations.some(isSame)) return 'already-running';
  // A move is in the settings already. It waits for the others instead.
  if (kind !== 'move-storage' && refusalOf(state, { ...target, kind })) return 'conflict';
  const operation: Operation = {
    ...target,
    id: index,
    kind,
    steps: steps.map(name => ({ name, state: 'pending', detail: '' })),
    outcome: 'running',
    reason: '',
    openedAtMs: atMs,
    closedAtMs: 0,
  };
  return { operations: keepRecent([...state.operations, operation]) };
}

function keepRecent(operations: readonly Operation[]): readonly Operation[] {
  const ended = operations.filter(operation => operation.outcome !== 'running');
  const dropped = new Set(ended.slice(0, Math.max(0, ended.length - endedOperationsMax)));
  return dropped.size === 0 ? operations : operations.filter(operation => !dropped.has(operation));
}

export function advanceOperation(state: ClusterState, command: CommandOf<'advance-operation'>): Change {
  const operation = state.operations.find(({ id }) => id === command.id);
  if (!operation) return 'unknown-operation';
  if (operation.outcome !== 'running') return 'already-ended';
  const { steps, members, outcome, reason } = command;
  // The leader may have let two operations begin from the same view.
  const isBlocked = steps.some(
    ({ state: next }, at) => next === 'running' && enforcedBlockerOf(state, operation, at),
  );
  if (isBlocked) return 'conflict';
  const closedAtMs = outcome === 'running' ? 0 : command.atMs;
  return replaced(state, { ...operation, ...(members && { members }), steps, outcome, reason, closedAtMs });
}

export function stopOperation(
  state: ClusterState,
  { id, reason, detail }: CommandOf<'stop-operation'>,
): Change {
  const operation = state.operations.find(each => each.id === id);
  if (!operation) return 'unknown-operation';
  if (operation.outcome !== 'running') return 'already-ended';

  return replaced(state, { ...operation, stop: { reason, detail } });
}

const replaced = ({ operations }: ClusterState, operation: Operation) => ({
  operations: operations.map(each => (each.id === operation.id ? operation : each)),
});
