// Admits a member to Kubernetes once any previous node with the same name has been fully removed.

import type { Host } from '../../../host/host.ts';
import { runChecked } from '../../../host/run-checked.ts';
import { newProblem, problemText } from '../../../model/problems/catalogue.ts';
import { ServiceError } from '../../../model/service-error.ts';
import type { ClusterView, ViewNode } from '../../../model/view.ts';
import { Waiting } from '../../../reconcile/reconciler.ts';
import type { Kube, KubeNode } from '../api/kube-client.ts';
import type { Admission } from '../api/member-requests.ts';
import { joinTokenLifeMs, joinTokenReuseMs, joinWaitMs, k3sCommandTimeoutMs } from '../limits.ts';
import { roles } from '../names.ts';
import { coordinatorOf, type Holder, holdersOf, isHere, isReadyServer, leaveOf, nodeOf } from '../view.ts';
import { type Etcd, etcdOf, nodeNameOf, removeNode } from './etcd-members.ts';
import { isGone, memberOf } from './node-changes.ts';

const wait = (detail: string) => new Waiting('admission', detail);

export class Admissions {
  readonly #kube: Kube;
  /** Admissions in progress, keyed by member. */
  readonly #underWay = new Map<string, Promise<string>>();
  /** The latest join token of each member, with the fencing token of the role assignment that it was created for. */
  readonly #tokens = new Map<
    string,
    { readonly token: string; readonly atMs: number; readonly assignment: number }
  >();
  /** The most recently admitted server, and the time of its admission. */
  #newest: { readonly id: string; readonly atMs: number } | undefined;

  constructor(kube: Kube) {
    this.#kube = kube;
  }

  /**
   * Handles a member's admission request. If the member repeats its request while the admission is in progress, both requests get the same
   * response. If the admission ran twice, the second run could mistake the newly joined node for a previous node with the same name.
   */
  async answer(host: Host, view: ClusterView, asker: string, role: string): Promise<Admission> {
    const key = `${role} ${asker}`;
    const admission = this.#underWay.get(key) ?? this.#admit(host, view, asker, role);
    this.#underWay.set(key, admission);
    try {
      return { kind: 'welcome', token: await admission };
    } catch (error) {
      if (error instanceof Waiting) return { kind: 'wait', detail: error.detail };
      if (!(error instanceof ServiceError)) throw error;
      return error.reason === 'name-in-use'
        ? { kind: 'refused', problem: error.problem }
        : { kind: 'wait', detail: error.message };
    } finally {
      this.#underWay.delete(key);
    }
  }

