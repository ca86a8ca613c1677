// Adopts the account of a cluster user that this machine had before. It keeps its password and its own groups, and is never deleted.

import { type Adoption, readRecord } from '../../host/account-record.ts';
import { accountsOn, entriesOf, localEntries } from '../../host/getent.ts';
import { sharedIn } from '../../host/home-mount.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { placesOf } from '../../host/renumber.ts';
import { localGrants } from '../../host/subordinate-ids.ts';
import { hasDesktop, runAsUser } from '../../host/systemd.ts';
import { Task } from '../../host/tasks.ts';
import { planRenumbering, type Renumbering, renumberingText } from '../../model/accounts.ts';
import { isHere } from '../../model/drains.ts';
import { type FilePlan, type Place, surveyBudgetS, surveyTimeoutS } from '../../model/file-plan.ts';
import { isShared } from '../../model/home.ts';
import { problemText } from '../../model/problems/catalogue.ts';
import { isPublicKey } from '../../model/public-key.ts';
import type { InputOf } from '../../model/tasks.ts';
import { settingsIn, type User } from '../../model/users.ts';
import type { ClusterView } from '../../model/view.ts';
import type { Counterparts, RequestHandlers } from '../../reconcile/counterparts.ts';
import type { Context } from '../../reconcile/definition.ts';
import { runAccountTool } from './account-tool.ts';

/** With a prefix, usermod does not refuse a user who is logged in. Her sessions keep the home that they began with. */
const setHome = (host: Host, name: string, home: string) =>
  runAccountTool(host, 'usermod', ['--prefix', '/.', '--home', home, name]);

const localHome = async (host: Host, name: string) =>
  (await localEntries(host, 'passwd')).find(([its]) => its === name)?.[5];

/** A desktop would be slow in a shared home, and would stop with the network. */
export const keepsOwnHome = async (host: Host, name: string) =>
  (await hasDesktop(host)) || (await localHome(host, name)) === undefined;

/**
 * Gives an adopted account the cluster's groups, and records each change first.
 * @param hasHome whether her shared home is ready to become her home
 */
export async function updateAdopted(
  host: Host,
  { name, home, groups }: Pick<User, 'name' | 'home' | 'groups'>,
  adoption: Adoption,
  { hasHome, save }: { readonly hasHome: boolean; readonly save: () => Promise<void> },
): Promise<void> {
  const all = await localEntries(host, 'group');
  const isIn = (group: string) =>
    all.some(([its, , , members = '']) => its === group && members.split(',').includes(name));
  const added = groups.filter(each => !isIn(each));
  adoption.groups = [...new Set([...adoption.groups, ...added])];
  await save();
  for (const group of added) await runAccountTool(host, 'gpasswd', ['--add', name, group]);
  for (const group of adoption.groups.filter(each => !groups.includes(each) && isIn(each)))
    await runAccountTool(host, 'gpasswd', ['--delete', name, group]);
  adoption.groups = adoption.groups.filter(each => groups.includes(each));
  const present = await localHome(host, name);
  if (!hasHome || present === undefined || present === home || (await keepsOwnHome(host, name))) return;
  adoption.home ??= present;
  await save();
  await setHome(host, name, home);
}

/** Gives the account its former home and groups again. */
export async function releaseAdopted(host: Host, name: string, adoption: Adoption): Promise<void> {
  await updateAdopted(host, { name, home: '', groups: [] }, adoption, {
    hasHome: false,
    save: async () => {},
  });
  if (adoption.home !== undefined && isShared((await localHome(host, name)) ?? ''))
    await setHome(host, name, adoption.home);
}

/** The account that a person had on this machine before the cluster; undefined if she had none. */
async function formerAccount(host: Host, listFile: string, name: string) {
  const { users, adopted } = await readRecord(host, listFile);
  const [[its, , uid, gid, , home = ''] = []] = await entriesOf(host, 'passwd', [name]);
  if (its !== name || Object.hasOwn(users, name)) return undefined;
  return { uid: Number(uid), gid: Number(gid), home: adopted[name]?.home ?? home };
}

