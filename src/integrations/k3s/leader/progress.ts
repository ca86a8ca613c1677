// Updates an operation's progress whenever a step ends or the reason for waiting changes. Pure.

import type { OperationView } from '../../../model/operations.ts';
import type { Decision } from '../../../model/view.ts';

/**
 * Returns the decision that updates an operation's steps, or an empty list if nothing has changed.
 * @param done whether each step is done, in order
 * @param waitsFor what the first unfinished step is waiting for, as text for the operator; undefined keeps the current text
 */
export function advanced(
  { id, steps: before }: OperationView,
  done: readonly boolean[],
  waitsFor?: string,
): Decision[] {
  const at = done.indexOf(false);
  const isDone = at < 0;
  const steps = before.map(({ name, detail }, i): OperationView['steps'][number] => {
    if (isDone || i < at) return { name, state: 'done', detail: '' };
    if (i > at) return { name, state: 'pending', detail: '' };
    return { name, state: 'running', detail: waitsFor ?? detail };
  });
  // Ignore counts and times: they can change on every pass, and are not worth a new Raft log entry.
  const summary = (all: OperationView['steps']) =>
    all.map(({ state, detail }) => `${state} ${detail.replace(/\d+/g, '#')}`).join();
  if (!isDone && summary(steps) === summary(before)) return [];
  return [{ kind: 'advance-operation', id, steps, outcome: isDone ? 'done' : 'running', reason: '' }];
}
