// Runs the scripts in examples/ with the real frameworks. Each host has a LAN of its own, a docker0, and its name at 127.0.1.1.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { atHome, loginPackages, missingForSoak } from '../../harness/cluster/cluster.ts';
import { startCluster, usualLab } from '../../harness/cluster/start.ts';
import { wheelsOf, workflowPackages } from '../../harness/cluster/wheels.ts';
import { must } from '../../harness/command.ts';
import { exec } from '../../harness/exec.ts';
import { debianTree } from '../../harness/lab/debian-tree.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(missingForSoak());
const packages = [...loginPackages, 'python3-torch'];
let lab: Lab;
after(() => lab?.stop());

async function atOwnSite(host: Host): Promise<void> {
  const lan = `192.168.${host.ip.split('.')[3]}`;
  await exec(
    host,
    `echo 127.0.1.1 ${host.name} >>/etc/hosts; : >/etc/resolv.conf
for each in docker0=172.17.0.1/16 lan0=${lan}.2/24; do
  name=\${each%=*}; ip link add $name type veth peer name $name-end; ip address add \${each#*=} dev $name; ip link set $name up; ip link set $name-end up
done
ip route replace default via ${lan}.1`,
  );
}

const run = (script: string) => atHome(lab.host('node-b'), `cd examples; ${script}`);
const batch = (file: string) =>
  run(`sbatch --wait --output=log ${file} >/dev/null || { cat log; false; }; cat log`);

test('PyTorch trains with DDP on two hosts', async t => {
  lab = await startCluster({ ...usualLab, packages, prepare: atOwnSite });
  await atHome(lab.host('node-b'), 'cp -r /usr/share/doc/clusteros/examples/jobs examples');
  const output = await batch('ddp.sh');
  t.diagnostic(output);
  const [first, second] = output.matchAll(/^(node-.): weight (\S+)/gm);
  assert.notEqual(first?.[1], second?.[1]);
  assert.equal(first?.[2], second?.[2]);
  assert.ok(Math.abs(Number(first?.[2]) - 3) < 0.1);
});

test('an MPI program runs on two hosts', async () => {
  assert.match(await batch('mpi.sh'), /^2 ranks$/m);
});

test("a job script's own choice of interfaces for MPI wins", async () => {
  const mpirun = 'mpirun --mca pml ob1 --mca btl tcp,self --mca btl_tcp_if_exclude lo,docker0,lan0 ./mpi_sum';
  assert.match(await batch(`--nodes=2 --ntasks=2 --wrap '${mpirun}'`), /^2 ranks$/m);
});

test('dask, submitit and Snakemake each finish a workflow', async () => {
  const wheels = wheelsOf(debianTree('trixie', packages), workflowPackages);
  must('cp', ['-a', wheels, lab.host('node-b').outside('/opt/wheels')]);
  await run(
    `python3 -m venv env; env/bin/pip install --no-index -f /opt/wheels ${workflowPackages.join(' ')}`,
  );
  const inEnv = (script: string) => run(`. env/bin/activate; ${script}`);
  assert.equal(await inEnv('python3 dask_sum.py'), '328350\n');
  assert.equal(await inEnv('python3 submitit_squares.py'), '[1, 4, 9]\n');
  assert.equal(
    await inEnv('snakemake --executor slurm --slurm-requeue --jobs 2 >&2; cat squares.txt'),
    '4\n9\n',
  );
});
