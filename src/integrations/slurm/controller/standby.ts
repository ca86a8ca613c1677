// The standby role: keeps a copy of the controller's state, and does not run slurmctld. If this node was the previous controller, it first
// stops slurmctld and reports that slurmctld has exited.
import type { Assignment, ClusterView, ServiceReport } from '../../cluster-view.ts';
import type { Copies } from '../../copies.ts';
import type { Host } from '../../host.ts';
import type { SerialQueue } from '../../serial.ts';
import { oneLine, serviceErrorFrom } from '../../service-error.ts';
import { endAccounting, endRecording, writeLastAccounts } from '../accounting/accounting.ts';
import { assignmentMark } from '../accounting/database.ts';
import { slurmctld, stopDaemon } from '../daemons/daemons.ts';
import { folders, service } from '../names.ts';
import { controllerCandidates } from '../plan/candidates.ts';
import { takenBy } from './controller.ts';
import { diskProblem, ownController } from './slurmctld.ts';

export interface StandbySettings {
  readonly copies: Copies;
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
  const report = { service, token, step: '', reason: '', detail: '' };
  const reports: ServiceReport[] = [];
  const wasHolder = former?.node === view.self.id;
  try {
    const lost = await endServing(host, settings, assignmentMark(view.clusterId, former?.token ?? 0));
    if (wasHolder) {
      await keepOwn(host, settings, former.token);
      reports.push({ ...report, role: 'controller', state: 'released', detail: oneLine(lost) });
    }
  } catch (error) {
    const { reason, message: detail } = serviceErrorFrom(error);
    return [{ ...report, role: 'controller', state: 'failing', step: 'release', reason, detail }];
  }
  const candidates = controllerCandidates(view);
  const holder = candidates.find(({ id }) => id === node);
  const isCandidate = candidates.some(({ id }) => id === view.self.id);
  copies.follow(isCandidate ? holder : undefined);
  if (!isCandidate) return reports;
  const standby = { ...report, role: 'standby', step: 'copy' };
  const full = await diskProblem(host);
  if (full) return [...reports, { ...standby, state: 'failing', reason: full.reason, detail: full.message }];
  if ((copies.newest()?.token ?? 0) >= token) return [...reports, { ...standby, state: 'ready', step: '' }];
  const detail = `copying ${folders.state} from ${holder?.name ?? 'the controller'}`;
  return [...reports, { ...standby, state: 'starting', detail }];
}

/**
 * Stops slurmctld and the accounting daemons, if ClusterOS has started them, and lets the standby nodes copy the final state.
 * @param mark identifies the role assignment under which slurmctld ran
 * @returns why accounting data may be lost; empty if the data is complete
 */
export async function endServing(host: Host, settings: StandbySettings, mark: string): Promise<string> {
  const { copies, accounting } = settings;
  if ((await ownController(host)) === undefined) return '';
  settings.isEnding = true;
  try {
    await endRecording(host);
    // slurmctld saves its whole state when it receives SIGTERM.
    await stopDaemon(host, slurmctld);
    const lost = await writeLastAccounts(host, accounting, mark);
    await copies.release();
    await accounting.run(() => endAccounting(host));
    return lost;
  } finally {
    settings.isEnding = false;
  }
}

/**
 * Makes this node's final state available to the next controller. The standby nodes might not have that state, because slurmctld may have
 * saved it while the agent was down.
 */
async function keepOwn(host: Host, { copies, takenFile }: StandbySettings, token: number): Promise<void> {
  if ((await takenBy(host, takenFile)) !== token) return;
  await copies.hold(token, folders.state);
  await copies.release();
  await host.removeFile(takenFile);
}
