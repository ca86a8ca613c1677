// ada and root have secrets in their command lines, and bob looks for them. The machine has real logind, polkit and node_exporter.
import assert from 'node:assert/strict';
import { databaseSocket, schema } from '../../../src/integrations/slurm/accounting/database.ts';
import { loginPackages } from '../../harness/cluster/cluster.ts';
import { attempt, untilOutput } from '../../harness/cluster/observe.ts';
import { fullLab, startCluster } from '../../harness/cluster/start.ts';
import { untilBooted } from '../../harness/cluster/systemd-cluster.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';

const step = journey();
let lab: Lab;
let a: Host;
let job = '';

/** Runs a script in a login. Resolves with all its output, also if it fails. */
async function login(user: string, script: string): Promise<string> {
  const ssh = `ssh -q -i /root/key -o StrictHostKeyChecking=no ${user}@localhost bash -l`;
  return (await attempt(a, `${ssh} 2>&1 <<'LOGIN'\n${script}\nLOGIN`)).text.trim();
}
const bob = (script: string) => login('bob', script);
const fetchScript = (url: string, body = 'None') =>
  `python3 -c 'from urllib.request import *; print(urlopen(Request("${url}", ${body}, {"Content-Type": "application/json"})).read().decode())'`;
const askPage = (name: string, body = {}) =>
  fetchScript(`http://127.0.0.1:7480/api/${name}`, `b${JSON.stringify(JSON.stringify(body))}`);
const untilProc = (pattern: RegExp) => untilOutput(a, 'findmnt -no FS-OPTIONS /proc', pattern);
const ourFiles = "find /etc -name '*clusteros-hide*' -printf '%f\\n' | sort -u";

const processDoors = [
  'ps axww',
  'cat /proc/[0-9]*/cmdline',
  'systemctl status --full',
  'systemctl status --full user.slice',
  'loginctl user-status --full ada',
  'systemd-cgls --full',
];
const startTraining = () =>
  login('ada', `nohup python3 -c 'import time; time.sleep(3000)' --token ps-secret >/dev/null 2>&1 &`);

step('a server has two users, one of whom runs a program and a job', async () => {
  const packages = [...loginPackages, 'polkitd', 'prometheus-node-exporter'];
  lab = await startCluster({
    ...fullLab,
    hosts: 1,
    members: 1,
    packages,
    prepare(host) {
      host.writeFile(
        '/etc/default/prometheus-node-exporter',
        'ARGS="--collector.disable-defaults --collector.processes"\n',
      );
      return asRoot(host, 'systemctl restart polkit prometheus-node-exporter');
    },
  });
  [a] = lab.hosts as [Host];
  await asRoot(a, 'clusterctl user add bob --ssh-key key.pub; clusterctl wait --for healthy');
  await startTraining();
  job = await login(
    'ada',
    `printf '#!/bin/sh\\nsrun sh -c "sleep 3000" step-secret\\n' >train.sh
sbatch --parsable --time=60 --mem=50 --export=ALL,TOKEN=job-secret train.sh argument-secret`,
  );
  await untilOutput(a, 'sacct -aP -o submitline', /step-secret/);
});

