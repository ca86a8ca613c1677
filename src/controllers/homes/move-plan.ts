// Counts the files that a change of the storage would move, and asks the new storage for its room.
import { isHere } from '../../model/drains.ts';
import { type FilePlan, type Place, surveyTimeoutS } from '../../model/file-plan.ts';
import { sharedFolder, storageMembers } from '../../model/home.ts';
import { isLaptop } from '../../model/tags.ts';
import type { ClusterView, ViewNode } from '../../model/view.ts';
import type { Counterparts } from '../../reconcile/counterparts.ts';

const timeoutMs = 1000 * surveyTimeoutS.request;

interface Move {
  readonly from: string;
  readonly to: string;
  /** The members that could keep a copy of the replicated storage. */
  readonly able: readonly ViewNode[];
  /** Whether the count of a dry run will do. */
  readonly isRecent: boolean;
}

/** A member that does not answer appears with an incomplete count. */
export async function planMove(view: ClusterView, counterparts: Counterparts, move: Move): Promise<FilePlan> {
  const { from, to, able, isRecent } = move;
  // The operation chooses the member that copies in the same way.
  const online = [...storageMembers(view), ...view.nodes].filter(isHere);
  const copier = [online.find(each => !isLaptop(each)) ?? online[0] ?? []].flat();
  const placesOn = async (node: ViewNode): Promise<Place[]> => {
    const found = isHere(node)
      ? await counterparts.ask(node, 'home.survey', { isRecent }, timeoutMs)
      : undefined;
    const { tooLong = [], ...amount } = found ?? { files: 0, bytes: 0, isComplete: false };
    const member = from === 'none' ? node.name : '';
    return [
      { ...amount, member, path: sharedFolder, effect: 'move' },
      ...tooLong.map(each => ({ ...each, member, effect: 'skip' as const })),
    ];
  };
  const roomOn = async (node: ViewNode) => {
    const bytes = await counterparts.ask(node, 'home.room', { storage: to }, timeoutMs);
    return bytes === undefined ? [] : [{ name: node.name, bytes }];
  };
  const [places, rooms] = await Promise.all([
    Promise.all((from === 'none' ? view.nodes : copier).map(placesOn)),
    Promise.all((to === 'replicated' ? able.filter(isHere) : copier).map(roomOn)),
  ]);
  // A copy moves away from a full disk, so the two largest decide.
  const best = rooms
    .flat()
    .toSorted((a, b) => b.bytes - a.bytes)
    .slice(0, 2);
  const names = best.map(({ name }) => name).join(' and ');
  const targets: Readonly<Record<string, string>> = {
    replicated: `the copies on ${names}`,
    none: `the disk of ${names}`,
  };
  const roomBytes = best.at(-1)?.bytes;
  return {
    places: places.flat(),
    target: (names && targets[to]) || to,
    ...(roomBytes !== undefined && { roomBytes }),
  };
}
