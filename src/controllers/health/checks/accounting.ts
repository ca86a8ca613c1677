// Checks on the controller that a finished job appears in the accounting.
import { jobRecords, outputOf } from '../../../integrations/slurm/commands.ts';
import { service } from '../../../integrations/slurm/names.ts';
import { ownNode } from '../../../integrations/slurm/plan/candidates.ts';
import type { Problem } from '../../../model/problems/catalogue.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import type { HealthCheck } from '../check.ts';

/** How long slurmctld may take to send a record, in seconds. */
const delayS = 20;

export function accountingCheck(): HealthCheck {
  /** Since when accounting has been ready here. A failover can lose earlier records, which says nothing about the present. */
  let sinceS: number | undefined;
  let foundId = '';
  return {
    name: 'accounting',
    effect: 'warn',
    async run(host, view): Promise<Problem | undefined> {
      const nowS = view.wallMs / 1000;
      const isReady = ownNode(view)?.reports.some(
        each => each.service === service && each.role === 'accounting' && each.state === 'ready',
      );
      sinceS = isReady ? (sinceS ?? nowS) : undefined;
      if (sinceS === undefined) return undefined;
      // The controller's own report shows it if slurmctld does not respond.
      const listed = await jobRecords(host, ['%A', '%e'], ['--states=completed,failed', '--sort=-e']).catch(
        () => undefined,
      );
      const [id = foundId] =
        listed?.records.find(([, endS]) => Number(endS) >= (sinceS ?? 0) && Number(endS) <= nowS - delayS) ??
        [];
      if (id === foundId) return undefined;
      const query = ['sacct', '--noheader', '--allocations', '--format=jobid', `--jobs=${id}`] as const;
      if ((await outputOf(host, 'querying the accounting', query)).trim() === '')
        return newProblem('jobs-unrecorded');
      foundId = id;
      return undefined;
    },
  };
}