step("only she and root read a job's command line, and the queue and the usage stay open", async () => {
  assert.match(await login('ada', 'sacct -P -o submitline'), /job-secret.*argument-secret.*step-secret/s);
  // Debian's SLURM shows the line of a running step with --json. Our patch for that has its own test.
  const doors = [
    'sacct -aP -o all',
    `sacct -P -u ada -j ${job} -o all`,
    'sacct -a --json',
    `sacct -j ${job} --batch-script; sacct -j ${job} --env-vars; scontrol write batch_script ${job} -`,
    'scontrol -dd show job; scontrol show step',
    'squeue -o %all; squeue -s -o %all; squeue --json',
    `clusterctl job show ${job} -o json; clusterctl top -o json`,
    askPage('jobs'),
    askPage('job', { id: job }),
    fetchScript('http://127.0.0.1:7480/metrics'),
    'grep -rsaho "[a-z]*-secre[t]" --devices=skip /etc/slurm /run /var/lib/slurm /var/lib/clusteros* /var/log /var/spool',
  ];
  for (const door of doors) assert.doesNotMatch(await bob(door), /(job|argument|step)-secret/, door);
  assert.equal(await bob('squeue -h -o "%u %j"'), 'ada train.sh');
  assert.match(await bob('clusterctl top'), /ada/);
  assert.match(await bob('sshare -a'), /ada/);
  const usage = 'clusterctl user usage -o json | jq \'.[] | select(.user == "ada") | .coreHours > 0\'';
  assert.equal(await bob(usage), 'true');
  // sreport knows only the hours that are over, so the job and the cluster get two hours older.
  const older = (...columns: readonly string[]) => columns.map(each => `${each} = ${each} - 7200`);
  const sql = `UPDATE lab_job_table SET ${older('time_submit', 'time_eligible', 'time_start')} WHERE id_job = ${job};
UPDATE lab_event_table SET ${older('time_start')}`;
  await asRoot(
    a,
    `runuser -u slurm -- mariadb --socket=${databaseSocket} ${schema} -e '${sql}'; sacctmgr --immediate rollup now-4hours now`,
  );
  assert.match(await bob('sreport cluster UserUtilizationByAccount start=now-4hours end=now'), /ada/);
});

step('bob sees only his own processes, also in a job and through systemd', async () => {
  for (const door of processDoors) {
    assert.match((await attempt(a, door)).text, /ps-secret/, door);
    assert.doesNotMatch(await bob(door), /-secret/, door);
  }
  const users = 'ps -e -o user= | sort -u';
  assert.equal(await bob(users), 'bob');
  assert.equal(await bob(`srun -Q -i none --mem=50 --overcommit sh -c '${users}'`), 'bob');
  assert.match(await login('ada', 'ps axww'), /ps-secret/);
  // The agent reads files for him in its own mount namespace.
  const inAgent = 'nsenter --mount --target "$(systemctl show -P MainPID node-agent)"';
  assert.equal(
    await asRoot(a, `${inAgent} setpriv --reuid=bob --regid=bob --clear-groups sh -c '${users}'`),
    'bob\n',
  );
});

async function checkServices(): Promise<void> {
  assert.equal(await bob('loginctl show-session self -P Name'), 'bob');
  const ownService =
    'systemd-run --user --quiet --unit=own sleep 60; systemctl --user status own; systemctl --user stop own';
  assert.match(await bob(ownService), /active \(running\).*CGroup:.*sleep 60/s);
  assert.match(await bob('systemctl status ssh; echo "exit $?"'), /active \(running\).*exit 0$/s);
  // polkit looks at the process that asks. Its rules allow the first, and not the second.
  assert.equal(await bob('loginctl enable-linger && loginctl disable-linger && echo allowed'), 'allowed');
  assert.equal(
    await bob('pkcheck --process $$ --action-id org.freedesktop.login1.set-self-linger; echo $?'),
    '0',
  );
  assert.match(await bob('systemctl --no-ask-password restart ssh'), /authentication required/);
  const metrics = await untilOutput(a, fetchScript('http://127.0.0.1:9100/metrics'), /^node_processes_pids/m);
  assert.ok(Number(/^node_processes_pids (\d+)/m.exec(metrics)?.[1]) > 10, metrics);
}

step('logind, polkit, his own systemd, sudo and the monitoring still work', async () => {
  await checkServices();
  a.writeFile('/etc/sudoers.d/test', 'bob ALL=NOPASSWD: /usr/bin/ps\n', { mode: 0o440 });
  assert.match(await bob('sudo ps axww'), /ps-secret/);
});

