// The server role: runs k3s with the API and an etcd member. The leader chooses the first server, which creates the cluster. All
// other servers join it, one at a time.

import { textOf, textOrEmpty } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { hasJoined } from '../../../model/joins.ts';
import { service, settingsIn } from '../../../model/k3s.ts';
import { ServiceError } from '../../../model/service-error.ts';
import type { Assignment } from '../../../model/state/cluster-state.ts';
import { statusIn } from '../../../model/statuses.ts';
import type { ClusterView, ViewNode } from '../../../model/view.ts';
import { Waiting } from '../../../reconcile/reconciler.ts';
import { action, type Step } from '../../../reconcile/step.ts';
import type { Kube, KubeNode } from '../api/kube-client.ts';
import { isRoleConfirmed } from '../api/member-requests.ts';
import { resetDatastore, setAside } from '../datastore/datastore.ts';
import { k3sDisruptions } from '../leader/availability.ts';
import { apiPort, caSecret, files, folders, roles, serverLabels, serverToken } from '../names.ts';
import { joinLineOf, restartSettingsOf, serverConfig, shareLineOf, urlOf } from '../node/config-file.ts';
import { fixedByCoordinator } from '../node/failures.ts';
import { FlannelWatch } from '../node/flannel.ts';
import { writeInstallation } from '../node/installation-record.ts';
import { inspect, letIn, type Means, type OwnK3s } from '../node/local-k3s.ts';
import type { Life } from '../node/restarts.ts';
import { logOf, startK3s, stopK3s } from '../node/service-unit.ts';
import { coordinatorOf, holdersOf, leaveOf, readyServers } from '../view.ts';
import { formerTokens, secretIn, startedWithOf, tokenFrom, writeServerFiles } from './server-files.ts';

/** Time for a report to reach all members. */
const announceMs = 5000;

/** The server's state at the start of a pass. */
interface Pass extends OwnK3s {
  readonly view: ClusterView;
  readonly assignment: Assignment;
  /** The server token. */
  readonly token: string;
  /** True if this server is creating the cluster. Becomes false once the certificate authority has been recorded. */
  readonly isFirst: boolean;
  readonly isCoordinator: boolean;
  readonly isLeaving: boolean;
  /** Why the local Kubernetes API is unavailable; undefined if it is available. */
  readonly problem: string | undefined;
  readonly node: KubeNode | undefined;
}

export class K3sServer {
  readonly #means: Means;
  readonly #kube: Kube;
  readonly #flannel = new FlannelWatch();
  /** Label of the datastore backup for a pending reset. */
  #asideLabel = '';
  /** Since when this server has been running with an outdated share, on the monotonic clock. */
  #resizeSinceMs: number | undefined;

  constructor(means: Means, kube: Kube) {
    this.#means = means;
    this.#kube = kube;
  }

