// The standby role: keeps a copy of the controller's state, and does not run slurmctld. If this node was the previous controller, it first
// stops slurmctld and reports that slurmctld has exited.

import type { Host } from '../../../host/host.ts';
import type { SerialQueue } from '../../../host/serial.ts';
import { oneLine } from '../../../model/one-line.ts';
import type { ServiceReport } from '../../../model/report.ts';
import { failedWith } from '../../../model/report.ts';
import type { Assignment } from '../../../model/state/cluster-state.ts';
import type { ClusterView } from '../../../model/view.ts';
import type { Copies } from '../../../reconcile/copies.ts';
import type { Counterparts } from '../../../reconcile/counterparts.ts';
import { endAccounting, endRecording, writeLastAccounts } from '../accounting/accounting.ts';
import { assignmentMark, mariadbd } from '../accounting/database.ts';
import { pidOf } from '../daemons/daemons.ts';
import { folders, service } from '../names.ts';
import { controllerCandidates } from '../plan/candidates.ts';
import { markFormer } from '../unsaved-jobs/former-state.ts';
import { takenBy } from './controller.ts';
import { borrowLease } from './handover.ts';
import type { ControllerLease } from './lease.ts';
import { diskProblem, ownController, stopController } from './slurmctld.ts';

export interface StandbySettings {
  readonly copies: Copies;
  readonly counterparts: Counterparts;
  readonly lease: ControllerLease;
  /** File that records which role assignment the state folder belongs to. */
  readonly takenFile: string;
  /** Runs tasks on the accounting database one at a time. */
  readonly accounting: SerialQueue;
  /** True while `endServing` is stopping slurmctld and the accounting daemons. */
  isEnding: boolean;
}

/** Runs one reconcile pass on a node that does not hold the controller role. `assignment` is the current controller's assignment. */
export async function standBy(
  host: Host,
  settings: StandbySettings,
  view: ClusterView,
  { former, node, token }: Assignment,
): Promise<readonly ServiceReport[]> {
  const { copies } = settings;
  const report = { service, token, step: '', detail: '' };
  const reports: ServiceReport[] = [];
  const wasHolder = former?.node === view.self.id;
  // The assignment that the state folder belongs to; 0 if this machine has not taken it.
  const stateToken = await takenBy(host, settings.takenFile);
  // Just after a restart, the view can be older than this machine's role.
  if (stateToken > token && !view.isCurrent) return [];
  try {
    const borrow = () => borrowLease(host, view, stateToken, settings);
    const lost = await endServing(host, settings, assignmentMark(view.clusterId, stateToken), borrow);
    const isLatest = wasHolder && former.token === stateToken;
    if (stateToken > 0) await giveUpState(host, settings, stateToken, isLatest);
    if (wasHolder)
      reports.push({ ...report, role: 'controller', state: 'released', detail: oneLine(lost ?? '') });
  } catch (error) {
    return [{ ...report, ...failedWith(error), role: 'controller', step: 'release' }];
  }
  const candidates = controllerCandidates(view);
  const holder = candidates.find(({ id }) => id === node);
  const isCandidate = candidates.some(({ id }) => id === view.self.id);
  copies.follow(isCandidate ? holder : undefined);
  if (!isCandidate) return reports;
  const standby = { ...report, role: 'standby', step: 'copy' };
  const full = await diskProblem(host);
  if (full) return [...reports, { ...standby, ...failedWith(full) }];
  if ((copies.newest()?.token ?? 0) >= token) return [...reports, { ...standby, state: 'ready', step: '' }];
  const detail = `copying ${folders.state} from ${holder?.name ?? 'the controller'}`;
  return [...reports, { ...standby, state: 'starting', detail }];
}

/**
 * Stops slurmctld and the accounting daemons, if ClusterOS has started them, and lets the standby nodes copy the final state.
 * @param mark identifies the role assignment under which slurmctld ran
 * @param extendLease see `stopController`
 * @returns why accounting data may be lost; undefined if the data is complete
 */
export async function endServing(
  host: Host,
  settings: StandbySettings,
  mark: string,
  extendLease: () => Promise<boolean>,
): Promise<string | undefined> {
  const { copies, accounting } = settings;
  const hasController = (await ownController(host)) !== undefined;
  // The previous agent may have died after it had stopped slurmctld, and before the last dump.
  if (!hasController && (await pidOf(host, mariadbd)) === undefined) return undefined;
  settings.isEnding = true;
  try {
    await endRecording(host);
    // slurmctld saves its whole state when it receives SIGTERM.
    if (hasController) await stopController(host, extendLease);
    const lost = await writeLastAccounts(host, accounting, mark);
    await copies.release();
    await accounting.run(() => endAccounting(host));
    return lost;
  } finally {
    settings.isEnding = false;
  }
}

/**
 * Ends this machine's claim on its state folder, which belonged to the assignment `token`.
 * @param isLatest whether no other node has held the role since. If so, the final state is offered to the next controller. The standby
 * nodes might not have that state, because slurmctld may have saved it while the agent was down
 */
async function giveUpState(
  host: Host,
  { copies, takenFile }: StandbySettings,
  token: number,
  isLatest: boolean,
): Promise<void> {
  if (isLatest) await copies.hold(token, folders.state);
  await copies.release();
  await markFormer(host, takenFile, token);
  await host.removeFile(takenFile);
}
