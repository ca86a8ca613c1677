// A fake Kubernetes API with nodes, pods, PodDisruptionBudgets and node passwords, and a client for it.
import type {
  Kube,
  KubeNode,
  KubePod,
  NodeChange,
} from '../../../../src/integrations/k3s/api/kube-client.ts';
import { objectClient } from '../../../../src/integrations/k3s/api/objects.ts';
import { newProblem } from '../../../../src/model/problems/catalogue.ts';
import { ServiceError } from '../../../../src/model/service-error.ts';
import { etcdErrors } from './memory-etcd.ts';
import type { MemoryK3s, MemoryMachine } from './memory-k3s.ts';

/** If the lease of a node is older than this, the node is not ready (node-monitor-grace-period). */
const nodeGraceMs = 40_000;

export interface NodeObject {
  readonly name: string;
  readonly uid: string;
  labels: Readonly<Record<string, string>>;
  annotations: Readonly<Record<string, string>>;
  taints: KubeNode['taints'];
  unschedulable: boolean;
  pressures?: readonly string[];
  leaseAtMs: number;
  /** Time at which its kubelet becomes ready. */
  readyAtMs: number;
  /** Time at which k3s removes the node from etcd. */
  removedAtMs?: number;
}

export interface PodObject {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  /** Empty while the pod is not scheduled. */
  readonly node: string;
  readonly kind: KubePod['kind'];
  /** Name of a PodDisruptionBudget. */
  readonly budget?: string;
}

export class MemoryKube {
  /** The memory that pods request on each node. */
  bookedMib = 0;
  readonly nodes = new Map<string, NodeObject>();
  /** Node name → node password. */
  readonly passwords = new Map<string, string>();
  pods: PodObject[] = [];
  /** PodDisruptionBudget → number of pods that can be evicted now. */
  readonly budgets = new Map<string, number>();
  /** All changes that came through a client, in order. */
  readonly changes: string[] = [];
  sandboxFailures: readonly { readonly node: string; readonly why: string }[] = [];
  lacksDns = false;
  #made = 0;

  newUid(): string {
    this.#made += 1;
    return `uid-${this.#made}`;
  }

  addNode(name: string, change: Partial<NodeObject> = {}): NodeObject {
    const described = { labels: {}, annotations: {}, taints: [], unschedulable: false };
    const node = { name, uid: this.newUid(), ...described, leaseAtMs: 0, readyAtMs: 0, ...change };
    this.nodes.set(name, node);
    return node;
  }

  addPod(pod: Omit<PodObject, 'uid' | 'namespace'>): void {
    this.pods.push({ namespace: 'default', uid: this.newUid(), ...pod });
  }

  podsOn(node: string): readonly PodObject[] {
    return this.pods.filter(each => each.node === node);
  }

  /** Ends a pod. If the pod has a controller, a new pod replaces it on another node. */
  endPod(uid: string, nowMs: number): void {
    const gone = this.pods.find(each => each.uid === uid);
    if (!gone) return;
    this.pods = this.pods.filter(each => each !== gone);
    if (gone.kind !== 'movable') return;
    const place = [...this.nodes.values()].find(each => !each.unschedulable && this.isReady(each, nowMs));
    this.pods.push({ ...gone, uid: this.newUid(), node: place?.name ?? '' });
  }

  isReady({ readyAtMs, leaseAtMs }: NodeObject, nowMs: number): boolean {
    return nowMs >= readyAtMs && nowMs - leaseAtMs < nodeGraceMs;
  }

  change(name: string, { unschedulable, labels, annotations, taints }: NodeChange): void {
    const node = this.nodes.get(name);
    if (!node) return;
    if (unschedulable !== undefined) node.unschedulable = unschedulable;
    if (taints) node.taints = taints;
    node.labels = merged(node.labels, labels);
    node.annotations = merged(node.annotations, annotations);
  }

