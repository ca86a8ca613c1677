// The names by which the namespaces of people, their rules and their accounts refer to each other.

/** Of the objects that ClusterOS keeps in each namespace. */
export const ownName = 'clusteros';
export const managedBy = { 'app.kubernetes.io/managed-by': ownName } as const;
export const managedSelector = 'labelSelector=app.kubernetes.io/managed-by%3Dclusteros';

/** Has a service account for each user. Unlike a certificate, an account can be revoked. */
export const accountsNamespace = 'clusteros-users';
export const administratorAccount = 'root';

/** The label with the UID or GID of a namespace's owner. The rules apply to every namespace that has it. */
export const ownerLabel = 'clusteros.io/owner';
export const stateLabel = 'clusteros.io/state';
/** `locked`: tokens are being revoked, so nobody may make new ones. `closed`: the owner was removed. */
export type NamespaceState = 'open' | 'locked' | 'closed';
/** `true` in the namespace of a user with sudo, whose pods may be root. `ending` while these pods are stopped, because she has lost it. */
export const sudoLabel = 'clusteros.io/sudo';
export const nameAnnotation = 'clusteros.io/name';
/** These two are lists of numbers, separated by commas. */
export const gidsAnnotation = 'clusteros.io/gids';
export const membersAnnotation = 'clusteros.io/members';

/** The StorageClass in the shared folders. */
export const sharedClass = 'shared';
/** The StorageClass of k3s, on the disk of the pod's machine. */
export const localClass = 'local-path';
/**
 * Where a volume is in the folder of its class. The provisioner deletes a volume as root and by path, and mounts its parent folder for that.
 * With a parent of its own, a link that somebody slips in meanwhile leads to no other volume.
 */
export const volumePathPattern = '{{ .PVC.Namespace }}/{{ .PVC.Name }}/{{ .PVName }}';
export const defaultClassAnnotation = 'storageclass.kubernetes.io/is-default-class';
/** The annotation of a local claim that says which kind of pod may mount it: `user-namespace` or `own-ids`. */
export const mountersAnnotation = 'clusteros.io/mounted-with';
/** With the name of a volume, the annotation of a pod that says the same about that volume's claim, or `undecided`. */
export const claimPrefix = 'claims.clusteros.io/';
