// The roles `controller` and `standby`. This group also writes slurm.conf, on every member that has SLURM.

import type { Host } from '../../../host/host.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import type { ServiceReport } from '../../../model/report.ts';
import { failedWith, withProblems } from '../../../model/report.ts';
import { settingsIn } from '../../../model/slurm.ts';
import type { ClusterView } from '../../../model/view.ts';
import type { RoleGroup } from '../../../reconcile/controller.ts';
import { maintain } from '../../../reconcile/reconciler.ts';
import type { MaintenanceStep } from '../../../reconcile/step.ts';
import { hasLimits } from '../accounting/fair-share.ts';
import { sendsRecords } from '../accounting/registration.ts';
import { keepNodeConf } from '../config/node-conf.ts';
import { missingControllerStep } from '../controller/controller.ts';
import { HangWatch } from '../controller/hangs.ts';
import { controllerMaintenance } from '../controller/maintenance.ts';
import type { ConfRefusal } from '../controller/slurmctld.ts';
import { standBy } from '../controller/standby.ts';
import { munged, pidsOf, slurmctld } from '../daemons/daemons.ts';
import { protectFolders } from '../daemons/folders.ts';
import { folders, service } from '../names.ts';
import {
  controllerAssignment,
  controllerCandidates,
  isControllerReady,
  ownNode,
} from '../plan/candidates.ts';
import { pausedPartitions } from '../unsaved-jobs/scheduling-pause.ts';
import { keepStartsCopied, releaseStarts } from '../unsaved-jobs/starts.ts';
import { type OnReport, type Parts, RoleReconciler, withKey } from './parts.ts';

export class ControllerGroup implements RoleGroup {
  readonly name = 'controller';
  readonly #parts: Parts;
  readonly #refusal: ConfRefusal = { text: '', why: '' };
  readonly #role: RoleReconciler;
  readonly #maintenance: readonly MaintenanceStep[];
  #isController = false;
  #awaitsAccounting = false;
  #isPaused = false;
  /** False until this process has corrected the folders, which the packages give to the account slurm. */
  #hasProtectedFolders = false;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#maintenance = controllerMaintenance(parts);
    const memory = { refusal: this.#refusal, unconfirmed: { sinceMs: undefined }, hangs: new HangWatch() };
    this.#role = new RoleReconciler(parts, (host, view, assignment) =>
      missingControllerStep(host, view, assignment, { ...parts, ...memory }),
    );
  }

  follows = ({ role }: ServiceReport) => this.#isController || role !== 'worker';
  needsPassSoon = () => this.#awaitsAccounting || this.#isPaused;
  watch = (host: Host) => pidsOf(host, [munged, slurmctld]);

  async pass(host: Host, view: ClusterView, onReport: OnReport): Promise<readonly ServiceReport[]> {
    this.#awaitsAccounting = false;
    this.#isPaused = false;
    const assignment = controllerAssignment(view);
    if (!assignment) return [];
    const { token } = assignment;
    this.#isController = assignment.node === view.self.id;
    // Write slurm.conf before any step that might block, because SLURM's commands contact the first controller in the file.
    try {
      await this.#configure(host, view);
    } catch (error) {
      const role = this.#isController ? 'controller' : 'standby';
      return [{ service, role, token, step: 'slurmctld', ...failedWith(error) }];
    }
    if (!this.#isController) return standBy(host, this.#parts, view, assignment);
    const report = await this.#role.pass(host, view, assignment, onReport);
    if (report.state !== 'ready') return [report];
    await this.#parts.copies.hold(token, folders.state, isCopied => releaseStarts(host, isCopied));
    this.#isPaused = (await pausedPartitions(host)).length > 0;
    this.#awaitsAccounting = settingsIn(view).accounting.enabled && !(await sendsRecords(host));
    const ready = withKey(view, withSettings(view, this.#refusal, report));
    const isHeld = () => view.roleLease.stands(token);
    return [await maintain(this.#maintenance, host, view, withLimitsWarning(view, ready), isHeld)];
  }

  async #configure(host: Host, view: ClusterView): Promise<void> {
    const { capabilities = [] } = ownNode(view) ?? {};
    const hasSlurm = capabilities.includes('slurm-controller') || capabilities.includes('slurm-worker');
    if (!hasSlurm) return;
    await keepNodeConf(host, view, isControllerReady(view));
    await keepStartsCopied(host, this.#isController && hasStandby(view));
    if (this.#hasProtectedFolders) return;
    await protectFolders(host);
    await this.#parts.lease.prepare(host);
    this.#hasProtectedFolders = true;
  }
}

function hasStandby(view: ClusterView): boolean {
  const isStandby = ({ role, state }: ServiceReport) => role === 'standby' && state !== 'failing';
  return controllerCandidates(view).some(
    ({ id, state, reports }) =>
      id !== view.self.id &&
      state === 'alive' &&
      reports.some(each => each.service === service && isStandby(each)),
  );
}

function withLimitsWarning(view: ClusterView, report: ServiceReport): ServiceReport {
  const ignoresLimits = !settingsIn(view).accounting.enabled && hasLimits(view);
  return ignoresLimits ? withProblems(report, newProblem('limits-off')) : report;
}

/** Adds to the report either the settings version that slurmctld is using, or the reason why slurmctld rejected the latest settings. */
function withSettings(view: ClusterView, { text, why }: ConfRefusal, report: ServiceReport): ServiceReport {
  const version = view.settings[service]?.version ?? 0;
  if (text === '') return { ...report, settingsVersion: version };
  return withProblems({ ...report, rejectedVersion: version }, newProblem('settings-rejected', { why }));
}
