// Two users share three members with the built package. They log in with SSH from a machine that is not a member.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { missingForBrowser, openBrowser } from '../../harness/cluster/browser.ts';
import { controllerOf, missingForSoak, untilSettled } from '../../harness/cluster/cluster.ts';
import { attempt, untilNode, untilOutput, untilStatus } from '../../harness/cluster/observe.ts';
import { giveUv, newProject, type People, sciencePackages, startLab } from '../../harness/cluster/people.ts';
import { startWebhook } from '../../harness/cluster/webhook.ts';
import { configureLine } from '../../harness/configure.ts';
import { exec } from '../../harness/exec.ts';
import { cards } from '../../harness/gpu/recorded.ts';
import { giveCards } from '../../harness/gpu/stand-ins.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(missingForSoak() ?? missingForBrowser());
let people: People;
after(() => people?.lab.stop());

const ada = (script: string) => people.ssh('ada', people.a, script);
const bob = (script: string) => people.ssh('bob.b', people.b, script);

test('a user can read the state of the cluster, but can change nothing and read no secret', async () => {
  people = await startLab({ prepare: async host => host.name === 'node-c' && giveCards(host, [cards.t4]) });
  assert.match(await ada('clusterctl status; clusterctl top; clusterctl gpu list'), /HEALTHY.*node-c.*T4/s);
  await ada('for n in {1..40}; do clusterctl events; done');
  for (const command of [
    'member drain node-b --reason x',
    'user set ada --sudo',
    'backup export -',
    'backup password',
    'cluster notify test',
    'run -- id',
  ]) {
    const { exitCode, text } = await people.login('ada', people.a, `clusterctl ${command}`);
    assert.equal(exitCode, 4, `${command}: ${text}`);
    assert.match(text, /sudo/);
  }
});

test('a truncated key is refused, and a name with a dot gets its key from PuTTY in UTF-16', async () => {
  const { a, outside } = people;
  const cut = await attempt(
    a,
    'cut -c-60 /root/key.pub >/root/cut.pub; clusterctl user add eve --ssh-key /root/cut.pub',
  );
  assert.match(cut.text, /cut\.pub has an incomplete/);
  const key = await exec(
    outside,
    "ssh-keygen -q -t ecdsa -N '' -f /root/.ssh/id_ecdsa; ssh-keygen -e -f /root/.ssh/id_ecdsa",
  );
  a.writeFile('/root/bob.pub', Buffer.from(`\ufeff${key.replaceAll('\n', '\r\n')}`, 'utf16le'));
  await exec(a, 'clusterctl user add bob.b --ssh-key /root/bob.pub');
  assert.equal(await bob('whoami'), 'bob.b\n');
});

test("a user's one job starts before the rest of another user's 5,000 tasks", async () => {
  await untilOutput(people.a, 'sshare -a', /bob\.b/);
  const array = (await ada("sbatch --parsable --array=1-5000 -o /dev/null --wrap 'sleep 600'")).trim();
  // The one idle core is kept for the card.
  await untilOutput(people.a, 'sinfo -h -o %C', /^\d+\/1\//);
  await bob("sbatch -o /dev/null --wrap 'sleep 600'");
  await ada(`scancel ${array}_1`);
  await untilOutput(people.a, 'squeue -h -t R -o %u', /bob\.b/);
  // Once the use is counted, her tasks also wait for his array.
  await bob("sbatch --array=1-9 -o /dev/null --wrap 'sleep 600'");
  await untilOutput(people.a, 'squeue -h -t PD --sort=-p -o %u', /^bob\.b/);
  await exec(people.a, 'scancel -p main');
});

test('each job has its own /tmp, which is deleted without following links', async () => {
  const mount = await ada(
    `touch kept; srun -w node-b --tmp=1 sh -c 'cd $TMPDIR; ln -s ~ link; mkdir d; touch d/f; chmod 0 d; findmnt -n $PWD'`,
  );
  assert.match(mount, /^\/tmp .*\/ada\/\.tmpdirs\/\d+\]/m);
  await untilOutput(people.b, 'ls /scratch/ada/.tmpdirs', /^$/);
  await ada('test -e kept; touch /scratch/ada/own; ! ls /scratch/bob.b');
});

test('a uv project in the home folder runs on every node', async () => {
  await giveUv(people);
  const output = await ada(
    `${newProject}; uv add -q ${sciencePackages.join(' ')}; srun -N3 uv run -q train.py`,
  );
  assert.equal(output.match(/\/ada\/project\/\.venv$/gm)?.length, 3, output);
});

