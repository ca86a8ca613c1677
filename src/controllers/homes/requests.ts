// Measures the shared folders, and checks a copy, a disk or another storage, when the leader or an operator asks.

import { CostlyAnswers } from '../../host/costly-answers.ts';
import { sharedIn, spaceInHome } from '../../host/home-mount.ts';
import type { Host } from '../../host/host.ts';
import { Task } from '../../host/tasks.ts';
import { blockBytes, readBlocks, runsOf } from '../../integrations/drbd/blocks.ts';
import { differingFiles, differingRuns } from '../../integrations/drbd/differences.ts';
import { checkDisk, formatDisk, mountDisk } from '../../integrations/drbd/disk.ts';
import { hasLostDisk, isInSync } from '../../integrations/drbd/drbd.ts';
import { Image, imageFolder, spareGib } from '../../integrations/drbd/image.ts';
import { softwareObstacle } from '../../integrations/drbd/requirements.ts';
import { exportedFolder, isExporting, volumeUnit } from '../../integrations/nfs/server.ts';
import { surveyBudgetS, surveyTimeoutS } from '../../model/file-plan.ts';
import { type HomeUsage, isPath, projectsFolder, sharedFolder, storageInUse } from '../../model/home.ts';
import { isServedHere, placeOn } from '../../model/placement.ts';
import { sentenceOf } from '../../model/problems/catalogue.ts';
import type { RequestOf } from '../../model/requests.ts';
import { everyCopyOf } from '../../model/state/storage.ts';
import type { OutputOf } from '../../model/tasks.ts';
import type { ClusterView } from '../../model/view.ts';
import type { RequestHandlers } from '../../reconcile/counterparts.ts';
import type { Context } from '../../reconcile/definition.ts';
import { wantedFolders } from './entries.ts';
import { mountableOf } from './mount.ts';
import { isMovingForEarlier, pendingFolders } from './mover.ts';
import { growthBytes, usageOn } from './quotas.ts';
import { checkVolume, repairStatus } from './repair.ts';
import { ownReplicas, type Replica } from './replica.ts';
import { pathProblem } from './shared-path.ts';
import { readSaved, saveChoice } from './versions-file.ts';

/** A request to a member ends after 150 s. */
const taskTimeoutS = 100;
/** An NFS server that does not answer must not hold up the plan. */
const roomTimeoutS = 30;
/** The count of a dry run does for the change that follows it. */
const countLifeMs = 600_000;

export function homeRequests(currentView: Context['view']): RequestHandlers {
  const recent = new CostlyAnswers<HomeUsage>();
  let counted: { version: number | undefined; atMs: number; answer: OutputOf<'survey'> } | undefined;
  const neededBytes = async () => ((await currentView()).storage.volume?.sizeGib ?? 1) * 2 ** 30;
  return {
    async 'home.usage'(host, { isRecent }) {
      const read = () => currentView().then(view => usageOn(host, view, wantedFolders(view)));
      return await (isRecent ? recent.get('usage', read) : read());
    },
    async 'home.survey'(host, { isRecent }) {
      const view = await currentView();
      const version = view.settings.home?.version;
      if (isRecent && counted && counted.version === version && view.nowMs - counted.atMs < countLifeMs)
        return counted.answer;
      const input = {
        folder: sharedFolder,
        without: ['.moved-*', '.staging', '.health'],
        staysOnDisk: false,
        budgetS: surveyBudgetS,
      };
      const answer = await new Task(host, 'survey').answer(input, surveyTimeoutS.task);
      counted = { version, atMs: view.nowMs, answer };
      return answer;
    },
    async 'home.room'(host, { storage }) {
      const view = await currentView();
      if (storage === 'none') return (await host.roomIn('/')) ?? 0;
      if (storage === storageInUse(view))
        return (await spaceInHome(host)).freeBytes + (storage === 'replicated' ? growthBytes(view) : 0);
      if (storage === 'replicated') {
        const { disk } = placeOn(view, view.self.id);
        await mountDisk(host, disk);
        return (await spareGib(host, disk)) * 2 ** 30;
      }
      const place = isPath(storage) ? storage : await mountableOf(host, view, storage, false);
      return await new Task(host, 'room').answer({ place }, roomTimeoutS);
    },
    async 'home.checkDisk'(host, { path }) {
      const obstacle = await softwareObstacle(host);
      if (obstacle !== undefined)
        throw new Error(`that machine can have no copy, because it ${sentenceOf(obstacle)}`);
      return { disk: await checkDisk(host, path, await neededBytes()) };
    },
    async 'home.checkCopy'(host, { id }) {
      const view = await currentView();
      const { volume } = view.storage;
      const copy = volume && everyCopyOf(volume).find(each => each.id === id);
      if (!volume || !copy) return {};
      await mountDisk(host, copy.disk);
      const image = new Image(host, imageFolder(copy.disk, volume.name, id));
      const device = await ownReplicas(host, view)
        .find(each => each.copy === copy)
        ?.resource.device.state();
      const isWhole = device
        ? device.disk === 'UpToDate'
        : (await image.exists()) && (await image.isConsistent());
      return isWhole ? { writtenAtMs: await image.writtenAtMs() } : {};
    },
    ...differenceRequests(currentView),
    'home.checkVolume': async (host, { id }) =>
      (await isExporting(host)) ? null : await checkVolume(serverOn(host, await currentView()), id),
    'home.repairStatus': async host => repairStatus(serverOn(host, await currentView())),
    'home.formatDisk': async (host, { path, uuid }) => formatDisk(host, path, uuid, await neededBytes()),
    'home.checkPath': async (host, { path, mark }) => (await pathProblem(host, path, mark)) ?? '',
    async 'home.tryMount'(host, request) {
      const mountable = await mountableOf(host, await currentView(), request.storage, false);
      await new Task(host, 'try-mount').answer({ storage: mountable }, taskTimeoutS);
    },
    'home.repairProject': async (host, request) => repairProject(host, await currentView(), request),
    'home.hasFilesToMove': async host =>
      (await pendingFolders(host)).length > 0 || (await isMovingForEarlier(host, await currentView())),
  };
}

