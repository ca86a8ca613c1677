// Measures and repairs the replicated shared folders, and moves a copy to another disk.

import { normalize } from 'node:path';
import { bytesOf, rawOf } from '../../host/raw-paths.ts';
import { isHere } from '../../model/drains.ts';
import type { HomeUsage } from '../../model/home.ts';
import {
  copyHas,
  isShared,
  settingsIn,
  sharedFolder,
  storageInUse,
  storageMembers,
  storageReport,
} from '../../model/home.ts';
import { runningOperations } from '../../model/operations.ts';
import type { ViewNode } from '../../model/view.ts';
import { moveDisk as sequence } from '../../operations/move-disk.ts';
import { collectorIn, relocateStorage } from '../../operations/relocate-storage.ts';
import { repair } from '../../operations/repair.ts';
import { askFirst, askMember, onlineMember } from './ask.ts';
import { openOperation } from './decide.ts';
import type { AdminContext, Handler } from './handler.ts';
import { invalid, rejected, unavailable } from './refusal.ts';

/** @param isRecent whether an earlier measurement will do @throws Refusal */
export async function homeUsageOf(admin: AdminContext, isRecent: boolean): Promise<HomeUsage> {
  const view = admin.agent.view();
  const holders = storageMembers(view).filter(each => isHere(each) && copyHas(each, 'copy'));
  const ifNone =
    settingsIn(view)?.storage === 'replicated'
      ? unavailable(
          'nobody-answers',
          'no member with a copy of the home folders is online: run "clusterctl service show home"',
        )
      : rejected(
          'no-role',
          'the home folders are not stored on the members: run "clusterctl home set replicated"',
        );
  return (await askFirst(admin, holders, ifNone, 'home.usage', { isRecent })).answer;
}

export const checkDisk: Handler<'CheckDisk'> = async (admin, { member, path }) =>
  askMember(admin, onlineMember(admin, member), 'home.checkDisk', { path });

export const moveDisk: Handler<'MoveDisk'> = async (admin, { member, path, force }) => ({
  operation: await openOperation(admin, sequence, onlineMember(admin, member).id, { path, force }),
});

export const getDiskMove: Handler<'GetDiskMove'> = async (admin, { member }) =>
  askMember(admin, onlineMember(admin, member), 'home.moveStatus', null);

export const repairHome: Handler<'RepairHome'> = async (admin, { path, dryRun }) => {
  const view = admin.agent.view();
  const members = storageMembers(view);
  const [first] = members;
  if (!first || storageInUse(view) !== 'replicated')
    throw rejected('no-role', 'only replicated shared folders have copies to repair');
  if (path !== '' && !isShared(normalize(path)))
    throw invalid('bad-path', `${path} is not in ${sharedFolder}`);
  const shown = (paths: readonly string[]) => paths.map(each => sharedFolder + bytesOf(each).toString());
  const [running] = runningOperations(view, 'repair');
  if (running) return { paths: shown(running.spec.paths), operation: running.id };
  // The version on a member that is away would come back as a new contradiction.
  const absent = members.find(
    each => !isHere(each) || storageReport(each)?.state !== 'ready' || copyHas(each, 'rebuilding'),
  );
  if (absent)
    throw rejected('needed', `the copy on ${absent.name} is not ready: run "clusterctl service show home"`);
  const reported = await Promise.all(
    view.nodes.filter(isHere).map(each => askMember(admin, each, 'home.suspects', null)),
  );
  const given = path === '' ? [] : [rawOf(normalize(path).slice(sharedFolder.length))];
  const paths = await askMember(admin, first, 'home.findDamage', {
    suspects: [...new Set([...given, ...reported.flat()])],
  });
  if (dryRun || paths.length === 0) return { paths: shown(paths) };
  return { paths: shown(paths), operation: await openOperation(admin, repair, first.id, { paths }) };
};

/** Continues "This will". */
export const relocationText = ({ name }: ViewNode) =>
  `start no job until the running ones have ended, everybody has logged out, and the files in ${sharedFolder} have moved to new copies by way of ${name}`;

export const relocateHome: Handler<'RelocateHome'> = async (admin, { dryRun }) => {
  const view = admin.agent.view();
  const [running] = runningOperations(view, 'relocate-storage');
  if (running) return { effects: ['wait for the move that has begun'], operation: running.id };
  const collector = collectorIn(view);
  if (settingsIn(view)?.storage !== 'replicated' || settingsIn(view)?.move)
    throw rejected('no-role', 'the shared folders are not replicated, or are moving already');
  if (!collector)
    throw rejected('needed', 'no member can store the shared folders: resume one that is drained');
  const operation = dryRun ? 0 : await openOperation(admin, relocateStorage, collector.id, undefined);
  return { effects: [relocationText(collector)], operation };
};
