// Sends requests to other agents on behalf of an operator or an integration, for example to run a command on the leader.
// The peer must authenticate with the expected id.

import { type MethodDefinition, status } from '@grpc/grpc-js';
import type { DecideReply__Output } from '../../api/gen/clusteros/v1/DecideReply.ts';
import type { DescribeCopyReply__Output } from '../../api/gen/clusteros/v1/DescribeCopyReply.ts';
import type { ExpectKeyReply__Output } from '../../api/gen/clusteros/v1/ExpectKeyReply.ts';
import type { Link__Output } from '../../api/gen/clusteros/v1/Link.ts';
import type { RecordVersionReply__Output } from '../../api/gen/clusteros/v1/RecordVersionReply.ts';
import type { UsageReply__Output } from '../../api/gen/clusteros/v1/UsageReply.ts';
import { v1 } from '../../api/proto.ts';
import type { AnswerTo, RequestName, RequestOf } from '../../model/requests.ts';
import { answerFrom } from '../../model/requests.ts';
import type { OperatorCommand } from '../../model/state/command.ts';
import type { Session } from '../../model/state/sessions.ts';
import { peerAnswerTimeoutMs, peerCallIdleMs } from '../limits.ts';
import type { Answer } from '../runtime/consensus.ts';
import type { PeerClient } from './client.ts';
import type { GrpcPeerTransport } from './transport.ts';

export interface PeerAddress {
  readonly id: string;
  readonly address: string;
}

interface Connection {
  readonly client: Promise<PeerClient>;
  readonly idle: NodeJS.Timeout;
}

const { service } = v1.PeerService;

/**
 * The codes with which a peer refuses a request. They show that the connection works. Reconnecting after each refusal would use up the
 * peer's handshake limit for this address, and lock out the next request.
 */
const refusalCodes: ReadonlySet<status | undefined> = new Set([
  status.UNKNOWN,
  status.INVALID_ARGUMENT,
  status.PERMISSION_DENIED,
]);

/** Unless documented otherwise, the methods reject with gRPC's error if the peer does not respond or refuses the request. */
export class PeerCalls {
  readonly #transport: GrpcPeerTransport;
  readonly #connections = new Map<string, Connection>();

  constructor(transport: GrpcPeerTransport) {
    this.#transport = transport;
  }

  close(): void {
    for (const key of this.#connections.keys()) this.#end(key);
  }

  /** Opens a separate connection to `peer`, for streaming calls. The caller must close it. */
  connect({ id, address }: PeerAddress): Promise<PeerClient> {
    return this.#transport.client(address, id);
  }

  /**
   * Returns the status of the links from `peer` to each node in `members` (a list of ids). Returns undefined if `peer` does not respond.
   */
  links(peer: PeerAddress, members: readonly string[]): Promise<readonly Link__Output[] | undefined> {
    return this.#ask(peer, service.Links, { members: [...members] }).then(
      ({ links }) => links,
      () => undefined,
    );
  }

  /** Returns the resource usage of `peer`, or undefined if the peer does not respond. */
  usage(peer: PeerAddress): Promise<UsageReply__Output | undefined> {
    return this.#ask(peer, service.Usage, {}).catch(() => undefined);
  }

  /** Returns which member record `peer` has published last, or undefined if the peer does not respond. */
  recordVersion(peer: PeerAddress): Promise<RecordVersionReply__Output | undefined> {
    return this.#ask(peer, service.RecordVersion, {}).catch(() => undefined);
  }

  /** Asks `peer` to confirm its leadership with a majority of the voters, and returns the read index. */
  async confirm(peer: PeerAddress): Promise<Answer> {
    const { refused, index } = await this.#ask(peer, service.Confirm, {});
    return refused === '' ? { index } : { index: 0, refused };
  }

  /**
   * Asks the leader `peer` to transfer leadership to `target` (an id, or empty for the most up-to-date voter). Returns the reason if the
   * leader refuses, or an empty string otherwise.
   */
  async handOver(peer: PeerAddress, target: string): Promise<string> {
    return (await this.#ask(peer, service.HandOver, { target })).refused;
  }

  /** Asks the leader `peer` to commit `command`. */
  decide(peer: PeerAddress, command: OperatorCommand, session: Session): Promise<DecideReply__Output> {
    const request = { ...session, command: Buffer.from(JSON.stringify(command)) };
    return this.#ask(peer, service.Decide, request);
  }

  /** Asks `peer` to store a new cluster key before the cluster switches to it. */
  expectKey(peer: PeerAddress, key: Uint8Array): Promise<ExpectKeyReply__Output> {
    return this.#ask(peer, service.ExpectKey, { key: Buffer.from(key) });
  }

  /** Sends a controller's request to `peer`, and validates the answer. */
  async ask<Name extends RequestName>(
    peer: PeerAddress,
    name: Name,
    request: RequestOf<Name>,
    timeoutMs?: number,
  ): Promise<AnswerTo<Name>> {
    const { json } = await this.#ask(
      peer,
      service.Counterpart,
      { name, json: JSON.stringify(request) },
      timeoutMs,
    );
    return answerFrom(name, json);
  }

  /** Asks `peer` for the version (token and generation) of its copy of the service's state. The token is 0 if there is no copy. */
  describeCopy(peer: PeerAddress): Promise<DescribeCopyReply__Output> {
    return this.#ask(peer, service.DescribeCopy, {});
  }

  async #ask<Request, Reply>(
    { id, address }: PeerAddress,
    method: MethodDefinition<Request, Reply>,
    request: Request,
    timeoutMs = peerAnswerTimeoutMs,
  ): Promise<Reply> {
    if (id === this.#transport.id) return this.#transport.answerOwn(method, request);
    const { path, requestSerialize, responseDeserialize } = method;
    const key = `${id} ${address}`;
    const { client, idle } = this.#connections.get(key) ?? this.#connect(key, id, address);
    idle.refresh();
    const open = await client;
    return new Promise((resolve, reject) => {
      const options = { deadline: Date.now() + timeoutMs };
      open.makeUnaryRequest(path, requestSerialize, responseDeserialize, request, options, (error, reply) => {
        if (reply !== undefined) {
          resolve(reply);
          return;
        }
        // The connection may be broken or have an old key. Discard it unless it has already been replaced. The next request reconnects.
        if (!refusalCodes.has(error?.code) && this.#connections.get(key)?.client === client) this.#end(key);
        // Use `details`, because gRPC prefixes `message` with the status code.
        reject(error && Object.assign(error, { message: error.details }));
      });
    });
  }

  #connect(key: string, id: string, address: string): Connection {
    const idle = setTimeout(() => this.#end(key), peerCallIdleMs).unref();
    const connection = { client: this.#transport.client(address, id), idle };
    this.#connections.set(key, connection);
    connection.client.catch(() => this.#connections.delete(key));
    return connection;
  }

  #end(key: string): void {
    const connection = this.#connections.get(key);
    if (!connection) return;
    this.#connections.delete(key);
    clearTimeout(connection.idle);
    // `close` lets the calls in progress finish.
    connection.client.then(
      client => client.close(),
      () => {},
    );
  }
}
