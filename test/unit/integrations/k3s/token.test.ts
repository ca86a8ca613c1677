// Tests how the server token is replaced while Kubernetes is running. A datastore can be opened only with its own token, so the order of
// the steps matters.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { files } from '../../../../src/integrations/k3s/names.ts';
import { type K3sBench, readyBench } from './bench.ts';

const servers = (bench: K3sBench) => bench.having('server').map(name => bench.node(name));
const keyIdsOf = (bench: K3sBench) =>
  servers(bench).map(({ reports }) => reports.find(({ role }) => role === 'server')?.keyId);

/** Runs passes until all servers use the current token. Returns the smallest number of servers that were running at the same time. */
async function untilReplaced(bench: K3sBench): Promise<number> {
  let least = 3;
  const wanted = `key-${bench.secrets.get('k3s/server.token')?.[0]}`;
  for (let round = 0; round < 400 && !keyIdsOf(bench).every(id => id === wanted); round++) {
    await bench.round();
    least = Math.min(least, bench.nodes.filter(({ machine }) => bench.k3s.isUp(machine)).length);
  }
  assert.deepEqual([...new Set(keyIdsOf(bench))], [wanted]);
  return least;
}

test('servers restart one at a time with the new token, and agents keep running', async () => {
  const bench = await readyBench(4);
  const before = new Map(bench.nodes.map(({ name, machine }) => [name, machine.life?.pid]));
  bench.replaceToken();
  assert.ok((await untilReplaced(bench)) >= 2, 'two servers always run');
  const names = bench.having('server');
  for (const { name, machine } of bench.nodes)
    assert.equal(machine.life?.pid !== before.get(name), names.includes(name), name);
  bench.k3s.check(bench.reported);
});

test('the replacement continues after the coordinator has failed, and after a server was switched off', async () => {
  const bench = await readyBench(4);
  const coordinator = bench.coordinator();
  const other = servers(bench).find(each => each !== coordinator);
  assert.ok(other);
  bench.replaceToken();
  // The coordinator has encrypted the datastore with the new token. Its machine then fails before any server has restarted.
  const secret = () => coordinator.machine.host.text(files.serverToken).trim().split(':').at(-1);
  await bench.until(() => bench.k3s.opensWith(secret() ?? ''), 'the datastore to have the new token');
  bench.lose(coordinator);
  await bench.rounds(30);
  coordinator.state = 'alive';
  await untilReplaced(bench);
  bench.lose(other);
  bench.replaceToken();
  await bench.rounds(60);
  other.state = 'alive';
  await untilReplaced(bench);
});

test('the token can be replaced again before any server has restarted', async () => {
  const bench = await readyBench(4);
  bench.replaceToken();
  const { machine } = bench.coordinator();
  const secret = () => machine.host.text(files.serverToken).trim().split(':').at(-1) ?? '';
  await bench.until(() => bench.k3s.opensWith(secret()), 'the datastore to have the new token');
  bench.replaceToken();
  await untilReplaced(bench);
  assert.ok(bench.k3s.opensWith(secret()));
});
