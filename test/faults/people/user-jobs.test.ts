// Runs MPI jobs, and jobs with awkward names, on two members with systemd and shared home folders.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after } from 'node:test';
import { idForScancel } from '../../../src/integrations/slurm/reports/workload.ts';
import { startCluster } from '../../harness/cluster/start.ts';
import { control } from '../../harness/cluster/systemd-cluster.ts';
import { exec } from '../../harness/exec.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { missingForSystemd } from '../../harness/lab/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

interface Overview {
  readonly jobs: readonly { readonly id: string; readonly user: string; readonly nodes: string }[];
  readonly jobsWaiting: number;
  readonly problems: readonly string[];
}

const test = testUnless(missingForSystemd(), 600_000);
let lab: Lab;
after(() => lab?.stop());

async function asAda(script: string): Promise<string> {
  const argv = ['runuser', '-u', 'ada', '--', 'sh', '-c', `cd && ${script}`];
  const { exitCode, stdout, stderr } = await lab.host('node-a').run(argv, { timeoutMs: 60_000 });
  assert.equal(exitCode, 0, `${script}: ${stdout}${stderr}`);
  return stdout;
}

const fixture = (name: string) =>
  readFileSync(new URL(`../../harness/fixtures/${name}`, import.meta.url), 'utf8');

/** Adds a network interface that has the same address on every machine, like Docker's bridge. MPI must not use it. */
async function addDecoy(host: Host): Promise<void> {
  const script = `ip link add docker0 type bridge
ip link add decoy type veth peer name decoy-peer
ip link set decoy master docker0 up
ip link set decoy-peer up
ip address add 172.17.0.1/16 dev docker0
ip link set docker0 up`;
  await exec(host, ['sh', '-ec', script]);
}

test('MPI programs can run on two members, even if both have the same address on a bridge like docker0', async () => {
  lab = await startCluster({ hosts: 2, members: 2, runsCheckout: true });
  for (const each of lab.hosts) await addDecoy(each);
  const a = lab.host('node-a');
  await control(a, 'home', 'set', '/lustre/lab', '--yes');
  await control(a, 'user', 'add', 'ada');
  a.writeFile('/opt/ring.c', fixture('ring.c'), { mode: 0o644 });
  await asAda('mpicc -o ring /opt/ring.c');
  const ranks = async (command: string) => (await asAda(command)).split('\n').filter(Boolean).sort();
  assert.deepEqual(await ranks('srun --mem=10 -N2 -n2 --mpi=pmix ./ring'), ['node-a', 'node-b']);
  await asAda('printf "#!/bin/sh\\nmpirun ./ring\\n" > job.sh');
  assert.deepEqual(await ranks('sbatch --quiet --mem=10 -N2 -n2 --wait -o ranks job.sh && cat ranks'), [
    'node-a',
    'node-b',
  ]);
});

test('clusterctl top lists the jobs, even if a name contains line breaks and separators', async () => {
  const a = lab.host('node-a');
  const name = 'a\\n99\\x1froot\\x1fRUNNING';
  const id = await asAda(
    `sbatch --parsable --mem=10 -N2 --job-name="$(printf '${name}')" --wrap 'sleep 1000'`,
  );
  const state = () => asAda(`squeue --noheader --job ${id.trim()} --format %T`);
  await waitFor(async () => (await state()) === 'RUNNING\n', { what: 'the job to start' });
  const waiting = await asAda('sbatch --parsable --mem=10 --array=1-99:2%2 --begin=now+1hour --wrap true');
  // If SLURM responds too slowly, `top` reports a problem instead of the jobs.
  const top = () => control(a, 'top', '-o', 'json');
  const { jobs, jobsWaiting } = await waitFor(
    async () => {
      const overview = JSON.parse(await top()) as Overview;
      return overview.problems.length === 0 && overview;
    },
    { what: '"clusterctl top" to report no problems', explain: top },
  );
  assert.deepEqual(
    jobs.map(each => [each.id, each.user, each.nodes]),
    [
      [id.trim(), 'ada', 'node-a,node-b'],
      [`${waiting.trim()}_[1-99:2%2]`, 'ada', ''],
    ],
  );
  assert.equal(jobsWaiting, 50);
  await asAda(`scancel '${idForScancel(jobs[1]?.id ?? '')}'`);
  assert.equal(await asAda('squeue --noheader --states PENDING'), '');
  await asAda(`scancel ${id.trim()}`);
});
