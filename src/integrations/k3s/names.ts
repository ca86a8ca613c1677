// Names shared across the k3s integration: roles, steps, secrets, labels and k3s files.
import type { SecretKey } from '../../reconcile/controller.ts';

/** Join steps, as shown by `clusterctl operations`. */
export const serverParts = ['admission', 'configure', 'start', 'answering', 'ready'];
export const agentParts = ['admission', 'configure', 'start', 'ready'];
/** Startup steps for the coordinator role, which is ready as soon as the server on the same machine is ready. */
export const coordinatorParts = ['answering'];
/** Steps of a `leave` operation. */
export const leaveParts = ['drain', 'forget', 'stop'];
/** Steps of a recovery. */
export const recoverParts = ['check', 'fence', 'reset'];

export const roles = { coordinator: 'coordinator', server: 'server', agent: 'agent' } as const;

/** The token that servers join with. Anyone with this token has full administrator access to the cluster (docs.k3s.io, cli/token). */
export const serverToken: SecretKey = { name: 'k3s/server.token', bytes: 32, roles: ['server'] };
/**
 * Hash of the certificate authority that the first server created: 64 hex digits. Once the hash is recorded, no server creates a new
 * cluster.
 */
export const caSecret = 'k3s/ca';

/** Port of the Kubernetes API. */
export const apiPort = 6443;
export const etcdPorts: readonly number[] = [2379, 2380];
export const kubeletPort = 10_250;
/** The agent's admission webhook, on localhost. */
export const throttlePort = 6445;
/** Ports on which k3s and its components listen only on localhost. */
export const localPorts: readonly number[] = [
  2381, 2382, 6444, 10_010, 10_248, 10_249, 10_256, 10_257, 10_258, 10_259,
];

const data = '/var/lib/rancher/k3s';
const etc = '/etc/rancher/k3s';

export const folders = {
  etc,
  drop: `${etc}/config.yaml.d`,
  data,
  database: `${data}/server/db`,
  members: `${data}/server/db/etcd/member`,
  /** Kept outside the datastore folder so that snapshots stay in place when the datastore is moved aside. */
  snapshots: `${data}/server/snapshots`,
  agent: `${data}/agent`,
  containerdSettings: `${data}/agent/etc/containerd`,
  images: `${data}/agent/images`,
  /** The volumes of the class local-path. */
  localVolumes: `${data}/storage`,
  /** Comes first in the PATH of k3s. */
  ownPrograms: `${data}/clusteros-bin`,
} as const;

/** True for a container image archive that k3s imports from `folders.images` at startup (docs.k3s.io, airgap). */
export const isImageArchive = (name: string): boolean =>
  /\.(tar(\.(gz|zst|lz4|bz2))?|tgz|tzst|tbz)$/.test(name);

export const files = {
  /** Settings written by ClusterOS. k3s reads operator-provided files, such as 90-site.yaml, after this file. */
  config: `${folders.drop}/10-clusteros.yaml`,
  serverToken: `${etc}/clusteros-server.token`,
  /** Previous server tokens, which are needed to restore older snapshots. */
  formerTokens: `${etc}/clusteros-former.tokens`,
  /** This k3s agent's join token, which is valid for 15 minutes. */
  joinToken: `${etc}/clusteros-join.token`,
  kubeconfig: `${etc}/k3s.yaml`,
  /** File in which k3s itself stores the server token. */
  keptToken: `${data}/server/token`,
  tombstone: `${data}/server/db/etcd/tombstone`,
  authority: `${data}/server/tls/server-ca.crt`,
  apiCertificate: `${data}/server/tls/serving-kube-apiserver.crt`,
  apiKey: `${data}/server/tls/serving-kube-apiserver.key`,
  /**
   * Manifest of the StorageClass for the shared home folders. k3s applies all files in the manifests folder (docs.k3s.io,
   * installation/packaged-components).
   */
  homeManifest: `${data}/server/manifests/clusteros-home.yaml`,
  gpuManifest: `${data}/server/manifests/clusteros-gpus.yaml`,
  /** Manifest of the storage provisioner that is bundled with k3s. The file does not exist if an operator has disabled the component. */
  localStorage: `${data}/server/manifests/local-storage.yaml`,
  /** This file exists once a server has accepted the node. */
  kubeletCertificate: `${data}/agent/client-kubelet.crt`,
  /** k3s generates the containerd settings from the first of these two templates that exists (docs.k3s.io, advanced). */
  containerdTemplate: `${folders.containerdSettings}/config-v3.toml.tmpl`,
  olderContainerdTemplate: `${folders.containerdSettings}/config.toml.tmpl`,
  nodePassword: '/etc/rancher/node/password',
} as const;

/** Node label that holds the member ID. */
export const memberLabel = 'clusteros.io/member';
/** Node labels that k3s gives a server, often after the node has become ready. */
export const serverLabels = ['node-role.kubernetes.io/control-plane', 'node-role.kubernetes.io/etcd'];
/** Ends a line of k3s's config file while the pods may use the GPUs. */
export const podGpusComment = 'gpus-for-pods';
/** The label of a node whose pods may use its GPUs. */
export const podGpusLabel = 'clusteros.io/pod-gpus';
/** The label of a node whose kernel can run pods in user namespaces. */
export const userNamespacesLabel = 'clusteros.io/user-namespaces';
/** Prefix of the labels that hold a member's tags. */
export const tagPrefix = 'tag.clusteros.io/';
/** Kubernetes' standard label for a node's zone. It holds the member's `site` tag. */
export const zoneLabel = 'topology.kubernetes.io/zone';
/** Node annotation that records why ClusterOS cordoned the node. */
export const drainAnnotation = 'clusteros.io/drain';
/** Node annotation that lists the taints set by ClusterOS, as JSON. */
export const taintsAnnotation = 'clusteros.io/taints';
/** Annotations that make k3s remove a server from etcd (k3s, pkg/etcd/member_controller.go). */
export const etcdAnnotations = {
  name: 'etcd.k3s.cattle.io/node-name',
  remove: 'etcd.k3s.cattle.io/remove',
  removed: 'etcd.k3s.cattle.io/removed-node-name',
} as const;

export const hostLabel = 'kubernetes.io/hostname';
/** Marks a pod to whose nodeSelector we have added the machine that uses its ReadWriteOnce volume. */
export const pinAnnotation = 'clusteros.io/follows-volume';