  /**
   * Returns the next step, or undefined if the server is ready.
   * @throws Waiting, ServiceError
   */
  async next(host: Host, view: ClusterView, assignment: Assignment): Promise<Step | undefined> {
    const { counterparts } = this.#means;
    const token = tokenFrom(view);
    const isFirst = !view.secret(caSecret);
    const isCoordinator = coordinatorOf(view)?.node === view.self.id;
    if (token === undefined) throw new Waiting('admission', 'waiting for the server token');
    if (isFirst && !isCoordinator)
      throw new Waiting('admission', 'waiting for the first server, which creates the cluster');
    const own = await inspect(host, view, this.#means, 'server');
    const { running } = own;
    if (!running && !(await isRoleConfirmed(view, counterparts, assignment.token)))
      throw new Waiting('start', 'waiting for a leader to confirm that this machine is still a server');
    const isLeaving = leaveOf(view, view.self.id) !== undefined;
    const state = running ? await this.#look(host, view) : { problem: 'k3s is not running', node: undefined };
    const pass = { view, assignment, token, isFirst, isCoordinator, isLeaving, ...own, ...state };
    const why = whyAdmission(pass);
    if (why !== undefined) return this.#admission(pass, why);
    const joins = isFirst ? 'cluster-init' : serverToJoin(pass);
    if (joins === undefined) throw new Waiting('admission', 'waiting for a ready server');
    const text = serverConfig(own, settingsIn(view), joins);
    return (await this.#configuration(host, pass, text, joins)) ?? (await this.#run(host, pass, text));
  }

  async #look(host: Host, { self }: ClusterView): Promise<Pick<Pass, 'problem' | 'node'>> {
    if (!(await host.accepts(self.ip, apiPort, 1000)))
      return { problem: 'the Kubernetes API is not accepting connections yet', node: undefined };
    try {
      const problem = await this.#kube.readyz();
      return { problem, node: problem === undefined ? await this.#kube.node(self.name) : undefined };
    } catch (error) {
      if (!(error instanceof ServiceError)) throw error;
      return { problem: error.message, node: undefined };
    }
  }

  /** Returns the step that updates the k3s settings and token. @param text the desired settings */
  async #configuration(host: Host, pass: Pass, text: string, joins: string): Promise<Step | undefined> {
    const { traces, config, token, isCoordinator, problem } = pass;
    const present = (await textOf(host, files.serverToken))?.trim();
    // k3s keeps its own copy of the token that it last used to decrypt or encrypt the datastore.
    const kept = (await textOf(host, files.keptToken))?.trim() ?? present;
    const usesOldToken = kept !== undefined && secretIn(kept) !== secretIn(token);
    const needsReencryption = usesOldToken && !isReencrypted(pass.view);
    if (needsReencryption && isCoordinator && problem === undefined)
      return action('configure', 'replace the k3s server token', async () => {
        await this.#replaceToken(host, secretIn(token));
        await writeServerFiles(host, token, text);
      });
    // Keep the old token until the coordinator has re-encrypted the datastore, because the new token cannot decrypt it yet.
    const keepsOldToken = needsReencryption && traces.isMember;
    const next = keepsOldToken ? (present ?? token) : token;
    // A first server that has lost its datastore must not create another cluster.
    const wouldCreateCluster = joinLineOf(config) === 'cluster-init' && joins !== 'cluster-init';
    // Without a datastore, k3s also uses the address of the server that it joins.
    const isJoinOutdated = traces.isMember ? wouldCreateCluster : text !== config;
    const areSettingsCurrent = restartSettingsOf(text) === restartSettingsOf(config);
    if (areSettingsCurrent && next === present && !isJoinOutdated) return undefined;
    return action('configure', `write ${files.config}`, () => writeServerFiles(host, next, text));
  }

  /**
   * Replaces the server token. k3s accepts only the token it was started with. After several token changes, k3s could be using any of the
   * older tokens, so this method tries each one.
   */
  async #replaceToken(host: Host, next: string): Promise<void> {
    const present = secretIn((await textOrEmpty(host, files.serverToken)).trim());
    let refusal: unknown;
    for (const secret of [present, ...(await formerTokens(host))])
      try {
        return await this.#kube.replaceServerToken(secret, next);
      } catch (error) {
        if (!(error instanceof ServiceError && error.reason === 'api-refused')) throw error;
        refusal = error;
      }
    throw refusal;
  }

