// Runs the contract tests for the Kubernetes API and etcd against the real programs. The in-memory fake must pass the same tests
// (test/unit/contract/kube.test.ts).
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';
import { after } from 'node:test';
import { fileURLToPath } from 'node:url';
import { joinToken, startByHand, untilNodes } from '../../harness/k3s/k3s-by-hand.ts';
import { k3sPath } from '../../harness/k3s/k3s-cluster.ts';
import type { Host } from '../../harness/lab/host.ts';
import { Lab } from '../../harness/lab/lab.ts';
import { missingForK3s } from '../../harness/lab/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(missingForK3s(), 1_200_000);
const suite = fileURLToPath(new URL('../../harness/fixtures/kube-on-host.ts', import.meta.url));
let lab: Lab | undefined;
after(() => lab?.stop());

test('the real Kubernetes API and etcd pass the same tests as the in-memory fake', async () => {
  lab = await Lab.start({ hosts: 3 });
  const [first, second, worker] = lab.hosts as [Host, Host, Host];
  await startByHand(first, 'server', { token: 'secret-of-the-lab' });
  await untilNodes(first, 1);
  const join = { token: joinToken(first), joins: first };
  await startByHand(second, 'server', join);
  await startByHand(worker, 'agent', join);
  await untilNodes(first, 3);
  const hosts = lab.hosts.map(host => ({
    name: host.name,
    enter: host.enterCommand(),
    disk: host.outside('/var/log').replace(/\/var\/log$/, ''),
  }));
  // Enter only the network namespace, because the tests must still be able to kill processes on the other hosts.
  const enter = [
    '--target',
    String(first.initPid),
    '--net',
    '--',
    process.execPath,
    '--test-reporter=spec',
    suite,
  ];
  const child = spawn('nsenter', enter, {
    env: {
      ...process.env,
      KUBE_SUITE: JSON.stringify({ hosts, path: k3sPath }),
      NODE_TEST_CONTEXT: undefined,
    },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const exited = new Promise<number | null>(resolve => child.once('close', resolve));
  const said = await Promise.all([text(child.stdout), text(child.stderr)]);
  assert.equal(await exited, 0, said.join('\n'));
  assert.match(said[0], /pass [1-9]\d+/);
});
