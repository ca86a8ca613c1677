// Three machines keep the shared folders, and a fourth is the lab's own server. `make soak CLUSTER=copies` has many more faults.
import { leaveLittleRoom } from '../../harness/cluster/replicated.ts';
import { formCluster, startCluster, storageLab } from '../../harness/cluster/start.ts';
import { startWebhook } from '../../harness/cluster/webhook.ts';
import { exec } from '../../harness/exec.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot, waitForHealthy } from '../../harness/journey.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import type { Host } from '../../harness/lab/host.ts';
import { cancelJobsAndSettle, sharedCluster } from '../../harness/rows/shared-cluster.ts';
import { failoverRows } from './failover.rows.ts';
import { fenceRows } from './fence.rows.ts';
import { plannedRows } from './planned.rows.ts';
import { powerRows } from './power.rows.ts';

async function start() {
  const lab = await startCluster({ ...storageLab, hosts: 4, members: 0 });
  const [a, b, c, nas] = lab.hosts as [Host, Host, Host, Host];
  const members = [a, b, c];
  for (const host of members) {
    await leaveLittleRoom(host);
    // The cluster must form although a user has taken the names of DRBD's locks.
    await exec(host, 'runuser -u nobody -- mkdir /run/lock/drbd-147-{140,141,142}');
  }
  await formCluster(members, storageLab);
  for (const host of members) await exec(host, 'rmdir /run/lock/drbd-147-*');

  nas.writeFile('/etc/exports', '/export *(rw,no_subtree_check)\n');
  await asRoot(nas, 'install -d -m 777 /export; touch /export/README; systemctl restart nfs-server');
  a.writeFile('/root/ping.txt', await startWebhook(nas));
  await asRoot(
    a,
    `install -d -o ada /srv/raid; touch /srv/raid/README; sync --file-system /
clusterctl home data add raid ${a.name}:/srv/raid --yes --timeout 5m
clusterctl home data add nas ${nas.ip}:/export --yes --timeout 5m
clusterctl cluster notify set ping.txt`,
  );
  await followDocs('Notice when all machines are off', shellOn(a, '/root'));
  await waitForHealthy(a);
  return { lab, members, nas };
}

const row = sharedCluster({
  missing: missingForKernel(),
  start,
  async settle(cluster) {
    // A row that has failed leaves its writers behind.
    for (const host of cluster.members) await host.run(['pkill', '--uid', 'ada', '--full', 'writer.py']);
    await cancelJobsAndSettle(cluster);
  },
});

fenceRows(row);
plannedRows(row);
failoverRows(row);
powerRows(row);
