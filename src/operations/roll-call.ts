// Collects the members' answers for a step. The operation names its members in the log, so one that is silent for a moment is waited for.

import { isHere } from '../model/drains.ts';
import { type OperationKind, type OperationOf, stepIndexOf } from '../model/operations.ts';
import { problemText } from '../model/problems/catalogue.ts';
import { isLaptop } from '../model/tags.ts';
import type { ClusterView } from '../model/view.ts';
import { type OperationContext, type OperationStepOf, StepFailure } from './operation.ts';

export interface Roll {
  /** The IDs of the members that the operation names from now on. */
  readonly members: readonly string[];
  /** What the first of them has yet to do; undefined if all have answered. */
  readonly waitsFor?: string;
  /** Names the members that the step has given up on. */
  readonly note?: string;
}

/** The IDs of the members that may be at work. That includes a suspect. */
export const presentMembers = ({ nodes }: ClusterView): readonly string[] =>
  nodes.filter(({ state }) => state !== 'dead' && state !== 'left').map(({ id }) => id);

/**
 * Asks the named members, and those that have come since. Resolves with undefined for a step that needs no answers.
 * @throws StepFailure if a member stays away, and the step cannot go on without it
 */
export async function callRoll(
  context: OperationContext,
  operation: OperationOf<OperationKind>,
  { answers }: OperationStepOf<OperationKind>,
): Promise<Roll | undefined> {
  if (!answers) return undefined;
  const view = context.view();
  const ids = new Set([...(operation.members ?? []), ...presentMembers(view)]);
  const named = view.nodes.filter(({ id }) => ids.has(id));
  const lost = named.filter(({ awayMs }) => awayMs >= answers.absenceMs);
  const members = named.filter(each => !lost.includes(each)).map(({ id }) => id);
  if (lost.length > 0) {
    const names = lost.map(({ name }) => name).join(', ');
    // A laptop comes and goes, and catches up like a member that was away from the start.
    if (answers.ifAbsent === 'fail' && !lost.every(isLaptop))
      throw new StepFailure('member-offline', problemText('went-offline', { names }));
    const earlier = operation.steps[stepIndexOf(operation)]?.note;
    return {
      members,
      waitsFor: `${names} is offline`,
      note: `${earlier ? `${earlier},` : 'went on without'} ${names}`,
    };
  }
  for (const member of named) {
    const lacking = isHere(member)
      ? await answers.lacking(context, operation, member)
      : 'it does not respond';
    if (lacking !== undefined) return { members, waitsFor: `${member.name}: ${lacking}` };
  }
  return { members };
}
