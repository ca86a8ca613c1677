// Adopts the account of a cluster user that this machine had before. It keeps its password and its own groups, and is never deleted.
import { accountsOn, entriesOf, localEntries } from '../../host/getent.ts';
import { sharedIn } from '../../host/home-mount.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { hasDesktop, runAsUser } from '../../host/systemd.ts';
import { Task } from '../../host/tasks.ts';
import { isShared } from '../../model/home.ts';
import { isPublicKey } from '../../model/public-key.ts';
import { settingsIn, type User } from '../../model/users.ts';
import type { RequestHandlers } from '../../reconcile/counterparts.ts';
import type { Context } from '../../reconcile/definition.ts';
import { type Adoption, readRecord, runAccountTool } from './record.ts';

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
    async 'users.copyHome'(host, { name, id }) {
      const view = await currentView();
      const user = settingsIn(view)?.users.find(each => each.name === name);
      const account = await formerAccount(host, listFile, name);
      if (!user || !account || !isShared(user.home) || isShared(account.home))
        throw new Error(`${name} has no former home on this member`);
      if (account.uid !== user.uid)
        throw new Error(`${name} does not have her new UID yet: run "clusterctl status"`);
      if (!(await host.which('rsync')))
        throw new Error('rsync is not installed: run "clusterctl package add rsync"');
      return await new Task(host, 'copy-home', `copy-home-${user.uid}`).ensure(id, async () => ({
        shared: sharedIn(view),
        account: { uid: user.uid, gids: [account.gid] },
        from: account.home,
        to: user.home,
      }));
    },
  };
}
