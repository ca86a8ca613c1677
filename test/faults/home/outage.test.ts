// The only current copy of the shared folders is away for five minutes, so that this file fits into CI. MINUTES=60 makes it an hour.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { asUser, atHome } from '../../harness/cluster/cluster.ts';
import { attempt, secondsSince, untilOutput, untilStatus } from '../../harness/cluster/observe.ts';
import { blockReplication, boot, SyncedWriter } from '../../harness/cluster/replicated.ts';
import { startCluster, storageLab } from '../../harness/cluster/start.ts';
import { exec } from '../../harness/exec.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { waitFor } from '../../harness/wait-for.ts';

const step = journey(missingForKernel(), 2 * 3_600_000);
const minutes = Number(process.env.MINUTES ?? 5);
assert.ok(Number.isInteger(minutes) && minutes > 0, 'MINUTES must be a positive whole number');
let lab: Lab;
let a: Host;
let b: Host;
let c: Host;
let job: SyncedWriter;

step('the standby is away while the server writes and dies, and does not serve when it returns', async () => {
  lab = await startCluster(storageLab);
  [a, b, c] = lab.hosts as [Host, Host, Host];
  await asRoot(c, "ssh-keygen -q -t ed25519 -N '' -f key; mkdir -p .ssh; cat key.pub >>.ssh/authorized_keys");
  await lab.powerOff(b.name);
  await untilStatus(c, /only one current copy: node-b is offline/);
  // It keeps its mount, but its copy gets no resync.
  await blockReplication(a);
  await boot(lab, b);
  await untilOutput(b, 'cat /proc/mounts', / \/cluster nfs/);
  job = await SyncedWriter.start(c, 'job', 'srun --mem=50 -w node-c');
  const dirty = await b.spawn(asUser('cd; exec 3>dirty; echo open; sleep 20; yes >&3'));
  await waitFor(() => dirty.stdout.length > 0, { what: 'an open file' });
  await lab.powerOff(a.name);
  await untilStatus(c, /wait while node-a is off, because it has the only current copy/);
});

step(`for ${minutes} minutes, the agent, status and root's login respond, and jobs wait`, async () => {
  const agent = () => exec(c, 'systemctl show --property=MainPID node-agent');
  const [before, confirmed] = [await agent(), job.confirmed];
  await untilOutput(c, "sinfo -h -N -p main -o '%N %T' | xargs", /node-b drained.* node-c draining/);
  await asRoot(c, "runuser -u ada -- sbatch -D /cluster/home/ada --mem=10 --wrap 'echo late >late'");
  for (let minute = 0; minute < minutes; minute++) {
    await sleep(60_000);
    assert.match((await attempt(c, 'clusterctl status')).text, /wait while node-a is off/);
    assert.equal(await exec(c, 'ssh -q -i /root/key -o StrictHostKeyChecking=no localhost echo in'), 'in\n');
    assert.equal(await exec(c, 'squeue -h -o %T | sort | xargs'), 'PENDING RUNNING\n');
  }
  assert.equal(await agent(), before);
  assert.equal(job.confirmed, confirmed);
  assert.match(await exec(b, 'cat /proc/drbd'), /ro:Secondary/);
});

step('a member shuts down, although it has data for the server', async t => {
  const startMs = performance.now();
  await attempt(b, 'systemctl poweroff --no-block');
  await waitFor(() => !b.isOn, { what: 'the shutdown', timeoutMs: 900_000 });
  t.diagnostic(`off after ${secondsSince(startMs)} s`);
  await lab.powerOff(b.name);
});

step('the server returns, and the jobs go on', async t => {
  await boot(lab, a, b);
  await waitForHealthy(c);
  t.diagnostic(await job.finish(b));
  await untilOutput(c, 'squeue -h; echo end', /^end/);
  assert.equal(await atHome(b, 'cat late'), 'late\n');
});
