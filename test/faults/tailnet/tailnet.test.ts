// Tests on a real tailnet, with tailscaled and a kernel interface on each host, and headscale as the control server. They check that
// machines can sign in, find each other by their tag and recover from failures, and that our LocalAPI client works with a real tailscaled.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after } from 'node:test';
import { tailscaleLocalApi } from '../../../src/integrations/tailscale/local-api.ts';
import { membersIn, nameOf, type Status } from '../../../src/integrations/tailscale/schemas.ts';
import { buildTimeoutMs, seenTimeoutMs } from '../../harness/tailnet/limits.ts';
import type { TailnetHost } from '../../harness/tailnet/tailnet-host.ts';
import { TailnetLab, tag } from '../../harness/tailnet/tailnet-lab.ts';
import { missingForTailnet } from '../../harness/tailnet/tools.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';
import { localApiSuite } from '../../unit/contract/local-api.suite.ts';

const missing = missingForTailnet();
const test = testUnless(missing, 180_000);
const resolvConf = readFileSync('/etc/resolv.conf', 'utf8');

let tailnet: TailnetLab | undefined;
after(() => tailnet?.stop());

function world() {
  assert.ok(tailnet, 'the tailnet was not started');
  const [a, b, c, phone] = tailnet.hosts as [TailnetHost, TailnetHost, TailnetHost, TailnetHost];
  return { tailnet, a, b, c, phone };
}

/** The single-use key that the first machine used to sign in. */
let usedKey = '';

/** Settings for a personal device: it belongs to a user and has no tag. */
const phoneSettings = (url: string, key: string) => ({
  TAILSCALE_AUTHKEY: key,
  TAILSCALE_LOGIN_SERVER: url,
  TAILSCALE_TAGS: '',
  TAILSCALE_HOSTNAME: 'phone',
});

const namesOf = (seen: Status) => membersIn(seen, tag).map(nameOf).sort();

testUnless(missing, buildTimeoutMs)(
  'wait-for-tailscale reports a machine that is not signed in',
  async () => {
    const startedAt = performance.now();
    tailnet = await TailnetLab.start(4);
    console.log(`the tailnet was started in ${Math.round((performance.now() - startedAt) / 1000)} s`);
    const { exitCode, stderr } = await world().a.boot('wait-for-tailscale', '--timeout', '300ms');
    assert.equal(exitCode, 7);
    assert.match(stderr, /not signed in to a tailnet \(NeedsLogin\)/);
  },
);

test('three machines sign in with one key each and get an address, and so does a phone', async () => {
  const { tailnet, a, b, c, phone } = world();
  [usedKey = ''] = await Promise.all([a, b, c].map(host => tailnet.join(host)));
  phone.writeSettings(phoneSettings(tailnet.control.url, await tailnet.control.createKey({})));
  const { exitCode, stderr } = await phone.boot('tailscale-auth');
  assert.equal(exitCode, 0, stderr);
  for (const host of [a, b, c]) {
    const waited = await host.boot('wait-for-tailscale', '--timeout', '20s');
    assert.equal(waited.exitCode, 0, waited.stderr);
    const [address] = waited.stdout.split('\n');
    const { Self: self } = await tailnet.seenBy(host);
    assert.equal(self?.TailscaleIPs[0], address);
    const shown = await host.host.run(['ip', '-o', 'address', 'show', 'tailscale0']);
    assert.match(shown.stdout, new RegExp(` ${address}/32 `));
  }
});

test('members find each other by their tag, and the phone does not appear', async () => {
  const { tailnet, a, b, c } = world();
  for (const host of [a, b, c])
    await waitFor(async () => namesOf(await tailnet.seenBy(host)).length === 2, {
      what: `two peers on ${host.host.name}`,
      timeoutMs: seenTimeoutMs,
    });
  assert.deepEqual(namesOf(await tailnet.seenBy(a)), ['node-b', 'node-c']);
  const all = await tailscaleLocalApi(a.socketOutside).status();
  assert.ok(
    all.Peer.some(({ HostName }) => HostName === 'phone'),
    'tailscaled itself lists the phone',
  );
});

test('tailscale-auth does nothing on a machine that is signed in', async () => {
  const { tailnet, a } = world();
  const before = (await tailnet.seenBy(a)).Self;
  const { exitCode, stdout } = await a.boot('tailscale-auth');
  assert.equal(exitCode, 0);
  assert.match(stdout, /^nothing to do: node-a/);
  assert.deepEqual((await tailnet.seenBy(a)).Self, before);
});

test('packets between two members use a direct path, and the status shows this path', async () => {
  const { tailnet, a, b } = world();
  const address = (await tailnet.seenBy(b)).Self?.TailscaleIPs[0] ?? '';
  await waitFor(async () => await a.host.reaches(address), { what: `an answer from ${address}` });
  await waitFor(
    async () => {
      await a.host.reaches(address);
      return (await tailnet.seenBy(a)).Peer.some(each => nameOf(each) === 'node-b' && each.CurAddr !== '');
    },
    { what: 'a direct path', timeoutMs: seenTimeoutMs },
  );
});

localApiSuite(
  'real tailscaled',
  async () => {
    const { tailnet, a, b } = world();
    return {
      socket: a.socketOutside,
      peer: async () => {
        const { Self: self } = await tailnet.seenBy(b);
        return { stableId: self?.ID ?? '', address: self?.TailscaleIPs[0] ?? '' };
      },
    };
  },
  missing === undefined ? { timeout: 180_000 } : { skip: missing },
);

