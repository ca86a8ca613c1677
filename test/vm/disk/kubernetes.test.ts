// Runs pods with the real k3s on two machines, without a tailnet or internet access. The machines boot an image that contains k3s and its
// container images. `make test-vm ONLY=disk` runs this file. Each test continues where the previous one ended.

import assert from 'node:assert/strict';
import { basename, join } from 'node:path';
import { after, before, type TestContext } from 'node:test';
import { folders } from '../../../src/integrations/k3s/names.ts';
import type { DiskMachine } from '../../harness/disk/disk-machine.ts';
import { diskImage, makeImage, missingForDisk } from '../../harness/disk/image.ts';
import { kubernetesDiskMib, kubernetesMemoryMib, kubernetesTimeoutMs } from '../../harness/disk/limits.ts';
import { clusterSlowdown, missingForSlowClock } from '../../harness/disk/slow-clock.ts';
import { machineFiles, until } from '../../harness/disk/slow-k3s.ts';
import { wiredMachines, wiredName } from '../../harness/disk/wired-machines.ts';
import { type WatchedFolder, watchedFolder } from '../../harness/image/janitor.ts';
import { buildRelease, missingForRelease, podImage, shellImage } from '../../harness/k3s/release.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const names = [wiredName(1), wiredName(2)];
const missing = missingForDisk() ?? missingForSlowClock(clusterSlowdown) ?? missingForK3s();
let folder: WatchedFolder;
let machines: readonly DiskMachine[] = [];
/** The first machine, which creates the Kubernetes cluster. */
let server: DiskMachine;
/** The second machine, which joins once the first one is ready. */
let agent: DiskMachine;

function missingForK3s(): string | undefined {
  const needs = missingForRelease();
  return needs === '' ? undefined : `needs ${needs} to build k3s`;
}

before(async () => {
  if (missing !== undefined) return;
  folder = watchedFolder('clusteros-kubernetes-');
  const { program, images } = await buildRelease(line => console.error(line));
  makeImage(folder.path, { K3S: program, K3S_IMAGES: images });
  machines = wiredMachines({
    folder: folder.path,
    count: names.length,
    image: join(folder.path, basename(diskImage)),
    diskMib: kubernetesDiskMib,
    bus: 'virtio',
    memoryMib: kubernetesMemoryMib,
    // SLURM's daemons would use CPU time that k3s needs to respond in time.
    settings: number => ({
      'integrations.slurm.enabled': false,
      bootstrap: number === 1 ? 'auto' : 'join',
    }),
    files: machineFiles,
  });
  [server, agent] = machines as [DiskMachine, DiskMachine];
});
after(async () => {
  await Promise.all(machines.map(each => each.powerOff()));
  folder?.remove();
});

/** Runs one pod. With `--replicas=2`, each machine runs one pod, unless a machine is lost. */
const deployment = {
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'pod' },
  spec: {
    replicas: 1,
    selector: { matchLabels: { app: 'pod' } },
    template: {
      metadata: { labels: { app: 'pod' } },
      spec: {
        terminationGracePeriodSeconds: 1,
        containers: [{ name: 'pod', image: podImage, imagePullPolicy: 'Never' }],
        // By default, Kubernetes waits five minutes before it replaces the pods of a lost node.
        tolerations: ['unreachable', 'not-ready'].map(reason => ({
          key: `node.kubernetes.io/${reason}`,
          operator: 'Exists',
          effect: 'NoExecute',
          tolerationSeconds: 30,
        })),
        topologySpreadConstraints: [
          {
            maxSkew: 1,
            topologyKey: 'kubernetes.io/hostname',
            whenUnsatisfiable: 'DoNotSchedule',
            // Ignore lost nodes, so that the remaining node can run both pods.
            nodeTaintsPolicy: 'Honor',
            labelSelector: { matchLabels: { app: 'pod' } },
          },
        ],
      },
    },
  },
};

interface Pod {
  readonly name: string;
  readonly node: string;
  readonly ip: string;
}

