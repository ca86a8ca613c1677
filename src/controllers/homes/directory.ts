// Finds the people from a directory service, such as LDAP, who have no shared home yet.
import { entriesOf, hasDirectory, localEntries } from '../../host/getent.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { entriesAt } from '../../host/owners.ts';
import { accountName, isPerson } from '../../model/accounts.ts';
import { homesFolder, mountStatus } from '../../model/home.ts';
import { reportListMax, usersMax } from '../../model/limits.ts';
import type { StatusOfKind } from '../../model/statuses.ts';
import type { WantedFolder } from '../../model/tasks.ts';
import { settingsIn } from '../../model/users.ts';
import type { ClusterView } from '../../model/view.ts';

type People = NonNullable<StatusOfKind<'mount'>['homesWanted']>;

/** The UIDs with a session (systemd-logind(8)); empty without a directory service. */
export const visitorsOn = async (host: Host): Promise<readonly string[]> =>
  (await hasDirectory(host)) ? (await host.listFolder('/run/user')).filter(uid => /^\d+$/.test(uid)) : [];

/**
 * Everybody in a lab's directory gets a home. A university's is too large, or cannot be listed, so there the first login counts.
 * @throws ServiceError
 */
export async function peopleWithoutHome(host: Host, view: ClusterView): Promise<People> {
  if (!(await hasDirectory(host))) return [];
  const { stdout } = await host.run('getent', ['passwd'], { timeoutMs: commandTimeoutMs });
  const local = new Set((await localEntries(host, 'passwd')).map(([name]) => name));
  const peopleIn = (entries: readonly (readonly string[])[]) =>
    entries
      .filter(
        ([name, , uid]) => accountName.safeParse(name).success && !local.has(name) && isPerson(Number(uid)),
      )
      .map(([name = '', , uid]) => ({ name, uid: Number(uid) }));
  const listed = peopleIn(stdout.split('\n').map(line => line.split(':')));
  const visitors = peopleIn(await entriesOf(host, 'passwd', await visitorsOn(host)));
  const all = [...visitors, ...(listed.length > usersMax ? [] : listed)].filter(each =>
    mayHaveHome(view, each),
  );
  const present = await entriesAt(host, all.map(homeOf));
  const missing = new Map(all.filter(each => !present.has(homeOf(each))).map(each => [each.name, each]));
  return [...missing.values()].slice(0, reportListMax);
}

const homeOf = ({ name }: People[number]) => `${homesFolder}/${name}`;

/** The cluster's own list decides about the names and the IDs that it has ever had. */
function mayHaveHome(view: ClusterView, { name, uid }: People[number]): boolean {
  const { issued } = settingsIn(view);
  return (
    accountName.safeParse(name).success &&
    isPerson(uid) &&
    !(uid in issued) &&
    !Object.values(issued).includes(name)
  );
}

/** The homes that the members ask for. Pure. */
export function directoryHomes(view: ClusterView, own: People): readonly WantedFolder[] {
  const others = view.nodes.filter(({ id }) => id !== view.self.id);
  const all = [...own, ...others.flatMap(node => mountStatus(node).homesWanted ?? [])];
  const wanted = all.filter(each => mayHaveHome(view, each));
  return wanted.map(each => ({ path: homeOf(each), kind: 'private-home', id: each.uid }));
}
