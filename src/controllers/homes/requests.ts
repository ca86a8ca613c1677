// Measures the shared folders, and checks a disk or another storage, when the leader or an operator asks.

import { CostlyAnswers } from '../../host/costly-answers.ts';
import { Task } from '../../host/tasks.ts';
import { checkDisk, formatDisk } from '../../integrations/drbd/disk.ts';
import { softwareObstacle } from '../../integrations/drbd/requirements.ts';
import type { HomeUsage } from '../../model/home.ts';
import type { RequestHandlers } from '../../reconcile/counterparts.ts';
import type { Context } from '../../reconcile/definition.ts';
import { wantedFolders } from './entries.ts';
import { mountableOf } from './mount.ts';
import { pendingFolders } from './mover.ts';
import { usageOn } from './quotas.ts';
import { pathProblem } from './shared-path.ts';

/** A request to a member ends after 150 s. */
const taskTimeoutS = 100;

export function homeRequests(currentView: Context['view']): RequestHandlers {
  const recent = new CostlyAnswers<HomeUsage>();
  const neededBytes = async () => ((await currentView()).storage.volume?.sizeGib ?? 1) * 2 ** 30;
  return {
    async 'home.usage'(host, { isRecent }) {
      const view = await currentView();
      const read = () => usageOn(host, view, wantedFolders(view));
      return await (isRecent ? recent.get('usage', read) : read());
    },
    async 'home.checkDisk'(host, { path }) {
      const obstacle = await softwareObstacle(host);
      if (obstacle !== '') throw new Error(`that member can have no copy, because it ${obstacle}`);
      return { disk: await checkDisk(host, path, await neededBytes()) };
    },
    'home.formatDisk': async (host, { path, uuid }) => formatDisk(host, path, uuid, await neededBytes()),
    'home.checkPath': (host, { path, mark }) => pathProblem(host, path, mark),
    async 'home.tryMount'(host, request) {
      const mountable = await mountableOf(host, await currentView(), request.storage, false);
      await new Task(host, 'try-mount').answer({ storage: mountable }, taskTimeoutS);
    },
    'home.hasFilesToMove': async host => (await pendingFolders(host)).length > 0,
  };
}
