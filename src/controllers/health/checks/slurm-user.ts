// Keeps jobs away from a member whose account slurm has the wrong UID. The worker role does not start slurmd then, but one may be running.
import { ownNode, uidProblem } from '../../../integrations/slurm/plan/candidates.ts';
import type { Problem } from '../../../model/problems/catalogue.ts';
import type { HealthCheck } from '../check.ts';

export const slurmUserCheck: HealthCheck = {
  name: 'slurm-user',
  effect: 'drain',
  async run(_host, view): Promise<Problem | undefined> {
    const own = ownNode(view);
    return own ? uidProblem(view, own) : undefined;
  },
};
