// What a user may and may not do in Kubernetes, against the real API server. The containers are simulated; services.test.ts has real ones.
import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { after } from 'node:test';
import { assertUsable, missingForBrowser, openBrowser } from '../../harness/cluster/browser.ts';
import { sharedPath } from '../../harness/cluster/cluster.ts';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { Guide, shellOn } from '../../harness/guide.ts';
import { asRoot, journey, newLab, waitForHealthy } from '../../harness/journey.ts';
import { helmProgram } from '../../harness/k3s/helm.ts';
import { compiledK3sLauncher, missingK3sPackage, publishK3s } from '../../harness/k3s/package.ts';
import {
  claim,
  claimSpec,
  creating,
  Login,
  object,
  pod,
  podSpec,
  podWith,
} from '../../harness/k3s/people.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { missingForFleet, Site } from '../../harness/release/site.ts';

const step = journey(missingForFleet() ?? missingForBrowser() ?? missingK3sPackage());
const guide = new Guide('faults/k3s/people.test.ts');
let lab: Lab;
let site: Site;
let a: Host;
let laptop: Host;
let ada: Login;
let bob: Login;
after(() => site?.stop());

const [adaId, bobId, visionId] = [20_000, 20_001, 20_002];
const trying = (what: object, options = '') => creating(what, `--dry-run=server ${options}`);
const admitted = async (login: Login, what: object, options = '') =>
  JSON.parse(await login.run(trying(what, `-o json ${options}`))).spec;

step('after "k3s enable", kubectl works in every login, and keeps her other clusters', async () => {
  lab = await newLab(4);
  [a, laptop] = [lab.host('node-a'), lab.host('node-d')];
  [ada, bob] = [new Login(lab.host('node-b'), 'ada'), new Login(lab.host('node-c'), 'bob')];
  const members = lab.hosts.slice(0, 3);
  site = new Site(laptop.ip);
  publishK3s(site, members);
  await site.serve(laptop);
  for (const host of members) site.useAsMirror(host);
  const key = await asRoot(
    laptop,
    "ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519; cat .ssh/id_ed25519.pub",
  );
  a.writeFile('/root/key.pub', key);
  await asRoot(
    a,
    `clusterctl home set ${sharedPath} --yes; clusterctl user add ada --ssh-key key.pub; clusterctl user add bob
clusterctl project add vision --member ada bob; clusterctl user add odd`,
  );
  await bob.run('mkdir .kube; echo "contexts: [{ name: minikube }]" >.kube/config');
  await new Login(a, 'odd').run('mkdir .kube; mkfifo .kube/config');
  await asRoot(a, 'clusterctl backup set /srv/backup --yes; clusterctl k3s enable');
  await untilOutput(a, 'clusterctl service show k3s | grep -Ec "^server +node-. +ready"', /^3/);
  await waitForHealthy(a);
  for (const host of members)
    assert.equal(
      await new Login(host, 'ada').run('kubectl get pods'),
      'No resources found in ada namespace.\n',
    );
  assert.equal(
    await bob.run('kubectl config get-contexts -o name; kubectl -n vision get pvc -o name'),
    'clusteros\nminikube\npersistentvolumeclaim/project-vision\n',
  );
  assert.equal(await ada.run('stat -c "%U %a" .kube/config'), 'ada 600\n');
  assert.match(
    await asRoot(a, 'clusterctl service show namespaces'),
    /cannot write \/cluster\/home\/odd\/.kube\/config/,
  );
});

step('a new user has her namespace when "user add" returns, but never one of the system', async () => {
  await asRoot(a, 'clusterctl user add cem.k; clusterctl user add default');
  const inLogin = (line: string) => a.run(['runuser', '-l', 'default', '-c', line]);
  assert.match(await guide.follow('kubectl get namespaces', inLogin), /^cem-k-\d+ .*^vision /ms);
  assert.match(await guide.follow('kubectl get nodes', inLogin), /^node-c +Ready/m);
  assert.match(await new Login(a, 'cem.k').run('kubectl get pods'), /in cem-k-\d+ namespace/);
  assert.match(await new Login(a, 'default').run('kubectl get pods'), /in default-\d+ namespace/);
});

