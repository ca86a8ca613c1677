// One user takes all that she can get of what she shares with the cluster. The members have disks of 8 GB, shared homes and accounting.

import assert from 'node:assert/strict';
import { asUser, controllerOf, controllerStarts } from '../../harness/cluster/cluster.ts';
import { attempt, runJobOn, untilNode, untilOutput, untilStatus } from '../../harness/cluster/observe.ts';
import { fullLab, startCluster } from '../../harness/cluster/start.ts';
import { exec } from '../../harness/exec.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { waitFor } from '../../harness/wait-for.ts';

const step = journey();
let lab: Lab;
let a: Host;
let controller: Host;
let worker: Host;

const asEve = (script: string) => ['runuser', '-u', 'eve', '--', 'bash', '-c', `cd; ${script}`];
const onAll = (script: string) => Promise.all(lab.hosts.map(host => exec(host, script)));
const agents = () => onAll('systemctl show -P MainPID node-agent');
const jobsRun = () => Promise.all(lab.hosts.map(runJobOn));

step('a job that fills the scratch space of all members stops only its user, whom status names', async () => {
  lab = await startCluster({ ...fullLab, diskGib: 8 });
  a = lab.host('node-a');
  await asRoot(a, 'clusterctl user add eve --ssh-key key.pub');
  await waitForHealthy(a);
  controller = await controllerOf(lab);
  worker = lab.hosts.find(each => each !== controller) ?? a;
  const before = await agents();
  const fill = 'srun --mem=10 -N3 dd if=/dev/zero of=/scratch/eve/big bs=1M';
  const { stderr } = await a.run(asEve(fill), { timeoutMs: 400_000 });
  assert.equal(stderr.match(/Disk quota exceeded/g)?.length, 3, stderr);
  await jobsRun();
  const write = 'srun --mem=10 -N3 sh -c "head -c 50M /dev/zero >\\$TMPDIR/f && stat -fc %T \\$TMPDIR"';
  assert.match(await exec(a, asUser(write), { timeoutMs: 240_000 }), /^(btrfs\n){3}$/);
  await untilStatus(a, /eve has filled \/scratch\/eve with [\d.]+ [GM]iB/);
  assert.deepEqual(await agents(), before);
  for (const host of lab.hosts) await exec(host, asEve('rm /scratch/eve/big'));
  await onAll('sync -f /scratch');
  await waitForHealthy(a);
  assert.deepEqual(await onAll('find /scratch/*/.tmpdirs -mindepth 1'), ['', '', '']);
  await followDocs('Change the scratch space', shellOn(a, '/root'), { values: { '500G': '1500M' } });
  assert.match(await exec(a, 'df -m --output=size /scratch'), /\b1500\n/);
  // The node registers again with its new size, and cannot be named meanwhile.
  await untilOutput(a, 'sinfo -h -n node-a -o %d', /^9\d\d$/m);
  await waitForHealthy(a);
});

step('a user who fills the system disk, or takes its inodes, is named, and jobs still run', async () => {
  const blocks = 'for size in 1G 100M 10M 1M 4k; do while fallocate -l $size $((++n)); do :; done; done';
  const inodes = 'for n in {1..999}; do mkdir $n && (cd $n && touch {1..999}) || break; done';
  for (const [fill, amount] of [
    [blocks, 'GiB'],
    [inodes, 'files'],
  ]) {
    await untilOutput(controller, 'ls /var/lib/clusteros/spare/space', /^\S+$/m);
    const { stderr } = await controller.run(asEve(`mkdir /var/tmp/eve; cd /var/tmp/eve; ${fill}`), {
      timeoutMs: 400_000,
    });
    assert.match(stderr, /No space left on device/);
    await untilStatus(a, new RegExp(`the system disk is full, and eve has [\\d.]+ ${amount} in /var/tmp`));
    await exec(controller, asUser(`sbatch --wait --mem=10 -w ${controller.name} -o /dev/null --wrap true`), {
      timeoutMs: 240_000,
    });
    await exec(controller, 'rm -r /var/tmp/eve');
    await waitForHealthy(a);
  }
});

