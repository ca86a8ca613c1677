// Runs the webhook that limits people's writes, on each member that is a Kubernetes server.
import { textOf } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { evictUsers } from '../../host/port-holders.ts';
import type { Objects } from '../../integrations/k3s/api/objects.ts';
import { files, roles, throttlePort } from '../../integrations/k3s/names.ts';
import { Throttle } from '../../integrations/k3s/tenants/throttle.ts';
import { ownRole } from '../../integrations/k3s/view.ts';
import { service } from '../../model/namespaces.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import type { ServiceReport } from '../../model/report.ts';
import { withProblems } from '../../model/report.ts';
import { messageOf } from '../../model/service-error.ts';
import type { ClusterView } from '../../model/view.ts';
import type { RoleGroup } from '../../reconcile/controller.ts';
import { readyReport } from '../../reconcile/reconciler.ts';

/** Has a report only if it fails. */
export class ThrottleGroup implements RoleGroup {
  readonly name = 'throttle';
  readonly #throttle: Throttle;

  constructor(objects: Objects) {
    this.#throttle = new Throttle(objects);
  }

  restMs = () => 30_000;
  watch = async (host: Host) =>
    `${await host.versionOf(files.apiCertificate)} ${await host.versionOf(files.apiKey)}`;

  async pass(host: Host, view: ClusterView): Promise<readonly ServiceReport[]> {
    const problem = await this.#keep(host, view).then(() => this.#throttle.takeProblem(), messageOf);
    if (problem === undefined) return [];
    return [
      withProblems(readyReport(service, this.name), newProblem('writes-unlimited', { cause: problem })),
    ];
  }

  async #keep(host: Host, view: ClusterView): Promise<void> {
    const { server } = this.#throttle;
    if (!ownRole(view, roles.server)) return server.close();
    // The API server trusts its own certificate, which is also valid for 127.0.0.1. k3s creates it when it starts.
    const cert = await textOf(host, files.apiCertificate);
    const key = await textOf(host, files.apiKey);
    if (!cert || !key) return;
    if (!server.isListening) await evictUsers(host, [throttlePort]);
    await server.listen(throttlePort, { cert, key });
  }
}
