// Tests requests between agents, including errors.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { status } from '@grpc/grpc-js';
import { handshakeBurst } from '../../../src/agent/limits.ts';
import { PeerCalls } from '../../../src/agent/peers/calls.ts';
import type { PeerHandlers } from '../../../src/agent/peers/handlers.ts';

import { openLoopback } from './loopback.ts';

/** @param started resolves when the agent has started */
async function openAgent(t: TestContext, name: string, started = Promise.resolve()) {
  /** Ids of nodes that this agent does not know, or that were removed. All others are admitted. */
  const [strangers, removed] = [new Set<string>(), new Set<string>()];
  const isAdmitted = (id: string) => !strangers.has(id) && !removed.has(id);
  const decided: string[] = [];
  const answers: PeerHandlers = {
    usage: async () => ({ load: 0.5, memoryAvailableMib: 1024 }),
    links: async ({ members }) => ({ links: members.map(member => ({ member, heardMs: name.length })) }),

    recordVersion: async () => ({ bootId: name, incarnation: 1 }),
    confirm: async () => ({ index: 7 }),
    handOver: async ({ target }) => ({ refused: `not to ${target}` }),
    expectKey: async () => ({ proof: name, using: '' }),
    describeCopy: async () => ({}),
    counterpart: async request => {
      if (!request.name.startsWith('slurm.')) throw new Error('k3s is not enabled on this agent');
      return { json: JSON.stringify(`${name} has a key`) };
    },
    decide: async ({ command, client, seq }) => {
      decided.push(`${command} of ${client} ${seq}`);
      return { refused: '' };
    },
  };
  const directory = { isAdmitted, isRemoved: (id: string) => removed.has(id) };
  const side = await openLoopback(t, name, { directory, handlers: started.then(() => answers) });
  const calls = new PeerCalls(side.transport);
  t.after(() => calls.close());
  return { ...side, calls, answers, decided, strangers, removed };
}

const pair = async (t: TestContext) => [await openAgent(t, 'a'), await openAgent(t, 'b')] as const;

test('a member answers each kind of request', async t => {
  const [{ calls }, b] = await pair(t);
  const links = await calls.links(b, ['x']);
  assert.deepEqual(
    links?.map(({ member, heardMs }) => [member, heardMs]),
    [['x', 1]],
  );
  assert.deepEqual(await calls.usage(b), { load: 0.5, memoryAvailableMib: 1024, gpus: [], disks: [] });
  assert.deepEqual(await calls.confirm(b), { index: 7 });
  assert.equal(await calls.handOver(b, 'c'), 'not to c');
  assert.deepEqual(await calls.expectKey(b, new Uint8Array()), { proof: 'b', using: '' });
  assert.equal(await calls.ask(b, 'slurm.keyHash', null), 'b has a key');
  await assert.rejects(calls.ask(b, 'slurm.epilogs', null), /invalid answer to slurm.epilogs/);
  const { refused } = await calls.decide(b, { kind: 'want-voters', count: 3 }, { client: 'c', seq: 2 });
  assert.equal(refused, '');
  assert.deepEqual(b.decided, ['{"kind":"want-voters","count":3} of c 2']);
});

test('the errors for failed requests contain the reason, and a gRPC code', async t => {
  const [{ calls }, b] = await pair(t);

  await assert.rejects(calls.ask(b, 'k3s.node', null), { message: 'k3s is not enabled on this agent' });
  await b.transport.close();
  await assert.rejects(calls.confirm(b), { code: status.UNAVAILABLE });
});

test('only admitted members may send requests', async t => {
  const [{ calls, id }, b] = await pair(t);
  const requests: Readonly<Record<keyof PeerHandlers, () => Promise<unknown>>> = {
    usage: () => calls.usage(b),
    links: () => calls.links(b, []),
    recordVersion: () => calls.recordVersion(b),
    confirm: () => calls.confirm(b),
    handOver: () => calls.handOver(b, ''),
    decide: () => calls.decide(b, { kind: 'want-voters', count: 3 }, { client: 'c', seq: 2 }),
    counterpart: () => calls.ask(b, 'slurm.keyHash', null),
    expectKey: () => calls.expectKey(b, new Uint8Array(32)),
    describeCopy: () => calls.describeCopy(b),
  };
  for (const [kind, request] of Object.entries(requests)) {
    b.strangers.add(id);
    const code = await request().then(
      answer => (answer === undefined ? status.PERMISSION_DENIED : status.OK),
      error => error.code,
    );
    assert.equal(code, status.PERMISSION_DENIED, kind);
    b.strangers.clear();
    assert.notEqual(await request(), undefined, kind);
  }
});

test('refused requests do not use up the handshake limit', async t => {
  const [{ calls, id }, b] = await pair(t);
  for (let n = 0; n < handshakeBurst; n++) {
    await assert.rejects(calls.ask(b, 'k3s.node', null), { code: status.UNKNOWN });
    b.strangers.add(id);
    await assert.rejects(calls.confirm(b), { code: status.PERMISSION_DENIED });
    b.strangers.clear();
  }
  assert.equal(b.transport.shed, 0);
});

test('the request after a timeout gets a new connection', async t => {
  const [a, b] = await pair(t);
  const connect = t.mock.method(a.transport, 'client');
  b.answers.counterpart = () => new Promise(() => {});
  await assert.rejects(a.calls.ask(b, 'slurm.keyHash', null, 50), { code: status.DEADLINE_EXCEEDED });
  assert.deepEqual(await a.calls.confirm(b), { index: 7 });
  assert.equal(connect.mock.callCount(), 2);
});

test('a removed node gets no stream and no answer', async t => {
  const [a, b] = await pair(t);
  b.removed.add(a.id);
  a.transport.dial(b.address);
  assert.equal((await a.until('unreachable')).reason, 'removed');
  await assert.rejects(a.calls.confirm(b), { code: status.PERMISSION_DENIED });
});

test('a request that arrives while the agent is starting is answered after the start', async t => {
  const started = Promise.withResolvers<void>();
  const [a, b] = [await openAgent(t, 'a'), await openAgent(t, 'b', started.promise)];
  const order: string[] = [];
  const reply = a.calls.confirm(b).finally(() => order.push('answered'));
  // Give the request time to arrive, with a later call that fails without reaching the handlers.
  const client = await a.calls.connect(b);
  await new Promise(resolve => client.fetchManifest({}).on('error', resolve));
  client.close();
  order.push('started');
  started.resolve();
  assert.deepEqual(await reply, { index: 7 });
  assert.deepEqual(order, ['started', 'answered']);
});

test('a request that fails late does not end the connection of a newer request', async t => {
  const [a, b] = await pair(t);
  const connect = t.mock.method(a.transport, 'client');
  const broken = (message: string) => Object.assign(new Error(message), { code: status.UNAVAILABLE });
  b.answers.handOver = () => Promise.reject(broken('broken'));
  const late = Promise.withResolvers<never>();
  const isAsked = Promise.withResolvers<void>();
  b.answers.counterpart = () => {
    isAsked.resolve();
    return late.promise;
  };
  const first = assert.rejects(a.calls.ask(b, 'slurm.keyHash', null), { message: 'too late' });
  await isAsked.promise;
  await assert.rejects(a.calls.handOver(b, ''), { message: 'broken' });
  const newer = a.calls.confirm(b);
  late.reject(broken('too late'));
  await first;
  assert.deepEqual(await newer, { index: 7 });
  await a.calls.confirm(b);
  assert.equal(connect.mock.callCount(), 2);
});