step('slurmctld keeps its lease when /run is full', async () => {
  controller = await controllerOf(lab);
  worker = lab.hosts.find(each => each !== controller) ?? a;
  const starts = await controllerStarts(lab);
  await exec(controller, 'mount -o remount,size=64M /run; ! cat /dev/zero >/run/filler');
  await untilStatus(a, /\/run is full, mostly with \/run\/filler/);
  await runJobOn(worker);
  await exec(controller, 'rm /run/filler');
  await waitForHealthy(a);
  assert.equal(await controllerStarts(lab), starts);
});

step('a member whose /scratch hangs is drained, and its agent keeps its threads', async () => {
  // No program reads the requests of this file system.
  const mount = 'mount -i -t fuse -o fd=3,rootmode=40755,user_id=0,group_id=0,allow_other dead /scratch';
  await worker.spawn(['bash', '-c', `exec 3<>/dev/fuse; ${mount}; exec -a dead-server sleep 600`]);
  await untilNode(a, worker.name, /^drain.*failed health check: scratch/);
  await untilStatus(a, /\/scratch does not respond/);
  await exec(worker, asUser('bash -lc true; clusterctl top -o json >/dev/null'), { timeoutMs: 60_000 });
  assert.doesNotMatch(
    await exec(worker, 'ps -L -o stat= -p $(systemctl show -P MainPID node-agent) -o wchan:20='),
    /fuse/,
  );
  await exec(worker, 'umount --lazy --no-canonicalize /scratch; pkill -f ^dead-server');
  await waitForHealthy(a);
  await runJobOn(worker);
});

step(
  'a job ends although slurmd has died in its epilog, and a replaced slurmd is restarted under a job',
  async () => {
    await exec(
      worker,
      'mkfifo /run/slow; printf \'#!/bin/sh\\n[ ! -e /run/slow ] || cat /run/slow\\nexec /usr/bin/date "$@"\\n\' >/usr/sbin/date; chmod +x /usr/sbin/date',
    );
    await exec(a, asUser(`sbatch --mem=10 -w ${worker.name} -o /dev/null --wrap true`));
    await untilOutput(worker, 'pgrep -f "^cat /run/slow"', /\d/);
    await exec(worker, 'pkill -KILL -x "slurmd(-wlm)?"; rm /usr/sbin/date; echo >/run/slow');
    await untilOutput(a, 'squeue -h', /^$/);
    assert.doesNotMatch(controller.readFile('/var/log/slurm/slurmctld.log'), /Resending TERMINATE_JOB/);
    await untilOutput(a, 'sacct -anX -o state | tail -n 1', /COMPLETED/);
    await waitForHealthy(a);
    const job = (
      await exec(a, asUser(`sbatch --parsable --mem=10 -w ${worker.name} -o /dev/null --wrap 'sleep 1d'`))
    ).trim();
    await untilOutput(worker, 'pgrep -f "^sleep 1d"', /\d/);
    const [pid, sleeper] = (await exec(worker, 'pidof slurmd; pgrep -f "^sleep 1d"')).split('\n');
    // dpkg replaces files in the same way.
    await exec(
      worker,
      'for file in /usr/sbin/slurmd /usr/lib/*/slurm-wlm/*.so; do cp -p $file $file.new; mv $file.new $file; done',
    );
    await untilOutput(worker, 'pidof slurmd', new RegExp(`^(?!${pid}$)\\d+$`, 'm'));
    await runJobOn(worker);
    assert.equal(
      await exec(worker, `squeue -hj ${job} -o %T; pgrep -f "^sleep 1d"; scancel ${job}`),
      `RUNNING\n${sleeper}\n`,
    );
  },
);

step('a job whose output is a named pipe does not keep its node', async () => {
  await exec(a, asEve(`mkfifo pipe; sbatch --mem=10 -w ${worker.name} -o pipe --wrap true`));
  await untilOutput(worker, 'pgrep -f "^slurmstepd.*batch"', /\d/);
  await exec(a, asEve('scancel --me'));
  await untilOutput(a, 'squeue -h', /^$/);
  await runJobOn(worker);
});

