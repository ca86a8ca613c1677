// Contract of tailscaled's LocalAPI: the tests that the real tailscaled and the fake must both pass.
import assert from 'node:assert/strict';
import {
  type LocalApi,
  type LocalApiError,
  tailscaleLocalApi,
} from '../../../src/integrations/tailscale/local-api.ts';
import { membersIn } from '../../../src/integrations/tailscale/schemas.ts';

export interface LocalApiFixture {
  /** Socket of a running tailscaled whose tailnet has at least one peer. This node and the peer have the tag tag:cluster. */
  readonly socket: string;
  /** The stable ID and the IPv4 address of a peer. */
  readonly peer: { readonly stableId: string; readonly address: string };
}

/** Declares the suite, and resolves when it has run. @param declareTest `test`, or that of a running test */
export async function localApiSuite(
  name: string,
  fixture: LocalApiFixture,
  declareTest: (title: string, run: () => Promise<void>) => Promise<void>,
): Promise<void> {
  const tests: Promise<void>[] = [];
  const declare = (title: string, run: (api: LocalApi) => Promise<void>) =>
    tests.push(declareTest(`${name}: ${title}`, () => run(tailscaleLocalApi(fixture.socket))));

  declare('the status contains the address, stable ID and tags of this machine', async api => {
    const { BackendState, Self: self } = await api.status({ peers: false });
    assert.equal(BackendState, 'Running');
    assert.ok(self);
    assert.match(self.TailscaleIPs[0] ?? '', /^100\.(6[4-9]|[7-9]\d|1[01]\d|12[0-7])\./);
    assert.deepEqual(self.Tags, ['tag:cluster']);
    assert.ok(!(Date.parse(self.KeyExpiry) > 0), 'the key of a tagged node does not expire');
  });

  declare('the status lists the peers only on request', async api => {
    const { stableId, address } = fixture.peer;
    assert.deepEqual((await api.status({ peers: false })).Peer, []);
    const peer = membersIn(await api.status(), 'tag:cluster').find(({ ID }) => ID === stableId);
    assert.equal(peer?.TailscaleIPs[0], address);
  });

  declare('whois finds a peer by its address, with and without a port', async api => {
    const { stableId, address } = fixture.peer;
    for (const asked of [address, `${address}:7443`]) {
      const who = await api.whois(asked);
      assert.equal(who?.stableId, stableId);
      assert.deepEqual(who?.tags, ['tag:cluster']);
    }
  });

  declare('whois finds this machine', async api => {
    const status = await api.status({ peers: false });
    const who = await api.whois(status.Self?.TailscaleIPs[0] ?? '');
    assert.equal(who?.stableId, status.Self?.ID);
  });

  declare('whois returns undefined for an unused address and fails for an invalid one', async api => {
    assert.equal(await api.whois('100.127.255.254'), undefined);
    assert.equal(await api.whois('192.0.2.1:7443'), undefined);
    await assert.rejects(api.whois('atlas'), (error: LocalApiError) => error.status === 400);
  });

  declare('the settings of tailscaled can be read', async api => {
    assert.match((await api.prefs()).ControlURL, /^https?:/);
  });

  declare('a missing socket is reported as no-socket', async () => {
    const other = tailscaleLocalApi(`${fixture.socket}.none`);
    for (const ask of [other.status(), other.whois('100.64.0.1')])
      await assert.rejects(ask, (error: LocalApiError) => error.stage.name === 'no-socket');
  });
  await Promise.all(tests);
}
