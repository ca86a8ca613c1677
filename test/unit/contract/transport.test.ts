// Runs the transport suite on the gRPC transport over loopback and on the simulator's fake.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TransportEvent } from '../../../src/agent/runtime/environment.ts';
import { VirtualNetwork } from '../../simulation/network.ts';
import { randomFrom } from '../../simulation/random.ts';
import { Timeline } from '../../simulation/timeline.ts';
import { identityOf, loopbackTransport } from '../agent/loopback.ts';
import { transportSuite } from './transport.suite.ts';

const grpcSide = (number: number, clusterKey: string, wallMs = () => Date.now()) =>
  loopbackTransport(identityOf(`side ${number}`), { clusterKey, wallMs });

async function until(done: () => boolean, what: string): Promise<void> {
  const deadline = performance.now() + 10_000;
  while (!done()) {
    assert.ok(performance.now() < deadline, `not within 10 s: ${what}`);
    await new Promise(resolve => setTimeout(resolve, 5));
  }
}

transportSuite('gRPC over mTLS', () => ({ side: (number, key) => grpcSide(number, key), until }));

for (const [what, days] of [
  ['ahead', 400],
  ['behind', -400],
] as const)
  test(`a node whose clock was ${what} can connect once the clock is correct`, async t => {
    let errorMs = days * 86_400_000;
    const a = await grpcSide(1, 'k', () => Date.now() + errorMs);
    const b = await grpcSide(2, 'k');
    const events: TransportEvent[] = [];
    for (const { transport, address } of [a, b]) {
      t.after(() => transport.close());
      await transport.open({ epoch: 1, boot: address, name: address, address }, event => events.push(event));
    }
    a.transport.dial(b.address);
    await until(() => events.some(({ kind }) => kind === 'unreachable'), 'the connection is refused');
    errorMs = 0;
    a.transport.dial(b.address);
    await until(() => events.filter(({ kind }) => kind === 'up').length === 2, 'both are up');
  });

transportSuite('the virtual network', () => {
  const timeline = new Timeline();
  const network = new VirtualNetwork(timeline, randomFrom(1));
  return {
    async side(number, key, place = number) {
      const { id } = identityOf(`side ${number}`);
      return { transport: network.transport(id, key), id, address: `100.64.0.${place}:7443` };
    },
    async until(done, what) {
      const limitMs = timeline.nowMs + 60_000;
      while (!done()) assert.ok(timeline.next(limitMs), `not within a virtual minute: ${what}`);
    },
  };
});
