// Creates missing home folders and populates them from /etc/skel. Only child processes access the folders, because an unresponsive file
// server would block an agent thread forever.
import type { Host } from '../host.ts';
import { accountTimeoutMs } from './limits.ts';
import type { User } from './settings.ts';

/**
 * Only the owner can list a new home folder. The owner's group can traverse it, because SLURM uses that group's permissions to read
 * containers in shared home folders.
 */
const umask = '0067';

/**
 * Resolves with an error message for each home folder that could not be created.
 * @param storage the `storage` setting of the `home` service
 */
export async function createHomes(
  host: Host,
  users: readonly User[],
  storage: string,
): Promise<readonly string[]> {
  if (users.length === 0) return [];
  const run = (program: string, ...args: readonly string[]) =>
    host.run(program, args, { timeoutMs: accountTimeoutMs });
  const found = await run('stat', '--format=%u %n', '--dereference', ...users.map(({ home }) => home));
  if (found.exitCode < 0) return [`cannot read the home folders: ${found.stderr}`];
  const owners = new Map(
    found.stdout.split('\n').map(line => [line.replace(/^\d+ /, ''), Number.parseInt(line, 10)]),
  );
  const problems: string[] = [];
  for (const { name, uid, home } of users) {
    const owner = owners.get(home);
    if (owner !== undefined && owner !== uid)
      problems.push(
        `${home} belongs to UID ${owner}: change its owner, or remove user ${name} and add the user again with "--uid ${owner}"`,
      );
    if (owner !== undefined) continue;
    const create = [name, umask];
    const asUser = [`--reuid=${uid}`, `--regid=${uid}`, '--init-groups', 'mkhomedir_helper', ...create];
    // On replicated storage, only the user can create the folder. On an NFS server that trusts root, only root can create it.
    let outcome = storage === 'none' ? undefined : await run('setpriv', ...asUser);
    if (outcome?.exitCode !== 0 && storage !== 'replicated')
      outcome = await run('mkhomedir_helper', ...create);
    if (outcome?.exitCode === 0) continue;
    const fix = storage.includes(':') ? ': the NFS server must export its folder with no_root_squash' : '';
    const why = outcome?.stderr.trim() || `exit code ${outcome?.exitCode}`;
    problems.push(`cannot create ${home} (${why})${fix}`);
  }
  return problems;
}
