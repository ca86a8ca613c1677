// Measures and repairs the shared folders, and moves this member's copy to another disk, when the leader or an operator asks.

import { CostlyAnswers } from '../../host/costly-answers.ts';
import { sharedIn, spaceInHome } from '../../host/home-mount.ts';
import type { Host } from '../../host/host.ts';
import { rawOf } from '../../host/raw-paths.ts';
import { Task } from '../../host/tasks.ts';
import { waitUntil } from '../../host/wait-until.ts';
import {
  checkDisk,
  homeDisruptions,
  moveStatus,
  type ReplicatedStorage,
  startMove,
  unhealedPaths,
  usageOn,
} from '../../integrations/gluster/backend.ts';
import { storageFacts } from '../../integrations/gluster/facts.ts';
import type { HomeUsage } from '../../model/home.ts';
import { storageMembers } from '../../model/home.ts';
import { pendingSuffix } from '../../model/tasks.ts';
import type { ClusterView } from '../../model/view.ts';
import type { RequestHandlers } from '../../reconcile/counterparts.ts';
import type { Context } from '../../reconcile/definition.ts';
import { mountableOf } from './mount.ts';
import { pendingFolders } from './mover.ts';

/** A request to a member ends after 150 s. */
const taskTimeoutS = 100;

export function homeRequests(currentView: Context['view'], storage: ReplicatedStorage): RequestHandlers {
  const recent = new CostlyAnswers<HomeUsage>();
  /** The last operation for which a move was started. A new leader may ask again. */
  let moved = 0;
  const check = async (host: Host, path: string, measures: boolean) => {
    const isKnown = ({ nodes, self }: ClusterView) => nodes.some(each => each.id === self.id);
    await waitUntil(host, { timeoutMs: 30_000, pollMs: 200 }, async () => isKnown(await currentView()));
    const view = await currentView();
    const own = view.nodes.find(each => each.id === view.self.id);
    if (!own) throw new Error('the agent has just started: try again in a moment');
    const hasCopy = (await host.listFolder(storageFacts.copyFolder)).length > 0;
    // If the copy is too large to measure, a disk that is too small fails during the move, which changes nothing.
    const usage = hasCopy && measures ? await usageOn(host, 0).catch(() => undefined) : undefined;
    return { view, own, hasCopy, disk: await checkDisk(host, own.id, path, usage?.usedBytes ?? 0) };
  };
  return {
    'home.usage': async (host, { isRecent }) =>
      isRecent
        ? recent.get('usage', () => usageOn(host, 0))
        : usageOn(host, (await spaceInHome(host)).freeBytes),
    async 'home.checkDisk'(host, { path }) {
      const { view, own, hasCopy, disk } = await check(host, path, true);
      return {
        disk,
        hasCopy,
        disruption: homeDisruptions(view, own)
          .map(({ text }) => text)
          .join('; '),
      };
    },
    async 'home.moveDisk'(host, { path, force, operation }) {
      if (moved === operation || (await moveStatus(host)).state === 'running') return;
      const { view, own } = await check(host, path, false);
      await startMove(host, own.id, path, force || !storageMembers(view).includes(own));
      moved = operation;
    },
    'home.moveStatus': moveStatus,
    async 'home.tryMount'(host, request) {
      const mountable = await mountableOf(host, await currentView(), request.storage, false);
      await new Task(host, 'try-mount').answer({ storage: mountable }, taskTimeoutS);
    },
    'home.hasFilesToMove': async host => (await pendingFolders(host)).length > 0,
    'home.suspects': async host => (await storage.suspects(host)).map(rawOf),
    async 'home.findDamage'(host, { suspects }) {
      const stuck = (await unhealedPaths(host)).map(rawOf);
      const shared = sharedIn(await currentView());
      return await new Task(host, 'find-damage').answer({ shared, suspects, stuck }, taskTimeoutS);
    },
    'home.takeOut': (host, { operation, paths }) =>
      new Task(host, 'take-out').ensure(String(operation), async () => ({
        copy: storageFacts.copyFolder,
        aside: `${storageFacts.setAsideFolder}/repair-${operation}${pendingSuffix}`,
        paths,
      })),
  };
}
