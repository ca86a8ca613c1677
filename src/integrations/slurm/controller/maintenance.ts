// Lists the steps that the active controller runs in every pass, once slurmctld is responding.
import type { ServiceRecord } from '../../../model/state/command.ts';
import type { Copies } from '../../../reconcile/copies.ts';
import type { Counterparts } from '../../../reconcile/counterparts.ts';
import type { MaintenanceStep } from '../../../reconcile/step.ts';
import { keepNodeConf } from '../config/node-conf.ts';
import { slurmctld, slurmdbd } from '../daemons/daemons.ts';
import { reopenRotatedLog } from '../daemons/folders.ts';
import type { QueueUsers } from '../machine/user-check.ts';
import { recordOf } from '../unsaved-jobs/job-records.ts';
import { repeatedJobs } from '../unsaved-jobs/repeated-jobs.ts';
import { offerUnrecorded } from '../unsaved-jobs/resubmit.ts';
import { unrecordedMutex } from '../unsaved-jobs/set-aside.ts';
import { endedAllocations, endedJobs } from './ended-jobs.ts';
import { keepNodes } from './node-states.ts';
import { submitterWatch } from './submitters.ts';

export function controllerMaintenance(parts: {
  readonly counterparts: Counterparts;
  readonly copies: Pick<Copies, 'problem'>;
  readonly queueUsers: QueueUsers;
  readonly record: (records: readonly ServiceRecord[]) => Promise<boolean>;
}): readonly MaintenanceStep[] {
  const { counterparts, copies, queueUsers, record } = parts;
  return [
    {
      problem: 'cannot update the nodes in slurmctld',
      warns: true,
      async run(host, view) {
        await keepNodeConf(host, view, true);
        await keepNodes(host, view);
      },
    },
    {
      problem: 'cannot create a log file',
      async run(host) {
        for (const daemon of [slurmctld, slurmdbd]) await reopenRotatedLog(host, daemon);
      },
    },
    { problem: 'cannot check whether jobs ended during the last failover', run: endedJobs(counterparts) },
    { problem: 'cannot release the resources of ended jobs', run: endedAllocations(counterparts) },
    { problem: 'cannot check whether jobs ran twice', run: repeatedJobs(counterparts, record) },
    {
      problem: 'a failover would lose new jobs, because the queue cannot be copied',
      warns: true,
      async run() {
        const problem = copies.problem();
        if (problem !== undefined) throw new Error(problem);
      },
    },
    { problem: 'cannot check who may submit jobs', warns: true, run: submitterWatch(counterparts) },
    {
      problem: 'cannot check the user IDs',
      // Skip this check if an earlier step has set `detail`. A report can describe only one problem, and the earlier steps find more urgent
      // problems.
      run: async (host, view, { detail }) => (detail === '' ? queueUsers.check(host, view) : {}),
    },
    {
      problem: 'lost jobs have not been resubmitted yet',
      warns: true,
      async run(host, _view, { detail }) {
        const problem = await unrecordedMutex.run(() =>
          offerUnrecorded(host, jobs => record(jobs.map(recordOf))),
        );
        return { detail: [detail, problem].filter(Boolean).join('; ') };
      },
    },
  ];
}
