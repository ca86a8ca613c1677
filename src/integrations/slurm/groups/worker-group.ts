// The role `worker`: keeps slurmd running, repairs its jobs, and says when a drained node has none left.
import { dirname } from 'node:path';
import type { Host } from '../../../host/host.ts';
import { missesData } from '../../../model/data.ts';
import { rebootsIn } from '../../../model/operations.ts';
import { newProblem, problemText } from '../../../model/problems/catalogue.ts';
import type { ServiceReport } from '../../../model/report.ts';
import { faultOf, withConditions, withProblems } from '../../../model/report.ts';
import { someOf } from '../../../model/text.ts';
import type { ClusterView } from '../../../model/view.ts';
import type { RoleGroup } from '../../../reconcile/controller.ts';
import { Ledger } from '../../../reconcile/ledger.ts';
import { maintain } from '../../../reconcile/reconciler.ts';
import type { MaintenanceStep } from '../../../reconcile/step.ts';
import { gpusOf } from '../../gpu/inventory.ts';
import { confines } from '../config/node-conf.ts';
import { jobsOn } from '../controller/node-states.ts';
import { isReplaced, munged, pidOf, pidsOf, slurmd } from '../daemons/daemons.ts';
import { jobsShownMax } from '../limits.ts';
import { mungeCheck } from '../machine/munge-check.ts';
import { userWatch } from '../machine/user-check.ts';
import { service } from '../names.ts';
import { controllerAssignment, ownNode } from '../plan/candidates.ts';
import type { ForeignDrain } from '../worker/foreign-drain.ts';
import { LostEndings } from '../worker/lost-endings.ts';
import { requeueAfterLostLocks } from '../worker/lost-locks.ts';
import { hasNoJobSteps } from '../worker/reboot.ts';
import { StuckSteps } from '../worker/stuck-steps.ts';
import { Trial } from '../worker/trial.ts';
import { missingWorkerStep } from '../worker/worker.ts';
import { type OnReport, type Parts, RoleReconciler, withKey } from './parts.ts';

const listJobs: MaintenanceStep = {
  what: 'cannot list the running jobs',
  warns: 'slurm-upkeep',
  run: jobsLeft,
};

export class WorkerGroup implements RoleGroup {
  readonly name = 'worker';
  readonly #foreignDrain: ForeignDrain;
  readonly #role: RoleReconciler;
  readonly #mungeCause: ReturnType<typeof mungeCheck>;
  readonly #repairs: readonly MaintenanceStep[];
  readonly #checkUsers: MaintenanceStep;
  readonly #trial: Trial | undefined;
  /** How the node's resources change once it is idle. */
  #resize = 'none';

