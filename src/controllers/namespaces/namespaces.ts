// The namespaces controller: gives the lab's people Kubernetes (README.md).
import { createHash } from 'node:crypto';
import { z } from 'zod';
import type { Host } from '../../host/host.ts';
import { runChecked } from '../../host/run-checked.ts';
import { type Objects, objectClient } from '../../integrations/k3s/api/objects.ts';
import { authorityOf, loginCredentials } from '../../integrations/k3s/tenants/credentials.ts';
import { Namespaces } from '../../integrations/k3s/tenants/namespaces.ts';
import { coordinatorOf, readyServers } from '../../integrations/k3s/view.ts';
import { reportListMax } from '../../model/limits.ts';
import { apiIp, currentTenantsIn, service } from '../../model/namespaces.ts';
import { oneLine } from '../../model/one-line.ts';
import { sentenceOf } from '../../model/problems/catalogue.ts';
import type { ServiceReport } from '../../model/report.ts';
import { failedWith, withProblems } from '../../model/report.ts';
import type { StatusOfKind } from '../../model/statuses.ts';
import type { ClusterView } from '../../model/view.ts';
import type { Controller, RoleGroup } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { readyReport, Waiting } from '../../reconcile/reconciler.ts';
import { Kubeconfigs } from './kubeconfigs.ts';
import { ThrottleGroup } from './throttle-group.ts';
import { VolumeGroup } from './volume-group.ts';

/** A change of the users starts a pass at once. Only new nodes and revoked accounts wait for the next one. */
const restMs = 30_000;

export function namespacesController(
  { counterparts, trustedMs }: Pick<Context, 'counterparts' | 'trustedMs'>,
  objects = objectClient(),
) {
  return {
    name: service,
    requests: { 'namespaces.credentials': host => loginCredentials(host, objects) },
    roleGroups: [
      new Keeper(objects, trustedMs),
      machineGroup(),
      new ThrottleGroup(objects),
      new Kubeconfigs(counterparts),
      new VolumeGroup(objects),
    ],
    withdraw: host => keepApiAddress(host, false).then(() => undefined),
  } satisfies Controller;
}

/** The firewall translates this address. It needs to be on the machine, which may have no route to it otherwise. */
async function keepApiAddress(host: Host, isWanted: boolean): Promise<void> {
  if (isWanted && !host.interfaceWith(apiIp))
    await runChecked(host, 'ip', ['address', 'replace', `${apiIp}/32`, 'dev', 'lo', 'scope', 'host']);
  if (!isWanted && host.interfaceWith(apiIp))
    await runChecked(host, 'ip', ['address', 'delete', `${apiIp}/32`, 'dev', 'lo']);
}

/** Has a report only if it fails. */
const machineGroup = (): RoleGroup => ({
  name: 'machine',
  restMs: () => restMs,
  async pass(host, view) {
    if (coordinatorOf(view)) await keepApiAddress(host, true);
    return [];
  },
});

/** Keeps the objects in Kubernetes, on the member that is its coordinator. */
class Keeper implements RoleGroup {
  readonly name = service;
  readonly #objects: Objects;
  readonly #trustedMs: Context['trustedMs'];
  #namespaces: Namespaces | undefined;
  /** For each problem, the version of the users' settings with which it began. */
  #problemsSince: ReadonlyMap<string, number> = new Map();
  #status: StatusOfKind<'namespaces'> = {};

  constructor(objects: Objects, trustedMs: Context['trustedMs']) {
    this.#objects = objects;
    this.#trustedMs = trustedMs;
  }

  restMs = () => restMs;

  async pass(host: Host, view: ClusterView): Promise<readonly ServiceReport[]> {
    const isOwn = coordinatorOf(view)?.node === view.self.id;
    const report = readyReport(service, service);
    if (!isOwn || !readyServers(view).some(({ id }) => id === view.self.id)) {
      // Another member, or a snapshot, may change the objects meanwhile.
      this.#namespaces = undefined;
      return isOwn
        ? [{ ...report, state: 'starting', detail: 'waiting for the k3s server on this machine' }]
        : [];
    }
    this.#namespaces ??= new Namespaces(this.#objects);
    try {
      if (view.roleLease.leftMs() === 0) throw new Waiting('lease', 'waiting for a leader');
      const problems = await this.#namespaces.keep(view, await authorityOf(host), () =>
        this.#trustedMs(host),
      );
      const credentials = await loginCredentials(host, this.#objects);
      const lacking = currentTenantsIn(view).find(
        ({ kind, namespace }) => kind === 'user' && !credentials.some(each => each.namespace === namespace),
      );
      if (lacking && problems.length === 0)
        throw new Waiting('tokens', `waiting for the token of ${lacking.name}`);
      const version = view.settings.users?.version ?? 0;
      this.#problemsSince = new Map(
        problems.map(sentenceOf).map(each => [each, this.#problemsSince.get(each) ?? version]),
      );
      // The command that has caused a problem must not report success, but later commands must not wait for it.
      const isUnfinished = [...this.#problemsSince.values()].includes(version);
      this.#status = {
        kubernetesVersion: isUnfinished ? Math.max(0, version - 1) : version,
        credentialsId: createHash('sha256').update(JSON.stringify(credentials)).digest('hex').slice(0, 16),
        addresses: await this.#metricsServers(),
      };
      return [withProblems({ ...report, status: this.#status }, ...problems)];
    } catch (error) {
      const unfinished = { ...report, status: { kubernetesVersion: 0, ...this.#status } };
      if (error instanceof Waiting)
        return [{ ...unfinished, state: 'starting', step: error.part, detail: oneLine(error.detail) }];
      return [{ ...unfinished, ...failedWith(error), step: 'apply' }];
    }
  }

  /** The firewall lets only these pods reach the kubelets. */
  async #metricsServers(): Promise<readonly string[]> {
    const path =
      '/api/v1/namespaces/kube-system/pods?labelSelector=k8s-app%3Dmetrics-server&fieldSelector=status.phase%3DRunning';
    const pods = await this.#objects.list(
      path,
      z.object({ status: z.object({ podIP: z.string().optional() }) }),
    );
    return pods.flatMap(({ status }) => status.podIP ?? []).slice(0, reportListMax);
  }
}