test('only its owner can enter a workspace and reach Jupyter in it, and nothing is left afterwards', async t => {
  const { c, outside } = people;
  const output = await ada('clusterctl workspace start --gpus 1 --time 4h');
  t.diagnostic(output);
  const [config = '', host] = /^Host (\S+)\n( {2}.*\n)+/m.exec(output) ?? [];
  await exec(outside, `echo '${config}' >>/root/.ssh/config`);
  assert.match(
    await exec(outside, `ssh ${host} 'echo $(hostname) $CLUSTEROS_WORKSPACE $CUDA_VISIBLE_DEVICES $TMPDIR'`),
    /^node-c \d+ 0 \/tmp\n$/,
  );
  await exec(
    outside,
    `scp /etc/hostname ${host}:copied; ssh ${host} 'setsid sleep 600 </dev/null &>/dev/null &'`,
  );
  await exec(
    outside,
    `systemd-run ssh -L 8888:localhost:8888 ${host} 'cd project && uv run --with jupyter-server jupyter server'`,
  );
  await untilOutput(
    outside,
    `python3 -c 'from urllib.request import urlopen; print(urlopen("http://localhost:8888/api").read())'`,
    /"version"/,
  );
  const port = (await ada('squeue --me -h -o %k')).trim();
  for (const name of ['ada', 'bob.b']) {
    const { text } = await attempt(
      outside,
      `ssh -o IdentitiesOnly=yes -i /root/.ssh/id_ecdsa -p ${port} ${name}@${c.ip} true`,
    );
    assert.match(text, /Permission denied \(publickey\)/);
  }
  assert.match(
    await ada('clusterctl workspace list; clusterctl workspace stop'),
    /workspace +\d+ +running +node-c/,
  );
  await untilOutput(c, 'pgrep -a -u ada; ls /scratch/ada/.tmpdirs; squeue -h', /^$/);
  await ada('clusterctl workspace start --machine node-b');
  assert.equal(await exec(outside, `ssh ${host} hostname`), 'node-b\n');
  await ada('clusterctl workspace stop');
});

test('usage counts GPUs, and user set changes shares, limits, groups and sudo', async t => {
  const { a } = people;
  const early = (
    await bob('sbatch --parsable --account=elsewhere --begin=now+1hour -o /dev/null --wrap true 2>/dev/null')
  ).trim();
  t.diagnostic(await followDocs('Share the cluster fairly', shellOn(a, '/root')));
  const [first] = JSON.parse(await bob('clusterctl user usage -o json'));
  assert.ok(
    first.user === 'ada' && first.gpuHours > 0 && first.coreHours > first.gpuHours,
    JSON.stringify(first),
  );
  assert.equal(first.homeBytes, null, 'only replicated folders know their sizes');
  // One core, one GPU, and the card's part of the memory, of which 4 GiB cost as much as a core.
  const allocated = await ada('sacct -XnP --units=M -o alloctres | grep gpu');
  const memoryMiB = Number(/mem=([\d.]+)M/.exec(allocated)?.[1]);
  assert.match(allocated, new RegExp(`billing=${17 + Math.floor(memoryMiB / 4096)},`));
  assert.match(await ada('sudo -n whoami; groups'), /^root\n.*vision/);
  await exec(a, 'clusterctl user set ada --no-sudo --max-jobs 1');
  assert.equal((await people.login('ada', a, 'sudo -n true')).exitCode, 1);
  await untilOutput(
    a,
    'sacctmgr -nP show assoc user=ada format=fairshare,grpjobs; scontrol show config',
    /^2\|1\n.*Enforce += \S*limits/s,
  );
  await ada("sbatch --array=1-2 -o /dev/null --wrap 'sleep 600'");
  await untilOutput(a, 'squeue -h -o %r', /AssocGrpJobsLimit/);
  await bob('srun true');
  await untilOutput(a, `scontrol update job=${early} starttime=now; scontrol show job ${early}`, /COMPLETED/);
  await ada('scancel --me');
});

test('the page shows disks, GPUs, failed jobs and the use of each person', async () => {
  await bob("! srun -J convert sh -c 'exit 3'");
  await ada("sbatch -J train --gres=gpu:1 -o /dev/null --wrap 'sleep 600'");
  await bob('sbatch -J evaluate --gres=gpu:1 --begin=now+600 -o /dev/null --wrap true');
  await using browser = await openBrowser(people.b);
  const page = await browser.newPage();
  const views = {
    machines: /GiB free.*Tesla T4.*°Cada \d+/,
    'jobs?state=failed': /convertbob\.bfailed/,
    people: /ada\d/,
  };
  for (const [view, hasText] of Object.entries(views)) {
    await page.goto(`http://127.0.0.1:7480/#/${view}`);
    await page.locator('main').filter({ hasText }).waitFor({ timeout: 180_000 });
  }
  await exec(people.a, 'scancel -p main');
});

test('limits and waiting jobs survive a move of the controller', async () => {
  const { a, lab } = people;
  const array = (await ada("sbatch --parsable --array=1-2 -o /dev/null --wrap 'sleep 600'")).trim();
  await untilOutput(a, 'squeue -h -t R -o %K', /^1\n$/);
  await exec(a, 'clusterctl service move slurm --timeout 2m');
  await untilSettled(lab);
  assert.equal(await ada('squeue -h -t R -o %K'), '1\n');
  await ada(`scancel ${array}_1`);
  await untilOutput(a, 'squeue -h -t R -o %K', /^2\n$/);
  await ada('scancel --me');
});

