// The objects that give a user or a project a namespace. Pure.
import { createHash } from 'node:crypto';
import type { FolderClaim, Tenant } from '../../../model/namespaces.ts';
import type { Manifest } from '../api/objects.ts';
import {
  accountsNamespace,
  administratorAccount,
  gidsAnnotation,
  managedBy,
  membersAnnotation,
  type NamespaceState,
  nameAnnotation,
  ownerLabel,
  ownName,
  stateLabel,
  sudoLabel,
} from './names.ts';

export const rbac = 'rbac.authorization.k8s.io';

export const manifestOf = (apiVersion: string, kind: string, path: string, fields: object = {}): Manifest => {
  const [name = '', namespace] = path.split('/').toReversed();
  return {
    apiVersion,
    kind,
    metadata: { name, ...(namespace && { namespace }), labels: managedBy },
    ...fields,
  };
};

/**
 * @param members the UIDs whose tokens may still work there
 * @param hadSudo whether pods of root may still run there
 */
export function namespaceManifest(
  { name, namespace, id, gids, hasSudo }: Tenant,
  state: NamespaceState,
  members: readonly number[],
  hadSudo = false,
): Manifest {
  const labels = {
    [ownerLabel]: String(id),
    [stateLabel]: state,
    ...((hasSudo || hadSudo) && { [sudoLabel]: hasSudo ? 'true' : 'ending' }),
    'pod-security.kubernetes.io/enforce': hasSudo ? 'privileged' : 'baseline',
    'pod-security.kubernetes.io/warn': 'baseline',
  };
  const annotations = {
    [nameAnnotation]: name,
    [gidsAnnotation]: gids.join(),
    [membersAnnotation]: members.join(),
  };
  return { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace, labels, annotations } };
}

/** A user's account has the name of her namespace. */
const binding = (path: string, role: string, accounts: readonly string[]) =>
  manifestOf(`${rbac}/v1`, path.includes('/') ? 'RoleBinding' : 'ClusterRoleBinding', path, {
    roleRef: { apiGroup: rbac, kind: 'ClusterRole', name: role },
    subjects: accounts.map(name => ({ kind: 'ServiceAccount', namespace: accountsNamespace, name })),
  });

export const accessManifest = ({ namespace, members }: Tenant) =>
  binding(
    `${namespace}/${ownName}`,
    'admin',
    members.map(each => each.namespace),
  );

const account = (name: string) => manifestOf('v1', 'ServiceAccount', `${accountsNamespace}/${name}`);

export const administratorManifests: readonly Manifest[] = [
  manifestOf('v1', 'Namespace', accountsNamespace),
  account(administratorAccount),
  binding('clusteros-administrator', 'cluster-admin', [administratorAccount]),
];

/** Kubernetes fills the secret with a token that lasts as long as the account. */
export function accountManifests({ namespace: name }: Tenant): readonly Manifest[] {
  const secret = manifestOf('v1', 'Secret', `${accountsNamespace}/${name}`, {
    type: 'kubernetes.io/service-account-token',
  });
  const annotations = { 'kubernetes.io/service-account.name': name };
  return [account(name), { ...secret, metadata: { ...secret.metadata, annotations } }];
}

/** What `clusterctl` shows to everybody anyway. */
export const viewerManifests = (users: readonly Tenant[]): readonly Manifest[] => [
  manifestOf(`${rbac}/v1`, 'ClusterRole', 'clusteros-user', {
    rules: [
      {
        apiGroups: ['', 'metrics.k8s.io', 'storage.k8s.io', 'networking.k8s.io'],
        resources: ['nodes', 'namespaces', 'storageclasses', 'ingressclasses'],
        verbs: ['get', 'list', 'watch'],
      },
    ],
  }),
  binding(
    'clusteros-user',
    'clusteros-user',
    users.map(each => each.namespace),
  ),
];

/**
 * Keeps the pods of other people out.
 * @param nodeRanges each node's part of `clusterCidr`. A connection through a node, such as to a NodePort, comes from its first two addresses
 */
export function networkManifest(
  { namespace, members }: Tenant,
  clusterCidr: string,
  nodeRanges: readonly string[],
): Manifest {
  const namespaces = (expression: object) => ({ namespaceSelector: { matchExpressions: [expression] } });
  const values = [...new Set([namespace, ...members.map(each => each.namespace)])];
  const from = [
    namespaces({ key: 'kubernetes.io/metadata.name', operator: 'In', values }),
    namespaces({ key: ownerLabel, operator: 'DoesNotExist' }),
    { ipBlock: { cidr: '0.0.0.0/0', except: [clusterCidr] } },
    ...nodeRanges.map(range => ({ ipBlock: { cidr: range.replace(/\d+$/, '31') } })),
  ];
  return manifestOf('networking.k8s.io/v1', 'NetworkPolicy', `${namespace}/${ownName}`, {
    spec: { podSelector: {}, policyTypes: ['Ingress'], ingress: [{ from }] },
  });
}

/** The path of a volume cannot change, so another path needs another volume. */
export const volumeNameOf = (namespace: string, { name, path }: FolderClaim) =>
  `${namespace}.${name}.${createHash('sha256').update(path).digest('hex').slice(0, 8)}`;

/** The volume only points to the folder, and `Retain` keeps Kubernetes from ever deleting that. Nothing enforces the size. */
export function claimManifests({ namespace }: Tenant, claim: FolderClaim): readonly Manifest[] {
  const volumeName = volumeNameOf(namespace, claim);
  const size = { storage: '1Ti' };
  const both = { accessModes: ['ReadWriteMany'], storageClassName: '' };
  return [
    manifestOf('v1', 'PersistentVolume', volumeName, {
      spec: {
        ...both,
        capacity: size,
        hostPath: { path: claim.path, type: 'Directory' },
        persistentVolumeReclaimPolicy: 'Retain',
        claimRef: { namespace, name: claim.name },
      },
    }),
    manifestOf('v1', 'PersistentVolumeClaim', `${namespace}/${claim.name}`, {
      spec: { ...both, volumeName, resources: { requests: size } },
    }),
  ];
}
