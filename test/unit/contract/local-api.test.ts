// Runs the LocalAPI suite on the fake tailscaled. test/faults/tailnet/tailnet.test.ts runs it on a real one.
import { after } from 'node:test';
import { device, FakeTailscaled } from '../integrations/tailscale/fake-tailscaled.ts';
import { localApiSuite } from './local-api.suite.ts';

const fake = await FakeTailscaled.start();
after(() => fake.dispose());

localApiSuite('fake tailscaled', async () => {
  fake.peers = [device('borea', 2, { Tags: ['tag:cluster'] })];
  return {
    socket: fake.socket,
    peer: async () => ({ stableId: 'n2CNTRL', address: '100.64.0.2' }),
  };
});
