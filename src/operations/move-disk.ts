// Moves a member's copy of the home folders to a disk of its own.

import type { ViewNode } from '../model/view.ts';
import type { OperationContext, Sequence } from './operation.ts';
import { progressOf, StepFailure } from './operation.ts';

function memberOf({ view }: OperationContext, id: string): ViewNode {
  const member = view().nodes.find(each => each.id === id);
  if (!member) throw new StepFailure('node-removed', 'the member was removed');
  return member;
}

export const moveDisk: Sequence<'move-disk'> = {
  kind: 'move-disk',
  service: 'home',
  steps: [
    {
      name: 'start',
      async run(context, { id, node, spec }) {
        await context.ask(memberOf(context, node), 'home.moveDisk', { ...spec, operation: id });
      },
    },
    {
      name: 'move',
      limitMs: Number.POSITIVE_INFINITY,
      run: async (context, { node }) =>
        progressOf(await context.poll(memberOf(context, node), 'home.moveStatus', null)),
    },
  ],
};
