// Machines that are unfit for jobs in ways that their configuration does not show.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { untilHealthy } from '../../harness/cluster/agent-service.ts';
import { asUser, controllerOf, missingForSoak, untilSettled } from '../../harness/cluster/cluster.ts';
import { attempt, runJobOn, untilNode, untilOutput, untilStatus } from '../../harness/cluster/observe.ts';
import { startCluster, usualLab } from '../../harness/cluster/start.ts';
import { control } from '../../harness/cluster/systemd-cluster.ts';
import { configureLine } from '../../harness/configure.ts';
import { exec } from '../../harness/exec.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(missingForSoak(), 600_000);
let lab: Lab;
let members: readonly Host[];
let controller: Host;
let worker: Host;
let spare: Host;
after(() => lab?.stop());

const configure = (settings: string) =>
  exec(controller, configureLine('slurm', `{partitions: [{name: main, default: true}], ${settings}}`));
const sbatch = async (options: string) =>
  (await exec(controller, asUser(`sbatch --parsable --mem=10 -o /dev/null ${options}`))).trim();

test('accounting that is turned on after a change of the settings records every job', async () => {
  lab = await startCluster({
    ...usualLab,
    hosts: 4,
    accounting: false,
    packages: ['dbus', 'libpam-systemd'],
  });
  members = lab.hosts.slice(0, 3);
  spare = lab.host('node-d');
  controller = await controllerOf(lab);
  worker = members.find(each => each !== controller) as Host;
  await configure('memoryPerCpuMib: 500');
  await configure('memoryPerCpuMib: 500, accounting: {enabled: true}');
  await untilSettled(lab);
  for (const each of members) await runJobOn(each);
  await untilOutput(controller, 'sacct -u ada -X -n -P -o state', /^(COMPLETED\n){3}$/);
});

test('if the database loses the cluster, jobs are recorded again without help', async () => {
  const sql = 'setpriv --reuid=slurm mariadb --no-defaults --socket=/run/clusteros-database/socket -e';
  await exec(
    controller,
    `${sql} 'DROP DATABASE slurm_acct_db; CREATE DATABASE slurm_acct_db'; pkill -KILL -x slurmdbd`,
  );
  await untilStatus(controller, /^slurm +starting .*register/m);
  await untilSettled(lab);
  await runJobOn(worker);
  await untilOutput(controller, 'sacct -u ada -X -n -P -o state', /COMPLETED/);
});

test('a node that SLURM has drained returns once its checks pass, and not before', async () => {
  const spool = '/var/spool/slurmd';
  await exec(worker, `mount -t tmpfs -o size=1m full ${spool}; cat /dev/zero >${spool}/fill || true`);
  await exec(
    controller,
    `scontrol update nodename=${worker.name} state=drain reason='SlurmdSpoolDir is full'`,
  );
  const status = await untilStatus(
    controller,
    /SLURM: SlurmdSpoolDir is full.*failed health check: disks|failed health check: disks.*SLURM: Slurmd/,
  );
  assert.match(status, /^health +failing +node-.: the disk that contains \/var\/spool\/slurmd is full/m);
  await exec(worker, `umount ${spool}`);
  await untilSettled(lab);
  await exec(worker, `scontrol update nodename=${worker.name} state=drain reason='Kill task failed'`);
  await untilSettled(lab);
  await runJobOn(worker);
});

test('a drain that a person has made in SLURM is shown, and "member resume" ends it', async () => {
  await exec(controller, `scontrol update nodename=${worker.name} state=drain reason='noisy fan'`);
  await untilStatus(
    controller,
    new RegExp(`^machines +drained +${worker.name} is drained: SLURM: noisy fan`, 'm'),
  );
  assert.match(await control(controller, 'member', 'resume', worker.name), /no longer drained/);
  await untilSettled(lab);
});

