// `node-agent status`: asks the running agent for its status over the admin socket.
import { AdminError, openAdminClient } from '../../api/admin-client.ts';
import type { ClusterStatus__Output } from '../../api/gen/clusteros/v1/ClusterStatus.ts';
import { readTimeoutMs } from '../limits.ts';

/**
 * Returns the status of the running agent, or undefined if no agent is listening on `socket`. Rejects if access to the socket is denied.
 */
export async function status(socket: string): Promise<ClusterStatus__Output | undefined> {
  const client = openAdminClient(`unix:${socket}`, readTimeoutMs);
  try {
    return await client.getStatus();
  } catch (error) {
    if (error instanceof AdminError && error.reason === 'no-agent') return undefined;
    throw error;
  } finally {
    client.close();
  }
}

export function statusText(reply: ClusterStatus__Output): string {
  const { name, id, clusterId, clusterName, role, leader, term, uptimeMs, waitingFor } = reply;
  const running = `${name} (${id}) has been running for ${Math.round(uptimeMs / 1000)} s`;
  return clusterId === ''
    ? `${running} but has not joined a cluster yet: ${waitingFor}`
    : `${running}: ${role} in cluster ${clusterName}, term ${term}, leader ${leader || 'unknown'}`;
}