step('a change of the users fails if Kubernetes cannot follow it, but later changes do not', async () => {
  const root = new Login(a, 'root');
  await root.run('kubectl create namespace eve');
  await root.refused(
    'clusterctl user add eve --timeout 30s',
    /namespace eve: it does not belong to the user eve/,
  );
  await root.run('clusterctl user add fay; kubectl label namespace eve clusteros.io/owner=$(id -u eve)');
  await new Login(a, 'eve').until('kubectl get pods', /No resources found in eve namespace/);
});

step('an ordinary pod may be root, and gets limits', async () => {
  const [{ securityContext, resources }] = (await admitted(ada, podWith('plain', ['data']))).containers;
  assert.equal(securityContext.runAsUser, undefined);
  assert.deepEqual(securityContext.capabilities, { drop: ['MKNOD', 'NET_RAW'] });
  assert.equal(resources.limits.memory, '2Gi');
  assert.equal((await admitted(ada, claim('data'))).storageClassName, 'shared');
  const hardened = {
    runAsNonRoot: true,
    allowPrivilegeEscalation: false,
    capabilities: { drop: ['ALL'] },
    seccompProfile: { type: 'RuntimeDefault' },
  };
  await admitted(
    ada,
    pod(
      'chart',
      { securityContext: { fsGroup: 1001 } },
      { securityContext: { ...hardened, runAsUser: 1001 } },
    ),
  );
  await admitted(ada, pod('chart', {}, { securityContext: hardened }));
  await admitted(
    ada,
    pod('gpu', { runtimeClassName: 'nvidia' }, { resources: { limits: { 'nvidia.com/gpu': 1 } } }),
  );
});

step("a pod with a home or a project gets its owner's IDs", async () => {
  const strict = { supplementalGroupsPolicy: 'Strict' };
  const hers = await admitted(ada, podWith('files', ['home', 'project-vision', 'own-data']));
  assert.deepEqual(hers.securityContext, {
    runAsUser: adaId,
    runAsGroup: adaId,
    supplementalGroups: [adaId, visionId],
    ...strict,
  });
  const theirs = await admitted(ada, podWith('files', ['project-vision']), '-n vision');
  assert.deepEqual(theirs.securityContext, {
    runAsUser: visionId,
    runAsGroup: visionId,
    supplementalGroups: [visionId],
    ...strict,
  });
  await ada.until('kubectl get pvc --no-headers', /^home +Bound.*\nproject-vision +Bound/);
});

