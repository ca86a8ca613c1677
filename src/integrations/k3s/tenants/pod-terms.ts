// What the policies for pods say about a pod, as CEL expressions. Pure.
import { isFolderClaim, isSudo } from './cel.ts';
import { claimPrefix, gidsAnnotation, ownerLabel } from './names.ts';

/** What decides whether a pod can have a user namespace. */
export interface PodCluster {
  /** Whether any node has a kernel for that. */
  readonly hasUserNamespaces: boolean;
  readonly hasSharedFolders: boolean;
}

/** The types of volumes that are neither on the machine nor on a server of somebody's choice. */
export const plainVolumes = [
  'configMap',
  'downwardAPI',
  'emptyDir',
  'persistentVolumeClaim',
  'projected',
  'secret',
];

/** Which kind of pod may mount the claim of the volume `v` (claim-rules.ts). It is absent if there is no such claim. */
export const mountersOfVolume = `object.metadata.?annotations[?('${claimPrefix}' + v.name)]`;

/** @param spec the expression for the pod's spec, which may be in a template */
export const podVariables = (spec = 'object.spec') => ({
  spec,
  uid: `int(namespaceObject.metadata.labels['${ownerLabel}'])`,
  gids: `namespaceObject.metadata.annotations['${gidsAnnotation}'].split(',').map(each, int(each))`,
  isSudo,
  containers: 'variables.spec.containers + variables.spec.?initContainers.orValue([])',
  volumes: 'variables.spec.?volumes.orValue([])',
  hasPlainVolumes: `variables.volumes.all(v, ${plainVolumes.map(each => `has(v.${each})`).join(' || ')})`,
  claims: 'variables.volumes.filter(v, has(v.persistentVolumeClaim))',
  folders: `variables.claims.filter(v, ${isFolderClaim('v.persistentVolumeClaim.claimName')})`,
  allowsUserNamespace: `size(variables.folders) == 0 &&
    variables.claims.all(v, ${mountersOfVolume}.orValue('') in ['undecided', 'user-namespace'])`,
  contexts:
    '([dyn(variables.spec)] + variables.containers).filter(each, has(each.securityContext)).map(each, each.securityContext)',
  // A user namespace has the IDs up to 65535.
  hasLargeIds: `variables.contexts.exists(each,
    ([each.?runAsUser.orValue(0), each.?runAsGroup.orValue(0), each.?fsGroup.orValue(0)] + each.?supplementalGroups.orValue([])).exists(id, id > 65535))`,
  hasGpu: `variables.containers.exists(c, c.?resources.?limits[?'nvidia.com/gpu'].orValue('0') != '0')`,
});

export const everyContainer = (condition: string) => `variables.containers.all(c, ${condition})`;
