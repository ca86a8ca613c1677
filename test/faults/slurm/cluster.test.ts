// SLURM and the health checks on three members, with the packaged units.
import { slurmLab } from '../../harness/slurm/slurm-lab.ts';
import { crowdingRows } from './crowding.rows.ts';
import { daemonRows } from './daemons.rows.ts';
import { drainRows } from './drains.rows.ts';
import { failoverRows } from './failover.rows.ts';
import { mungeRows } from './munge.rows.ts';
import { newcomerRows } from './newcomers.rows.ts';
import { recoveryRows } from './recovery.rows.ts';
import { settingRows } from './settings.rows.ts';
import { unsavedRows } from './unsaved.rows.ts';

const row = slurmLab();

settingRows(row);
failoverRows(row);
unsavedRows(row);
mungeRows(row);
daemonRows(row);
drainRows(row);
crowdingRows(row);
newcomerRows(row);
recoveryRows(row);
