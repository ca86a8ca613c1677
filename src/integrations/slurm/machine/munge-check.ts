// Determines why slurmctld and a worker reject each other: either their munge keys or their clocks differ. SLURM reports "Zero Bytes were
// transmitted" in both cases. To tell them apart, the worker decodes a credential from the controller with unmunge, which reports the exact
// problem.

import type { Host } from '../../../host/host.ts';
import { commandTimeoutMs } from '../../../host/limits.ts';
import type { SerialQueue } from '../../../host/serial.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import type { ServiceReport } from '../../../model/report.ts';
import { faultOf } from '../../../model/report.ts';
import type { ClusterView } from '../../../model/view.ts';
import type { Counterparts } from '../../../reconcile/counterparts.ts';
import { munged, stopDaemon } from '../daemons/daemons.ts';
import { mungeCheckMs } from '../limits.ts';
import { controllerNode } from '../plan/candidates.ts';
import { every } from './interval.ts';

/** Returns a function that adds the cause to a worker's failure report if the munge keys or the clocks differ. */
export function mungeCheck(
  counterparts: Counterparts,
  mutex: SerialQueue,
): (host: Host, view: ClusterView, report: ServiceReport) => Promise<Partial<ServiceReport>> {
  let isDue = every(mungeCheckMs);
  let cause: Partial<ServiceReport> = {};
  /** Whether munged on this node has already been restarted for this problem. A restart rules out an old key as the cause. */
  let isRestarted = false;
  return async (host, view, report) => {
    const { state } = report;
    const mayBeMunge = faultOf(report) === 'munge-key-rejected' || faultOf(report) === 'credential-expired';
    if (state === 'ready') isRestarted = false;
    if (state !== 'failing' || !mayBeMunge) return {};
    const controller = controllerNode(view);
    if (!controller || controller.id === view.self.id) return {};
    if (!isDue(view.nowMs)) return cause;
    const credential = await counterparts.ask(controller, 'slurm.credential', null);
    cause = credential === undefined ? {} : await causeIn(host, credential, controller.name);
    // The key file on this machine is correct, but munged may still be running with an older key.
    if (faultOf(cause) === 'munge-key-differs' && !isRestarted) {
      isRestarted = true;
      isDue = every(mungeCheckMs);
      await mutex.run(() => stopDaemon(host, munged));
      return { problems: [newProblem('munge-key-stale', { controller: controller.name })] };
    }
    return cause;
  };
}

/** Decodes a `credential` that `controller` has just created, and reports any key or clock mismatch between the two machines. */
async function causeIn(host: Host, credential: string, controller: string): Promise<Partial<ServiceReport>> {
  const options = { timeoutMs: commandTimeoutMs, input: credential };
  const { stdout, stderr } = await host.run('unmunge', [], options);
  const output = `${stdout}${stderr}`;
  if (/Invalid credential/i.test(output))
    return { problems: [newProblem('munge-key-differs', { controller })] };
  if (!/(Rewound|Expired) credential/i.test(output)) return {};
  const secondsOf = (name: string) =>
    Number(new RegExp(`^${name}_TIME:.*\\((\\d+)\\)`, 'm').exec(output)?.[1]);
  // munge tolerates up to five minutes of clock skew. Round to minutes, so that the report rarely changes.
  const minutes = Math.round((secondsOf('DECODE') - secondsOf('ENCODE')) / 60);
  const difference = minutes > 0 ? `${minutes} min ahead of` : `${-minutes} min behind`;
  return { problems: [newProblem('clock-skew', { difference, controller })] };
}
