// Uses Tailscale's API to create an auth key for one machine. The request needs an access token, which is obtained with an OAuth client's
// credentials (RFC 6749, 4.4). This module never stores or prints secrets. It does not follow redirects, so that secrets are never sent to
// another server.
// Sources: tailscale.com/kb/1215 (OAuth clients), "create key" in the API reference; error messages from Tailscale's issue tracker.
import { z } from 'zod';
import type { Problem } from '../../model/problems/catalogue.ts';
import { newProblem, wordsOf } from '../../model/problems/catalogue.ts';
import { apiMessageLengthMax, apiTimeoutMs, authKeyLifeS, keyDescriptionLengthMax } from './limits.ts';

export const tailscaleApi = 'https://api.tailscale.com';

/** True if a connection to `url` is encrypted or never leaves this machine. */
export function isPrivateWay(url: string): boolean {
  if (!URL.canParse(url)) return false;
  const { protocol, hostname } = new URL(url);
  return protocol === 'https:' || /^(localhost|127\.\d+\.\d+\.\d+|\[::1\])$/.test(hostname);
}

export interface OAuthClient {
  readonly id: string;
  readonly secret: string;
  /** Whether keys created with this client let a machine join without administrator approval; true by default. */
  readonly isPreauthorized?: boolean;
  /** API URL, if the client secret specifies one (see client-secret.ts). */
  readonly apiUrl?: string | undefined;
}

export interface AuthKey {
  /** ID of the key in the admin console; not secret. */
  readonly id: string;
  /** The secret single-use key. */
  readonly key: string;
}

export interface AuthKeyRequest {
  readonly client: OAuthClient;
  /** Must contain at least one tag, because a node that signs in with an OAuth client does not belong to a user. */
  readonly tags: readonly string[];
  /** Shown in the admin console. Can contain letters, digits, dashes and spaces. */
  readonly description: string;
  /** Lifetime in seconds; default {@link authKeyLifeS}. */
  readonly lifeS?: number;
  /** API URL. Set this only in tests or for another control server with the same API. */
  readonly apiUrl?: string;
  readonly signal?: AbortSignal;
}

export class AuthKeyError extends Error {
  override readonly name = 'AuthKeyError';
  /**
   * `bad-client`: the API does not accept the client ID or its secret. `missing-scope`: the client is not allowed to create keys.
   * `tag-not-owned`: the client is not allowed to assign these tags, or the tailnet policy does not define them. `refused`: any other
   * rejection. `unavailable`: the request may succeed if retried.
   */
  readonly reason: 'bad-client' | 'missing-scope' | 'tag-not-owned' | 'refused' | 'unavailable';
  /** One-line description of the fix. */
  readonly fix: string;

  constructor(reason: AuthKeyError['reason'], problem: Problem) {
    const { text, fix } = wordsOf(problem);
    super(text);
    this.reason = reason;
    this.fix = fix;
  }

  get isTransient(): boolean {
    return this.reason === 'unavailable';
  }
}

const tokenShape = z.object({
  access_token: z.string().min(1),
  /** Space-separated scopes that the client has, which may differ from the requested scopes. */
  scope: z.string().default(''),
  tags: z.string().default(''),
});
const keyShape = z.object({ id: z.string().default(''), key: z.string().min(1) });
const errorShape = z.object({ message: z.string().optional(), error: z.string().optional() });

/**
 * Creates a single-use key for one machine. A node that signs in with the key gets the requested tags and is not ephemeral.
 * @throws AuthKeyError; its message may contain text from the server
 */
