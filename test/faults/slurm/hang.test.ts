// A slurmctld that accepts connections, and answers nothing.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { atHome, controllerOf } from '../../harness/cluster/cluster.ts';
import { secondsSince, untilOutput, untilStatus } from '../../harness/cluster/observe.ts';
import { startCluster, usualLab } from '../../harness/cluster/start.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';

const step = journey();
let lab: Lab;
let controller: Host;
let job = '';

const hang = () => asRoot(controller, 'systemd-run python3 /opt/hang.py $(pgrep --oldest --exact slurmctld)');
const assertJobRuns = async () =>
  assert.equal(await atHome(controller, `squeue -h -j ${job} -o %T`), 'RUNNING\n');

step('a hang is reported, and a restart ends it', async t => {
  lab = await startCluster(usualLab);
  controller = await controllerOf(lab);
  controller.writeFile(
    '/opt/hang.py',
    readFileSync(new URL('../../harness/fixtures/hang.py', import.meta.url)),
  );
  job = (await atHome(controller, 'sbatch --parsable --mem=10 --wrap "sleep 1h"')).trim();
  await untilOutput(controller, `squeue -h -j ${job} -o %T`, /RUNNING/);
  // slurmctld saves its queue every few seconds. What becomes of a job that it has not saved is in recovery.test.ts.
  await asRoot(controller, 'sleep 10');
  await hang();
  const startMs = performance.now();
  t.diagnostic(await untilStatus(controller, /^slurm +failing .*accepts connections, but does not answer/m));
  t.diagnostic(`reported after ${secondsSince(startMs)} s`);
  await waitForHealthy(controller);
  t.diagnostic(`healthy after ${secondsSince(startMs)} s`);
  assert.equal(await controllerOf(lab), controller);
  await assertJobRuns();
});

step('a second hang moves the controller', async t => {
  await hang();
  const startMs = performance.now();
  const elsewhere = new RegExp(`^controller +(?!${controller.name})\\S+ +ready`, 'm');
  await untilOutput(controller, 'clusterctl service show slurm', elsewhere);
  t.diagnostic(`moved after ${secondsSince(startMs)} s`);
  await waitForHealthy(controller);
  await assertJobRuns();
});
