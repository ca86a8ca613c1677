// Updates an operation's progress whenever a step ends or the reason for waiting changes. Pure.

import { newsIn } from '../../../model/joins.ts';
import type { OperationView } from '../../../model/operations.ts';
import type { Decision } from '../../../model/view.ts';

/**
 * Returns the decision that updates an operation's steps, or an empty list if nothing has changed.
 * @param done whether each step is done, in order
 * @param waitsFor what the first unfinished step is waiting for, as text for the operator; undefined keeps the current text
 * @param cause changes only if the new text is worth a log entry
 */
export function advanced(
  { id, steps: before }: OperationView,
  done: readonly boolean[],
  waitsFor?: string,
  cause = waitsFor,
): Decision[] {
  const at = done.indexOf(false);
  const isDone = at < 0;
  const steps = before.map((step, i): OperationView['steps'][number] => {
    const { name } = step;
    if (isDone || i < at) return { name, state: 'done', detail: '' };
    if (i > at) return { name, state: 'pending', detail: '' };
    return {
      ...step,
      state: 'running',
      ...(waitsFor !== undefined && { detail: waitsFor, cause: cause ?? '' }),
    };
  });
  if (!isDone && newsIn({ steps, outcome: 'running' }) === newsIn({ steps: before, outcome: 'running' }))
    return [];
  return [{ kind: 'advance-operation', id, steps, outcome: isDone ? 'done' : 'running', reason: '' }];
}
