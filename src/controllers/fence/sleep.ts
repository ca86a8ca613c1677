// A laptop gives up its jobs before it sleeps. Its clocks stand still meanwhile, so no hold would have begun when it wakes.
import { confMark } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { succeeds } from '../../host/run-checked.ts';
import { keepUnits } from '../../host/systemd.ts';
import { agentProgram } from '../../host/tasks.ts';
import { waitUntil } from '../../host/wait-until.ts';
import { hasNfsPods } from '../../integrations/k3s/node/pods.ts';
import { writableMounts } from '../../integrations/nfs/mounts.ts';
import { runningName } from '../../integrations/slurm/daemons/daemons.ts';
import { giveUpJobs, hasNoJobSteps } from '../../integrations/slurm/worker/reboot.ts';
import { isLaptop } from '../../model/tags.ts';
import type { ClusterView } from '../../model/view.ts';
import { sleepUnit } from '../../reconcile/work-ban.ts';
import { dropCache, endRuns, haveRunsEnded } from './end-runs.ts';

/** With a network, the killed programs have written their files by then. The owner's own requests need not fail in that case. */
const flush = { timeoutMs: 5000, pollMs: 100 };

/** The unit stays active until the laptop is awake again (systemd.special(7), sleep.target). It sleeps even if the command fails. */
const unitTexts = {
  [`/run/systemd/system/${sleepUnit}`]: `${confMark}
[Unit]
Description=Give up the cluster's jobs before sleep
Before=sleep.target
StopWhenUnneeded=yes

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=-${agentProgram.join(' ')} before-sleep
TimeoutStartSec=60
`,
  '/run/systemd/system/sleep.target.d/clusteros.conf': `${confMark}\n[Unit]\nWants=${sleepUnit}\n`,
};

/** @throws ServiceError */
export async function keepSleepUnit(host: Host, { nodes, self }: ClusterView): Promise<void> {
  const maySleep = nodes.some(each => each.id === self.id && isLaptop(each));
  await (maySleep ? keepUnits(host, unitTexts) : removeSleepUnit(host));
}

/** @throws ServiceError */
export async function removeSleepUnit(host: Host): Promise<void> {
  await keepUnits(host, Object.fromEntries(Object.keys(unitTexts).map(path => [path, undefined])));
}

/** If SLURM cannot be told any more, it learns of it when the laptop returns, or after `keepJobsMinutes`. @throws ServiceError */
export async function beforeSleep(host: Host): Promise<void> {
  if ((await hasNoJobSteps(host)) && !(await hasNfsPods(host))) return;
  const name = await runningName(host);
  await endRuns(host);
  const haveEnded = await waitUntil(host, flush, () => haveRunsEnded(host));
  // A program does not wait for a file that its server has delegated to this machine.
  const hasFlushed = haveEnded && (await succeeds(host, 'sync', [], flush));
  if (!hasFlushed) await dropCache(host, await writableMounts(host));
  if (name !== undefined) await giveUpJobs(host, name);
}