step('a user cannot fill the queue, with jobs, scripts or arguments', async () => {
  const errorsOf = async (script: string) => (await a.run(asEve(script), { timeoutMs: 240_000 })).stderr;
  const submit = 'sbatch -H --mem=10 -o /dev/null';
  assert.match(
    await errorsOf(`for n in 1 2; do ${submit} --array=1-+20000 --wrap true; done`),
    /QOSMaxSubmitJobPerUserLimit/,
  );
  assert.equal(await exec(a, 'squeue -hru eve | wc -l'), '20000\n');
  const tooMuch = /environments of your jobs would take over 256 MiB/;
  const megabyte = `echo '#!/bin/sh' >/tmp/small; word=$(printf %0100000d 0); set -- "$word"{0..9}`;
  assert.match(await errorsOf(`${megabyte}; ${submit} --array=1-1000 /tmp/small "$@"`), tooMuch);
  assert.match(
    await errorsOf(
      `set -- ""; for _ in {1..16}; do set -- "$@" "$@"; done; ${submit} --array=1-100 /tmp/small "$@"`,
    ),
    tooMuch,
  );
  const scripts = `{ echo '#!/bin/sh'; head -c 4000000 /dev/zero | tr '\\0' '#'; } >/tmp/big
for n in {1..60}; do ${submit} /tmp/big || break; done`;
  assert.doesNotMatch(await errorsOf(scripts), tooMuch);
  assert.match(
    await errorsOf(`${megabyte}; for n in {1..60}; do ${submit} /tmp/small "$@" || break; done`),
    tooMuch,
  );
  await runJobOn(worker);
  await exec(a, asEve('scancel --me'), { timeoutMs: 120_000 });
  // This is larger than any file that is copied.
  await exec(controller, 'truncate -s 2G /var/lib/slurm/slurmctld/huge');
  await untilStatus(a, /the queue cannot be copied: huge is too large/);
  await exec(controller, 'rm /var/lib/slurm/slurmctld/huge');
  await waitForHealthy(a);
});

step(
  'on a disk of the lab, only the folders that ClusterOS has created are cleaned, whatever a user has prepared',
  async () => {
    await exec(worker, 'mount -t tmpfs -o mode=1777 lab /scratch');
    await exec(worker, asUser('mkdir /scratch/ada; touch /scratch/ada/thesis'));
    await exec(
      worker,
      asEve(
        "cd /scratch; mkdir .cleaned .jobs; touch .cleaned/{ada,eve} .{cleaned,jobs}/$'x\\n4294967296 41c0 data'",
      ),
    );
    await untilStatus(a, /users can change \/scratch/);
    await exec(worker, `chown -R root /scratch/.{cleaned,jobs}; chmod 755 /scratch`);
    await waitForHealthy(a);
    // The agent cleans when it starts.
    const status = '/run/clusteros-tasks/clean-scratch/status.json';
    await exec(worker, `rm -f ${status}; systemctl restart node-agent`);
    const { result } = JSON.parse(await untilOutput(worker, `cat ${status}`, /"done"/));
    assert.deepEqual(result.cleaned, ['/scratch/eve']);
    await waitForHealthy(a);
    await exec(worker, 'umount /scratch');
  },
);

step('an agent whose disk stays full waits, says why, and continues by itself', async () => {
  await exec(worker, 'systemctl stop node-agent; rm -r /var/lib/clusteros/{spare,reserve}');
  await attempt(
    worker,
    'for size in 1G 100M 10M 1M 4k; do while fallocate -l $size /filler$((++n)); do :; done; done',
  );
  await exec(worker, 'systemctl start --no-block node-agent');
  await untilStatus(worker, /the disk containing the data folder \S+ is full/);
  const pid = await exec(worker, 'systemctl show -P MainPID node-agent; rm /filler*');
  await waitForHealthy(a);
  assert.equal(await exec(worker, 'systemctl show -P MainPID node-agent'), pid);
});

step('a backup goes through the proxy in /etc/environment', async () => {
  const proxy = await a.spawn(['python3', '/opt/clusteros/test/harness/fixtures/proxy.py', '3128', '']);
  await onAll(`echo http_proxy=http://${a.ip}:3128 >>/etc/environment`);
  await untilOutput(a, 'ss -Hlnt sport 3128', /3128/);
  // Without the password, the proxy refuses.
  const command = await a.spawn(['clusterctl', 'backup', 'set', 'rest:http://outside.example/lab', '--yes']);
  await waitFor(() => proxy.stdout.some(line => line.endsWith(' http://outside.example/lab/config')), {
    what: 'a request from restic',
    timeoutMs: 120_000,
    explain: () => String(command.stdout),
  });
});
