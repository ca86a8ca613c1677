// Machines are switched off in order, with a plain poweroff. Nobody helps.
import assert from 'node:assert/strict';
import { atHome, controllerOf } from '../../harness/cluster/cluster.ts';
import { attempt, secondsSince, untilOutput, untilStatus } from '../../harness/cluster/observe.ts';
import { boot, rolesIn, SyncedWriter, shutDown } from '../../harness/cluster/replicated.ts';
import { startCluster, storageLab } from '../../harness/cluster/start.ts';
import { asRoot, joinCluster, journey, waitForHealthy } from '../../harness/journey.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';

const step = journey(missingForKernel());
let lab: Lab;
let a: Host;
let b: Host;

const otherOf = (host: Host) => (host === a ? b : a);

/** Queues jobs that each write one result. Resolves with their number so far. */
async function submit(host: Host, from: number): Promise<number> {
  const sbatch = `sbatch --mem=10 --output=/dev/null --wrap "sleep 25; echo $n >results/$n"`;
  await atHome(host, `mkdir -p results; for n in {${from + 1}..${from + 3}}; do ${sbatch}; done`);
  await untilOutput(host, `squeue -h -t running -w ${otherOf(host).name}`, /wrap/);
  return from + 3;
}

step('two machines keep the folders', async () => {
  lab = await startCluster({ ...storageLab, hosts: 3, members: 2 });
  [a, b] = lab.hosts as [Host, Host];
});

let jobs = 0;
for (const round of [1, 2, 3, 4, 5])
  step(`each is switched off and on under a writer and a queue, round ${round}`, async t => {
    for (const host of [a, b]) {
      const other = otherOf(host);
      const writer = await SyncedWriter.start(other, `${host.name}-${round}`);
      jobs = await submit(other, jobs);
      const startMs = performance.now();
      await shutDown(lab, host);
      const seconds = secondsSince(startMs);
      await writer.goesOn();
      assert.match(
        (await attempt(other, 'clusterctl status')).text,
        new RegExp(`^leader +ok +${other.name}`, 'm'),
      );
      await asRoot(other, 'squeue');
      await boot(lab, host);
      await waitForHealthy(other);
      t.diagnostic(`${host.name} was off after ${seconds} s; ${await writer.finish(host)}`);
    }
  });

step('every job has its result, and nothing counted as a crash', async () => {
  await untilOutput(a, 'squeue -h | wc -l', /^0/, 900_000);
  const expected = Array.from({ length: jobs }, (_, at) => `${at + 1}\n`).join('');
  assert.equal(await atHome(a, `cat results/{1..${jobs}}`), expected);
  assert.doesNotMatch(
    await asRoot(a, 'clusterctl events'),
    /serves the shared folders now, because|may have run twice/,
  );
});

step('both are off: the one that stopped last is needed, and status names it', async t => {
  await shutDown(lab, b);
  await atHome(a, 'echo last >note');
  await shutDown(lab, a);
  await boot(lab, b);
  t.diagnostic(
    await untilStatus(
      b,
      /node-a cannot be reached.*wait while node-a is off, because it has the only current copy/s,
    ),
  );
  await boot(lab, a);
  await waitForHealthy(b);
  assert.equal(await atHome(b, 'cat note'), 'last\n');
});

step('of three machines, the server hands the folders and the SLURM controller over', async t => {
  const c = lab.host('node-c');
  await joinCluster(c, a);
  await waitForHealthy(c);
  const { server } = await rolesIn(lab);
  if ((await controllerOf(lab)) !== server)
    await asRoot(c, `clusterctl service move slurm --to ${server.name} --timeout 3m`);
  const job = await SyncedWriter.start(c, 'three', 'srun --mem=50 -w node-c');
  await shutDown(lab, server);
  assert.match(
    await asRoot(c, 'clusterctl service show slurm'),
    new RegExp(`controller +(?!${server.name})node-. +ready`),
  );
  t.diagnostic(await job.finish(c));
  assert.doesNotMatch(await asRoot(c, 'clusterctl events'), /serves the shared folders now, because/);
  await boot(lab, server);
  await waitForHealthy(c);
});

step('whichever machine serves reboots again as soon as it is back', async t => {
  const c = lab.host('node-c');
  const writer = await SyncedWriter.start(c, 'reboots');
  for (let count = 0; count < 5; count++) {
    const { server } = await rolesIn(lab);
    await shutDown(lab, server);
    await boot(lab, server);
  }
  await waitForHealthy(c);
  t.diagnostic(await writer.finish(a));
});
