// Creates real agent transports on loopback, with keys that are derived from strings.
import { createHash } from 'node:crypto';
import type { TestContext } from 'node:test';
import { ClusterKeys } from '../../../src/agent/identity/cluster-keys.ts';
import { type Identity, identityFrom, recordSignerOf } from '../../../src/agent/identity/identity.ts';
import { KnownMembers, type MemberDirectory, type PeerGate } from '../../../src/agent/peers/known-members.ts';
import { GrpcPeerTransport, type PeerTransportOptions } from '../../../src/agent/peers/transport.ts';
import type { TransportEvent } from '../../../src/agent/runtime/environment.ts';
import type { ClusterState } from '../../../src/model/state/cluster-state.ts';
import { freePort } from '../../harness/free-port.ts';
import { waitFor } from '../../harness/wait-for.ts';

const hash = (text: string) => new Uint8Array(createHash('sha256').update(text).digest());

export const identityOf = (name: string): Identity => identityFrom(hash(name));

/** The keys of a node with the cluster key `text`, in memory. */
export function keysFrom(text: string, isTicket = false, state: Partial<ClusterState> = {}): ClusterKeys {
  return new ClusterKeys({ current: hash(text), isTicket, save: async () => {} }, { state });
}

/** The members that the node `identity` knows; default: none. */
export function membersOf(identity: Identity, directory: Partial<MemberDirectory> = {}, gate?: PeerGate) {
  const nobody = {
    record: () => undefined,
    isAdmitted: () => false,
    isRemoved: () => false,
    mayBeInvited: () => false,
  };
  return new KnownMembers(identity.id, { ...nobody, ...directory }, recordSignerOf(identity), gate);
}

/** The handlers of an agent that never finishes starting. */
export const noHandlers = {
  handlers: new Promise<never>(() => {}),
  keyHandlers: new Promise<never>(() => {}),
};

/** Creates the transport of an agent without opening it. Agents with the same `clusterKey` accept each other. */
export async function loopbackTransport(
  identity: Identity,
  {
    clusterKey = 'key',
    port,
    ...options
  }: Partial<PeerTransportOptions> & { readonly clusterKey?: string; readonly port?: number } = {},
) {
  const address = `127.0.0.1:${port ?? (await freePort())}`;
  const transport = new GrpcPeerTransport({
    identity,
    keys: keysFrom(clusterKey),
    members: membersOf(identity),
    ...noHandlers,
    nowMs: () => performance.now(),
    wallMs: () => Date.now(),
    ...options,
  });
  return { transport, id: identity.id, address };
}

export interface LoopbackOptions extends Partial<Pick<PeerTransportOptions, 'handlers' | 'keyHandlers'>> {
  readonly epoch?: number;
  readonly keys?: ClusterKeys;
  readonly gate?: PeerGate;
  /** The members that the agent knows; default: none. */
  readonly directory?: Partial<MemberDirectory>;
}

/** Opens the transport of the agent `name`, and closes it after the test. */
export async function openLoopback(
  t: TestContext,
  name: string,
  { epoch = 1, keys = keysFrom('key'), gate, directory, ...handlers }: LoopbackOptions = {},
) {
  const identity = identityOf(name);
  const side = await loopbackTransport(identity, {
    keys,
    members: membersOf(identity, directory, gate),
    ...handlers,
  });
  const { transport, address } = side;
  t.after(() => transport.close());
  const events: TransportEvent[] = [];
  await transport.open({ epoch, boot: address, name, address }, event => events.push(event));
  /** Waits for the first event of this kind. */
  const until = <Kind extends TransportEvent['kind']>(kind: Kind) =>
    waitFor(
      () => events.find((event): event is Extract<TransportEvent, { kind: Kind }> => event.kind === kind),
      { what: kind },
    );
  return { ...side, keys, events, until };
}
