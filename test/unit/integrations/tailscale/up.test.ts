// Tests the arguments of `tailscale up`, and how ClusterOS recognises its errors. The error messages were copied from Tailscale and
// headscale v0.29.2.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  lastLoginError,
  refusalIn,
  settingsToKeep,
  type UpRequest,
  upArguments,
} from '../../../../src/integrations/tailscale/up.ts';

const request: UpRequest = {
  keyFile: '/run/tailscale-auth/key-1',
  tags: ['tag:cluster', 'tag:lab'],
  hostname: 'atlas',
  loginServer: 'https://control.example.com',
  isRenewal: false,
  timeoutS: 20,
};

test('the key is passed in a file, DNS settings are not accepted, and nothing is reset', () => {
  assert.deepEqual(upArguments(request), [
    'up',
    '--auth-key=file:/run/tailscale-auth/key-1',
    '--accept-dns=false',
    '--advertise-tags=tag:cluster,tag:lab',
    '--hostname=atlas',
    '--login-server=https://control.example.com',
    '--timeout=20s',
  ]);
});

test('unset settings are omitted, and an empty list of tags removes the requested tags', () => {
  const args = upArguments({ ...request, tags: undefined, hostname: '', loginServer: '', isRenewal: true });
  assert.deepEqual(args.slice(2), [
    '--accept-dns=false',
    '--force-reauth',
    '--accept-risk=lose-ssh',
    '--timeout=20s',
  ]);
  assert.ok(upArguments({ ...request, tags: [] }).includes('--advertise-tags='));
});

const refusal = (line: string) => `Error: changing settings via 'tailscale up' requires mentioning all
non-default flags. To proceed, either re-run your command with --reset or
use the command below to explicitly mention the current value of
all non-default settings:

\ttailscale up ${line}

`;

test('if tailscale requires all non-default settings, only the missing ones are added', () => {
  const said = upArguments({ ...request, hostname: '' });
  const line = `${said.slice(1).join(' ')} --accept-routes --advertise-routes=10.0.0.0/8,192.168.0.0/24 --hostname='ada'"'"'s box' --netfilter-mode=off`;
  assert.deepEqual(settingsToKeep(refusal(line), said), [
    '--accept-routes',
    '--advertise-routes=10.0.0.0/8,192.168.0.0/24',
    "--hostname=ada's box",
    '--netfilter-mode=off',
  ]);
  assert.equal(settingsToKeep('backend error: no', said), undefined);
});

test('errors of control servers are recognised', () => {
  const said: Readonly<Record<string, string | undefined>> = {
    'handling register with auth key: creating new node: requested tags [tag:cluster] are invalid or not permitted':
      'tag-not-owned',
    'backend error: requested tags [tag:x] are invalid or not permitted': 'tag-not-owned',
    'authkey expired': 'key-expired',
    'authkey already used': 'key-used',
    'handling register with auth key: invalid auth key: crypto/bcrypt: hashedPassword is not the hash of the given password':
      'key-unknown',
    'backend error: invalid key: unable to validate API key': 'key-unknown',
    'invalid key: API key kabc not valid': 'key-unknown',
    'invalid key: API key does not exist': 'key-unknown',
    'timeout waiting for Tailscale service to enter a Running state; check health with "tailscale status"':
      undefined,
    'register request: http 500: internal server error': undefined,
    'fetch control key: Get "https://controlplane.tailscale.com/key?v=1": dial tcp: lookup controlplane.tailscale.com: no such host':
      undefined,
    'context deadline exceeded': undefined,
    '': undefined,
  };
  for (const [words, reason] of Object.entries(said)) assert.equal(refusalIn(words)?.reason, reason, words);
});

test('the error of the last sign-in attempt is found in the health messages', () => {
  const health = ['Tailscale is starting.', 'You are logged out. The last login error was: authkey expired'];
  assert.equal(lastLoginError(health), 'authkey expired');
  assert.equal(lastLoginError(['You are logged out.']), '');
});
