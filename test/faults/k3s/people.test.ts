// What a user may and may not do in Kubernetes, against the real API server. The containers are simulated; services.test.ts has real ones.
import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { after } from 'node:test';
import { assertUsable, missingForBrowser, openBrowser } from '../../harness/cluster/browser.ts';
import { sharedPath } from '../../harness/cluster/cluster.ts';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { bareLab, startCluster } from '../../harness/cluster/start.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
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
import {
  admitted,
  assertOrdinaryPods,
  assertOwnIds,
  assertRefusals,
  deployment,
  home,
  quota,
  secure,
  trying,
} from '../../harness/k3s/policy-cases.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { missingForFleet, Site } from '../../harness/release/site.ts';

const step = journey(missingForFleet() ?? missingForBrowser() ?? missingK3sPackage());
let lab: Lab;
let site: Site;
let a: Host;
let laptop: Host;
let ada: Login;
let bob: Login;
after(() => site?.stop());

step('after "k3s enable", kubectl works in every login, and keeps her other clusters', async () => {
  lab = await startCluster({ ...bareLab, hosts: 4 });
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
clusterctl project add vision --user ada bob; clusterctl user add odd`,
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
  assert.match(await followDocs('kubectl get namespaces', inLogin), /^cem-k-\d+ .*^vision /ms);
  assert.match(await followDocs('kubectl get nodes', inLogin), /^node-c +Ready/m);
  assert.match(await followDocs('kubectl describe quota', inLogin), /^requests.memory +0 +\d/m);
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

step('an ordinary pod gets a user namespace, whichever UID it asks for, and limits', () =>
  assertOrdinaryPods(ada),
);

step(
  'a pod keeps its user namespace with local volumes, even if a StatefulSet has only just claimed them',
  async () => {
    const statefulSet = (name: string, storageClassName: string) => {
      const { spec } = deployment(name, podSpec()) as { spec?: object };
      const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec: claimSpec({ storageClassName }) }];
      return object('apps/v1', 'StatefulSet', name, {
        spec: { ...spec, replicas: 3, podManagementPolicy: 'Parallel', volumeClaimTemplates },
      });
    };
    assert.doesNotMatch(await ada.run(creating(statefulSet('local', 'local-path'))), /Warning/);
    assert.match(await ada.run(creating(statefulSet('shared', 'shared'))), /^Warning: .* runs with your IDs/);
    const kinds = await ada.until(
      "kubectl get pods -o jsonpath='{.items[*].spec.hostUsers}'",
      /^(\w+ ){5}\w+$/m,
    );
    assert.equal(kinds, 'false false false true true true\n');
    await ada.until(
      'kubectl get pvc data-local-0 -o yaml',
      /mounted-with: user-namespace.*volumeType: hostPath/s,
    );
    await ada.refused(trying(podWith('both', ['data-local-0', 'data-shared-0'])), /use another claim/);
    assert.match(
      await ada.run('kubectl get storageclass local-path -o yaml'),
      /pathPattern: .*PVC.Namespace/,
    );
    await ada.run('kubectl delete statefulsets --all; kubectl delete pvc -l app --wait=false');
  },
);

step('a local volume never has both kinds of pod, in whichever order they come', async () => {
  const local = (name: string) => creating(claim(name, { storageClassName: 'local-path' }));
  await ada.run(local('first') + creating(podWith('own', ['first', 'home'])));
  await ada.until('kubectl get pvc first -o yaml', /mounted-with: own-ids/);
  assert.equal((await admitted(ada, podWith('next', ['first']))).hostUsers, true);
  await ada.refused(
    'kubectl annotate --overwrite pvc first clusteros.io/mounted-with=user-namespace',
    /the cluster sets/,
  );
  await ada.run(
    creating(podWith('early', ['second'], { schedulingGates: [{ name: 'example.org/wait' }] })) +
      local('second'),
  );
  await ada.until(trying(podWith('late', ['second']), "-o jsonpath='{.spec.hostUsers}'"), /^false$/m);
  await ada.run(creating(podWith('late', ['second'])));
  await ada.until('kubectl describe pod late', /give each its own/);
  await ada.run('kubectl delete pod own early late; kubectl delete pvc first second');
});

step("a pod with a shared volume gets its owner's IDs, whatever it asks for", t => assertOwnIds(t, ada));

step('a user with sudo may run pods as root with any volume, until she loses it', async () => {
  const fay = new Login(a, 'fay');
  const machine = { volumes: [{ name: 'all', hostPath: { path: '/' } }] };
  const asRootWithAll = pod('root', machine);
  await asRoot(a, 'clusterctl user set fay --sudo');
  assert.deepEqual((await admitted(fay, home(secure({ runAsUser: 0 })))).securityContext, { runAsUser: 0 });
  assert.ok((await admitted(fay, home({}))).securityContext.runAsUser > 0);
  await fay.run(creating(asRootWithAll) + creating(pod('mapped', { ...machine, hostUsers: false })));
  await asRoot(a, 'clusterctl user set fay --no-sudo');
  await fay.until('kubectl get pods', /No resources found/);
  await fay.refused(trying(asRootWithAll), /PodSecurity/);
});

step('each forbidden thing is refused', t => assertRefusals(t, ada));

step('a namespace gets half of the share for pods, and a large request needs no limit', async () => {
  await bob.run('kubectl create deployment many --image=x --replicas=70');
  await bob.until('kubectl get deployment many -o yaml', /exceeded quota.*requests.memory/s);
  await bob.until('kubectl get pods -o name | wc -l', /^48\n$/);
  await bob.run('kubectl delete deployment many');
  const large = pod('large', {}, { resources: { requests: { memory: '3Gi' } } });
  await ada.refused(trying(large), quota);
  await asRoot(a, 'kubectl -n ada patch quota clusteros -p \'{"spec":{"hard":{"requests.memory":"4Gi"}}}\'');
  await ada.until(trying(large, "-o jsonpath='{..limits.memory}'"), /^3Gi$/m);
});

step('a user who writes too much is slowed down and then stopped, and the others are not', async () => {
  const eve = new Login(a, 'eve');
  await eve.run(
    'head -c 750000 /dev/urandom | base64 -w0 >big; kubectl create configmap big --from-file=big',
  );
  await eve.until(
    'for n in 1 2 3 4; do kubectl label -v=6 --overwrite configmap big n=$RANDOM; done',
    /429 Too Many/,
  );
  // Each of these requests keeps a seat, because its body never ends.
  await a.spawn([
    'runuser',
    '-l',
    'eve',
    '-c',
    'for _ in {1..12}; do sleep 50 | kubectl create --raw /api/v1/namespaces/eve/configmaps -f - & done; wait',
  ]);
  await new Login(a, 'root').until(
    'kubectl get --raw /debug/api_priority_and_fairness/dump_priority_levels',
    /^clusteros-eve, +[1-9]/m,
  );
  assert.doesNotMatch(
    await asRoot(a, 'kubectl get --raw /debug/api_priority_and_fairness/dump_priority_levels'),
    /^clusteros-ada, +[1-9]/m,
  );
  await new Login(a, 'ada').run('kubectl get pods; kubectl get --raw /version');
  await asRoot(a, 'pkill -u eve -x sleep');
  await ada.run('kubectl create configmap small; kubectl delete configmap small');
  await asRoot(
    a,
    'for n in {1..70}; do kubectl -n eve create configmap more$n --from-file=/cluster/home/eve/big; done',
  );
  await eve.until(
    'kubectl create secret generic $RANDOM --from-file=big',
    /ConfigMaps and Secrets of eve hold 64 MiB/,
  );
  await eve.run('kubectl delete configmaps,secrets --all');
  assert.equal(await asRoot(a, 'systemctl show -P MemoryMax k3s'), `${4 * 2 ** 30}\n`);
});

step('"top" shows the pods, why one is not running, and the services', async () => {
  const unclaimed = podSpec({ volumes: [{ name: 'x', persistentVolumeClaim: { claimName: 'missing' } }] });
  await ada.run(creating(deployment('web', podSpec())) + creating(deployment('refused', unclaimed)));
  await ada.run(
    `${creating(pod('huge', {}, { resources: { requests: { cpu: 1.2 } } }))}kubectl expose deployment web --port=80 --type=NodePort`,
  );
  const text = await bob.until(
    'clusterctl top',
    /ada\/web-\S+ +ada +Running +0 +node-.*ada\/web +ada +tailnet +node-.:3\d{4}/s,
  );
  assert.match(text, /ada\/huge +ada +Pending .*Insufficient cpu/);
  assert.match(text, /ada\/refused-\S+ +ada +Refused .* one of its volume claims does not exist/);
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
  const output = await followDocs('Use kubectl on your laptop', shellOn(laptop, '/root'), {
    values: { atlas: a.ip },
  });
  assert.match(output, /grants the access of ada for 30d.*^web-\S+ +1\/1/ms);
  const each =
    'export KUBECONFIG=/root/kubeconfig; for c in $(kubectl config get-contexts -o name); do kubectl --context $c get pod huge -o name; done';
  assert.equal(await asRoot(laptop, each), 'pod/huge\n'.repeat(3));
  await followDocs("End somebody's access", shellOn(a, '/root'));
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
  await followDocs('clusterctl backup restore --kubernetes', shellOn(a, '/root'));
  assert.equal(await ada.run(listing), before);
  await ada.run('kubectl get pod huge; helm upgrade site ./chart --set replicaCount=1 --wait');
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
  await asRoot(a, 'clusterctl project set vision --remove-user ada');
  await ada.refused('kubectl -n vision get pods', /is forbidden/);
  await untilOutput(laptop, spare, /Unauthorized|must be logged in/);
  await ada.until('kubectl get pod/reader pvc/project-vision', /reader" not found.*vision" not found/s);
  assert.equal(
    await bob.run('kubectl -n vision get sa/spare pvc/results -o name'),
    'serviceaccount/spare\npersistentvolumeclaim/results\n',
  );
  await bob.run(creating(pod('next'), '-n vision'));
  await asRoot(a, 'clusterctl project set vision --user ada');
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