test('a job runs under an account that the lab has given its user, and otherwise under her own', async () => {
  const accountOf = (user: typeof ada) => user('srun --account=grant printenv SLURM_JOB_ACCOUNT');
  // A change of the users spares the five minutes until the agent looks again.
  await exec(
    people.a,
    'sacctmgr -i add account grant; sacctmgr -i add user bob.b account=grant; clusterctl user set bob.b --shares 3',
  );
  await untilOutput(
    people.b,
    'runuser -u bob.b -- srun -D / -A grant printenv SLURM_JOB_ACCOUNT',
    /^grant$/m,
  );
  assert.equal(await accountOf(bob), 'grant\n');
  assert.match(await accountOf(ada), /^srun: you have no account "grant" here.*\nclusteros\n$/);
});

test('the lab can change how many jobs a user may have', async () => {
  const confirming = (line: string) => shellOn(people.a, '/root')(`echo y | ${line}`);
  await followDocs('sacctmgr modify qos normal set MaxSubmitJobsPerUser=NUMBER', confirming, {
    values: { NUMBER: '100' },
  });
  await untilOutput(people.a, 'scontrol show assoc_mgr flags=qos', /MaxSubmitJobsPU=100\b/);
  const { text } = await people.login('ada', people.a, 'sbatch -H --array=1-101 --wrap true');
  assert.match(text, /QOSMaxSubmitJobPerUserLimit/);
});

test('a partition can have a number as its name', async () => {
  const settings =
    '{ accounting: { enabled: true }, partitions: [{ name: main, default: true }, { name: 2080 }] }';
  await exec(people.a, configureLine('slurm', settings, '--yes --timeout 2m'));
  await untilOutput(people.a, 'sinfo -h -p 2080 -t idle -o %D', /^3/);
  await ada('srun -p 2080 true');
});

test('a job that asks for mail gets a warning or a notification, and a lost leader is announced once', async t => {
  const { lab, a, b, outside } = people;
  const submit = 'sbatch --mail-type=END -J train -o /dev/null --wait --wrap true';
  assert.match(await ada(submit), /no mail will be sent/);
  a.writeFile('/root/webhook.txt', `${await startWebhook(outside)}\n`);
  await followDocs('Get notifications', shellOn(a, '/root'));
  assert.doesNotMatch(await ada(submit), /no mail/);
  await untilOutput(outside, 'cat /root/messages', /"job".*ada: .*train.*COMPLETED/);
  assert.doesNotMatch(
    await exec(b, 'clusterctl backup export -; clusterctl events; journalctl -u node-agent'),
    /hidden-path/,
  );
  const leader = lab.host(JSON.parse(await ada('clusterctl cluster leader -o json')).name);
  await exec(leader, 'systemctl stop node-agent');
  await untilOutput(outside, 'cat /root/messages', new RegExp(`needs attention.*${leader.name}`));
  await exec(leader, 'systemctl start node-agent');
  await untilSettled(lab);
  const all = await untilOutput(outside, 'cat /root/messages', /healthy again/);
  t.diagnostic(all);
  assert.deepEqual(all.match(/(?<="event":")\w+/g), ['test', 'test', 'job', 'attention', 'healthy']);
});

/** A lab host has no seat. */
const loginctl = `#!/bin/sh
case $1 in list-sessions) [ ! -e /run/seated ] || echo '2 1000 eve seat0 900 user tty2 no -' ;; *) printf 'Active=yes\\nClass=user\\nIdleHint=no\\n' ;; esac`;

test('a workstation takes no jobs while its owner is active, and a laptop gives up the controller', async () => {
  const { lab, a } = people;
  const host = await controllerOf(lab);
  host.writeFile('/usr/local/bin/loginctl', loginctl, { mode: 0o755 });
  host.writeFile('/run/seated', '');
  await followDocs('Add a workstation or a laptop', shellOn(a, '/root'), { values: { atlas: host.name } });
  await untilNode(a, host.name, /drained .*its owner is using it/);
  await untilStatus(a, /HEALTHY.*its owner is using it/s);
  await exec(host, 'rm /run/seated');
  await untilNode(a, host.name, /^idle/);
  await exec(a, `clusterctl member tag ${host.name} kind=laptop`);
  await untilOutput(
    a,
    'clusterctl service show slurm',
    new RegExp(`^controller +(?!${host.name})\\S+ +ready`, 'm'),
  );
});

test('a laptop takes no jobs on battery, is no spare voter, and can leave without an alarm', async () => {
  const { a, outside } = people;
  await exec(
    outside,
    `echo 'kind: laptop' >>/etc/clusteros/node.yaml
mkdir -p /run/class/power_supply/BAT0; cp -a /sys/class/net /run/class; mount --bind /run/class /sys/class
echo Discharging >/sys/class/power_supply/BAT0/status; systemctl start node-agent`,
  );
  await untilNode(a, outside.name, /drained .*it runs on battery/);
  assert.match(await ada('clusterctl cluster voters'), /node-d +observer/);
  await exec(outside, 'systemctl stop node-agent');
  await untilStatus(a, /HEALTHY.*node-d is away/s);
});
