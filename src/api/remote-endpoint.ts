// Finds a member that accepts clusterctl connections over the tailnet. Addresses outside the tailnet are rejected, because clusterctl
// relies on Tailscale for encryption.
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { connect } from 'node:net';
import { memberConnectMs, remotePort } from './limits.ts';
import { isTailnetAddress } from './tailnet-range.ts';

const unknownName = 'your tailnet has no machine with this name';
const reasons: Readonly<Record<string, string>> = {
  ENOTFOUND: unknownName,
  EAI_AGAIN: unknownName,
  ABORT_ERR: 'no response',
  ECONNREFUSED:
    'not accepting connections from other computers: run "clusterctl user access grant" on a machine of the cluster first',
};

/**
 * Resolves with the address (HOST:PORT) of the first member to accept a connection.
 * @param members host names or IP addresses
 * @throws Error with a message for the user
 */
export function reachableMember(members: readonly string[]): Promise<string> {
  return Promise.any(members.map(addressOf)).catch(({ errors }: AggregateError) => {
    throw new Error(errors.map(({ message }: Error) => message).join('; '));
  });
}

async function addressOf(member: string): Promise<string> {
  try {
    const { address } = await lookup(member);
    if (!isTailnetAddress(address)) throw new Error(`${address} is not a Tailscale address`);
    const socket = connect({ host: address, port: remotePort });
    const signal = AbortSignal.timeout(memberConnectMs);
    await once(socket, 'connect', { signal }).finally(() => socket.destroy());
    return `${address.includes(':') ? `[${address}]` : address}:${remotePort}`;
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException;
    throw new Error(`${member}: ${reasons[code] ?? message}`);
  }
}
