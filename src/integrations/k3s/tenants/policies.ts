// The admission policies for the namespaces of people: what RBAC and the Pod Security level `baseline` leave open. They are written in CEL
// (kubernetes.io, "Validating Admission Policy" and "Mutating Admission Policy"). docs/decisions/0029-namespaces.md has the reasons. Pure.
import { basename } from 'node:path';
import type { IdBlock } from '../../../model/namespaces.ts';
import type { Manifest } from '../api/objects.ts';
import { manifestOf } from './manifests.ts';
import {
  accountsNamespace,
  administratorAccount,
  gidsAnnotation,
  ownerLabel,
  ownName,
  seccompFile,
  sharedClass,
  stateLabel,
} from './names.ts';

type Expressions = Readonly<Record<string, string>>;

const named = (all: Expressions) => Object.entries(all).map(([name, expression]) => ({ name, expression }));

function policy(
  kind: 'Validating' | 'Mutating',
  name: string,
  rule: object,
  spec: object,
): readonly Manifest[] {
  const version = `admissionregistration.k8s.io/${kind === 'Mutating' ? 'v1beta1' : 'v1'}`;
  const policyName = `${ownName}-${name}`;
  const matchConstraints = {
    namespaceSelector: { matchExpressions: [{ key: ownerLabel, operator: 'Exists' }] },
    resourceRules: [{ apiVersions: ['*'], scope: 'Namespaced', ...rule }],
  };
  return [
    manifestOf(version, `${kind}AdmissionPolicy`, policyName, {
      spec: { failurePolicy: 'Fail', matchConstraints, ...spec },
    }),
    manifestOf(version, `${kind}AdmissionPolicyBinding`, policyName, {
      spec: { policyName, ...(kind === 'Validating' && { validationActions: ['Deny'] }) },
    }),
  ];
}

/** @param rules each message with the condition under which it is not shown */
const validating = (name: string, rule: object, variables: Expressions, rules: Expressions) =>
  policy('Validating', name, rule, {
    variables: named(variables),
    validations: Object.entries(rules).map(([message, expression]) => ({
      message,
      expression,
      reason: 'Forbidden',
    })),
  });

const writes = (group: string, resource: string, operations = ['CREATE', 'UPDATE']) => ({
  apiGroups: [group],
  resources: [resource],
  operations,
});

const stateIs = (state: string) => `namespaceObject.metadata.labels['${stateLabel}'] == '${state}'`;

/** A person, or a token that she has made; not Kubernetes' own controllers, which act on what she has written. */
const isPerson = `request.userInfo.username.startsWith('system:serviceaccount:') &&
  !request.userInfo.username.startsWith('system:serviceaccount:kube-system:') &&
  request.userInfo.username != 'system:serviceaccount:${accountsNamespace}:${administratorAccount}'`;
const isFolderClaim = (name: string) => `${name}.matches('^(home$|project-)')`;

/** A pod is `own` if it runs with the IDs of the namespace's owner. Any other pod may be root. */
const podVariables = {
  uid: `int(namespaceObject.metadata.labels['${ownerLabel}'])`,
  gids: `namespaceObject.metadata.annotations['${gidsAnnotation}'].split(',').map(each, int(each))`,
  containers: 'object.spec.containers + object.spec.?initContainers.orValue([])',
  // The pod's own value counts even if every container has another, because the pause process gets it.
  uids: `variables.containers.map(c, c.?securityContext.?runAsUser.or(object.spec.?securityContext.?runAsUser).orValue(-1)) +
    (object.spec.?securityContext.?runAsUser.hasValue() ? [object.spec.securityContext.runAsUser] : [])`,
  claims: 'object.spec.?volumes.orValue([]).filter(v, has(v.persistentVolumeClaim))',
  ownClaims: `variables.claims.filter(v, v.persistentVolumeClaim.claimName.matches('^(home$|project-|own-)'))`,
  isOwn: 'size(variables.ownClaims) > 0 || variables.uid in variables.uids',
};

const rootProfile = `{'type': 'Localhost', 'localhostProfile': '${basename(seccompFile)}'}`;
const patch = (path: string, value: string) => `JSONPatch{op: 'add', path: ${path}, value: ${value}}`;

/** Each expression returns a JSON patch (RFC 6902). */
function containerPatches(list: string): readonly string[] {
  const each = (condition: string, field: string, value: string) =>
    `object.spec.?${list}.orValue([]).transformList(at, c, ${condition},
      ${patch(`'/spec/${list}/' + string(at) + '/securityContext${field}'`, value)})`;
  const profile = 'c.securityContext.?seccompProfile.?type.orValue("RuntimeDefault") == "RuntimeDefault"';
  return [
    each('!has(c.securityContext)', '', '{}'),
    each('!has(c.securityContext.capabilities)', '/capabilities', '{}'),
    each('variables.isOwn', '/capabilities/drop', `['ALL']`),
    each(
      `!('ALL' in c.securityContext.capabilities.?drop.orValue([]))`,
      '/capabilities/drop',
      `c.securityContext.capabilities.?drop.orValue([]).filter(x, !(x in ['MKNOD', 'NET_RAW'])) + ['MKNOD', 'NET_RAW']`,
    ),
    each(`variables.isOwn && ${profile}`, '/seccompProfile', `{'type': 'RuntimeDefault'}`),
    each(`!variables.isOwn && ${profile}`, '/seccompProfile', rootProfile),
    each('variables.isOwn', '/allowPrivilegeEscalation', 'false'),
    // With `false`, runc switches to the image's user before it applies the seccomp profile.
    each(
      '!variables.isOwn && !has(c.securityContext.runAsUser) && !object.spec.?securityContext.?runAsUser.hasValue()',
      '/allowPrivilegeEscalation',
      'true',
    ),
  ];
}

