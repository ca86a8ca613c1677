// Ends all jobs of this machine as a power cut would. The next slurmd then has them requeued, as after a reboot.
import type { Host } from '../../../host/host.ts';
import { pgrep } from '../../../host/pgrep.ts';
import { systemctl } from '../../../host/systemd.ts';
import { killDaemon, pidOf, slurmd } from '../daemons/daemons.ts';
import { files, folders } from '../names.ts';

/** Jobs are in SLURM's scope if slurmd confines them, and otherwise in the unit of the slurmd that has started them. */
const unitsOfJobs = async (host: Host) =>
  (await host.listFolder(folders.scopes)).filter(name =>
    /slurmstepd\.scope$|^clusteros-slurmd-\d+\.service$/.test(name),
  );

/** The control groups that have the programs of jobs. */
export const groupsOfAllJobs = async (host: Host): Promise<readonly string[]> =>
  (await unitsOfJobs(host)).map(unit => `${folders.scopes}/${unit}`);

/** Stops slurmd too. Does not wait for the jobs' programs. @throws ServiceError */
export async function killJobs(host: Host): Promise<void> {
  await host.removeFile(files.workerBooted);
  const pid = await pidOf(host, slurmd);
  if (pid !== undefined) await killDaemon(host, slurmd, pid);
  // A slurmstepd that outlived its programs would report the job as failed.
  for (const each of await pgrep(host, '--uid', '0', '--exact', 'slurmstepd'))
    await host.signal(each, 'SIGKILL');
  // Unlike a name, a pattern may match nothing.
  await systemctl(host, 'kill', '--signal=KILL', '*slurmstepd.scope', 'clusteros-slurmd-*.service');
}
