// Cleans up a node that was removed from the cluster: stops SLURM's daemons, and replaces the munge key and the configuration with those that
// the machine had before.
import { textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { restoreOriginal } from '../../host/originals.ts';
import { waitUntil } from '../../host/wait-until.ts';
import { endAccounting } from './accounting/accounting.ts';
import { forgetContent } from './accounting/database.ts';
import { drainMark } from './commands.ts';
import { keepApptainerConf } from './config/apptainer-conf.ts';
import { isOurs } from './config/generated-files.ts';
import { keepAdoption } from './config/job-files.ts';
import { removeLocalCommands } from './config/local-commands.ts';
import { removeOperatorConf } from './config/node-conf.ts';
import { munged, runningName, slurmctld, slurmd, stopDaemon } from './daemons/daemons.ts';
import { accountingUnits, unmaskUnits } from './daemons/packaged-units.ts';
import { slurmQueryTimeoutMs, stepsEndPollMs, stepsEndTimeoutMs } from './limits.ts';
import { files, folders } from './names.ts';

/**
 * Stops SLURM and deletes its files, if ClusterOS configured SLURM. Resolves with a message that lists the job steps still running, or with
 * undefined if there are none.
 */
export async function withdrawSlurm(host: Host): Promise<string | undefined> {
  const isGenerated = async (path: string) => isOurs(await textOrEmpty(host, path));
  if (!(await isGenerated(files.slurmConf))) return undefined;
  const left = await endSteps(host);
  await stopDaemon(host, slurmd);
  await stopDaemon(host, slurmctld);
  await endAccounting(host);
  await stopDaemon(host, munged);
  const hadAccounting = await isGenerated(files.accountingConf);
  await forgetContent(host);
  await host.removeFile(files.mungeKey);
  await keepAdoption(host, false);
  await keepApptainerConf(host, false);
  await removeLocalCommands(host);
  const others = Object.values(files).filter(
    path => path.startsWith(folders.conf) && path !== files.slurmConf,
  );
  // Delete slurm.conf last, because an interrupted clean-up is only retried while the file exists.
  for (const path of [...others, files.slurmConf]) if (await isGenerated(path)) await host.removeFile(path);
  await removeOperatorConf(host);
  for (const path of [files.mungeKey, files.accountingConf, files.slurmConf])
    await restoreOriginal(host, path);
  await unmaskUnits(host);
  if (hadAccounting) await unmaskUnits(host, accountingUnits);
  return left.length === 0 ? undefined : `some job steps are still running: ${left.join(', ')}`;
}

/**
 * Marks the node as down while slurmd is still running, so that slurmctld terminates the node's job steps and requeues the jobs. Resolves
 * with the steps that are still running after the timeout.
 */
async function endSteps(host: Host): Promise<readonly string[]> {
  const name = await runningName(host);
  if (name === undefined) return [];
  // Each job step has a socket named after its node, job ID and step ID, such as node1_17.0. After a crash, the folder can still contain
  // sockets with an earlier node name.
  const isStep = (file: string) => file.startsWith(`${name}_`) && /_\d+\.\S+$/.test(file);
  const steps = async () => (await host.listFolder(folders.spool)).filter(isStep);
  if ((await steps()).length === 0) return [];
  // Ignore errors: the controller may have already deleted the node.
  const down = ['update', `nodename=${name}`, 'state=down', `reason=${drainMark}removed`];
  await host.run('scontrol', down, { timeoutMs: slurmQueryTimeoutMs });
  const times = { timeoutMs: stepsEndTimeoutMs, pollMs: stepsEndPollMs };
  if (await waitUntil(host, times, async () => (await steps()).length === 0)) return [];
  // The members' firewalls no longer admit this machine, so a step that has ended would try for ever to report its end.
  const left = await steps();
  const options = { timeoutMs: slurmQueryTimeoutMs };
  const { exitCode, stdout } = await host.run('pgrep', ['--uid', '0', '--exact', 'slurmstepd'], options);
  if (exitCode !== 0 && exitCode !== 1) return left;
  let isBusy = false;
  for (const stepd of stdout.match(/\d+/g) ?? []) {
    const children = await host.run('pgrep', ['--parent', stepd, '--list-full'], options);
    // The step that holds a job's namespace has only this program.
    const [, holder] = /^(\d+) sleep 100000000\n$/.exec(children.stdout) ?? [];
    if (children.exitCode !== 1 && holder === undefined) isBusy = true;
    else for (const pid of holder ? [stepd, holder] : [stepd]) await host.signal(Number(pid), 'SIGKILL');
  }
  return isBusy ? left : [];
}