/** Fills in what {@link podRules} demands, so that ordinary manifests and charts need no change. */
function podDefaults(): readonly Manifest[] {
  const ownDefault = (field: string, value: string) =>
    `variables.isOwn && !has(object.spec.securityContext.${field}) ? [${patch(`'/spec/securityContext/${field}'`, value)}] : []`;
  const patches = [
    ownDefault('runAsUser', 'variables.uid'),
    ownDefault('runAsGroup', 'variables.uid'),
    ownDefault('supplementalGroups', 'variables.gids'),
    ownDefault('supplementalGroupsPolicy', `'Strict'`),
    ...['containers', 'initContainers'].flatMap(containerPatches),
  ];
  return policy('Mutating', 'pods', writes('', 'pods', ['CREATE']), {
    reinvocationPolicy: 'Never',
    variables: named(podVariables),
    mutations: patches.map(expression => ({ patchType: 'JSONPatch', jsonPatch: { expression } })),
  });
}

/** Nothing can shorten a termination that has begun, not even the deletion of the pod. */
const graceMaxS = 600;
const graceText = `the grace period must be at most ${graceMaxS} seconds`;

const terminationRules = () => [
  ...validating(
    'deletions',
    writes('', 'pods', ['DELETE']),
    {},
    {
      [graceText]: `!has(request.options.gracePeriodSeconds) || request.options.gracePeriodSeconds <= ${graceMaxS}`,
    },
  ),
  ...validating(
    'evictions',
    writes('', 'pods/eviction', ['CREATE']),
    {},
    {
      [graceText]: `object.?deleteOptions.?gracePeriodSeconds.orValue(0) <= ${graceMaxS}`,
    },
  ),
];

function podRules(loginIds: readonly IdBlock[]): readonly Manifest[] {
  const all = (condition: string) => `variables.containers.all(c, ${condition})`;
  const blocks = JSON.stringify(loginIds.map(({ first, count }) => [first, first + count]));
  const types = ['configMap', 'downwardAPI', 'emptyDir', 'persistentVolumeClaim', 'projected', 'secret'];
  const variables = {
    ...podVariables,
    groups: `object.spec.securityContext.?supplementalGroups.orValue([]) + [object.spec.securityContext.?fsGroup.orValue(variables.uid)] +
      variables.containers.map(c, c.?securityContext.?runAsGroup.or(object.spec.securityContext.?runAsGroup).orValue(-1))`,
  };
  const own = 'a pod that mounts your home or a project runs with your IDs';
  return validating('pods', writes('', 'pods', ['CREATE']), variables, {
    'the owner of this namespace was removed': `!(${stateIs('closed')})`,
    [`use only volumes of the types ${types.join(', ')}`]: `object.spec.?volumes.orValue([]).all(v, ${types.map(each => `has(v.${each})`).join(' || ')})`,
    [graceText]: `object.spec.terminationGracePeriodSeconds <= ${graceMaxS} && ${all(
      `[c.?livenessProbe, c.?startupProbe].all(p, p.?terminationGracePeriodSeconds.orValue(0) <= ${graceMaxS})`,
    )}`,
    'use nodeSelector instead of nodeName': '!has(object.spec.nodeName)',
    'the priority classes system-* are for Kubernetes itself': `!object.spec.?priorityClassName.orValue('').startsWith('system-')`,
    'the only runtime class is nvidia, and it needs the limit nvidia.com/gpu': `!has(object.spec.runtimeClassName) ||
      object.spec.runtimeClassName == 'nvidia' && object.spec.containers.exists(c, c.?resources.?limits[?'nvidia.com/gpu'].orValue('0') != '0')`,
    'the capabilities MKNOD and NET_RAW must be dropped': all(
      `!('MKNOD' in c.?securityContext.?capabilities.?add.orValue([])) &&
        ['MKNOD', 'NET_RAW'].all(x, c.?securityContext.?capabilities.?drop.orValue([]).exists(y, y in [x, 'ALL']))`,
    ),
    [`${own}: remove runAsUser, runAsGroup, fsGroup and supplementalGroups`]: `!variables.isOwn ||
      variables.uids.all(x, x == variables.uid) && variables.groups.all(x, x in variables.gids) &&
      object.spec.securityContext.?supplementalGroupsPolicy.orValue('') == 'Strict'`,
    [`${own}: add no capabilities`]: `!variables.isOwn || ${all(
      `!c.securityContext.?allowPrivilegeEscalation.orValue(true) && 'ALL' in c.securityContext.capabilities.drop &&
        c.securityContext.capabilities.?add.orValue([]).all(x, x == 'NET_BIND_SERVICE')`,
    )}`,
    [`${own}, and shares no volume with other pods: begin the names of its other claims with "own-"`]:
      '!variables.isOwn || size(variables.claims) == size(variables.ownClaims)',
    'root would open or create the subPath: mount the whole home or project': all(
      `c.?volumeMounts.orValue([]).all(m, !has(m.subPath) && !has(m.subPathExpr) ||
        !variables.ownClaims.exists(v, v.name == m.name && ${isFolderClaim('v.persistentVolumeClaim.claimName')}))`,
    ),
    "runAsUser is a person's UID: choose another": `variables.isOwn || variables.uids.all(x, ${blocks}.all(b, x < b[0] || x >= b[1]))`,
    'remove seccompProfile: the cluster sets it': `variables.isOwn || ${all(
      `c.securityContext.?seccompProfile.?localhostProfile.orValue('') == '${basename(seccompFile)}' &&
        (c.securityContext.?allowPrivilegeEscalation.orValue(true) || has(c.securityContext.runAsUser) || has(object.spec.securityContext.runAsUser))`,
    )}`,
  });
}

