// A cluster whose pods are real containers with volumes in the replicated folders, on machines with their own kernels.
import { initLine, startCluster, storageMachines } from '../cluster/start.ts';
import { joinCluster, waitForHealthy } from '../journey.ts';
import type { Host } from '../lab/host.ts';
import { Site } from '../release/site.ts';
import { configure } from './inspect.ts';
import { publishRealK3s, withoutElections } from './package.ts';
import { Login } from './people.ts';

/** node-a is the server of Kubernetes and of the folders, node-b has only their other copy, and node-c is an agent. */
export async function startRealPods() {
  const lab = await startCluster({ ...storageMachines, hosts: 4, ownKernels: { hosts: 3, memoryMib: 3072 } });
  const [a, b, c, laptop] = lab.hosts as [Host, Host, Host, Host];
  const members = [a, b, c];
  const [root, ada] = [new Login(a, 'root'), new Login(a, 'ada')];
  const site = new Site(laptop.ip);
  process.once('exit', () => site.stop());
  const prepare = await publishRealK3s(site, ['busybox:stable', 'nginxinc/nginx-unprivileged:stable']);
  await site.serve(laptop);
  await Promise.all(members.map(prepare));
  withoutElections(a);
  await root.run(`${initLine}
clusterctl user add ada; clusterctl user add bob; clusterctl project add vision --user ada bob`);
  for (const host of [b, c]) await joinCluster(host, a);
  // The lab has no images of CoreDNS and the metrics server.
  await configure(
    a,
    '.servers = 1 | .roles = { "node-b": "none", "node-c": "agent" } | .disable += ["coredns", "metrics-server"]',
  );
  await root.run('clusterctl k3s enable');
  await ada.until('kubectl get pvc home', /Bound/);
  await root.until('kubectl -n kube-system get pods -l app=home-provisioner', /Running/);
  await waitForHealthy(a);
  return { lab, members, laptop, root, ada };
}
