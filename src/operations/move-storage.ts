// Moves everybody's files when the storage changes. The stage of the move is part of the settings, so every member knows which storage to
// mount, and an operator can turn back at any point. The members do the work (controllers/homes/mount-role.ts).

import { isHere, keepReason } from '../model/drains.ts';
import { mountReport, type StorageMove, service, settingsIn, storageMembers } from '../model/home.ts';
import { type OperationOf, runningOperations } from '../model/operations.ts';
import type { RoleStatus } from '../model/report.ts';
import { isLaptop } from '../model/tags.ts';
import type { ClusterView, Decision } from '../model/view.ts';
import {
  type OperationContext,
  opening,
  type Sequence,
  StepFailure,
  whoHasFilesToMove,
} from './operation.ts';

type Move = OperationOf<'move-storage'>;

/** @throws StepFailure if the operator has chosen another storage meanwhile */
function stateOf(context: OperationContext, { spec }: Move) {
  const view = context.view();
  const settings = settingsIn(view);
  if (settings?.move?.from !== spec.from || settings.storage !== spec.to)
    throw new StepFailure('superseded', 'the storage was changed again');
  const version = view.settings[service]?.version ?? 0;
  const { move, ...rest } = settings;
  const save = (next: StorageMove | undefined) =>
    context.commit({
      kind: 'configure',
      from: { [service]: version },
      sections: { [service]: { ...rest, ...(next && { move: next }) } },
    });
  return { view, move, version, save };
}

/** Describes the first member that is online and does not report `isDone`; undefined if there is none. */
function whoIsBehind({ nodes }: ClusterView, isDone: (status: RoleStatus) => boolean): string | undefined {
  const behind = nodes.filter(isHere).find(node => !isDone(mountReport(node)?.status ?? {}));
  return behind && `${behind.name}: ${mountReport(behind)?.detail || 'waiting for its report'}`;
}

const limitMs = Number.POSITIVE_INFINITY;

export const moveStorage: Sequence<'move-storage'> = {
  kind: 'move-storage',
  service,
  steps: [
    {
      // No job has to wait for a storage that does not work.
      name: 'prepare',
      limitMs,
      async run(context, operation) {
        const { view, move, version, save } = stateOf(context, operation);
        if (move.stage !== 'preparing') return undefined;
        const behind = whoIsBehind(view, ({ readyVersion }) => readyVersion === version);
        const [member] = view.nodes.filter(isHere);
        if (behind !== undefined || !member) return behind;
        if (operation.spec.to.includes(':'))
          await context.poll(member, 'home.tryMount', { storage: operation.spec.to });
        return void (await save({ ...move, stage: 'draining' }));
      },
    },
    {
      name: 'drain',
      limitMs,
      async run(context, operation) {
        const { view, move, version, save } = stateOf(context, operation);
        if (move.stage === 'copying') return undefined;
        const slurm = context.services.find(({ name }) => name === 'slurm');
        for (const node of view.nodes.filter(isHere)) {
          const [work] = node.drain
            ? (slurm?.workLeft?.(view, node) ?? [])
            : [{ text: 'it still takes jobs' }];
          if (work) return `${node.name}: ${work.text}`;
        }
        const behind = whoIsBehind(view, ({ readyVersion }) => readyVersion === version);
        return behind ?? void (await save({ ...move, stage: 'copying' }));
      },
    },
    {
      name: 'switch',
      limitMs,
      run: async (context, operation) =>
        whoIsBehind(stateOf(context, operation).view, ({ storage }) => storage === operation.spec.to),
    },
    {
      name: 'copy',
      limitMs,
      async run(context, operation) {
        const { view, move, version, save } = stateOf(context, operation);
        const busy = await whoHasFilesToMove(context);
        if (busy !== undefined || move.from === 'none') return busy;
        const chosen = view.nodes.find(({ id }) => id === move.by);
        if (chosen) {
          const report = mountReport(chosen);
          return report?.status?.movedVersion === version
            ? undefined
            : `${chosen.name}: ${isHere(chosen) ? report?.detail : 'it is offline'}`;
        }
        const member = [...storageMembers(view), ...view.nodes].find(each => isHere(each) && !isLaptop(each));
        if (member) await save({ ...move, by: member.id });
        return 'choosing the member that copies the files';
      },
    },
    {
      name: 'finish',
      async run(context, operation) {
        if (settingsIn(context.view())?.move) await stateOf(context, operation).save(undefined);
      },
    },
  ],
};

/** Opens the operation for a move in the settings, and keeps new jobs away while the files are not all in one place. Pure. */
export function decideStorageMove(view: ClusterView): Decision[] {
  const { storage = '', move } = settingsIn(view) ?? {};
  const reason = move && move.stage !== 'preparing' ? 'the shared folders are moving' : '';
  const drains = view.nodes.flatMap(node => keepReason(node, service, reason));
  if (!move || runningOperations(view, 'move-storage').length > 0) return drains;
  const { atMs: _now, ...open } = opening(moveStorage, view.self.id, { from: move.from, to: storage }, 0);
  return [...drains, open];
}
