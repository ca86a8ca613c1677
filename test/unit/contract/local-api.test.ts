// Runs the LocalAPI suite on the fake tailscaled. test/faults/tailnet/agents.rows.ts runs it on a real one.
import { after, test } from 'node:test';
import { device, FakeTailscaled } from '../integrations/tailscale/fake-tailscaled.ts';
import { localApiSuite } from './local-api.suite.ts';

const fake = await FakeTailscaled.start();
after(() => fake.dispose());
fake.peers = [device('borea', 2, { Tags: ['tag:cluster'] })];

const peer = { stableId: 'n2CNTRL', address: '100.64.0.2' };
await localApiSuite('fake tailscaled', { socket: fake.socket, peer }, test);
