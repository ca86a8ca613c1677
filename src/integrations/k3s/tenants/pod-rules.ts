// What a person's pod may do, beyond the Pod Security level `baseline`. Pure.
import type { Manifest } from '../api/objects.ts';
import { isController, isNewPod, isPerson, stateIs, validating, writes } from './cel.ts';
import { localClass } from './names.ts';
import {
  everyContainer,
  mountersOfVolume,
  type PodCluster,
  plainVolumes,
  podVariables,
} from './pod-terms.ts';

const volumeTypeRule = {
  [`use only volumes of the types ${plainVolumes.join(', ')}`]:
    'variables.isSudo || variables.hasPlainVolumes',
};

/** Root in a pod is never the machine's root. pod-defaults.ts fills all this in, so these rules only keep a fault there from being a hole. */
function identityRules(): readonly Manifest[] {
  const context = 'object.spec.securityContext';
  const variables = {
    ...podVariables(),
    hasUserNamespace: '!object.spec.?hostUsers.orValue(true)',
    // The pod's own value counts even if every container has another, because the pause process gets it.
    uids: `[${context}.?runAsUser.orValue(0)] + variables.containers.map(c, c.?securityContext.?runAsUser.orValue(variables.uid))`,
    groups: `[${context}.?runAsGroup.orValue(0), ${context}.?fsGroup.orValue(variables.uid)] + ${context}.?supplementalGroups.orValue([]) +
      variables.containers.map(c, c.?securityContext.?runAsGroup.orValue(variables.uid))`,
    hasOwnIds: `variables.uids.all(each, each == variables.uid) && variables.groups.all(each, each in variables.gids) &&
      ${context}.?supplementalGroupsPolicy.orValue('') == 'Strict'`,
    hasNoPrivileges: everyContainer(`!c.?securityContext.?allowPrivilegeEscalation.orValue(true) &&
      'ALL' in c.securityContext.?capabilities.?drop.orValue([]) &&
      c.securityContext.capabilities.?add.orValue([]).all(each, each == 'NET_BIND_SERVICE')`),
    hasNoRawPackets: everyContainer(
      `c.?securityContext.?capabilities.?drop.orValue([]).exists(each, each in ['ALL', 'NET_RAW'])`,
    ),
  };
  const rules = {
    'the owner of this namespace was removed': `!(${stateIs('closed')})`,
    // Such a pod also breaks the last rule. The API server reports the first broken rule of any one policy, so both policies have this one.
    ...volumeTypeRule,
    // The controller tries again. Until then, nobody knows whether the pod can have a user namespace.
    'one of its volume claims does not exist: create it': `!${isController} || variables.claims.all(v, ${mountersOfVolume}.hasValue())`,
    'this pod runs with your IDs, so it cannot mount a local volume that a pod in a user namespace has had: use another claim': `variables.isSudo ||
      variables.hasUserNamespace || variables.claims.all(v, ${mountersOfVolume}.orValue('') != 'user-namespace')`,
    'a pod runs with your IDs and no privileges, or in a user namespace with local volumes only': `variables.isSudo ||
      (variables.hasUserNamespace ? variables.allowsUserNamespace && variables.hasNoRawPackets : variables.hasOwnIds && variables.hasNoPrivileges)`,
  };
  return validating('pods', { requests: [writes('', ['pods'], ['CREATE'])], variables, rules });
}

/** Pods, and the objects with a template for them. Checking those too makes kubectl and Helm fail, instead of a controller afterwards. */
const workloads = [
  writes('', ['pods', 'replicationcontrollers']),
  writes('apps', ['daemonsets', 'deployments', 'replicasets', 'statefulsets']),
  writes('batch', ['cronjobs', 'jobs']),
];
const isPod = `(request.resource.resource == 'pods')`;
const specOfWorkload = `${isPod} ? object.spec :
  request.resource.resource == 'cronjobs' ? object.spec.jobTemplate.spec.template.spec : object.spec.template.spec`;

/** Nothing can shorten a termination that has begun, not even the deletion of the pod. */
const graceMaxS = 600;
const graceText = `the grace period must be at most ${graceMaxS} seconds`;