async function runningPods(): Promise<readonly Pod[]> {
  const { items } = JSON.parse(await server.must('kubectl get pods -l app=pod -o json'));
  return items
    .filter(
      ({ metadata, status }: KubernetesPod) => !metadata.deletionTimestamp && status.phase === 'Running',
    )
    .map(({ metadata, spec, status }: KubernetesPod) => ({
      name: metadata.name,
      node: spec.nodeName,
      ip: status.podIP,
    }));
}

interface KubernetesPod {
  readonly metadata: { readonly name: string; readonly deletionTimestamp?: string };
  readonly spec: { readonly nodeName: string };
  readonly status: { readonly phase: string; readonly podIP: string };
}

/**
 * Waits until the nodes on these machines are ready. After a power cut, Kubernetes still shows a node's old status, so each node must first
 * report the ID of its current boot.
 */
async function untilNodesReady(wanted: readonly DiskMachine[]): Promise<void> {
  for (const machine of wanted) {
    const [name, boot] = await Promise.all(
      ['hostname', 'cat /proc/sys/kernel/random/boot_id'].map(command => machine.must(command)),
    );
    const hasReported = `kubectl get node ${name} -o jsonpath={.status.nodeInfo.bootID} | grep -q ${boot}`;
    const isReady = `kubectl wait --for=condition=Ready --timeout=60s node/${name}`;
    await until(server, `the node ${name} to be ready`, `{ ${hasReported} && ${isReady}; }`);
  }
}

/** Returns the sorted names of the nodes that run pods. A node with two pods is listed twice. */
const podNodes = async () => (await runningPods()).map(({ node }) => node).sort();

/** Sends a request from the first pod to the second one, which must answer with its name. */
async function askOtherPod(): Promise<void> {
  const [from, to] = await runningPods();
  assert.ok(from && to);
  assert.equal(await server.must(`kubectl exec ${from.name} -- /pod get ${to.ip}:8080`), to.name);
}

const untilPodsRun = () =>
  until(server, 'the pods of the deployment', 'kubectl rollout status deployment/pod --timeout=60s');

/** Returns diagnostics of a machine for the error message of a failed test. */
async function stateOf(machine: DiskMachine): Promise<string> {
  const commands = [
    'journalctl -u node-agent -n 40 --no-pager -o cat | cut -c1-400',
    'clusterctl service show k3s',
    'systemctl --failed --no-legend',
    'kubectl get nodes,pods -A -o wide',
    'kubectl describe pods -l app=pod | tail -n 40',
    'journalctl -u k3s -u k3s-agent -n 60 --no-pager -o cat',
  ];
  const { stdout, stderr } = await machine.run(['sh', '-c', commands.join('; ')]);
  return `${machine.name}:\n${stdout}${stderr}\n${machine.logTail()}`;
}

let hasFailed = false;
/** Defines a test that depends on the previous tests. After a failure, the remaining tests are skipped. */
function step(title: string, work: () => Promise<void>): void {
  testUnless(missing)(title, async (t: TestContext) => {
    if (hasFailed) return t.skip('an earlier test failed');
    const startedAt = performance.now();
    try {
      await work();
    } catch (error) {
      hasFailed = true;
      const states = await Promise.all(machines.map(each => stateOf(each).catch(String)));
      throw new Error(`${(error as Error).message}\n${states.join('\n')}`, { cause: error });
    }
    t.diagnostic(`${Math.round((performance.now() - startedAt) / 1000)} s (emulated)`);
  });
}

step('the first machine creates a Kubernetes cluster, and its node becomes ready', async () => {
  await server.powerOn();
  await untilNodesReady([server]);
});

step('the first machine runs a pod with a container image from the archive', async () => {
  await server.must('kubectl apply -f -', { input: JSON.stringify(deployment) });
  await untilPodsRun();
  assert.deepEqual(await podNodes(), [names[0]]);
});

step('a second machine joins, and its node becomes ready', async () => {
  await agent.powerOn();
  await untilNodesReady(machines);
});

step('a deployment with two replicas runs one pod on each machine', async () => {
  await server.must('kubectl scale deployment/pod --replicas=2');
  await untilPodsRun();
  assert.deepEqual(await podNodes(), names);
});

