// The tailnet controller: each member reports what threatens its place on the tailnet.
import type { Host } from '../../host/host.ts';
import { type LocalApi, LocalApiError, tailscaleLocalApi } from '../../integrations/tailscale/local-api.ts';
import type { Status } from '../../integrations/tailscale/schemas.ts';
import { expiryOf, isRelayed, relayProblem, shieldsProblem } from '../../integrations/tailscale/warnings.ts';
import { isHere } from '../../model/drains.ts';
import type { ServiceReport } from '../../model/report.ts';
import { oneLine } from '../../model/service-error.ts';
import { isLaptop } from '../../model/tags.ts';
import type { ClusterView, ViewNode } from '../../model/view.ts';
import type { Controller, RoleGroup } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { readyReport } from '../../reconcile/reconciler.ts';

const service = 'tailnet';
/** Days before the expiry of the key. A month outlasts a holiday. */
const noticeDays = 30;
const urgentDays = 7;
/** Tailscale relays every new connection at first. If a direct path exists, it finds it within seconds. */
const lastingMs = 55_000;

const mayBeRelayed = (node: ViewNode) => isLaptop(node) || node.tags.relay === 'ok';

export class TailnetChecks implements RoleGroup {
  readonly name = 'checks';
  readonly #api: LocalApi;
  /** By the ID of the member. */
  #relayedSinceMs = new Map<string, number>();

  constructor(api: LocalApi) {
    this.#api = api;
  }

  restMs = () => 30_000;

  async pass(_host: Host, view: ClusterView): Promise<readonly ServiceReport[]> {
    const own = view.nodes.find(({ id }) => id === view.self.id);
    if (!own?.facts.tailnetDevice) return [];
    const answers = await Promise.all([this.#api.status(), this.#api.prefs()]).catch(error => {
      // The agent's own watcher reports a tailscaled that does not answer.
      if (!(error instanceof LocalApiError)) throw error;
    });
    if (!answers) return [];
    const [status, prefs] = answers;
    const expiry = expiryOf(status.Self, view.wallMs);
    const within = (days: number) => (expiry && expiry.leftDays <= days ? expiry : undefined);
    const relayed = mayBeRelayed(own) ? [] : this.#relayed(status, view);
    const { why, fix } = relayProblem(relayed);
    const accept = `or accept it with "clusterctl member tag ${own.name} relay=ok"`;
    const worstFirst = {
      shields: shieldsProblem(prefs),
      'key-urgent': within(urgentDays),
      key: within(noticeDays),
      relay: relayed.length > 0 ? { why, fix: `${fix}, ${accept}` } : undefined,
    };
    for (const [role, problem] of Object.entries(worstFirst))
      if (problem)
        return [
          { ...readyReport(service, role), reason: role, detail: oneLine(`${problem.why}: ${problem.fix}`) },
        ];
    return [];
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