test("a lab's own check drains its member without ending a job, and an operator's drain outlasts it", async () => {
  const job = await sbatch(`-w ${worker.name} --wrap 'sleep 900'`);
  await untilOutput(controller, `squeue -h -j ${job} -o %T`, /RUNNING/);
  worker.writeFile(
    '/root/scratch',
    '#!/bin/sh\n[ -d /scratch/data ] || { echo /scratch/data is missing; exit 1; }\n',
  );
  await followDocs('Add a health check', shellOn(worker, '/root'));
  await untilNode(controller, worker.name, /^draining ClusterOS: failed health check: checks.d\/scratch/);
  await untilStatus(controller, /^health +failing +node-.: \S+scratch failed: \/scratch\/data is missing/m);
  await control(controller, 'member', 'drain', worker.name, '--reason', 'new fans', '--no-wait');
  await exec(worker, 'mkdir -p /scratch/data');
  await untilNode(controller, worker.name, /^draining ClusterOS: new fans$/m);
  assert.equal(await exec(controller, `squeue -h -j ${job} -o %T`), 'RUNNING\n');
  await exec(controller, `scancel ${job}; clusterctl member resume ${worker.name}`);
  await untilSettled(lab);
});

test('a check that fails everywhere is reported once, and jobs still run', async () => {
  for (const each of members)
    each.writeFile('/etc/clusteros/checks.d/typo', '#!/bin/sh\necho oops; exit 1\n', { mode: 0o755 });
  await untilStatus(
    controller,
    /^machines +ok[\s\S]*^health +failing +node-a, node-b and node-c: \S+typo failed: oops$/m,
  );
  await runJobOn(worker);
  for (const each of members) if (each !== worker) await exec(each, 'rm /etc/clusteros/checks.d/typo');
  await untilNode(controller, worker.name, /^drained/);
});

test('an operator can overrule a failing check', async () => {
  await control(controller, 'member', 'resume', worker.name);
  await runJobOn(worker);
  await untilStatus(controller, /^machines +ok[\s\S]*^health +warning .*typo failed/m);
  await exec(worker, 'rm /etc/clusteros/checks.d/typo');
  await untilSettled(lab);
});

const multiprocessing = `import multiprocessing, os, time
def take(lock): lock.acquire()
if __name__ == "__main__":
    context = multiprocessing.get_context("spawn")
    lock = context.Lock()
    open("/var/tmp/waiting", "w").close()
    while not os.path.exists("/var/tmp/logged-out"): time.sleep(0.2)
    child = context.Process(target=take, args=(lock,))
    child.start()
    child.join()
    print("exit code", child.exitcode)
`;

test("a Python multiprocessing job survives its user's logout", async () => {
  const [first] = members as [Host];
  first.writeFile('/opt/job.py', multiprocessing);
  const submit = `sbatch --mem=100 -w ${first.name} -o /var/tmp/result --wrap 'python3 /opt/job.py'`;
  const login = `${submit}; until [ -e /var/tmp/waiting ]; do sleep 0.2; done; loginctl list-users`;
  const ssh = 'ssh -i /root/key -o StrictHostKeyChecking=no ada@localhost';
  assert.match(await exec(first, `systemctl start ssh; ${ssh} "${login}"`), /20000 ada/);
  await untilOutput(first, 'loginctl list-users', /No users/);
  await exec(first, 'touch /var/tmp/logged-out');
  assert.match(await untilOutput(first, 'cat /var/tmp/result', /exit code/), /^exit code 0$/m);
});

test('a huge log does not stop a daemon from starting, and is cut down', async () => {
  const log = '/var/log/slurm/slurmd.log';
  await exec(worker, `truncate --size=600M ${log}; echo the end >>${log}; pkill -KILL -x "slurmd(-wlm)?"`);
  await untilOutput(worker, `tail -c 9999 ${log}.end`, /the end/);
  assert.ok(Number(await exec(worker, `stat -c %s ${log}`)) < 2 ** 20);
  await untilSettled(lab);
  await runJobOn(worker);
});

