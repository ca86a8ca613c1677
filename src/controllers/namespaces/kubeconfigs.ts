// Keeps a context for this cluster in each user's ~/.kube/config, where kubectl, Helm and all client libraries look.
import { Backoff } from '../../host/backoff.ts';
import type { Host } from '../../host/host.ts';
import { Task } from '../../host/tasks.ts';
import { apiPort } from '../../integrations/k3s/names.ts';
import { coordinatorOf } from '../../integrations/k3s/view.ts';
import { isShared, storageInUse } from '../../model/home.ts';
import { kubeconfigOf, ownersFix } from '../../model/kubeconfig.ts';
import { apiIp, keeperStatus, service, tenantsIn } from '../../model/namespaces.ts';
import { oneLine } from '../../model/one-line.ts';
import { runningOperations } from '../../model/operations.ts';
import type { ServiceReport } from '../../model/report.ts';
import { messageOf } from '../../model/service-error.ts';
import { settingsIn, type User } from '../../model/users.ts';
import type { ClusterView, ViewNode } from '../../model/view.ts';
import type { RoleGroup } from '../../reconcile/controller.ts';
import type { Counterparts } from '../../reconcile/counterparts.ts';
import { readyReport } from '../../reconcile/reconciler.ts';

const taskTimeoutS = 60;
/** A file that was deleted comes back after this time. */
const refreshMs = 3_600_000;
/** How long "user add" waits for a file. A new home takes some seconds. */
const patienceMs = 20_000;

const context = 'clusteros';
const server = { name: context, url: `https://${apiIp}:${apiPort}`, as: 'kubernetes' };

export class Kubeconfigs implements RoleGroup {
  readonly name = 'kubeconfigs';
  readonly #counterparts: Counterparts;
  /** What the last attempt was for, and how it went. */
  #last = { goal: '', sinceMs: 0, attempts: new Backoff(2000, refreshMs), problems: [] as readonly string[] };
  #version = 0;

  constructor(counterparts: Counterparts) {
    this.#counterparts = counterparts;
  }

  follows = ({ role }: ServiceReport) => role === service;

  async pass(host: Host, view: ClusterView): Promise<readonly ServiceReport[]> {
    const keeper = coordinatorOf(view)?.member;
    const { credentialsId, kubernetesVersion } = keeperStatus(keeper);
    // One member is enough for a home that all of them see.
    const users = settingsIn(view).users.filter(
      ({ home }) => keeper?.id === view.self.id || storageInUse(view) === 'none' || !isShared(home),
    );
    // A restore leaves a file alone that exists, and hers may have other clusters.
    const isRestoring = runningOperations(view, 'restore').length > 0;
    if (!keeper || users.length === 0 || isRestoring) return [];
    const report = readyReport(service, this.name);
    if (credentialsId === undefined)
      return [{ ...report, state: 'starting', detail: 'waiting for the namespaces' }];
    const goal = JSON.stringify({ credentialsId, homes: users.map(({ home }) => home) });
    const isRefreshDue = view.nowMs - this.#last.sinceMs >= refreshMs;
    if (goal !== this.#last.goal || isRefreshDue)
      this.#last = {
        goal,
        sinceMs: view.nowMs,
        attempts: new Backoff(2000, refreshMs),
        problems: ['not written yet'],
      };
    const last = this.#last;
    if (last.problems.length > 0 && last.attempts.tryNow(view.nowMs))
      last.problems = await this.#write(host, view, keeper, users).catch(error => [messageOf(error)]);
    const isNew = this.#version !== kubernetesVersion && view.nowMs - last.sinceMs < patienceMs;
    const isPending = isNew && last.problems.some(each => !each.endsWith(ownersFix));
    if (!isPending) this.#version = kubernetesVersion ?? 0;
    return [
      {
        ...report,
        state: isPending ? 'starting' : 'ready',
        // No reason: a user's odd file is not a problem of the cluster.
        detail: oneLine(last.problems.join('; ')),
        status: { kubernetesVersion: this.#version },
      },
    ];
  }

  /** Resolves with a message for each file that it could not write. */
  async #write(
    host: Host,
    view: ClusterView,
    keeper: ViewNode,
    users: readonly User[],
  ): Promise<readonly string[]> {
    const credentials = await this.#counterparts.ask(keeper, 'namespaces.credentials', null);
    if (!credentials) throw new Error(`${keeper.name} has not sent the tokens`);
    const tenants = tenantsIn(view);
    const files = users.flatMap(({ uid, home }) => {
      const namespace = tenants.find(({ id }) => id === uid)?.namespace;
      const credential = credentials.find(each => each.namespace === namespace);
      return credential ? [{ uid, home, entries: kubeconfigOf(context, credential, [server]) }] : [];
    });
    return await new Task(host, 'write-kubeconfigs').answer({ files }, taskTimeoutS);
  }
}
