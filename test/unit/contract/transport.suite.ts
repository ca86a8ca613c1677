// Contract of `PeerTransport`: the tests that the real transport and the simulator's fake must both pass.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { PeerMessage, PeerTransport, TransportEvent } from '../../../src/agent/runtime/environment.ts';

/** A transport that is not open yet, and the address on which it will listen. */
export interface Side {
  readonly transport: PeerTransport;
  readonly id: string;
  readonly address: string;
}

export interface TransportFixture {
  /** Creates a side with the cluster key `key`. `number` selects its identity, and `place` its address (default: `number`). */
  side(number: number, key: string, place?: number): Promise<Side>;
  /** Waits until `done` returns true, and fails after a time limit. */
  until(done: () => boolean, what: string): Promise<void>;
}

const ping = (seq: number): PeerMessage => ({
  layer: 'membership',
  message: { kind: 'ping', seq, digest: 0, rttMs: 0, loss: 0, records: [] },
});

const open = async (t: TestContext, side: Side, epoch: number, boot = `boot ${side.address}`) => {
  t.after(() => side.transport.close());
  const events: TransportEvent[] = [];
  const greeting = { epoch, boot, name: `side-${side.id.slice(0, 4)}`, address: side.address };
  await side.transport.open(greeting, event => events.push(event));
  const count = (kind: TransportEvent['kind']) => events.filter(event => event.kind === kind).length;
  return { ...side, events, count };
};

/** Opens two sides of one cluster. */
const openPair = async (t: TestContext, fixture: TransportFixture) =>
  [await open(t, await fixture.side(1, 'k'), 1), await open(t, await fixture.side(2, 'k'), 1)] as const;

/** Opens two sides and connects them. */
const openConnected = async (t: TestContext, fixture: TransportFixture) => {
  const [a, b] = await openPair(t, fixture);
  a.transport.dial(b.address);
  await fixture.until(() => a.count('up') > 0 && b.count('up') > 0, 'both are up');
  return [a, b] as const;
};

/** Declares the suite for the transports that `makeFixture` creates. */
export function transportSuite(name: string, makeFixture: () => TransportFixture): void {
  connectionTests(name, makeFixture);
  failedDialTests(name, makeFixture);
  disconnectTests(name, makeFixture);
  addressTests(name, makeFixture);
}

function connectionTests(name: string, makeFixture: () => TransportFixture): void {
  test(`${name}: a dial connects two machines, and each machine gets the other machine's ID`, async t => {
    const fixture = makeFixture();
    const [a, b] = await openConnected(t, fixture);
    assert.deepEqual(a.events[0], { kind: 'up', id: b.id, address: b.address, epoch: 1 });
    assert.deepEqual(b.events[0], { kind: 'up', id: a.id, address: a.address, epoch: 1 });
  });

  test(`${name}: messages arrive in the order in which they were sent, both ways`, async t => {
    const fixture = makeFixture();
    const [a, b] = await openConnected(t, fixture);
    for (let seq = 1; seq <= 50; seq++) {
      a.transport.send(b.id, ping(seq));
      b.transport.send(a.id, ping(seq));
      // The fake delays each message at random, so send only one message at a time in each direction.
      await fixture.until(() => a.count('message') === seq && b.count('message') === seq, `message ${seq}`);
    }
    for (const side of [a, b]) {
      const seqs = side.events.flatMap(event =>
        event.kind === 'message' && event.message.message.kind === 'ping' ? [event.message.message.seq] : [],
      );
      assert.deepEqual(
        seqs,
        Array.from({ length: 50 }, (_, i) => i + 1),
      );
    }
  });

  test(`${name}: two nodes that dial each other at the same time keep one working stream`, async t => {
    const fixture = makeFixture();
    const [a, b] = await openPair(t, fixture);
    a.transport.dial(b.address);
    b.transport.dial(a.address);
    const settled = (side: typeof a) => side.count('up') > side.count('down');
    await fixture.until(() => settled(a) && settled(b), 'both are up');
    let seq = 0;
    const both = () => {
      seq += 1;
      a.transport.send(b.id, ping(seq));
      b.transport.send(a.id, ping(seq));
      return a.count('message') > 0 && b.count('message') > 0;
    };
    await fixture.until(both, 'messages pass both ways');
  });
}