  deleteNode(name: string): void {
    this.nodes.delete(name);
    // When a node is deleted, Kubernetes deletes its pods, and k3s deletes its password (pkg/node/controller.go).
    this.pods = this.pods.filter(({ node }) => node !== name);
    this.passwords.delete(name);
  }
}

function merged(
  values: Readonly<Record<string, string>>,
  change: Readonly<Record<string, string | null>> = {},
): Readonly<Record<string, string>> {
  const both = Object.entries({ ...values, ...change });
  return Object.fromEntries(both.filter((each): each is [string, string] => each[1] !== null));
}

/** The client for the Kubernetes API on one machine. */
export function clientOn(world: MemoryK3s, machine: MemoryMachine): Kube {
  const { kube, etcd } = world;
  const api = (): MemoryKube => {
    world.advance();
    if (world.isUp(machine)) return kube;
    throw apiError('api-unreachable', 'connect ECONNREFUSED 127.0.0.1:6443');
  };
  const refused = (why: string) => apiError('api-refused', why);
  const seen = (node: NodeObject): KubeNode => {
    const nowMs = world.nowMs();
    const ready = kube.isReady(node, nowMs);
    const why = nowMs < node.readyAtMs ? 'container runtime is down' : 'Kubelet stopped posting';
    return { pressures: [], ...node, ready, why: ready ? '' : why, leaseAgeMs: nowMs - node.leaseAtMs };
  };
  return {
    // The fake has no scheduler. faults/k3s/limits.rows.ts uses the real one.
    bookingOn: async () => ({ cores: 0, memoryMib: kube.bookedMib, gpus: false }),
    async readyz() {
      api();
      return undefined;
    },
    sandboxFailures: async () => api().sandboxFailures,
    lacksDns: async () => api().lacksDns,
    nodes: async () => [...api().nodes.values()].map(seen),
    async node(name) {
      const node = api().nodes.get(name);
      return node && seen(node);
    },
    podsOn: async name =>
      api()
        .podsOn(name)
        .map(pod => ({ ...pod, leaving: false })),
    async evict({ uid, name }) {
      const pod = api().pods.find(each => each.uid === uid);
      if (pod?.budget !== undefined && (kube.budgets.get(pod.budget) ?? 0) < 1) return false;
      kube.changes.push(`evict ${name}`);
      kube.endPod(uid, world.nowMs());
      return true;
    },
    async deletePod({ uid, name }) {
      kube.changes.push(`delete pod ${name}`);
      api().endPod(uid, world.nowMs());
    },
    // The fake's pods end at once, and it has no other objects. faults/k3s/access.rows.ts uses the real API.
    forgetPod: async () => {},
    objects: objectClient('/nonexistent'),
    async changeNode(name, change) {
      kube.changes.push(`change ${name} ${JSON.stringify(change)}`);
      if (!api().nodes.has(name)) throw refused(`nodes "${name}" not found`);
      kube.change(name, change);
    },
    async deleteNode(name) {
      kube.changes.push(`delete node ${name}`);
      if (api().nodes.has(name)) world.deleteNode(name);
    },
    async deleteNodePassword(name) {
      api().passwords.delete(name);
    },
    async replaceServerToken(former, next) {
      api();
      if (!world.replaceToken(machine, former, next)) throw refused('not authorized');
    },
    async etcdMembers() {
      api();
      return etcd.members.map(({ id, name, isLearner }) => ({ id, name, isLearner }));
    },
    async removeEtcdMember(id) {
      api();
      kube.changes.push(`remove member ${id}`);
      const why = world.removeMember(id);
      if (why === etcdErrors.notEnoughStarted) throw refused(why);
      if (why !== '' && why !== etcdErrors.notFound) throw apiError('api-unreachable', why);
    },
  };
}

function apiError(code: 'api-refused' | 'api-unreachable', cause: string): ServiceError {
  return new ServiceError(newProblem(code, { what: 'the request', cause }), { hasWaited: true });
}
