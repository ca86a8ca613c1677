// Opens and accepts the streams between this node and its peers (gRPC over mTLS), at most one for each peer. A peer's id is derived from
// the key in its certificate, never from its messages.
import type {
  MethodDefinition,
  ServerDuplexStream,
  ServerUnaryCall,
  sendUnaryData,
  UntypedServiceImplementation,
} from '@grpc/grpc-js';
import type { Frame, Frame__Output } from '../../api/gen/clusteros/v1/Frame.ts';
import { protocolVersion, v1 } from '../../api/proto.ts';
import type { TcpProbeOutcome } from '../../membership/prober.ts';
import { hostOf } from '../address.ts';
import type { Agent } from '../agent.ts';
import { guardedServer } from '../guarded-server.ts';
import type { ClusterKeys } from '../identity/cluster-keys.ts';
import type { Identity } from '../identity/identity.ts';
import { handshakeBusyTimeoutMs, handshakeTimeoutMs, messageBytesMax } from '../limits.ts';
import type {
  Greeting,
  PeerMessage,
  PeerTransport,
  TransportEvent,
  UnreachableReason,
} from '../runtime/environment.ts';
import { AcceptedSockets } from './accepted-sockets.ts';
import { callerOf } from './caller.ts';
import { type PeerClient, peerClient } from './client.ts';
import { encodeMessage, greetingFrom, helloFrame } from './codec.ts';
import { type PeerHandlers, requestKinds } from './handlers.ts';
import { hasOldKey, type KeyExchange, type KeyHandlers, openKeyExchange } from './key-exchange.ts';
import type { KnownMembers } from './known-members.ts';
import { type Listener, listen } from './listener.ts';
import { credentialsOf, type NodeCredentials } from './node-credentials.ts';
import { openStream, PeerStream, type StreamSide } from './peer-stream.ts';
import { checkedRefusal, refusalFrom, refuse } from './refusals.ts';
import { probeTcp } from './tcp-probe.ts';

export interface PeerTransportOptions {
  readonly identity: Identity;
  readonly keys: ClusterKeys;
  readonly members: KnownMembers;
  /** These promises resolve once the agent has started. Requests that arrive earlier are held until then. */
  readonly handlers: Promise<PeerHandlers>;
  readonly keyHandlers: Promise<KeyHandlers>;
  readonly wallMs: () => number;
  readonly nowMs: () => number;
}

