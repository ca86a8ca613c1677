// Snakemake, submitit and dask run unmodified from the shared home, while the controller moves and while its machine loses power.
import assert from 'node:assert/strict';
import { after, type TestContext } from 'node:test';
import { controllerOf, labTree, untilSettled } from '../../harness/cluster/cluster.ts';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { type People, startLab } from '../../harness/cluster/people.ts';
import { control, untilBooted } from '../../harness/cluster/systemd-cluster.ts';
import { wheelsOf, workflowPackages } from '../../harness/cluster/wheels.ts';
import { must } from '../../harness/command.ts';
import { exec } from '../../harness/exec.ts';
import { journey } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { stateCopied } from '../../harness/slurm/slurm-queue.ts';
import { waitFor } from '../../harness/wait-for.ts';

const step = journey();
let people: People;
/** Runs the workflows, and is never the controller. */
let login: Host;
let other: Host;
after(() => people?.lab.stop());

const ada = (script: string) => people.ssh('ada', login, script);

/** The first jobs of each workflow end during the fault, and the others are submitted after them. */
const sources = {
  Snakefile: `rule all:
    input: expand("second-{n}", n=[2, 3])
rule first:
    output: "first-{n}"
    resources: mem_mb=300, runtime=20
    shell: "until [ -e go ]; do sleep 1; done; echo {wildcards.n} > {output}"
rule second:
    input: "first-{n}"
    output: "second-{n}"
    resources: mem_mb=300, runtime=20
    shell: "cat {input} {input} > {output}"`,
  'gate.py': `import os, time
def square(x):
    while not os.path.exists("go"): time.sleep(1)
    return x * x`,
  'with_submitit.py': `import gate, submitit
executor = submitit.AutoExecutor(folder="logs", cluster="slurm")
executor.update_parameters(timeout_min=20, mem_gb=0.3, name="submitit")
first = [job.result() for job in executor.map_array(gate.square, [2, 3])]
print([job.result() for job in executor.map_array(gate.square, first)])`,
  'with_dask.py': `import gate, socket
from dask.distributed import Client
from dask_jobqueue import SLURMCluster
if __name__ == "__main__":
    with SLURMCluster(cores=1, memory="1GB", scheduler_options={"host": socket.gethostname()}) as cluster, Client(cluster) as client:
        cluster.adapt(minimum_jobs=1, maximum_jobs=1)
        print(sum(client.gather(client.map(gate.square, range(10)))))`,
  // Counts what a stricter engine would see.
  'poll.sh': `until [ -e stop ]; do
  for each in 'sacct -X' 'sacctmgr -n show user'; do $each >/dev/null && echo answered || echo FAILED; done; sleep 0.2
done`,
};

const commands = {
  snakemake: 'snakemake --executor slurm --slurm-requeue --jobs 2 >&2 && cat second-*',
  submitit: 'python with_submitit.py',
  dask: 'python with_dask.py',
  poll: 'bash poll.sh',
};

async function runThrough(t: TestContext, folder: string, fault: () => Promise<unknown>): Promise<void> {
  for (const [name, text] of Object.entries(sources))
    await ada(`mkdir -p ${folder}; cat >${folder}/${name} <<'END'\n${text}\nEND`);
  for (const [name, command] of Object.entries(commands))
    await ada(
      `. env/bin/activate; cd ${folder}; setsid --fork bash -c '{ ${command}; } >${name}.out 2>${name}.err; echo $? >${name}.end' &>/dev/null </dev/null`,
    );
  await untilOutput(login, 'squeue -h -o %j | sort', /^(?=.*dask)(?=.*submitit)(?=(.*?-\w{12}\n){2})/s);
  await fault();
  const output = (name: string) => ada(`cd ${folder}; tail -n 30 ${name}`);
  let seen = '';
  const haveEnded = async () => {
    seen = await ada(`cd ${folder}; tail -n 15 *.err; squeue; sacct -X; cat *.end 2>/dev/null | wc -l`);
    return seen.endsWith('\n3\n');
  };
  await waitFor(haveEnded, { what: 'the workflows to end', timeoutMs: 900_000, explain: () => seen });
  await ada(`touch ${folder}/stop`);
  t.diagnostic(await ada(`sort ${folder}/poll.out | uniq -c`));
  const results = await Promise.all(['snakemake', 'submitit', 'dask'].map(name => output(`${name}.out`)));
  assert.deepEqual(results, ['2\n2\n3\n3\n', '[16, 81]\n', '285\n'], seen);
  assert.equal(await ada(`cd ${folder}; sort -u poll.out; cat poll.err`), 'answered\n');
  await untilOutput(login, 'squeue -h; sacct -aXn -S now-1hour -o state | grep -E "PEND|RUN"', /^$/);
}

step('a user installs the three engines in her home', async () => {
  people = await startLab();
  const controller = await controllerOf(people.lab);
  [login, other] = [people.a, people.b, people.c].filter(each => each !== controller) as [Host, Host];
  must('cp', ['-a', wheelsOf(labTree(), workflowPackages), login.outside('/opt/wheels')]);
  await ada(
    `python3 -m venv env; env/bin/pip install -q --no-index -f /opt/wheels ${workflowPackages.join(' ')}`,
  );
});

step('they finish while the controller moves, and neither sacct nor sbatch ever fails', t =>
  runThrough(t, 'move', async () => {
    const submitting = ada(
      'touch move/go; until [ -e moved ]; do sbatch -Q --hold -J held --wrap true; sleep 0.05; done; scancel -n held',
    );
    await Promise.all([
      submitting,
      exec(login, `clusterctl service move slurm --to ${other.name} --timeout 2m`).finally(() =>
        ada('touch moved'),
      ),
    ]);
  }),
);

step('they finish through a power cut of the controller, whose last dump lacks their jobs', async t => {
  const { lab } = people;
  await untilSettled(lab);
  await exec(other, 'mount --bind /bin/false $(readlink -f /usr/bin/mariadb-dump)');
  await runThrough(t, 'cut', async () => {
    // slurm.md says what happens to a job that SLURM has not saved yet.
    const last = await ada("sbatch --parsable -J last-one -o /dev/null --mem=10 --wrap 'exit 3'");
    await untilOutput(other, 'grep -c last-one /var/lib/slurm/slurmctld/job_state', /^[1-9]/);
    await stateCopied(other, 2, async (host, args) => JSON.parse(await control(host, ...args, '-o', 'json')));
    await lab.powerOff(other.name);
    await ada('touch cut/go');
    await waitFor(async () => (await controllerOf(lab, login)) !== other, {
      what: 'a failover',
      timeoutMs: 180_000,
    });
    await lab.powerOn(other.name);
    await untilBooted(other);
    const record = `sacct -aXnP -j ${last.trim()} -o user,jobname,state,exitcode`;
    await untilOutput(login, record, /^ada\|last-one\|FAILED\|3:0\n$/);
  });
});
