// The admission policies for the namespaces of people: what RBAC and the Pod Security level `baseline` leave open.
// docs/decisions/0029-namespaces.md has the reasons. Pure.
import type { Manifest } from '../api/objects.ts';
import { objectKibMax } from '../limits.ts';
import { isNewPod, isPerson, stateIs, validating, writes } from './cel.ts';
import { claimRules } from './claim-rules.ts';
import { ownName } from './names.ts';
import { podDefaults } from './pod-defaults.ts';
import { podRules } from './pod-rules.ts';
import type { PodCluster } from './pod-terms.ts';

/** An ingress controller takes rules, priorities and even code from annotations. These cannot reach beyond the hosts of the Ingress. */
const ingressAnnotations = [
  'traefik.ingress.kubernetes.io/router.entrypoints',
  'traefik.ingress.kubernetes.io/router.tls',
  'kubernetes.io/ingress.class',
  'kubernetes.io/tls-acme',
  'cert-manager.io/cluster-issuer',
  'cert-manager.io/issuer',
];
const ofTools = String.raw`^(kubectl\.kubernetes\.io|(meta\.)?helm\.sh)/`;

const trafficRules = () => [
  ...validating('services', {
    requests: [writes('', ['services'])],
    rules: {
      'use the type NodePort: externalIPs and LoadBalancer would take the traffic of others': `!has(object.spec.externalIPs) && object.spec.type != 'LoadBalancer'`,
    },
  }),
  ...validating('ingresses', {
    requests: [writes('networking.k8s.io', ['ingresses'])],
    variables: { prefix: `request.namespace + '.'` },
    rules: {
      'each host must begin with the name of the namespace and a dot, and there must be no defaultBackend': `!has(object.spec.defaultBackend) &&
      object.spec.?rules.orValue([]).all(r, r.?host.orValue('').startsWith(variables.prefix)) &&
      object.spec.?tls.orValue([]).all(t, t.?hosts.orValue([]).all(h, h.startsWith(variables.prefix)))`,
      // Traefik quotes a path with this character in its rules.
      'a path must not contain a backtick': `object.spec.?rules.orValue([]).all(r, r.?http.?paths.orValue([]).all(p, !p.?path.orValue('').contains('\`')))`,
      [`use only these annotations: ${ingressAnnotations.join(', ')}`]: `object.metadata.?annotations.orValue({})
        .all(key, key in ${JSON.stringify(ingressAnnotations)} || key.matches(r'${ofTools}'))`,
    },
  }),
];

/** Kubernetes cannot even mark a pod for deletion that is as large as etcd allows. ConfigMaps and Secrets have a limit of their own. */
const sizeRules = () =>
  validating('sizes', {
    requests: [writes('*', ['*'])],
    when: `${isNewPod} || ${isPerson} && !(request.resource.resource in ['configmaps', 'secrets'])`,
    rules: {
      [`an object must not be larger than ${objectKibMax} KiB: keep data in a ConfigMap or in a volume`]: `size(bytes('%s'.format([object]))) <= ${objectKibMax * 1024}`,
    },
  });

const accessRules = () => [
  ...validating('bindings', {
    requests: [writes('rbac.authorization.k8s.io', ['rolebindings'])],
    when: isPerson,
    rules: {
      // Such a right would outlast her own.
      'bind roles only to the service accounts of this namespace. To work with others, use a project': `object.?subjects.orValue([])
        .all(s, s.kind == 'ServiceAccount' && s.?namespace.orValue(request.namespace) == request.namespace)`,
    },
  }),
  ...validating('namespaces', {
    requests: [writes('*', ['*/*'], ['*'])],
    when: isPerson,
    rules: {
      'the tokens of this namespace are being revoked: try again in a moment': stateIs('open'),
      // No quota limits them, so they could fill etcd.
      'only Kubernetes itself writes events': `request.resource.resource != 'events'`,
      [`the objects named ${ownName} belong to the cluster`]: `!(request.resource.resource in ['rolebindings', 'networkpolicies']) ||
        (object == null ? oldObject : object).metadata.name != '${ownName}'`,
    },
  }),
];

export const policyManifests = (cluster: PodCluster): readonly Manifest[] => [
  ...podRules(cluster),
  ...podDefaults(cluster),
  ...claimRules(),
  ...trafficRules(),
  ...sizeRules(),
  ...accessRules(),
];
