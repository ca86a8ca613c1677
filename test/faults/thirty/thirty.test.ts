// The largest cluster that we promise. Thirty agents keep two cores busy, so it does as little as it can.
import assert from 'node:assert/strict';
import { prepareMembers, startAgents } from '../../harness/cluster/large-cluster.ts';
import { askJson } from '../../harness/rows/problems.ts';
import { sharedCluster } from '../../harness/rows/shared-cluster.ts';

const row = sharedCluster({
  async start() {
    const lab = await prepareMembers(30);
    // This ends when a job has run on all.
    await startAgents(lab.hosts);
    return lab;
  },
});

row('thirty machines form one cluster, and run a job on all', async ({ a, spend }) => {
  spend();
  assert.equal((await askJson(a, 'members')).length, 30);
});
