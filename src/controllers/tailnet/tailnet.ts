// The tailnet controller: each member reports what threatens its place on the tailnet.
import type { Host } from '../../host/host.ts';
import { peersNamedMax } from '../../integrations/tailscale/limits.ts';
import { type LocalApi, LocalApiError, tailscaleLocalApi } from '../../integrations/tailscale/local-api.ts';
import type { Status } from '../../integrations/tailscale/schemas.ts';
import { expiryProblem, isRelayed, shieldsProblem } from '../../integrations/tailscale/warnings.ts';
import { isHere } from '../../model/drains.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import type { ServiceReport } from '../../model/report.ts';
import { isLaptop } from '../../model/tags.ts';
import { someOf } from '../../model/text.ts';
import { longWaitMs } from '../../model/time-scale.ts';
import type { ClusterView, ViewNode } from '../../model/view.ts';
import type { Controller, RoleGroup } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { readyReport } from '../../reconcile/reconciler.ts';

const service = 'tailnet';
/** Days before the expiry of the key. A month outlasts a holiday. */
const noticeDays = 30;

/** Tailscale relays every new connection at first. If a direct path exists, it finds it within seconds. */
const lastingMs = longWaitMs(55_000);

const mayBeRelayed = (node: ViewNode) => isLaptop(node) || node.tags.relay === 'ok';

export class TailnetChecks implements RoleGroup {
  readonly name = 'checks';
  readonly #api: LocalApi;
  /** By the ID of the member. */
  #relayedSinceMs = new Map<string, number>();

  constructor(api: LocalApi) {
    this.#api = api;
  }

  restMs = () => longWaitMs(30_000);

  async pass(_host: Host, view: ClusterView): Promise<readonly ServiceReport[]> {
    const own = view.nodes.find(({ id }) => id === view.self.id);
    if (!own?.facts.tailnetDevice) return [];
    const answers = await Promise.all([this.#api.status(), this.#api.prefs()]).catch(error => {
      // The agent's own watcher reports a tailscaled that does not answer.
      if (!(error instanceof LocalApiError)) throw error;
    });
    if (!answers) return [];
    const [status, prefs] = answers;
    const relayed = mayBeRelayed(own) ? [] : this.#relayed(status, view);
    const problems = [
      shieldsProblem(prefs),
      expiryProblem(status.Self, view.wallMs, noticeDays),
      relayed.length > 0
        ? newProblem('relay', { names: someOf(relayed, { shownMax: peersNamedMax }), member: own.name })
        : undefined,
    ].filter(each => each !== undefined);
    return problems.length === 0 ? [] : [{ ...readyReport(service, this.name), problems }];
  }

  /** The names of the members to which the traffic has been relayed for a while. */
  #relayed({ Peer }: Status, { nodes, nowMs }: ClusterView): readonly string[] {
    const ips = Peer.filter(isRelayed).flatMap(({ TailscaleIPs }) => TailscaleIPs);
    const now = nodes.filter(each => ips.includes(each.ip) && isHere(each) && !mayBeRelayed(each));
    const sinceMs = (id: string) => this.#relayedSinceMs.get(id) ?? nowMs;
    this.#relayedSinceMs = new Map(now.map(({ id }) => [id, sinceMs(id)]));
    return now.filter(({ id }) => nowMs - sinceMs(id) >= lastingMs).map(({ name }) => name);
  }
}

export const tailnetController = ({ tailscaled }: Pick<Context, 'tailscaled'>) =>
  ({ name: service, roleGroups: [new TailnetChecks(tailscaleLocalApi(tailscaled))] }) satisfies Controller;
