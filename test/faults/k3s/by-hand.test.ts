// The real k3s without an agent. It must do what the in-memory fake does, and what the agent's code expects of it.
import { labTree } from '../../harness/cluster/cluster.ts';
import { untilBooted } from '../../harness/cluster/systemd-cluster.ts';
import { labFolder } from '../../harness/k3s/build.ts';
import { removeK3s, secret, startByHand, untilNodes } from '../../harness/k3s/k3s-by-hand.ts';
import { k3sLauncher } from '../../harness/k3s/package.ts';
import { Lab } from '../../harness/lab/lab.ts';
import { missingForK3s } from '../../harness/lab/requirements.ts';
import { sharedCluster } from '../../harness/rows/shared-cluster.ts';
import { etcdRows, fileRows } from './contracts.rows.ts';
import { logLineRows } from './log-lines.rows.ts';

/** node-a is the only server. node-d tries to join it, and loses its k3s after each row. */
const row = sharedCluster({
  missing: missingForK3s(),
  async start() {
    const lab = await Lab.start({ hosts: 4, tree: labTree(), seesTools: true });
    await Promise.all(lab.hosts.map(untilBooted));
    for (const host of lab.hosts) host.writeFile('/usr/bin/k3s', k3sLauncher(labFolder()), { mode: 0o755 });
    await startByHand(lab.host('node-a'), 'server', { token: secret });
    await untilNodes(lab.host('node-a'), 1);
    return lab;
  },
  settle: ({ d }) => removeK3s(d),
});

logLineRows(row);
fileRows(row);
etcdRows(row);
