// Pings an outside service while the cluster has a leader. That service raises the alarm when no machine is left to send one.
import type { Host } from '../../host/host.ts';
import { hasHeartbeat, heartbeatSecret, service } from '../../model/notify.ts';
import { newProblem, type Problem } from '../../model/problems/catalogue.ts';
import { messageOf } from '../../model/service-error.ts';
import { type ClusterView, secretText } from '../../model/view.ts';
import type { RoleGroup } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { readyReport } from '../../reconcile/reconciler.ts';
import { ping } from './webhook.ts';

/** The shortest period of healthchecks.io, and the default of Uptime Kuma, is a minute. Half of it leaves time for an election. */
const intervalMs = 30_000;

/** @throws Error */
export async function sendHeartbeat(host: Host, view: ClusterView): Promise<void> {
  const address = secretText(view, heartbeatSecret);
  if (address === '') throw new Error('the heartbeat has no address');
  await ping(host, address);
}

export function heartbeatGroup({ leader }: Pick<Context, 'leader'>): RoleGroup {
  let last:
    | { readonly atMs: number; readonly secretId: string; readonly problem: Problem | undefined }
    | undefined;
  return {
    name: 'heartbeat',
    isBackground: true,
    async pass(host, view) {
      // A leader that no majority confirms cannot run the cluster.
      if (!hasHeartbeat(view) || !view.isCurrent || (await leader()) !== view.self.id) return [];
      const secretId = view.secretId(heartbeatSecret);
      if (last?.secretId !== secretId || view.nowMs - last.atMs >= intervalMs) {
        const problem = await sendHeartbeat(host, view).then(
          () => undefined,
          error => newProblem('heartbeat-failed', { cause: messageOf(error) }),
        );
        last = { atMs: view.nowMs, secretId, problem };
      }
      return last.problem ? [{ ...readyReport(service, 'heartbeat'), problems: [last.problem] }] : [];
    },
  };
}
