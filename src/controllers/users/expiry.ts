// Ends the sessions of expired users. sshd, cron and sudo refuse new ones by themselves, which a later date or a corrected clock undoes.
import { readRecord } from '../../host/account-record.ts';
import type { Host } from '../../host/host.ts';
import type { Problem } from '../../model/problems/catalogue.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import { messageOf } from '../../model/service-error.ts';
import { rangeOf } from '../../model/subordinate-ids.ts';
import { hasExpired, settingsIn, type User } from '../../model/users.ts';
import type { ClusterView } from '../../model/view.ts';
import type { Context } from '../../reconcile/definition.ts';
import { endSessions, isOwnedBy, processesOn } from './sessions.ts';

/**
 * An adopted account is the machine's own, and its owner may be at work there. So it is left alone.
 * @param users those who have the cluster's UID on this machine
 * @throws ServiceError
 */
export async function endExpiredSessions(
  host: Host,
  view: ClusterView,
  users: readonly User[],
  { listFile, trustedMs }: { readonly listFile: string } & Pick<Context, 'trustedMs'>,
): Promise<readonly Problem[]> {
  const { users: created } = await readRecord(host, listFile);
  const expired = users
    .filter(user => hasExpired(user, view.wallMs) && Object.hasOwn(created, user.name))
    .map(user => ({ ...user, range: rangeOf(settingsIn(view).rangeOwners, user.uid) }));
  const processes = expired.length > 0 ? await processesOn(host) : [];
  const active = expired.filter(user => processes.some(each => isOwnedBy(user, each)));
  // This asks all members, so it comes last. Without a trusted time, a later pass tries again.
  const nowMs = active.length > 0 ? await trustedMs(host) : undefined;
  const problems: Problem[] = [];
  for (const user of active.filter(each => nowMs !== undefined && hasExpired(each, nowMs)))
    await endSessions(host, user).catch(error => {
      const cause = `cannot end the logins of ${user.name}, who has expired: ${messageOf(error)}`;
      problems.push(newProblem('accounts-differ', { cause }));
    });
  return problems;
}
