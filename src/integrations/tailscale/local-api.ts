// Client for tailscaled's LocalAPI: HTTP over a Unix socket. The fake in test/unit/integrations/tailscale/fake-tailscaled.ts and a real
// tailscaled both pass test/unit/contract/local-api.suite.ts.
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { z } from 'zod';
import type { Problem } from '../../model/problems/catalogue.ts';
import { newProblem, wordsOf } from '../../model/problems/catalogue.ts';
import { localApiTimeoutMs, shownAnswerLength } from './limits.ts';
import { type Prefs, prefsShape, type Status, statusShape, whoIsShape } from './schemas.ts';
import type { Stage } from './stage.ts';

/** Socket path that both Debian's and Tailscale's packages use. */
export const defaultSocket = '/run/tailscale/tailscaled.sock';

/** tailscaled did not respond, or its response was invalid. */
export class LocalApiError extends Error {
  override readonly name = 'LocalApiError';
  /** The stage of joining the tailnet that this error indicates, including the suggested fix. */
  readonly stage: Stage;
  /** HTTP status, if there was a response. */
  readonly status: number | undefined;

  constructor(name: Stage['name'], problem: Problem, status?: number) {
    const words = wordsOf(problem);
    super(words.text);
    this.stage = { name, ...words, addresses: [] };
    this.status = status;
  }
}

/** The device to which an address belongs. */
export interface WhoIs {
  readonly stableId: string;
  readonly name: string;
  readonly tags: readonly string[];
  /** Login name of the user who owns the device; empty for tagged devices. */
  readonly login: string;
  /** True if the device belongs to another tailnet, and is visible only because a device was shared. */
  readonly isShared: boolean;
}

/** If a method fails, it rejects with a {@link LocalApiError}. */
export interface LocalApi {
  readonly socket: string;
  /** @param options with `peers: false`, the response is small even in a large tailnet */
  status(options?: { readonly peers?: boolean }): Promise<Status>;
  /** Finds the device for an `IP` or `IP:port`. Returns undefined if no device in this tailnet has that address. */
  whois(address: string): Promise<WhoIs | undefined>;
  prefs(): Promise<Prefs>;
}

export function tailscaleLocalApi(socket: string = defaultSocket): LocalApi {
  return {
    socket,
    status: ({ peers = true } = {}) => get(socket, `status?peers=${peers}`, statusShape),
    prefs: () => get(socket, 'prefs', prefsShape),
    async whois(address) {
      try {
        const path = `whois?addr=${encodeURIComponent(address)}`;
        const { Node, UserProfile } = await get(socket, path, whoIsShape);
        // tailscaled reports the user "tagged-devices" for all tagged devices.
        const login = Node.Tags.length > 0 ? '' : UserProfile.LoginName;
        const isShared = Boolean(Node.Sharer) || Node.Hostinfo?.ShareeNode === true;
        return {
          stableId: Node.StableID,
          name: Node.Name.replace(/\.$/, ''),
          tags: Node.Tags,
          login,
          isShared,
        };
      } catch (error) {
        if (error instanceof LocalApiError && error.status === 404) return undefined;
        throw error;
      }
    },
  };
}

async function get<T extends z.ZodType>(socketPath: string, path: string, shape: T): Promise<z.infer<T>> {
  const what = `the ${path.split('?')[0]} request`;
  const signal = AbortSignal.timeout(localApiTimeoutMs);
  let status: number | undefined;
  let answer: string;
  try {
    // To keep browsers out, tailscaled rejects requests with any other host name or with a Referer header (ipn/localapi).
    const headers = { Host: 'local-tailscaled.sock' };
    const asked = request({ socketPath, path: `/localapi/v0/${path}`, headers, agent: false, signal });
    const answered = once(asked, 'response') as Promise<[IncomingMessage]>;
    // Ignore later error events. If an error occurs after the response has started, it is thrown when the body is read.
    asked.on('error', () => {});
    asked.end();
    const [response] = await answered;
    status = response.statusCode;
    answer = await text(response);
  } catch (error) {
    if (signal.aborted)
      throw new LocalApiError(
        'not-answering',
        newProblem('tailscaled-silent', {
          what: `tailscaled at ${socketPath} did not respond to ${what} within ${localApiTimeoutMs / 1000} s`,
        }),
      );
    throw unreachable(socketPath, error as NodeJS.ErrnoException);
  }
  const shown = answer.replace(/\s+/g, ' ').trim().slice(0, shownAnswerLength) || '(empty)';
  if (status !== 200) {
    const message = `tailscaled at ${socketPath} responded to ${what} with HTTP ${status}: ${shown}`;
    if (status === 401 || status === 403)
      throw new LocalApiError('denied', newProblem('tailscaled-denied', { what: message }), status);
    throw new LocalApiError('not-answering', newProblem('tailscaled-silent', { what: message }), status);
  }
  try {
    return shape.parse(JSON.parse(answer));
  } catch (error) {
    const issue = error instanceof z.ZodError ? error.issues[0] : undefined;
    const why = issue ? `${issue.path.join('.')}: ${issue.message}` : `not valid JSON: ${shown}`;
    throw new LocalApiError('not-answering', newProblem('tailscaled-unreadable', { what, why }));
  }
}

function unreachable(socket: string, { code, message }: NodeJS.ErrnoException): LocalApiError {
  if (code === 'ENOENT' || code === 'ENOTDIR')
    return new LocalApiError('no-socket', newProblem('tailscaled-missing', { socket }));
  if (code === 'EACCES' || code === 'EPERM')
    return new LocalApiError(
      'denied',
      newProblem('tailscaled-denied', { what: `cannot access tailscaled at ${socket}: permission denied` }),
    );
  return new LocalApiError(
    'not-answering',
    newProblem('tailscaled-stopped', { socket, why: code ?? message }),
  );
}
