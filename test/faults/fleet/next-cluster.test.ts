// Machines leave their cluster, and begin or join another one. Nobody inherits a job or a file, and nothing is deleted.
import assert from 'node:assert/strict';
import { attempt, untilOutput } from '../../harness/cluster/observe.ts';
import { newMachines, startCluster } from '../../harness/cluster/start.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';

const step = journey();
const init = 'clusterctl init --no-tailscale --no-shared-homes --no-mpi';
const leave = 'clusterctl leave --yes --keep-packages';
let a: Host;
let b: Host;

const as = (host: Host, user: string, script: string) => asRoot(host, `runuser -l ${user} -c '${script}'`);

/** The user gets the UID 20000, and leaves a private file in each place. */
async function firstCluster(host: Host, user: string, options = ''): Promise<void> {
  await asRoot(host, `${init} ${options}; clusterctl user add ${user}; clusterctl wait --for healthy`);
  await untilOutput(host, `ls -d /scratch/${user}`, /^\/scratch/);
  await as(host, user, `umask 077; id -u | tee own /scratch/${user}/own >/var/tmp/own`);
}

step(
  'after leave and init, the queue and the history are empty, and the first user has a new ID',
  async () => {
    [a, b] = (await startCluster({ ...newMachines, hosts: 2 })).hosts as [Host, Host];
    await firstCluster(a, 'ada');
    await as(a, 'ada', 'srun true; sbatch --hold --wrap "echo of-ada"');
    await asRoot(a, 'clusterctl backup export old.json; cp /etc/clusteros/cluster.key old.key');
    assert.match(await asRoot(a, leave), /\/var\/lib\/slurm\/former-\S+: the queue and the history/);
    await asRoot(
      a,
      `${init}; clusterctl user add bob; clusterctl project add vision; clusterctl wait --for healthy`,
    );
    assert.equal(await asRoot(a, 'id -u bob; getent group vision'), '20001\nvision:x:20002:\n');
    assert.equal(await asRoot(a, 'squeue -h; sacct -anP -S now-1day -o uid | grep 20000 || true'), '');
    assert.equal(await as(a, 'bob', 'srun id -un'), 'bob\n');
    assert.equal(await asRoot(a, 'grep -rl of-ada /var/lib/slurm/former-*/slurmctld/hash.* | wc -l'), '1\n');
    const { exitCode, text } = await attempt(a, 'clusterctl user add eve --uid 20000');
    assert.equal(exitCode, 2, text);
    assert.match(text, /give eve the ID 20000, which owns the files of ada/);
  },
);

step('a restore gives people their IDs, and so their files', async () => {
  await asRoot(a, `${leave}; cp old.key /etc/clusteros/cluster.key; ${init} --no-accounting`);
  await asRoot(a, 'clusterctl backup restore --file old.json --yes; clusterctl wait --for healthy');
  assert.equal(await as(a, 'ada', 'cat own /scratch/ada/own /var/tmp/own'), '20000\n'.repeat(3));
});

step('a machine joins a cluster in which its former ID is somebody else', async () => {
  await firstCluster(b, 'carl', '--no-accounting');
  await asRoot(b, leave);
  const said = await asRoot(b, `env ${(await asRoot(a, 'clusterctl invite')).trim()} --yes 2>&1`);
  assert.match(said, /former-carl: \/var\/tmp/);
  await waitForHealthy(a);
  assert.equal(await asRoot(b, 'id -u ada'), '20000\n');
  await untilOutput(b, 'ls -d /scratch/ada', /^\/scratch/);
  assert.equal(
    await as(b, 'ada', 'find /cluster /scratch /var/tmp -name own -readable 2>/dev/null || true'),
    '',
  );
  assert.equal(
    await asRoot(b, 'cat /cluster/home/carl/own /scratch/.former/carl~20000/own /var/tmp/own'),
    '20000\n'.repeat(3),
  );
});
