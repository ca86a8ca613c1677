// A fake agent, which serves the API on a unix socket. It gives the replies that a test defines, and records the requests.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  type handleServerStreamingCall,
  type handleUnaryCall,
  Metadata,
  Server,
  ServerCredentials,
  status,
  type UntypedHandleCall,
} from '@grpc/grpc-js';
import type { Answers } from '../../../src/agent/health/checks.ts';
import { reasonKey } from '../../../src/api/admin-client.ts';
import { apiMethods } from '../../../src/api/proto.ts';
import { healthOfAnswers } from '../agent/health/answers.ts';

/**
 * The reply to each method of the API, such as `listMembers`. It can also be an error, or a function of the request. The reply of a method
 * with a stream is a list of messages. A method without a reply never responds.
 */
export type Replies = Record<string, unknown>;

interface Request {
  readonly follow?: boolean;
  readonly dryRun?: boolean;
  readonly member?: string;
}

export interface FakeAgent extends AsyncDisposable {
  /** `unix:PATH`, for --endpoint. */
  readonly endpoint: string;
  readonly replies: Replies;
  /** The received requests, in order. */
  readonly requests: (readonly [method: string, request: Request])[];
  /** Sends new messages to all open watches. */
  announce(): void;
  /** Returns the number of open watches. */
  watchers(): number;
}

/** Starts a fake agent. @param folder the folder for the socket; by default a temporary folder */
export async function fakeAgent(replies: Replies, folder?: string): Promise<FakeAgent> {
  const home = folder ?? (await mkdtemp(join(tmpdir(), 'clusterctl-test-')));
  const endpoint = `unix:${join(home, 'agent.sock')}`;
  const requests: [string, Request][] = [];
  const watches = new Set<() => void>();
  const replyTo = (name: string, request: Request) => {
    requests.push([name, request]);
    const reply = replies[name];
    return typeof reply === 'function' ? reply(request) : reply;
  };
  // Like a real agent, this one computes the health from its other replies.
  const asked = (method: 'GetStatus' | 'ListMembers' | 'ListOperations' | 'GetLeader') => async () => {
    const reply = replyTo(`${method[0]?.toLowerCase()}${method.slice(1)}`, {});
    if (reply === undefined) return new Promise(() => {});
    if (reply instanceof Error) throw reply;
    return apiMethods[method].responseDeserialize(apiMethods[method].responseSerialize(reply));
  };
  const health = async () => {
    const [status, { members }, { operations }, leader] = (await Promise.all([
      asked('GetStatus')(),
      asked('ListMembers')(),
      asked('ListOperations')(),
      asked('GetLeader')().catch(error =>
        error.metadata.get(reasonKey)[0] === 'no-quorum' ? 'unconfirmed' : 'none',
      ),
    ])) as [Answers['status'], Answers, Answers, Answers['leader']];
    return healthOfAnswers({ status, members, operations, leader });
  };
  const unary =
    (name: string): handleUnaryCall<Request, unknown> =>
    ({ request }, answer) => {
      if (name === 'getHealth' && !replies.getHealth)
        return void health().then(reply => answer(null, reply), answer);
      const reply = replyTo(name, request);
      if (reply instanceof Error) answer(reply);
      else if (reply !== undefined) answer(null, reply);
    };
  const stream =
    (name: string): handleServerStreamingCall<Request, unknown> =>
    call => {
      let sent = 0;
      const messages = replyTo(name, call.request) as readonly unknown[];
      const send = () => {
        for (const message of messages.slice(sent)) call.write(message);
        sent = messages.length;
      };
      send();
      if (!name.startsWith('watch') && !call.request.follow) return call.end();
      watches.add(send);
      for (const end of ['cancelled', 'error', 'close']) call.on(end, () => watches.delete(send));
    };
  const methods = Object.entries(apiMethods).map(([key, { responseStream }]) => {
    const name = `${key[0]?.toLowerCase()}${key.slice(1)}`;
    return [key, (responseStream ? stream : unary)(name) as UntypedHandleCall] as const;
  });
  const server = new Server();
  server.addService(apiMethods, Object.fromEntries(methods));
  await new Promise<void>((resolve, reject) => {
    server.bindAsync(endpoint, ServerCredentials.createInsecure(), error =>
      error ? reject(error) : resolve(),
    );
  });
  return {
    endpoint,
    replies,
    requests,
    announce: () => {
      for (const send of watches) send();
    },
    watchers: () => watches.size,
    // Does not complete open requests, as if the process were killed.
    [Symbol.asyncDispose]: async () => {
      server.forceShutdown();
      if (folder === undefined) await rm(home, { recursive: true, force: true });
    },
  };
}

/** An error reply like those of a real agent. @param reason the reason code; empty if there is none */
export function refusal(code: keyof typeof status, reason: string, details: string): Error {
  const metadata = new Metadata();
  if (reason !== '') metadata.set(reasonKey, reason);
  return Object.assign(new Error(details), { code: status[code], details, metadata });
}

export const unknownMember = refusal('NOT_FOUND', 'no-such-member', 'member nobody not found');
