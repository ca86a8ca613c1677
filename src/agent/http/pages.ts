// Connects the web page and the metrics to the agent and the tailnet.
import { isLoopbackAddress } from '../address.ts';
import { localAdmin } from '../admin/local-admin.ts';
import type { GrpcPeerTransport } from '../peers/transport.ts';
import { anonymousUserOn, type Caller } from '../request/caller.ts';
import type { AdminContext } from '../request/handler.ts';
import type { TailnetWatcher } from '../tailnet/tailnet-watcher.ts';
import { browserCaller, tailnetCallerAt } from './callers.ts';
import { clusterMetrics } from './cluster-metrics.ts';
import type { Routes } from './listener.ts';
import { agentMetrics } from './metrics.ts';
import { OverviewFeed } from './overview.ts';
import { RemoteAccess } from './remote-access.ts';
import { routesOf } from './site.ts';

/**
 * Returns the routes for the local HTTP server. Also serves the pages to people at their own computers until `close` is called.
 * @param tailnet undefined if the agent does not use a tailnet
 */
export function openPages(
  context: AdminContext,
  transport: GrpcPeerTransport,
  tailnet: TailnetWatcher | undefined,
): { readonly routes: Routes; close(): void } {
  const { agent, copies } = context;
  const admin = localAdmin(context);
  const feed = new OverviewFeed(admin);
  const metrics = async () => [
    ...(await clusterMetrics(agent, admin)),
    ...agentMetrics({ agent, transport, copies }),
  ];
  const routes = (callerAt: (ip: string) => Promise<Caller>) =>
    routesOf({
      admin: context,
      feed,
      metrics,
      callerOf: request => browserCaller(context, request, callerAt),
    });
  const overTailnet = (ip: string) => tailnetCallerAt(context, tailnet, ip);
  const remote = new RemoteAccess({ admin: context, tailnet, routes: routes(overTailnet) });
  const anonymous = anonymousUserOn(agent.options.name);
  const onLocalPort = async (ip: string) => (tailnet && !isLoopbackAddress(ip) ? overTailnet(ip) : anonymous);
  return { routes: routes(onLocalPort), close: () => remote.close() };
}
