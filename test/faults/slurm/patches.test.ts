// Replaces Debian's SLURM with ours, and checks that it refuses what deploy/slurm/patches is about.
import assert from 'node:assert/strict';
import { copyFileSync, readFileSync } from 'node:fs';
import { after } from 'node:test';
import { asUser, missingForSoak, user } from '../../harness/cluster/cluster.ts';
import { installDeb } from '../../harness/cluster/installed-package.ts';
import { attempt, untilOutput } from '../../harness/cluster/observe.ts';
import { rebootingShell } from '../../harness/cluster/rebooting-shell.ts';
import { startCluster, usualLab } from '../../harness/cluster/start.ts';
import { configureCommand } from '../../harness/configure.ts';
import { exec } from '../../harness/exec.ts';
import { followDocs } from '../../harness/guide.ts';
import { journey, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { compileShim } from '../../harness/lab/shim.ts';
import { ownSlurmFile, ownSlurmNeeds } from '../../harness/slurm/own-slurm.ts';
import { controllerSeenBy } from '../../harness/slurm/slurm-controller.ts';

const step = journey(missingForSoak());
let lab: Lab;
let login: Host;
let worker: Host;
let controller: Host;
after(() => lab?.stop());

/** The types of I/O messages (io_hdr.h). */
const [stdin, stdout] = [0, 1];

/** A step on the worker that repeats its input. */
async function startEcho(name: string) {
  const srun = `srun --job-name=${name} --nodelist=${worker.name} --mem=50 --chdir=/ --unbuffered sh -c 'cat; sleep 1d'`;
  await login.spawn(asUser(`cd /tmp; touch ${name}.in; tail -f ${name}.in | ${srun} >${name}.out 2>&1`));
  const echo = (word: string) =>
    untilOutput(
      login,
      `echo ${word} | runuser -u ${user} -- tee -a /tmp/${name}.in >/dev/null; cat /tmp/${name}.out`,
      new RegExp(`^${word}$`, 'm'),
    );
  await untilOutput(login, `ls /tmp/${name}.in`, /^\/tmp/);
  await echo('started');
  const job = (await exec(login, `squeue --noheader --name=${name} --format=%i`)).trim();
  const stepd = (await exec(worker, `pgrep --full '^slurmstepd: .${job}[.]0'`)).trim();
  const srunPid = (await exec(login, `pgrep --oldest --full '^srun --job-name=${name} '`)).trim();
  return { echo, job, stepd, srun: srunPid };
}

/** The established TCP connections of a process. */
async function connectionsOf(host: Host, pid: string) {
  const table = await exec(host, 'ss --no-header --numeric --processes --tcp state established');
  const lines = table.matchAll(new RegExp(`\\S+:(\\d+) +\\S+:\\d+ .*pid=${pid},fd=(\\d+)`, 'g'));
  return [...lines].map(([, port, fd]) => ({ port, fd }));
}

async function announceLongMessage(host: Host, pid: string, type: number): Promise<void> {
  const connections = await connectionsOf(host, pid);
  assert.equal(connections.length, 1);
  host.writeFile(
    '/root/send.py',
    readFileSync(new URL('../../harness/fixtures/long-io-header.py', import.meta.url)),
  );
  await exec(host, `python3 /root/send.py ${pid} ${connections[0]?.fd} ${type}`);
}

const ports = { slurmctld: 6817, slurmd: 6818, slurmdbd: 6819 };
type Daemon = keyof typeof ports;
const hostOf = (daemon: Daemon) => (daemon === 'slurmd' ? worker : controller);
const logOf = (daemon: Daemon) => exec(hostOf(daemon), `cat /var/log/slurm/${daemon}.log`);
const pidOf = (daemon: Daemon) => exec(hostOf(daemon), `pgrep --oldest --exact "${daemon}(-wlm)?"`);

/** Sends a case of fixtures/slurm-request.py, and resolves with the answer. The daemon must survive it. */
async function request(daemon: Daemon, name: string, sender = user): Promise<string> {
  const before = await pidOf(daemon);
  const script = `python3 /opt/slurm-request.py ${hostOf(daemon).ip} ${ports[daemon]} ${name}`;
  const answer = await exec(login, `runuser -u ${sender} -- ${script}`);
  assert.equal(await pidOf(daemon), before, `${daemon} has ended after ${name}`);
  return answer.trim();
}

const tryAsUser = (script: string) => attempt(login, `cd /; timeout 100 runuser -u ${user} -- ${script}`);
const sacctmgr = 'sacctmgr --immediate --noheader --parsable2';

/** Submits a job that stays in the queue, and resolves with its ID. */
const submitWaiting = async (options: string) =>
  (
    await exec(login, asUser(`sbatch --parsable --begin=now+1days -o /dev/null ${options} --wrap true`))
  ).trim();

async function configure(settings: object): Promise<void> {
  await exec(login, configureCommand('slurm', settings, '--yes --timeout 5m'), { timeoutMs: 360_000 });
  await waitForHealthy(login);
  controller = lab.host(await controllerSeenBy(login));
}

step("doctor says that Debian's SLURM lacks the patches, until it is replaced", async () => {
  const slurm = await ownSlurmFile();
  const prepare = (host: Host) => (host.name === 'node-a' ? Promise.resolve() : installDeb(host, slurm));
  lab = await startCluster({ ...usualLab, accounting: false, packages: ownSlurmNeeds, prepare });
  [login, worker] = [lab.host('node-b'), lab.host('node-c')];
  const first = lab.host('node-a');
  assert.match(await exec(first, 'clusterctl doctor'), /this SLURM lacks the security patches/);
  copyFileSync(slurm, first.outside('/root/slurm.deb'));
  const values = { atlas: first.name, 'clusteros-slurm': '--yes ./slurm.deb' };
  await followDocs('Replace the SLURM of the distribution', rebootingShell(lab, first), { values });
  await waitForHealthy(first);
  assert.doesNotMatch(await exec(first, 'clusterctl doctor'), /security patches|CVE/);
  assert.equal(await exec(first, 'srun --nodes=3 hostname | sort | xargs'), 'node-a node-b node-c\n');
  controller = lab.host(await controllerSeenBy(first));
  const fixture = new URL('../../harness/fixtures/slurm-request.py', import.meta.url);
  login.writeFile('/opt/slurm-request.py', readFileSync(fixture), { mode: 0o644 });
});

step('too long a message to slurmstepd ends only the connection of that step', async () => {
  const [victim, bystander] = [await startEcho('to-stepd'), await startEcho('bystander')];
  const slurmd = await exec(worker, 'pgrep --exact "slurmd(-wlm)?"');
  await announceLongMessage(login, victim.srun, stdin);
  await untilOutput(
    worker,
    'cat /var/log/slurm/slurmd.log',
    /Closing the I\/O connection: a message of 1025 bytes/,
  );
  await untilOutput(worker, `ss -Htnp state established | grep -c pid=${victim.stepd},`, /^0$/m);
  await exec(worker, `kill -0 ${victim.stepd}`);
  await bystander.echo('unharmed');
  assert.equal(await exec(worker, 'pgrep --exact "slurmd(-wlm)?"'), slurmd);
  await exec(login, `scancel ${victim.job} ${bystander.job}`);
});

step('srun closes a connection on which too long a message is announced', async () => {
  const { stepd, job } = await startEcho('to-srun');
  await announceLongMessage(worker, stepd, stdout);
  await untilOutput(login, 'cat /tmp/to-srun.out', /error reading header: Message too long/);
  await login.run(['scancel', job]);
});

step("a stranger's connection with an absurd length does not end an srun", async () => {
  const { srun, echo, job } = await startEcho('greeted');
  const [{ port } = {}] = await connectionsOf(login, srun);
  // Of those without the step's key, only root gets past the firewall. cat ends when srun has closed the connection.
  await exec(
    login,
    `bash -c 'exec 3<>/dev/tcp/${login.ip}/${port}; printf "\\xff\\xff\\xff\\xff" >&3; cat <&3'`,
  );
  await echo('unharmed');
  await exec(login, `scancel ${job}`);
});

step('slurmd refuses a launch credential from another user than its owner', async () => {
  const { shim, remove } = compileShim('other-sender');
  login.writeFile('/usr/lib/other-sender.so', readFileSync(shim));
  remove();
  const launchAs = (sender: string) => {
    const srun = `srun --export=NONE --nodelist=${worker.name} /usr/bin/touch /root/by-${sender}`;
    // Without the patch, the task runs as root, and this srun never hears of its end.
    return attempt(
      login,
      `cd /; timeout --signal=KILL 60 env SENDER_UID=$(id -u ${sender}) LD_PRELOAD=/usr/lib/other-sender.so ${srun}`,
    );
  };
  await launchAs('root');
  const { text } = await launchAs(user);
  assert.equal(await exec(worker, 'ls /root/by-*'), '/root/by-root\n');
  assert.match(text, /Invalid job credential/);
});

step('slurmd does not wait for the Prolog of a job that the credential does not name', async () => {
  assert.match(await exec(worker, 'scontrol show config'), /^PrologFlags += .*Alloc/m);
  // No job has this ID. Without the patch, slurmd would wait for two minutes, and then drain the machine.
  const srun = `srun --export=NONE --mem=10 --nodelist=${worker.name} /usr/bin/true`;
  const { text } = await tryAsUser(`env NAMED_JOB=999999 LD_PRELOAD=/usr/lib/other-sender.so ${srun}`);
  assert.match(text, /Invalid job credential/);
  assert.match(await logOf('slurmd'), /job credential for .*, expected StepId=999999/);
  await exec(login, asUser(srun));
});

step('no listener unpacks a request without a credential, or with a reply in its header', async () => {
  const refusal = /Refusing a request that has no credential/;
  for (const daemon of ['slurmd', 'slurmctld'] as const) {
    assert.match(await request(daemon, 'ping', 'root'), /^ok/);
    assert.match(await request(daemon, 'with-reply', 'root'), /^(closed|error)/);
    assert.match(await request(daemon, 'no-credential'), /^(closed|error)/);
    assert.match(await logOf(daemon), refusal);
  }
  const port = `$(ss -Hltnp | sed -n "s/.*:\\([0-9]*\\) .*\\"salloc\\",pid=$PPID,.*/\\1/p" | head -1)`;
  const script = `python3 /opt/slurm-request.py ${login.ip} ${port} no-credential`;
  assert.match((await tryAsUser(`salloc --mem=10 sh -c '${script}'`)).text, refusal);
});

step('slurmd forwards a request only with a valid credential and a valid list', async () => {
  assert.equal(await request('slurmd', 'forward-wrong-credential'), 'closed');
  assert.equal(await request('slurmd', 'forward', 'root'), 'ok, forwarded to 1');
  // slurmd knows neither name, so it logs each attempt.
  assert.deepEqual((await logOf('slurmd')).match(/after-\w+-credential/g), ['after-valid-credential']);
  assert.equal(await request('slurmd', 'forward-miscounted', 'root'), 'ok, forwarded to 0');
  assert.equal(await request('slurmd', 'forward-long-list', 'root'), 'ok, forwarded to 0');
  const chain = 'sbcast --treewidth=1 /etc/hostname /tmp/sent && srun --treewidth=1 cat /tmp/sent';
  const received = await exec(login, asUser(`salloc --quiet --nodes=3 --mem=10 sh -c '${chain}'`));
  assert.equal(received, (await exec(login, 'cat /etc/hostname')).repeat(3));
});

step('slurmctld refuses incomplete messages', async () => {
  assert.equal(await request('slurmctld', 'signal-no-job'), 'error 2017');
  assert.equal(await request('slurmctld', 'empty-usage'), 'closed');
  assert.equal(await request('slurmctld', 'truncated-nodes'), 'closed');
});

step("without accounting, scancel --ctld refuses another user's job, and cancels one's own", async () => {
  const other = (await exec(login, 'sbatch --parsable --hold --chdir=/ --wrap true')).trim();
  const own = await submitWaiting('');
  assert.match((await tryAsUser(`scancel --ctld ${other}`)).text, /Access.permission denied/);
  await exec(login, asUser(`scancel --ctld ${own}`));
  assert.equal(await exec(login, `squeue --noheader --jobs=${other},${own} --states=PD -o %i`), `${other}\n`);
  await exec(login, `scancel ${other}`);
});

step('--mail-user takes only addresses, and they reach mail(1)', async () => {
  const job = await submitWaiting('--mail-type=END --mail-user=ada@lab.example,bob');
  for (const other of ['-v', '/tmp/x', 'ada,|x', 'ada bob']) {
    const commands = [
      `sbatch --wrap true --mail-user='${other}'`,
      `scontrol update job=${job} mailuser='${other}'`,
    ];
    for (const command of commands) assert.match((await tryAsUser(command)).text, /Invalid --mail-user/);
  }
  controller.writeFile('/usr/bin/mail', '#!/bin/sh\nprintf "<%s>" "$@" >/run/slurmctld/mailed\n', {
    mode: 0o755,
  });
  await exec(login, `scancel ${job}`);
  await untilOutput(controller, 'cat /run/slurmctld/mailed', /^<-s><Slurm [^>]+><ada@lab.example><bob>$/m);
});

step('a constraint may have more than 64 alternatives', async () => {
  await exec(login, `clusterctl member tag ${worker.name} a=b`);
  await untilOutput(login, `sinfo --noheader --nodes=${worker.name} --format=%f`, /\ba_b\b/);
  await waitForHealthy(login);
  const before = await pidOf('slurmctld');
  const alternatives = Array(240).fill('a_b').join('|');
  await exec(login, asUser(`srun --mem=10 --constraint='[${alternatives}]' true`));
  assert.equal(await pidOf('slurmctld'), before);
});

step('with --stepmgr, a step can name its job as an array task', async () => {
  const srun = 'srun --jobid="$SLURM_ARRAY_JOB_ID"_0 true';
  await exec(login, asUser(`sbatch --wait --stepmgr --array=0 --mem=10 -o /dev/null --wrap '${srun}'`));
});

step("only its owner and root get a running step's command line", async () => {
  await exec(
    login,
    asUser(`sbatch --mem=10 -o /dev/null -J private --wrap 'srun sh -c "sleep 1d" step-secret'`),
  );
  const show = 'scontrol --json show step; squeue --steps --json';
  await untilOutput(login, show, /step-secret/);
  assert.match(await exec(login, asUser(show)), /step-secret/);
  const seen = await exec(login, `runuser -u nobody -- sh -c '${show}'`);
  assert.match(seen, /"name": "sh"/);
  assert.doesNotMatch(seen, /step-secret/);
  await exec(login, 'scancel --name=private');
});

step('slurmdbd reads nothing from a connection without a valid greeting', async () => {
  const extra = [
    'MCSPlugin=mcs/account',
    'MCSParameters=enforced,noselect,privatedata',
    'PrivateData=jobs',
    'Licenses=only:1',
  ];
  await configure({ accounting: { enabled: true }, extra });
  assert.equal(await request('slurmdbd', 'greeting'), 'ok');
  assert.equal(await request('slurmdbd', 'no-greeting'), 'closed closed');
  assert.equal(await request('slurmdbd', 'greeting-no-credential'), 'error closed');
  assert.equal(await request('slurmdbd', 'greeting-with-ping'), 'closed');
  assert.match(await logOf('slurmdbd'), /begins with message type 1407.*contains message type 1008/s);
  assert.equal(await request('slurmdbd', 'truncated-statistics', 'root'), 'error');
});

step("a user whose name is an SQL pattern for another's does not get her records", async () => {
  await exec(login, 'clusterctl user add a_a');
  await waitForHealthy(login);
  await exec(login, asUser('srun --mem=10 true record-secret'));
  const records = 'sacct --allusers --parsable2 --format=submitline';
  await untilOutput(login, `runuser -u ${user} -- ${records}`, /record-secret/);
  await untilOutput(
    login,
    `runuser -u a_a -- sh -c 'cd /; srun --mem=10 true own-job; ${records}'`,
    /true own-job/,
  );
  assert.doesNotMatch(await exec(login, `runuser -u a_a -- ${records}`), /record-secret/);
});

step("a user cannot change the controller's address in the database", async () => {
  const address = () => exec(login, `${sacctmgr} show cluster format=controlhost,controlport`);
  const before = await address();
  assert.match(before, /^[\d.]+\|6817$/m);
  assert.equal(await request('slurmdbd', 'cluster-tres'), 'ok error closed');
  assert.equal(await address(), before);
});

step('a user can choose her default account, but not her name', async () => {
  await exec(login, `${sacctmgr} add account one,two; ${sacctmgr} add user ${user} account=one,two`);
  const change = `${sacctmgr} modify user ${user} set`;
  assert.match((await tryAsUser(`${change} newname=other`)).text, /only change your own default account/);
  await exec(login, asUser(`${change} defaultaccount=one`));
  assert.equal(
    await exec(login, `${sacctmgr} show user ${user} format=user,defaultaccount`),
    `${user}|one\n`,
  );
});

step('a coordinator can add an account, but no name with a backslash, and no missing list', async () => {
  await exec(login, `${sacctmgr} add coordinator account=one names=${user}`);
  await tryAsUser(`${sacctmgr} add account 'a\\b' parent=one`);
  await tryAsUser(`${sacctmgr} add user 'c\\d' account=one`);
  await exec(login, asUser(`${sacctmgr} add account plain parent=one`));
  const names = await exec(
    login,
    `${sacctmgr} show account format=account; ${sacctmgr} show user format=user`,
  );
  assert.match(names, /^plain$/m);
  assert.doesNotMatch(names, /\\/);
  assert.equal(await request('slurmdbd', 'associations-no-list'), 'ok error');
});

step("a backslash in a WCKey's name stays text", async () => {
  const current = () => exec(login, `${sacctmgr} show user root format=defaultwckey`);
  assert.equal(await request('slurmdbd', 'add-wckey', 'root'), 'ok ok ok');
  assert.equal(await current(), 'first\\\n');
  await exec(login, `${sacctmgr} add user root wckey=second`);
  await exec(login, `${sacctmgr} modify user root set defaultwckey='first\\'`);
  assert.equal(await current(), 'first\\\n');
  assert.doesNotMatch(await logOf('slurmdbd'), /SQL syntax/);
});

step("a job's label follows its account", async () => {
  const job = await submitWaiting('');
  assert.match(await exec(login, `scontrol show job ${job}`), /MCS_label=one/);
  await exec(login, asUser(`scontrol update job=${job} account=two`));
  assert.match(await exec(login, `scontrol show job ${job}`), /MCS_label=two/);
  await exec(login, `scancel ${job}`);
});

step('sprio shows a user the waiting jobs of her accounts, and no others', async () => {
  await exec(login, `${sacctmgr} add user root account=one`);
  // The first job takes the license, so the others wait.
  const submit = 'sbatch --parsable --chdir=/ -o /dev/null --mem=10 --licenses=only --wrap "sleep 1d"';
  const jobs = (await exec(login, `${submit}; ${submit}; ${submit}`)).trim().split('\n');
  await exec(login, `scontrol update job=${jobs[2]} account=one`);
  await untilOutput(
    login,
    'sprio --noheader --format=%i | xargs',
    new RegExp(`^${jobs[1]} ${jobs[2]}$`, 'm'),
  );
  assert.equal((await exec(login, asUser('sprio --noheader --format=%i'))).trim(), jobs[2]);
  await exec(login, `scancel ${jobs.join(' ')}`);
});

step('a waiting job can get a longer list of QOS', async () => {
  const names = Array.from({ length: 60 }, (_, at) => `q${at}`);
  await exec(login, `${sacctmgr} add qos ${names}`);
  const before = await pidOf('slurmctld');
  const job = await submitWaiting('--qos=q0,q1');
  await exec(
    login,
    asUser(`scontrol update job=${job} qos=${names}; scontrol update job=${job} starttime=now`),
  );
  await untilOutput(login, `scontrol show job ${job}`, /JobState=COMPLETED/);
  assert.equal(await pidOf('slurmctld'), before);
});
