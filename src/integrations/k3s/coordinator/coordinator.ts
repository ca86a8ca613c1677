// The coordinator role: one server at a time keeps the Kubernetes nodes in sync with the cluster membership. It admits, cordons, drains and
// removes nodes, and reports to the leader which members have left Kubernetes.

import type { Host } from '../../../host/host.ts';
import { isHere } from '../../../model/drains.ts';
import { arePodsShutOut } from '../../../model/fence.ts';
import { hasJoined } from '../../../model/joins.ts';
import { service } from '../../../model/k3s.ts';
import { reportListMax } from '../../../model/limits.ts';
import { oneLine } from '../../../model/one-line.ts';
import type { OperationView } from '../../../model/operations.ts';
import type { ServiceReport } from '../../../model/report.ts';
import { failedWith, withProblems } from '../../../model/report.ts';
import { ServiceError } from '../../../model/service-error.ts';
import type { StatusOfKind } from '../../../model/statuses.ts';
import { ageMsOf } from '../../../model/time.ts';
import type { ClusterView, ViewNode } from '../../../model/view.ts';
import type { RoleGroup } from '../../../reconcile/controller.ts';
import { beginsInMs } from '../../../reconcile/exclusive-role.ts';
import type { Fence } from '../../../reconcile/fencing.ts';
import { Waiting } from '../../../reconcile/reconciler.ts';
import type { EtcdMember, Kube, KubeNode, KubePod } from '../api/kube-client.ts';
import type { Admission, NodeStatus } from '../api/member-requests.ts';
import { hasNeverJoined } from '../leader/failed-joins.ts';
import { keepBusyMs, keepEveryMs, lostWaitMs, podsShownMax } from '../limits.ts';
import { roles } from '../names.ts';
import { reportWith } from '../reports.ts';
import { holdersOf, isAway, leaveOf, nodeOf, operationsUnderWay, ownRole } from '../view.ts';
import { Admissions } from './admission.ts';
import {
  assertMajorityWithout,
  type Etcd,
  etcdOf,
  nodeNameOf,
  orphansIn,
  removeNode,
} from './etcd-members.ts';
import { changeDue, drainingOf, holdUpOf, isGone, memberOf, overdue, staying } from './node-changes.ts';
import { Troubles } from './troubles.ts';

interface Observation extends Etcd {
  /** The pods on nodes that are being drained, keyed by node name. */
  readonly pods: ReadonlyMap<string, readonly KubePod[]>;
  /** Monotonic time of the observation. */
  readonly atMs: number;
}

type Leave = NonNullable<StatusOfKind<'k3s'>['leaves']>[number];

export class Coordinator implements RoleGroup {
  readonly name = 'coordinator';
  readonly #kube: Kube;
  readonly #fence: Fence;
  readonly #nowMs: () => number;
  readonly #admissions: Admissions;
  readonly #troubles: Troubles;
  /** The latest cluster state; undefined while this node is not the coordinator. */
  #view: ClusterView | undefined;
  /** The latest observation, used to answer status requests from members. */
  #seen: Observation = { nodes: [], members: [], pods: new Map(), atMs: Number.NEGATIVE_INFINITY };
  /** UIDs of pods that a PodDisruptionBudget protects from eviction. */
  readonly #forbidden = new Set<string>();
  /** The names of the absent members whose pods wait for a fence. */
  readonly #strandedOn = new Set<string>();
  /** Wall-clock time at which the coordinator first noticed each orphaned etcd member and each server that went down while joining. */
  #lostSince: ReadonlyMap<string, number> = new Map();
  #last: ServiceReport | undefined;
  #lastAtMs = 0;
  /** What the operators had asked for when `#last` was made. A report must not outlive that, because it would count as current. */
  #lastGoal = '';

  constructor(kube: Kube, fence: Fence, nowMs: () => number) {
    this.#kube = kube;
    this.#fence = fence;
    this.#nowMs = nowMs;
    this.#admissions = new Admissions(kube);
    this.#troubles = new Troubles(kube, nowMs);
  }

  follows = () => this.#view !== undefined;

  needsPassSoon(): boolean {
    return this.#view !== undefined && isBusy(this.#view);
  }

