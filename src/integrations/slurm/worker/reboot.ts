// Requeues a node's jobs as soon as the node has rebooted. SLURM would keep them until SlurmdTimeout, and it never notices that a job has
// lost a node other than its first.

import { textOrEmpty } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { drainMark, isDrained, isOurDrain, nodesFrom, scontrol } from '../commands.ts';
import { files } from '../names.ts';

export async function hasRunSinceBoot(host: Host): Promise<boolean> {
  return (await host.readFile(files.workerBooted)) !== undefined;
}

/** The gres.conf that slurmd has read; empty if unknown. */
export const gresAtStart = (host: Host) => textOrEmpty(host, files.workerBooted);

export function markRun(host: Host, gresConf: string): Promise<void> {
  return host.writeFile(files.workerBooted, gresConf, { mode: 0o600, isVolatile: true });
}

/** Tells slurmctld that the jobs on the node `name` are gone. Call this before slurmd starts. @throws ServiceError */
export async function giveUpJobs(host: Host, name: string): Promise<void> {
  const show = ['--oneliner', 'show', 'node', name];
  const [node] = nodesFrom(await scontrol(host, show, /not found|Invalid node name/i));
  if (!node?.words.some(word => word === 'allocated' || word === 'mixed')) return;
  // Keep the reason of an operator's drain. The node leaves the down state when slurmd registers (ReturnToService).
  const reason = isDrained(node) && !isOurDrain(node) ? node.reason : `${drainMark}rebooted`;
  await scontrol(host, ['update', `nodename=${name}`, 'state=down', `reason=${reason}`]);
}