export function adoptionRequests(listFile: string, currentView: Context['view']): RequestHandlers {
  return {
    'users.accounts': (host, { keys }) => accountsOn(host, keys),
    'users.subordinateIds': host => localGrants(host),
    async 'users.former'(host, { name }) {
      const account = await formerAccount(host, listFile, name);
      if (!account) return null;
      const { uid, gid, home } = account;
      const read = [`--reuid=${uid}`, `--regid=${gid}`, '--clear-groups', 'head', '--bytes=200000', '--'];
      const { stdout } = await runAsUser(host, [...read, `${home}/.ssh/authorized_keys`], {
        timeoutMs: commandTimeoutMs / 4,
      });
      const lines = stdout.split('\n').map(line => line.trim().replace(/\s+/g, ' '));
      const given = lines.filter(line => line !== '' && !line.startsWith('#'));
      const keys = given.filter(isPublicKey);
      return {
        uid,
        home,
        keys,
        otherKeys: given.length - keys.length,
        keepsHome: await keepsOwnHome(host, name),
      };
    },
    async 'users.planRenumbering'(host, { counts, ...user }) {
      const { name } = (await currentView()).self;
      const changes = await renumberingsOn(host, listFile, name, [user]);
      return { changes, places: counts ? await placesOf(host, changes, name) : [] };
    },
    async 'users.planCopy'(host, { name }) {
      const input = await copyOf(host, await currentView(), listFile, name);
      const search = { folder: input.from, without: ['.cache'], staysOnDisk: true, budgetS: surveyBudgetS };
      const target = await new Task(host, 'plan-copy').answer(input, briefTaskS);
      const roomBytes = await new Task(host, 'room').answer({ place: input.to }, briefTaskS);
      const { tooLong, ...amount } = await new Task(host, 'survey').answer(search, surveyTimeoutS.task);
      const { member, from: path } = input;
      const skipped = tooLong.map(each => ({ ...each, member, effect: 'skip' as const }));
      return {
        places: [{ ...amount, member, path, effect: 'copy' as const }, ...skipped],
        target,
        roomBytes,
      };
    },
    async 'users.copyHome'(host, { name, id }) {
      const input = await copyOf(host, await currentView(), listFile, name);
      return await new Task(host, 'copy-home', `copy-home-${input.account.uid}`).ensure(
        id,
        async () => input,
      );
    },
  };
}

/** Three tasks must fit into one request. */
const briefTaskS = 25;

/** @throws Error if her former home cannot be copied now */
async function copyOf(
  host: Host,
  view: ClusterView,
  listFile: string,
  name: string,
): Promise<InputOf<'copy-home'>> {
  const user = settingsIn(view).users.find(each => each.name === name);
  const account = await formerAccount(host, listFile, name);
  if (!user || !account || !isShared(user.home) || isShared(account.home))
    throw new Error(`${name} has no former home on this machine`);
  if (account.uid !== user.uid) throw new Error(problemText('uid-pending', { name }));
  if (!(await host.which('rsync'))) throw new Error(problemText('rsync-missing'));
  const from = account.home;
  return {
    shared: sharedIn(view),
    account: { uid: user.uid, gids: [account.gid] },
    member: view.self.name,
    from,
    to: user.home,
  };
}

type Willing = Pick<User, 'name' | 'uid'> & { readonly renumberIn?: readonly string[] | undefined };

/** The changes that give these users their UID on this member. @throws ServiceError */
export async function renumberingsOn(
  host: Host,
  listFile: string,
  member: string,
  users: readonly Willing[],
): Promise<readonly Renumbering[]> {
  const accounts = await accountsOn(
    host,
    users.map(({ uid }) => String(uid)),
  );
  const former = await Promise.all(users.map(({ name }) => formerAccount(host, listFile, name)));
  return users.flatMap((user, at) => {
    const { changes, fixed } = planRenumbering(accounts, [user]);
    // Nobody has agreed to a change of the account that has the ID now, so that is only reported.
    if (fixed.length > 0 || changes.some(({ name }) => name !== user.name)) return [];
    const also = (user.renumberIn ?? [])
      .filter(each => each.startsWith(`${member}:`))
      .map(each => each.slice(member.length + 1));
    return changes.map(each => ({ ...each, also, formerHome: former[at]?.home }));
  });
}

/** Asks the members what would change there. One that does not answer appears with files that could not be counted. */
export async function planRenumberings(
  { nodes }: ClusterView,
  counterparts: Counterparts,
  { users, counts }: { readonly users: readonly Willing[]; readonly counts: boolean },
): Promise<{ readonly disruptions: readonly string[]; readonly plan: FilePlan }> {
  const asked = users.flatMap(({ name, uid, renumberIn = [] }) =>
    nodes.map(async node => {
      const request = { name, uid, renumberIn, counts };
      const answer = isHere(node)
        ? await counterparts.ask(node, 'users.planRenumbering', request, 1000 * surveyTimeoutS.request)
        : undefined;
      const unknown: Place = {
        member: node.name,
        path: `~${name}`,
        effect: 'reown',
        files: 0,
        bytes: 0,
        isComplete: false,
      };
      const { changes = [], places = [unknown] } = answer ?? {};
      return { texts: changes.map(each => `${renumberingText(each)} of ${node.name}`), places };
    }),
  );
  const answers = await Promise.all(asked);
  return {
    disruptions: answers.flatMap(({ texts }) => texts),
    plan: { places: answers.flatMap(({ places }) => places), target: '' },
  };
}
