// Keeps slurmd and k3s from starting while the fence controller ends this machine's runs.
import type { Host } from '../host/host.ts';
import { runningAmong } from '../host/systemd.ts';
import { fenceOf } from '../model/fence.ts';
import type { ClusterView } from '../model/view.ts';

/** Is active from before a laptop sleeps until it is awake again. */
export const sleepUnit = 'clusteros-sleep.service';

/** Says why this machine must not start a scheduler's daemon now; undefined if it may. */
export async function workBan(host: Host, view: ClusterView): Promise<string | undefined> {
  if (fenceOf(view, view.self.id)) return 'this machine is fenced until its former jobs and pods have ended';
  return (await runningAmong(host, [sleepUnit])).length > 0 ? 'this machine is going to sleep' : undefined;
}
