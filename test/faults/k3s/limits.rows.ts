// How much a namespace may take of Kubernetes, and how much the pods may take of a machine.
import assert from 'node:assert/strict';
import { availableParallelism } from 'node:os';
import { exec } from '../../harness/exec.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { creating, Login, pod, podSpec } from '../../harness/k3s/people.ts';
import { admitted, deployment, quota, trying } from '../../harness/k3s/policy-cases.ts';
import type { Host } from '../../harness/lab/host.ts';
import { hurry, scripted } from '../../harness/rows/faults.ts';
import { askJson } from '../../harness/rows/problems.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';
import { waitFor } from '../../harness/wait-for.ts';
import { type Kubernetes, withServers } from './k3s-cluster.ts';

const asking = (memory: string) => ({ resources: { requests: { memory } } });

/** Reads what both schedulers offer on a machine. SLURM is read before and after, so that both values belong to one moment. */
async function offersOn(server: Host, { name }: Host) {
  const slurm = async () =>
    /CPUEfctv=(\d+).*RealMemory=(\d+)/.exec(await exec(server, `scontrol -o show node ${name}`))?.slice(1);
  const before = await slurm();
  const { cpu, memory } = JSON.parse(await exec(server, `kubectl get node ${name} -o json`)).status
    .allocatable;
  if (!before || `${before}` !== `${await slurm()}`) return undefined;
  const [jobCores = 0, jobMib = 0] = before.map(Number);
  const podMib = Math.floor(Number.parseInt(memory, 10) * 1024 ** ('KMG'.indexOf(memory.at(-2)) - 1));
  return { podMib, mib: jobMib + podMib, cores: jobCores + Number(cpu) };
}

/** Keeps the old size of a node in the API, as on a busy machine, where kubelet admits its pods before it has posted the new size. */
const frozenSize = `apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: { name: frozen-size }
spec:
  matchConstraints:
    resourceRules: [{ apiGroups: [''], apiVersions: [v1], operations: [UPDATE], resources: [nodes/status] }]
  validations: [{ expression: object.status.allocatable.memory == oldObject.status.allocatable.memory }]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: { name: frozen-size }
spec: { policyName: frozen-size, validationActions: [Deny] }
`;

export function quotaRows(row: Row<Kubernetes>): void {
  row('a namespace gets half of the share for pods, and a large request needs no limit', async on => {
    const { root, bob, undo } = on;
    assert.equal((await admitted(bob, pod('plain'))).containers[0].resources.requests.memory, '32Mi');
    await bob.run(creating(deployment('many', podSpec({}, asking('512Mi')))));
    await bob.run('kubectl scale deployment many --replicas=4');
    await bob.until('kubectl get deployment many -o yaml', /exceeded quota.*requests.memory/s);
    await bob.until('kubectl get pods -o name | wc -l', /^3\n$/);
    const large = pod('large', {}, asking('3Gi'));
    await bob.refused(trying(large), quota);
    const allow = (memory: string) =>
      root.run(`kubectl -n bob patch quota clusteros -p '{"spec":{"hard":{"requests.memory":"${memory}"}}}'`);
    undo(() => allow('1536Mi'));
    await allow('5Gi');
    await bob.until(trying(large, "-o jsonpath='{..limits.memory}'"), /^3Gi$/m);
  });

  row('a user who writes too much is slowed down and then stopped, and the others are not', async on => {
    const { a, root, ada, undo } = on;
    await root.run('clusterctl user add ivy');
    const ivy = new Login(a, 'ivy');
    undo(() => root.run('kubectl delete --raw /api/v1/namespaces/ivy/configmaps >/dev/null'));
    await ivy.run(
      'head -c 750000 /dev/urandom | base64 -w0 >big; kubectl create configmap big --from-file=big',
    );
    const label = 'kubectl label -v=6 --overwrite configmap big n=$RANDOM';
    await ivy.until(`for _ in 1 2 3 4; do ${label}; done`, /429 Too Many/);

    // Each of these requests keeps a seat, because its body does not end.
    const body = 'until [ -e enough ] || [ $SECONDS -gt 50 ]; do sleep 1; done';
    const request = 'kubectl create --raw /api/v1/namespaces/ivy/configmaps -f -';
    const seats = ivy.attempt(`for _ in {1..12}; do ${body} | ${request} & done; wait`);
    const levels = 'kubectl get --raw /debug/api_priority_and_fairness/dump_priority_levels';
    assert.match(await root.until(levels, /^clusteros-ivy, +[1-9]/m), /^clusteros-ada, +0,/m);
    await ada.run('kubectl create configmap small; kubectl delete configmap small');
    await ivy.run('touch enough');
    await seats;

    const format = '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"more%s"},"data":{"big":"%s"}}';
    await root.run(
      `big=$(</cluster/home/ivy/big); for n in {1..70}; do printf '${format}' $n $big; done | kubectl -n ivy create -f -`,
    );
    await ivy.until('kubectl create secret generic $RANDOM --from-file=big', /ivy hold 64 MiB/);
    await ivy.run('kubectl delete secrets --all; kubectl delete configmap big');
    assert.equal(await root.run('systemctl show -P MemoryMax k3s'), `${4 * 2 ** 30}\n`);
  });
}

