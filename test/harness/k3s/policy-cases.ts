// What the policies must do with the requests of the user ada, who is in the project vision with bob. Each API server that we check gets these.
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { claim, claimSpec, creating, object, pod, podSpec, podWith, type Session } from './people.ts';

export const secure = (securityContext: object) => ({ securityContext });
export const home = (spec: object, container: object = {}) => podWith('x', ['home'], spec, container);
export const deployment = (name: string, spec: object) =>
  object('apps/v1', 'Deployment', name, {
    spec: {
      selector: { matchLabels: { app: name } },
      template: { metadata: { labels: { app: name } }, spec },
    },
  });

const [adaId, bobId, visionId] = [20_000, 20_001, 20_002];
export const trying = (what: object, options = '') => creating(what, `--dry-run=server ${options}`);
export const admitted = async (login: Session, what: object, options = '') =>
  JSON.parse(await login.run(trying(what, `-o json ${options} 2>/dev/null`))).spec;

export async function assertOrdinaryPods(ada: Session): Promise<void> {
  const plain = await admitted(ada, pod('plain'));
  const [{ securityContext, resources }] = plain.containers;
  assert.equal(plain.hostUsers, false);
  assert.deepEqual(plain.securityContext, { seccompProfile: { type: 'RuntimeDefault' } });
  assert.deepEqual(securityContext, { capabilities: { drop: ['NET_RAW'] } });
  assert.equal(resources.limits.memory, '2Gi');
  for (const runAsUser of [0, 1000, 1001, adaId, bobId]) {
    const hardened = { runAsUser, allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } };
    const chart = await admitted(ada, pod('chart', secure({ fsGroup: 1001 }), secure(hardened)));
    assert.deepEqual([chart.hostUsers, chart.containers[0].securityContext], [false, hardened]);
  }
  const gpu = await admitted(ada, pod('gpu', {}, { resources: { limits: { 'nvidia.com/gpu': 1 } } }));
  assert.deepEqual([gpu.runtimeClassName, gpu.securityContext.runAsUser], ['nvidia', adaId]);
}

export async function assertOwnIds(t: TestContext, ada: Session): Promise<void> {
  assert.equal((await admitted(ada, claim('data'))).storageClassName, 'shared');
  const common = { supplementalGroupsPolicy: 'Strict', seccompProfile: { type: 'RuntimeDefault' } };
  const hers = { runAsUser: adaId, runAsGroup: adaId, supplementalGroups: [adaId, visionId], ...common };
  const forged = {
    name: 'x',
    annotations: { 'claims.clusteros.io/home': 'user-namespace', 'clusteros.io/has-claims': 'true' },
  };
  const attempts = {
    'nothing special': podWith('files', ['home', 'project-vision', 'data']),
    'a claim that does not exist yet': podWith('files', ['later']),
    root: home(secure({ runAsUser: 0, runAsGroup: 0, fsGroup: 0 })),
    'root in an init container': home({
      initContainers: [{ name: 'x', image: 'x', ...secure({ runAsUser: 0 }) }],
    }),
    'another person': home(
      secure({ supplementalGroups: [bobId] }),
      secure({ runAsUser: bobId, runAsGroup: bobId }),
    ),
    'the groups of the image': home(secure({ supplementalGroupsPolicy: 'Merge' })),
    'a capability': home({}, secure({ capabilities: { add: ['SETUID'] }, allowPrivilegeEscalation: true })),
    'an ID beyond a user namespace': pod('x', secure({ runAsUser: 1_000_670_000 })),
    'a user namespace': { ...home({ hostUsers: false }), metadata: forged },
    "the machine's users": pod('x', { hostUsers: true }, secure({ runAsUser: 0 })),
  };
  for (const [name, what] of Object.entries(attempts))
    await t.test(name, async () => {
      const { hostUsers, securityContext, containers, initContainers = [] } = await admitted(ada, what);
      const unprivileged = { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } };
      assert.equal(hostUsers, true);
      for (const each of [...containers, ...initContainers])
        assert.deepEqual(
          { fsGroup: adaId, ...securityContext, ...each.securityContext },
          { fsGroup: adaId, ...hers, ...unprivileged },
        );
    });
  const theirs = await admitted(
    ada,
    podWith('files', ['project-vision'], secure({ runAsUser: adaId })),
    '-n vision',
  );
  assert.deepEqual(theirs.securityContext, {
    runAsUser: visionId,
    runAsGroup: visionId,
    supplementalGroups: [visionId],
    ...common,
  });
  assert.match(await ada.run(trying(home({}))), /^Warning: .* runs with your IDs/);
  await ada.until(
    'kubectl get pvc home project-vision --no-headers',
    /^home +Bound.*\nproject-vision +Bound/,
  );
}