function specRules(): readonly Manifest[] {
  // Of all that these rules look at, only the tolerations of a pod can change.
  const changesSpec = `!${isPod} || object.spec.?tolerations != oldObject.spec.?tolerations`;
  const variables = {
    ...podVariables(specOfWorkload),
    tolerated: `variables.spec.?tolerations.orValue([]).map(t, t.?key.orValue(''))`,
    // Its controller adds tolerations to each pod, and a drain does not wait for these pods.
    isOfDaemonSet: `request.userInfo.username == 'system:serviceaccount:kube-system:daemon-set-controller'`,
  };
  const rules = {
    ...volumeTypeRule,
    'root would open or create the subPath: mount the whole home or project': `variables.isSudo || ${everyContainer(
      `c.?volumeMounts.orValue([]).all(m, !has(m.subPath) && !has(m.subPathExpr) || !variables.folders.exists(v, v.name == m.name))`,
    )}`,
    [graceText]: `variables.spec.terminationGracePeriodSeconds <= ${graceMaxS} && ${everyContainer(
      `[c.?livenessProbe, c.?startupProbe].all(p, p.?terminationGracePeriodSeconds.orValue(0) <= ${graceMaxS})`,
    )}`,
    'use nodeSelector instead of nodeName': `!has(variables.spec.nodeName) || ${isPod} && request.operation == 'UPDATE'`,
    'the pod could return to a machine that is drained or full: give each toleration a key, and none from node.kubernetes.io': `variables.isOfDaemonSet ||
      variables.tolerated.all(key, key.matches('^node.kubernetes.io/(not-ready|unreachable)$') || key != '' && !key.startsWith('node.kubernetes.io/'))`,
    'the priority classes system-* are for Kubernetes itself': `!variables.spec.?priorityClassName.orValue('').startsWith('system-')`,
    'the only runtime class is nvidia, and it needs the limit nvidia.com/gpu': `!has(variables.spec.runtimeClassName) ||
      variables.spec.runtimeClassName == 'nvidia' && variables.hasGpu`,
  };
  return validating('pod-specs', {
    requests: workloads,
    when: `${isNewPod} || ${isPerson} && (${changesSpec})`,
    variables,
    rules,
  });
}

/** Tells her when a pod will not run as the user that its image or its chart names. */
function idWarnings({ hasUserNamespaces, hasSharedFolders }: PodCluster): readonly Manifest[] {
  const variables = {
    ...podVariables(specOfWorkload),
    // A template does not show the class of a claim that it only names.
    mayShare: `${hasSharedFolders} && (size(variables.claims) > 0 ||
      object.spec.?volumeClaimTemplates.orValue([]).exists(each, each.spec.?storageClassName.orValue('') != '${localClass}'))`,
    getsOwnIds: `${isPod} ? object.spec.?hostUsers.orValue(false) : ${!hasUserNamespaces} || variables.mayShare || variables.hasGpu || variables.hasLargeIds`,
    asksForThem: `!${isPod} && variables.spec.?securityContext.?runAsUser.orValue(-1) == variables.uid`,
  };
  const which = hasUserNamespaces
    ? 'a pod with a shared volume, a GPU, an ID above 65535 or "hostUsers: true"'
    : 'no machine has Linux 6.3 or later, so every pod';
  const message = `accepted, but ${which} runs with your IDs, whatever it asks for. Its image must work without root`;
  return validating('pod-ids', {
    requests: workloads,
    when: `${isPerson} && (${isNewPod} || !${isPod})`,
    variables,
    rules: { [message]: 'variables.isSudo || !variables.getsOwnIds || variables.asksForThem' },
    action: 'Warn',
  });
}

const terminationRules = () => [
  ...validating('deletions', {
    requests: [writes('', ['pods'], ['DELETE'])],
    rules: {
      [graceText]: `!has(request.options.gracePeriodSeconds) || request.options.gracePeriodSeconds <= ${graceMaxS}`,
    },
  }),
  ...validating('evictions', {
    requests: [writes('', ['pods/eviction'], ['CREATE'])],
    rules: { [graceText]: `object.?deleteOptions.?gracePeriodSeconds.orValue(0) <= ${graceMaxS}` },
  }),
];

export const podRules = (cluster: PodCluster): readonly Manifest[] => [
  ...identityRules(),
  ...specRules(),
  ...idWarnings(cluster),
  ...terminationRules(),
];
