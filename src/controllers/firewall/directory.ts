// Tells the people of a directory service, such as LDAP, from the other accounts on this machine.
import { hasDirectory, idsOf, localEntries } from '../../host/getent.ts';
import type { Host } from '../../host/host.ts';
import { firstUserId } from '../../host/limits.ts';
import type { Directory } from '../../integrations/nftables/private-ports.ts';
import { systemIds } from '../../model/limits.ts';
import type { Grant } from '../../model/subordinate-ids.ts';
import type { LinkedDevice } from './owners.ts';

/** Resolves with undefined if the machine has no such service. @throws ServiceError */
export async function directoryOn(
  host: Host,
  grants: readonly Grant[],
  devices: readonly LinkedDevice[],
): Promise<Directory | undefined> {
  if (!(await hasDirectory(host))) return undefined;
  const local = await localEntries(host, 'passwd');
  const localIds = local
    .map(([, , uid]) => ({ first: Number(uid), count: 1 }))
    .filter(({ first }) => first >= firstUserId);
  const theirs = devices.filter(({ account }) => !local.some(([name]) => name === account));
  const uids = await idsOf(
    host,
    'passwd',
    theirs.map(({ account }) => ({ name: account })),
  );
  return {
    otherIds: [{ first: 0, count: firstUserId }, ...systemIds, ...localIds, ...grants],
    devices: theirs.flatMap(({ account, ip }) => {
      const uid = uids.get(account);
      return uid === undefined ? [] : { uid, ip };
    }),
  };
}