step('a pod can reach the pod on the other machine', askOtherPod);

step('when a machine loses power, its pod is replaced on the remaining machine', async () => {
  await agent.powerOff();
  const [survivor = ''] = names;
  const running = `kubectl get pods -l app=pod --field-selector spec.nodeName=${survivor},status.phase=Running -o name`;
  await until(server, 'both pods on the remaining machine', `test "$(${running} | wc -l)" = 2`);
  assert.deepEqual(await podNodes(), [survivor, survivor]);
});

step('nodes and pods recover after both machines lose power', async () => {
  await server.powerOff();
  // Boot the machines one at a time. If both boot at the same time, k3s gets too little CPU time.
  await server.powerOn();
  await untilNodesReady([server]);
  await agent.powerOn();
  await untilNodesReady(machines);
  // The second machine lost power right after it had unpacked its first image. Without sync_fs, the program in that image may now be empty.
  const programs = `${folders.agent}/containerd/*.overlayfs/snapshots/*/fs/pod`;
  assert.equal(await agent.must(`find ${programs} -empty`), '');
  await untilPodsRun();
  // The pods have new addresses. Requests can fail until Kubernetes reports both of them.
  await waitFor(() => askOtherPod().then(() => true), {
    what: 'a pod to reach the other pod',
    timeoutMs: kubernetesTimeoutMs * clusterSlowdown,
  });
});

/** A claim for a volume in the shared home folders, and one pod on each machine that uses this volume. */
function sharedVolume(): object {
  const claim = 'shared';
  const metadata = { name: claim };
  const spec = {
    storageClassName: 'shared',
    accessModes: ['ReadWriteMany'],
    resources: { requests: { storage: '1Gi' } },
  };
  const pods = names.map(nodeName => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: `uses-${nodeName}` },
    spec: {
      nodeName,
      terminationGracePeriodSeconds: 1,
      securityContext: { runAsUser: 1000 },
      containers: [
        {
          name: 'shell',
          image: shellImage,
          imagePullPolicy: 'Never',
          command: ['sleep', '1000000'],
          volumeMounts: [{ name: claim, mountPath: '/data' }],
        },
      ],
      volumes: [{ name: claim, persistentVolumeClaim: { claimName: claim } }],
    },
  }));
  const items = [{ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata, spec }, ...pods];
  return { apiVersion: 'v1', kind: 'List', items };
}

step('pods on both machines share a volume in the home folders', async () => {
  // The agents on emulated machines need minutes to apply the settings.
  await server.must('clusterctl home set replicated --yes --timeout 10m', { timeoutMs: kubernetesTimeoutMs });
  for (const machine of machines)
    await until(machine, 'the shared home folders', 'grep -q " /cluster nfs4 " /proc/self/mounts');
  await until(server, 'the StorageClass home', 'kubectl get storageclass home');
  // On a busy emulated machine, the API server takes too long to validate the objects.
  await server.must('kubectl apply --validate=false -f -', { input: JSON.stringify(sharedVolume()) });
  const [first, second] = names.map(name => `uses-${name}`);
  const areReady = `kubectl wait --for=condition=Ready --timeout=60s pod/${first} pod/${second}`;
  await until(server, 'the pods with the shared volume', areReady);
  await server.must(`kubectl exec ${first} -- sh -c 'echo from ${first} > /data/note'`);
  assert.equal(await server.must(`kubectl exec ${second} -- cat /data/note`), `from ${first}`);
  // No user of the machines may read the volumes.
  const asUser = 'setpriv --reuid=1000 --regid=1000 --clear-groups ls /cluster/.kubernetes';
  assert.notEqual((await server.run(['sh', '-c', asUser])).exitCode, 0);
});

step('no systemd unit has failed', async () => {
  for (const machine of machines) {
    await until(machine, 'a healthy cluster', 'clusterctl wait --for healthy --timeout 60s');
    assert.equal(await machine.must('systemctl --failed --no-legend'), '');
  }
});