  async pass(host: Host, view: ClusterView): Promise<readonly ServiceReport[]> {
    const assignment = ownRole(view, roles.coordinator);
    if (!assignment) {
      this.#view = undefined;
      this.#lostSince = new Map();
      return [];
    }
    const starting = (detail: string) => [
      reportWith(assignment, { state: 'starting', step: 'answering', detail }),
    ];
    if (beginsInMs(view, assignment) > 0) return starting('waiting for the previous coordinator to stop');
    try {
      await this.#fence.admit(host, assignment);
      if (!hasJoined(ownRole(view, roles.server)?.report))
        return starting('waiting for the k3s server on this machine');
      this.#view = view;
      const ageMs = this.#nowMs() - this.#lastAtMs;
      const goal = JSON.stringify([
        assignment.token,
        view.settings[service]?.version,
        view.nodes.map(({ id, tags, drain }) => [id, tags, drain]),
      ]);
      if (!this.#last || goal !== this.#lastGoal || ageMs >= (isBusy(view) ? keepBusyMs : keepEveryMs)) {
        this.#lastAtMs = this.#nowMs();
        this.#lastGoal = goal;
        const kept = await this.#keep(view);
        const problems = kept.detail === '' ? await this.#troubles.look(this.#seen.nodes) : [];
        this.#last = withProblems(reportWith(assignment, { ...kept, ...followed(view) }), ...problems);
      }
      return [this.#last];
    } catch (error) {
      this.#last = undefined;
      return [reportWith(assignment, { ...failedWith(error), step: 'answering' })];
    }
  }

  /** Handles a member's admission request. */
  admit(host: Host, asker: string, role: string): Promise<Admission> {
    return this.#admissions.answer(host, this.#viewOrThrow(), asker, role);
  }

  /** The status of a member's node in Kubernetes, at most `keepBusyMs` old. */
  async statusOf(asker: string): Promise<NodeStatus> {
    const view = this.#viewOrThrow();
    if (this.#nowMs() - this.#seen.atMs >= keepBusyMs) await this.#look(view);
    const { nodes, pods } = this.#seen;
    const node = nodes.find(each => memberOf(each) === asker);
    return {
      isThere: node !== undefined,
      ready: node?.ready === true,
      why: node?.why ?? '',
      isCordoned: node?.unschedulable === true,
      podsLeft: staying(pods.get(node?.name ?? '') ?? [])
        .slice(0, podsShownMax)
        .map(({ namespace, name }) => `${namespace}/${name}`),
    };
  }

  #viewOrThrow(): ClusterView {
    if (!this.#view) throw new Error('this machine is not the coordinator yet');
    return this.#view;
  }

  async #look(view: ClusterView): Promise<Observation> {
    const atMs = this.#nowMs();
    const etcd = await etcdOf(this.#kube);
    const drained = etcd.nodes.filter(node => {
      const member = nodeOf(view, memberOf(node));
      return member && drainingOf(view, member);
    });
    const pods = await Promise.all(
      drained.map(async ({ name }) => [name, await this.#kube.podsOn(name)] as const),
    );
    this.#seen = { ...etcd, pods: new Map(pods), atMs };
    return this.#seen;
  }

  /**
   * Performs any pending work, stopping early if the role lease expires. Resolves with the status and problems for the coordinator's
   * report.
   */
  async #keep(view: ClusterView): Promise<Pick<ServiceReport, 'status' | 'detail'>> {
    // Use a local copy, because a concurrent status request could overwrite `#seen` with an observation from before the drain. That
    // observation would not include the draining node's pods.
    const seen = await this.#look(view);
    const orphans = orphansIn(view, seen);
    const newcomers = holdersOf(view, roles.server).filter(
      server => isAway(server.member) && hasNeverJoined(view, server),
    );
    const lost = [...orphans.map(({ id }) => id), ...newcomers.map(({ token }) => `${token}`)];
    this.#lostSince = new Map(lost.map(key => [key, this.#lostSince.get(key) ?? view.nowMs]));
    const isLong = (key: string) => view.nowMs - (this.#lostSince.get(key) ?? view.nowMs) >= lostWaitMs;
    const [due = [], waiting = []] = [true, false].map(isDue =>
      orphans.filter(({ id, isLeaving }) => (isLeaving || isLong(id)) === isDue),
    );
    this.#forbidden.clear();
    this.#strandedOn.clear();
    const problems = await this.#workOn(view, [
      ...due.map(orphan => ({ name: nodeNameOf(orphan), run: () => this.#removeOrphan(view, seen, orphan) })),
      ...seen.nodes.map(node => ({ name: node.name, run: () => this.#keepNode(view, seen, node) })),
    ]);
    const minutes = lostWaitMs / 60_000;
    const details = [
      ...problems.values(),
      ...waiting.map(
        ({ name }) => `${name} has no Kubernetes node and will be removed from etcd after ${minutes} minutes`,
      ),
    ];
    const lostServers = newcomers.map(({ token }) => token).filter(token => isLong(`${token}`));
    const leaves = operationsUnderWay(view, 'leave').flatMap(leave =>
      this.#progressOf(view, seen, leave, problems),
    );
    // The list may be truncated, so put the nodes that have finished a step first.
    const rank = ({ isGone, isDrained }: Leave) => 2 * Number(isGone) + Number(isDrained);
    const status = {
      lostServers: lostServers.slice(0, reportListMax),
      ...(this.#strandedOn.size > 0 && { strandedOn: [...this.#strandedOn].slice(0, reportListMax) }),
      leaves: leaves.toSorted((a, b) => rank(b) - rank(a)).slice(0, reportListMax),
    };
    return { status, detail: oneLine(details.join('; ')) };
  }

  /** Runs the tasks sequentially. Resolves with the error message of each failed task, keyed by node name. */
  async #workOn(
    view: ClusterView,
    tasks: readonly { readonly name: string; readonly run: () => Promise<void> }[],
  ): Promise<ReadonlyMap<string, string>> {
    const problems = new Map<string, string>();
    for (const { name, run } of tasks) {
      if (view.roleLease.leftMs() === 0) break;
      try {
        await run();
      } catch (error) {
        // A problem with one node must not hold up the other nodes.
        const isRefusal = error instanceof ServiceError && error.reason === 'api-refused';
        if (!isRefusal && !(error instanceof Waiting)) throw error;
        problems.set(name, error.message);
      }
    }
    return problems;
  }

  async #removeOrphan(view: ClusterView, seen: Etcd, orphan: EtcdMember): Promise<void> {
    assertMajorityWithout(view, seen, orphan);
    await this.#kube.removeEtcdMember(orphan.id);
  }

  /** Applies any pending changes to a node, or removes the node. */
  async #keepNode(view: ClusterView, seen: Observation, node: KubeNode): Promise<void> {
    const kube = this.#kube;
    const id = memberOf(node);
    // ClusterOS does not manage nodes that were joined manually.
    if (id === '') return;
    const member = nodeOf(view, id);
    const leave = leaveOf(view, id);
    const hasRole = view.assignments.some(
      each => each.service === service && each.role !== roles.coordinator && each.node === id,
    );
    // The member was removed, or the node has registered again after its role was revoked.
    if (!member || (!hasRole && !leave)) {
      if (isGone(node)) await removeNode(kube, view, node);
      return;
    }
    const change = changeDue(view, node, member);
    if (change) return await kube.changeNode(node.name, change);
    if (!isHere(member) && !node.ready) await this.#forgetLostPods(view, node, member);
    const draining = drainingOf(view, member);
    if (!draining || draining.isCordonOnly) return;
    const pods = staying(seen.pods.get(node.name) ?? []);
    if (leave && (pods.length === 0 || isGone(node))) return await removeNode(kube, view, node);
    const force = draining.forceAtMs > 0 && ageMsOf(view, draining.forceAtMs) >= 0;
    for (const pod of pods.filter(({ leaving }) => !leaving)) {
      if (force) await kube.deletePod(pod);
      else if (pod.kind === 'movable' && !(await kube.evict(pod))) this.#forbidden.add(pod.uid);
    }
    const mayForget = ({ hasClaims }: KubePod) => isHere(member) || !hasClaims;
    if (force) for (const pod of overdue(pods, view).filter(mayForget)) await kube.forgetPod(pod);
  }

  /** A pod is replaced in a StatefulSet, or on its volume, only once its kubelet has confirmed the end. An absent machine never does. */
  async #forgetLostPods(view: ClusterView, node: KubeNode, member: ViewNode): Promise<void> {
    const isLong = member.state === 'dead' && node.leaseAgeMs >= lostWaitMs;
    const isHarmless = arePodsShutOut(view, member);
    for (const pod of (await this.#kube.podsOn(node.name)).filter(({ leaving }) => leaving)) {
      if (isHarmless || (isLong && !pod.hasClaims)) await this.#kube.forgetPod(pod);
      else if (pod.hasClaims) this.#strandedOn.add(member.name);
    }
  }

  /** Tells the leader whether the node of a `leave` operation has been drained or removed, and what the operation is waiting for. */
  #progressOf(
    view: ClusterView,
    { nodes, members, pods }: Observation,
    { node: id, token }: OperationView,
    problems: ReadonlyMap<string, string>,
  ): readonly Leave[] {
    const member = nodeOf(view, id);
    const draining = member && drainingOf(view, member);
    if (!draining) return [];
    const { name } = member;
    const held = (why = '') => ({ token, isDrained: false, isGone: false, waitsFor: oneLine(why) });
    const node = nodes.find(each => memberOf(each) === id);
    if (!node) {
      const left = members.find(each => nodeNameOf(each) === name);
      if (!left) return [{ ...held(), isGone: true }];
      return [held(problems.get(name) ?? `${left.name} is being removed from etcd`)];
    }
    const own = pods.get(node.name) ?? [];
    if (node.unschedulable && staying(own).length === 0)
      return [{ ...held(problems.get(name)), isDrained: true }];
    return [held(problems.get(name) ?? holdUpOf(own, this.#forbidden, draining, name))];
  }
}

/** Returns the settings version once all servers are running with the latest settings; otherwise an empty object. */
function followed(view: ClusterView): Pick<ServiceReport, 'settingsVersion'> {
  const settingsVersion = view.settings[service]?.version ?? 0;
  const servers = holdersOf(view, roles.server);
  return servers.every(({ report }) => report?.settingsVersion === settingsVersion)
    ? { settingsVersion }
    : {};
}

/** True while a member is joining, leaving or draining. During this time, the coordinator checks the nodes more often. */
function isBusy(view: ClusterView): boolean {
  const holders = [...holdersOf(view, roles.server), ...holdersOf(view, roles.agent)];
  return (
    view.operations.some(each => each.service === service && each.outcome === 'running') ||
    holders.some(({ member, report }) => member.drain !== undefined || report?.state !== 'ready')
  );
}
