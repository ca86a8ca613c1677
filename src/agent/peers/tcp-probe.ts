// Probes a machine with a bare TCP connection, which is closed immediately. The kernel accepts the connection even if the agent is hung,
// and refuses it if no agent is running. A powered-off machine does not respond.
import { connect } from 'node:net';
import { tcpProbeTimeoutMs } from '../../membership/limits.ts';
import type { TcpProbeOutcome } from '../../membership/prober.ts';
import { hostOf, portOf } from '../address.ts';

/** Resolves within `tcpProbeTimeoutMs` and never rejects. */
export function probeTcp(address: string): Promise<TcpProbeOutcome> {
  return new Promise<TcpProbeOutcome>(resolve => {
    const socket = connect({ host: hostOf(address), port: portOf(address) });
    const end = (outcome: TcpProbeOutcome) => {
      clearTimeout(timer);
      socket.destroy();
      resolve(outcome);
    };
    // If this process was stalled, the response may be waiting unread. Let the event loop read it before the probe fails.
    const timer = setTimeout(() => setTimeout(() => end('silent'), 1), tcpProbeTimeoutMs);
    socket.once('connect', () => end('accepted'));
    socket.on('error', (error: NodeJS.ErrnoException) =>
      end(error.code === 'ECONNREFUSED' ? 'refused' : 'silent'),
    );
    // `connect` throws an error if the address is invalid.
  }).catch(() => 'silent' as const);
}
