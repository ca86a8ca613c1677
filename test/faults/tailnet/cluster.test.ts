// A cluster and its people on a real tailnet, whose policy has only the grants that ClusterOS prints.
import { missingForBrowser } from '../../harness/cluster/browser.ts';
import { sharedCluster } from '../../harness/rows/shared-cluster.ts';
import { missingForTailnet } from '../../harness/tailnet/tools.ts';
import { accessRows } from './access.rows.ts';
import { notebookRows } from './notebooks.rows.ts';
import { ownerRows } from './owners.rows.ts';
import { portRows } from './ports.rows.ts';
import { startTailnetCluster, type Tailnet } from './start.ts';

const row = sharedCluster<Tailnet>({
  missing: missingForTailnet() ?? missingForBrowser(),
  start: startTailnetCluster,
});

accessRows(row);
portRows(row);
notebookRows(row);
ownerRows(row);
