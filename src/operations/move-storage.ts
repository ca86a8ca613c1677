// Moves everybody's files when the storage changes. The stage of the move is part of the settings, so every member knows which storage to
// mount, and an operator can turn back at any point. The members do the work (controllers/homes/mount-role.ts).

import { isHere, keepReason } from '../model/drains.ts';
import {
  type HomeSettings,
  mountReport,
  mountStatus,
  service,
  settingsIn,
  storageMembers,
} from '../model/home.ts';
import { type OperationOf, runningOperations } from '../model/operations.ts';
import { problemText } from '../model/problems/catalogue.ts';
import { reportText } from '../model/report.ts';
import { isLaptop } from '../model/tags.ts';
import type { ClusterView, Decision, ViewNode } from '../model/view.ts';
import {
  hourMs,
  jobsLimitMs,
  type OperationContext,
  opening,
  type Sequence,
  StepFailure,
} from './operation.ts';
import { presentMembers } from './roll-call.ts';

type Move = OperationOf<'move-storage'>;

/** With the mover's backoff, this many attempts take an hour. */
const failedMovesMax = 8;
/** A member may have the only copy of somebody's files, so it gets time to reboot. */
const absenceMs = hourMs;

/** Undefined if the operator has chosen another storage meanwhile. */
function moveIn(view: ClusterView, { spec }: Move) {
  const { move, storage } = settingsIn(view);
  return move?.from === spec.from && storage === spec.to ? move : undefined;
}

/** @throws StepFailure if the operator has chosen another storage meanwhile */
function stateOf(context: OperationContext, operation: Move) {
  const view = context.view();
  const move = moveIn(view, operation);
  if (!move) throw new StepFailure('superseded', 'the storage was changed again');
  const version = view.settings[service]?.version ?? 0;
  const save = (next: Partial<HomeSettings>) =>
    context.commit({
      kind: 'configure',
      from: { [service]: version },
      sections: { [service]: { storage: operation.spec.to, moveFiles: true, ...next } },
    });
  return { view, move, version, save };
}

const detailOf = (member: ViewNode) => reportText(mountReport(member)) || 'waiting for its report';
const hasGivenUp = (member: ViewNode) => (mountStatus(member).failedMoves ?? 0) >= failedMovesMax;

/** Only a report about the present settings counts. */
function lackingReadiness(context: OperationContext, operation: Move, member: ViewNode): string | undefined {
  const { version } = stateOf(context, operation);
  return mountStatus(member).readyVersion === version ? undefined : detailOf(member);
}

