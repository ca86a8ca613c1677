// Checks that slurmctld has registered its cluster with slurmdbd. Without the registration, slurmdbd drops every job without an error.
import { Backoff } from '../../../host/backoff.ts';
import { textOrEmpty } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import { ServiceError } from '../../../model/service-error.ts';
import type { ClusterView } from '../../../model/view.ts';
import { action, failure, type Step, waiting } from '../../../reconcile/step.ts';
import { outputOf } from '../commands.ts';
import { pidOf, slurmctld, slurmdbd, stopDaemon } from '../daemons/daemons.ts';
import { controllerStopTimeoutMs } from '../limits.ts';
import { files } from '../names.ts';
import { isControllerReady } from '../plan/candidates.ts';
import { mariadbd } from './database.ts';

/** How long a running slurmctld gets to register. It connects to slurmdbd every ten seconds. */
const registrationMs = 15_000;

/** Whether slurmctld's configuration has accounting enabled. */
export async function sendsRecords(host: Host): Promise<boolean> {
  return /^AccountingStorageType=\S+slurmdbd$/m.test(await textOrEmpty(host, files.controllerConf));
}

const daemonsOn = async (host: Host) => `${await pidOf(host, slurmdbd)} ${await pidOf(host, mariadbd)}`;

export class Registration {
  /** The PIDs of slurmdbd and the database when the registration was last seen. */
  #seenWith = '';
  #missing: { readonly pid: number; readonly sinceMs: number } | undefined;
  readonly #backoff = new Backoff(60_000, 3_600_000);

  /** Whether the registration was seen with the daemons that are running now. */
  async isSeen(host: Host): Promise<boolean> {
    return this.#seenWith === (await daemonsOn(host));
  }

  /** Call this while slurmdbd is listening. @throws ServiceError if slurmdbd does not answer */
  async missingStep(host: Host, view: ClusterView): Promise<Step | undefined> {
    if (await this.isSeen(host)) return undefined;
    const wait = waiting('registered', 'waiting for slurmctld to register with slurmdbd');
    const pid = await pidOf(host, slurmctld);
    const daemons = await daemonsOn(host);
    if (pid === undefined || !isControllerReady(view) || !(await sendsRecords(host))) return wait;
    // Only a registration sets the protocol version. A cluster that was added with sacctmgr has the version 0.
    const query = ['sacctmgr', '--noheader', '--parsable2', 'show', 'cluster', 'format=cluster,rpc'] as const;
    const name = /^ClusterName=(.*)$/m.exec(await textOrEmpty(host, files.controllerConf))?.[1];
    const rows = (await outputOf(host, 'querying slurmdbd', query)).split('\n').map(line => line.split('|'));
    if (rows.some(([cluster, version]) => cluster === name && Number(version) > 0)) {
      this.#seenWith = daemons;
      this.#missing = undefined;
      return undefined;
    }
    if (this.#missing?.pid !== pid) this.#missing = { pid, sinceMs: view.nowMs };
    if (view.nowMs - this.#missing.sinceMs < registrationMs) return wait;
    if (this.#backoff.tryNow(view.nowMs))
      // The controller role starts slurmctld again.
      return action('registered', 'restart slurmctld, so that it registers with slurmdbd', () =>
        stopDaemon(host, slurmctld, controllerStopTimeoutMs),
      );
    const error = new ServiceError(newProblem('not-recording'), { hasWaited: true });
    return failure('registered', error.message, error);
  }
}
