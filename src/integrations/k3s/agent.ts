// The agent role: runs k3s without the control plane or the datastore. Each node joins with its own token from the coordinator, and then
// authenticates with its own certificate.

import type { Host } from '../../host/host.ts';
import { settingsIn } from '../../model/k3s.ts';
import { ServiceError } from '../../model/service-error.ts';
import type { Assignment } from '../../model/state/cluster-state.ts';
import type { ClusterView } from '../../model/view.ts';
import { Waiting } from '../../reconcile/reconciler.ts';
import { action, type Step } from '../../reconcile/step.ts';
import { ownStatus } from './api/member-requests.ts';
import { caSecret, files, roles } from './names.ts';
import { agentConfig, joinLineOf, restartSettingsOf, urlOf } from './node/config-file.ts';
import { fixedByCoordinator } from './node/failures.ts';
import { FlannelWatch } from './node/flannel.ts';
import { writeInstallation } from './node/installation-record.ts';
import { forgetKubelet, inspect, letIn, type Means, writeConfig, writeSecret } from './node/local-k3s.ts';
import { logOf, startK3s, stopK3s } from './node/service-unit.ts';
import { skewOf, versionOf } from './versions.ts';
import { holdersOf, leaveOf, readyServers } from './view.ts';

export class K3sAgent {
  readonly #means: Means;
  readonly #flannel = new FlannelWatch();

  constructor(means: Means) {
    this.#means = means;
  }

  /**
   * Returns the next step, or undefined if the node is ready.
   * @throws Waiting, ServiceError
   */
  async next(host: Host, view: ClusterView, assignment: Assignment): Promise<Step | undefined> {
    const { counterparts, restarts, markFile } = this.#means;
    if (!view.secret(caSecret)) throw new Waiting('admission', 'waiting for the first server');
    const own = await inspect(host, view, this.#means, 'agent');
    const { running, traces, installation, config } = own;
    const [server] = readyServers(view);
    const isLeaving = leaveOf(view, view.self.id) !== undefined;
    // A k3s that starts while all servers are down would join them when they return.
    const anyServer = server ?? holdersOf(view, roles.server)[0]?.member;
    const skew = anyServer && !running ? skewOf(versionOf(own.member), versionOf(anyServer)) : undefined;
    if (skew !== undefined) throw new ServiceError(skew, { isPermanent: true });
    if (isLeaving && !running)
      throw new Waiting('ready', "k3s has stopped: this machine's role is being unassigned");
    const joins = server ? urlOf(server.ip) : joinLineOf(config);
    if (joins === undefined) throw new Waiting('admission', 'waiting for a ready server');
    const hasToken = (await host.readFile(files.joinToken)) !== undefined;
    if (installation?.kind !== 'agent' || installation.token !== assignment.token || !hasToken)
      return this.#admission(view, assignment, 'ask the coordinator to admit this machine');
    const text = agentConfig(own, settingsIn(view), joins);
    const wanted = restartSettingsOf(text);
    // Until the node has joined, also rewrite the configuration if the server address changes. Otherwise, k3s would keep trying the old
    // address.
    const isOutdated = traces.isNode ? wanted !== restartSettingsOf(config) : text !== config;
    if (isOutdated)
      return action('configure', `write ${files.config}`, async () => {
        await writeConfig(host, text);
        if (!traces.isNode) await this.#stop(host);
      });
    if (running && installation.startedWith !== wanted)
      return action('start', 'restart k3s with the new settings', this.#stop);
    const status = running ? await ownStatus(view, counterparts) : undefined;
    const isLost = await this.#flannel.isDue(host, view, restarts, status?.ready === true);
    if (status?.ready) {
      restarts.ready(view.nowMs);
      return isLost ? action('ready', 'restart k3s: flannel has lost its interface', this.#stop) : undefined;
    }
    if (isLeaving) throw new Waiting('ready', "this machine's role is being unassigned");
    // Keep reporting a previously ready node as ready while the coordinator is not responding.
    if (running && !status && restarts.wasReady) return undefined;
    const key = `${config} ${assignment.token}`;
    const life = { running, key, output: await logOf(host, 'agent'), nowMs: view.nowMs };
    const failure = restarts.failure(life);
    if (fixedByCoordinator.has(failure))
      return this.#admission(
        view,
        assignment,
        `ask the coordinator to admit this machine again (${failure})`,
      );
    if (!running)
      return restarts.start(life, 'start k3s as an agent', async () => {
        const { clusterId } = view;
        await writeInstallation(host, markFile, {
          clusterId,
          kind: 'agent',
          token: assignment.token,
          startedWith: wanted,
        });
        await restarts.launch(life, () => startK3s(host, 'agent'));
      });
    if (status?.isThere === false && restarts.lacksNode(life))
      return action('ready', 'restart k3s: the node was deleted from Kubernetes', this.#stop);
    if (!status) throw new Waiting('ready', restarts.progress(life, 'the coordinator is not responding'));
    const why = status.isThere ? `the node is not ready: ${status.why}` : 'the node is not registered yet';
    throw new Waiting('ready', restarts.progress(life, why));
  }

  /** Stops k3s, so that the next pass starts it again. */
  readonly #stop = async (host: Host): Promise<void> => {
    await stopK3s(host, 'agent');
    this.#means.restarts.fixed();
  };

  #admission(view: ClusterView, { token }: Assignment, summary: string): Step {
    const { counterparts, markFile } = this.#means;
    return action('admission', summary, async host => {
      const joinToken = await letIn(view, counterparts, 'agent');
      await this.#stop(host);
      await writeSecret(host, files.joinToken, joinToken);
      await forgetKubelet(host);
      await writeInstallation(host, markFile, {
        clusterId: view.clusterId,
        kind: 'agent',
        token,
        startedWith: '',
      });
    });
  }
}