  /** The step that starts or restarts k3s, or fixes a problem that prevents it from becoming ready. @param text the settings */
  async #run(host: Host, pass: Pass, text: string): Promise<Step | undefined> {
    const { view, assignment, running, traces, installation, problem, node, isLeaving } = pass;
    const { restarts, markFile } = this.#means;
    const token = (await textOrEmpty(host, files.serverToken)).trim();
    const startedWith = startedWithOf(text, token);
    // Keep the old settings until it is this server's turn to restart, because the other servers restart only while this one is ready.
    const resizes = running && shareLineOf(installation?.startedWith ?? '') !== shareLineOf(text);
    this.#resizeSinceMs = resizes ? (this.#resizeSinceMs ?? view.nowMs) : undefined;
    // A share changes without a new version of the settings. So the others must first hear that this server is outdated.
    const isAnnouncing = this.#resizeSinceMs !== undefined && view.nowMs - this.#resizeSinceMs < announceMs;
    const isOutdated = running && installation?.startedWith !== startedWith;
    if (isOutdated && !isAnnouncing && isOwnTurn(view))
      return action('start', 'restart k3s with the new settings', this.#stop);
    const why = whyNotReady(node, restarts.isStarting);
    const isLost = await this.#flannel.isDue(host, view, restarts, why === undefined);
    if (why === undefined) {
      restarts.ready(view.nowMs);
      return isLost ? action('ready', 'restart k3s: flannel has lost its interface', this.#stop) : undefined;
    }
    const key = `${pass.config} ${assignment.token}`;
    const life = { running, key, output: await logOf(host, 'server'), nowMs: view.nowMs };
    const fix = problem === undefined ? undefined : this.#fix(pass, life);
    if (fix) return fix;
    if (!running) {
      // Do not start a leaving server that has no datastore, because k3s would rejoin etcd while the coordinator is removing the member.
      if (!traces.isMember && isLeaving)
        throw new Waiting('start', "this machine's role is being unassigned");
      return restarts.start(life, 'start k3s as a server', async () => {
        // k3s creates only its default snapshot folder (k3s, pkg/etcd, snapshotDir).
        await host.ensureFolder(folders.snapshots, { mode: 0o700 });
        // Write the installation record before k3s starts, because a datastore without one is assumed to belong to another cluster.
        await writeInstallation(host, markFile, {
          clusterId: view.clusterId,
          kind: 'server',
          token: assignment.token,
          startedWith,
          recovered: installation?.recovered,
        });
        await restarts.launch(life, () => startK3s(host, 'server'));
      });
    }
    if (problem === undefined && !node && !isLeaving && restarts.lacksNode(life))
      return action('ready', 'restart k3s: the node was deleted from Kubernetes', this.#stop);
    throw new Waiting(problem === undefined ? 'ready' : 'answering', restarts.progress(life, problem ?? why));
  }

  /** The step that fixes the failure reported in the k3s log; undefined if there is nothing to fix now. */
  #fix(pass: Pass, life: Life): Step | undefined {
    const { view, running, traces, isFirst, isLeaving, isCoordinator } = pass;
    const { restarts } = this.#means;
    const failure = restarts.failure(life);
    // If the first server is stopped before it has stored the bootstrap data that other servers need to join, k3s can no longer start (k3s,
    // pkg/cluster). Starting over is safe because no other server has joined yet.
    if (failure === 'bootstrap-incomplete' && isFirst && !running)
      return action('start', 'create the cluster again, because its datastore is incomplete', async host => {
        await setAside(host, pass.view.wallMs);
        restarts.fixed();
      });
    if (restarts.waitMs(life) > 0) return undefined;
    const isAlone = holdersOf(view, roles.server).length === 1;
    if (failure === 'address-changed' && isAlone)
      return action('answering', 'reset the cluster: its only server has a new address', host =>
        this.#readdress(host, view, life),
      );
    const isFixable = traces.isMember ? fixedDespiteDatastore.has(failure) : fixedByCoordinator.has(failure);
    // The coordinator cannot admit its own server.
    if (!isFixable || isCoordinator) return undefined;
    if (isLeaving)
      throw new Waiting(
        'start',
        'this machine was removed from etcd, and its server role is being unassigned',
      );
    return this.#admission(pass, `ask the coordinator to admit this machine again (${failure})`);
  }

  /** Stops k3s, so that the next pass starts it again. */
  readonly #stop = async (host: Host): Promise<void> => {
    await stopK3s(host, 'server');
    this.#means.restarts.fixed();
  };

