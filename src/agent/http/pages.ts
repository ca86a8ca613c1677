// Connects the web page and the metrics to the agent and the tailnet.
import type { IncomingMessage } from 'node:http';
import { isLoopbackAddress } from '../address.ts';
import { localAdmin } from '../admin/local-admin.ts';
import type { GrpcPeerTransport } from '../peers/transport.ts';
import { anonymousUserOn } from '../request/caller.ts';
import type { AdminContext } from '../request/handler.ts';
import type { TailnetWatcher } from '../tailnet/tailnet-watcher.ts';
import { clusterMetrics } from './cluster-metrics.ts';
import type { Routes } from './listener.ts';
import { agentMetrics } from './metrics.ts';
import { OverviewFeed } from './overview.ts';
import { RemoteAccess } from './remote-access.ts';
import { routesOf, type Site } from './site.ts';

/**
 * Returns the routes for the local HTTP server. Also serves the pages to authorised tailnet users until `close` is called.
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
  const routes = (callerOf: Site['callerOf']) => routesOf({ admin: context, feed, metrics, callerOf });
  const remote = tailnet && new RemoteAccess({ admin: context, tailnet, routes });
  const anonymous = anonymousUserOn(agent.options.name);
  const callerOf = async ({ socket: { remoteAddress: ip = '' } }: IncomingMessage) =>
    remote && !isLoopbackAddress(ip) ? remote.callerAt(ip) : anonymous;
  return { routes: routes(callerOf), close: () => remote?.close() };
}
