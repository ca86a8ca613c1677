// Lists the steps that the active controller runs in every pass, once slurmctld is responding.

import { newProblem } from '../../../model/problems/catalogue.ts';
import type { ServiceRecord } from '../../../model/state/command.ts';
import type { Copies } from '../../../reconcile/copies.ts';
import type { Counterparts } from '../../../reconcile/counterparts.ts';
import type { Context } from '../../../reconcile/definition.ts';
import type { MaintenanceStep } from '../../../reconcile/step.ts';
import { keepNodeConf } from '../config/node-conf.ts';
import { slurmctld, slurmdbd } from '../daemons/daemons.ts';
import { reopenRotatedLog } from '../daemons/folders.ts';
import type { QueueUsers } from '../machine/user-check.ts';
import { keepSharedFolders } from '../submission/tables.ts';
import { recordOf } from '../unsaved-jobs/job-records.ts';
import { RepeatedJobs } from '../unsaved-jobs/repeated-jobs.ts';
import { offerUnrecorded } from '../unsaved-jobs/resubmit.ts';
import { unrecordedMutex } from '../unsaved-jobs/set-aside.ts';
import { endedAllocations, endedJobs } from './ended-jobs.ts';
import { expiredWorkspaces } from './expired-workspaces.ts';
import { keepNodes } from './node-states.ts';
import { StrandedJobs } from './stranded-jobs.ts';
import { submitterWatch } from './submitters.ts';

export function controllerMaintenance(parts: {
  readonly counterparts: Counterparts;
  readonly copies: Pick<Copies, 'problem'>;
  readonly queueUsers: QueueUsers;
  readonly record: (records: readonly ServiceRecord[]) => Promise<boolean>;
  readonly trustedMs?: Context['trustedMs'];
}): readonly MaintenanceStep[] {
  const { counterparts, copies, queueUsers, record, trustedMs } = parts;
  return [
    {
      what: 'cannot update the machines in slurmctld',
      warns: 'slurm-upkeep',
      async run(host, view) {
        await keepNodeConf(host, view, true);
        await keepSharedFolders(host, view);
        await keepNodes(host, view);
      },
    },
    {
      what: 'cannot look after the jobs of absent machines',
      warns: 'slurm-upkeep',
      run: new StrandedJobs().keep,
    },
    {
      what: 'cannot create a log file',
      async run(host) {
        for (const daemon of [slurmctld, slurmdbd]) await reopenRotatedLog(host, daemon);
      },
    },
    { what: 'cannot check whether jobs ended during the last failover', run: endedJobs(counterparts) },
    { what: 'cannot release the resources of ended jobs', run: endedAllocations(counterparts) },
    {
      what: 'cannot check whether jobs ran twice',
      warns: 'slurm-upkeep',
      run: new RepeatedJobs(counterparts, record).run,
    },
    {
      what: 'a failover would lose new jobs, because the queue cannot be copied',
      warns: 'slurm-upkeep',
      async run() {
        const problem = copies.problem();
        if (problem !== undefined) throw new Error(problem);
      },
    },
    { what: 'cannot check who may submit jobs', warns: 'slurm-upkeep', run: submitterWatch(counterparts) },
    {
      what: 'cannot end the notebooks and editors of expired users',
      warns: 'slurm-upkeep',
      run: expiredWorkspaces(trustedMs),
    },
    { what: 'cannot check the user IDs', run: queueUsers.check },
    {
      what: 'lost jobs have not been resubmitted yet',
      warns: 'slurm-upkeep',
      async run(host) {
        const problem = await unrecordedMutex.run(() =>
          offerUnrecorded(host, jobs => record(jobs.map(recordOf))),
        );
        return problem === undefined
          ? {}
          : { problems: [newProblem('jobs-not-resubmitted', { cause: problem })] };
      },
    },
  ];
}