test("a user's node whose key has expired signs in again as the same node, with its settings", async () => {
  // headscale 0.29.2 never admits a tagged node again after its key has been expired manually.
  const { tailnet, phone } = world();
  const before = (await tailnet.seenBy(phone)).Self;
  assert.equal((await phone.tailscale('set', '--accept-routes')).exitCode, 0);
  await tailnet.control.expireNode(before?.ID ?? '');
  await waitFor(async () => (await tailnet.seenBy(phone)).BackendState === 'NeedsLogin', {
    what: 'the phone to need a login',
    timeoutMs: seenTimeoutMs,
  });
  const waited = await phone.boot('wait-for-tailscale', '--timeout', '300ms');
  assert.match(waited.stderr, /not signed in to a tailnet/);
  phone.writeSettings(phoneSettings(tailnet.control.url, await tailnet.control.createKey({})));
  const { exitCode, stderr } = await phone.boot('tailscale-auth');
  assert.equal(exitCode, 0, stderr);
  assert.match(stderr, /keeping existing Tailscale settings: --accept-routes/);
  assert.match((await phone.tailscale('debug', 'prefs')).stdout, /"RouteAll": true/);
  const { Self: self } = await tailnet.seenBy(phone);
  assert.deepEqual([self?.ID, self?.TailscaleIPs], [before?.ID, before?.TailscaleIPs]);
});

test('a used key and an expired key are reported with a hint', async () => {
  const { tailnet, phone } = world();
  await phone.logout();
  await waitFor(async () => (await tailnet.seenBy(phone)).BackendState === 'NeedsLogin', {
    what: 'the phone to need a login',
    timeoutMs: seenTimeoutMs,
  });
  const expired = await tailnet.control.createExpiredKey();
  for (const [key, words] of [
    [usedKey, /already used\nhint: create a new key/],
    [expired, /expired\nhint: create a new key/],
  ] as const) {
    phone.writeSettings(phoneSettings(tailnet.control.url, key));
    const { exitCode, stdout, stderr } = await phone.boot('tailscale-auth', '--timeout', '30s');
    assert.equal(exitCode, 4, `${stdout}${stderr}`);
    assert.match(stderr, words);
    assert.ok(!`${stdout}${stderr}`.includes(key), 'no key is printed');
  }
});

test('after tailscaled is killed and started again, the node and its address are the same', async () => {
  const { tailnet, b } = world();
  const before = (await tailnet.seenBy(b)).Self;
  await b.kill();
  const waited = await b.boot('wait-for-tailscale', '--timeout', '300ms');
  assert.equal(waited.exitCode, 7);
  assert.match(waited.stderr, /tailscaled is not running: nothing is listening/);
  await b.start();
  assert.equal((await b.boot('wait-for-tailscale', '--timeout', '30s')).exitCode, 0);
  const { Self: self } = await tailnet.seenBy(b);
  assert.deepEqual([self?.ID, self?.TailscaleIPs], [before?.ID, before?.TailscaleIPs]);
});

test('a node that was logged out and removed comes back with a new address, and the other members see the new node', async () => {
  const { tailnet, a, c } = world();
  const former = (await tailnet.seenBy(c)).Self;
  assert.ok(former);
  const peers = async () => membersIn(await tailnet.seenBy(a), tag).map(({ ID }) => ID);
  assert.ok((await peers()).includes(former.ID));
  await c.logout();
  await tailnet.control.removeNode(former.ID);
  await tailnet.join(c);
  const { Self: self } = await tailnet.seenBy(c);
  assert.ok(self);
  assert.notEqual(self.ID, former.ID);
  assert.notDeepEqual(self.TailscaleIPs, former.TailscaleIPs);
  const seesOnlyNew = async () => (await peers()).includes(self.ID) && !(await peers()).includes(former.ID);
  const what = 'node-a to see the new node instead of the old one';
  await waitFor(seesOnlyNew, { what, timeoutMs: seenTimeoutMs });
});

test('tailscaled that was switched off is reported, and tailscale-auth switches it on without a key', async () => {
  const { tailnet, b } = world();
  await b.tailscale('down');
  const waited = await b.boot('wait-for-tailscale', '--timeout', '300ms');
  assert.equal(waited.exitCode, 7);
  assert.match(waited.stderr, /switched off \(Stopped/);
  b.writeSettings({ TAILSCALE_LOGIN_SERVER: tailnet.control.url });
  const { exitCode, stdout, stderr } = await b.boot('tailscale-auth');
  assert.equal(exitCode, 0, stderr);
  assert.match(stdout, /^switched on: /);
});

test('a machine that boots while the control server is down does not use its key, and connects when the server is back', async () => {
  const { tailnet, b } = world();
  const before = (await tailnet.seenBy(b)).Self;
  await tailnet.control.kill();
  await b.kill();
  await b.start();
  const alone = await b.boot('tailscale-auth', '--timeout', '2s');
  assert.equal(alone.exitCode, 1, alone.stdout);
  assert.match(
    alone.stderr,
    /^error: tailscaled (has just started|is waiting for a response from its control server)/,
  );
  await tailnet.control.start();
  assert.equal((await b.boot('wait-for-tailscale', '--timeout', '60s')).exitCode, 0);
  assert.equal((await tailnet.seenBy(b)).Self?.ID, before?.ID);
});

test('the DNS settings of the test machine are unchanged', () => {
  assert.equal(readFileSync('/etc/resolv.conf', 'utf8'), resolvConf);
});
