// Tests which settings are valid in tailscale.env. No error may contain a value.
import assert from 'node:assert/strict';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { timeoutMsFrom } from '../../../src/boot/exit.ts';
import { Secrets } from '../../../src/boot/secrets.ts';
import { readSettings, settingsFrom, signInSettings } from '../../../src/boot/tailnet/settings.ts';
import { refuses } from './refusal.ts';

const folder = mkdtempSync(join(tmpdir(), 'clusteros-settings-'));
after(() => rmSync(folder, { recursive: true }));

const read = (text: string) => signInSettings(settingsFrom(text, 'a.env'), 'a.env');

test('comments, blank lines, quotes around a value and Windows line endings are supported', () => {
  const text = [
    '\uFEFF# for atlas',
    '',
    'TAILSCALE_AUTHKEY="tskey-auth-x-y"',
    "TAILSCALE_TAGS='tag:cluster, tag:lab'",
    '  TAILSCALE_HOSTNAME=atlas  ',
    'TAILSCALE_LOGIN_SERVER=https://control.example.com',
    '',
  ].join('\r\n');
  assert.deepEqual(read(text), {
    oauth: undefined,
    authKey: 'tskey-auth-x-y',
    tags: ['tag:cluster', 'tag:lab'],
    hostname: 'atlas',
    loginServer: 'https://control.example.com',
    source: 'a.env',
  });
});

test('a node has tag:cluster by default, and no tags if TAILSCALE_TAGS is empty', () => {
  assert.deepEqual(read('').tags, ['tag:cluster']);
  assert.deepEqual(read('TAILSCALE_TAGS=').tags, []);
});

test('an empty value means "not set"', () => {
  const { oauth, authKey, hostname } = read(
    'TAILSCALE_AUTHKEY=\nTAILSCALE_HOSTNAME=""\nTAILSCALE_OAUTH_CLIENT_ID=\nTAILSCALE_OAUTH_CLIENT_SECRET=\n',
  );
  assert.deepEqual([oauth, authKey, hostname], [undefined, undefined, '']);
});

test("an OAuth client secret accepts the same options as in Tailscale's own programs", () => {
  const secret = 'TAILSCALE_OAUTH_CLIENT_ID=k1\nTAILSCALE_OAUTH_CLIENT_SECRET=tskey-client-x';
  const plain = { id: 'k1', secret: 'tskey-client-x', isPreauthorized: true, apiUrl: undefined };
  assert.deepEqual(read(secret).oauth, plain);
  assert.deepEqual(read(`${secret}?ephemeral=false&preauthorized=true`).oauth, plain);
  assert.deepEqual(read(`${secret}?preauthorized=false&baseURL=https://api.example.com`).oauth, {
    ...plain,
    isPreauthorized: false,
    apiUrl: 'https://api.example.com',
  });
});

