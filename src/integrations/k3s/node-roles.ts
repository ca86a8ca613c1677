// The `server` and `agent` roles: runs k3s on this machine in the role that the leader has assigned.

import { textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { service } from '../../model/k3s.ts';
import { oneLine } from '../../model/one-line.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import type { ServiceReport } from '../../model/report.ts';
import { failedWith, withProblems } from '../../model/report.ts';
import type { Assignment } from '../../model/state/cluster-state.ts';
import type { ClusterView } from '../../model/view.ts';
import type { RoleGroup } from '../../reconcile/controller.ts';
import type { Fence } from '../../reconcile/fencing.ts';
import { type Retry, reconcile, Waiting } from '../../reconcile/reconciler.ts';
import { workBan } from '../../reconcile/work-ban.ts';
import { K3sAgent } from './agent.ts';
import type { Kube } from './api/kube-client.ts';
import { ownStatus } from './api/member-requests.ts';
import { absence } from './capabilities.ts';
import { released, withdrawK3s } from './datastore/release-role.ts';
import { agentParts, caSecret, files, roles, serverParts, serverToken } from './names.ts';
import { certificateProblem } from './node/certificates.ts';
import { type Installation, isOf, readInstallation } from './node/installation-record.ts';
import type { Means } from './node/local-k3s.ts';
import { PolicyWatch } from './node/network-policies.ts';
import { syncFiles } from './node/power-cut.ts';
import { isRunning, stopWithContainers } from './node/service-unit.ts';
import { reportWith } from './reports.ts';
import { offerDevicePlugin } from './server/device-plugin.ts';
import { offerHomeStorage } from './server/home-storage.ts';
import { recover } from './server/recover.ts';
import { K3sServer } from './server/server.ts';
import { authorityHash, secretIn, startedWithOf } from './server/server-files.ts';
import { nodeOf, ownRole, recoveryOf } from './view.ts';

export class NodeRoles implements RoleGroup {
  readonly name = 'node';
  readonly #means: Means;
  readonly #fence: Fence;
  readonly #retry: Retry;
  readonly #server: K3sServer;
  readonly #agent: K3sAgent;
  readonly #policies = new PolicyWatch();
  #last: ServiceReport | undefined;
  #lastView: ClusterView | undefined;

  constructor(means: Means, kube: Kube, fence: Fence, retry: Retry) {
    this.#means = means;
    this.#fence = fence;
    this.#retry = retry;
    this.#server = new K3sServer(means, kube);
    this.#agent = new K3sAgent(means);
  }

  follows = ({ role }: ServiceReport) => role !== 'agent';

  /** The view used in the last pass; undefined before the first pass. */
  get lastView(): ClusterView | undefined {
    return this.#lastView;
  }

  async pass(
    host: Host,
    view: ClusterView,
    onReport: (report: ServiceReport) => void,
  ): Promise<readonly ServiceReport[]> {
    this.#lastView = view;
    const server = ownRole(view, roles.server);
    const assignment = server ?? ownRole(view, roles.agent);
    const recovery = server && recoveryOf(view)?.node === server.node ? recoveryOf(view) : undefined;
    try {
      const installation = await this.#markOf(host, view);
      if (!assignment) {
        this.#last = undefined;
        const reports = await released(host, view, installation);
        if (reports?.[0]?.state !== 'failing') await this.#means.podShare.release(host);
        return reports ?? (await absence(host, view, this.#means.markFile));
      }
      const ban = await workBan(host, view);
      if (ban !== undefined) {
        this.#means.restarts.fixed();
        throw new Waiting('start', ban);
      }
      // If k3s is still running in its previous role, stop it before starting it in the new role.
      if (installation && installation.kind !== assignment.role && (await isRunning(host, installation.kind)))
        await stopWithContainers(host, installation.kind);
      if (recovery && installation?.recovered !== recovery.id) {
        await this.#fence.admit(host, assignment);
        const report = await recover(host, view, this.#means, installation, recovery);
        if (report) return [reportWith(assignment, report)];
      }
      return [await this.#reconciled(host, view, assignment, onReport)];
    } catch (error) {
      const own = assignment ?? { role: roles.agent, token: 0 };
      if (error instanceof Waiting)
        return [reportWith(own, { state: 'starting', step: error.part, detail: oneLine(error.detail) })];
      const step = recovery?.steps.find(({ state }) => state !== 'done')?.name ?? 'configure';
      return [reportWith(own, { ...failedWith(error), step })];
    }
  }

  /** Runs k3s in the assigned role. */
  async #reconciled(
    host: Host,
    view: ClusterView,
    assignment: Assignment,
    onReport: (report: ServiceReport) => void,
  ): Promise<ServiceReport> {
    const { counterparts, markFile } = this.#means;
    const isServer = assignment.role === roles.server;
    const role = isServer ? this.#server : this.#agent;
    this.#last = await reconcile(() => role.next(host, view, assignment), {
      host,
      assignment,
      parts: isServer ? serverParts : agentParts,
      fence: this.#fence,
      retry: this.#retry,
      before: this.#last,
      onReport,
    });
    if (this.#last.state !== 'ready') return this.#last;
    const report = await this.#means.podShare.confirm(host, view, counterparts, {
      ...this.#last,
      ...(isServer && (await serverFacts(host, view, markFile))),
      ...(nodeOf(view, view.self.id)?.drain && drainProgress(await ownStatus(view, counterparts))),
    });
    if (report.state !== 'ready') return report;
    const kind = isServer ? 'server' : 'agent';
    return withProblems(
      report,
      await this.#policies.problem(host, kind, view.nowMs),
      await certificateProblem(host, kind, view.wallMs),
    );
  }

  /** Returns this machine's installation record for this cluster. If the Kubernetes cluster was discarded, moves the k3s data aside. */
  async #markOf(host: Host, view: ClusterView): Promise<Installation | undefined> {
    const { markFile } = this.#means;
    const installation = await readInstallation(host, markFile);
    if (!isOf(view, installation)) return undefined;
    if (installation.token >= (view.forgotten[service] ?? 0)) return installation;
    await withdrawK3s(host, markFile, view.wallMs);
    return undefined;
  }
}

