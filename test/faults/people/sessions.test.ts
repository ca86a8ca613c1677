// What needs real control groups or NFS: sessions in jobs, a job's last seconds, X11, and copies out of the shared folders.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { loginPackages, withoutTimeNote } from '../../harness/cluster/cluster.ts';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { startCluster, storageLab } from '../../harness/cluster/start.ts';
import { asRoot, journey } from '../../harness/journey.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import type { Host } from '../../harness/lab/host.ts';

const step = journey(missingForKernel());
let [a, b] = [] as unknown as [Host, Host];

/** Runs a script in a login of ada on node-a. */
const ada = async (script: string) =>
  withoutTimeNote(
    await asRoot(
      a,
      `ssh -q -i key -o StrictHostKeyChecking=no ada@localhost bash -el 2>&1 <<'LOGIN'\n${script}\nLOGIN`,
    ),
  );
const submit = async (options: string, script: string) =>
  (await ada(`sbatch --parsable --mem=100M ${options} <<'END'\n#!/bin/bash\n${script}\nEND`)).trim();
const untilRunning = (job: string) => untilOutput(a, `squeue -h -j ${job} -o %T`, /RUNNING/);
const cancelAll = () => untilOutput(a, 'scancel -u ada; squeue -h', /^$/);

step('two members have control groups and replicated folders', async () => {
  const lab = await startCluster({
    ...storageLab,
    hosts: 2,
    members: 2,
    packages: [...loginPackages, 'tmux'],
    ownKernels: { cpus: 2, memoryMib: 2048 },
  });
  [a, b] = lab.hosts as [Host, Host];
  await asRoot(
    a,
    "ssh-keygen -q -t ed25519 -N '' -f key; clusterctl user key ada key.pub; clusterctl project add vision --user ada",
  );
});

step('a session joins the job that has opened it, and sees its /tmp', async () => {
  const first = await submit(
    '-w node-a,node-b -o first',
    `srun -N1 -n1 -w node-b sh -c 'tmux new -d -s mine; sleep 900' &
until [ -e go ]; do sleep 1; done
until ssh -n node-b tmux ls 2>/dev/null; do sleep 1; done
ssh -n node-b 'cat /proc/self/cgroup; echo $SLURM_JOB_ID'; echo done; wait`,
  );
  await untilRunning(first);
  await untilRunning(await submit('-w node-b', 'sleep 900'));
  await ada('touch go');
  assert.match(
    await untilOutput(a, 'cat ~ada/first', /done/),
    new RegExp(`^mine: .*/job_${first}/step_extern/.*\n${first}\ndone`, 's'),
  );
});

step('a login joins no job, outlasts it, and learns how to enter it', async () => {
  const session = await ada(
    `ssh -n node-b 'cat /proc/self/cgroup; nohup tail -f /dev/null >/dev/null 2>&1 &'`,
  );
  assert.match(session, /^0::\/user\.slice\//);
  const greeting = await ada('echo exit | ssh -tt node-b');
  const [, command = ''] = /outside of your job.*run: (srun .*) --pty bash/.exec(greeting) ?? [];
  assert.match(await ada(`${command} -i none cat /proc/self/cgroup`), /\/job_\d+\//);
  await cancelAll();
  assert.equal(await asRoot(b, 'pgrep -c -u ada -x tail; pkill -u ada -x tail'), '1\n');
});

step('a job has 20 s to save after TERM, and may lock memory', async () => {
  const job = await submit(
    '-o saving',
    `ulimit -l; trap 'sleep 20; echo saved; exit' TERM; echo ready; sleep 900 & wait`,
  );
  await untilOutput(a, 'cat ~ada/saving', /ready/);
  await ada(`scancel ${job}`);
  await cancelAll();
  assert.match(await ada('cat saving'), /^unlimited\n.*^saved$/ms);
});

step("cp -a copies a project's folder to /tmp, and new files stay open to the project", async () => {
  const data = '/cluster/projects/vision/data';
  await ada(`umask 077; mkdir -p ${data}/birds; echo robin >${data}/birds/1`);
  const copy = `set -e; cp -a ${data} /tmp/; cp -p ${data}/birds/1 /tmp/one; stat -c %a /tmp/data/birds /tmp/one; ! cp /nothing /tmp 2>/dev/null`;
  assert.equal(await ada(`srun -Q -i none -w node-b sh -c '${copy}'`), '2775\n664\n');
});

step('eight ranks on two nodes fill their caches of GPU code without a failure', async () => {
  for (const host of [a, b])
    host.writeFile(
      '/opt/kernel-cache.py',
      readFileSync(new URL('../../harness/fixtures/kernel-cache.py', import.meta.url)),
    );
  const ranks = 'srun -Q -i none -N2 -n8 --overcommit --mem=300M python /opt/kernel-cache.py';
  assert.equal(await ada(ranks), '/scratch/ada/.cache/triton 0\n'.repeat(8));
  assert.equal(
    await ada('TRITON_CACHE_DIR=/var/tmp srun -Q -i none printenv TRITON_CACHE_DIR'),
    '/var/tmp\n',
  );
});

step("srun --x11 reaches the user's display, also if the lab has asked for it itself", async () => {
  // Stands in for the private port that "ssh -X" opens for her, and greets whoever shows a cookie.
  const server = `import socket
with socket.create_server(("127.0.0.1", 6042)) as listener:
    while True:
        with listener.accept()[0] as client: client.sendall(b"display: " + client.recv(4))`;
  const client = `import os, socket
name, number = os.environ["DISPLAY"].split(":")
with socket.create_connection((name, 6000 + int(number.split(".")[0]))) as link: link.sendall(b"ping"); print(link.recv(99).decode())`;
  a.writeFile('/opt/display.py', server);
  b.writeFile('/opt/window.py', client);
  await asRoot(a, 'systemd-run --uid=ada python3 /opt/display.py');
  const window = `export DISPLAY=localhost:42.0; touch .Xauthority; xauth add $DISPLAY . $(mcookie)
srun -Q -i none -w node-b --x11 sh -c 'xauth list $DISPLAY | wc -l; python /opt/window.py'`;
  assert.equal(await ada(window), '1\ndisplay: ping\n');
  await asRoot(
    a,
    `clusterctl config show -o json | jq '.slurm.extra = ["PrologFlags=X11"]' >new.json; clusterctl config apply -f new.json --yes --timeout 3m`,
  );
  assert.equal(await ada(window), '1\ndisplay: ping\n');
});

step('a count of btrfs below zero is made again, and blames nobody', async () => {
  const folder = (
    await asRoot(b, 'echo /sys/fs/btrfs/*/qgroups/0_$(btrfs inspect-internal rootid /scratch/ada)')
  ).trim();
  const scans = async () => Number(await asRoot(b, "dmesg | grep -c 'qgroup scan completed' || true"));
  const before = await scans();
  // The kernel offers no way to cause this.
  await asRoot(
    b,
    `echo 18446744073709543424 >/run/negative; mount --bind /run/negative ${folder}/referenced; systemctl restart node-agent`,
  );
  await untilOutput(b, "dmesg | grep -c 'qgroup scan completed'", new RegExp(`^(?!${before}\n)\\d+\n`));
  assert.doesNotMatch(await asRoot(a, 'clusterctl status || true'), /has filled/);
});
