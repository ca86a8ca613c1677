// Tells the script of a background job that it must give way. At the start of GraceTime, SLURM signals only a job's steps (slurm.conf(5)),
// so a script without srun would learn of it when the two minutes are over.
import type { Host } from '../../../host/host.ts';
import { background } from '../../../model/slurm.ts';
import type { RoleGroup } from '../../../reconcile/controller.ts';
import { maintain, readyReport } from '../../../reconcile/reconciler.ts';
import { outputOf, squeue } from '../commands.ts';
import { slurmQueryTimeoutMs } from '../limits.ts';
import { service } from '../names.ts';
import { controllerAssignment, isControllerReady } from '../plan/candidates.ts';

/** Time between two looks while background jobs run, and while none does. */
const intervalsMs = { busy: 3000, idle: 10_000 };

export class Preemptions implements RoleGroup {
  readonly name = 'preemptions';
  readonly isBackground = true;
  #hasJobs = false;
  /** The jobs that had a step at the last look, or have been told. */
  #served: ReadonlySet<string> = new Set();

  restMs = () => (this.#hasJobs ? intervalsMs.busy : intervalsMs.idle);

  pass: RoleGroup['pass'] = async (host, view) => {
    const isController = controllerAssignment(view)?.node === view.self.id;
    this.#hasJobs = false;
    if (!isController || !isControllerReady(view)) return [];
    // This is no alarm. The controller's own role names a slurmctld that does not answer, and the next look tries again.
    const step = { what: 'cannot signal background jobs', run: () => this.#tell(host) };
    const report = await maintain([step], host, view, readyReport(service, this.name));
    return report.detail === '' ? [] : [report];
  };

  async #tell(host: Host): Promise<void> {
    const inBackground = ['--all', `--partition=${background}`];
    const listing = await squeue(
      host,
      ...inBackground,
      '--states=running',
      '--Format=JobArrayID:|,BatchFlag:|,PreemptTime:',
    );
    const jobs = [...listing.matchAll(/^(\S+)\|1\|(\S*)/gm)].map(([, name = '', time = '']) => ({
      name,
      isPreempted: /^\d/.test(time),
    }));
    this.#hasJobs = jobs.length > 0;
    const steps = this.#hasJobs ? await squeue(host, ...inBackground, '--steps', '--format=%i') : '';
    const withSteps = new Set<string>(steps.match(/^\S+(?=\.\d+ *$)/gm));
    const isServed = (name: string) => withSteps.has(name) || this.#served.has(name);
    // A script whose step has just saved and ended may be copying the checkpoint now.
    const due = jobs.filter(({ name, isPreempted }) => isPreempted && !isServed(name));
    if (due.length > 0) {
      const command = [
        'scancel',
        '--quiet',
        '--full',
        '--signal=TERM',
        ...due.map(({ name }) => name),
      ] as const;
      await outputOf(host, 'signalling background jobs', command, slurmQueryTimeoutMs);
    }
    this.#served = new Set([...withSteps, ...jobs.filter(each => each.isPreempted).map(({ name }) => name)]);
  }
}