function differenceRequests(currentView: Context['view']): RequestHandlers {
  return {
    async 'home.differences'(host) {
      const { device } = serverOn(host, await currentView()).resource;
      const state = await device.state();
      const { versions } = await readSaved(host);
      if (!versions && !isInSync(state)) throw new Error('the copies are not connected any more');
      const liveKib = isInSync(state) ? (state?.outOfSyncKib ?? 0) : 0;
      const live = state?.outOfSyncKib ? await differingRuns(host, device) : [];
      const saved = [...(versions?.blocks.map(({ number }) => number) ?? []), ...(versions?.missing ?? [])];
      const earlier = saved.filter(
        each => !live.some(({ first, count }) => each >= first && each < first + count),
      );
      const runs = [...live, ...runsOf(earlier)];
      const kib = Math.max(liveKib, (runs.reduce((sum, { count }) => sum + count, 0) * blockBytes) / 1024);
      if (liveKib === 0 && !versions) return { kib: 0, files: [], areAllFiles: true };
      return { kib, ...(await differingFiles(host, runs, kib)) };
    },
    async 'home.readBlocks'(host, { id, numbers }) {
      const replica = ownReplicas(host, await currentView()).find(({ copy }) => copy.id === id);
      const state = await replica?.resource.device.state();
      if (!replica || !state || hasLostDisk(state)) throw new Error('the copy is not attached');
      return state.disk === 'Inconsistent' ? null : await readBlocks(host, replica.image.data, numbers);
    },
    async 'home.chooseVersion'(host, { node }) {
      if (!(await isExporting(host))) throw new Error('the server of the shared folders has just moved');
      await saveChoice(host, node);
    },
  };
}

function serverOn(host: Host, view: ClusterView): Replica {
  const server = ownReplicas(host, view).find(({ isServer }) => isServer);
  if (!server) throw new Error('the server of the shared folders has just moved');
  return server;
}

async function repairProject(
  host: Host,
  view: ClusterView,
  { name, uid, id }: RequestOf<'home.repairProject'>,
) {
  const project = wantedFolders(view).find(({ path }) => path === `${projectsFolder}/${name}`);
  if (!project) throw new Error(`project ${name} not found`);
  // Only the server's own file system takes an ACL. The task must not keep the volume from moving.
  const [shared, properties] = isServedHere(view)
    ? [{ folder: exportedFolder, isMount: false }, [`PartOf=${volumeUnit}`, `After=${volumeUnit}`]]
    : [sharedIn(view), []];
  const input = async () => ({ shared, name, gid: project.id, askerUid: uid });
  return await new Task(host, 'repair-project', `repair-project-${uid}`).ensure(id, input, {
    properties,
  });
}