function failedDialTests(name: string, makeFixture: () => TransportFixture): void {
  test(`${name}: a node with a different cluster key is refused, and both nodes get the reason`, async t => {
    const fixture = makeFixture();
    const a = await open(t, await fixture.side(1, 'k'), 1);
    const stranger = await open(t, await fixture.side(2, 'another'), 1);
    stranger.transport.dial(a.address);
    await fixture.until(
      () => stranger.count('unreachable') > 0 && a.count('turned-away') > 0,
      'both sides report the refusal',
    );
    const reported = stranger.events.find(event => event.kind === 'unreachable');
    assert.equal(reported?.kind === 'unreachable' && reported.reason, 'key-refused');
    const heard = a.events.find(event => event.kind === 'turned-away');
    assert.equal(heard?.kind === 'turned-away' && heard.reason, 'key-refused');
    assert.equal(a.count('up') + stranger.count('up'), 0, 'no stream is opened');
  });

  test(`${name}: a dial to a closed port reports the refusal`, async t => {
    const fixture = makeFixture();
    const a = await open(t, await fixture.side(1, 'k'), 1);
    const nobody = await fixture.side(2, 'k');
    a.transport.dial(nobody.address);
    await fixture.until(() => a.count('unreachable') > 0, 'unreachable');
    assert.equal(a.events[0]?.kind === 'unreachable' && a.events[0].reason, 'refused');
  });

  test(`${name}: a node that dials its own address gets an event about this`, async t => {
    const fixture = makeFixture();
    const a = await open(t, await fixture.side(1, 'k'), 1);
    a.transport.dial(a.address);
    await fixture.until(() => a.count('own-address') > 0, 'own address');
    assert.equal(a.count('up'), 0);
  });
}

function disconnectTests(name: string, makeFixture: () => TransportFixture): void {
  test(`${name}: when one node closes its transport, the other node reports that the stream is down`, async t => {
    const fixture = makeFixture();
    const [a, b] = await openConnected(t, fixture);
    await b.transport.close();
    await fixture.until(() => a.count('down') > 0, 'down');
    a.transport.send(b.id, ping(1));
  });

  test(`${name}: when one node disconnects a stream, the other node reports it as closed, not as reset, and the two nodes can connect again`, async t => {
    const fixture = makeFixture();
    const [a, b] = await openPair(t, fixture);
    for (const [near, far] of [
      [a, b],
      [b, a],
    ] as const) {
      const [ups, downs, ownDowns] = [far.count('up'), far.count('down'), near.count('down')];
      a.transport.dial(b.address);
      await fixture.until(() => far.count('up') > ups && near.count('up') > 0, 'both are up');
      near.transport.disconnect(far.id);
      await fixture.until(() => far.count('down') > downs, 'down');
      const down = far.events.findLast(event => event.kind === 'down');
      assert.deepEqual(down, { kind: 'down', id: near.id, reason: 'closed' });
      assert.equal(near.count('down'), ownDowns, 'the side that disconnects gets no event');
    }
  });
}

function addressTests(name: string, makeFixture: () => TransportFixture): void {
  test(`${name}: a TCP probe shows whether a port is open or refuses connections`, async t => {
    const fixture = makeFixture();
    const [a, b] = await openPair(t, fixture);
    const nobody = await fixture.side(3, 'k');
    a.transport.probeTcp(b.address);
    a.transport.probeTcp(nobody.address);
    await fixture.until(() => a.count('tcp-probed') === 2, 'both answers');
    const outcomes = a.events.flatMap(event =>
      event.kind === 'tcp-probed' ? [[event.address, event.outcome]] : [],
    );
    assert.deepEqual(
      outcomes.toSorted(),
      [
        [b.address, 'accepted'],
        [nobody.address, 'refused'],
      ].toSorted(),
    );
    assert.equal(
      b.count('turned-away') + b.count('up'),
      0,
      'the other side reports nothing about a TCP probe',
    );
  });

  test(`${name}: after a node has moved to a new address, it announces this address and no longer listens at the old one`, async t => {
    const fixture = makeFixture();
    const [a, b] = await openPair(t, fixture);
    const { address } = await fixture.side(3, 'k');
    await b.transport.move(address);
    a.transport.dial(address);
    await fixture.until(() => a.count('up') > 0 && b.count('up') > 0, 'both are up');
    a.transport.disconnect(b.id);
    b.transport.dial(a.address);
    await fixture.until(() => a.count('up') > 1, 'the other way');
    const up = a.events.findLast(event => event.kind === 'up');
    assert.deepEqual(up, { kind: 'up', id: b.id, address, epoch: 1 });
    a.transport.disconnect(b.id);
    a.transport.dial(b.address);
    await fixture.until(() => a.count('unreachable') > 0, 'nothing listens at the previous address');
  });

  test(`${name}: two nodes with the same identity both get an event about the duplicate`, async t => {
    const fixture = makeFixture();
    const a = await open(t, await fixture.side(1, 'k'), 3);
    const clone = await open(t, await fixture.side(1, 'k', 2), 4, 'another boot');
    clone.transport.dial(a.address);
    await fixture.until(
      () => a.count('duplicate-identity') > 0 && clone.count('duplicate-identity') > 0,
      'both sides report it',
    );
    assert.deepEqual(a.events, [{ kind: 'duplicate-identity', address: clone.address, epoch: 4 }]);
    assert.deepEqual(clone.events, [{ kind: 'duplicate-identity', address: a.address, epoch: 3 }]);
  });
}
