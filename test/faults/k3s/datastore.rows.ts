// Snapshots, backups and upgrades of a Kubernetes with one server.
import assert from 'node:assert/strict';
import { copyFileSync, cpSync } from 'node:fs';
import { files, folders } from '../../../src/integrations/k3s/names.ts';
import { sharedPath } from '../../harness/cluster/cluster.ts';
import { exec } from '../../harness/exec.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { k3sVersion, olderK3sVersion } from '../../harness/k3s/build.ts';
import { helmProgram, missingHelm } from '../../harness/k3s/helm.ts';
import { configure, isReady, nodesOn, untilWhole } from '../../harness/k3s/inspect.ts';
import { publishK3s } from '../../harness/k3s/package.ts';
import { claim, claimSpec, creating, Login, object, pod, podSpec } from '../../harness/k3s/people.ts';
import { deployment } from '../../harness/k3s/policy-cases.ts';
import type { Host } from '../../harness/lab/host.ts';
import { missingForK3s } from '../../harness/lab/requirements.ts';
import { scripted } from '../../harness/rows/faults.ts';
import { askJson } from '../../harness/rows/problems.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';
import { waitFor } from '../../harness/wait-for.ts';
import { type Kubernetes, reinstall, withServers } from './k3s-cluster.ts';

/** Tries again, because the agent may restart k3s at the same time. The cure copies the snapshots back, as from another machine. */
const lostDatastore = (server: Host) =>
  scripted(server, {
    cause: `cp -aT ${folders.snapshots} /root/snapshots
for _ in {1..50}; do systemctl kill --signal=KILL k3s || true; rm -rf ${folders.data}/server && break; sleep 0.1; done`,
    proof: `test ! -e ${folders.members}`,
    cure: `mkdir -p ${folders.snapshots}; mv /root/snapshots/* ${folders.snapshots}; rmdir /root/snapshots`,
  });

const untilVersion = (server: Host, version: string) =>
  waitFor(
    async () =>
      (await nodesOn(server)).filter(node => isReady(node) && node.status.nodeInfo.kubeletVersion === version)
        .length === 3,
    { what: `all nodes to run ${version}`, timeoutMs: 180_000 },
  );

export function snapshotRows(row: Row<Kubernetes>): void {
  row('a snapshot brings back a lost datastore, even if it is older than the server token', async on => {
    const { a, root, inject, shows } = on;
    await withServers(a, 1);
    await root.run(`kubectl create configmap earlier; rm -f ${folders.snapshots}/before-upgrade-*`);
    const token = () => a.readFile(files.keptToken);
    const former = token();
    const hasNewToken = async () =>
      token() !== former && (await askJson(a, 'service rotate-key k3s --dry-run')).awaited.length === 0;
    const untilNewToken = () =>
      waitFor(hasNewToken, { what: 'the datastore to get the new token', timeoutMs: 180_000 });
    async function loseAll(): Promise<void> {
      await root.run(
        'kubectl create configmap later; clusterctl service rotate-key k3s --yes || test $? = 6',
      );
      await untilNewToken();
      const bringBack = await inject(lostDatastore(a));
      await shows(a, 'k3s-down', { member: a.name });
      await bringBack();
    }
    const output = await followDocs('Snapshots', shellOn(a, '/root'), {
      before: line => (line.includes('--snapshot') ? loseAll() : undefined),
    });
    assert.match(output, /snapshot list\n.*\nbefore-upgrade-\S+ +node-a /);
    await untilNewToken();
    await untilWhole(a);
    // At each start, k3s compares its files with the datastore.
    await followDocs('systemctl restart k3s', shellOn(a, '/root'));
    await root.until(
      'kubectl get configmaps earlier later --ignore-not-found -o name',
      /^configmap\/earlier\n$/,
    );
  });

  // Both versions are builds of the same sources, so the cluster can begin with the newer one.
  row('a snapshot takes k3s back a release, and an upgrade takes the server forward first', async on => {
    const { t, a, b, c, members, site, root } = on;
    const missing = missingForK3s(olderK3sVersion);
    if (missing) return t.skip(missing);
    await withServers(a, 1);
    await root.run(`kubectl create configmap older; clusterctl k3s snapshot save --name older
kubectl create configmap newer; rm -f ${folders.snapshots}/before-upgrade-*`);
    publishK3s(site, members, olderK3sVersion);
    const install = `apt-get -o DPkg::Lock::Timeout=60 install --yes --allow-downgrades clusteros-k3s=${olderK3sVersion.slice(1)}`;
    for (const host of members) await exec(host, `apt-get update; ${install}`);
    await root.run('clusterctl k3s recover --snapshot older --yes');
    for (const host of [b, c]) await followDocs('systemctl restart k3s-agent', shellOn(host, '/root'));
    await untilVersion(a, olderK3sVersion);

    await root.run('clusterctl wait --for healthy --timeout 3m; clusterctl upgrade --yes');
    await untilVersion(a, k3sVersion);
    const installed = (host: Host) =>
      exec(host, "grep ' upgrade clusteros-k3s' /var/log/dpkg.log | tail -n 1");
    for (const agent of [b, c]) assert.ok((await installed(a)) < (await installed(agent)), agent.name);
    const snapshots: { name: string }[] = await askJson(a, 'k3s snapshot list');
    assert.equal(snapshots.filter(({ name }) => name.startsWith('before-upgrade-')).length, 1);
    assert.equal(
      await root.run('kubectl get cm older newer --ignore-not-found -o name'),
      'configmap/older\n',
    );
  });
}

