// A cluster with the built package and the real k3s, whose containers are simulated (harness/k3s/README.md).
import { sharedPath } from '../../harness/cluster/cluster.ts';
import { installDeb } from '../../harness/cluster/installed-package.ts';
import { bareLab, startCluster } from '../../harness/cluster/start.ts';
import { allowSsh, untilBooted } from '../../harness/cluster/systemd-cluster.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot } from '../../harness/journey.ts';
import { configure, membersWith, untilWhole } from '../../harness/k3s/inspect.ts';
import { compiledK3sLauncher, publishK3s } from '../../harness/k3s/package.ts';
import { Login } from '../../harness/k3s/people.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { Site } from '../../harness/release/site.ts';
import { cancelJobsAndSettle } from '../../harness/rows/shared-cluster.ts';

/** node-a is always a server, and has the backups. ada and bob are in the project vision. */
export interface Kubernetes {
  readonly lab: Lab;
  readonly members: readonly Host[];
  /** No member. It serves the packages, has kubectl, and logs in with ada's key. */
  readonly laptop: Host;
  readonly site: Site;
  /** On node-a. */
  readonly root: Login;
  /** On node-b. */
  readonly ada: Login;
  /** On node-c. */
  readonly bob: Login;
}

/** Starts one server and two agents, which take less time and CPU than three servers. node-e is a spare machine. */
export async function startKubernetes(): Promise<Kubernetes> {
  const lab = await startCluster({ ...bareLab, hosts: 5 });
  const [a, b, c, laptop] = lab.hosts as [Host, Host, Host, Host];
  const members = [a, b, c];
  const [root, ada, bob] = [new Login(a, 'root'), new Login(b, 'ada'), new Login(c, 'bob')];
  const site = new Site(laptop.ip);
  process.once('exit', () => site.stop());
  publishK3s(site, members);
  await site.serve(laptop);
  for (const host of members) site.useAsMirror(host);
  const launcher = compiledK3sLauncher([laptop]);
  laptop.writeFile('/usr/local/bin/kubectl', launcher, { mode: 0o755 });
  await allowSsh(laptop, a);
  a.writeFile('/root/key.pub', laptop.readFile('/root/.ssh/id_ed25519.pub'));
  await root.run(`clusterctl home set ${sharedPath} --yes
clusterctl user add ada --ssh-key key.pub; clusterctl user add bob; clusterctl project add vision --user ada bob
clusterctl user add odd`);
  await bob.run('mkdir .kube; echo "contexts: [{ name: minikube }]" >.kube/config');
  await new Login(a, 'odd').run('mkdir .kube; mkfifo .kube/config');
  await root.run('clusterctl backup set /srv/backup --yes');
  await configure(a, '.servers = 1 | .roles = { "node-a": "server" }');

  // The first machine begins with a downloaded program, and all then get the package.
  laptop.writeFile('/root/k3s', launcher);
  await followDocs('Add Kubernetes', shellOn(laptop, '/root'), { values: { atlas: a.ip } });
  await root.until('test -s /var/lib/rancher/k3s/server/token && echo founded', /founded/);
  await root.run('clusterctl k3s enable; rm /usr/local/bin/k3s');
  await untilWhole(a, 1);
  // Half of what the three nodes have.
  await ada.until("kubectl get quota clusteros -o jsonpath='{.status.hard}'", /"requests.memory":"153\dMi"/);
  await cancelJobsAndSettle({ members });
  // Only now is the newest backup older than Kubernetes.
  await root.refused('clusterctl backup restore --kubernetes --yes', /no Kubernetes objects/);
  return { lab, members, laptop, site, root, ada, bob };
}

/** Deletes what people have deployed, and waits until ClusterOS, Kubernetes and etcd agree. */
export async function settleKubernetes({ lab, members, root }: Kubernetes): Promise<void> {
  await cancelJobsAndSettle({ members });
  await untilWhole(lab.host('node-a'));
  await root.run(`kubectl delete deployments,statefulsets,cronjobs,jobs,pods,services,pvc --all-namespaces --timeout=2m \\
  --field-selector=metadata.namespace!=kube-system,metadata.name!=kubernetes --selector=app.kubernetes.io/managed-by!=clusteros`);
}

/** A row that needs a number of servers asks for it. Keep such rows together, because a change takes more than a minute. */
export async function withServers(a: Host, count: 1 | 3): Promise<void> {
  if ((await membersWith('server', a)).length === count) return;
  await configure(a, `.servers = ${count}`);
  await untilWhole(a, count);
  await asRoot(a, 'clusterctl wait --for healthy --for operations --timeout 3m');
}

/** Gives a host a fresh system with the package, from which it can get k3s. It is no member afterwards. */
export async function reinstall({ lab, site }: Pick<Kubernetes, 'lab' | 'site'>, host: Host): Promise<void> {
  await lab.powerOff(host.name);
  await host.erase();
  await lab.powerOn(host.name);
  await untilBooted(host);
  await installDeb(host);
  compiledK3sLauncher([host]);
  site.useAsMirror(host);
}
