// Completes a join: another member starts a job on this one. Only that shows that munge, the firewalls and the Prolog work together.
import { Backoff } from '../../../host/backoff.ts';
import { textOf } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { isHere } from '../../../model/drains.ts';
import type { Problem } from '../../../model/problems/catalogue.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import type { ServiceReport } from '../../../model/report.ts';
import { withProblems } from '../../../model/report.ts';
import type { RequestOf } from '../../../model/requests.ts';
import type { ClusterView } from '../../../model/view.ts';
import type { Counterparts } from '../../../reconcile/counterparts.ts';
import type { SlurmNode } from '../commands.ts';
import { service } from '../names.ts';

/** A job that does nothing needs less than a second. srun waits for ever if a firewall drops the node's answer. */
const jobTimeoutS = 20;
/** The controller may just be restarting, or the other member may be at fault. */
const quietFailures = 2;

/** Runs a job as root. Resolves with the problem; empty if the job has run. */
export async function runTrial(
  host: Host,
  { node, partition }: RequestOf<'slurm.runTrial'>,
): Promise<string> {
  const srun = async (...options: readonly string[]) => {
    const job = ['srun', ...options, `--nodelist=${node}`, '--chdir=/', '--export=NONE', '/bin/true'];
    const { exitCode, stderr } = await host.run('timeout', ['--kill-after=3', String(jobTimeoutS), ...job], {
      timeoutMs: (jobTimeoutS + 5) * 1000,
    });
    if (exitCode === 0) return '';
    const error = stderr.split('\n').find(line => line.includes('error'));
    return [124, 137].includes(exitCode) ? 'it hangs' : (error ?? `srun exited with ${exitCode}`);
  };
  const job = [
    '--job-name=clusteros-join',
    '--time=1',
    '--mem=32',
    '--immediate=5',
    `--partition=${partition}`,
  ];
  const problem = partition === '' ? undefined : await srun(...job);
  // A node can be full for days from its first second, or in no partition. A task needs no allocation (srun(1), --no-allocate).
  return problem === undefined || problem.includes('Unable to allocate resources')
    ? await srun('--no-allocate')
    : problem;
}

export class Trial {
  /** Has the assignment and the name with which the trial has passed. */
  readonly #file: string;
  readonly #counterparts: Counterparts;
  readonly #attempts = new Backoff(2000, 60_000);
  #failures = 0;
  #problem: Problem | undefined;

  constructor(file: string, counterparts: Counterparts) {
    this.#file = file;
    this.#counterparts = counterparts;
  }

  /** Returns the report of a registered worker, which is `ready` without a reason only after a job has run. */
  async after(
    host: Host,
    view: ClusterView,
    ready: ServiceReport,
    node: SlurmNode | undefined,
  ): Promise<ServiceReport> {
    const { self } = view;
    const goal = `${view.clusterId} ${ready.token} ${self.name}`;
    if ((await textOf(host, this.#file)) === goal) return ready;
    if (this.#attempts.tryNow(view.nowMs)) {
      const others = view.nodes.filter(
        each =>
          each.id !== self.id &&
          isHere(each) &&
          each.reports.some(its => its.service === service && its.role === 'worker' && its.state === 'ready'),
      );
      const starter = others[this.#failures % others.length];
      const request = { node: self.name, partition: node?.partitions[0] ?? '' };
      // The first member has only itself.
      const problem = starter
        ? await this.#counterparts.ask(starter, 'slurm.runTrial', request, 3 * jobTimeoutS * 1000)
        : await runTrial(host, request);
      if (problem === '') {
        await host.writeFile(this.#file, goal, { mode: 0o600 });
        return ready;
      }
      this.#failures += 1;
      this.#problem = newProblem('job-failed', {
        starter: starter?.name ?? self.name,
        why: problem ?? 'no answer',
      });
    }
    if (this.#failures <= quietFailures)
      return { ...ready, state: 'starting', step: 'registered', detail: 'running a first job' };
    return withProblems(ready, this.#problem);
  }
}
