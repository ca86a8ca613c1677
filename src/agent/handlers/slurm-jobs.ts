// Handles the admin API requests that are specific to SLURM jobs.

import { service } from '../../integrations/slurm/names.ts';
import { recoveredJobsIn } from '../../integrations/slurm/unsaved-jobs/job-records.ts';
import type { Handler } from '../request/handler.ts';
import { denied, rejected } from '../request/refusal.ts';
import { askHolder } from './workload.ts';

export const recoveredJobs: Handler<'ListRecoveredJobs'> = async ({ agent }) => ({
  jobs: recoveredJobsIn(agent.state.serviceRecords.filter(each => each.service === service)).map(job => ({
    ...job,
    task: String(job.task ?? ''),
  })),
});

/** Cancels a SLURM job. A viewer can cancel only their own jobs. */
export const cancelJob: Handler<'CancelJob'> = async (admin, { id }) => {
  const { name, grantee, role, account } = admin.caller;
  const isLimited = role === 'viewer';
  if (isLimited && account === '')
    throw denied(
      grantee === ''
        ? `${name} cannot cancel jobs: run "scancel ${id}" as the job's owner`
        : `${name} is not linked to a cluster account: ask an administrator to run "clusterctl user access grant ${grantee} viewer --account USER"`,
    );
  await askHolder(admin, service, 'slurm.cancelJob', {
    id,
    account: isLimited ? account : '',
    by: account || name,
  }).catch(({ message }: Error) => {
    throw rejected('not-cancelled', message);
  });
  return {};
};
