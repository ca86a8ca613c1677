// Checks the users' home folders. The homes controller creates those in /cluster, and this file those that an operator has put elsewhere.

import { entriesOf } from '../../host/getent.ts';
import type { Host } from '../../host/host.ts';
import { belongsTo, entriesAt } from '../../host/owners.ts';
import { isShared } from '../../model/home.ts';
import type { Problem } from '../../model/problems/catalogue.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import type { User } from '../../model/users.ts';
import { accountTimeoutMs } from './limits.ts';

/**
 * Only the owner can list a new home folder. The owner's group can traverse it, because SLURM uses that group's permissions to read
 * containers in shared home folders.
 */
const umask = '0067';

export interface Homes {
  /** The users whose home folder belongs to somebody else. They must not log in, because they would run that person's code. */
  readonly foreign: readonly User[];
  /** The users whose home folder does not exist yet. */
  readonly missing: readonly User[];
  readonly problems: readonly Problem[];
}

/**
 * @param hasShared whether /cluster is ready
 * @throws ServiceError if the home folders do not respond
 */
export async function matchHomes(host: Host, users: readonly User[], hasShared: boolean): Promise<Homes> {
  const accounts = await entriesOf(
    host,
    'passwd',
    users.map(({ name }) => name),
  );
  // An account that this machine had before may have another home.
  const managed = users.filter(user =>
    accounts.some(([name, , , , , home]) => name === user.name && home === user.home),
  );
  const visible = managed.filter(({ home }) => hasShared || !isShared(home));
  const entries = await entriesAt(
    host,
    visible.map(({ home }) => home),
  );
  const homes = { foreign: [] as User[], missing: [] as User[], problems: [] as Problem[] };
  for (const user of managed) {
    const entry = entries.get(user.home);
    if (entry) {
      if (belongsTo(entry, user.uid)) continue;
      homes.foreign.push(user);
      homes.problems.push(newProblem('foreign-home', { path: user.home, uid: entry.uid }));
    } else if (isShared(user.home)) homes.missing.push(user);
    else {
      const problem = await createHome(host, user);
      if (problem === undefined) continue;
      homes.missing.push(user);
      homes.problems.push(problem);
    }
  }
  return homes;
}

/** Creates a home folder and populates it from /etc/skel. Resolves with the problem, or with undefined. */
async function createHome(host: Host, { name, home }: User): Promise<Problem | undefined> {
  const { exitCode, stderr } = await host.run('mkhomedir_helper', [name, umask], {
    timeoutMs: accountTimeoutMs,
  });
  return exitCode === 0
    ? undefined
    : newProblem('home-not-created', { path: home, why: stderr.trim() || `exit code ${exitCode}` });
}
