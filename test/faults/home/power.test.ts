// All three machines lose power and their unsynced data, under a job load and a syncing writer. The cluster must return without help.
import { asUser, atHome } from '../../harness/cluster/cluster.ts';
import { runJobOn, secondsSince, untilOutput } from '../../harness/cluster/observe.ts';
import { boot, SyncedWriter } from '../../harness/cluster/replicated.ts';
import { formCluster, startCluster, storageLab, storageMachines } from '../../harness/cluster/start.ts';
import { journey, waitForHealthy } from '../../harness/journey.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { waitFor } from '../../harness/wait-for.ts';

const test = journey(missingForKernel());
let lab: Lab;

const job = 'sleep 2; echo $SLURM_JOB_ID | dd of=jobs/$SLURM_JOB_ID conv=fsync status=none';
const submitter = `cd; for _ in {1..300}; do sbatch --parsable --mem=10 -o /dev/null --wrap '${job}'; sleep 1; done`;

test('three machines run jobs on replicated folders', async () => {
  lab = await startCluster({ ...storageMachines, hosts: 3 });
  await formCluster(lab.hosts, storageLab);
  await atHome(lab.host('node-a'), 'mkdir jobs');
});

for (const round of [0, 1, 2])
  test(`power cut ${round + 1}: the cluster returns by itself, with all synced content`, async t => {
    const [host, other] = [lab.hosts[round], lab.hosts[(round + 1) % 3]] as [Host, Host];
    const writing = await SyncedWriter.start(host, `round${round}`);
    const submitting = await other.spawn(asUser(submitter));
    const isBusy = () => writing.confirmed > 100 + 37 * round && submitting.stdout.length > 10;
    await waitFor(isBusy, { what: 'the load', timeoutMs: 300_000 });
    await Promise.all(lab.hosts.map(({ name }) => lab.powerOff(name)));
    const startMs = performance.now();
    await boot(lab, ...lab.hosts);
    await waitForHealthy(other);
    t.diagnostic(`healthy after ${secondsSince(startMs)} s, with ${writing.confirmed} synced records`);
    for (const each of lab.hosts) await writing.assertKept(each);
    await atHome(other, 'scancel --me');
    await untilOutput(other, 'squeue -h; echo end', /^end/);
    await runJobOn(host);
  });