test('a member cannot be suspended until it is drained, and a second drain says what stopping it would break', async () => {
  const locks = 'systemd-inhibit --list --no-pager';
  assert.match(await exec(worker, locks), /ClusterOS .*sleep.* block/);
  assert.doesNotMatch(await control(controller, 'member', 'drain', worker.name), /Warning/);
  await untilOutput(worker, locks, /No inhibitors/);
  const second = members.find(each => each !== worker && each !== controller) as Host;
  const said = await control(controller, 'member', 'drain', second.name);
  assert.match(said, new RegExp(`no leader: a quorum needs 2 of 3 voters, and ${worker.name} is drained`));
  for (const { name } of [worker, second]) await control(controller, 'member', 'resume', name);
  await untilOutput(worker, locks, /ClusterOS/);
  await untilSettled(lab);
});

test('a member is not drained while its agent is stopped, or while slurmctld does not respond', async () => {
  const job = await sbatch(`-w ${worker.name} --wrap 'sleep 900'`);
  await untilOutput(controller, `squeue -h -j ${job} -o %T`, /RUNNING/);
  await exec(worker, 'systemctl stop node-agent');
  const stopped = await attempt(controller, `clusterctl member drain ${worker.name}`);
  assert.equal(stopped.exitCode, 7, stopped.text);
  assert.match(stopped.text, /may still have work/);
  await exec(
    controller,
    "nft 'table inet test { chain in { type filter hook input priority -10; iif != lo tcp dport 6817 drop; }; }'",
  );
  await exec(worker, 'systemctl start node-agent');
  const blind = await attempt(controller, `clusterctl member drain ${worker.name} --deadline 15s`);
  assert.equal(blind.exitCode, 7, blind.text);
  assert.match(
    await exec(controller, `clusterctl member show ${worker.name} -o json`),
    /"drainPhase": "draining"/,
  );
  await exec(controller, `nft delete table inet test; scancel ${job}`);
  assert.match(await control(controller, 'member', 'drain', worker.name), /is drained/);
  await control(controller, 'member', 'resume', worker.name);
  await untilSettled(lab);
});

const ownFiles = 'cat /etc/slurm/slurm.conf /etc/munge/munge.key; stat -c "%U %a" /etc/munge/munge.key';
let ownSetup = '';

test('a machine whose user slurm has another UID gets no jobs, and the fix is named', async () => {
  spare.writeFile('/etc/slurm/slurm.conf', 'ClusterName=handmade\n');
  await exec(
    spare,
    'echo the key of a cluster that was made by hand >/etc/munge/munge.key; usermod --uid 990 slurm',
  );
  ownSetup = await exec(spare, ownFiles);
  await exec(spare, 'systemctl start node-agent');
  const status = await untilStatus(
    controller,
    /^slurm +failing +node-d: the user slurm has UID 990 on this machine/m,
  );
  assert.equal((await attempt(spare, 'pidof slurmd')).exitCode, 1);
  const [, usermod = '', restart = ''] = /run "(usermod[^"]*)" and "([^"]*)"/.exec(status) ?? [];
  await exec(spare, `${usermod}; ${restart}`);
  await untilHealthy(spare);
  await runJobOn(spare);
});

test('a member that does not vote and has shut down is reported', async () => {
  await exec(spare, 'systemctl stop node-agent');
  await untilStatus(controller, /^machines +left +node-d was shut down/m);
  await exec(spare, 'systemctl start node-agent');
  await untilHealthy(spare);
});

test('a removed machine gets its own slurm.conf and munge key back', async () => {
  assert.doesNotMatch(spare.readFile('/etc/slurm/slurm.conf'), /handmade/);
  await control(controller, 'member', 'remove', spare.name, '--force', '--yes');
  await untilOutput(spare, 'systemctl is-active node-agent', /^(failed|inactive)/);
  assert.equal(await exec(spare, ownFiles), ownSetup);
});