const client = 'TAILSCALE_OAUTH_CLIENT_ID=x\nTAILSCALE_OAUTH_CLIENT_SECRET=canary';
const wrong: readonly [string, string, RegExp][] = [
  ['an unknown setting', 'TAILSCALE_AUTH_KEY=canary', /line 1: TAILSCALE_AUTH_KEY is not a known setting/],
  ['a cluster key', `${'canary'.repeat(7)}c=`, /line 1: the text before the "=" is not a known setting/],
  ['an export', 'export TAILSCALE_AUTHKEY=canary', /line 1: expected NAME=VALUE/],
  ['a space before the "="', '\nTAILSCALE_AUTHKEY = canary', /line 2: expected NAME=VALUE/],
  [
    'a name that is set twice',
    'TAILSCALE_AUTHKEY=canary\nTAILSCALE_AUTHKEY=canary',
    /line 2: .* is set twice/,
  ],
  ['a command', 'TAILSCALE_AUTHKEY=$(cat canary)', /contains a space or an invalid character/],
  ['a variable', 'TAILSCALE_AUTHKEY=$CANARY', /an invalid character/],
  ['backticks', 'TAILSCALE_AUTHKEY=`canary`', /an invalid character/],
  ['a missing closing quote', 'TAILSCALE_AUTHKEY="canary', /has an opening quote/],
  ['a key with a space', 'TAILSCALE_AUTHKEY=canary canary', /contains a space or an invalid character/],
  ['a key with a dash from a word processor', 'TAILSCALE_AUTHKEY=canary\u2013canary', /an invalid character/],
  [
    'an OAuth client secret as a key',
    'TAILSCALE_AUTHKEY=tskey-client-canary',
    /belongs in TAILSCALE_OAUTH_CLIENT_SECRET/,
  ],
  ['a client for ephemeral nodes', `${client}?ephemeral=true`, /SECRET .*has ephemeral=true/],
  ['an unknown option', `${client}?tags=canary`, /an unknown option after the "\?"/],
  ['an option with an invalid value', `${client}?preauthorized=canary`, /must be true or false/],
  ['an API without TLS', `${client}?baseURL=http://canary.example.com`, /not an https URL/],
  ['an access token as a key', 'TAILSCALE_AUTHKEY=tskey-api-canary', /not an auth key/],
  ['a tag without "tag:"', 'TAILSCALE_TAGS=cluster', /must be a list of tags/],
  ['a host name with a dot', 'TAILSCALE_HOSTNAME=atlas.lab', /must be a host name/],
  ['a control server without a scheme', 'TAILSCALE_LOGIN_SERVER=control.example.com', /must be a URL/],
  ['a client ID without its secret', 'TAILSCALE_OAUTH_CLIENT_ID=canary', /only one of TAILSCALE_OAUTH/],
  ['a client secret without its ID', 'TAILSCALE_OAUTH_CLIENT_SECRET=canary', /only one of TAILSCALE_OAUTH/],
  [
    'a client without tags',
    'TAILSCALE_OAUTH_CLIENT_ID=canary\nTAILSCALE_OAUTH_CLIENT_SECRET=canary\nTAILSCALE_TAGS=',
    /an OAuth client but no tags/,
  ],
];
for (const [what, text, expected] of wrong)
  test(`${what} is refused, and the error names the line or setting but no value`, () => {
    refuses(() => read(text), expected);
  });

test('a file that others can read is refused with a hint', async () => {
  const file = join(folder, 'open.env');
  writeFileSync(file, 'TAILSCALE_AUTHKEY=canary\n');
  chmodSync(file, 0o640);
  await assert.rejects(readSettings(file, undefined), {
    exitCode: 2,
    fix: `run "chmod 0600 ${file}"`,
  });
});

test('a file that was named explicitly must exist', async () => {
  await assert.rejects(readSettings(join(folder, 'none.env'), undefined), {
    exitCode: 2,
    message: /none\.env does not exist/,
  });
});

test('the error for an invalid systemd credential contains its name', async () => {
  writeFileSync(join(folder, 'TAILSCALE_TAGS'), 'cluster', { mode: 0o400 });
  await assert.rejects(
    readSettings(undefined, folder),
    /TAILSCALE_TAGS in .*TAILSCALE_TAGS must be a list of tags/,
  );
});

test('known secrets, and everything that looks like a key, are removed from messages', () => {
  const secrets = new Secrets();
  secrets.add('abc/def+ghi');
  secrets.add('x');
  assert.equal(
    secrets.hide('key abc/def+ghi, abc%2Fdef%2Bghi, tskey-auth-k1-xyz and hskey-auth-12_34 for x'),
    'key (hidden), (hidden), tskey-(hidden) and hskey-(hidden) for x',
  );
});

test('a duration needs a unit, or is "infinity"', () => {
  assert.deepEqual(['500ms', '90s', '2m', '1.5h', 'infinity'].map(timeoutMsFrom), [
    500,
    90_000,
    120_000,
    5_400_000,
    Number.POSITIVE_INFINITY,
  ]);
  for (const text of ['', '5', '0s', '-1s', '2d', 'soon'])
    assert.throws(() => timeoutMsFrom(text), { exitCode: 2 });
});
