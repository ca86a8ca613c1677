// Data folders, a NAS, the room in the replicated folders, sessions and a desktop: what needs real NFS or control groups.
import { startKernelLab } from '../../harness/files/kernel-lab.ts';
import { followDocs } from '../../harness/guide.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import { missingFor } from '../../harness/lab/requirements.ts';
import { sharedCluster } from '../../harness/rows/shared-cluster.ts';
import { dataAccessRows } from './data-access.rows.ts';
import { dataFolderRows } from './data-folders.rows.ts';
import { desktopRows } from './desktop.rows.ts';
import { nasHomesRow } from './nas-homes.rows.ts';
import { outageRows } from './outages.rows.ts';
import { roomRows } from './room.rows.ts';
import { sessionRows } from './sessions.rows.ts';

const row = sharedCluster({
  missing: missingForKernel() ?? missingFor({ busybox: 'busybox-static' }),
  start: () =>
    startKernelLab({
      shareHomes: shell => followDocs('clusterctl home set replicated', shell),
      addImages: shell =>
        followDocs('clusterctl home data add images atlas:/mnt/raid', shell, { values: { atlas: 'node-b' } }),
    }),
});

sessionRows(row);
dataAccessRows(row);
dataFolderRows(row);
outageRows(row);
roomRows(row);
desktopRows(row);
nasHomesRow(row);
