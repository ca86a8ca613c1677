// clusterctl passes on only the names that the operator has given or typed.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clusterctlWith } from './clusterctl.ts';

const reply = {
  changes: ['user bob is new'],
  reinstatements: [{ name: 'bob', rights: ['the account', 'the group sudo'] }],
};
const backups = [{ id: '4f2a91c0', cluster: 'lost' }];
const replies = {
  applyConfig: reply,
  importState: reply,
  restoreCluster: reply,
  listBackups: { backups },
  getConfig: {},
  listOperations: { operations: [{ outcome: 'done' }] },
};
const env = { EDITOR: 'true' };
const typesExpected = async (question: string) => /Type "(.*)"/.exec(question)?.[1] ?? '';

for (const command of [
  'config apply -f /dev/null',
  'config edit',
  'backup restore --file /dev/null',
  'backup restore --all',
]) {
  test(`${command}: --dry-run shows who would return`, async () => {
    const { stdout, stderr } = await clusterctlWith(replies, `${command} --dry-run`, { env });
    assert.match(stdout + stderr, /will reinstate what was removed from bob: the account, the group sudo/);
  });

  test(`${command}: neither --yes nor "yes" is a name`, async () => {
    for (const terminal of [{}, { ask: typesExpected }]) {
      const { code, stderr, requests } = await clusterctlWith(replies, `${command} --yes`, {
        env,
        ...terminal,
      });
      assert.deepEqual([code, requests], [2, []]);
      assert.match(stderr, /add --reinstate bob$/m);
    }
    const { code, requests } = await clusterctlWith(replies, command, { env, ask: async () => 'yes' });
    assert.deepEqual([code, requests], [1, []]);
  });

  test(`${command}: a typed name reaches the agent`, async () => {
    const { requests } = await clusterctlWith(replies, command, { env, ask: typesExpected });
    assert.partialDeepStrictEqual(requests[0]?.[1], { reinstate: ['bob'] });
  });
}

test('--reinstate can be repeated', async () => {
  const line = 'config apply -f /dev/null --reinstate bob --reinstate *@example.com';
  const { requests } = await clusterctlWith({ applyConfig: { changes: reply.changes } }, line);
  assert.partialDeepStrictEqual(requests[0]?.[1], { reinstate: ['bob', '*@example.com'] });
});
