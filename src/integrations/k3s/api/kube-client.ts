// The client for the Kubernetes API, k3s and etcd on this machine. Every failure is a ServiceError: `api-unreachable` (temporary) or
// `api-refused`.
import { z } from 'zod';
import { oneLine } from '../../../model/one-line.ts';
import { bookingFrom, nodeResources, podResources } from './booking.ts';
import { administratorIn, ask, etcdIn, HttpError, onStatus } from './https.ts';
import { objectClient } from './objects.ts';

const strings = z.record(z.string(), z.string()).default({});
const taint = z.object({ key: z.string(), value: z.string().default(''), effect: z.string() });
const condition = z.object({
  type: z.string(),
  status: z.string(),
  message: z.string().default(''),
  /** Null if the condition was set without a timestamp. */
  lastTransitionTime: z.string().nullish(),
});
const nodeShape = z.object({
  metadata: z.object({ name: z.string(), labels: strings, annotations: strings }),
  spec: z.object({ unschedulable: z.boolean().default(false), taints: z.array(taint).default([]) }),
  status: z.object({ conditions: z.array(condition).default([]) }),
});
const leaseShape = z.object({
  metadata: z.object({ name: z.string() }),
  spec: z.object({ renewTime: z.string().optional() }),
});
export const volumesShape = z
  .array(z.object({ persistentVolumeClaim: z.object({ claimName: z.string() }).optional() }))
  .default([]);
const podShape = z.object({
  metadata: z.object({
    namespace: z.string(),
    name: z.string(),
    uid: z.string(),
    annotations: strings,
    ownerReferences: z
      .array(z.object({ kind: z.string(), controller: z.boolean().default(false) }))
      .default([]),
    deletionTimestamp: z.string().optional(),
    deletionGracePeriodSeconds: z.number().optional(),
  }),
  spec: z.object({ volumes: volumesShape }).prefault({}),
  status: z.object({ phase: z.string().default('') }),
});
const eventShape = z.object({
  involvedObject: z.object({ uid: z.string().default('') }),
  source: z.object({ host: z.string().default('') }).prefault({}),
  message: z.string().default(''),
});
const memberShape = z.object({
  /** An unsigned 64-bit integer, as a decimal string because a JavaScript number would lose precision. */
  ID: z.string().regex(/^\d{1,20}$/),
  name: z.string().default(''),
  isLearner: z.boolean().default(false),
});

export type KubeTaint = z.infer<typeof taint>;

export interface KubeNode {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly taints: readonly KubeTaint[];
  readonly unschedulable: boolean;
  /** Whether the `Ready` condition is true. */
  readonly ready: boolean;
  /** Why the node is not ready, according to Kubernetes; empty when it is ready. */
  readonly why: string;
  /** The conditions that keep new pods away, such as `DiskPressure`. */
  readonly pressures: readonly string[];
  /** Time since the kubelet last renewed its lease, or infinity if it has no lease. May be off by a few seconds because of clock skew. */
  readonly leaseAgeMs: number;
}

export interface KubePod {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  /**
   * `movable`: a controller recreates the pod elsewhere; `bare`: it has no controller; `bound`: it belongs to the node (a DaemonSet
   * pod or a static pod); `ended`: it has terminated.
   */
  readonly kind: 'movable' | 'bare' | 'bound' | 'ended';
  /** The pod is already terminating. */
  readonly leaving: boolean;
  /** The wall-clock time at which the grace period of a leaving pod ends. */
  readonly dueAtMs?: number;
  /** Set for a leaving pod with a volume claim. It could still write to files that its successor uses. */
  readonly hasClaims?: true;
}

/** Changes to a Node. Omitted fields are left unchanged. */
export interface NodeChange {
  readonly unschedulable?: boolean;
  /** Null removes a label. */
  readonly labels?: Readonly<Record<string, string | null>>;
  readonly annotations?: Readonly<Record<string, string | null>>;
  /** Replaces all taints. */
  readonly taints?: readonly KubeTaint[];
}

export interface EtcdMember {
  readonly id: string;
  /** `<node>-<8 hex digits>`; empty until the member has started for the first time. */
  readonly name: string;
  readonly isLearner: boolean;
}

export type Kube = ReturnType<typeof kubeClient>;

/** @param root prefix for the paths of all k3s files */
export const kubeClient = (root = '') => ({
  ...kubernetesCalls(root),
  ...healthCalls(root),
  ...datastoreCalls(root),
  objects: objectClient(root),
  /** What Kubernetes offers or uses on a node, whichever is more. */
  async bookingOn(node: string) {
    const get = <Value>(path: string, shape: z.ZodType<Value>) =>
      ask(() => administratorIn(root), `GET /api/v1/${path}`, { shape, body: undefined });
    const running = encodeURIComponent(`spec.nodeName=${node},status.phase!=Failed,status.phase!=Succeeded`);
    const offer = await get(`nodes/${encodeURIComponent(node)}`, nodeResources);
    return bookingFrom(offer, (await get(`pods?fieldSelector=${running}`, listOf(podResources))).items);
  },
});

