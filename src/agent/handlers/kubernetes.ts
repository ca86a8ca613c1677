// Forwards the requests for a kubeconfig and for the datastore's snapshots to the k3s servers.
import { idleReason } from '../../integrations/k3s/capabilities.ts';
import { holdersOf, isAway, readyServers } from '../../integrations/k3s/view.ts';
import type { RequestName, RequestOf } from '../../model/requests.ts';
import { messageOf } from '../../model/service-error.ts';
import { type User, settingsIn as usersIn } from '../../model/users.ts';
import { askFirst } from '../request/ask.ts';
import { authorise } from '../request/caller.ts';
import { memberNamed } from '../request/decide.ts';
import type { AdminContext, Handler } from '../request/handler.ts';
import { denied, rejected, unavailable } from '../request/refusal.ts';
import { signerOf } from '../request/signer.ts';

/** The server only has to read a few files. */
const serverCheckMs = 8000;

/** @param member name or ID of a server; empty for any */
function askServer<Name extends RequestName>(
  admin: AdminContext,
  member: string,
  name: Name,
  request: RequestOf<Name>,
) {
  const view = admin.agent.view();
  const wanted = member === '' ? undefined : memberNamed(admin, member).id;
  const idle = idleReason(view);
  const ifNone = idle
    ? rejected('no-role', `k3s is not running: ${idle}`)
    : unavailable(
        'nobody-answers',
        `${member === '' ? 'no machine is' : `${member} is not`} a ready k3s server: run "clusterctl service show k3s"`,
      );
  return askFirst(
    admin,
    readyServers(view).filter(({ id }) => id === (wanted ?? id)),
    ifNone,
    name,
    request,
  );
}

/** A server's datastore and snapshots are available even if k3s fails to start. */
async function askServers<Name extends 'k3s.snapshots' | 'k3s.datastore'>(admin: AdminContext, name: Name) {
  const servers = holdersOf(admin.agent.view(), 'server').map(({ member }) => member);
  const silent: string[] = [];
  const asked = servers.map(async node => {
    try {
      if (isAway(node)) throw new Error(node.state);
      return [
        {
          answer: await admin.peers.ask(node, name, null as RequestOf<Name>, serverCheckMs),
          member: node.name,
        },
      ];
    } catch (error) {
      silent.push(`${node.name} (${messageOf(error)})`);
      return [];
    }
  });
  return { answers: (await Promise.all(asked)).flat(), silent: silent.sort(), servers: servers.length };
}

/** The user who asks: in a login, or through the account in her grant. Undefined for an administrator. @throws Refusal */
async function userOf({ agent, host, caller }: AdminContext, credential: string): Promise<User | undefined> {
  if (credential === '' && (caller.role === 'administrator' || caller.account === '')) {
    authorise(caller, 'administrator');
    return undefined;
  }
  const uid = credential === '' ? undefined : await signerOf(host, credential, 'kubeconfig');
  const user = usersIn(agent.view()).users.find(each =>
    uid === undefined ? each.name === caller.account : each.uid === uid,
  );
  if (!user) throw denied('only the users of the cluster have a namespace: run the command with sudo');
  return user;
}

export const createKubeconfig: Handler<'CreateKubeconfig'> = async (
  admin,
  { credential, member: wanted, lifeMs },
) => {
  const { uid = 0, name = '' } = (await userOf(admin, credential)) ?? {};
  const { answer, member } = await askServer(admin, wanted, 'k3s.kubeconfig', { lifeMs, uid });
  return { kubeconfig: answer, member, user: name };
};

export const saveSnapshot: Handler<'SaveSnapshot'> = async (admin, request) => {
  const { answer, member } = await askServer(admin, request.member, 'k3s.saveSnapshot', {
    name: request.name,
  });
  return { ...answer[0], member };
};

export const listSnapshots: Handler<'ListSnapshots'> = async admin => {
  const { answers, ...rest } = await askServers(admin, 'k3s.snapshots');
  const snapshots = answers.flatMap(({ answer, member }) => answer.map(each => ({ ...each, member })));
  return { snapshots: snapshots.sort((a, b) => b.atMs - a.atMs), ...rest };
};

export const listDatastores: Handler<'ListDatastores'> = async admin => {
  const { answers, ...rest } = await askServers(admin, 'k3s.datastore');
  const datastores = answers
    .filter(({ answer }) => answer.isMember)
    .map(({ answer, member }) => ({ ...answer, member }));
  return { datastores: datastores.sort((a, b) => b.term - a.term || b.index - a.index), ...rest };
};
