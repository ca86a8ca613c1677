import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { heartbeatGroup } from '../../../src/controllers/notifications/heartbeat.ts';
import { reportText } from '../../../src/model/report.ts';
import type { ClusterView } from '../../../src/model/view.ts';
import { MemoryHost } from '../host/memory-host.ts';
import { clusterView, viewNode } from '../model/views.ts';

/** The member `a`, and a service that answers its pings. */
async function benchOf(t: TestContext) {
  const bench = { leader: 'a', httpStatus: 200, pings: [] as string[] };
  const server = createServer(({ method, url }, response) => {
    bench.pings.push(`${method} ${url}`);
    response.writeHead(bench.httpStatus).end();
  }).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}/hidden`;
  const group = heartbeatGroup({ leader: async () => bench.leader });
  const passAt = (seconds: number, change: Partial<ClusterView> = {}) =>
    group.pass(
      new MemoryHost(),
      clusterView({
        self: { id: 'a', name: 'a', ip: '' },
        nodes: [viewNode({ id: 'a' })],
        settings: { notify: { version: 1, settings: { format: 'off', heartbeat: true } } },
        secret: () => Buffer.from(address),
        nowMs: 1000 * seconds,
        ...change,
      }),
      () => {},
    );
  return { bench, passAt };
}

test('the leader pings every 30 s, also without a webhook', async t => {
  const { bench, passAt } = await benchOf(t);
  for (const seconds of [0, 10, 29, 30, 59]) assert.deepEqual(await passAt(seconds), []);
  assert.deepEqual(bench.pings, ['GET /hidden', 'GET /hidden']);
});

test('a follower, a leader without a majority, and a cluster without the setting are silent', async t => {
  const { bench, passAt } = await benchOf(t);
  await passAt(0, { isCurrent: false });
  await passAt(60, { settings: {} });
  bench.leader = 'b';
  await passAt(120);
  assert.deepEqual(bench.pings, []);
});

test('a ping that fails is reported until one succeeds, without its secret path', async t => {
  const { bench, passAt } = await benchOf(t);
  bench.httpStatus = 404;
  await passAt(0);
  const text = (await passAt(10)).map(reportText).join();
  assert.match(text, /answered with HTTP status 404/);
  assert.doesNotMatch(text, /hidden/);
  bench.httpStatus = 200;
  assert.deepEqual(await passAt(30), []);
});
