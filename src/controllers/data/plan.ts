// Says whose files a folder has, and who those people are in the cluster. A file carries only a number, which each machine reads in its
// own way. Pure.
import { isPerson, type Survey } from '../../model/accounts.ts';
import type { Contents, Owner } from '../../model/data.ts';
import { countText, listed, sizeText } from '../../model/text.ts';
import type { UserSettings } from '../../model/users.ts';

export interface People {
  readonly cluster: Pick<UserSettings, 'users' | 'issued' | 'lastId'>;
  /** The accounts of the members. */
  readonly survey: Survey;
}

/** Continues "UID 1000 is". */
function whoIs(uid: number, { cluster, survey }: People): string {
  if (uid === 0) return 'root';
  const user = cluster.users.find(each => each.uid === uid);
  const holders = [...survey].flatMap(([member, accounts]) =>
    accounts
      .filter(each => each.database === 'passwd' && each.id === uid && each.name !== user?.name)
      .map(({ name }) => ({ name, member })),
  );
  const locals = [...Map.groupBy(holders, ({ name }) => name)].map(
    ([name, same]) => `${name} on ${listed(same.map(({ member }) => member))}`,
  );
  if (user) return [`the cluster's user ${user.name}`, ...locals].join(', but ');
  const former = cluster.issued[uid];
  const inCluster = former === undefined ? 'no user of the cluster' : `the cluster's former ID for ${former}`;
  const warnings = [
    ...(locals.length > 1 ? ["Each of them gets the owner's rights"] : []),
    ...(isPerson(uid) && uid > cluster.lastId
      ? ['A new user can get this UID, and would then own these files']
      : []),
  ];
  return [locals.length === 0 ? inCluster : `${inCluster}, but ${locals.join(', and ')}`, ...warnings].join(
    '. ',
  );
}

function amountText({ files, bytes, closed }: Owner, isComplete: boolean): string {
  const details = [sizeText(bytes), ...(closed > 0 ? [`${closed} not readable by others`] : [])];
  return `${isComplete ? '' : 'at least '}${countText(files, 'file')} (${details.join(', ')})`;
}

export function contentsLines(contents: Contents, people: People): readonly string[] {
  const { owners, otherOwners, special, isEmpty, isComplete } = contents;
  return [
    ...(isEmpty ? ['it is empty'] : []),
    ...owners.map(
      each => `UID ${each.uid} has ${amountText(each, isComplete)}, and is ${whoIs(each.uid, people)}`,
    ),
    ...(otherOwners > 0 ? [`${otherOwners} more UIDs have files there`] : []),
    ...(isComplete ? [] : ['not all files could be counted, so there may be other owners']),
    ...(special > 0 ? [`setuid programs and devices have no effect, and it has ${special}`] : []),
  ];
}
