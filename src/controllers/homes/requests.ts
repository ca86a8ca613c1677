// Measures the shared folders, and checks a copy, a disk or another storage, when the leader or an operator asks.

import { CostlyAnswers } from '../../host/costly-answers.ts';
import { Task } from '../../host/tasks.ts';
import { differingFiles } from '../../integrations/drbd/differences.ts';
import { checkDisk, formatDisk, mountDisk } from '../../integrations/drbd/disk.ts';
import { isInSync } from '../../integrations/drbd/drbd.ts';
import { Image, imageFolder } from '../../integrations/drbd/image.ts';
import { softwareObstacle } from '../../integrations/drbd/requirements.ts';
import type { HomeUsage } from '../../model/home.ts';
import { everyCopyOf } from '../../model/state/storage.ts';
import type { RequestHandlers } from '../../reconcile/counterparts.ts';
import type { Context } from '../../reconcile/definition.ts';
import { wantedFolders } from './entries.ts';
import { mountableOf } from './mount.ts';
import { pendingFolders } from './mover.ts';
import { usageOn } from './quotas.ts';
import { pathProblem } from './shared-path.ts';
import { ownCopies } from './subject.ts';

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
    async 'home.checkCopy'(host, { id }) {
      const view = await currentView();
      const { volume } = view.storage;
      const copy = volume && everyCopyOf(volume).find(each => each.id === id);
      if (!volume || !copy) return {};
      await mountDisk(host, copy.disk);
      const image = new Image(host, imageFolder(copy.disk, volume.name, id));
      const device = await ownCopies(host, view)
        .find(each => each.copy === copy)
        ?.slot.device.state();
      const isWhole = device
        ? device.disk === 'UpToDate'
        : (await image.exists()) && (await image.isConsistent());
      return isWhole ? { writtenAtMs: await image.writtenAtMs() } : {};
    },
    async 'home.differences'(host) {
      const { device } = ownCopies(host, await currentView()).find(({ isServer }) => isServer)?.slot ?? {};
      const state = await device?.state();
      if (!device || !state || !isInSync(state)) throw new Error('the copies are not connected any more');
      const kib = state.outOfSyncKib;
      return {
        kib,
        ...(kib > 0 ? await differingFiles(host, device, kib) : { files: [], areAllFiles: true }),
      };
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
