// A user's services, in real containers on three machines with their own kernels: through a power cut, and through the loss of all machines.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after } from 'node:test';
import { attempt, secondsSince } from '../../harness/cluster/observe.ts';
import { initLine, startCluster, storageMachines } from '../../harness/cluster/start.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot, joinCluster, journey, waitForHealthy } from '../../harness/journey.ts';
import { missingRealK3s, publishRealK3s, withoutElections } from '../../harness/k3s/package.ts';
import { claimSpec, creating, Login, object, pod, podWith } from '../../harness/k3s/people.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { missingForFleet, Site } from '../../harness/release/site.ts';
import { waitFor } from '../../harness/wait-for.ts';

const step = journey(missingForKernel() ?? missingForFleet() ?? missingRealK3s(), 2_400_000);
let lab: Lab;
let site: Site;
let members: readonly [Host, ...Host[]];
let backup: { readonly password: string; readonly repository: Buffer };
let laptop: Host;
let ada: Login;
after(() => site?.stop());

/** The last machine is on the tailnet, but is no member. */
async function startMachines(count: 1 | 3): Promise<void> {
  lab = await startCluster({
    ...storageMachines,
    hosts: count + 1,
    diskGib: 24,
    ownKernels: { hosts: count, memoryMib: 4096 },
  });
  [members, laptop] = [lab.hosts.slice(0, count) as [Host, ...Host[]], lab.hosts[count] as Host];
  site = new Site(laptop.ip);
  const prepare = await publishRealK3s(site, [
    'busybox:stable',
    'nginxinc/nginx-unprivileged:stable',
    'postgres:17',
  ]);
  await site.serve(laptop);
  await Promise.all(members.map(prepare));
  members.forEach(withoutElections);
  ada = new Login(members[0], 'ada');
}

const untilServed = (member: Host) =>
  waitFor(
    async () =>
      (await laptop.run(['curl', '-s', '--max-time', '3', `${member.ip}:30080`])).stdout === 'hello\n',
    {
      what: 'the web service',
      timeoutMs: 900_000,
    },
  );

const sql = (query: string) => `kubectl exec db-0 -- psql -U postgres -tAc "${query}"`;
const ready = (name: string) => `kubectl wait --for=condition=Ready --timeout=9m pod/${name}`;

step('a user follows the example, and opens her service from the tailnet', async () => {
  await startMachines(3);
  const root = new Login(members[0], 'root');
  const configure = (filter: string) =>
    root.run(`clusterctl config show -o json | jq '.k3s |= (${filter})' >cluster.json
clusterctl config apply -f cluster.json --yes || test $? = 6`);
  await root.run(
    `${initLine}; clusterctl user add ada; clusterctl user add bob; clusterctl project add vision --user ada bob`,
  );
  for (const host of members.slice(1)) await joinCluster(host, members[0]);
  // The lab has no images of CoreDNS and the metrics server. One server saves time on these kernels; people.test.ts has three.
  await configure(
    '.servers = 1 | .roles = { "node-a": "agent", "node-b": "agent" } | .disable += ["coredns", "metrics-server"]',
  );
  await root.run('clusterctl k3s enable');
  await root.until('clusterctl service show k3s | grep -Ec "^(server|agent) +node-. +ready"', /^3/);
  // The restored cluster will have only node-a.
  await configure('.roles = {}');
  await waitForHealthy(members[0]);
  const page = readFileSync(new URL('../../../docs/kubernetes.md', import.meta.url), 'utf8');
  await ada.run(`cat >web.yaml <<'END'\n${/```yaml\n(.*?)```/s.exec(page)?.[1]}END`);
  const inLogin = (line: string) =>
    members[0].run(['runuser', '-l', 'ada', '-c', line], { timeoutMs: 600_000 });
  const output = await followDocs(
    'Run a web service',
    line => (line.startsWith('curl') ? shellOn(laptop, '/root') : inLogin)(line),
    {
      values: { atlas: lab.host('node-b').ip },
    },
  );
  assert.match(output, /^hello$/m);
  assert.match(output, /^ada\/web +ada +tailnet +node-.:30080/m);
  assert.doesNotMatch(output, /level=|WARN/);
  assert.match(output, /^Warning: .* runs with your IDs/m);
  assert.equal(await ada.run('kubectl exec deployment/web -- id -u'), '20000\n');
  await ada.refused('ls /cluster/.kubernetes/ada', /Permission denied/);
});

step('PostgreSQL runs with her IDs, on a volume that counts towards her quota', async () => {
  const labels = { app: 'db' };
  const env = [{ name: 'PGDATA', value: '/data/pgdata' }];
  const containers = [
    { name: 'db', image: 'postgres:17', env, volumeMounts: [{ name: 'data', mountPath: '/data' }] },
  ];
  const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec: claimSpec() }];
  const spec = {
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers } },
    volumeClaimTemplates,
  };
  await ada.run(creating(object('apps/v1', 'StatefulSet', 'db', { spec })));
  await ada.until(sql('select 1'), /^1$/m);
  assert.equal(await ada.run('kubectl exec db-0 -- stat -c %u /data/pgdata'), '20000\n');
  await ada.run(sql("create table results as select 'kept' as value; checkpoint"));
  const { folders } = JSON.parse(await asRoot(members[0], 'clusterctl home usage -o json'));
  assert.ok(
    folders.find(({ name }: { name: string }) => name.endsWith('ada')).bytes > 10e6,
    JSON.stringify(folders),
  );
});

