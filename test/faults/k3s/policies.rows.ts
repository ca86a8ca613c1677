// What the real API server makes of a user's pods and volumes.
import assert from 'node:assert/strict';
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
  secure,
  trying,
} from '../../harness/k3s/policy-cases.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';
import type { Kubernetes } from './k3s-cluster.ts';

function statefulSet(name: string, storageClassName: string) {
  const { spec } = deployment(name, podSpec()) as { spec?: object };
  const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec: claimSpec({ storageClassName }) }];
  return object('apps/v1', 'StatefulSet', name, {
    spec: { ...spec, replicas: 3, podManagementPolicy: 'Parallel', volumeClaimTemplates },
  });
}

export function policyRows(row: Row<Kubernetes>): void {
  row('an ordinary pod gets a user namespace, whichever UID it asks for, and limits', ({ ada }) =>
    assertOrdinaryPods(ada),
  );

  row("a pod with a shared volume gets its owner's IDs, whatever it asks for", ({ t, ada }) =>
    assertOwnIds(t, ada),
  );

  row('each forbidden thing is refused', ({ t, ada }) => assertRefusals(t, ada));

  row('a pod keeps its user namespace with local volumes that a StatefulSet has just claimed', async on => {
    const { ada } = on;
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
  });

  row('a local volume never has both kinds of pod, in whichever order they come', async ({ ada }) => {
    const local = (name: string) => creating(claim(name, { storageClassName: 'local-path' }));
    await ada.run(local('first') + creating(podWith('own', ['first', 'home'])));
    await ada.until('kubectl get pvc first -o yaml', /mounted-with: own-ids/);
    assert.equal((await admitted(ada, podWith('next', ['first']))).hostUsers, true);
    await ada.refused(
      'kubectl annotate --overwrite pvc first clusteros.io/mounted-with=user-namespace',
      /the cluster sets/,
    );
    const early = podWith('early', ['second'], { schedulingGates: [{ name: 'example.org/wait' }] });
    await ada.run(creating(early) + local('second'));
    await ada.until(trying(podWith('late', ['second']), "-o jsonpath='{.spec.hostUsers}'"), /^false$/m);
    await ada.run(creating(podWith('late', ['second'])));
    await ada.until('kubectl describe pod late', /give each its own/);
  });

  row('a user with sudo may run pods as root with any volume, until she loses it', async ({ a, root }) => {
    const fay = new Login(a, 'fay');
    const machine = { volumes: [{ name: 'all', hostPath: { path: '/' } }] };
    const asRootWithAll = pod('root', machine);
    await root.run('clusterctl user add fay; clusterctl user set fay --sudo');
    assert.deepEqual((await admitted(fay, home(secure({ runAsUser: 0 })))).securityContext, { runAsUser: 0 });
    assert.ok((await admitted(fay, home({}))).securityContext.runAsUser > 0);
    await fay.run(creating(asRootWithAll) + creating(pod('mapped', { ...machine, hostUsers: false })));
    await root.run('clusterctl user set fay --no-sudo');
    await fay.until('kubectl get pods', /No resources found/);
    await fay.refused(trying(asRootWithAll), /PodSecurity/);
  });
}
