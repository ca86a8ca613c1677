// Two machines keep the shared folders. Only one of them votes, and that one serves.

import { addDisk } from '../../harness/cluster/data-folders.ts';
import { leaveLittleRoom, pairIn } from '../../harness/cluster/replicated.ts';
import { formCluster, startCluster, storageLab } from '../../harness/cluster/start.ts';
import { asRoot } from '../../harness/journey.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import { askJson } from '../../harness/rows/problems.ts';
import { cancelJobsAndSettle, sharedCluster } from '../../harness/rows/shared-cluster.ts';
import { waitFor } from '../../harness/wait-for.ts';
import { damageRows } from './damage.rows.ts';
import { lockRows } from './locks.rows.ts';
import { versionRows } from './versions.rows.ts';
import { voterRows } from './voter.rows.ts';

const row = sharedCluster({
  missing: missingForKernel(),
  async start() {
    const lab = await startCluster({ ...storageLab, hosts: 2, members: 0 });
    for (const host of lab.hosts) {
      await asRoot(host, `${addDisk('/mnt/raid')}; install -m 666 /dev/null /mnt/raid/lock`);
      await leaveLittleRoom(host);
    }
    await formCluster(lab.hosts, storageLab);
    return lab;
  },
  async settle(cluster) {
    const { a, members } = cluster;
    // A row that has failed leaves its writers behind.
    for (const host of members) await host.run(['pkill', '--uid', 'ada', '--full', 'writer.py']);
    const servesAndLeads = async () =>
      (await pairIn(members)).server.name === (await askJson(a, 'status')).leader;
    await waitFor(servesAndLeads, { what: 'the voter to serve', timeoutMs: 240_000 });
    await cancelJobsAndSettle(cluster);
  },
});

lockRows(row);
versionRows(row);
damageRows(row);
voterRows(row);
