// Clean and used machines become clusters with the lines of "make serve" and "clusterctl invite". Both labs share one release.
import { missingForRegistry } from '../../harness/containers/registry.ts';
import { missingForFleet } from '../../harness/release/site.ts';
import { sharedCluster } from '../../harness/rows/shared-cluster.ts';
import { accountRows } from './accounts.rows.ts';
import { containerRows } from './containers.rows.ts';
import { distributionRows, nextReleaseRow } from './distributions.rows.ts';
import { imageRows } from './images.rows.ts';
import { type Mixed, startMixed } from './mixed.ts';
import { refusalRows } from './refusals.rows.ts';
import { securityRows } from './security.rows.ts';
import { serveRows } from './serve.rows.ts';
import { leaveRow, startUsed, type Used } from './used.ts';

const onUsed = sharedCluster<Used>({ missing: missingForFleet(), start: startUsed });
refusalRows(onUsed);
accountRows(onUsed);
leaveRow(onUsed);

const onMixed = sharedCluster<Mixed>({
  missing: missingForFleet() ?? missingForRegistry(),
  start: startMixed,
});
distributionRows(onMixed);
containerRows(onMixed);
imageRows(onMixed);
serveRows(onMixed);
securityRows(onMixed);
nextReleaseRow(onMixed);