export const moveStorage: Sequence<'move-storage'> = {
  kind: 'move-storage',
  service,
  steps: [
    {
      // No job has to wait for a storage that does not work.
      name: 'prepare',
      limitMs: 2 * absenceMs,
      answers: {
        absenceMs,
        ifAbsent: 'fail',
        lacking: (context, operation, member) =>
          stateOf(context, operation).move.stage === 'preparing'
            ? lackingReadiness(context, operation, member)
            : undefined,
      },
      async run(context, operation) {
        const { view, move, save } = stateOf(context, operation);
        const [member] = view.nodes.filter(isHere);
        if (move.stage !== 'preparing') return;
        if (member && operation.spec.to.includes(':'))
          await context.poll(member, 'home.tryMount', { storage: operation.spec.to });
        await save({ move: { ...move, stage: 'draining' } });
      },
    },
    {
      name: 'drain',
      limitMs: jobsLimitMs,
      answers: {
        absenceMs,
        ifAbsent: 'fail',
        lacking(context, operation, member) {
          const { view, move } = stateOf(context, operation);
          if (move.stage === 'copying') return undefined;
          if (!member.drain) return 'it still takes jobs';
          const [work] =
            context.services.find(({ name }) => name === 'slurm')?.workLeft?.(view, member) ?? [];
          return work?.text ?? lackingReadiness(context, operation, member);
        },
      },
      async run(context, operation) {
        const { move, save } = stateOf(context, operation);
        if (move.stage !== 'copying') await save({ move: { ...move, stage: 'copying' } });
      },
    },
    {
      name: 'switch',
      limitMs: 2 * absenceMs,
      // A member that returns later switches then, and brings its own files.
      answers: { absenceMs, ifAbsent: 'skip', lacking: lackingReadiness },
    },
    {
      name: 'copy',
      limitMs: jobsLimitMs,
      answers: {
        absenceMs,
        ifAbsent: 'skip',
        async lacking(context, operation, member) {
          const lacking = lackingReadiness(context, operation, member);
          // It keeps trying, and `status` shows that. The others must not wait for ever.
          if (lacking !== undefined || hasGivenUp(member)) return lacking;
          return (await context.poll(member, 'home.hasFilesToMove', null)) ? detailOf(member) : undefined;
        },
      },
      async run(context, operation) {
        const { view, move, version, save } = stateOf(context, operation);
        if (move.from === 'none') return undefined;
        const named = view.nodes.filter(({ id }) => operation.members?.includes(id));
        const chosen = named.find(({ id }) => id === move.by);
        if (chosen && hasGivenUp(chosen))
          throw new StepFailure('task-failed', `${chosen.name}: ${detailOf(chosen)}`);
        if (chosen)
          return mountStatus(chosen).movedVersion === version
            ? undefined
            : `${chosen.name}: ${detailOf(chosen)}`;
        const candidates = [...storageMembers(view), ...named].filter(each =>
          operation.members?.includes(each.id),
        );
        const member = candidates.find(each => !isLaptop(each)) ?? candidates[0];
        if (member) await save({ move: { ...move, by: member.id } });
        return 'choosing the machine that copies the files';
      },
    },
    {
      name: 'finish',
      limitMs: hourMs,
      async run(context, operation) {
        if (moveIn(context.view(), operation)) await stateOf(context, operation).save({});
      },
    },
  ],

  whyIrreversible(view, operation) {
    const { from, to } = operation.spec;
    const move = moveIn(view, operation);
    if (!move) return settingsIn(view).storage === to ? 'all files have moved' : undefined;
    if (move.stage !== 'copying' || canTurnBack(move)) return undefined;
    return problemText('move-irreversible', { from });
  },

  /** Before the switch, nothing has changed. After it, the files that have moved go back in an operation of their own. */
  async undo(context, operation) {
    if (!moveIn(context.view(), operation)) return;
    const { move, save } = stateOf(context, operation);
    const { from, to } = operation.spec;
    if (move.stage !== 'copying') await save({ storage: from });
    else if (canTurnBack(move))
      await save({ storage: from, move: { from: to, stage: 'copying', by: '', isReturn: true } });
    else await save({});
  },
};

/** Files from all members would go back to only one. A return that fails too must not start another. */
const canTurnBack = ({ from, isReturn }: NonNullable<HomeSettings['move']>) => from !== 'none' && !isReturn;

/** Opens the operation for a move in the settings, and keeps new jobs away while the files are not all in one place. Pure. */
export function decideStorageMove(view: ClusterView): Decision[] {
  const { storage, move } = settingsIn(view);
  const reason = move && move.stage !== 'preparing' ? 'the shared folders are moving' : '';
  const drains = view.nodes.flatMap(node => keepReason(node, service, reason));
  if (!move || runningOperations(view, 'move-storage').length > 0) return drains;
  const { atMs: _now, ...open } = opening(moveStorage, view.self.id, { from: move.from, to: storage }, 0);
  // A move that turns back must also wait for the members of the one before it.
  const earlier =
    move.stage === 'copying' ? view.operations.findLast(({ kind }) => kind === 'move-storage') : undefined;
  const members = [...new Set([...(earlier?.members ?? []), ...presentMembers(view)])].sort();
  return [...drains, { ...open, members }];
}
