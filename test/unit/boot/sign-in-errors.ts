import { device } from '../integrations/tailscale/fake-tailscaled.ts';
import { type Bench, staticKey } from './bench.ts';
import { complaint, type FakeApi, goodKey, goodToken } from './fake-api.ts';

/** Makes `tailscale up` fail with this message. The state of the machine does not change. */
function refuse(bench: Bench, words: string): void {
  bench.tailscaled.onCommand = () => {
    bench.tailscaled.health = [`You are logged out. The last login error was: ${words}`];
    return { exitCode: 1, stderr: `backend error: ${words}\n` };
  };
}

export const withKey = { TAILSCALE_AUTHKEY: staticKey };
/** Sets the responses of the API. */
const api = (answers: Partial<FakeApi>) => (bench: Bench) => Object.assign(bench.api, answers);
/** Puts the machine on the tailnet without its tag. */
const untagged = ({ tailscaled }: Bench) =>
  Object.assign(tailscaled, { state: 'Running', self: device('atlas', 1), haveNodeKey: true });

/** What causes an error, the exit code, the error with its hint, and additional arguments. */
type Case = readonly [string, (bench: Bench) => unknown, number, RegExp, ...string[]];
export const permanent: readonly Case[] = [
  [
    'an unknown OAuth client',
    api({ tokens: [complaint(401, 'API token invalid')] }),
    4,
    /rejected the OAuth client \(HTTP 401: API token invalid\)\nhint: .*TAILSCALE_OAUTH_CLIENT_SECRET/,
  ],
  [
    'an OAuth client without the scope',
    api({
      tokens: [{ ...goodToken, body: { access_token: 'tskey-api-canary', scope: 'devices:core' } }],
      keys: [complaint(403, 'calling actor does not have enough permissions')],
    }),
    4,
    /\(HTTP 403: calling actor .*\)\nhint: .*auth_keys \(write\) scope.*this client has devices:core/,
  ],
  [
    'a tag that the OAuth client does not own',
    api({ keys: [complaint(400, 'requested tags [tag:cluster] are invalid or not permitted')] }),
    4,
    /requested tags \[tag:cluster\] are invalid .*\nhint: .*exactly the requested tags \(tag:cluster\)/,
  ],
  [
    'an unknown refusal',
    api({ keys: [complaint(404, 'tailnet not found')] }),
    4,
    /HTTP 404: tailnet not found\)\nhint: .*--dry-run/,
  ],
  [
    'a control server that rejects the tags of the new key',
    bench => refuse(bench, 'requested tags [tag:cluster] are invalid or not permitted'),
    4,
    /the control server rejected this machine: requested tags.*\nhint: .*tagOwners/,
  ],
  [
    'a rejected key, which is not repeated',
    bench => {
      bench.settings(withKey);
      refuse(bench, `authkey expired ${staticKey}`);
    },
    4,
    /authkey expired \(hidden\)\nhint: create a new key/,
  ],
  ['a machine without its tag', untagged, 4, /without tag:cluster\nhint: .* run "tailscale-auth --renew"/],
  [
    'a machine that has no tag after signing in',
    bench => {
      bench.tailscaled.onCommand = () => ({ ...untagged(bench), exitCode: 0, stderr: '' });
    },
    4,
    /but is missing the tags tag:cluster/,
  ],
  [
    'a machine that is waiting for approval',
    ({ tailscaled }) => Object.assign(tailscaled, { state: 'NeedsMachineAuth' }),
    4,
    /waiting for approval/,
  ],
  ['an API without TLS', () => {}, 2, /sent to 192\.0\.2\.1 unencrypted/, '--api-url', 'http://192.0.2.1'],
  [
    'a machine without any key',
    bench => bench.settings({}),
    2,
    /not signed in to a tailnet .*has no key.*\nhint: set TAILSCALE_AUTHKEY, or TAILSCALE_OAUTH_CLIENT_ID/,
  ],
  [
    'a missing tailscale command',
    bench => bench.settings(withKey),
    2,
    /\/nowhere\/tailscale is not installed/,
    '--tailscale',
    '/nowhere/tailscale',
  ],
];
export const temporary: readonly Case[] = [
  [
    'an API that does not respond',
    api({ tokens: [undefined] }),
    1,
    /did not receive a key within 2 s/,
    '--timeout',
    '2s',
  ],
  [
    'an unreachable API',
    () => {},
    1,
    /cannot reach 127\.0\.0\.1:9 \(.+\); retrying/,
    '--timeout',
    '2s',
    '--api-url',
    'http://127.0.0.1:9',
  ],
  [
    'a missing network on a machine that has already signed in',
    ({ tailscaled }) => {
      tailscaled.onCommand([], undefined);
      tailscaled.state = 'Starting';
    },
    1,
    /waiting for a response from its control server/,
    '--timeout',
    '1s',
  ],
  [
    '"tailscale up" without an effect',
    ({ tailscaled }) => Object.assign(tailscaled, { onCommand: () => ({ exitCode: 0, stderr: '' }) }),
    1,
    /is not connected to the tailnet: NeedsLogin/,
    '--timeout',
    '1s',
  ],
  [
    'rate limiting (429), after which the next attempt succeeds',
    api({ tokens: [complaint(429, 'slow down'), goodToken] }),
    0,
    /is rate-limiting requests \(HTTP 429: slow down\); retrying/,
  ],
  [
    'a server error (500), after which the next attempt succeeds',
    api({ keys: [complaint(500, 'internal server error'), complaint(503, 'no'), goodKey] }),
    0,
    /returned a server error \(HTTP 500: internal server error\); retrying[\s\S]*503/,
  ],
  [
    'an invalid answer, after which the next attempt succeeds',
    api({ tokens: [{ status: 200, body: '<html>sign in to the hotel, canary</html>' }, goodToken] }),
    0,
    /bytes\): expected an access token; retrying/,
  ],
];