  /** Asks the coordinator to admit this server, and then moves any old datastore aside. */
  #admission({ view, assignment: { token } }: Pass, summary: string): Step {
    const { counterparts, markFile } = this.#means;
    return action('admission', summary, async host => {
      await letIn(view, counterparts, 'server');
      await this.#stop(host);
      await setAside(host, view.wallMs);
      await writeInstallation(host, markFile, {
        clusterId: view.clusterId,
        kind: 'server',
        token,
        startedWith: '',
      });
    });
  }

  async #readdress(host: Host, view: ClusterView, life: Life): Promise<void> {
    const { restarts } = this.#means;
    await stopK3s(host, 'server');
    // Keep the label if the reset fails, so that the next attempt reuses the same backup of the datastore.
    this.#asideLabel ||= `address-${view.wallMs}`;
    await restarts.attempt(life, () => resetDatastore(host, this.#asideLabel, ''));
    this.#asideLabel = '';
  }
}

/** Failures that the coordinator can fix when the affected server already has a datastore. */
const fixedDespiteDatastore: ReadonlySet<string> = new Set([
  'etcd-member-removed',
  'address-changed',
  'datastore-differs',
]);

/** Why a server's node is not ready; undefined if it is. */
function whyNotReady(node: KubeNode | undefined, isStarting: boolean): string | undefined {
  if (!node) return 'the node is not registered yet';
  if (!node.ready) return `the node is not ready: ${node.why}`;
  // An unlabelled node looks like a worker, so deleting it would leave its etcd member behind (k3s, pkg/etcd/member_controller.go). Wait
  // only after a start, because k3s does not restore the control plane's label if somebody removes it later.
  const isUnlabelled = isStarting && serverLabels.some(label => !(label in node.labels));
  return isUnlabelled ? 'k3s has not labelled the node as a server yet' : undefined;
}

/** Why the coordinator must admit this server before k3s starts; undefined if no admission is needed. */
function whyAdmission({
  isFirst,
  isCoordinator,
  isLeaving,
  traces,
  installation,
  assignment,
}: Pass): string | undefined {
  if (isFirst) return undefined;
  // A datastore from an earlier role assignment is stale: it lacks all writes made since that assignment ended.
  const isCurrent = installation?.token === assignment.token || (traces.isMember && isCoordinator);
  if (!isCurrent) return 'ask the coordinator to admit this machine';
  // If this server was removed from etcd, its settings must be corrected before k3s starts. On startup, k3s moves the datastore aside and
  // joins whichever server is named in the settings.
  if (!traces.isRemoved) return undefined;
  if (isLeaving) throw new Waiting('admission', "this machine's role is being unassigned");
  return 'ask the coordinator to admit this machine again: it was removed from etcd';
}

/** True when the coordinator is another server and has encrypted the datastore with the current server token. */
function isReencrypted(view: ClusterView): boolean {
  const coordinator = coordinatorOf(view)?.node;
  const { report } = holdersOf(view, roles.server).find(({ node }) => node === coordinator) ?? {};
  const isOther = coordinator !== view.self.id;
  return isOther && statusIn(report, 'k3s').serverTokenId === view.secretId(serverToken.name);
}

/** The value for the join setting of a server that does not create the cluster; undefined if there is no server to join. */
function serverToJoin({ view, traces, config }: Pass): string | undefined {
  const other = readyServers(view).find(({ id }) => id !== view.self.id);
  if (other) return urlOf(other.ip);
  // Reuse the old join setting only if a datastore exists. Without a datastore, the setting would make k3s create another cluster or join
  // a former server.
  return traces.isMember ? joinLineOf(config) : undefined;
}

/** Servers restart in ID order: each one once all preceding servers are running with the latest settings, and etcd can spare it. */
function isOwnTurn(view: ClusterView): boolean {
  const version = view.settings[service]?.version ?? 0;
  const keyId = view.secretId(serverToken.name);
  // Waiting would not help with a permanent disruption, such as that of the only server.
  const canBeSpared = (member: ViewNode) =>
    k3sDisruptions(view, member).every(({ isPermanent }) => isPermanent);
  return holdersOf(view, roles.server).every(({ node, member, report }) => {
    if (node === view.self.id) return canBeSpared(member);
    const isUpdated = report?.settingsVersion === version && report.keyId === keyId;
    return hasJoined(report) && (node > view.self.id || isUpdated);
  });
}
