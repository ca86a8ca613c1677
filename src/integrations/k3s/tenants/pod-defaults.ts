// Gives each pod of a person either a user namespace or her IDs, so that ordinary manifests and charts need no change. pod-rules.ts checks
// the result, and docs/decisions/0029-namespaces.md has the reasons. Pure.
import type { Manifest } from '../api/objects.ts';
import { containerDiskGib, containerMemoryGib } from '../limits.ts';
import { userNamespacesLabel } from '../names.ts';
import { add, annotationPath, mutating, set, withAnnotations, writes } from './cel.ts';
import { mountersOf } from './claim-rules.ts';
import { claimPrefix } from './names.ts';
import { type PodCluster, podVariables } from './pod-terms.ts';

const requests = [writes('', ['pods'], ['CREATE'])];

/** Sets a field of each container `c` for which the condition is true. */
function setInContainers(field: string, value: string, condition = 'true'): string {
  const inList = (list: string) =>
    `object.spec.?${list}.orValue([]).transformList(at, c, ${condition}, ${add(`'/spec/${list}/' + string(at) + '${field}'`, value)})`;
  return `${inList('containers')} + ${inList('initContainers')}`;
}

/** One patch of several parts, all of which see the pod as it was before. */
const patch = (condition: string, parts: readonly string[]) => `${condition} ? ${parts.join(' + ')} : []`;

/** A policy cannot look a claim up. So this one runs for each claim of the namespace, and notes on the pod who may mount it. */
const claimNotes = () =>
  mutating('pod-claims', {
    requests,
    forEach: 'PersistentVolumeClaim',
    variables: {
      mounts: `object.spec.?volumes.orValue([]).filter(v, v.?persistentVolumeClaim.?claimName.orValue('') == params.metadata.name)`,
    },
    patches: [
      patch('size(variables.mounts) > 0', [
        withAnnotations,
        `variables.mounts.map(v, ${add(`'${annotationPath(claimPrefix)}' + v.name`, mountersOf('params'))})`,
      ]),
    ],
  });

/** Policies run in any order. So a pod with claims gets only this mark at first, and its IDs when the policy runs again. */
const secondRoundMark = 'clusteros.io/has-claims';

/** Exactly one of `hasOwnIds`, `hasUserNamespace` and `isUnconfined` is true once the kind of the pod is known. */
const kinds = ({ hasUserNamespaces }: PodCluster) => ({
  isKnown: `size(variables.claims) == 0 || '${secondRoundMark}' in object.metadata.?annotations.orValue({})`,
  // NFS cannot map IDs, and NVIDIA's runtime fails in a user namespace (NVIDIA/nvidia-container-toolkit#648).
  needsHostIds: `${!hasUserNamespaces} || object.spec.?hostUsers.orValue(false) ||
    variables.hasGpu || variables.hasLargeIds || !variables.allowsUserNamespace`,
  askedUids: 'variables.contexts.filter(each, has(each.runAsUser)).map(each, each.runAsUser)',
  // Without runAsUser, the image decides. But the files in a home should be hers.
  wantsRoot: '0 in variables.askedUids || size(variables.askedUids) == 0 && size(variables.folders) == 0',
  usesMachine: `!variables.hasPlainVolumes || variables.containers.exists(c, c.?securityContext.?privileged.orValue(false)) ||
    [object.spec.?hostNetwork, object.spec.?hostPID, object.spec.?hostIPC].exists(each, each.orValue(false))`,
  isUnconfined:
    'variables.isSudo && (variables.usesMachine || variables.needsHostIds && variables.wantsRoot)',
  isConfined: 'variables.isKnown && !variables.isUnconfined',
  hasOwnIds: 'variables.isConfined && variables.needsHostIds',
  // The API server would call such a pod invalid, which says less than Pod Security's refusal.
  hasUserNamespace: 'variables.isConfined && !variables.needsHostIds && !variables.usesMachine',
});

const runtimeDefault = `{'type': 'RuntimeDefault'}`;

