// Tests that a caller on the port for users cannot make the agent keep large requests in memory, or outlast her account.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, type IncomingHttpHeaders } from 'node:http2';
import type { TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { status } from '@grpc/grpc-js';
import { RemoteAccess } from '../../../src/agent/http/remote-access.ts';
import { callsPerConnectionMax, messageBytesMax, requestArrivalMs } from '../../../src/agent/limits.ts';
import type { AdminContext, AdminMethod } from '../../../src/agent/request/handler.ts';
import { remotePort } from '../../../src/api/limits.ts';
import { apiMethods } from '../../../src/api/proto.ts';
import { realHost } from '../../../src/host/host.ts';
import { isRoot } from '../../harness/lab/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const test = testUnless(isRoot() ? undefined : `needs root to listen on port ${remotePort}`, 60_000);
let servers = 0;

/** Serves the port on a loopback address, and connects to it as a user with this role. */
async function sessionOf(t: TestContext, role: string) {
  servers += 1;
  const ip = `127.45.${process.pid % 256}.${servers}`;
  const agent = {
    state: {
      settings: {
        access: { version: 1, settings: { entries: [{ who: 'ada@example.com', role, account: 'ada' }] } },
        users: { version: 1, settings: { users: [{ name: 'ada', uid: 20_000, expires: '2027-09-30' }] } },
      },
    },
    wallMs: 0,
    records: () => [],
    until: () => sleep(50),
  };
  const owner = { stableId: 'n', name: 'laptop', tags: [], login: 'ada@example.com', isShared: false };
  const access = new RemoteAccess({
    admin: { agent } as unknown as AdminContext,
    tailnet: { ip, ownerOf: async () => owner },
    routes: {},
  });
  await waitFor(() => realHost().accepts(ip, remotePort, 1000), { what: 'the agent to listen' });
  const session = connect(`http://${ip}:${remotePort}`);
  t.after(() => {
    session.destroy();
    access.close();
  });
  await once(session, 'remoteSettings');
  /** Announces a request of the largest size, but sends only its beginning. Resolves with the agent's gRPC status. */
  const beginRequest = async (method: AdminMethod) => {
    const path = apiMethods[method].path;
    const stream = session.request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc' });
    const beginning = Buffer.alloc(1000);
    beginning.writeUInt32BE(messageBytesMax, 1);
    stream.write(beginning);
    const [headers] = (await once(stream, 'response')) as [IncomingHttpHeaders];
    return Number(headers['grpc-status']);
  };
  return { session, beginRequest, agent };
}

test("a viewer's large request is refused before it has arrived", async t => {
  const { session, beginRequest } = await sessionOf(t, 'viewer');
  assert.equal(session.remoteSettings.maxConcurrentStreams, callsPerConnectionMax);
  assert.equal(await beginRequest('GetStatus'), status.RESOURCE_EXHAUSTED);
  assert.equal(await beginRequest('ImportState'), status.PERMISSION_DENIED);
});

test("an administrator's unfinished request is discarded", async t => {
  const { beginRequest } = await sessionOf(t, 'administrator');
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const ticks = setInterval(() => t.mock.timers.tick(requestArrivalMs), 50);
  const code = await beginRequest('ImportState');
  clearInterval(ticks);
  t.mock.timers.reset();
  assert.equal(code, status.DEADLINE_EXCEEDED);
});

test("an administrator's connection ends when her account expires", async t => {
  const { session, agent } = await sessionOf(t, 'administrator');
  session.on('error', () => session.destroy());
  agent.wallMs = Date.parse('2027-09-30');
  await waitFor(async () => session.closed || session.destroyed, {
    what: 'the agent to close the connection',
  });
});