/** Requests to the Kubernetes API. */
function kubernetesCalls(root: string) {
  const api = <Value = unknown>(what: string, shape?: z.ZodType<Value>, body?: object) =>
    ask(() => administratorIn(root), what, { shape, body });
  const remove = async (path: string) => {
    await api(`DELETE ${path}`).catch(onStatus(404, undefined));
  };
  return {
    /** Resolves with a description of the failing checks for the operator, or with undefined if the API is ready. */
    async readyz(): Promise<string | undefined> {
      try {
        await api('GET /readyz?verbose');
        return undefined;
      } catch (error) {
        if (!(error instanceof HttpError)) throw error;
        // A failed check looks like "[-]poststarthook/start-apiserver-admission-initializer failed: reason withheld".
        const failed = [...error.text.matchAll(/^\[-\](\S+)/gm)].map(([, check]) => check).join(', ');
        return oneLine(`the Kubernetes API is starting: ${failed || error.message}`);
      }
    },
    async nodes(): Promise<readonly KubeNode[]> {
      const [nodes, all] = await Promise.all([
        api('GET /api/v1/nodes', listOf(nodeShape)),
        api(`GET ${leases}`, listOf(leaseShape)),
      ]);
      const renewals = new Map(all.items.map(({ metadata, spec }) => [metadata.name, spec.renewTime]));
      return nodes.items.map(node => nodeFrom(node, renewals.get(node.metadata.name)));
    },
    async node(name: string): Promise<KubeNode | undefined> {
      const node = await api(`GET /api/v1/nodes/${name}`, nodeShape).catch(onStatus(404, undefined));
      const lease = await api(`GET ${leases}/${name}`, leaseShape).catch(onStatus(404, undefined));
      return node && nodeFrom(node, lease?.spec.renewTime);
    },
    async podsOn(node: string): Promise<readonly KubePod[]> {
      const { items } = await api(`GET /api/v1/pods?fieldSelector=spec.nodeName=${node}`, listOf(podShape));
      return items.map(podFrom);
    },
    /** Resolves with false if a PodDisruptionBudget blocks the eviction. A pod that does not exist counts as evicted. */
    evict(pod: KubePod): Promise<boolean> {
      const { name, namespace } = pod;
      const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name, namespace } };
      return (
        api(`POST ${pathOf(pod)}/eviction`, undefined, eviction)
          .then(() => true)
          .catch(onStatus(404, true))
          .catch(onStatus(429, false))
          // Kubernetes never evicts a pod with multiple PDBs (kubernetes, pkg/registry/core/pod/storage/eviction.go).
          .catch(onStatus(500, false))
      );
    },
    /** Ignores PodDisruptionBudgets. */
    deletePod: (pod: KubePod): Promise<void> => remove(pathOf(pod)),
    /** Frees the name of a pod without waiting for its kubelet. */
    forgetPod: (pod: KubePod): Promise<void> => remove(`${pathOf(pod)}?gracePeriodSeconds=0`),
    async changeNode(name: string, change: NodeChange): Promise<void> {
      const { labels, annotations, unschedulable, taints } = change;
      const patch = { metadata: { labels, annotations }, spec: { unschedulable, taints } };
      await api(`PATCH /api/v1/nodes/${name}`, undefined, patch);
    },
    /** Succeeds even if the node does not exist. */
    deleteNode: (name: string): Promise<void> => remove(`/api/v1/nodes/${name}`),
    /** Deletes the password that a machine must present to join under this node name. Succeeds even if there is no password. */
    deleteNodePassword: (node: string): Promise<void> =>
      remove(`/api/v1/namespaces/kube-system/secrets/${node}.node-password.k3s`),
  };
}

/** Requests that show whether pods can work. */
function healthCalls(root: string) {
  const get = <Value>(path: string, shape: z.ZodType<Value>) =>
    ask(() => administratorIn(root), `GET ${path}`, { shape });
  return {
    /** The pods that are still pending after their node failed to create their sandbox. Such a failure does not depend on the pod. */
    async sandboxFailures(): Promise<readonly { readonly node: string; readonly why: string }[]> {
      const events = await get(
        '/api/v1/events?fieldSelector=reason=FailedCreatePodSandBox',
        listOf(eventShape),
      );
      if (events.items.length === 0) return [];
      const pending = await get('/api/v1/pods?fieldSelector=status.phase=Pending', listOf(podShape));
      return events.items
        .filter(({ involvedObject }) =>
          pending.items.some(({ metadata }) => metadata.uid === involvedObject.uid),
        )
        .map(({ source, message }) => ({ node: source.host, why: message.slice(-120) }));
    },
    /** True if no pod of CoreDNS is ready. False if an operator has disabled CoreDNS. */
    async lacksDns(): Promise<boolean> {
      const shape = z.object({ status: z.object({ readyReplicas: z.number().default(0) }) });
      const path = '/apis/apps/v1/namespaces/kube-system/deployments/coredns';
      return (await get(path, shape).catch(onStatus(404, undefined)))?.status.readyReplicas === 0;
    },
  };
}

