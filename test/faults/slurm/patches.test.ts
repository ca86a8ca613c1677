// Replaces Debian's SLURM with ours, and checks that it refuses what deploy/slurm/patches is about.
import assert from 'node:assert/strict';
import { copyFileSync, readFileSync } from 'node:fs';
import { after } from 'node:test';
import { asUser, missingForSoak, user } from '../../harness/cluster/cluster.ts';
import { installDeb } from '../../harness/cluster/installed-package.ts';
import { attempt, untilOutput } from '../../harness/cluster/observe.ts';
import { rebootingShell } from '../../harness/cluster/rebooting-shell.ts';
import { startCluster, usualLab } from '../../harness/cluster/start.ts';
import { exec } from '../../harness/exec.ts';
import { Guide } from '../../harness/guide.ts';
import { journey, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { compileShim } from '../../harness/lab/shim.ts';
import { ownSlurmFile, ownSlurmNeeds } from '../../harness/slurm/own-slurm.ts';

const step = journey(missingForSoak());
const guide = new Guide('faults/slurm/patches.test.ts');
let lab: Lab;
let login: Host;
let worker: Host;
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

step("doctor says that Debian's SLURM lacks the patches, until it is replaced", async () => {
  const slurm = await ownSlurmFile();
  const prepare = (host: Host) => (host.name === 'node-a' ? Promise.resolve() : installDeb(host, slurm));
  lab = await startCluster({ ...usualLab, accounting: false, packages: ownSlurmNeeds, prepare });
  [login, worker] = [lab.host('node-b'), lab.host('node-c')];
  const first = lab.host('node-a');
  assert.match(await exec(first, 'clusterctl doctor'), /this SLURM lacks the security patches/);
  copyFileSync(slurm, first.outside('/root/slurm.deb'));
  const values = { atlas: first.name, 'clusteros-slurm': '--yes ./slurm.deb' };
  await guide.follow('Replace the SLURM of the distribution', rebootingShell(lab, first), { values });
  guide.assertFinished();
  await waitForHealthy(first);
  assert.doesNotMatch(await exec(first, 'clusterctl doctor'), /security patches|CVE/);
  assert.equal(await exec(first, 'srun --nodes=3 hostname | sort | xargs'), 'node-a node-b node-c\n');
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
  // cat ends when srun has closed the connection.
  await exec(
    login,
    `runuser -u nobody -- bash -c 'exec 3<>/dev/tcp/${login.ip}/${port}; printf "\\xff\\xff\\xff\\xff" >&3; cat <&3'`,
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
