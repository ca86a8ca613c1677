// What a person's volume claim may be, and which kind of pod may mount it. Pure.
import type { Manifest } from '../api/objects.ts';
import {
  annotationPath,
  isFolderClaim,
  isPerson,
  isSudo,
  mutating,
  set,
  validating,
  withAnnotations,
  writes,
} from './cel.ts';
import { localClass, mountersAnnotation, sharedClass } from './names.ts';

const claims = (...operations: string[]) => [writes('', ['persistentvolumeclaims'], operations)];
const annotationOf = (claim: string, key: string) => `${claim}.metadata.?annotations[?'${key}']`;
const isLocal = (claim: string) => `(${claim}.spec.?storageClassName.orValue('') == '${localClass}')`;

/** Which kind of pod may mount a claim: `own-ids`, `user-namespace`, or `undecided` until its first pod is scheduled. */
export const mountersOf = (claim: string) =>
  `(${isLocal(claim)} ? ${annotationOf(claim, mountersAnnotation)}.orValue('undecided') : 'own-ids')`;

const selectedNode = 'volume.kubernetes.io/selected-node';

/**
 * For a volume of the type `local`, the kubelet applies a pod's fsGroup as root and by path. Another pod could swap a setuid file for a
 * link to any program of the machine meanwhile. The type hostPath has no fsGroup (local-path-provisioner, "Volume Types").
 */
const volumeType = () =>
  mutating('claims', {
    requests: claims('CREATE', 'UPDATE'),
    patches: [`${withAnnotations} + ${set(annotationPath('volumeType'), `'hostPath'`)}`],
  });

function contentRules(): readonly Manifest[] {
  const isUnchanged = (key: string) =>
    `${annotationOf('object', key)}.orValue('') == (oldObject == null ? '' : ${annotationOf('oldObject', key)}.orValue(''))`;
  return validating('claims', {
    requests: claims('CREATE', 'UPDATE', 'DELETE'),
    // A StatefulSet makes a controller create claims. ClusterOS itself is a master.
    when: `request.operation == 'CREATE' ? !('system:masters' in request.userInfo.groups) : ${isPerson}`,
    rules: {
      'the claims "home" and "project-*" belong to the cluster': `!${isFolderClaim('(object == null ? oldObject : object).metadata.name')}`,
      'a claim cannot choose its volume: remove volumeName and selector': `object == null ||
        !has(object.spec.selector) && object.spec.?volumeName.orValue('') == (oldObject == null ? '' : oldObject.spec.?volumeName.orValue(''))`,
      [`leave storageClassName out, or use ${sharedClass} or ${localClass}`]: `object == null ||
        object.spec.?storageClassName.orValue('${sharedClass}') in ['${sharedClass}', '${localClass}'] &&
        !${annotationOf('object', 'volume.beta.kubernetes.io/storage-class')}.hasValue()`,
      [`the cluster sets the annotations volumeType, ${mountersAnnotation} and ${selectedNode}`]: `object == null ||
        ${annotationOf('object', 'volumeType')}.orValue('') == 'hostPath' && ${isUnchanged(mountersAnnotation)} && ${isUnchanged(selectedNode)}`,
    },
  });
}

const isUnbound = '!has(oldObject.spec.volumeName) && !has(object.metadata.deletionTimestamp)';
/** The pod `params` names the claim, and may still mount it. */
const isMounter = `!(params.?status.?phase.orValue('') in ['Succeeded', 'Failed']) &&
  params.spec.?volumes.orValue([]).exists(v, v.?persistentVolumeClaim.?claimName.orValue('') == object.metadata.name)`;
const kindOfPod = `(params.spec.?hostUsers.orValue(true) ? 'own-ids' : 'user-namespace')`;

/**
 * No volume ever has both kinds of pod. A login can enter a pod with her IDs, and would then reach the other through a socket there.
 * The first pod that is scheduled decides, and pod-rules.ts refuses later pods of the other kind. A pod can be older than the claim that it
 * names, or be admitted in the same moment. So all pods are checked again when the claim is bound, which is seconds later.
 */
function mounterRules(): readonly Manifest[] {
  const requests = claims('UPDATE');
  const forEach = 'Pod';
  const isScheduled = `${annotationOf('object', selectedNode)}.hasValue()`;
  return [
    ...mutating('claim-mounters', {
      requests,
      forEach,
      when: `${isUnbound} && ${isScheduled} && ${mountersOf('object')} == 'undecided' && ${isMounter}`,
      patches: [set(annotationPath(mountersAnnotation), kindOfPod)],
    }),
    ...validating('claim-mounters', {
      requests,
      forEach,
      when: `${isUnbound} && !${isPerson} && ${isMounter}`,
      rules: {
        'a pod with your IDs and a pod in a user namespace name this claim: give each its own, or set "hostUsers: true" in both': `${isSudo} ||
          ${mountersOf('object')} in ['undecided', ${kindOfPod}]`,
      },
    }),
    ...validating('claim-bindings', {
      requests,
      when: `${isUnbound} && has(object.spec.volumeName)`,
      rules: {
        'a local claim is bound only after a pod has been scheduled with it': `${mountersOf('oldObject')} != 'undecided'`,
      },
    }),
  ];
}

export const claimRules = (): readonly Manifest[] => [...volumeType(), ...contentRules(), ...mounterRules()];
