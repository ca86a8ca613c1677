// Uses the testbed as CONTRIBUTING.md describes it, and checks what its power cut loses.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageFile } from '../../harness/cluster/installed-package.ts';
import { must } from '../../harness/command.ts';
import { missingForSystemd } from '../../harness/lab/requirements.ts';
import { missingForPackage } from '../../harness/package/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(missingForSystemd() ?? missingForPackage());
const bed = (...args: string[]) =>
  must(join(import.meta.dirname, '../../harness/bed'), [`test-${process.pid}`, ...args], {
    env: { CLUSTEROS_TEST_PACKAGE: packageFile() },
    timeoutMs: 900_000,
  });

test('a testbed runs a job, and its power cut loses only what was not synced', t => {
  bed('up', '3', '2');
  t.after(() => bed('down'));
  assert.throws(() => bed('up', '1'), /already running/);
  bed('on', 'a', 'clusterctl wait --for healthy --for members=2 && clusterctl user add ada');
  assert.equal(bed('as', 'b', 'ada', 'srun -N2 hostname | sort'), 'node-a\nnode-b\n');
  bed('install', 'c');
  bed('on', 'c', 'cd /root; echo kept >synced; sync synced .; echo lost >>synced');
  bed('off', 'c');
  assert.throws(() => bed('on', 'c', 'true'), /node-c is off/);
  bed('boot', 'c');
  assert.equal(readFileSync(`${bed('root', 'c').trim()}/root/synced`, 'utf8'), 'kept\n');
  assert.match(bed('on', 'c', 'cat /etc/clusteros/node.yaml'), /^bind: 100.64.0.3:7443/);
});
