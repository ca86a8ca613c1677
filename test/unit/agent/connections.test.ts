// Tests that connections nobody uses do not fill a member's connection limit.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { status } from '@grpc/grpc-js';
import { issueCredentials } from '../../../src/agent/identity/certificates.ts';
import { connectionIdleMs, memberSocketsMax } from '../../../src/agent/limits.ts';
import { PeerCalls } from '../../../src/agent/peers/calls.ts';
import { channelFor } from '../../../src/agent/peers/client.ts';
import type { PeerHandlers } from '../../../src/agent/peers/handlers.ts';
import { v1 } from '../../../src/api/proto.ts';
import { waitFor } from '../../harness/wait-for.ts';
import { identityOf, keysFrom, openLoopback } from './loopback.ts';

/** Returns a client whose first call has failed, because its peer closes every connection. */
async function failedClient(t: TestContext) {
  const onConnection = t.mock.fn();
  const server = createServer(socket => socket.destroy()).on('connection', onConnection);
  t.after(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const [secure, options] = channelFor(
    await issueCredentials(keysFrom('key').current, identityOf('a'), Date.now()),
  );
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const client = new v1.PeerService(address, secure, options);
  t.after(() => client.close());
  await assert.rejects(promisify(client.confirm).call(client, {}), { code: status.UNAVAILABLE });
  return { client, connections: () => onConnection.mock.callCount() };
}

test('a client that is closed after a failed connection does not connect again', async t => {
  const closed = await failedClient(t);
  closed.client.close();
  // The retries of an open client show that the closed client's backoff is over.
  const open = await failedClient(t);
  await waitFor(() => open.connections() >= 3, { what: 'two retries of the open client' });
  assert.equal(closed.connections(), 1);
});

test('a member that left its connections open, as in a power cut, can connect again', async t => {
  const handlers = Promise.resolve({ confirm: async () => ({ index: 7 }) } as unknown as PeerHandlers);
  const a = await openLoopback(t, 'a');
  const b = await openLoopback(t, 'b', { handlers, directory: { isAdmitted: () => true } });
  const calls = new PeerCalls(a.transport);
  t.after(() => calls.close());
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'], now: Date.now() });
  for (let n = 0; n < memberSocketsMax; n++) {
    const client = await calls.connect(b);
    t.after(() => client.close());
    await promisify(client.confirm).call(client, {});
  }
  await assert.rejects(calls.confirm(b), { code: status.UNAVAILABLE });
  t.mock.timers.tick(connectionIdleMs);
  t.mock.timers.reset();
  assert.deepEqual(await waitFor(() => calls.confirm(b), { what: 'a new connection' }), { index: 7 });
});