export async function createAuthKey({
  client: { id, secret, isPreauthorized = true, apiUrl: own },
  tags,
  description,
  lifeS = authKeyLifeS,
  apiUrl = tailscaleApi,
  signal,
}: AuthKeyRequest): Promise<AuthKey> {
  const base = `${(own ?? apiUrl).replace(/\/+$/, '')}/api/v2`;
  const credentials = { client_id: id, client_secret: secret, grant_type: 'client_credentials' };
  const token = await post(`${base}/oauth/token`, {
    body: new URLSearchParams(credentials),
    shape: tokenShape,
    what: 'an access token',
    signal,
    refusal: (host, detail) =>
      new AuthKeyError('bad-client', newProblem('oauth-client-rejected', { host, why: detail })),
  });
  const create = { reusable: false, ephemeral: false, preauthorized: isPreauthorized, tags };
  return post(`${base}/tailnet/-/keys`, {
    headers: { Authorization: `Bearer ${token.access_token}`, 'Content-Type': 'application/json' },
    body: JSON.stringify({
      capabilities: { devices: { create } },
      expirySeconds: lifeS,
      description: description.slice(0, keyDescriptionLengthMax),
    }),
    shape: keyShape,
    what: 'a key',
    signal,
    refusal: (host, detail, status) => {
      const args = { host, why: detail };
      if (/\btags?\b/i.test(detail)) {
        const has = token.tags === '' ? '' : `; this client has ${token.tags}`;
        return new AuthKeyError(
          'tag-not-owned',
          newProblem('oauth-tags', { ...args, tags: tags.join(', '), has }),
        );
      }
      if (status === 401 || status === 403) {
        const has = token.scope === '' ? '' : `; this client has ${token.scope}`;
        return new AuthKeyError('missing-scope', newProblem('oauth-scope', { ...args, has }));
      }
      return new AuthKeyError('refused', newProblem('key-not-created', args));
    },
  });
}

interface Post<Shape extends z.ZodType> {
  readonly headers?: Readonly<Record<string, string>>;
  readonly body: string | URLSearchParams;
  readonly shape: Shape;
  /** Description of the expected response. */
  readonly what: string;
  readonly signal: AbortSignal | undefined;
  /** Returns the error for a status other than 200. */
  readonly refusal: (host: string, detail: string, status: number) => AuthKeyError;
}

async function post<Shape extends z.ZodType>(
  url: string,
  { headers = {}, body, shape, what, signal, refusal }: Post<Shape>,
): Promise<z.infer<Shape>> {
  const { host } = new URL(url);
  const timeout = AbortSignal.timeout(apiTimeoutMs);
  let status: number;
  let text: string;
  try {
    const signals = AbortSignal.any(signal ? [signal, timeout] : [timeout]);
    const response = await fetch(url, { method: 'POST', headers, body, redirect: 'error', signal: signals });
    status = response.status;
    text = await response.text();
  } catch (error) {
    signal?.throwIfAborted();
    const { message } = ((error as Error).cause ?? error) as Error;
    throw new AuthKeyError(
      'unavailable',
      newProblem('tailscale-api-unreachable', { host, why: message, now: new Date().toISOString() }),
    );
  }
  const detail = errorDetail(status, text);
  if (status === 429 || status >= 500) {
    const how = status === 429 ? 'is rate-limiting requests' : 'returned a server error';
    throw new AuthKeyError('unavailable', newProblem('tailscale-api-busy', { host, how, why: detail }));
  }
  if (status !== 200) throw refusal(host, detail, status);
  try {
    return shape.parse(JSON.parse(text));
  } catch {
    // Do not show the response: it may contain a secret in an unknown format.
    throw new AuthKeyError(
      'unavailable',
      newProblem('tailscale-api-invalid', { host, bytes: text.length, what }),
    );
  }
}

/** The HTTP status and the server's error message. */
function errorDetail(status: number, text: string): string {
  let reason = '';
  try {
    const { message, error } = errorShape.parse(JSON.parse(text));
    reason = message ?? error ?? '';
  } catch {}
  reason = reason.replace(/\s+/g, ' ').slice(0, apiMessageLengthMax);
  return reason === '' ? `HTTP ${status}` : `HTTP ${status}: ${reason}`;
}