  constructor(parts: Parts) {
    const { mutex, counterparts, foreignDrain, takenFile, trialFile } = parts;
    const ledger = new Ledger(dirname(takenFile), 'jobs');
    this.#foreignDrain = foreignDrain;
    this.#role = new RoleReconciler(parts, (host, view) =>
      missingWorkerStep(host, view, { ...parts, ledger }, (node, resize) => {
        this.#resize = resize;
        foreignDrain.node = node;
      }),
    );
    this.#mungeCause = mungeCheck(counterparts, mutex);
    this.#repairs = repairsWith(foreignDrain);
    this.#checkUsers = { what: 'cannot check the user IDs', run: userWatch(counterparts) };
    this.#trial = trialFile === undefined ? undefined : new Trial(trialFile, counterparts);
  }

  async watch(host: Host): Promise<string> {
    return JSON.stringify({
      pids: await pidsOf(host, [munged, slurmd]),
      isReplaced: await isReplaced(host, slurmd),
      gpus: gpusOf(host).latest.map(({ file, problem, outsider }) => [file, problem, Boolean(outsider)]),
    });
  }

  async pass(host: Host, view: ClusterView, onReport: OnReport): Promise<readonly ServiceReport[]> {
    const assignment = view.assignments.find(
      each => each.service === service && each.role === 'worker' && each.node === view.self.id,
    );
    if (!assignment) return await absence(host, view);
    const joined = await this.#role.pass(host, view, assignment, onReport);
    const cause = await this.#mungeCause(host, view, joined);
    const report =
      joined.state === 'ready'
        ? await this.#maintain(host, view, joined)
        : await explainUnready(host, view, joined, cause);
    return [withResize(report, this.#resize)];
  }

  async #maintain(host: Host, view: ClusterView, joined: ServiceReport): Promise<ServiceReport> {
    const report = await maintain(this.#repairs, host, view, withKey(view, joined));
    // Until slurmctld has drained the node, an empty list of jobs says nothing.
    if (hasDrain(view) && this.#foreignDrain.holds())
      return await maintain([listJobs], host, view, { ...report, state: 'draining', problems: [] });
    return withConfinement(view, await this.#prove(host, view, report));
  }

  /** Shows that the node can run a job, and that its users match. A report has room for only the first warning. */
  async #prove(host: Host, view: ClusterView, report: ServiceReport): Promise<ServiceReport> {
    if (faultOf(report)) return report;
    if (this.#trial && !hasDrain(view)) {
      const tried = await this.#trial.after(host, view, report, this.#foreignDrain.node);
      if (tried !== report) return tried;
    }
    return await maintain([this.#checkUsers], host, view, report);
  }
}

const hasDrain = (view: ClusterView) => ownNode(view)?.drain !== undefined;

function repairsWith(foreignDrain: ForeignDrain): readonly MaintenanceStep[] {
  const stuckSteps = new StuckSteps();
  const lostEndings = new LostEndings();
  return [
    {
      what: 'the machine gets no jobs',
      warns: 'slurm-upkeep',
      run: (host, view) => stuckSteps.end(host, foreignDrain.node, view.nowMs, missesData(ownNode(view))),
    },
    {
      what: 'cannot requeue the jobs that have lost their locks',
      run: (host, view) => requeueAfterLostLocks(host, view.self.name),
    },
    {
      what: 'cannot requeue the jobs whose end SLURM has missed',
      run: (host, view) => lostEndings.requeue(host, view.self.name, view.nowMs),
    },
    {
      what: 'cannot resume the machine in SLURM',
      warns: 'slurm-upkeep',
      run: (host, view) => foreignDrain.keep(host, view),
    },
  ];
}

/** @param cause what the check of munge has found */
async function explainUnready(
  host: Host,
  view: ClusterView,
  report: ServiceReport,
  cause: Partial<ServiceReport>,
): Promise<ServiceReport> {
  const explained = { ...report, ...cause };
  const isIdle = hasDrain(view) && (await cannotHaveJobs(host, view, report));
  return isIdle ? { ...explained, conditions: ['idle'] } : explained;
}

/** Adds to a worker's report that its resources change when it is idle. */
function withResize(report: ServiceReport, change: string): ServiceReport {
  if (change === 'shrinks') return withConditions(report, 'must-shrink');
  const isNews = change === 'grows' && report.state === 'ready' && faultOf(report) === undefined;
  return isNews ? withProblems(report, newProblem('resources-pending')) : report;
}

/** Reports which packages to install if the cluster uses SLURM but this member cannot run it. The report is not an error. */
async function absence(host: Host, view: ClusterView): Promise<readonly ServiceReport[]> {
  const own = ownNode(view);
  if (!own || !controllerAssignment(view) || own.capabilities.includes('slurm-worker')) return [];
  const missing: string[] = [];
  if ((await host.which('slurmd')) === undefined) missing.push('slurm-wlm');
  if ((await host.which('munged')) === undefined) missing.push('munge');
  const detail =
    missing.length === 0
      ? problemText('agent-restart-needed', { software: 'SLURM' })
      : problemText('slurm-not-installed', { packages: missing.join(' and ') });
  return [{ service, role: 'worker', token: 0, state: 'absent', step: '', detail }];
}

/** Adds a note to a ready worker's report if the worker cannot enforce job memory limits. */
function withConfinement(view: ClusterView, report: ServiceReport): ServiceReport {
  if (report.state !== 'ready' || confines(view)) return report;
  return withProblems(report, newProblem('jobs-unconfined'));
}

/** Lets a broken node be drained, although it cannot ask slurmctld for its jobs. */
async function cannotHaveJobs(
  host: Host,
  view: ClusterView,
  { state, step }: ServiceReport,
): Promise<boolean> {
  // A job can hold a working node without running a step there, which only a forced reboot may ignore.
  const isOverruled = rebootsIn(view).some(each => each.node === view.self.id && each.spec.force);
  const isBroken = state === 'failing' && (step === 'munge' || isOverruled);
  if (!isBroken && (await pidOf(host, slurmd)) !== undefined) return false;
  return await hasNoJobSteps(host);
}

/** Describes the jobs still running on a draining worker. */
async function jobsLeft(host: Host, { self }: ClusterView): Promise<Partial<ServiceReport>> {
  const jobs = await jobsOn(host, self.name);
  if (jobs.length === 0) return { state: 'drained' };
  const names = jobs.map(({ id, user }) => `${id} (${user})`);
  const list = someOf(names, { shownMax: jobsShownMax });
  return { detail: jobs.length === 1 ? `job ${list} is still running` : `jobs ${list} are still running` };
}
