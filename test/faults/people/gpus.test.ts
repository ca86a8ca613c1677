// How three unlike members share their cards and cores, with the real SLURM. The cards and the processors are stand-ins, so no host may reboot.
import { missingForBrowser } from '../../harness/cluster/browser.ts';
import { type Researchers, startResearchers } from '../../harness/cluster/researchers.ts';
import { giveSize } from '../../harness/cluster/sizes.ts';
import { cards } from '../../harness/gpu/recorded.ts';
import { giveCards, untilGres } from '../../harness/gpu/stand-ins.ts';
import { waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { missingForFleet } from '../../harness/release/site.ts';
import { cancelJobsAndSettle, sharedCluster } from '../../harness/rows/shared-cluster.ts';
import { cardRows } from './cards.rows.ts';
import { driverRows } from './drivers.rows.ts';
import { jobDefaultRows } from './job-defaults.rows.ts';
import { limitRows } from './limits.rows.ts';
import { pageRows } from './page.rows.ts';

const machines = {
  'node-a': { sockets: 1, coresPerSocket: 8, threadsPerCore: 2, gpus: [cards.p400, cards.a6000] },
  'node-b': { sockets: 2, coresPerSocket: 12, threadsPerCore: 1, gpus: [cards.t4, cards.t4, cards.t4] },
  'node-c': { sockets: 1, coresPerSocket: 8, threadsPerCore: 1, gpus: [cards.strixHalo, cards.rx7900] },
};

async function prepare(host: Host): Promise<void> {
  if (host.name === 'node-d') return;
  const machine = machines[host.name as 'node-a'];
  await giveSize(host, { ...machine, memoryGib: 7 });
  await giveCards(host, machine.gpus);
}

/** NVIDIA's device files appear only at their first use, and the graphics in node-c's processor are not offered. */
async function untilAllOffered({ a, b, c }: Researchers): Promise<void> {
  await untilGres(a, 'gpu:p400:1,gpu:a6000:1');
  await untilGres(b, 'gpu:t4:3');
  await untilGres(c, 'gpu:rx7900xtx:1');
}

const row = sharedCluster<Researchers>({
  missing: missingForBrowser() ?? missingForFleet(),
  async start() {
    const lab = await startResearchers({ prepare });
    await untilAllOffered(lab);
    await waitForHealthy(lab.a);
    return lab;
  },
  async settle(cluster) {
    await cancelJobsAndSettle(cluster);
    await untilAllOffered(cluster);
  },
});

jobDefaultRows(row);
limitRows(row);
cardRows(row);
pageRows(row);
driverRows(row);