const [baseline, rbac, ids] = [/violates PodSecurity "baseline/, /is forbidden: User/, /runs with your IDs/];
const secure = (securityContext: object) => ({ securityContext });
const volume = (source: object) => pod('x', { volumes: [{ name: 'x', ...source }] });
const home = (spec: object, container: object = {}) => podWith('x', ['home'], spec, container);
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
  'device nodes': [pod('x', {}, secure({ capabilities: { add: ['MKNOD'] } })), /MKNOD/],
  'another seccomp profile': [
    pod('x', {}, secure({ seccompProfile: { type: 'Localhost', localhostProfile: 'x' } })),
    /seccompProfile/,
  ],
  'the NFS server, as root': [volume({ nfs: { server: '169.254.20.49', path: '/' } }), /only volumes/],
  'a volume of her own making': [
    object('v1', 'PersistentVolume', 'x', { spec: { ...claimSpec(), hostPath: { path: '/' } } }),
    rbac,
  ],
  "another person's volume": [claim('x', { volumeName: 'bob.home' }), /cannot choose its volume/],
  'a volume without a class': [claim('x', { storageClassName: '' }), /storageClassName/],
  'a claim that looks like a project': [claim('project-x'), /belong to the cluster/],
  'the home as root': [home(secure({ runAsUser: 0 })), ids],
  'the home as root, in an init container': [
    home({ initContainers: [{ name: 'x', image: 'x', ...secure({ runAsUser: 0 }) }] }),
    ids,
  ],
  'the home as another person': [home({}, secure({ runAsUser: bobId })), ids],
  "the home with another person's group": [home(secure({ supplementalGroups: [bobId] })), ids],
  'the home with the group root': [home(secure({ fsGroup: 0 })), ids],
  'the home with the groups of the image': [home(secure({ supplementalGroupsPolicy: 'Merge' })), ids],
  'the home with a capability': [home({}, secure({ capabilities: { add: ['SETUID'] } })), ids],
  'a part of the home': [
    home({}, { volumeMounts: [{ name: 'home', mountPath: '/x', subPath: 'x' }] }),
    /subPath/,
  ],
  'the home beside a volume of a root pod': [podWith('x', ['home', 'data']), /own-/],
  "another person's UID": [pod('x', secure({ runAsUser: bobId })), /a person's UID/],
  'her UID for the pause process beside root': [
    pod('x', secure({ runAsUser: adaId }), secure({ runAsUser: 0 })),
    ids,
  ],
  "a project's UID": [pod('x', secure({ runAsUser: visionId })), /a person's UID/],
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
  'her UID beside root': [
    pod('x', {
      ...secure({ runAsUser: adaId }),
      initContainers: [{ name: 'x', image: 'x', ...secure({ runAsUser: 0 }) }],
    }),
    ids,
  ],
  "her UID in a project's namespace": [
    trying(podWith('x', ['project-vision'], secure({ runAsUser: adaId })), '-n vision'),
    ids,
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

step('each forbidden thing is refused', async t => {
  for (const [name, [what, why]] of Object.entries(forbidden))
    await t.test(name, () => ada.refused(typeof what === 'string' ? what : trying(what), why));
});

const deployment = (name: string, spec: object) =>
  object('apps/v1', 'Deployment', name, {
    spec: {
      selector: { matchLabels: { app: name } },
      template: { metadata: { labels: { app: name } }, spec },
    },
  });

step('"top" shows the pods, why one is not running, and the services', async () => {
  await ada.run(
    creating(deployment('web', podSpec())) + creating(deployment('refused', podSpec({ nodeName: a.name }))),
  );
  await ada.run(
    `${creating(pod('huge', {}, { resources: { requests: { cpu: 999 } } }))}kubectl expose deployment web --port=80 --type=NodePort`,
  );
  const text = await bob.until(
    'clusterctl top',
    /ada\/web-\S+ +ada +Running +0 +node-.*ada\/web +ada +tailnet +node-.:3\d{4}/s,
  );
  assert.match(text, /ada\/huge +ada +Pending .*Insufficient cpu/);
  assert.match(text, /ada\/refused-\S+ +ada +Refused .* use nodeSelector instead of nodeName/);
});

step('the page shows them too', async t => {
  const browser = await openBrowser(a);
  t.after(() => browser.close());
  const page = await browser.newPage();
  await page.goto('http://127.0.0.1:7480/');
  await page.getByRole('link', { name: 'Pods' }).click();
  assert.match(
    (await page.locator('[data-id="ada/huge"]').textContent()) ?? '',
    /adaPending.*Insufficient cpu/s,
  );
  const link = await page.locator('[data-id="ada/web"] a').getAttribute('href');
  assert.match(link ?? '', /^http:\/\/node-.:3\d{4}$/);
  await assertUsable(page);
});

step('Helm installs and upgrades a chart', async () => {
  copyFileSync(await helmProgram(), lab.host('node-b').outside('/usr/local/bin/helm'));
  await ada.run(
    'helm create chart; helm install site ./chart --wait; helm upgrade site ./chart --set replicaCount=2 --wait',
  );
  assert.match(
    await ada.run('helm history site; kubectl get deployment site-chart'),
    /^2\s.*deployed.*site-chart +2\/2/ms,
  );
});

step("the laptop's kubeconfig has a context for each server, and can be revoked", async () => {
  laptop.writeFile('/root/.ssh/config', 'StrictHostKeyChecking accept-new\nBatchMode yes\n');
  laptop.writeFile('/usr/local/bin/kubectl', compiledK3sLauncher([laptop]), { mode: 0o755 });
  const output = await guide.follow('Use kubectl on your laptop', shellOn(laptop, '/root'), {
    values: { atlas: a.ip },
  });
  assert.match(output, /grants the access of ada for 30d.*^web-\S+ +1\/1/ms);
  const each =
    'export KUBECONFIG=/root/kubeconfig; for c in $(kubectl config get-contexts -o name); do kubectl --context $c get pod huge -o name; done';
  assert.equal(await asRoot(laptop, each), 'pod/huge\n'.repeat(3));
  await guide.follow("End somebody's access", shellOn(a, '/root'));
  await untilOutput(laptop, each, /Unauthorized|must be logged in/);
  await ada.until('kubectl get pod huge -o name', /^pod/);
});

step('deleted objects come back from the backup, and Helm goes on with its release', async () => {
  await ada.run(
    'kubectl create job once --image=x; kubectl create cronjob daily --image=x --schedule=@daily',
  );
  await ada.run(creating(object('v1', 'ConfigMap', 'odd', { data: { text: 'a\u2028b' } })));
  await ada.run(creating(object('rbac.authorization.k8s.io/v1', 'Role', '..\\pods?watch=1', {})));
  const listing =
    'kubectl get deployments,services,jobs,cronjobs,secrets,roles -o custom-columns=:kind,:metadata.name,:spec.ports[0].nodePort';
  const before = await ada.run(listing);
  await new Login(a, 'root').refused(
    'clusterctl backup restore --kubernetes --yes',
    /has no Kubernetes objects/,
  );
  await asRoot(a, 'clusterctl backup now');
  await ada.run(
    'kubectl delete deployments,services,jobs,cronjobs,secrets,roles --all; kubectl delete pod huge',
  );
  await guide.follow('clusterctl backup restore --kubernetes', shellOn(a, '/root'));
  assert.equal(await ada.run(listing), before);
  await ada.run('kubectl get pod huge; helm upgrade site ./chart --set replicaCount=1 --wait');
  guide.assertFinished();
});

/** Makes a token with all her rights in a namespace, and resolves with a command that uses it. */
async function spareKey(login: Login, namespace: string): Promise<string> {
  const kubectl = `kubectl -n ${namespace}`;
  await login.run(`${kubectl} create serviceaccount spare; ${kubectl} create rolebinding spare --clusterrole=admin --serviceaccount=${namespace}:spare
${kubectl} patch serviceaccount spare -p '{"metadata":{"finalizers":["example.org/stay"]}}'`);
  const token = (await login.run(`${kubectl} create token spare --duration=8000h`)).trim();
  const command = `KUBECONFIG=/dev/null ${kubectl} --server=https://${a.ip}:6443 --insecure-skip-tls-verify --token=${token} get secrets`;
  await asRoot(laptop, command);
  return command;
}

step('leaving a project ends her access to it, also with her tokens and through her pods', async () => {
  const spare = await spareKey(ada, 'vision');
  await ada.run(creating(podWith('reader', ['project-vision'])) + creating(claim('results'), '-n vision'));
  await asRoot(a, 'clusterctl project set vision --remove-member ada');
  await ada.refused('kubectl -n vision get pods', /is forbidden/);
  await untilOutput(laptop, spare, /Unauthorized|must be logged in/);
  await ada.until('kubectl get pod/reader pvc/project-vision', /reader" not found.*vision" not found/s);
  assert.equal(
    await bob.run('kubectl -n vision get sa/spare pvc/results -o name'),
    'serviceaccount/spare\npersistentvolumeclaim/results\n',
  );
  await bob.run(creating(pod('next'), '-n vision'));
  await asRoot(a, 'clusterctl project set vision --member ada');
  await ada.until('kubectl get pvc project-vision', /Bound/);
});

step('"user remove" ends her access and her pods, and keeps her volumes', async () => {
  const spare = await spareKey(bob, 'bob');
  await bob.run(creating(deployment('web', podSpec())) + creating(claim('data')));
  await asRoot(a, 'cp /cluster/home/bob/.kube/config bobs; clusterctl user remove bob --yes');
  await untilOutput(a, 'kubectl --kubeconfig=/root/bobs -n bob get pods', /Unauthorized|must be logged in/);
  await untilOutput(laptop, spare, /Unauthorized|must be logged in/);
  await untilOutput(a, 'kubectl -n bob get pods,pvc -o name', /^persistentvolumeclaim\/data\n$/);
});

step(
  'kubectl works in a login whose own server has stopped, and after the coordinator has lost power',
  async () => {
    const keeper = /^coordinator +(node-.)/m.exec(await asRoot(a, 'clusterctl service show k3s'))?.[1] ?? '';
    const other = lab.hosts.find(({ name }) => name !== keeper) as Host;
    const [login, dropIns] = [new Login(other, 'ada'), '/run/systemd/system/k3s.service.d'];
    await asRoot(
      other,
      `mkdir -p ${dropIns}; printf '[Service]\\nExecStartPre=/bin/false' >${dropIns}/broken.conf; systemctl daemon-reload; systemctl stop k3s`,
    );
    await login.until('kubectl get pod huge -o name', /^pod/);
    await asRoot(other, `rm -r ${dropIns}`);
    await waitForHealthy(other);
    await lab.powerOff(keeper);
    await login.until('kubectl get pod huge -o name', /^pod/);
  },
);
