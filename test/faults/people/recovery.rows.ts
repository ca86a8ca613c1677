// The operator follows the documentation after two of three machines are lost.
import assert from 'node:assert/strict';
import { followDocsOn, membersOf, untilMember } from '../../harness/cluster/operator.ts';
import { exec } from '../../harness/exec.ts';
import { powerCut } from '../../harness/rows/faults.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';
import { serves } from '../../harness/slurm/slurm-controller.ts';

export function recoveryRows(row: Row): void {
  row(
    'she recovers from a lost majority, and removes a lost machine',
    async ({ a, b, c, inject, shows, spend }) => {
      spend();
      const [, powerOn] = await Promise.all([inject(powerCut(b)), inject(powerCut(c))]);
      await shows(a, 'quorum-lost');
      await followDocsOn('Recover from a lost majority', a);
      await exec(a, 'clusterctl wait --for leader --timeout 60s');
      await powerOn();
      await untilMember(a, c.name, member => serves(member, 'standby') || serves(member, 'controller'));
      await untilMember(a, b.name, ({ state }) => state === 'dead');
      await followDocsOn('Remove a machine', a);
      assert.deepEqual((await membersOf(a)).map(({ name }) => name).sort(), [a.name, c.name]);
    },
  );
}
