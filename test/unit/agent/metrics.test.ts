// Tests the agent's metrics and its HTTP server.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { type TestContext, test } from 'node:test';
import { agentMetrics, type Metric, metricsText } from '../../../src/agent/http/metrics.ts';
import { httpHeaderBytesMax } from '../../../src/agent/limits.ts';
import { version } from '../../../src/api/version.ts';
import { probeTimeBoundsMs } from '../../../src/membership/counters.ts';
import { freePort } from '../../harness/free-port.ts';
import { bench, run, startAgent, stopAgent } from './agent-process.ts';
import { quietAgent } from './quiet-agent.ts';

test('metrics have the text format of Prometheus', () => {
  const metrics: readonly Metric[] = [
    ['dials_total', 'Dials.', 3],
    ['members', 'By state.', [[{ state: 'alive', name: 'a "b"\\\n' }, 1.5]]],
    [
      'time_seconds',
      'Times.',
      [
        [{ le: '+Inf' }, 2, '_bucket'],
        [{}, 0.5, '_sum'],
        [{}, 2, '_count'],
      ],
    ],
    ['nodes', 'None here.', []],
    ['process_memory_bytes', 'Memory.', 1e21],
  ];
  assert.equal(
    metricsText(metrics),
    `# HELP clusteros_dials_total Dials.
# TYPE clusteros_dials_total counter
clusteros_dials_total 3
# HELP clusteros_members By state.
# TYPE clusteros_members gauge
clusteros_members{state="alive",name="a \\"b\\"\\\\\\n"} 1.5
# HELP clusteros_time_seconds Times.
# TYPE clusteros_time_seconds histogram
clusteros_time_seconds_bucket{le="+Inf"} 2
clusteros_time_seconds_sum 0.5
clusteros_time_seconds_count 2
# HELP clusteros_nodes None here.
# TYPE clusteros_nodes gauge
# HELP process_memory_bytes Memory.
# TYPE process_memory_bytes gauge
process_memory_bytes 1e+21
`,
  );
});

/** The value of each sample, keyed by name and labels. */
const valuesIn = (metrics: readonly Metric[]) =>
  Object.fromEntries(
    metricsText(metrics)
      .split('\n')
      .filter(line => line !== '' && !line.startsWith('#'))
      .map(line => line.split(/ (?=[^ ]+$)/))
      .map(([name = '', value]) => [name.replace('clusteros_', ''), Number(value)]),
  );

/** Returns the inputs of the metrics for an agent whose counters all have different values. */
function busyAgent() {
  const { agent, states, measured } = quietAgent();
  const { counters } = agent.membership;
  Object.assign(counters, {
    suspicions: 1,
    deaths: 2,
    falseSuspicions: 3,
    falseDeaths: 4,
    refutations: 5,
    messagesSent: 6,
    messagesReceived: 7,
    dials: 8,
    tcpProbes: 9,
    repairs: 10,
  });
  for (const reason of ['bad-signature', 'bad-signature', 'forgotten'] as const) counters.reject(reason);
  Object.assign(agent, {
    inputsDropped: 11,
    consensus: { logIndexes: { last: 12, applied: 13 } },
    leadership: { role: 'leader', term: 14 },
  });
  Object.assign(agent.membership, {
    probes: { sent: 15, late: 16 },
    health: { score: 3, lapses: 17, lapseMs: 1800 },
    connected: () => new Set(['x', 'y']),
  });
  Object.assign(measured.transport, { shed: 19, dropped: 20 });
  Object.assign(measured.copies, {
    served: { token: 7, generation: 90_000 },
    standbys: () => [
      { token: 7, generation: 90_000 },
      { token: 7, generation: 88_500 },
      { token: 0, generation: 0 },
    ],
  });
  states.push('alive', 'alive', 'suspect', 'degraded', 'dead', 'left');
  return measured;
}

test('every value of the agent is exported, in base units', async () => {
  const values = valuesIn(agentMetrics(busyAgent()));
  const expected = {
    member_suspicions_total: 1,
    member_deaths_total: 2,
    false_suspicions_total: 3,
    false_deaths_total: 4,
    refutations_total: 5,
    membership_messages_sent_total: 6,
    membership_messages_received_total: 7,
    dials_total: 8,
    tcp_probes_total: 9,
    table_repairs_total: 10,
    'records_rejected_total{reason="bad-signature"}': 2,
    'records_rejected_total{reason="absurd"}': 0,
    'records_rejected_total{reason="forgotten"}': 1,
    inputs_dropped_total: 11,
    log_index: 12,
    applied_index: 13,
    election_term: 14,
    is_leader: 1,
    probes_total: 15,
    probe_failures_total: 16,
    own_health_score: 3,
    stalls_total: 17,
    stall_seconds_total: 1.8,
    streams: 2,
    handshakes_shed_total: 19,
    stream_messages_dropped_total: 20,
    'members{state="alive"}': 2,
    'members{state="suspect"}': 1,
    'members{state="degraded"}': 1,
    'members{state="dead"}': 1,
    'members{state="left"}': 1,
    state_copy_followers: 3,
    state_copies_current: 1,
    state_copy_lag_seconds: 1.5,
    [`build_info{version="${version}",nodejs="${process.version}"}`]: 1,
  };
  assert.deepEqual({ ...values, ...expected }, values);
  assert.ok((values.process_cpu_seconds_total ?? 0) > 0);
  assert.ok((values.process_resident_memory_bytes ?? 0) > 1e7);
  assert.ok(!JSON.stringify(values).includes('atlas'), 'no label contains the name of a member');
});

