// Repairs files and folders whose copies contradict each other. Every storage member takes its version out of its copy. They then move
// their versions back through the mount, one after the other, and what differs is kept under two names.

import { isHere } from '../model/drains.ts';
import { storageMembers } from '../model/home.ts';
import type { OperationOf } from '../model/operations.ts';
import { type OperationContext, type Sequence, StepFailure, whoHasFilesToMove } from './operation.ts';

const takeOut = ({ view, poll }: OperationContext, { id, spec }: OperationOf<'repair'>) =>
  Promise.all(
    storageMembers(view()).map(async member => ({
      name: member.name,
      ...(await poll(member, 'home.takeOut', { operation: id, paths: spec.paths })),
    })),
  );

export const repair: Sequence<'repair'> = {
  kind: 'repair',
  service: 'home',
  steps: [
    {
      // If this fails, the members still put back what they have taken out (controllers/homes/mover.ts).
      name: 'take-out',
      limitMs: 600_000,
      async run(context, operation) {
        const statuses = await takeOut(context, operation);
        const failed = statuses.find(({ state }) => state === 'failed');
        if (statuses.some(({ state }) => state === 'running')) return 'saving all versions';
        if (failed)
          throw new StepFailure('not-repaired', `${failed.name} cannot change its copy: ${failed.text}`);
        return undefined;
      },
    },
    {
      name: 'put-back',
      limitMs: Number.POSITIVE_INFINITY,
      async run(context) {
        const away = storageMembers(context.view()).find(each => !isHere(each));
        return away
          ? `waiting for ${away.name}, which has versions to put back`
          : await whoHasFilesToMove(context);
      },
    },
    {
      name: 'check',
      async run({ view, ask }, { spec }) {
        const [member] = storageMembers(view());
        const left = member ? await ask(member, 'home.findDamage', { suspects: spec.paths }) : [];
        if (left.length > 0)
          throw new StepFailure(
            'not-repaired',
            `${left.length} paths are still damaged: run "clusterctl home repair" again`,
          );
      },
    },
  ],
};
