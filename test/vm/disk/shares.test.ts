// Checks what the journey `limits` cannot: the share of pods on the image with the real k3s, and a GPU that has a driver.
// `make test-vm ONLY=disk` runs this file.
import assert from 'node:assert/strict';
import { basename, join } from 'node:path';
import { after } from 'node:test';
import type { DiskMachine } from '../../harness/disk/disk-machine.ts';
import { diskImage, makeImage, missingForDisk } from '../../harness/disk/image.ts';
import { kubernetesDiskMib, kubernetesMemoryMib, kubernetesTimeoutMs } from '../../harness/disk/limits.ts';
import { clusterSlowdown, missingForSlowClock } from '../../harness/disk/slow-clock.ts';
import { machineFiles, until } from '../../harness/disk/slow-k3s.ts';
import { wiredMachines } from '../../harness/disk/wired-machines.ts';
import { type WatchedFolder, watchedFolder } from '../../harness/image/janitor.ts';
import { buildRelease, missingForRelease, shellImage } from '../../harness/k3s/release.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(
  missingForDisk() ?? missingForSlowClock(clusterSlowdown) ?? (missingForRelease() || undefined),
  2 * kubernetesTimeoutMs,
);
let folder: WatchedFolder;
let machine: DiskMachine;
after(async () => {
  await machine?.powerOff();
  folder?.remove();
});

const root = (script: string) => machine.must(script, { timeoutMs: 300_000 });
const login = (user: string, script: string) =>
  root(`ssh -q -oStrictHostKeyChecking=no ${user}@localhost '${script}' 2>&1; echo exit $?`);
const fill = (mib: number) => `dd if=/dev/zero of=/dev/null bs=${mib}M count=1`;
/** There is no driver, so an allowed device answers "No such device". */
const openGpu = 'cat /dev/nvidia0';

test('a user of the image can compile, and has Python, uv, git and tmux', async t => {
  folder = watchedFolder('clusteros-shares-');
  const { program, images } = await buildRelease(line => console.error(line));
  makeImage(folder.path, { K3S: program, K3S_IMAGES: images });
  [machine] = wiredMachines({
    folder: folder.path,
    count: 1,
    image: join(folder.path, basename(diskImage)),
    diskMib: kubernetesDiskMib,
    bus: 'virtio',
    memoryMib: kubernetesMemoryMib,
    processors: 2,
    settings: () => ({ bootstrap: 'auto', 'integrations.slurm.accounting': false }),
    files: machineFiles,
  }) as [DiskMachine];
  await machine.powerOn();
  await root("mknod -m 666 /dev/nvidia0 c 195 0; ssh-keygen -q -N '' -t ed25519 -f /root/.ssh/id_ed25519");
  await root('cd /root/.ssh; { echo; cat id_ed25519.pub; } >>authorized_keys');
  await until(machine, 'SLURM', 'sinfo -h -t idle -o %G | grep gpu');
  for (const name of ['ada', 'bob'])
    await root(`clusterctl user add ${name} --ssh-key /root/.ssh/id_ed25519.pub --timeout 3m`);
  t.diagnostic(await root('clusterctl member show $(hostname)'));
  assert.match(
    await login('ada', 'echo "int main(){}" | g++ -xc++ - && uv -V && git -v && tmux -V && python3 -V'),
    /exit 0$/,
  );
});

test('a login cannot open a render node', async () => {
  await root('modprobe vgem; udevadm settle; chmod 666 /dev/dri/renderD128');
  assert.match(await login('bob', ': </dev/dri/renderD128'), /renderD128: Operation not permitted/);
});

test('a job leaves the first core to the pods', async () => {
  assert.match(await login('bob', 'srun --mem=100 grep Cpus_allowed_list /proc/self/status'), /list:\s1\n/);
});

test("a pod without limits gets the first core, and no more than the pods' memory", async () => {
  await until(machine, 'k3s to be ready', 'clusterctl service show k3s | grep -E "^server .* ready"');
  const script = `grep Cpus_allowed_list /proc/self/status; ${fill(300)} && echo fits; ${fill(900)}`;
  await until(
    machine,
    'Kubernetes',
    `kubectl run greedy --image=${shellImage} --restart=Never -- sh -c '${script}'`,
  );
  await until(
    machine,
    'the pod to end',
    "kubectl get pod greedy -o 'jsonpath={.status.phase}' | grep -E 'Failed|Succeeded'",
  );
  assert.match(
    await root('kubectl logs greedy; kubectl get pod greedy -o yaml | grep exitCode'),
    /list:\s0\n.*\nfits\n.*exitCode: 137/s,
  );
});

test("a job cannot open the pods' GPU", async () => {
  await root('clusterctl member share set --gpus pods --yes --timeout 3m');
  await until(machine, 'SLURM to give up the GPU', 'sinfo -h -t idle -o %G | grep withheld');
  assert.match(await login('bob', `srun --mem=100 ${openGpu}`), /Operation not permitted/);
});