export class GrpcPeerTransport implements PeerTransport {
  readonly #options: PeerTransportOptions;
  readonly #streams = new Map<string, PeerStream>();
  /** Functions that cancel the connection attempts in progress. */
  readonly #dialling = new Set<() => void>();
  /** Total number of unsent bytes across all streams. */
  readonly #unsent = { bytes: 0 };
  readonly #credentials: NodeCredentials;
  readonly keyExchange: KeyExchange;
  readonly #grpc = guardedServer({
    messageBytesMax,
    check: (call, method) => this.#options.members.checkCall(call, method),
  });
  readonly #accepted = new AcceptedSockets();
  readonly #handlers: UntypedServiceImplementation = {};
  #greeting: Greeting = { epoch: 0, boot: '', name: '', address: '' };
  /** {@link Agent.start} sets this callback. */
  #onEvent: (event: TransportEvent) => void = () => {};
  #listener: Listener | undefined;
  #closed = false;
  /** Number of messages dropped because a peer read too slowly. */
  dropped = 0;

  constructor(options: PeerTransportOptions) {
    this.#options = options;
    const { identity, keys, members, keyHandlers, wallMs } = options;
    this.#credentials = credentialsOf(identity, keys, wallMs);
    this.keyExchange = openKeyExchange(keys, this.#credentials, members, keyHandlers);
  }

  /** ID of this node. */
  get id(): string {
    return this.#options.identity.id;
  }

  /** Number of connections closed because of the handshake limit. */
  get shed(): number {
    return this.#listener?.shed ?? 0;
  }

  /** Adds handlers to PeerService. Call this before {@link open}. */
  serve(handlers: UntypedServiceImplementation): void {
    Object.assign(this.#handlers, handlers);
  }

  /** Returns a client for the agent at `address`, which must authenticate as the node `id`. The caller must close the client. */
  async client(address: string, id: string): Promise<PeerClient> {
    await this.#options.members.beforeDial(address, id);
    return peerClient(await this.#credentials.current(), address, shown =>
      shown === id ? undefined : new Error(`the agent at ${address} has another machine's key`),
    );
  }

  async open(greeting: Greeting, onEvent: (event: TransportEvent) => void): Promise<void> {
    this.#greeting = greeting;
    this.#onEvent = onEvent;
    const handlers: UntypedServiceImplementation = {
      ...this.#handlers,
      exchange: (call: ServerDuplexStream<Frame__Output, Frame>) => void this.#accept(call),
    };
    for (const kind of requestKinds)
      handlers[kind] = (call: ServerUnaryCall<unknown, unknown>, answer: sendUnaryData<unknown>) => {
        this.#answerTo(callerOf(call), kind, call.request).then(reply => answer(null, reply), answer);
      };
    this.#grpc.server.addService(v1.PeerService.service, handlers);
    this.#listener = await this.#listen(greeting.address);
  }

  #listen(address: string): Promise<Listener> {
    const { nowMs, keys, members } = this.#options;
    return listen(address, {
      nowMs,
      keys,
      credentials: this.#credentials,
      refusalOf: ip => members.gate.refusalOf(ip),
      onConnection: (socket, limitedTo) => {
        if (!this.#accepted.add(socket)) return;
        if (limitedTo === '') this.#grpc.injectConnection(socket);
        else this.keyExchange.accept(socket, limitedTo);
      },
      onTurnedAway: (remote, reason, detail) => this.#turnedAway(remote, reason, detail),
    });
  }

  async #answerTo(asker: string, kind: keyof PeerHandlers, request: unknown): Promise<unknown> {
    const handlers = await this.#options.handlers;
    return handlers[kind](request as never, asker);
  }

  /**
   * Handles a request that this node sends to itself. The messages are still encoded and decoded, so that missing fields get their default
   * values.
   */
  async answerOwn<Request, Reply>(
    method: MethodDefinition<Request, Reply>,
    request: Request,
  ): Promise<Reply> {
    const { originalName, requestSerialize, requestDeserialize, responseSerialize, responseDeserialize } =
      method;
    const decoded = requestDeserialize(requestSerialize(request));
    const reply = await this.#answerTo(this.id, originalName as keyof PeerHandlers, decoded);
    return responseDeserialize(responseSerialize(reply as Reply));
  }

  async move(address: string): Promise<void> {
    if (address === this.#greeting.address) return;
    const listener = await this.#listen(address);
    this.#listener?.close();
    this.#listener = listener;
    this.#greeting = { ...this.#greeting, address };
    // Close the open streams, because responses sent to the previous address can no longer reach this node.
    for (const [id, stream] of this.#streams) {
      this.#end(stream);
      this.#onEvent({ kind: 'down', id, reason: 'closed' });
    }
  }

  get #hello(): Frame {
    const { members } = this.#options;
    const record = members.signedRecord();
    return helloFrame(
      { ...this.#greeting, device: members.gate.device, ...(record && { record }) },
      protocolVersion,
    );
  }

  probeTcp(address: string): void {
    this.#probeTcp(address).then(outcome => {
      if (!this.#closed) this.#onEvent({ kind: 'tcp-probed', address, outcome });
    });
  }

  async #probeTcp(address: string): Promise<TcpProbeOutcome> {
    // Check the device first, because the address could have been reassigned.
    const refusal = await this.#options.members.gate.refusalOf(hostOf(address));
    return refusal === undefined ? probeTcp(address) : 'silent';
  }

  disconnect(id: string): void {
    const stream = this.#streams.get(id);
    if (!stream) return;
    this.#end(stream);
    const { dialledByUs, call } = stream.side;
    if (!dialledByUs) this.#accepted.closeSoon(call.getPeer());
  }

  expel(id: string): void {
    this.disconnect(id);
    this.#accepted.closeAll(id);
  }

  /**
   * Closes the connections of all nodes that are not members. Call this after the cluster key has been replaced, because these nodes may
   * have only the old key.
   */
  expelStrangers(): void {
    const { members } = this.#options;
    if (!members.isMember) return;
    for (const id of new Set([...this.#streams.keys(), ...this.#accepted.ids()]))
      if (!members.isAdmitted(id)) this.expel(id);
  }

  send(to: string, message: PeerMessage): void {
    const stream = this.#streams.get(to);
    if (stream && !stream.send(() => encodeMessage(message))) this.dropped += 1;
  }

  async close(): Promise<void> {
    this.#closed = true;
    this.#listener?.close();
    for (const cancel of this.#dialling) cancel();
    for (const stream of this.#streams.values()) this.#end(stream);
    this.#grpc.server.forceShutdown();
    this.keyExchange.close();
  }

  dial(address: string): void {
    this.#dial(address).catch(error => this.#unreachable(address, error));
  }

  async #dial(address: string): Promise<void> {
    await this.#options.members.beforeDial(address);
    if (this.#options.keys.isTicket) {
      this.#renewKey(address, '');
      return;
    }
    const credentials = await this.#credentials.current();
    if (this.#closed) return;
    let id = '';
    const client = peerClient(credentials, address, shown => {
      id = shown;
      return undefined;
    });
    const { call, cut, end } = openStream(client);
    let isWaiting = true;
    const noAnswer = () => call.emit('error', new Error('no response to the handshake'));
    let timer = setTimeout(async () => {
      // A machine that accepts TCP connections could just be busy, so give it more time.
      const isBusy = (await this.#probeTcp(address)) === 'accepted';
      if (isWaiting) timer = setTimeout(noAnswer, isBusy ? handshakeBusyTimeoutMs - handshakeTimeoutMs : 0);
    }, handshakeTimeoutMs);
    const answered = () => {
      isWaiting = false;
      clearTimeout(timer);
      this.#dialling.delete(cut);
    };
    this.#dialling.add(cut);
    call.once('data', (frame: Frame__Output) => {
      answered();
      this.#greeted({ id, dialledByUs: true, call, cut, end }, frame, address);
    });
    call.once('error', error => {
      if (!isWaiting) return;
      answered();
      cut();
      if (id === this.#options.identity.id) this.#onEvent({ kind: 'own-address', address });
      else if (hasOldKey(error)) this.#renewKey(address, id);
      else this.#unreachable(address, error, id);
    });
    call.write(this.#hello);
  }

  /** Fetches the current cluster key from the peer at `address`, then dials the peer again. */
  #renewKey(address: string, id: string): void {
    this.keyExchange.renewFrom(address).then(
      () => this.dial(address),
      error => this.#unreachable(address, error, id),
    );
  }

  #unreachable(address: string, error: unknown, id = ''): void {
    if (this.#closed) return;
    const { members, identity, keys } = this.#options;
    const { reason, detail } = checkedRefusal(
      refusalFrom(error as Error, keys.isTicket),
      proof => members.provenEpoch(identity.id, proof) > this.#greeting.epoch,
    );
    this.#onEvent({ kind: 'unreachable', address, reason, detail, id });
  }

  #accept(call: ServerDuplexStream<Frame__Output, Frame>): void {
    const timer = setTimeout(
      () => refuse(call, 'protocol', 'the peer did not send a Hello in time'),
      handshakeBusyTimeoutMs,
    );
    call.on('error', () => clearTimeout(timer));
    call.once('data', (frame: Frame__Output) => {
      clearTimeout(timer);
      const end = () => call.end();
      this.#greeted({ id: callerOf(call), dialledByUs: false, call, cut: end, end }, frame, call.getPeer());
    });
  }

  /** Handles the first frame of a stream. Accepts the stream, unless another stream to the same peer takes precedence. */
  #greeted(side: StreamSide, frame: Frame__Output, address: string): void {
    const { id, dialledByUs, call, cut } = side;
    const { members, identity } = this.#options;
    const fail = (reason: UnreachableReason, detail: string) => {
      if (dialledByUs) {
        cut();
        this.#onEvent({ kind: 'unreachable', address, reason, detail, id });
      } else {
        refuse(call, reason, detail, reason === 'superseded' ? members.signedRecord(id) : undefined);
        if (reason !== 'duplicate' && reason !== 'superseded') this.#turnedAway(address, reason, detail, id);
      }
    };
    // Check the identity first, so that nothing from a removed node is parsed.
    if (id !== identity.id && members.isRemoved(id)) {
      fail(dialledByUs ? 'protocol' : 'removed', 'an operator has removed this machine from the cluster');
      return;
    }
    const uninvited = members.refusalOfUninvited(call.getPeer(), id);
    if (uninvited !== undefined) {
      fail('device', uninvited);
      return;
    }
    let greeting: Greeting;
    let mismatch: string | undefined;
    try {
      greeting = greetingFrom(frame);
      mismatch = members.mismatchOf(call.getPeer(), id, greeting);
    } catch (error) {
      fail('protocol', (error as Error).message);
      return;
    }
    if (mismatch !== undefined) {
      fail('other-device', mismatch);
      return;
    }
    const { epoch, boot, address: listens } = greeting;
    if (id === identity.id) {
      // The peer is either this process itself, or another process with a copy of this node's key.
      const own = boot === this.#greeting.boot;
      if (!dialledByUs && !own) call.write(this.#hello);
      if (dialledByUs) cut();
      else
        fail('duplicate', own ? 'this machine connected to itself' : 'both machines have the same identity');
      if (own && dialledByUs) this.#onEvent({ kind: 'own-address', address });
      if (!own) this.#onEvent({ kind: 'duplicate-identity', address: listens, epoch });
      return;
    }
    const stream = new PeerStream(side, epoch, this.#unsent);
    const former = this.#streams.get(id);
    if (former && epoch < former.epoch) {
      // This node is already connected to a newer instance of the same peer. If this node dialled, report `protocol`, because `superseded`
      // would mean that this node is the outdated one.
      const reason = dialledByUs ? 'protocol' : 'superseded';
      fail(reason, `a newer instance of the same machine (epoch ${former.epoch}) is also running`);
      this.#onEvent({ kind: 'outdated', id, address: listens, epoch });
      return;
    }
    if (former && !stream.replaces(former, identity.id)) {
      if (dialledByUs) {
        cut();
        this.#onEvent({ kind: 'up', id, address, epoch: former.epoch });
      } else refuse(call, 'duplicate', 'a stream between these two machines is already open');
      return;
    }
    this.#adopt(stream, former);
    if (!dialledByUs) call.write(this.#hello);
    this.#onEvent({ kind: 'up', id, address: dialledByUs ? address : listens, epoch });
  }

  /** Makes `stream` the active stream to its peer, replacing `former`. */
  #adopt(stream: PeerStream, former: PeerStream | undefined): void {
    const { id } = stream.side;
    if (former) {
      this.#end(former);
      this.#onEvent({ kind: 'down', id, reason: former.epoch === stream.epoch ? 'closed' : 'reset' });
    }
    this.#streams.set(id, stream);
    stream.listen({
      message: message => this.#onEvent({ kind: 'message', from: id, message }),
      rejected: why => this.#turnedAway(id, 'protocol', why),
      gone: reason => {
        this.#streams.delete(id);
        if (!this.#closed) this.#onEvent({ kind: 'down', id, reason });
      },
    });
  }

  /** Closes a stream without emitting an event. */
  #end(stream: PeerStream): void {
    this.#streams.delete(stream.side.id);
    stream.close();
    stream.side.end();
  }

  #turnedAway(address: string, reason: UnreachableReason, detail: string, id = ''): void {
    if (!this.#closed) this.#onEvent({ kind: 'turned-away', address, reason, detail, id });
  }
}
