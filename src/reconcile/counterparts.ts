// Lets a controller send requests (model/requests.ts) to its counterpart on another member, and answer them.
import type { z } from 'zod';
import type { Host } from '../host/host.ts';
import { type AnswerTo, memberRequests, type RequestName, type RequestOf } from '../model/requests.ts';
import { settingsError } from '../model/schema.ts';

export interface Counterpart {
  readonly id: string;
  /** HOST:PORT of the node's agent. */
  readonly address: string;
}

/** The agent implements this interface. */
export interface Counterparts {
  /** Resolves with the answer, or with undefined if the peer fails or does not respond within `timeoutMs`, by default a few seconds. */
  ask<Name extends RequestName>(
    peer: Counterpart,
    name: Name,
    request: RequestOf<Name>,
    timeoutMs?: number,
  ): Promise<AnswerTo<Name> | undefined>;
}

type Answering<Answer> = [Answer] extends [null] ? Promise<void> : Promise<Answer>;

/** A handler rejects with an Error that can be shown to the operator. `asker` is the ID of the member that has sent the request. */
export type RequestHandlers = {
  readonly [Name in RequestName]?: (
    host: Host,
    request: RequestOf<Name>,
    asker: string,
  ) => Answering<z.input<(typeof memberRequests)[Name]['output']>>;
};

/** Validates a request, and passes it to its handler. The request and the answer are JSON. @throws Error for the operator */
export async function answerRequest(
  handlers: RequestHandlers,
  host: Host,
  { name, json, asker }: Readonly<Record<'name' | 'json' | 'asker', string>>,
): Promise<string> {
  if (!Object.hasOwn(memberRequests, name))
    throw new Error(
      `unknown request "${name}": the machine that sent it may be running a newer version of ClusterOS`,
    );
  const handle = handlers[name as RequestName] as ((...all: unknown[]) => Promise<unknown>) | undefined;
  if (!handle) throw new Error(`${name.split('.')[0]} is not enabled on this agent`);
  const { data, error } = memberRequests[name as RequestName].input.safeParse(JSON.parse(json));
  if (error) throw new Error(`invalid request: ${settingsError(error, [])}`);
  return JSON.stringify((await handle(host, data, asker)) ?? null);
}
