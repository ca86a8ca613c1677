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
export const nameAnnotation = 'clusteros.io/name';
/** These two are lists of numbers, separated by commas. */
export const gidsAnnotation = 'clusteros.io/gids';
export const membersAnnotation = 'clusteros.io/members';

/** The StorageClass in the shared folders. */
export const sharedClass = 'shared';
export const defaultClassAnnotation = 'storageclass.kubernetes.io/is-default-class';

export const seccompFile = '/var/lib/kubelet/seccomp/clusteros.json';