export function backupRows(row: Row<Kubernetes>): void {
  row('after "k3s forget", an old snapshot is refused, and the backup brings the objects back', async on => {
    const { a, root, ada, inject, shows } = on;
    await withServers(a, 1);
    await ada.run(`${creating(deployment('web', podSpec()))}${creating(pod('bare'))}
kubectl expose deployment web --port=80 --type=NodePort; kubectl create secret generic key
kubectl create job once --image=x; kubectl create cronjob daily --image=x --schedule=@daily`);
    await ada.run(creating(object('v1', 'ConfigMap', 'odd', { data: { text: 'a\u2028b' } })));
    await ada.run(creating(object('rbac.authorization.k8s.io/v1', 'Role', '..\\pods?watch=1', {})));
    const listing = `kubectl get pod bare -o name; kubectl get configmap odd -o jsonpath={.data}
kubectl get deployments,services,jobs,cronjobs,secrets,roles -o custom-columns=:kind,:metadata.name,:spec.ports[0].nodePort`;
    const before = await ada.run(listing);
    await root.run('clusterctl backup now; clusterctl k3s snapshot save --name forgotten');

    const bringBack = await inject(lostDatastore(a));
    await shows(a, 'k3s-down');
    await followDocs('clusterctl k3s forget', shellOn(a, '/root'));
    await untilWhole(a, 1);
    await ada.until('kubectl get deployments', /^No resources found/);
    await bringBack();
    await root.refused('clusterctl k3s recover --snapshot forgotten --yes', /another Kubernetes cluster/);
    const operations: { kind: string; reason: string }[] = await askJson(a, 'operations');
    assert.equal(operations.findLast(({ kind }) => kind === 'recover')?.reason, 'snapshot-of-other-cluster');
    await followDocs('clusterctl backup restore --kubernetes', shellOn(a, '/root'));
    assert.equal(await ada.run(listing), before);
  });

  row('Helm installs and upgrades a chart, also after its objects came back from the backup', async on => {
    const { t, b, root, ada } = on;
    const missing = missingHelm();
    if (missing) return t.skip(missing);
    copyFileSync(await helmProgram(), b.outside('/usr/local/bin/helm'));
    const upgrade = (count: number) => `helm upgrade site ./chart --set replicaCount=${count} --wait`;
    await ada.run(`helm create chart; helm install site ./chart --wait; ${upgrade(2)}`);
    assert.match(
      await ada.run('helm history site; kubectl get deployment site-chart'),
      /^2\s.*deployed.*site-chart +2\/2/ms,
    );
    await root.run('clusterctl backup now');
    await ada.run('kubectl delete deployments,services,secrets --all');
    await root.run('clusterctl backup restore --kubernetes --yes');
    await ada.run(`${upgrade(1)}; helm uninstall site`);
  });
}

export function lostClusterRows(row: Row<Kubernetes>): void {
  row('a new cluster gets Kubernetes from the backup, and a pod gets its volume again', async on => {
    const { lab, a, e: spare, root, ada, undo } = on;
    // The provisioner is simulated too, so this is what it would have made.
    const path = '/cluster/.kubernetes/ada/data/pvc-1';
    const { accessModes, resources } = claimSpec();
    const spec = {
      accessModes,
      capacity: resources.requests,
      storageClassName: 'shared',
      hostPath: { path },
    };
    await root.run(`mkdir -p ${path}; echo kept >${path}/results
${creating(object('v1', 'PersistentVolume', 'pvc-1', { spec }))}`);
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
    await ada.run(creating(claim('data')) + creating(deployment('db', podSpec({ volumes }))));
    const placed = 'kubectl get pods -l app=db -o jsonpath={..nodeName}';
    await ada.until(placed, /^node-/);
    // The new cluster has no node-a.
    await configure(a, '.roles = {}');
    undo(() => configure(a, '.roles = { "node-a": "server" }'));
    await root.run('clusterctl backup now');

    await reinstall(on, spare);
    undo(async () => {
      await lab.powerOff(spare.name);
      await spare.erase();
      await lab.powerOn(spare.name);
    });
    cpSync(a.outside('/srv/backup'), spare.outside('/srv/backup'), { recursive: true });
    spare.writeFile('/root/password', await exec(a, 'clusterctl backup password'), { mode: 0o600 });
    await new Login(spare, 'root').run(`umount ${sharedPath}
clusterctl init --no-tailscale --no-shared-homes --no-accounting --no-mpi
clusterctl home set ${sharedPath} --yes
clusterctl backup restore --all --from /srv/backup --password-file password --yes`);
    const restored = new Login(spare, 'ada');
    await restored.until(placed, /^node-e$/m);
    assert.equal(await restored.run('kubectl get pvc data -o jsonpath={.spec.volumeName}'), 'pvc-1\n');
    assert.equal(await exec(spare, `cat ${path}/results`), 'kept\n');
  });
}
