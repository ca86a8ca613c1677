// Gives root the folders that SLURM's daemons share. Debian's packages give them to the account slurm, which could then replace the files
// of slurmd and of the database with links, and so make root write anywhere.
import type { Host } from '../../../host/host.ts';
import { commandTimeoutMs } from '../../../host/limits.ts';
import { outputOf } from '../commands.ts';
import { folders } from '../names.ts';
import { type Daemon, pidOf } from './daemons.ts';

/** Also deletes the links and pipes that another account has left in these folders. @throws ServiceError */
export async function protectFolders(host: Host): Promise<void> {
  const shared = [folders.stateParent, folders.log];
  for (const folder of shared) await host.ensureFolder(folder, { mode: 0o755, owner: 'root' });
  const planted = ['-mindepth', '1', '-maxdepth', '1', '-type', 'l,p', '!', '-user', 'root'];
  const search = ['find', '-H', ...shared, ...planted, '-print0'] as const;
  const found = await outputOf(host, "checking SLURM's folders", search, commandTimeoutMs);
  for (const path of found.split('\0').slice(0, -1)) await host.removeFile(path);
}

/** Creates the log file of a daemon that cannot create files in the log folder. Resolves with true if the file was missing. */
export async function ensureLog(host: Host, { log }: Daemon, owner: string): Promise<boolean> {
  if ((await host.listFolder(folders.log)).some(name => `${folders.log}/${name}` === log)) return false;
  await host.writeFile(log, '', { mode: 0o600, owner });
  return true;
}

/** Gives a running SLURM daemon a new log file after logrotate has renamed the old one (slurmctld(8), SIGNALS). */
export async function reopenRotatedLog(host: Host, daemon: Daemon): Promise<void> {
  const pid = await pidOf(host, daemon);
  if (pid !== undefined && (await ensureLog(host, daemon, 'slurm'))) await host.signal(pid, 'SIGUSR2');
}