const [baseline, rbac] = [/violates PodSecurity "baseline/, /is forbidden: User/];
export const quota = /exceeded quota/;
const volume = (source: object) => pod('x', { volumes: [{ name: 'x', ...source }] });
const tolerating = (toleration: object) => ({ tolerations: [{ operator: 'Exists', ...toleration }] });
const padding = 'x'.repeat(50_000);
const service = (spec: object) => object('v1', 'Service', 'x', { spec: { ports: [{ port: 22 }], ...spec } });
const backend = { service: { name: 'x', port: { number: 80 } } };
const ingress = (spec: object) => object('networking.k8s.io/v1', 'Ingress', 'x', { spec });
const forbidden: Record<string, readonly [what: object | string, why: RegExp]> = {
  'a host path': [volume({ hostPath: { path: '/' } }), baseline],
  'the host network': [pod('x', { hostNetwork: true }), baseline],
  'the processes of the host': [pod('x', { hostPID: true }), baseline],
  'a host port': [pod('x', {}, { ports: [{ containerPort: 22, hostPort: 22 }] }), baseline],
  'a privileged pod': [pod('x', {}, secure({ privileged: true })), /baseline|privileged/],
  'a probe by the kubelet of another host': [
    pod('x', {}, { livenessProbe: { tcpSocket: { host: '127.0.0.1', port: 2379 } } }),
    baseline,
  ],
  'raw packets': [pod('x', {}, secure({ capabilities: { add: ['NET_RAW'] } })), baseline],
  'no seccomp profile': [pod('x', {}, secure({ seccompProfile: { type: 'Unconfined' } })), baseline],
  'the NFS server, as root': [volume({ nfs: { server: '169.254.20.49', path: '/' } }), /only volumes/],
  'a volume of her own making': [
    object('v1', 'PersistentVolume', 'x', { spec: { ...claimSpec(), hostPath: { path: '/' } } }),
    rbac,
  ],
  "another person's volume": [claim('x', { volumeName: 'bob.home' }), /cannot choose its volume/],
  'a volume without a class': [claim('x', { storageClassName: '' }), /storageClassName/],
  'a claim that looks like a project': [claim('project-x'), /belong to the cluster/],
  'a part of the home': [
    home({}, { volumeMounts: [{ name: 'home', mountPath: '/x', subPath: 'x' }] }),
    /subPath/,
  ],
  'a volume of 1 PiB': [claim('x', { resources: { requests: { storage: '1Pi' } } }), quota],
  'a local volume of 1 PiB': [
    claim('x', { storageClassName: 'local-path', resources: { requests: { storage: '1Pi' } } }),
    quota,
  ],
  'a disk of 1 PiB': [
    pod(
      'x',
      {},
      { resources: { requests: { 'ephemeral-storage': 0 }, limits: { 'ephemeral-storage': '1Pi' } } },
    ),
    quota,
  ],
  'all cores': [pod('x', {}, { resources: { requests: { cpu: 3 } } }), quota],
  'a pod that tolerates a drain': [pod('x', tolerating({})), /each toleration a key/],
  'a deployment whose pods do': [
    deployment('x', podSpec(tolerating({ key: 'node.kubernetes.io/unschedulable' }))),
    /each toleration a key/,
  ],
  'a toleration that is added later': [
    `${creating(pod('later'))}kubectl patch pod later --type=json -p '[{"op":"add","path":"/spec/tolerations/-","value":{"operator":"Exists"}}]'`,
    /each toleration a key/,
  ],
  'a padded pod': [
    `word=${padding}; kubectl run x --image=x --dry-run=server -- $word $word $word`,
    /larger than 128 KiB/,
  ],
  'a pod that is padded later': [
    `word=${padding}; kubectl annotate pod later a=$word b=$word c=$word`,
    /larger than 128 KiB/,
  ],
  'a pod that outlasts her': [pod('x', { terminationGracePeriodSeconds: 1e7 }), /grace period/],
  'a deletion that outlasts her': [
    `${creating(pod('stay'))}kubectl delete pod stay --grace-period=10000000 --wait=false`,
    /grace period/,
  ],
  'an eviction that outlasts her': [
    creating(
      object('policy/v1', 'Eviction', 'stay', { deleteOptions: { gracePeriodSeconds: 1e7 } }),
      '--raw /api/v1/namespaces/ada/pods/stay/eviction',
    ),
    /grace period/,
  ],
  'events without a limit': [
    object('v1', 'Event', 'x', { involvedObject: { namespace: 'ada' } }),
    /writes events/,
  ],
  'a rule for Traefik': [
    ingress({
      rules: [
        {
          host: 'ada.example.org',
          http: { paths: [{ path: '/`', pathType: 'ImplementationSpecific', backend }] },
        },
      ],
    }),
    /backtick/,
  ],
  'a rule for Traefik in an annotation': [
    {
      ...ingress({ rules: [{ host: 'ada.example.org' }] }),
      metadata: {
        name: 'x',
        annotations: {
          'traefik.ingress.kubernetes.io/router.pathmatcher': 'Host(`bob.example.org`) || Path',
        },
      },
    },
    /only these annotations/,
  ],
  "another person's secrets": ['kubectl -n bob get secrets', rbac],
  "another person's token": ['kubectl -n clusteros-users create token bob', rbac],
  "another person's pods": [trying(pod('x'), '-n bob'), rbac],
  'a pod in the namespace default': [trying(pod('x'), '-n default'), rbac],
  'a kubelet': ['kubectl get --raw /api/v1/nodes/node-a/proxy/pods', rbac],
  'a chart that k3s installs as administrator': [
    object('helm.cattle.io/v1', 'HelmChart', 'x', { spec: {} }),
    rbac,
  ],
  'another label on her namespace': [
    'kubectl label --overwrite namespace ada pod-security.kubernetes.io/enforce=privileged',
    rbac,
  ],
  'the limits': ['kubectl delete limitrange clusteros', rbac],
  'the network policy': ['kubectl delete networkpolicy clusteros', /belong to the cluster/],
  'the list of members': ['kubectl -n vision delete rolebindings --all', /belong to the cluster/],
  'a right that outlasts hers': [
    'kubectl -n vision create rolebinding x --clusterrole=admin --serviceaccount=ada:default',
    /bind roles only/,
  ],
  'a right for everybody': [
    'kubectl create rolebinding x --clusterrole=view --group=system:authenticated',
    /bind roles only/,
  ],
  "a member's address": [service({ externalIPs: ['100.64.0.1'] }), /traffic of others/],
  'a load balancer': [service({ type: 'LoadBalancer' }), /traffic of others/],
  'an endpoint of her own making': [
    object('discovery.k8s.io/v1', 'EndpointSlice', 'x', {
      addressType: 'IPv4',
      endpoints: [{ addresses: ['100.64.0.1'] }],
    }),
    rbac,
  ],
  "another person's host name": [ingress({ rules: [{ host: 'bob.example.org' }] }), /each host must begin/],
  'all host names': [ingress({ defaultBackend: backend }), /defaultBackend/],
  'all GPUs of a machine': [
    pod('x', { runtimeClassName: 'nvidia' }, { env: [{ name: 'NVIDIA_VISIBLE_DEVICES', value: 'all' }] }),
    /nvidia.com\/gpu/,
  ],
  'a machine that offers no GPU to pods': [
    pod(
      'x',
      { runtimeClassName: 'nvidia', nodeName: 'node-a' },
      { resources: { limits: { 'nvidia.com/gpu': 1 } } },
    ),
    /nodeName/,
  ],
  'the place of other pods': [pod('x', { priorityClassName: 'system-node-critical' }), /priority/],
  "an administrator's kubeconfig": [
    'clusterctl k3s kubeconfig >own; kubectl --kubeconfig=own -n kube-system get secrets',
    rbac,
  ],
};

/** @param skipped the cases that need more than this cluster has */
export async function assertRefusals(
  t: TestContext,
  ada: Session,
  skipped: readonly string[] = [],
): Promise<void> {
  for (const [name, [what, why]] of Object.entries(forbidden))
    if (!skipped.includes(name))
      await t.test(name, () => ada.refused(typeof what === 'string' ? what : trying(what), why));
}
