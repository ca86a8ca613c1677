// Attacks an agent's listener from a hostile device, with and without the cluster key.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { type TestContext, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { hostOf, portOf } from '../../../src/agent/address.ts';
import { recordSignerOf } from '../../../src/agent/identity/identity.ts';
import { strangerSocketsMax } from '../../../src/agent/limits.ts';
import { nextPublished } from '../../harness/next-published.ts';
import { waitFor } from '../../harness/wait-for.ts';
import { claimOf } from '../membership/records.ts';
import { identityOf, openLoopback } from './loopback.ts';

/** The first bytes of a TLS handshake record that announces 512 bytes (RFC 8446, section 5.1). */
const beginning = Buffer.from([0x16, 0x03, 0x01, 0x02, 0x00, 0x01]);

/** Opens `count` connections from the address `from`. */
async function flood(
  t: TestContext,
  address: string,
  from: string,
  count: number,
): Promise<readonly Socket[]> {
  const target = { host: hostOf(address), port: portOf(address), localAddress: from };
  const sockets = Array.from({ length: count }, () => connect(target));
  // If the agent closes a connection before it has read the data, the kernel resets the connection.
  for (const socket of sockets)
    socket.on('error', ({ code }: NodeJS.ErrnoException) => assert.match(code ?? '', /^(ECONNRESET|EPIPE)$/));
  t.after(() => {
    for (const socket of sockets) socket.destroy();
  });
  await Promise.allSettled(sockets.map(socket => once(socket, 'connect')));
  return sockets;
}

for (const [title, first] of [
  ['connections that stall during the handshake do not lock out other peers', beginning],
  ['an address may open only a few connections that send nothing', undefined],
] as const)
  test(title, async t => {
    const agent = await openLoopback(t, 'a');
    const sockets = await flood(t, agent.address, '127.0.0.66', 200);
    if (first) for (const socket of sockets) socket.write(first);
    await waitFor(() => sockets.filter(each => !each.destroyed).length <= strangerSocketsMax, {
      what: 'the agent to close most of them',
    });
    const member = await openLoopback(t, 'b');
    member.transport.dial(agent.address);
    await member.until('up');
  });

test('a connection that closes before its device is known is not reported', async t => {
  const [asked, answer] = [Promise.withResolvers<void>(), Promise.withResolvers<string>()];
  const refusalOf = () => {
    asked.resolve();
    return answer.promise;
  };
  const agent = await openLoopback(t, 'a', { gate: { device: '', refusalOf, mismatchOf: () => undefined } });
  const accepted = nextPublished('net.server.socket');
  const [socket] = await flood(t, agent.address, '127.0.0.66', 1);
  socket?.write(beginning);
  await asked.promise;
  socket?.resetAndDestroy();
  const { socket: agentSide } = await accepted;
  await waitFor(() => agentSide.destroyed, { what: 'the agent to notice the reset' });
  answer.resolve('unknown device');
  await setImmediate();
  assert.deepEqual(agent.events, []);
});

test('a malformed message ends only the stream of its sender', async t => {
  const [agent, member, hostile] = [
    await openLoopback(t, 'a'),
    await openLoopback(t, 'b'),
    await openLoopback(t, 'c'),
  ];
  for (const each of [member, hostile]) {
    each.transport.dial(agent.address);
    await each.until('up');
  }
  const payload = { kind: { toString: 1 } } as never;
  hostile.transport.send(agent.id, {
    layer: 'election',
    message: {
      kind: 'fetch-reply',
      clusterId: agent.id,
      prevLogIndex: 0,
      prevLogTerm: 0,
      commitIndex: 1,
      entries: [{ index: 1, term: 1, payload }],
    },
  });
  await agent.until('turned-away');
  const downs = agent.events.flatMap(event => (event.kind === 'down' ? [event.id] : []));
  assert.deepEqual(downs, [hostile.id]);
});

for (const [who, reason] of [
  ['a node with the cluster key', undefined],
  ['a removed node', 'removed'],
] as const)
  test(`a Hello with a malformed record from ${who} does not stop the agent`, async t => {
    const identity = identityOf('c');
    const services = [
      {
        service: 's',
        role: 'r',
        token: 1,
        step: '',
        reason: '',
        detail: '',
        state: { toString: 1, valueOf: 1 },
      },
    ];
    const body = JSON.stringify({ ...claimOf(identity.id), services });
    const signed = { body, publicKey: recordSignerOf(identity).publicKey, signature: '' };
    let checks = 0;
    const gate = {
      device: '',
      refusalOf: async () => undefined,
      mismatchOf: () => {
        checks += 1;
        return undefined;
      },
    };
    const agent = await openLoopback(t, 'a', { gate, directory: { isRemoved: () => reason === 'removed' } });
    const hostile = await openLoopback(t, 'c', {
      directory: { record: id => (id === identity.id ? ({ signed, facts: {} } as never) : undefined) },
    });
    hostile.transport.dial(agent.address);
    if (reason === undefined) await agent.until('up');
    else assert.equal((await hostile.until('unreachable')).reason, reason);
    assert.equal(checks, reason === undefined ? 1 : 0, 'the Hello of a removed node must not be read');
  });
