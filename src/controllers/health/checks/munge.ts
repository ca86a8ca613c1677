// Checks that munged works. Without it, SLURM cannot start a job on this member.
import { mungeAnswers } from '../../../integrations/slurm/machine/munge.ts';
import { service } from '../../../integrations/slurm/names.ts';
import { ownNode } from '../../../integrations/slurm/plan/candidates.ts';
import type { Problem } from '../../../model/problems/catalogue.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import type { HealthCheck } from '../check.ts';

export const mungeCheck: HealthCheck = {
  name: 'munge',
  effect: 'block',
  async run(host, view): Promise<Problem | undefined> {
    const worker = ownNode(view)?.reports.find(each => each.service === service && each.role === 'worker');
    // A worker that cannot start for another reason may not have started munged at all.
    const isExpected =
      worker?.keyId !== undefined || (worker?.state === 'failing' && worker.step === 'munge');
    return !isExpected || (await mungeAnswers(host)) ? undefined : newProblem('munged-silent');
  },
};