const claimRules = () =>
  validating(
    'claims',
    writes('', 'persistentvolumeclaims', ['CREATE', 'UPDATE', 'DELETE']),
    // A StatefulSet makes a controller create claims. ClusterOS itself is a master.
    {
      isChecked: `request.operation == 'CREATE' ? !('system:masters' in request.userInfo.groups) : ${isPerson}`,
    },
    {
      'the claims "home" and "project-*" belong to the cluster': `!variables.isChecked ||
        !${isFolderClaim('(object == null ? oldObject : object).metadata.name')}`,
      'a claim cannot choose its volume: remove volumeName and selector': `!variables.isChecked || object == null ||
        !has(object.spec.selector) && object.spec.?volumeName.orValue('') == (oldObject == null ? '' : oldObject.spec.?volumeName.orValue(''))`,
      [`leave storageClassName out, or use ${sharedClass} or local-path`]: `!variables.isChecked || request.operation == 'DELETE' ||
        object.spec.?storageClassName.orValue('${sharedClass}') in ['${sharedClass}', 'local-path'] &&
        !('volume.beta.kubernetes.io/storage-class' in object.metadata.?annotations.orValue({}))`,
    },
  );

const trafficRules = () => [
  ...validating(
    'services',
    writes('', 'services'),
    {},
    {
      'use the type NodePort: externalIPs and LoadBalancer would take the traffic of others': `!has(object.spec.externalIPs) && object.spec.type != 'LoadBalancer'`,
    },
  ),
  ...validating(
    'ingresses',
    writes('networking.k8s.io', 'ingresses'),
    { prefix: `request.namespace + '.'` },
    {
      'each host must begin with the name of the namespace and a dot, and there must be no defaultBackend': `!has(object.spec.defaultBackend) &&
      object.spec.?rules.orValue([]).all(r, r.?host.orValue('').startsWith(variables.prefix)) &&
      object.spec.?tls.orValue([]).all(t, t.?hosts.orValue([]).all(h, h.startsWith(variables.prefix)))`,
      // Traefik quotes a path with this character in its rules.
      'a path must not contain a backtick': `object.spec.?rules.orValue([]).all(r, r.?http.?paths.orValue([]).all(p, !p.?path.orValue('').contains('\`')))`,
    },
  ),
];

const accessRules = () => [
  ...validating(
    'bindings',
    writes('rbac.authorization.k8s.io', 'rolebindings'),
    { isPerson },
    {
      // Such a right would outlast her own.
      'bind roles only to the service accounts of this namespace. To work with others, use a project': `!variables.isPerson ||
      object.?subjects.orValue([]).all(s, s.kind == 'ServiceAccount' && s.?namespace.orValue(request.namespace) == request.namespace)`,
    },
  ),
  ...validating(
    'namespaces',
    writes('*', '*/*', ['*']),
    { isPerson },
    {
      'the tokens of this namespace are being revoked: try again in a moment': `!variables.isPerson || ${stateIs('open')}`,
      // No quota limits them, so they could fill etcd.
      'only Kubernetes itself writes events': `!variables.isPerson || request.resource.resource != 'events'`,
      [`the objects named ${ownName} belong to the cluster`]: `!variables.isPerson ||
      !(request.resource.resource in ['rolebindings', 'networkpolicies']) || (object == null ? oldObject : object).metadata.name != '${ownName}'`,
    },
  ),
];

/** @param loginIds no pod may run with these UIDs, unless it has all the IDs of its owner and no others */
export const policyManifests = (loginIds: readonly IdBlock[]): readonly Manifest[] => [
  ...podRules(loginIds),
  ...podDefaults(),
  ...terminationRules(),
  ...claimRules(),
  ...trafficRules(),
  ...accessRules(),
];
