// What researchers do on three members: jobs, workspaces, notebooks and workflows. node-a has two cards, and only node-c may lose power.
import { missingForBrowser } from '../../harness/cluster/browser.ts';
import { loginPackages } from '../../harness/cluster/cluster.ts';
import { giveUv, giveWheels } from '../../harness/cluster/people.ts';
import { type Researchers, startResearchers } from '../../harness/cluster/researchers.ts';
import { giveSize } from '../../harness/cluster/sizes.ts';
import { stopTunnels } from '../../harness/cluster/tunnels.ts';
import { workflowPackages } from '../../harness/cluster/wheels.ts';
import { exec } from '../../harness/exec.ts';
import { cards } from '../../harness/gpu/recorded.ts';
import { giveCards } from '../../harness/gpu/stand-ins.ts';
import type { Host } from '../../harness/lab/host.ts';
import { cancelJobsAndSettle, sharedCluster } from '../../harness/rows/shared-cluster.ts';
import { endingRows } from './endings.rows.ts';
import { environmentRows } from './environment.rows.ts';
import { firstJobRows } from './first-jobs.rows.ts';
import { jobFileRows } from './job-files.rows.ts';
import { jobPortRows } from './job-ports.rows.ts';
import { jobScriptRows } from './job-scripts.rows.ts';
import { notebookRows } from './notebooks.rows.ts';
import { privacyRows } from './privacy.rows.ts';
import { workflowRows } from './workflows.rows.ts';

/** Gives a host what misleads MPI and PyTorch: a LAN of its own, a docker0 with the usual address, and its name at 127.0.1.1. */
async function putAtOwnSite(host: Host): Promise<void> {
  const lan = `192.168.${host.ip.split('.')[3]}`;
  await exec(
    host,
    `echo 127.0.1.1 ${host.name} >>/etc/hosts; : >/etc/resolv.conf
for each in docker0=172.17.0.1/16 lan0=${lan}.2/24; do
  name=\${each%=*}; ip link add $name type veth peer name $name-end; ip address add \${each#*=} dev $name; ip link set $name up; ip link set $name-end up
done
ip route replace default via ${lan}.1`,
  );
}

async function prepare(host: Host): Promise<void> {
  if (host.name === 'node-d') return;
  await putAtOwnSite(host);
  if (host.name === 'node-c') return;
  await giveSize(host, { sockets: 1, coresPerSocket: 12, threadsPerCore: 1, memoryGib: 16 });
  if (host.name === 'node-a') await giveCards(host, [cards.t4, cards.t4]);
}

const row = sharedCluster<Researchers>({
  missing: missingForBrowser(),
  async start() {
    const lab = await startResearchers({ packages: [...loginPackages, 'python3-torch'], prepare });
    await giveUv(lab);
    for (const names of [workflowPackages, ['tensorboard']]) giveWheels(lab.outside, names);
    return lab;
  },
  async settle(cluster) {
    await stopTunnels(cluster.outside);
    await cancelJobsAndSettle(cluster);
  },
});

firstJobRows(row);
jobScriptRows(row);
jobFileRows(row);
environmentRows(row);
privacyRows(row);
endingRows(row);
jobPortRows(row);
notebookRows(row);
workflowRows(row);
