// Runs the reconciler for one role group on this machine. A pass runs periodically and after each change. Passes never overlap.
import type { ClusterView, ServiceReport } from '../../integrations/cluster-view.ts';
import type { RoleGroup } from '../../integrations/integration.ts';
import type { k3sIntegration } from '../../integrations/k3s/k3s.ts';
import { SerialQueue } from '../../integrations/serial.ts';
import type { slurmIntegration } from '../../integrations/slurm/slurm.ts';
import { reconcileIntervalMs, reconcileSoonMs } from '../limits.ts';
import type { AgentContext } from '../runtime/context.ts';

export interface Executor {
  /** Starts a pass now, or right after the current one. */
  poke(): void;
  /** Prevents further passes. Daemons keep running. Resolves when the current pass has ended. */
  close(): Promise<void>;
}

/**
 * @param group one of the `roleGroups` of an integration. To find the code behind `group.pass`, start at {@link slurmIntegration} or
 * {@link k3sIntegration}
 * @param onReports receives all of the group's reports after each change
 */
export function executorOf(
  group: RoleGroup,
  { environment, onFatal }: AgentContext,
  view: () => ClusterView,
  onReports: (reports: readonly ServiceReport[]) => void,
): Executor {
  const queue = new SerialQueue();
  let reports: readonly ServiceReport[] = [];
  let isDue = false;
  let isClosed = false;
  let cancelTimer = () => {};

  const publish = (next: readonly ServiceReport[]) => {
    const sorted = next.toSorted((a, b) => (a.role < b.role ? -1 : 1));
    if (JSON.stringify(sorted) === JSON.stringify(reports) || isClosed) return;
    reports = sorted;
    onReports(sorted);
  };

  const pass = async () => {
    isDue = false;
    cancelTimer();
    if (isClosed) return;
    const onProgress = (report: ServiceReport) =>
      publish([...reports.filter(({ role }) => role !== report.role), report]);
    publish(await group.pass(environment.host, view(), onProgress));
    if (isClosed) return;
    const isSettled =
      !group.isRestless?.() &&
      reports.every(({ state }) => ['ready', 'drained', 'released', 'absent'].includes(state));
    cancelTimer = environment.setTimer(isSettled ? reconcileIntervalMs : reconcileSoonMs, poke);
  };

  const poke = () => {
    if (isDue || isClosed) return;
    isDue = true;
    queue.run(pass).catch(onFatal);
  };

  return {
    poke,
    close() {
      isClosed = true;
      cancelTimer();
      return queue.run(async () => {});
    },
  };
}
