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
    // If this process was stalled, a response could already be waiting, so let the event loop read it before failing the probe.
    const timer = setTimeout(() => setTimeout(() => end('silent'), 1), tcpProbeTimeoutMs);
    socket.once('connect', () => end('accepted'));
    socket.on('error', (error: NodeJS.ErrnoException) =>
      end(error.code === 'ECONNREFUSED' ? 'refused' : 'silent'),
    );
    // `connect` throws if the address is invalid, so treat that as no response.
  }).catch(() => 'silent' as const);
}
