// Tests whether this machine can reach its tailnet, other members and the control server. tailscaled keeps reporting Running for minutes
// after the network connection is lost, so these checks open real connections.
import type { Host } from '../../host/host.ts';
import { type LocalApi, LocalApiError } from '../../integrations/tailscale/local-api.ts';
import { membersIn, nameOf } from '../../integrations/tailscale/schemas.ts';
import { stageOf } from '../../integrations/tailscale/stage.ts';
import { reachPeersMax, reachTimeoutMs } from '../limits.ts';
import { ownAddresses } from './wait.ts';

export interface Reach {
  /** Why this machine is not connected to its tailnet. Empty when connected. */
  readonly problem: string;
  /** Names of the members that accepted a connection. */
  readonly peers: readonly string[];
  /** Whether the control server accepted a connection. */
  readonly hasControl: boolean;
}

export interface ReachOptions {
  readonly api: LocalApi;
  readonly host: Host;
  /** Tag that identifies the members. */
  readonly tag: string;
  /** Port on which the members listen. */
  readonly port: number;
}

export async function checkReach({ api, host, tag, port }: ReachOptions): Promise<Reach> {
  try {
    const status = await api.status();
    const stage = stageOf(status, ownAddresses());
    if (stage.name !== 'ready') return { problem: stage.text, peers: [], hasControl: false };
    const others = membersIn(status, tag)
      .filter(({ Expired }) => !Expired)
      .sort((a, b) => Number(b.Online) - Number(a.Online))
      .slice(0, reachPeersMax);
    const answers = await Promise.all(
      others.map(
        ({ TailscaleIPs: [address] }) => address !== undefined && host.accepts(address, port, reachTimeoutMs),
      ),
    );
    const { ControlURL } = await api.prefs();
    return {
      problem: '',
      peers: others.filter((_, index) => answers[index]).map(nameOf),
      hasControl: URL.canParse(ControlURL) && (await acceptsConnection(host, new URL(ControlURL))),
    };
  } catch (error) {
    if (error instanceof LocalApiError) return { problem: error.stage.text, peers: [], hasControl: false };
    throw error;
  }
}

function acceptsConnection(host: Host, { hostname, port, protocol }: URL): Promise<boolean> {
  const usual = protocol === 'http:' ? 80 : 443;
  return host.accepts(hostname.replace(/^\[|\]$/g, ''), port === '' ? usual : Number(port), reachTimeoutMs);
}

/**
 * Describes what has stopped working since the earlier check, `before`. Returns an empty string if everything still works. A tailnet
 * failure is always reported, even if it was already present in `before`.
 */
export function lostSince(before: Reach, now: Reach): string {
  if (now.problem !== '') return now.problem;
  if (before.peers.length > 0 && now.peers.length === 0)
    return `lost the connection to ${before.peers.slice(0, 3).join(', ')}`;
  // Check the control server only if no member was reachable before. It is a less reliable test, because the server may be down even though
  // the network works.
  if (before.peers.length === 0 && before.hasControl && !now.hasControl)
    return "the tailnet's control server is not accepting connections";
  return '';
}
