// Measures the replicated shared folders, and puts a copy on a whole disk.

import { randomUUID } from 'node:crypto';
import { isHere } from '../../model/drains.ts';
import { type HomeUsage, storageInUse } from '../../model/home.ts';
import { memberAt } from '../../model/placement.ts';
import { isLaptop } from '../../model/tags.ts';
import { moveDisk as sequence } from '../../operations/move-disk.ts';
import { askMember, onlineMember } from '../request/ask.ts';
import { openOperation, refuseConflict } from '../request/decide.ts';
import type { AdminContext, Handler } from '../request/handler.ts';
import { rejected, unavailable } from '../request/refusal.ts';

/** @param isRecent whether an earlier measurement will do @throws Refusal */
export async function homeUsageOf(admin: AdminContext, isRecent: boolean): Promise<HomeUsage> {
  const view = admin.agent.view();
  if (storageInUse(view) !== 'replicated')
    throw rejected(
      'no-role',
      'the home folders are not stored on the members: run "clusterctl home set replicated"',
    );
  const server = memberAt(view, view.storage.volume?.server);
  if (!server || !isHere(server))
    throw unavailable(
      'nobody-answers',
      'the server of the shared folders is offline: run "clusterctl service show home"',
    );
  return await askMember(admin, server, 'home.usage', { isRecent });
}

/** @throws Refusal */
function memberForDisk(admin: AdminContext, name: string) {
  const member = onlineMember(admin, name);
  if (isLaptop(member))
    throw rejected('no-role', `${member.name} is a laptop, and so gets no copy: choose another member`);
  return member;
}

export const checkDisk: Handler<'CheckDisk'> = async (admin, { member, path }) => {
  const node = memberForDisk(admin, member);
  refuseConflict(admin, { kind: 'move-disk', node: node.id });
  return await askMember(admin, node, 'home.checkDisk', { path });
};

export const moveDisk: Handler<'MoveDisk'> = async (admin, { member, path }) => ({
  operation: await openOperation(admin, sequence, memberForDisk(admin, member).id, {
    path,
    uuid: randomUUID(),
  }),
});
