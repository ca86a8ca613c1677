// Detects that flannel has lost its interface. Some k3s versions lose the interface permanently when tailscaled restarts (k3s#12436). Only
// restarting k3s recreates the interface.

import type { Host } from '../../../host/host.ts';
import { settingsIn } from '../../../model/k3s.ts';
import type { ClusterView } from '../../../model/view.ts';
import { flannelStaggerMs, startDeadlineMs } from '../limits.ts';
import { roles } from '../names.ts';
import { losesFlannel, versionOf } from '../versions.ts';
import { holdersOf, isHere, isReadyServer, nodeOf } from '../view.ts';
import type { Restarts } from './restarts.ts';

export class FlannelWatch {
  /**
   * When the interface was first found to be missing. Set to infinity once k3s has been restarted to restore the interface, because a
   * second restart would not help.
   */
  #lostAtMs: number | undefined;
  /** Start time (`Restarts.startedAtMs`) of the last k3s run in which the interface existed. */
  #seenAfterMs: number | undefined;

  /** True when k3s should restart now. Returns true at most once each time the interface is lost. Servers restart one at a time. */
  async isDue(host: Host, view: ClusterView, { startedAtMs }: Restarts, isReady: boolean): Promise<boolean> {
    const own = nodeOf(view, view.self.id);
    const mayLose = settingsIn(view).flannelBackend === 'vxlan' && own && losesFlannel(versionOf(own));
    if (!mayLose || (await host.listFolder('/sys/class/net')).includes('flannel.1')) {
      this.#lostAtMs = undefined;
      this.#seenAfterMs = startedAtMs;
      return false;
    }
    if (!isReady) {
      // Restart the timer, because a node that is not ready yet might still create the interface.
      if (Number.isFinite(this.#lostAtMs)) this.#lostAtMs = undefined;
      return false;
    }
    this.#lostAtMs ??= view.nowMs;
    const lostMs = view.nowMs - this.#lostAtMs;
    // On a slow machine, k3s can take minutes after startup to create the interface.
    const isDue =
      lostMs >= (this.#seenAfterMs === startedAtMs ? 0 : startDeadlineMs) && isOwnTurn(view, lostMs);
    if (isDue) this.#lostAtMs = Number.POSITIVE_INFINITY;
    return isDue;
  }
}

/** Servers take turns in ID order, and wait until all other reachable servers are ready. */
function isOwnTurn(view: ClusterView, lostMs: number): boolean {
  const servers = holdersOf(view, roles.server);
  const others = servers.filter(({ node }) => node !== view.self.id);
  if (others.length === servers.length) return true;
  const before = others.filter(({ node }) => node < view.self.id);
  return (
    lostMs >= before.length * flannelStaggerMs &&
    others.every(each => !isHere(each.member) || isReadyServer(each))
  );
}