/** Requests that read or change the datastore itself, through k3s or etcd. */
function datastoreCalls(root: string) {
  return {
    /**
     * Re-encrypts the bootstrap data (which servers need in order to join) with a new server token. Each server must then restart with the
     * new token. This call can safely be repeated while this server is still running with the old token.
     */
    async replaceServerToken(former: string, next: string): Promise<void> {
      // Send the same request as "k3s token rotate" (k3s, pkg/cli/token). Running the command itself would expose both tokens in its
      // arguments.
      const access = async () => {
        const { server, ca } = await administratorIn(root);
        return { server, ca, auth: `server:${former}` };
      };
      await ask(access, 'PUT /v1-k3s/token', { body: { newToken: next } });
    },
    /** Resolves with the etcd member list, as confirmed by a quorum. */
    async etcdMembers(): Promise<readonly EtcdMember[]> {
      // Without `linearizable`, the local etcd member could return stale data.
      const options = { shape: z.object({ members: z.array(memberShape) }), body: { linearizable: true } };
      const { members } = await ask(() => etcdIn(root), 'POST /v3/cluster/member/list', options);
      return members.map(({ ID: id, name, isLearner }) => ({ id, name, isLearner }));
    },
    /**
     * Succeeds even if the member does not exist. etcd refuses the removal if too few of the remaining voters have ever started
     * (`api-refused`), or if too few are connected (`api-unreachable`, which may be temporary).
     */
    async removeEtcdMember(id: string): Promise<void> {
      const removal = ask(() => etcdIn(root), 'POST /v3/cluster/member/remove', { body: { ID: id } });
      await removal.catch(onStatus(404, undefined));
    },
  };
}

const leases = '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases';
const pathOf = ({ namespace, name }: KubePod) => `/api/v1/namespaces/${namespace}/pods/${name}`;
const listOf = <Item>(item: z.ZodType<Item>) => z.object({ items: z.array(item) });

function nodeFrom(
  { metadata, spec, status }: z.infer<typeof nodeShape>,
  renewedAt: string | undefined,
): KubeNode {
  const ready = status.conditions.find(({ type }) => type === 'Ready');
  const isReady = ready?.status === 'True';
  const sinceMs = (time: string) => Date.now() - Date.parse(time);
  // If a kubelet's clock is ahead, its last lease renewal appears to be in the future. To allow for this, also use the time since
  // Kubernetes lost contact with the kubelet.
  const silentMs =
    ready?.status === 'Unknown' && ready.lastTransitionTime ? sinceMs(ready.lastTransitionTime) : 0;
  return {
    ...metadata,
    ...spec,
    ready: isReady,
    why: isReady ? '' : oneLine(ready?.message || 'no status reported yet'),
    pressures: status.conditions
      .filter(each => /Pressure$|^NetworkUnavailable$/.test(each.type) && each.status === 'True')
      .map(({ type }) => type),
    leaseAgeMs: renewedAt === undefined ? Infinity : Math.max(0, sinceMs(renewedAt), silentMs),
  };
}

function podFrom({ metadata, spec, status }: z.infer<typeof podShape>): KubePod {
  const { namespace, name, uid, annotations, ownerReferences, deletionTimestamp } = metadata;
  const owner = ownerReferences.find(({ controller }) => controller);
  const isMirror = annotations['kubernetes.io/config.mirror'] !== undefined;
  const isBound = isMirror || owner?.kind === 'DaemonSet' || owner?.kind === 'Node';
  // A deleted pod gets its last phase as soon as its containers have stopped. The kubelet then unmounts the volumes, and only after that
  // sets the grace period to 0. If the machine stopped in between, no StatefulSet would replace the pod. From then on, only a finalizer
  // keeps the pod, as after `forgetPod`.
  const hasEnded =
    deletionTimestamp === undefined
      ? ['Succeeded', 'Failed'].includes(status.phase)
      : metadata.deletionGracePeriodSeconds === 0;
  const kindOfPod = (): KubePod['kind'] => {
    if (hasEnded) return 'ended';
    if (isBound) return 'bound';
    return owner ? 'movable' : 'bare';
  };
  const kind = kindOfPod();
  if (deletionTimestamp === undefined) return { namespace, name, uid, kind, leaving: false };
  const hasClaims = spec.volumes.some(each => each.persistentVolumeClaim);
  const dueAtMs = Date.parse(deletionTimestamp);
  return { namespace, name, uid, kind, leaving: true, dueAtMs, ...(hasClaims && { hasClaims }) };
}