export function shareRows(row: Row<Kubernetes>): void {
  row('pods and jobs get a larger share only after the other side has released it', async on => {
    const { a, c, root, inject, shows, undo } = on;
    await withServers(a, 1);
    await exec(c, 'install /bin/true /usr/bin/nvidia-container-runtime');
    undo(() => exec(c, 'rm /usr/bin/nvidia-container-runtime'));
    const first = await waitFor(() => offersOn(a, c), { what: 'both offers' });
    assert.equal(first.podMib, 1024);
    const samples = [first];
    const untilPodsHave = (podMib: number, jobsHaveTheRest = true) =>
      waitFor(
        async () => {
          const offers = await offersOn(a, c);
          if (offers) samples.push(offers);
          return offers?.podMib === podMib && (offers.mib === first.mib || !jobsHaveTheRest);
        },
        {
          what: `pods to have ${podMib} MiB`,
          timeoutMs: 240_000,
          explain: () => JSON.stringify(samples.at(-1)),
        },
      );

    const job = (
      await exec(a, `sbatch --parsable -w ${c.name} --mem=0 -D / -o /dev/null --wrap 'sleep 1000'`)
    ).trim();
    await root.until(`squeue -h -j ${job} -o %T`, /RUNNING/);
    await root.run(
      creating(pod('big', { nodeSelector: { 'kubernetes.io/hostname': c.name } }, asking('6Gi'))),
    );
    await root.until('kubectl describe pod big', /Insufficient memory/);
    await followDocs('Divide machines between jobs and pods', shellOn(a, '/root'), {
      values: { atlas: c.name },
    });
    assert.match((await askJson(a, `member show ${c.name}`)).shares.join('\n'), /^pods: .* 8192 MiB/m);
    await shows(a, 'member-held', { member: c.name });
    await untilPodsHave(1024);
    await root.run(`squeue -h -j ${job} -o %T | grep RUNNING; scancel ${job}`);
    await untilPodsHave(8192);
    await root.until('kubectl get pod big', /Running/);
    const plugin = 'kubectl get pods -n kube-system -l app=clusteros-nvidia-device-plugin';
    await root.until(plugin, /Running/);

    a.writeFile('/root/frozen-size.yaml', frozenSize);
    const thaw = await inject({
      ...scripted(a, {
        cause:
          'kubectl apply -f /root/frozen-size.yaml; clusterctl member share reset --tag use=serving --yes',
        proof: 'true',
        cure: 'kubectl delete -f /root/frozen-size.yaml',
      }),
      async hasHappened() {
        const sinceStart = 'journalctl _SYSTEMD_INVOCATION_ID=$(systemctl show -P InvocationID k3s-agent)';
        const log = await exec(c, sinceStart);
        return /frozen-size.*denied/.test(log) && /AddContainer.*default\/big/.test(log);
      },
    });
    await thaw();
    await untilPodsHave(1024, false);
    await shows(a, 'share-exceeded', { reporter: c.name });
    await inject(hurry(c));
    await untilPodsHave(1024);
    await root.until('kubectl get pod big', /OutOfmemory/);
    await root.until(plugin, /No resources/);
    const isOverbooked = ({ mib, cores }: typeof first) => mib > first.mib || cores > availableParallelism();
    assert.deepEqual(samples.filter(isOverbooked), []);
  });
}
