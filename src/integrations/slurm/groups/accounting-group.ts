// The role `accounting`, which follows the controller: keeps slurmdbd and its database running there, and stops them elsewhere.

import { textOf } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import type { SerialQueue } from '../../../host/serial.ts';
import type { ServiceReport } from '../../../model/report.ts';
import { failedWith } from '../../../model/report.ts';
import { messageOf, unexpected } from '../../../model/service-error.ts';
import { settingsIn } from '../../../model/slurm.ts';
import type { Assignment } from '../../../model/state/cluster-state.ts';
import type { ClusterView } from '../../../model/view.ts';
import type { RoleGroup } from '../../../reconcile/controller.ts';
import { maintain } from '../../../reconcile/reconciler.ts';
import type { MaintenanceStep } from '../../../reconcile/step.ts';
import {
  endAccounting,
  endRecording,
  missingAccountingStep,
  regularDumps,
  regularPurges,
  writeLastAccounts,
} from '../accounting/accounting.ts';
import { regularCatchUps } from '../accounting/catch-up.ts';
import { assignmentMark, mariadbd } from '../accounting/database.ts';
import { newcomersOn, regularAssociations } from '../accounting/fair-share.ts';
import { Registration } from '../accounting/registration.ts';
import { takenBy } from '../controller/controller.ts';
import { pidOf, pidsOf, slurmctld, slurmdbd } from '../daemons/daemons.ts';
import { accountsWriteMs } from '../limits.ts';
import { service } from '../names.ts';
import { controllerAssignment } from '../plan/candidates.ts';
import { type OnReport, type Parts, RoleReconciler } from './parts.ts';

const role = 'accounting';

export class AccountingGroup implements RoleGroup {
  readonly name = role;
  readonly #parts: Parts;
  readonly #role: RoleReconciler;
  readonly #maintenance: readonly MaintenanceStep[];
  #isReady = false;

  constructor(parts: Parts) {
    const { takenFile, accounting: mutex, trustedMs } = parts;
    const registration = new Registration();
    const dump = regularDumps(mutex);
    this.#parts = parts;
    this.#role = new RoleReconciler(parts, async (host, view, assignment) => {
      const stateToken = await takenBy(host, takenFile);
      return await missingAccountingStep(host, view, assignment, { stateToken, mutex, registration });
    });
    this.#maintenance = [
      {
        what: 'new users cannot submit jobs, and limits are not up to date',
        warns: 'slurm-upkeep',
        run: regularAssociations(),
      },
      { what: 'sacct may lack the last jobs', warns: 'slurm-upkeep', run: regularCatchUps() },
      {
        what: 'a failover would lose accounting data',
        warns: 'slurm-upkeep',
        run: (host, view, { token }) => dump(host, view, token),
      },
      { what: 'old records were not deleted', run: regularPurges(trustedMs) },
    ];
  }

  restMs = () => accountsWriteMs;

  async watch(host: Host): Promise<string> {
    const people = this.#isReady && {
      passwd: await textOf(host, '/etc/passwd'),
      newcomers: await newcomersOn(host),
    };
    return JSON.stringify({ pids: await pidsOf(host, [slurmdbd, mariadbd]), people });
  }

  async pass(host: Host, view: ClusterView, onReport: OnReport): Promise<readonly ServiceReport[]> {
    const controller = controllerAssignment(view);
    const isController = controller?.node === view.self.id;
    // Leave the shutdown to `endServing`, which stops the daemons in the right order and dumps the accounting data before it stops the
    // database.
    const isFormerController = !isController && (await pidOf(host, slurmctld)) !== undefined;
    if (isFormerController || this.#parts.isEnding) return [];
    if (!isController || !settingsIn(view).accounting.enabled)
      return await this.#stop(host, view, controller);
    const report = await this.#role.pass(host, view, { ...controller, role }, onReport);
    this.#isReady = report.state === 'ready';
    return [this.#isReady ? await maintain(this.#maintenance, host, view, report) : report];
  }

  /** Has a report only if data may be lost. */
  async #stop(
    host: Host,
    view: ClusterView,
    controller: Assignment | undefined,
  ): Promise<readonly ServiceReport[]> {
    const { takenFile, accounting: mutex } = this.#parts;
    // During a takeover, the state folder may be newer than `takenFile` says.
    const stateToken = controller?.node === view.self.id ? controller.token : await takenBy(host, takenFile);
    const mark = assignmentMark(view.clusterId, stateToken);
    const lost = await withoutAccounting(host, mutex, mark).catch(messageOf);
    if (lost === undefined) return [];
    const token = controller?.token ?? 0;
    return [
      {
        service,
        role,
        token,
        step: 'slurmdbd',
        ...failedWith(unexpected(lost)),
      },
    ];
  }
}

/**
 * Stops slurmdbd and its database, because accounting is disabled or this node is not the controller.
 * @param mark identifies the role assignment that the state folder belongs to
 * @returns why accounting data may be lost; undefined if the data is complete
 */
async function withoutAccounting(host: Host, mutex: SerialQueue, mark: string): Promise<string | undefined> {
  await endRecording(host);
  const lost = await writeLastAccounts(host, mutex, mark);
  await mutex.run(() => endAccounting(host));
  return lost;
}
