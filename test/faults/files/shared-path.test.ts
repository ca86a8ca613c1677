// Backups, restores and moves of the storage, on three members whose homes are in a file system of the lab. node-d is no member.
import { fullLab, startCluster } from '../../harness/cluster/start.ts';
import { asRoot } from '../../harness/journey.ts';
import { sharedCluster } from '../../harness/rows/shared-cluster.ts';
import { automaticBackupRows } from './automatic-backup.rows.ts';
import { lostClusterRow } from './lost-cluster.rows.ts';
import { moveRows } from './moves.rows.ts';
import { repositoryRows } from './repository.rows.ts';
import { restoreRows } from './restores.rows.ts';
import { sharingRows } from './sharing.rows.ts';
import { usedMachineRows } from './used-machine.rows.ts';

const row = sharedCluster({
  async start() {
    // The automatic backup then has room for about 4 GiB.
    const lab = await startCluster({ ...fullLab, hosts: 4, diskGib: 16 });
    await asRoot(lab.host('node-a'), 'clusterctl project add vision --user ada; clusterctl user add bob');
    return { lab, members: lab.hosts.slice(0, 3) };
  },
});

automaticBackupRows(row);
restoreRows(row);
repositoryRows(row);
sharingRows(row);
moveRows(row);
usedMachineRows(row);
lostClusterRow(row);
