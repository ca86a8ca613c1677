// Causes each failure that ClusterOS recognises in the log of k3s. The unit tests and the fake use the recorded lines (harness/k3s/recorded.ts).
import assert from 'node:assert/strict';
import { files } from '../../../src/integrations/k3s/names.ts';
import { exec } from '../../harness/exec.ts';
import { askEtcd } from '../../harness/k3s/inspect.ts';
import {
  type ByHand,
  joinToken,
  removeK3s,
  secret,
  startByHand,
  untilNodes,
  untilSaid,
} from '../../harness/k3s/k3s-by-hand.ts';
import type { recorded } from '../../harness/k3s/recorded.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';
import { waitFor } from '../../harness/wait-for.ts';

const wrongSecret = (token: string) => ({ token: `${token.split('::')[0]}::server:wrong` });
const otherAuthority = () => ({ token: `K10${'a'.repeat(64)}::server:${secret}` });

const cases: readonly [keyof typeof recorded, 'server' | 'agent', (token: string) => Partial<ByHand>][] = [
  ['agentTokenRefused', 'agent', wrongSecret],
  ['serverTokenRefused', 'server', wrongSecret],
  ['agentOtherAuthority', 'agent', otherAuthority],
  ['serverOtherAuthority', 'server', otherAuthority],
  ['serverOtherSettings', 'server', () => ({ settings: { 'cluster-cidr': '10.99.0.0/16' } })],
  ['serverUnreachable', 'server', () => ({ joins: { ip: '100.64.0.9' } })],
  ['agentTokenMissing', 'agent', () => ({ token: '' })],
  ['agentTokenMalformed', 'agent', () => ({ token: 'K10abc::x:y' })],
  ['unknownSetting', 'agent', () => ({ settings: { 'no-such-flag': 1 } })],
  ['interfaceMissing', 'agent', () => ({ settings: { 'flannel-iface': 'tail0' } })],
  ['serverNameTaken', 'server', () => ({ settings: { 'node-name': 'node-a' } })],
];

export function logLineRows(row: Row): void {
  for (const [name, kind, change] of cases)
    row(`a k3s ${kind} logs the recorded line "${name}"`, async ({ a, d }) => {
      const token = joinToken(a);
      await startByHand(d, kind, { token, joins: a, ...change(token) });
      await untilSaid(d, name);
    });

  // Each of these rows has a node name of its own, because the server keeps the password of a name.
  row('k3s logs the recorded lines for a reinstalled agent and for a deleted node', async ({ a, d }) => {
    const settings = { 'node-name': 'node-z' };
    const join = () => startByHand(d, 'agent', { token: joinToken(a), joins: a, settings });
    await join();
    await untilNodes(a, 2);
    await removeK3s(d);
    await join();
    await untilSaid(d, 'nodePasswordRejected');
    await exec(a, 'k3s kubectl delete node node-z');
    await untilNodes(a, 2);
    await exec(a, 'k3s kubectl delete node node-z');
    await untilSaid(d, 'nodeDeleted');
  });

  row('a server that is removed from etcd exits, and leaves a tombstone', async ({ a, d, undo }) => {
    const settings = { 'node-name': 'node-y' };
    const k3s = await startByHand(d, 'server', { token: joinToken(a), joins: a, settings });
    undo(() => exec(a, 'k3s kubectl delete node node-y --ignore-not-found'));
    const voter = async () =>
      (await askEtcd(a, 'list')).members.find(each => each.name?.startsWith('node-y-') && !each.isLearner);
    const { ID } = await waitFor(voter, { what: 'a second voter', timeoutMs: 180_000 });
    // etcd changes its members only after all have been connected for five seconds.
    await waitFor(() => askEtcd(a, 'remove', { ID }), { what: 'etcd to remove it', timeoutMs: 60_000 });
    await waitFor(() => !k3s.isRunning, { what: 'k3s to exit', timeoutMs: 60_000 });
    assert.equal((await d.run(['test', '-e', files.tombstone])).exitCode, 0);
  });
}
