// Runs the MPI and container jobs from docs/first-jobs.md on two members with systemd and shared home folders.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after } from 'node:test';
import { idForScancel } from '../../../src/integrations/slurm/controller/workload.ts';
import { done } from '../../harness/cluster/agent-service.ts';
import { control, startMembers } from '../../harness/cluster/systemd-cluster.ts';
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

async function saveBundleConfig(config: object): Promise<void> {
  lab.host('node-a').writeFile('/opt/config.json', JSON.stringify(config), { mode: 0o644 });
  await asAda('cp /opt/config.json bundle/config.json');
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
  await done(host, ['sh', '-ec', script]);
}

test('MPI programs can run on two members, even if both have the same address on a bridge like docker0', async () => {
  lab = await startMembers(2, 2);
  for (const each of lab.hosts) await addDecoy(each);
  const a = lab.host('node-a');
  await control(a, 'home', 'set', 'replicated', '--yes');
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

test('a container can run on two members without root privileges', async () => {
  const a = lab.host('node-a');
  a.writeFile('/opt/make-bundle.sh', fixture('make-bundle.sh'), { mode: 0o644 });
  await asAda('sh /opt/make-bundle.sh');
  assert.equal(await asAda('srun --mem=10 -N2 -n2 --container ~/bundle cat /etc/where'), 'inside\ninside\n');
  // docs/first-jobs.md describes these changes.
  const config = JSON.parse(await asAda('cat bundle/config.json'));
  config.mounts.push({ destination: '/cluster', source: '/cluster', type: 'none', options: ['rbind'] });
  const isolated = config.linux.namespaces as readonly { readonly type: string }[];
  config.linux.namespaces = isolated.filter(({ type }) => type !== 'network');
  await saveBundleConfig(config);
  await asAda("srun --mem=10 --container ~/bundle sh -c 'echo inside > /cluster/home/ada/written'");
  assert.equal(await asAda('cat written; stat -c %U written'), 'inside\nada\n');
  await asAda('printf "#!/bin/sh\\ncat /etc/where\\n" > job.sh');
  assert.equal(
    await asAda('sbatch --quiet --mem=10 --wait -o where --container ~/bundle job.sh && cat where'),
    'inside\n',
  );
});

test('two members can create the missing mount points of a shared container at the same time', async () => {
  const config = JSON.parse(await asAda('cat bundle/config.json'));
  for (let i = 0; i < 10; i++)
    config.mounts.push({ destination: `/data/${i}/a/b`, source: '/opt', type: 'none', options: ['rbind'] });
  await saveBundleConfig(config);
  // The members collide only occasionally, and mostly on a busy computer, so run several rounds.
  const round = 'rm -rf bundle/rootfs/data && srun --mem=10 -N2 -n2 --container ~/bundle cat /etc/where';
  for (let i = 0; i < 10; i++) assert.equal(await asAda(round), 'inside\ninside\n');
});

test('a mount point error is retried three times, but a failed job is not retried', async () => {
  const failing = await asAda("srun --mem=10 --container ~/bundle sh -c 'echo ran; exit 3'; echo $?");
  assert.equal(failing, 'ran\n3\n');
  // This bundle belongs to root, so the user cannot create mount points in it.
  const a = lab.host('node-a');
  await asAda('cp -a bundle /var/tmp/bundle && rm -r /var/tmp/bundle/rootfs/data');
  await done(a, ['chown', '-R', 'root', '/var/tmp/bundle']);
  const output = await asAda('srun --mem=10 -w node-a --container /var/tmp/bundle cat 2>&1; echo $?');
  assert.equal(output.match(/trying again/g)?.length, 3, output);
  assert.match(output, /Permission denied\n.*\n1\n$/);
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