step('a pod acts on her home and her project with her IDs only', async () => {
  await new Login(lab.host('node-b'), 'bob').run(
    'cd /cluster/projects/vision; echo ours >open; echo his >closed; chmod 600 closed',
  );
  await ada.run(`${creating(podWith('files', ['home', 'project-vision']))}${ready('files')}`);
  const inPod = (script: string) => `kubectl exec files -- sh -c '${script}'`;
  assert.equal(
    await ada.run(inPod('id -G; cat /project-vision/open; echo mine >/home/note')),
    '20000 20002\nours\n',
  );
  assert.equal(await ada.run('stat -c %U:%G note'), 'ada:ada\n');
  await ada.refused(inPod('cat /project-vision/closed'), /Permission denied/);
});

step('root in a pod reaches no port of the cluster, and no pod of another person', async () => {
  const [host] = members;
  const onHost = { nodeSelector: { 'kubernetes.io/hostname': host.name } };
  const bob = new Login(host, 'bob');
  const everything = { podSelector: {}, policyTypes: ['Egress'], egress: [{}] };
  await bob.run(creating(object('networking.k8s.io/v1', 'NetworkPolicy', 'all', { spec: everything })));
  for (const login of [ada, bob]) await login.run(`${creating(pod('shell', onHost))}${ready('shell')}`);
  const open = (login: Login, address: string, ports: string) =>
    login.run(
      `kubectl exec shell -- sh -c 'for p in ${ports}; do nc -w 2 ${address} $p -e true 2>/dev/null && echo $p & done; wait' | sort -n | xargs`,
    );
  const ports = '22 649 650 651 745 2379 2380 6443 6817 6818 7443 10250';
  const gateways = (await ada.run("kubectl get nodes -o jsonpath='{..podCIDR}'"))
    .trim()
    .split(' ')
    .map(each => each.replace('/24', ''));
  for (const address of [...members.map(({ ip }) => ip), ...gateways])
    assert.match(await open(bob, address, ports), /^22( 6443)?\n$/, address);
  assert.equal(await open(bob, '10.43.0.1', '443'), '443\n', 'the Kubernetes API');
  assert.equal(await open(bob, laptop.ip, '8000'), '8000\n');
  // The image's nc cannot choose its own port.
  const network = `$(k3s crictl inspectp $(k3s crictl pods -q --namespace bob) | jq .info.pid)`;
  const fromPort = async (port: number) =>
    (await attempt(host, `nsenter -t ${network} -n curl -s -m 10 --local-port ${port} ${laptop.ip}:8000`))
      .exitCode;
  const timedOut = 28;
  assert.deepEqual(
    [await fromPort(7000), await fromPort(700)],
    [0, timedOut],
    'an NFS server trusts low ports',
  );
  const web = (await ada.run("kubectl get service web -o jsonpath='{.spec.clusterIP}'")).trim();
  assert.deepEqual([await open(ada, web, '80'), await open(bob, web, '80')], ['80\n', '\n']);
  await Promise.all([ada.run('kubectl delete pod shell files'), bob.run('kubectl delete pod shell')]);
});

step("the pod's machine loses power, and the service returns with its data", async t => {
  const nodeOf = (what: string) => ada.run(`kubectl get pods -l app=${what} -o jsonpath='{..nodeName}'`);
  // The worst case: the lost machine also serves the volumes.
  const [lost, survivor, server] = members as readonly [Host, Host, Host];
  assert.match(await asRoot(server, 'clusterctl service show home'), /^file-server +node-a/m);
  const change = (verb: string) => asRoot(server, `kubectl ${verb} ${server.name} ${survivor.name}`);
  await change('cordon');
  await ada.run('kubectl delete pods --all');
  await ada.until(sql('select value from results'), /^kept$/m);
  await untilServed(lost);
  await change('uncordon');
  assert.deepEqual([await nodeOf('web'), await nodeOf('db')], [`${lost.name}\n`, `${lost.name}\n`]);
  await asRoot(lost, 'clusterctl backup set /srv/backup --yes');
  assert.doesNotMatch((await attempt(server, 'clusterctl status')).text, /lacks/);
  const password = await asRoot(server, 'clusterctl backup password');
  await asRoot(lost, 'tar -czC /srv -f backup.tgz backup');
  backup = { password, repository: readFileSync(lost.outside('/root/backup.tgz')) };
  await lab.powerOff(lost.name);
  const startMs = performance.now();
  await untilServed(survivor);
  const webS = secondsSince(startMs);
  await new Login(survivor, 'ada').until(sql('select value from results'), /^kept$/m);
  t.diagnostic(
    `the deployment answered after ${webS} s, and the StatefulSet after ${secondsSince(startMs)} s`,
  );
});

step('all machines are lost, and the restore brings both services back', async t => {
  site.stop();
  await lab.stop();
  await startMachines(1);
  const [first] = members;
  first.writeFile('/root/backup.tgz', backup.repository);
  first.writeFile('/root/password', backup.password, { mode: 0o600 });
  await asRoot(first, `tar -xzC /srv -f backup.tgz; ${initLine}`);
  const startMs = performance.now();
  await asRoot(first, 'clusterctl backup restore --all --from /srv/backup --password-file password --yes');
  await untilServed(first);
  t.diagnostic(`the service answered ${secondsSince(startMs)} s after the restore had begun`);
  await ada.until(sql('select value from results'), /^kept$/m);
  await new Login(first, 'bob').until('kubectl get networkpolicies -o name', /\/all$/m);
});
