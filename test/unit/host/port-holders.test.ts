// Tests whose programs are killed for a port. Journey 6 takes ports on a cluster.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Host } from '../../../src/host/host.ts';
import { evictUsers } from '../../../src/host/port-holders.ts';
import { MemoryHost } from './memory-host.ts';

/** Whether the user 20000 is evicted, if `ss` prints these lines once. */
async function isEvicted(...lines: readonly string[]): Promise<boolean> {
  const host = new MemoryHost();
  const answers = [lines.join('\n')];
  const run: Host['run'] = async program => ({
    exitCode: 0,
    stdout: (program === 'ss' && answers.shift()) || '',
    stderr: '',
  });
  await evictUsers(Object.assign(host, { run }), [649]);
  return host.files.has('/run/clusteros/evictions/20000-649');
}

const listener = (owner: string) =>
  `LISTEN 0      4096   0.0.0.0:649   0.0.0.0:*     ${owner}ino:12203 sk:a <->`;
const connection = 'ESTAB  0      0   100.64.0.2:649   100.64.0.1:804   uid:20000 ino:19865 sk:d <->';

test("a user is evicted for her socket, but not for a connection of root's NFS server that carries her UID", async () => {
  assert.equal(await isEvicted(listener('uid:20000 ')), true);
  assert.equal(await isEvicted(connection), true);
  assert.equal(await isEvicted(listener(''), connection), false);
});
