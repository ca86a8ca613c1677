// The ports on which a job listens, and which of them people get to see. Pure.
import { z } from 'zod';
import { sharedPorts } from './firewall.ts';

/** Ray and MPI open dozens of ports, which would bury the one that she is looking for. */
export const portsShownMax = 10;
/** From here on, the kernel has usually chosen the port (ip_local_port_range in ip(7)), so the program does not expect a person. */
const firstEphemeralPort = 32_768;

const listenerShape = z.object({
  /** `0.0.0.0` or `::` for all addresses of that family, and `*` for all of both. */
  address: z.union([z.ipv4(), z.ipv6(), z.literal('*')]),
  port: z.int().min(1).max(65_535),
  /** The name that the process has chosen. */
  program: z.string().max(64),
});
export type Listener = z.infer<typeof listenerShape>;

/** One listener for each port. `others` counts those that were left out. */
export const listenersShape = z.object({ listeners: z.array(listenerShape), others: z.int().min(0) });
export type Listeners = z.infer<typeof listenersShape>;

export const isSharedPort = (port: number) => port >= sharedPorts.first && port <= sharedPorts.last;

/** Whether a connection to `ip`, an address of the listener's machine, gets to it. */
export const listensOn = ({ address }: Pick<Listener, 'address'>, ip: string) =>
  ['*', ip, ip.includes(':') ? '::' : '0.0.0.0'].includes(address);

/** Returns the ports that a person most likely wants. Each program gets its lowest port in before any gets a second one. */
export function mostWanted<Each extends Listener>(listeners: readonly Each[]): Each[] {
  const byPort = listeners.toSorted((a, b) => a.port - b.port);
  const inTurns = (some: readonly Each[]) =>
    [...Map.groupBy(some, ({ program }) => program).values()]
      .flatMap(own => own.map((listener, turn) => ({ listener, turn })))
      .toSorted((a, b) => a.turn - b.turn)
      .map(({ listener }) => listener);
  // She must always learn of a port that other users can reach.
  const shared = byPort.filter(({ port }) => isSharedPort(port));
  const chosen = byPort.filter(({ port }) => !isSharedPort(port) && port < firstEphemeralPort);
  const ephemeral = byPort.filter(({ port }) => port >= firstEphemeralPort);
  return [shared, chosen, ephemeral].flatMap(inTurns).slice(0, portsShownMax);
}
