// Triggers each failure that ClusterOS recognises in the log of the real k3s, and checks that the log contains the recorded line. The unit
// tests and the in-memory fake use the recorded lines (test/harness/k3s/recorded.ts).
import assert from 'node:assert/strict';
import { after, afterEach, before } from 'node:test';
import {
  type ByHand,
  joinToken,
  killK3s,
  logOf,
  removeK3s,
  startByHand,
  untilNodes,
} from '../../harness/k3s/k3s-by-hand.ts';
import { k3sPath } from '../../harness/k3s/k3s-cluster.ts';
import { recorded } from '../../harness/k3s/recorded.ts';
import type { Host } from '../../harness/lab/host.ts';
import { Lab } from '../../harness/lab/lab.ts';
import { missingForK3s } from '../../harness/lab/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const missing = missingForK3s();
const test = testUnless(missing, 600_000);
const secret = 'secret-of-the-lab';
let lab: Lab;
let server: Host;
let newcomer: Host;
let token = '';

before(async () => {
  if (missing !== undefined) return;
  lab = await Lab.start({ hosts: 2 });
  [server, newcomer] = lab.hosts as [Host, Host];
  await startByHand(server, 'server', { token: secret });
  await untilNodes(server, 1);
  token = joinToken(server);
});
after(() => lab?.stop());
afterEach(() => (missing === undefined ? removeK3s(newcomer) : undefined));

/** Replaces the parts of a log line that are different in every run. */
const essence = (line: string) =>
  line
    .replace(/^time="[^"]*"|^E\d{4} \S+ +\d+/, '')
    .replace(/[0-9a-f]{64}/g, 'HASH')
    .replace(/\d+\.\d+\.\d+\.\d+(:\d+)?/g, 'ADDRESS')
    .replace(/ContentLength=\d+/, 'ContentLength=N')
    .replace(/node-[a-z]/g, 'NODE');

/** Waits until k3s has logged one of these recorded lines. */
async function untilSaid(host: Host, ...names: (keyof typeof recorded)[]): Promise<void> {
  const wanted = names.map(name => essence(recorded[name]));
  const lines = () => logOf(host).split('\n');
  await waitFor(() => lines().some(line => wanted.includes(essence(line))) || undefined, {
    what: `the real k3s to log ${wanted.join(' or ')}`,
    timeoutMs: 90_000,
    explain: () =>
      lines()
        .filter(line => !line.startsWith('{'))
        .slice(-8)
        .join('\n'),
  });
}

const hash = (text: string) => text.split('::')[0];
const cases: readonly [keyof typeof recorded, 'server' | 'agent', () => Partial<ByHand>][] = [
  ['agentTokenRefused', 'agent', () => ({ token: `${hash(token)}::server:wrong` })],
  ['serverTokenRefused', 'server', () => ({ token: `${hash(token)}::server:wrong` })],
  ['agentOtherAuthority', 'agent', () => ({ token: `K10${'a'.repeat(64)}::server:${secret}` })],
  ['serverOtherAuthority', 'server', () => ({ token: `K10${'a'.repeat(64)}::server:${secret}` })],
  ['serverOtherSettings', 'server', () => ({ settings: { 'cluster-cidr': '10.99.0.0/16' } })],
  ['serverUnreachable', 'server', () => ({ joins: { ip: '100.64.0.9' } })],
  ['agentTokenMissing', 'agent', () => ({ token: '' })],
  ['agentTokenMalformed', 'agent', () => ({ token: 'K10abc::x:y' })],
  ['unknownSetting', 'agent', () => ({ settings: { 'no-such-flag': 1 } })],
  ['interfaceMissing', 'agent', () => ({ settings: { 'flannel-iface': 'tail0' } })],
  ['serverNameTaken', 'server', () => ({ settings: { 'node-name': server.name } })],
];

for (const [name, kind, change] of cases)
  test(`a k3s ${kind} logs the recorded line "${name}"`, async () => {
    await startByHand(newcomer, kind, { token, joins: server, ...change() });
    await untilSaid(newcomer, name);
  });

test('k3s logs the recorded lines for a reinstalled agent and for a deleted node', async () => {
  // Use a new node name, because the previous tests have left a node password for the old name.
  const settings = { 'node-name': 'node-z' };
  const join = () => startByHand(newcomer, 'agent', { token, joins: server, settings });
  const deleteNode = () => kubectl(['delete', 'node', 'node-z']);
  await join();
  await untilNodes(server, 2);
  await removeK3s(newcomer);
  await join();
  await untilSaid(newcomer, 'nodePasswordRejected');
  await deleteNode();
  await untilNodes(server, 2);
  await deleteNode();
  await untilSaid(newcomer, 'nodeDeleted');
});

test('k3s logs the recorded lines for a server without a majority and for a cluster reset', async () => {
  await startByHand(newcomer, 'server', { token, joins: server });
  // Until the second server is a voter, the first server alone is a majority.
  await waitFor(() => /Promoted learner/.test(logOf(server)) || undefined, {
    what: 'the second server to become a voter',
    timeoutMs: 180_000,
  });
  await removeK3s(newcomer);
  await killK3s(server);
  await startByHand(server, 'server', { token: secret });
  await untilSaid(server, 'quorumMissing', 'quorumMissingAtEtcd');
  await killK3s(server);
  const script = 'k3s server --cluster-reset > /var/log/k3s.log 2>&1';
  const { exitCode } = await server.run(['bash', '-c', script], {
    env: { PATH: k3sPath },
    timeoutMs: 300_000,
  });
  assert.equal(exitCode, 0, logOf(server).slice(-2000));
  await untilSaid(server, 'resetDone');
});

async function kubectl(args: readonly string[]): Promise<void> {
  const { exitCode, stderr } = await server.run(['k3s', 'kubectl', ...args], {
    env: { PATH: k3sPath },
    timeoutMs: 60_000,
  });
  assert.equal(exitCode, 0, stderr);
}