test('probe times are exported as a cumulative histogram in seconds', () => {
  const { agent, measured } = quietAgent();
  for (const rttMs of [0.5, 1, 3, 3, 700, 5000]) agent.membership.counters.probed(rttMs);
  const times = Object.entries(valuesIn(agentMetrics(measured))).filter(([name]) => /^probe_dur/.test(name));
  const bucket = (le: string) => new Map(times).get(`probe_duration_seconds_bucket{le="${le}"}`);
  assert.deepEqual(['0.001', '0.002', '0.005', '0.5', '1', '+Inf'].map(bucket), [2, 2, 4, 4, 5, 6]);
  assert.equal(times.length, probeTimeBoundsMs.length + 3);
  assert.deepEqual(times.slice(-2), [
    ['probe_duration_seconds_sum', 5.7075],
    ['probe_duration_seconds_count', 6],
  ]);
});

/** Flags and the address of an agent that serves HTTP on a free port. */
async function httpFlags(t: TestContext, enabled: 'auto' | 'false') {
  const { flags } = await bench(t);
  const port = await freePort();
  const settings = [`http.enabled=${enabled}`, `http.bind=127.0.0.1:${port}`];
  return {
    port,
    flags: [...flags, ...settings.map(each => `--set=${each}`)],
    ask: (path: string, options: RequestInit = {}) => fetch(`http://127.0.0.1:${port}${path}`, options),
  };
}

test('node-agent answers GET and HEAD requests until it stops', async t => {
  const { flags, ask } = await httpFlags(t, 'auto');
  const { child, log } = await startAgent(t, flags);
  assert.ok(!log.includes('http.failed'));
  const health = await ask('/healthz?verbose');
  assert.deepEqual([health.status, await health.text()], [200, 'ok\n']);
  const metrics = await ask('/metrics');
  assert.match(metrics.headers.get('content-type') ?? '', /^text\/plain; version=0\.0\.4/);
  assert.match(await metrics.text(), /^clusteros_members\{state="alive"\} 1$/m, 'the agent counts itself');
  const head = await ask('/metrics', { method: 'HEAD' });
  assert.deepEqual([head.status, await head.text()], [200, '']);
  assert.ok(Number(head.headers.get('content-length')) > 1000);
  for (const path of ['/metrics/', '/constructor', '/..//metrics', '/favicon.ico'])
    assert.equal((await ask(path)).status, 404, path);
  for (const method of ['POST', 'PUT', 'DELETE', 'OPTIONS', 'PATCH']) {
    const refused = await ask('/metrics', { method });
    assert.deepEqual([refused.status, refused.headers.get('allow')], [405, 'GET, HEAD'], method);
  }
  for (const { headers } of [metrics, health, await ask('/other'), await ask('/metrics', { method: 'POST' })])
    assert.deepEqual([headers.get('cache-control'), headers.get('connection')], ['no-store', 'close']);
  const long = await ask('/metrics', { headers: { 'X-Long': 'x'.repeat(httpHeaderBytesMax) } });
  assert.equal(long.status, 431);
  assert.equal(await stopAgent(child), 0);
});

// The timeout must stay below Node's default `headersTimeout` of 60 s, which would close the connections even without the agent's limits.
test('node-agent closes connections that never complete a request', { timeout: 50_000 }, async t => {
  const { port, flags } = await httpFlags(t, 'auto');
  const { child } = await startAgent(t, flags);
  await Promise.all(
    ['', 'GET /metrics HTTP/1.1\r\nHost: a\r\nX: '].map(first => untilClosed(t, port, first)),
  );
  assert.equal(await stopAgent(child), 0);
});

/** Starts a request, and waits until the server closes the connection. */
async function untilClosed(t: TestContext, port: number, first: string): Promise<void> {
  const socket = connect(port, '127.0.0.1');
  t.after(() => socket.destroy());
  await once(socket, 'connect');
  socket.write(first);
  // Keep sending single bytes, so that an idle timeout alone would not close the connection.
  const drip = setInterval(() => first !== '' && socket.write('x'), 500);
  // A reset also counts as closed, so do not use `once`, which rejects on an error.
  socket.on('error', () => {});
  socket.resume();
  await new Promise(resolve => socket.on('close', resolve));
  clearInterval(drip);
}

test('an agent whose HTTP port is in use runs without HTTP, unless HTTP is enabled explicitly', async t => {
  const { port, flags } = await httpFlags(t, 'auto');
  const server = createServer();
  await new Promise<void>(resolve => server.listen({ host: '127.0.0.1', port }, resolve));
  t.after(() => server.close());
  const { child, log } = await startAgent(t, flags);
  const warnings = log.split('\n').filter(line => line.includes('"level":"warn"'));
  assert.equal(warnings.length, 1, log);
  const { event, msg } = JSON.parse(warnings[0] ?? '');
  assert.equal(event, 'http.failed');
  const problem =
    /cannot serve HTTP on 127.0.0.1:\d+ \(.*address already in use.*\): choose another address with/;
  assert.match(msg, problem);
  await stopAgent(child);
  const { code, stderr } = await run(['start', ...flags, '--set', 'http.enabled=true']);
  assert.deepEqual([code, stderr.trim().split('\n').length], [1, 1], stderr);
  assert.match(stderr, problem);
});

test('if HTTP is disabled, the agent does not listen on the HTTP port', async t => {
  const { flags, ask } = await httpFlags(t, 'false');
  await startAgent(t, flags);
  await assert.rejects(ask('/healthz'), /fetch failed/);
});