step('only an administrator reads the command of "clusterctl run"', async () => {
  await asRoot(a, 'clusterctl run -- true run-secret');
  assert.match(await asRoot(a, 'clusterctl events'), /ran as root on node-a: "true run-secret"/);
  for (const door of [
    'clusterctl events -o json',
    'timeout 5 clusterctl events --watch',
    askPage('history'),
  ]) {
    const text = await bob(door);
    assert.match(text, /ran a command as root on node-a/, door);
    assert.doesNotMatch(text, /run-secret/, door);
  }
  const others = `clusterctl events --local -o json; clusterctl operations -o json; clusterctl status -o json
systemctl show 'clusteros-*'; grep -rsaho "run-secre[t]" --devices=skip /etc /run /var/lib/clusteros* /var/log`;
  assert.doesNotMatch(await bob(others), /run-secret/);
  await asRoot(a, 'clusterctl doctor bundle bundle.tar.gz');
  const kept = await asRoot(a, 'tar -xzOf bundle.tar.gz; journalctl -u node-agent -u "clusteros-*"');
  assert.doesNotMatch(kept, /(run|job|argument|step|ps)-secret/);
});

step("a job's name and its files cannot reorder or control bob's terminal or the page", async () => {
  const controls = /[\u202e\u2067\p{Cc}]/u;
  const oneLine = async (script: string) => (await bob(script)).replaceAll('\n', '');
  const named = await login(
    'ada',
    `sbatch --parsable --time=5 --mem=50 --hold -J 'a\u202eb\u001bc ניסוי' --comment='d\u2067e' --wrap true`,
  );
  assert.equal(await bob(`squeue -h -j ${named} -o %j`), 'a b c ניסוי');
  await login('ada', `scontrol update job ${named} Name='f\u202eg'`);
  assert.equal(await bob(`squeue -h -j ${named} -o %j`), 'f g');
  const written = await login('ada', `sbatch --parsable --time=5 --mem=50 -O -W -o 'h\u202ei' --wrap true`);
  for (const door of [`clusterctl job show ${written}`, askPage('job', { id: written })]) {
    const text = await oneLine(door);
    assert.match(text, /\/ada\/hi/, door);
    assert.doesNotMatch(text, controls, door);
  }
});

step('after a reboot, the processes are hidden before the agent starts', async () => {
  await asRoot(a, 'scancel -u ada; systemctl disable node-agent; sync');
  await lab.powerOff(a.name);
  await lab.powerOn(a.name);
  await untilBooted(a);
  assert.match(await asRoot(a, 'findmnt -no FS-OPTIONS /proc'), /hidepid=invisible/);
  await asRoot(a, 'systemctl enable --now node-agent');
  await waitForHealthy(a);
  await startTraining();
  for (const door of processDoors) assert.doesNotMatch(await bob(door), /-secret/, door);
  await checkServices();
});

step('a desktop that is installed later gets a usual /proc', async () => {
  const displayManager = '/etc/systemd/system/display-manager.service';
  await asRoot(a, `ln -s /usr/lib/systemd/system/getty@.service ${displayManager}`);
  await untilOutput(a, ourFiles, /^$/);
  for (const door of processDoors) assert.match(await bob(door), /ps-secret/, door);
  await asRoot(a, `rm ${displayManager}`);
  await untilProc(/hidepid=invisible/);
});

step("the owner's own line in fstab counts", async () => {
  await asRoot(a, "cp /etc/fstab fstab; echo 'proc /proc proc hidepid=noaccess 0 0' >>/etc/fstab");
  await untilProc(/hidepid=noaccess/);
  await untilOutput(a, ourFiles, /^clusteros-hide-processes.conf\n?$/);
  await asRoot(
    a,
    'sed -i s/noaccess/off/ /etc/fstab; mount -o remount,hidepid=off /proc; systemctl restart node-agent',
  );
  await untilOutput(a, ourFiles, /^$/);
  assert.match(await bob('ps axww'), /ps-secret/);
  await asRoot(a, 'cp fstab /etc/fstab');
  await untilProc(/hidepid=invisible/);
});

step('without the package, the machine is as it was', async () => {
  await asRoot(a, 'dpkg --remove clusteros');
  assert.equal(await asRoot(a, `findmnt -no FS-OPTIONS /proc; ${ourFiles}`), 'rw\n');
});
