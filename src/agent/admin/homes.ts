// Measures the replicated home folders, and moves a copy to another disk.

import { isHere } from '../../model/drains.ts';
import type { HomeUsage } from '../../model/home.ts';
import { copyHas, settingsIn, storageMembers } from '../../model/home.ts';
import { moveDisk as sequence } from '../../operations/move-disk.ts';
import { askFirst, askMember, onlineMember } from './ask.ts';
import { openOperation } from './decide.ts';
import type { AdminContext, Handler } from './handler.ts';
import { rejected, unavailable } from './refusal.ts';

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