/**
 * Returns the details for a server's report: the status for the leader, the settings version that k3s is using, and any non-fatal problems.
 */
async function serverFacts(host: Host, view: ClusterView, markFile: string): Promise<Partial<ServiceReport>> {
  // Sync the CA files to disk before reporting their hash. Once the leader has recorded the hash, no server will create a new cluster, so
  // the files must survive a power cut.
  const problem = view.secret(caSecret) ? undefined : await syncFiles(host);
  if (problem !== undefined) return { detail: problem };
  const hash = await authorityHash(host);
  const installation = await readInstallation(host, markFile);
  const token = (await textOrEmpty(host, files.serverToken)).trim();
  const keyId = view.secretId(serverToken.name);
  const hasNewToken = secretIn(token) === view.secret(serverToken.name)?.toHex();
  const isCurrent = installation?.startedWith === startedWithOf(await textOrEmpty(host, files.config), token);
  await offerDevicePlugin(host, view);
  // The server stays ready even if the home folders are unavailable, because most pods do not need them.
  const homeProblem = await offerHomeStorage(host, view);
  return {
    status: {
      ...(hash !== undefined && { caHash: hash }),
      ...(hasNewToken && { serverTokenId: keyId }),
      ...(installation?.recovered !== undefined && { recovered: installation.recovered }),
    },
    detail: oneLine(
      homeProblem ?? (isCurrent ? '' : 'waiting for its turn to restart with the new settings'),
    ),
    ...(isCurrent && { settingsVersion: view.settings[service]?.version ?? 0 }),
    ...(isCurrent && hasNewToken && { keyId }),
  };
}

/** Returns the progress of a drain. A draining member reports this progress instead of `ready`. */
function drainProgress(status: Awaited<ReturnType<typeof ownStatus>>): Partial<ServiceReport> {
  const draining = (detail: string) => ({ state: 'draining' as const, detail: oneLine(detail) });
  const unknown = (why: string) => ({ ...draining(''), problems: [newProblem('pods-unknown', { why })] });
  if (!status) return unknown('cannot list the pods on this machine: the coordinator is not responding');
  if (!status.isCordoned) return unknown('node has not been cordoned yet');
  if (status.podsLeft.length === 0) return { state: 'drained' };
  return draining(`pods are still on the machine: ${status.podsLeft.join(', ')}`);
}
