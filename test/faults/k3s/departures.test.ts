// A Kubernetes server is renamed, and another one leaves the cluster, with the built package and the real k3s.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { attempt, untilOutput } from '../../harness/cluster/observe.ts';
import { bareLab, startCluster } from '../../harness/cluster/start.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import { missingK3sPackage, publishK3s } from '../../harness/k3s/package.ts';
import type { Host } from '../../harness/lab/host.ts';
import { missingForFleet, Site } from '../../harness/release/site.ts';

const step = journey(missingForFleet() ?? missingK3sPackage());
let site: Site;
let a: Host;
let b: Host;
let c: Host;
after(() => site?.stop());

const untilNodes = (server: Host, ...names: readonly string[]) =>
  untilOutput(
    server,
    "k3s kubectl get nodes --no-headers | awk '{ print $1, $2 }'",
    new RegExp(`^${names.map(name => `${name} Ready\n`).join('')}$`),
  );

step('a renamed server has its new name in Kubernetes, and the data stays', async () => {
  const lab = await startCluster(bareLab);
  [a, b, c] = [lab.host('node-a'), lab.host('node-b'), lab.host('node-c')];
  site = new Site(a.ip);
  publishK3s(site, lab.hosts);
  await site.serve(a);
  for (const host of lab.hosts) site.useAsMirror(host);
  await asRoot(a, 'clusterctl k3s enable');
  await waitForHealthy(a);
  await asRoot(a, 'k3s kubectl create configmap kept; clusterctl member rename node-b gpu-1 --yes');
  await waitForHealthy(a);
  await untilNodes(a, 'gpu-1', 'node-a', 'node-c');
  await asRoot(a, 'k3s kubectl get configmap kept');
});

step('a server that leaves runs nothing of Kubernetes any more', async () => {
  await asRoot(c, 'clusterctl leave --yes');
  await waitForHealthy(a);
  // Two members keep only one server, and their random IDs decide which.
  const server = (await attempt(a, 'k3s kubectl get --raw /readyz')).exitCode === 0 ? a : b;
  await untilNodes(server, 'gpu-1', 'node-a');
  const left =
    "pgrep -l 'k3s|containerd'; ls /etc/systemd/system | grep k3s; which k3s; findmnt | grep -E 'kubelet|k3s'";
  assert.equal((await attempt(c, left)).text, '');
  await asRoot(server, 'k3s kubectl get configmap kept');
});
