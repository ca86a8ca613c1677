// What the operator does, on three members that were set up as the documentation says. They have real logind, polkit and node_exporter, and
// no accounting. node-d has the package. node-e and node-f run this computer's programs.
import { missingForBrowser } from '../../harness/cluster/browser.ts';
import { loginPackages } from '../../harness/cluster/cluster.ts';
import { bareLab, startCluster } from '../../harness/cluster/start.ts';
import { asRoot, waitForHealthy } from '../../harness/journey.ts';
import { debianTree } from '../../harness/lab/debian-tree.ts';
import type { Host } from '../../harness/lab/host.ts';
import { sharedCluster } from '../../harness/rows/shared-cluster.ts';
import { absenceRows } from './absence.rows.ts';
import { commandRows } from './commands.rows.ts';
import { machineRows } from './machines.rows.ts';
import { monitoringRows } from './monitoring.rows.ts';
import { processRows } from './processes.rows.ts';
import { recoveryRows } from './recovery.rows.ts';

/** Each machine has two accounts of its own, with open homes on node-d. */
async function prepare(host: Host): Promise<void> {
  const exporter = 'ARGS="--collector.disable-defaults --collector.processes"\n';
  host.writeFile('/etc/default/prometheus-node-exporter', exporter);
  host.writeFile(
    '/etc/systemd/system/node-agent.service.d/http.conf',
    '[Service]\nEnvironment=CLUSTEROS_HTTP_BIND=0.0.0.0:7480\n',
  );
  await asRoot(
    host,
    `useradd -m -u 1000 owner; useradd -m -u 1001 carol; chmod ${host.name === 'node-d' ? 755 : 700} /home/*
systemctl daemon-reload; systemctl restart polkit prometheus-node-exporter; sync --file-system /`,
  );
}

const row = sharedCluster({
  missing: missingForBrowser(),
  async start() {
    const tree = Array(4).fill(
      debianTree('trixie', [...loginPackages, 'polkitd', 'prometheus-node-exporter']),
    );
    const lab = await startCluster({ ...bareLab, hosts: 6, tree, prepare });
    const a = lab.host('node-a');
    await asRoot(
      a,
      "ssh-keygen -q -t ed25519 -N '' -f key; for name in ada bob; do clusterctl user add $name --ssh-key key.pub; done",
    );
    await waitForHealthy(a);
    return { lab, members: lab.hosts.slice(0, 3) };
  },
});

commandRows(row);
processRows(row);
monitoringRows(row);
absenceRows(row);
machineRows(row);
recoveryRows(row);
