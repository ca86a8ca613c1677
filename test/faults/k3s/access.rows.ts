// Who gets a namespace and a kubeconfig, who sees the pods, and how access ends.
import assert from 'node:assert/strict';
import { assertUsable, openBrowser } from '../../harness/cluster/browser.ts';
import { followDocs } from '../../harness/guide.ts';
import { claim, creating, Login, pod, podSpec, podWith, unauthorized } from '../../harness/k3s/people.ts';
import { deployment } from '../../harness/k3s/policy-cases.ts';
import type { Host } from '../../harness/lab/host.ts';
import { scripted } from '../../harness/rows/faults.ts';
import { askJson } from '../../harness/rows/problems.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';
import type { Kubernetes } from './k3s-cluster.ts';

/** Makes a token with all her rights in a namespace, and resolves with a command that uses it. */
async function spareKey(login: Login, namespace: string, server: Host): Promise<string> {
  const kubectl = `kubectl -n ${namespace}`;
  await login.run(`${kubectl} create serviceaccount spare
${kubectl} create rolebinding spare --clusterrole=admin --serviceaccount=${namespace}:spare
${kubectl} patch serviceaccount spare -p '{"metadata":{"finalizers":["example.org/stay"]}}'`);
  const token = (await login.run(`${kubectl} create token spare --duration=8000h`)).trim();
  const command = `KUBECONFIG=/dev/null ${kubectl} --server=https://${server.ip}:6443 --insecure-skip-tls-verify --token=${token} get secrets`;
  await login.run(command);
  return command;
}

export function namespaceRows(row: Row<Kubernetes>): void {
  row('kubectl works in every login, and keeps her other clusters', async ({ a, members, ada, bob }) => {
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
    const { parts } = await askJson(a, 'service show namespaces');
    assert.match(parts.map(({ detail }: { detail: string }) => detail).join(), /odd\/.kube\/config/);
  });

  row('root gets a kubeconfig that also works on an agent', async ({ c }) => {
    const root = new Login(c, 'root');
    await root.run('clusterctl k3s kubeconfig --merge --ttl 12h');
    assert.equal(
      await root.run('stat -c %a .kube/config; kubectl --kubeconfig=.kube/config auth can-i "*" "*"'),
      '600\nyes\n',
    );
  });

  row('a new user has her namespace when "user add" returns, but never one of the system', async on => {
    const { a, root } = on;
    await root.run('clusterctl user add cem.k; clusterctl user add default');
    const inLogin = (line: string) => a.run(['runuser', '-l', 'default', '-c', line]);
    assert.match(await followDocs('kubectl get namespaces', inLogin), /^cem-k-\d+ .*^vision /ms);
    assert.match(await followDocs('kubectl get nodes', inLogin), /^node-c +Ready/m);
    assert.match(await followDocs('kubectl describe quota', inLogin), /^requests.memory +0 +\d/m);
    assert.match(await new Login(a, 'cem.k').run('kubectl get pods'), /in cem-k-\d+ namespace/);
    assert.match(await new Login(a, 'default').run('kubectl get pods'), /in default-\d+ namespace/);
  });

  row('a change of the users fails if Kubernetes cannot follow it, but later changes do not', async on => {
    const { a, root, inject, shows } = on;
    const cure = await inject(
      scripted(a, {
        cause: 'kubectl create namespace eve',
        proof: 'kubectl get namespace eve',
        cure: 'kubectl label namespace eve clusteros.io/owner=$(id -u eve)',
      }),
    );
    await root.refused('clusterctl user add eve --timeout 20s', /namespace eve/);
    await shows(a, 'namespace-incomplete', { args: { namespace: 'eve' } });
    await root.run('clusterctl user add gil');
    await cure();
    await new Login(a, 'eve').until('kubectl get pods', /No resources found in eve namespace/);
  });
}

export function workloadRows(row: Row<Kubernetes>): void {
  row('"top" and the page show the pods, why one is not running, and the services', async on => {
    const { a, ada, bob, undo } = on;
    const unclaimed = podSpec({ volumes: [{ name: 'x', persistentVolumeClaim: { claimName: 'missing' } }] });
    await ada.run(creating(deployment('web', podSpec())) + creating(deployment('refused', unclaimed)));
    await ada.run(creating(pod('huge', {}, { resources: { requests: { cpu: 1.2 } } })));
    await ada.run('kubectl expose deployment web --port=80 --type=NodePort');
    const pods = `clusterctl top -o json | jq -r '.pods[] | "\\(.name) \\(.owner) \\(.state) \\(.node) \\(.why)"'`;
    await bob.until(pods, /^web-\S+ ada Running node-/m);
    await bob.until(pods, /^huge ada Pending .*Insufficient cpu/m);
    await bob.until(pods, /^refused-\S+ ada Refused .*volume claims/m);
    const [{ name, owner, isOnTailnet, addresses }] = (await askJson(a, 'top')).podServices;
    assert.deepEqual([name, owner, isOnTailnet], ['web', 'ada', true]);
    assert.match(addresses.join(), /^node-.:3\d{4}$/);

    const browser = await openBrowser(a);
    undo(() => browser.close());
    const page = await browser.newPage();
    await page.goto('http://127.0.0.1:7480/');
    await page.getByRole('link', { name: 'Pods' }).click();
    const huge = await page.locator('[data-id="ada/huge"]').textContent();
    assert.match(huge ?? '', /adaPending.*Insufficient cpu/s);
    assert.equal(await page.locator('[data-id="ada/web"] a').getAttribute('href'), `http://${addresses[0]}`);
    await assertUsable(page);
  });
}

export function revocationRows(row: Row<Kubernetes>): void {
  row('leaving a project ends her access to it, also with her tokens and through her pods', async on => {
    const { a, root, ada, bob } = on;
    const spare = await spareKey(ada, 'vision', a);
    await ada.run(creating(podWith('reader', ['project-vision'])) + creating(claim('results'), '-n vision'));
    await root.run('clusterctl project set vision --remove-user ada');
    await ada.refused('kubectl -n vision get pods', /is forbidden/);
    await ada.until(spare, unauthorized);
    await ada.until('kubectl get pod/reader pvc/project-vision', /reader" not found.*vision" not found/s);
    assert.equal(
      await bob.run('kubectl -n vision get sa/spare pvc/results -o name'),
      'serviceaccount/spare\npersistentvolumeclaim/results\n',
    );
    await bob.run(creating(pod('next'), '-n vision'));
    await root.run('clusterctl project set vision --user ada');
    await ada.until('kubectl get pvc project-vision', /Bound/);
  });

  row('"user remove" ends her access and her pods, and keeps her volumes', async ({ a, root }) => {
    await root.run('clusterctl user add hal');
    const hal = new Login(a, 'hal');
    const spare = await spareKey(hal, 'hal', a);
    await hal.run(creating(deployment('web', podSpec())) + creating(claim('data')));
    await hal.until('kubectl get pods', /Running/);
    await root.run('cp /cluster/home/hal/.kube/config hals; clusterctl user remove hal --yes');
    await root.until('kubectl --kubeconfig=hals -n hal get pods', unauthorized);
    await root.until(spare, unauthorized);
    await root.until('kubectl -n hal get pods,pvc -o name', /^persistentvolumeclaim\/data\n$/);
  });
}
