// What one namespace may take of Kubernetes. Pure.
import type { Tenant } from '../../../model/namespaces.ts';
import { numberFrom } from '../api/booking.ts';
import type { Manifest } from '../api/objects.ts';
import { containerDiskGib } from '../limits.ts';
import { manifestOf, rbac } from './manifests.ts';
import { localClass, ownName, sharedClass } from './names.ts';

/** What a node offers to pods, as quantities. */
export type Allocatable = Readonly<Record<string, string>>;

const podsMax = 300;

/** A script that has run away must not fill etcd. Helm keeps ten secrets for each release, and a deployment ten replica sets. */
const counts = {
  'services.nodeports': 20,
  ...Object.fromEntries(
    Object.entries({
      [podsMax]: 'secrets pods replicasets.apps controllerrevisions.apps',
      100: 'configmaps jobs.batch leases.coordination.k8s.io',
      50: `services serviceaccounts persistentvolumeclaims replicationcontrollers deployments.apps statefulsets.apps daemonsets.apps
        cronjobs.batch horizontalpodautoscalers.autoscaling poddisruptionbudgets.policy roles.${rbac} rolebindings.${rbac}
        ingresses.networking.k8s.io networkpolicies.networking.k8s.io resourceclaims.resource.k8s.io resourceclaimtemplates.resource.k8s.io`,
    }).flatMap(([count, names]) => names.split(/\s+/).map(name => [`count/${name}`, count])),
  ),
};

/** Half of what the nodes have together, but at least three quarters of the largest, so that one large pod can run. */
function partOf(nodes: readonly Allocatable[], resource: string): number {
  const amounts = nodes.map(each => numberFrom(each[resource]));
  const total = amounts.reduce((sum, each) => sum + each, 0);
  return Math.max(total / 2, 0.75 * Math.max(0, ...amounts));
}

/** Charts claim 8 or 10 GiB for each volume, and use little of it. */
const localGibMin = 100;
/** The quota of the shared folders limits what the volumes really hold. */
const sharedGibMin = 1024;

const claimsOf = (storageClass: string) => `${storageClass}.storageclass.storage.k8s.io/requests.storage`;

/** The `hard` of a ResourceQuota. */
export function quotaOf({ quotaBytes }: Pick<Tenant, 'quotaBytes'>, nodes: readonly Allocatable[]) {
  const pods = Math.min(podsMax, Math.floor(partOf(nodes, 'pods')));
  const diskGib = Math.max(containerDiskGib, Math.floor(partOf(nodes, 'ephemeral-storage') / 2 ** 30));
  return {
    ...counts,
    pods,
    'requests.cpu': `${Math.floor(1000 * partOf(nodes, 'cpu'))}m`,
    'requests.memory': `${Math.floor(partOf(nodes, 'memory') / 2 ** 20)}Mi`,
    'requests.ephemeral-storage': `${diskGib}Gi`,
    // Each container has the default limit, however little it writes.
    'limits.ephemeral-storage': `${diskGib + podsMax * containerDiskGib}Gi`,
    [claimsOf(localClass)]: `${Math.max(localGibMin, diskGib)}Gi`,
    [claimsOf(sharedClass)]: `${Math.max(sharedGibMin, Math.ceil(quotaBytes / 2 ** 30))}Gi`,
  };
}

/** A quota refuses a container without requests. It asks for no cores, because a machine with only one has none to book for pods. */
const defaultRequest = { cpu: '0', memory: '32Mi', 'ephemeral-storage': '0' };

export const limitManifests = (tenant: Tenant, nodes: readonly Allocatable[]): readonly Manifest[] => [
  manifestOf('v1', 'LimitRange', `${tenant.namespace}/${ownName}`, {
    spec: { limits: [{ type: 'Container', defaultRequest }] },
  }),
  manifestOf('v1', 'ResourceQuota', `${tenant.namespace}/${ownName}`, {
    spec: { hard: quotaOf(tenant, nodes) },
  }),
];