const confinement = patch('variables.isConfined', [
  set(
    '/spec/securityContext/seccompProfile',
    runtimeDefault,
    '!has(object.spec.securityContext.seccompProfile)',
  ),
  setInContainers('/securityContext', '{}', '!has(c.securityContext)'),
  setInContainers('/securityContext/capabilities', '{}', '!c.?securityContext.?capabilities.hasValue()'),
  // A pod from an older backup names a profile that no machine has any more.
  setInContainers(
    '/securityContext/seccompProfile',
    runtimeDefault,
    `c.?securityContext.?seccompProfile.?localhostProfile.orValue('') == 'clusteros.json'`,
  ),
]);

const dropped = 'c.securityContext.capabilities.?drop.orValue([])';

const userNamespace = patch('variables.hasUserNamespace', [
  set('/spec/hostUsers', 'false'),
  set('/spec/nodeSelector', '{}', '!has(object.spec.nodeSelector)'),
  set(`/spec/nodeSelector/${userNamespacesLabel.replace('/', '~1')}`, `'true'`),
  // Raw packets could have the address of another person's pod.
  setInContainers(
    '/securityContext/capabilities/drop',
    `${dropped} + ['NET_RAW']`,
    `!${dropped}.exists(each, each in ['ALL', 'NET_RAW'])`,
  ),
]);

const isForeignGroup = (field: string) => `has(${field}) && !(${field} in variables.gids)`;

const ownIds = patch('variables.hasOwnIds', [
  set('/spec/hostUsers', 'true'),
  set('/spec/securityContext/runAsUser', 'variables.uid'),
  set(
    '/spec/securityContext/runAsGroup',
    'variables.uid',
    '!(object.spec.securityContext.?runAsGroup.orValue(-1) in variables.gids)',
  ),
  set(
    '/spec/securityContext/fsGroup',
    'variables.uid',
    isForeignGroup('object.spec.securityContext.fsGroup'),
  ),
  set('/spec/securityContext/supplementalGroups', 'variables.gids'),
  // Otherwise, the image's /etc/group would add groups.
  set('/spec/securityContext/supplementalGroupsPolicy', `'Strict'`),
  setInContainers('/securityContext/runAsUser', 'variables.uid', 'has(c.securityContext.runAsUser)'),
  setInContainers(
    '/securityContext/runAsGroup',
    'variables.uid',
    isForeignGroup('c.securityContext.runAsGroup'),
  ),
  setInContainers(
    '/securityContext/allowPrivilegeEscalation',
    'false',
    '!c.securityContext.?privileged.orValue(false)',
  ),
  setInContainers('/securityContext/capabilities/drop', `['ALL']`),
  setInContainers(
    '/securityContext/capabilities/add',
    `c.securityContext.capabilities.add.filter(each, each == 'NET_BIND_SERVICE')`,
    'has(c.securityContext.capabilities.add)',
  ),
]);

/** The default of a LimitRange would refuse a container that requests more. */
function defaultLimit(resource: string, gib: number): string {
  const request = `c.resources.?requests[?'${resource}'].orValue('0')`;
  const usual = `'${gib}Gi'`;
  const isLimited = `c.resources.?limits[?'${resource}'].or(object.spec.?resources.?limits[?'${resource}']).hasValue()`;
  const limit = `quantity(${request}).isGreaterThan(quantity(${usual})) ? ${request} : ${usual}`;
  return setInContainers(`/resources/limits/${resource}`, limit, `!${isLimited}`);
}

const resources = patch('true', [
  setInContainers('/resources/limits', '{}', '!has(c.resources.limits)'),
  defaultLimit('memory', containerMemoryGib),
  defaultLimit('ephemeral-storage', containerDiskGib),
  // Without it, the pod would get the card but not its driver.
  set('/spec/runtimeClassName', `'nvidia'`, 'variables.hasGpu && !has(object.spec.runtimeClassName)'),
]);

const nextRound = patch('!variables.isKnown', [
  withAnnotations,
  set(annotationPath(secondRoundMark), `'true'`),
]);

export const podDefaults = (cluster: PodCluster): readonly Manifest[] => [
  ...claimNotes(),
  ...mutating('pods', {
    requests,
    variables: { ...podVariables(), ...kinds(cluster) },
    patches: [resources, confinement, userNamespace, ownIds, nextRound],
  }),
];
