// Three machines with the real k3s. The containers are simulated; ../pods has real ones.
import { missingForBrowser } from '../../harness/cluster/browser.ts';
import { missingK3sPackage } from '../../harness/k3s/package.ts';
import { missingForFleet } from '../../harness/release/site.ts';
import { sharedCluster } from '../../harness/rows/shared-cluster.ts';
import { namespaceRows, revocationRows, workloadRows } from './access.rows.ts';
import { backupRows, lostClusterRows, snapshotRows } from './datastore.rows.ts';
import { settleKubernetes, startKubernetes } from './k3s-cluster.ts';
import { quotaRows, shareRows } from './limits.rows.ts';
import { nodeRows } from './nodes.rows.ts';
import { policyRows } from './policies.rows.ts';
import { departureRows, serverRows } from './servers.rows.ts';

const row = sharedCluster({
  missing: missingForFleet() ?? missingForBrowser() ?? missingK3sPackage(),
  start: startKubernetes,
  settle: settleKubernetes,
});

namespaceRows(row);
workloadRows(row);
revocationRows(row);
policyRows(row);
nodeRows(row);
quotaRows(row);
shareRows(row);
snapshotRows(row);
backupRows(row);
lostClusterRows(row);
// Only these rows have three servers.
serverRows(row);
departureRows(row);
