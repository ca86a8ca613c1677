// Finds the jobs that SLURM still lists as running on a machine that is off.
import type { Host } from '../../../host/host.ts';
import { newProblem, type Problem } from '../../../model/problems/catalogue.ts';
import type { ServiceReport } from '../../../model/report.ts';
import { settingsIn } from '../../../model/slurm.ts';
import { someOf } from '../../../model/text.ts';
import type { ClusterView, ViewNode } from '../../../model/view.ts';
import { jobsShownMax, slurmdAnswerTimeoutMs } from '../limits.ts';
import { workerPort } from '../names.ts';
import { jobsOn } from './node-states.ts';

/** Jobs outlive the agent, so a member that is gone counts only if its slurmd is too. */
export async function hasLostJobs(host: Host, { state, ip }: ViewNode): Promise<boolean> {
  const isGone = state === 'dead' || state === 'left';
  return isGone && !(ip !== '' && (await host.accepts(ip, workerPort, slurmdAnswerTimeoutMs)));
}

export async function strandedJobs(host: Host, view: ClusterView): Promise<Partial<ServiceReport>> {
  const workers = view.nodes.filter(({ id }) =>
    view.assignments.some(each => each.node === id && each.role === 'worker'),
  );
  const lost = await Promise.all(workers.map(async each => ((await hasLostJobs(host, each)) ? [each] : [])));
  const problems: Problem[] = [];
  for (const { name } of lost.flat()) {
    const byUser = Map.groupBy(await jobsOn(host, name), ({ user }) => user);
    const texts = [...byUser].map(
      ([user, own]) => `${own.length === 1 ? 'job' : 'jobs'} ${someOf(own.map(({ id }) => id))} of ${user}`,
    );
    const jobs = someOf(texts, { shownMax: jobsShownMax });
    if (byUser.size > 0)
      problems.push(
        newProblem('jobs-stranded', { member: name, jobs, minutes: settingsIn(view).keepJobsMinutes }),
      );
  }
  return { problems };
}
