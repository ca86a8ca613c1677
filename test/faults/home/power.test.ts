// All three machines lose power and their unsynced data, under a job load and a syncing writer. The cluster must return without help.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { asUser, atHome, missingForSoak, shell } from '../../harness/cluster/cluster.ts';
import { runJobOn, secondsSince, untilOutput } from '../../harness/cluster/observe.ts';
import { untilBooted } from '../../harness/cluster/systemd-cluster.ts';
import { newFullLab, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const test = testUnless(missingForSoak(), 1_200_000);
let lab: Lab;
after(() => lab?.stop());

/** Appends to one file and creates another, and prints each number once both are synced. */
const writer = `import os, sys
os.chdir(os.path.expanduser("~"))
folder = sys.argv[1]
os.mkdir(folder)
log = os.open(f"{folder}/log", os.O_WRONLY | os.O_CREAT | os.O_APPEND)
for n in range(100000):
    new = os.open(f"{folder}/{n}", os.O_WRONLY | os.O_CREAT)
    for file in log, new:
        os.write(file, b"%d\\n" % n)
        os.fsync(file)
    os.close(new)
    print(n, flush=True)
`;
const job = 'sleep 2; echo $SLURM_JOB_ID | dd of=jobs/$SLURM_JOB_ID conv=fsync status=none';
const submitter = `cd; for _ in {1..300}; do sbatch --parsable --mem=10 -o /dev/null --wrap '${job}'; sleep 1; done`;

test('three machines run jobs on replicated folders', async () => {
  lab = await newFullLab(3);
  await atHome(lab.host('node-a'), 'mkdir jobs');
  for (const host of lab.hosts) host.writeFile('/opt/writer.py', writer);
  // A real machine has had its packages for longer than a few seconds.
  for (const host of lab.hosts) await shell(host, 'sync --file-system /');
});

for (const round of [0, 1, 2])
  test(`power cut ${round + 1}: the cluster returns by itself, with all synced content`, async t => {
    const [host, other] = [lab.hosts[round], lab.hosts[(round + 1) % 3]] as [Host, Host];
    const writing = await host.spawn(asUser(`exec python3 /opt/writer.py round${round}`));
    const submitting = await other.spawn(asUser(submitter));
    const isBusy = () => writing.stdout.length > 100 + 37 * round && submitting.stdout.length > 10;
    await waitFor(isBusy, { what: 'the load', timeoutMs: 300_000 });
    await Promise.all(lab.hosts.map(({ name }) => lab.powerOff(name)));
    const confirmed = [...writing.stdout];
    const startMs = performance.now();
    for (const { name } of lab.hosts) await lab.powerOn(name);
    for (const each of lab.hosts) await untilBooted(each);
    await waitForHealthy(other);
    t.diagnostic(`healthy after ${secondsSince(startMs)} s, with ${confirmed.length} synced records`);
    const expected = confirmed.map(line => `${line}\n`).join('');
    for (const each of lab.hosts) {
      assert.equal(await atHome(each, `head -n ${confirmed.length} round${round}/log`), expected);
      assert.equal(await atHome(each, `cd round${round}; cat {0..${confirmed.length - 1}}`), expected);
    }
    await atHome(other, 'scancel --me');
    await untilOutput(other, 'squeue -h; echo end', /^end/);
    await runJobOn(host);
  });
