// Keeps each ReadWriteOnce volume on one machine at a time. Runs on the coordinator of k3s.
import type { Host } from '../../host/host.ts';
import type { Objects } from '../../integrations/k3s/api/objects.ts';
import { roles } from '../../integrations/k3s/names.ts';
import { coordinatorOf, holdersOf, readyServers } from '../../integrations/k3s/view.ts';
import { gatePolicy, keepGates, waitingNamespaces } from '../../integrations/k3s/volumes/gates.ts';
import { knowsFences } from '../../model/fence.ts';
import { service } from '../../model/namespaces.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import { type ServiceReport, withProblems } from '../../model/report.ts';
import { messageOf } from '../../model/service-error.ts';
import type { ClusterView } from '../../model/view.ts';
import type { RoleGroup } from '../../reconcile/controller.ts';
import { readyReport } from '../../reconcile/reconciler.ts';

/** A new pod with a claim waits for the next pass. */
const restMs = { coordinator: 3000, other: 30_000 };
/** The policy is applied again after this time, in case an administrator or a snapshot has changed it. */
const resyncMs = 60_000;

/** Has a report only if it fails. */
export class VolumeGroup implements RoleGroup {
  readonly name = 'volumes';
  readonly #objects: Objects;
  #isOwn = false;
  #appliedAtMs = Number.NEGATIVE_INFINITY;

  constructor(objects: Objects) {
    this.#objects = objects;
  }

  restMs = () => (this.#isOwn ? restMs.coordinator : restMs.other);

  async pass(_host: Host, view: ClusterView): Promise<readonly ServiceReport[]> {
    this.#isOwn = coordinatorOf(view)?.node === view.self.id;
    const isReady = readyServers(view).some(({ id }) => id === view.self.id);
    if (!this.#isOwn || !isReady) return [];
    const [cause] = await this.#keep(view).catch(error => [messageOf(error)]);
    if (cause === undefined) return [];
    return [withProblems(readyReport(service, this.name), newProblem('pods-gated', { cause }))];
  }

  /** Resolves with the failure of each namespace. What one user has done to hers must not hold up the others. @throws ServiceError */
  async #keep(view: ClusterView): Promise<readonly string[]> {
    // A coordinator with the agent of 0.3.0 would never lift a gate, and an upgrade can go back to it.
    const servers = holdersOf(view, roles.server);
    const mayGate = servers.every(({ member }) => knowsFences(member)) && view.upgrade?.state !== 'running';
    if (mayGate && view.nowMs - this.#appliedAtMs >= resyncMs) {
      for (const each of gatePolicy()) await this.#objects.apply(each);
      this.#appliedAtMs = view.nowMs;
    }
    const failures: string[] = [];
    for (const namespace of await waitingNamespaces(this.#objects, view)) {
      // Two coordinators could release two pods for one volume.
      if (view.roleLease.leftMs() === 0) break;
      await keepGates(this.#objects, namespace, view).catch(error =>
        failures.push(`${namespace}: ${messageOf(error)}`),
      );
    }
    return failures;
  }
}
