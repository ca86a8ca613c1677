// Runs the README's demo, which checks by itself what it shows. This is the one real cluster of `make test`.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { missingForServices } from '../../harness/agents/service-cluster.ts';
import { testUnless } from '../../harness/test-unless.ts';

testUnless(missingForServices())(
  'the demo runs a job on three machines, and its queue survives the loss of the leader',
  async () => {
    const { stdout } = await promisify(execFile)(
      process.execPath,
      [`${import.meta.dirname}/../../harness/demo/demo.ts`],
      {
        env: { ...process.env, KEEP: '' },
      },
    );
    assert.match(stdout, /loses power.*\$ cat result\nevaluated\n/s);
  },
);