  /** Resolves with a join token for an agent, or with an empty string for a server. */
  async #admit(host: Host, view: ClusterView, asker: string, role: string): Promise<string> {
    const holder = holdersOf(view, role).find(({ node }) => node === asker);
    if (!holder) throw wait(`the coordinator has not yet seen this machine's ${role} role assignment`);
    // k3s exits when its server is removed from etcd. Readmitting the server at this point would keep the `leave` operation from finishing.
    if (leaveOf(view, asker)) throw wait("this machine's role is being unassigned");
    if (role === roles.server) this.#assertNoneJoins(view, asker);
    const etcd = await this.#removeFormer(view, holder.member);
    if (role === roles.agent) return this.#joinToken(host, view, holder);
    assertNoneStale(view, etcd);
    this.#newest = { id: asker, atMs: view.nowMs };
    return '';
  }

  /** Makes a server wait until the previously admitted server has joined, because etcd accepts only one learner at a time. */
  #assertNoneJoins(view: ClusterView, asker: string): void {
    const { id = asker, atMs = 0 } = this.#newest ?? {};
    const server = holdersOf(view, roles.server).find(({ node }) => node === id);
    if (id === asker || !server || view.nowMs - atMs > joinWaitMs) return;
    if (isHere(server.member) && !isReadyServer(server))
      throw wait(`${server.member.name} is joining: servers join one at a time`);
  }

  /** Cleans up any previous node with this name. Resolves with the remaining etcd members and Nodes. */
  async #removeFormer(view: ClusterView, { id, name }: ViewNode): Promise<Etcd> {
    const kube = this.#kube;
    const node = await kube.node(name);
    if (node) {
      if (memberOf(node) !== id) assertReplaceable(view, node);
      assertCoordinator(view);
      await removeNode(kube, view, node);
    }
    const etcd = await etcdOf(kube);
    const former = etcd.members.find(each => nodeNameOf(each) === name);
    if (former) throw wait(`the previous etcd member ${former.name} is still being removed`);
    // k3s keeps a deleted Node until its cleanup is done. If the new kubelet registered during the cleanup, its Node would be deleted too.
    if (etcd.nodes.some(each => each.name === name))
      throw wait(`the previous node ${name} is still being deleted`);
    assertCoordinator(view);
    await kube.deleteNodePassword(name);
    return etcd;
  }

  /**
   * Creates a join token. If the member repeats its request shortly afterwards, the token is resent once, in case the first response was
   * lost.
   */
  async #joinToken(
    host: Host,
    view: ClusterView,
    { member: { id, name }, token: assignment }: Holder,
  ): Promise<string> {
    const made = this.#tokens.get(id);
    this.#tokens.delete(id);
    // A token for an earlier assignment may belong to a cluster that "clusterctl k3s forget" has discarded.
    if (made?.assignment === assignment && view.nowMs - made.atMs < joinTokenReuseMs) return made.token;
    const life = `${joinTokenLifeMs / 60_000}m`;
    const args = ['token', 'create', '--ttl', life, '--description', `clusteros: ${name}`];
    const stdout = await runChecked(host, 'k3s', args, {
      timeoutMs: k3sCommandTimeoutMs,
      explain: ({ stderr }) => wait(`cannot create a join token yet: ${stderr.trim().split('\n').at(-1)}`),
    });
    const token = stdout.trim();
    this.#tokens.set(id, { token, atMs: view.nowMs, assignment });
    return token;
  }
}

/** @throws Waiting when this node is no longer the coordinator: another coordinator may have admitted the member in the meantime */
function assertCoordinator(view: ClusterView): void {
  const token = coordinatorOf(view)?.token ?? 0;
  if (view.roleLease.leftMs() === 0 || !view.roleLease.stands(token))
    throw wait('another machine is becoming the coordinator');
}

/**
 * @throws Waiting while etcd has a member that is no longer a server: etcd rejects new members while an existing one is unreachable
 */
function assertNoneStale(view: ClusterView, { members, nodes }: Etcd): void {
  const servers = holdersOf(view, roles.server).map(({ member }) => member.name);
  const byHand = nodes.filter(node => memberOf(node) === '').map(({ name }) => name);
  // Ignore unnamed etcd members, which have never started. Such a member might be left over from an earlier join attempt by the same
  // server, in which case k3s recognises the member by its address.
  const stale = members.find(each => !['', ...servers, ...byHand].includes(nodeNameOf(each)));
  if (stale)
    throw wait(
      `${stale.name} is no longer a server and must be removed from etcd before another server can join`,
    );
}

/**
 * @throws ServiceError `name-in-use` when the existing node with this name must not be deleted
 * @throws Waiting when the previous node may still be running
 */
function assertReplaceable(view: ClusterView, node: KubeNode): void {
  const { name } = node;
  const former = memberOf(node);
  if (former === '' || nodeOf(view, former)) {
    const why =
      former === '' ? 'was added to Kubernetes manually' : 'in Kubernetes belongs to another machine';
    throw new ServiceError(newProblem('name-in-use', { name, why }));
  }
  if (isGone(node)) return;
  // A removed machine stops k3s when it learns of its removal. Kubernetes takes some time to notice that a machine has gone down.
  throw wait(
    node.ready
      ? problemText('former-node-runs', { name })
      : `the previous node ${name} may still be running: its last heartbeat was less than a minute ago`,
  );
}
