// Requeues a node's jobs as soon as the node has rebooted. SLURM itself never notices that a job has lost
// a node other than its first.

import { textOrEmpty } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { hasNoProcess } from '../../../host/pgrep.ts';
import { nodesFrom, scontrol, setDown, squeue } from '../commands.ts';
import { files, folders } from '../names.ts';

async function hasRunSinceBoot(host: Host): Promise<boolean> {
  return (await host.readFile(files.workerBooted)) !== undefined;
}

/** The gres.conf that slurmd has read; empty if unknown. */
export const gresAtStart = (host: Host) => textOrEmpty(host, files.workerBooted);

export function markRun(host: Host, gresConf: string): Promise<void> {
  return host.writeFile(files.workerBooted, gresConf, { mode: 0o600, isVolatile: true });
}

/**
 * Tells slurmctld about the jobs on the node `name` that no slurmd will report: all of them after a reboot, and otherwise those whose epilog
 * a dead slurmd had started. Call this before slurmd starts.
 * @throws ServiceError
 */
export async function giveUpJobs(host: Host, name: string): Promise<void> {
  const hasRebooted = !(await hasRunSinceBoot(host));
  // This file says whose prolog has run. A job that is requeued to this node would get none, and so no namespace.
  if (hasRebooted) await host.removeFile(`${folders.spool}/cred_state`);
  const show = ['--oneliner', 'show', 'node', name];
  const [node] = nodesFrom(await scontrol(host, show, /not found|Invalid node name/i));
  if (!node?.words.some(word => /^(allocated|mixed|completing)$/.test(word))) return;
  if (!hasRebooted && !(await hasOnlyEndedJobs(host, name))) return;
  await setDown(host, node, hasRebooted ? 'rebooted' : 'slurmd died');
}

/** A node that goes down loses its running jobs too. Beside those, slurmctld has to ask again, which it does within 160 s (re_kill_job). */
/** False also if that is unknown. */
export const hasNoJobSteps = (host: Host): Promise<boolean> =>
  hasNoProcess(host, '--uid', '0', '--exact', 'slurmstepd');

async function hasOnlyEndedJobs(host: Host, name: string): Promise<boolean> {
  if (!(await hasNoJobSteps(host))) return false;
  const states = (await squeue(host, '--nodelist', name, '--format', '%T')).split(/\s+/).filter(Boolean);
  return states.length > 0 && states.every(state => state === 'COMPLETING');
}
