// Applies decisions and commands to a small cluster state, with the real state machine. The test fails if it refuses one of them.
import assert from 'node:assert/strict';
import type { Operation, OperationView } from '../../../../src/model/operations.ts';
import { applyCommand } from '../../../../src/model/state/apply-command.ts';
import type { Assignment } from '../../../../src/model/state/cluster-state.ts';
import { emptyState } from '../../../../src/model/state/cluster-state.ts';
import type { Command } from '../../../../src/model/state/command.ts';
import type { Decision } from '../../../../src/model/view.ts';

export interface LogState {
  readonly assignments: readonly Assignment[];
  readonly operations: readonly OperationView[];
  readonly secretNames: readonly string[];
  readonly index: number;
}

export const emptyLog: LogState = { assignments: [], operations: [], secretNames: [], index: 10 };

/** Returns the state after `decision`. */
export function applied(log: LogState, decision: Decision): LogState {
  if (decision.kind === 'secret' || decision.kind === 'keep')
    return after(log, { kind: 'secret', name: decision.name, sealed: '' });
  if (decision.kind === 'configure')
    return after(log, {
      kind: 'configure',
      from: { [decision.service]: 0 },
      sections: { [decision.service]: decision.settings },
    });
  return after(log, { atMs: 0, ...decision } as Command);
}

/** Returns the state after `command`. @throws AssertionError if the state machine refuses it */
export function after(log: LogState, command: Command): LogState {
  const index = log.index + 1;
  // This log does not contain the members, so every node is one.
  const ids = ['someone', ...('node' in command ? [command.node] : [])];
  const nodes = Object.fromEntries(ids.map(id => [id, { id, name: id, admittedAt: 0 }]));
  const secrets = Object.fromEntries(log.secretNames.map(name => [name, '']));
  const operations = log.operations as readonly Operation[];
  const before = { ...emptyState, ...log, operations, nodes, secrets };
  const { state, refused } = applyCommand(before, command, index);
  assert.equal(refused, undefined, JSON.stringify(command));
  return {
    assignments: state.assignments,
    operations: state.operations,
    secretNames: Object.keys(state.secrets),
    index,
  };
}
