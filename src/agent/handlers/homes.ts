// Measures the replicated shared folders, repairs a project, and puts a copy on a whole disk.

import { randomUUID } from 'node:crypto';
import { spaceTimeoutMs } from '../../host/limits.ts';
import { isHere } from '../../model/drains.ts';
import { type HomeUsage, storageInUse } from '../../model/home.ts';
import { memberAt } from '../../model/placement.ts';
import { isLaptop } from '../../model/tags.ts';
import { settingsIn as usersIn } from '../../model/users.ts';
import type { ClusterView, ViewNode } from '../../model/view.ts';
import { moveDisk as sequence } from '../../operations/move-disk.ts';
import { askMember, onlineMember } from '../request/ask.ts';
import { authorise } from '../request/caller.ts';
import { openOperation, refuseConflict } from '../request/decide.ts';
import type { AdminContext, Handler } from '../request/handler.ts';
import { denied, notFound, Refusal, rejected, unavailable } from '../request/refusal.ts';
import { signerOf } from '../request/signer.ts';
import { dataUsage } from './data.ts';

/** @param isRecent whether an earlier measurement will do @throws Refusal */
export async function homeUsageOf(admin: AdminContext, isRecent: boolean): Promise<HomeUsage> {
  const view = admin.agent.view();
  if (storageInUse(view) !== 'replicated')
    throw rejected(
      'no-role',
      'the home folders are not stored on the machines: run "clusterctl home set replicated"',
    );
  return await askMember(admin, serverIn(view), 'home.usage', { isRecent });
}

export const getHomeUsage: Handler<'GetHomeUsage'> = async admin => {
  const dataFolders = await dataUsage(admin, spaceTimeoutMs);
  try {
    return { ...(await homeUsageOf(admin, false)), dataFolders };
  } catch (error) {
    if (!(error instanceof Refusal) || dataFolders.length === 0) throw error;
    const hasReplicas = storageInUse(admin.agent.view()) === 'replicated';
    return { dataFolders, problem: hasReplicas ? error.message : '' };
  }
};

/** @throws Refusal */
export function serverIn(view: ClusterView): ViewNode {
  const server = memberAt(view, view.storage.volume?.server);
  if (!server || !isHere(server))
    throw unavailable(
      'nobody-answers',
      'the server of the shared folders is offline: run "clusterctl service show home"',
    );
  return server;
}

export const repairProject: Handler<'RepairProject'> = async (admin, { name, id, credential }) => {
  if (credential === '') authorise(admin.caller, 'administrator');
  const uid = credential === '' ? 0 : await signerOf(admin.host, credential, { repairOf: name });
  const view = admin.agent.view();
  const { users, projects } = usersIn(view);
  const project = projects.find(each => each.name === name);
  if (!project) throw notFound('no-such-project', `project ${name} not found: run "clusterctl project list"`);
  if (uid !== 0 && !users.some(each => each.uid === uid && project.members.includes(each.name)))
    throw denied(`only the users of ${name} can repair it`);
  refuseConflict(admin, 'files');
  const member = storageInUse(view) === 'replicated' ? serverIn(view) : onlineMember(admin, view.self.id);
  const { result, ...status } = await askMember(admin, member, 'home.repairProject', { name, uid, id });
  return { ...status, ...result, repositories: [...(result?.repositories ?? [])] };
};

/** @throws Refusal */
function memberForDisk(admin: AdminContext, name: string) {
  const member = onlineMember(admin, name);
  if (isLaptop(member))
    throw rejected(
      'no-role',
      `${member.name} is a laptop, so it cannot store a copy: choose another machine`,
    );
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
