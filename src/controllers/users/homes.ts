// Checks the users' home folders, and creates those that are not in the replicated storage (controllers/homes/entries.ts creates the others).

import type { Host } from '../../host/host.ts';
import { belongsTo, entriesAt } from '../../host/owners.ts';
import { runAsUser } from '../../host/systemd.ts';
import { foreignHomeText, homeFolder } from '../../model/home.ts';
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
  readonly problems: readonly string[];
}

/**
 * @param storage the `storage` setting of the `home` service
 * @throws ServiceError if the home folders do not respond
 */
export async function matchHomes(host: Host, users: readonly User[], storage: string): Promise<Homes> {
  const entries = await entriesAt(
    host,
    users.map(({ home }) => home),
  );
  const homes = { foreign: [] as User[], missing: [] as User[], problems: [] as string[] };
  for (const user of users) {
    const entry = entries.get(user.home);
    if (entry) {
      if (belongsTo(entry, user.uid)) continue;
      homes.foreign.push(user);
      homes.problems.push(foreignHomeText(user.home, entry.uid));
    } else if (storage === 'replicated' && user.home.startsWith(`${homeFolder}/`)) homes.missing.push(user);
    else {
      const problem = await createHome(host, user, storage.includes(':'));
      if (problem === '') continue;
      homes.missing.push(user);
      homes.problems.push(problem);
    }
  }
  return homes;
}

/** Creates a home folder and populates it from /etc/skel. Resolves with the problem, or with an empty string. */
async function createHome(host: Host, { name, uid, home }: User, isNfs: boolean): Promise<string> {
  const options = { timeoutMs: accountTimeoutMs };
  const { exitCode, stderr } = await host.run('mkhomedir_helper', [name, umask], options);
  if (exitCode === 0) return '';
  // An NFS server that does not trust root may still let the user create the folder. The `home` service warns about such an export.
  const asUser = [`--reuid=${uid}`, `--regid=${uid}`, '--init-groups', 'mkhomedir_helper', name, umask];
  if (isNfs && (await runAsUser(host, asUser, options)).exitCode === 0) return '';
  const fix = isNfs ? ': the NFS server must export its folder with no_root_squash' : '';
  return `cannot create ${home} (${stderr.trim() || `exit code ${exitCode}`})${fix}`;
}
