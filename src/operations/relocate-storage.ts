// Builds the replicated storage again, on the members that suit it best. One member collects the files meanwhile. Unlike a change of the
// copies, that also works for the only copy, and between servers whose versions cannot work together.
import { isEvacuating, isHere } from '../model/drains.ts';
import { copyHas, type HomeSettings, roomGibOf, service, settingsIn, storageMembers } from '../model/home.ts';
import { isLaptop } from '../model/tags.ts';
import type { ClusterView, ViewNode } from '../model/view.ts';
import { type OperationContext, type Sequence, StepFailure } from './operation.ts';

/** The member that collects the files; undefined if no member could store them afterwards. Pure. */
export const collectorIn = ({ nodes }: ClusterView): ViewNode | undefined =>
  nodes
    .filter(
      each =>
        isHere(each) && !isEvacuating(each) && !isLaptop(each) && each.capabilities.includes('home-storage'),
    )
    .toSorted((a, b) => roomGibOf(b) - roomGibOf(a))[0];

function save({ view, commit }: OperationContext, settings: HomeSettings): Promise<void> {
  const from = { [service]: view().settings[service]?.version ?? 0 };
  return commit({ kind: 'configure', from, sections: { [service]: settings } });
}

/** Describes the move while it lasts. @throws StepFailure if an operator has chosen another storage */
function untilMoved({ view }: OperationContext, storage: string): string | undefined {
  const settings = settingsIn(view());
  if (settings?.storage !== storage) throw new StepFailure('superseded', 'the storage was changed meanwhile');
  const move = view().operations.findLast(each => each.kind === 'move-storage');
  return settings.move && (move?.steps.find(({ state }) => state !== 'done')?.detail || 'moving the files');
}

const limitMs = Number.POSITIVE_INFINITY;

export const relocateStorage: Sequence<'relocate-storage'> = {
  kind: 'relocate-storage',
  // The operations of the home service end when it is forgotten.
  service: 'machine',
  steps: [
    {
      name: 'check',
      async run(context, { node }) {
        const view = context.view();
        if (settingsIn(view)?.storage !== 'replicated') return;
        const holder = storageMembers(view).find(each => isHere(each) && copyHas(each, 'copy'));
        const collector = view.nodes.find(({ id }) => id === node);
        if (!holder || !collector) throw new StepFailure('needed', 'no member with a copy is online');
        const { folders } = await context.poll(holder, 'home.usage', { isRecent: false });
        // It keeps the collected files, and may get a copy too.
        const neededGib = Math.ceil((2 * folders.reduce((sum, { bytes }) => sum + bytes, 0)) / 2 ** 30);
        if (roomGibOf(collector) < neededGib)
          throw new StepFailure(
            'no-room',
            `${collector.name} needs ${neededGib} GiB of free space for the move`,
          );
        const move = { from: 'replicated', stage: 'preparing', by: node } as const;
        await save(context, { storage: 'none', moveFiles: true, move });
      },
    },
    { name: 'collect', limitMs, run: async context => untilMoved(context, 'none') },
    {
      name: 'reset',
      async run(context) {
        const { storage, move } = settingsIn(context.view()) ?? {};
        if (storage !== 'none' || move) return;
        await context.commit({ kind: 'forget-service', service, atMs: Math.round(context.view().wallMs) });
        await save(context, {
          storage: 'replicated',
          moveFiles: true,
          move: { from: 'none', stage: 'preparing', by: '' },
        });
      },
    },
    { name: 'spread', limitMs, run: async context => untilMoved(context, 'replicated') },
  ],
};
