// The workflows in examples/ run from the shared home while the controller moves, and while its machine then loses power.
import assert from 'node:assert/strict';
import { controllerOf } from '../../harness/cluster/cluster.ts';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { type Researchers, together } from '../../harness/cluster/researchers.ts';
import { workflowPackages } from '../../harness/cluster/wheels.ts';
import { exec } from '../../harness/exec.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot, waitForHealthy } from '../../harness/journey.ts';
import { powerCut, scripted } from '../../harness/rows/faults.ts';
import { askJson } from '../../harness/rows/problems.ts';
import type { Row, Run } from '../../harness/rows/shared-cluster.ts';
import { queueKept } from '../../harness/slurm/slurm-queue.ts';
import { waitFor } from '../../harness/wait-for.ts';

/** Every Python in a job waits here, so that the unchanged examples last until the power cut. */
const gate = `import os, time
for _ in range(600):
    if "SLURM_JOB_ID" not in os.environ or os.path.exists("/cluster/home/ada/flows/go"): break
    time.sleep(1)`;

const commands = {
  snakemake:
    'snakemake --executor slurm --slurm-requeue --jobs 2 --slurm-init-seconds-before-status-checks 3 >&2 && cat squares.txt',
  submitit: 'python3 submitit_squares.py',
  dask: 'DASK_JOBQUEUE__SLURM__INTERFACE=eth0 python3 dask_sum.py',
  // Counts what a stricter engine would see.
  poll: `for _ in $(seq 600); do [ ! -e stop ] || break
for each in "sacct -X" "sacctmgr -n show user"; do $each >/dev/null && echo answered || echo FAILED; done; sleep 0.5; done`,
};

async function startWorkflows({ a, ada }: Researchers): Promise<void> {
  await ada(`rm -rf flows; cp -r /usr/share/doc/clusteros/examples/jobs flows; cd flows
uv venv -q; uv pip install -q ${workflowPackages.join(' ')}
mkdir gate; cat >gate/sitecustomize.py <<'END'\n${gate}\nEND`);
  for (const [name, command] of Object.entries(commands))
    await ada(`cd flows; . .venv/bin/activate; export PYTHONPATH=$PWD/gate
setsid --fork bash -c '{ ${command}; } >${name}.out 2>${name}.err; touch ${name}.end' &>/dev/null </dev/null`);
  await untilOutput(a, 'squeue -h -o %j | sort', /^(?=.*dask)(?=.*submitit)(?=(.*?-\w{12}\n){2})/s);
}

async function assertResults({ a, ada }: Researchers): Promise<void> {
  let seen = '';
  const haveEnded = async () => {
    // A job of the lost machine would wait for two minutes.
    await exec(
      a,
      "squeue -h -o '%A %r' | awk '/BeginTime/ { print $1 }' | xargs -rI@ scontrol update job=@ StartTime=now",
    );
    seen = await exec(a, 'cd ~ada/flows; tail -n 15 *.err; squeue; find -maxdepth 1 -name "*.end" | wc -l');
    return seen.endsWith('\n3\n');
  };
  await waitFor(haveEnded, { what: 'the workflows to end', timeoutMs: 300_000, explain: () => seen });
  assert.equal(
    await ada('cd flows; cat snakemake.out submitit.out dask.out'),
    '4\n9\n[1, 4, 9]\n328350\n',
    seen,
  );
  assert.equal(await ada('cd flows; sort -u poll.out; cat poll.err'), 'answered\n');
}

/** No submission may fail meanwhile. */
async function moveController({ a, c, ada }: Researchers): Promise<void> {
  const submitting = `for _ in $(seq 600); do [ ! -e flows/moved ] || break; sbatch -Q --hold -J held --wrap true; sleep 0.2; done`;
  await together(
    () => ada(`${submitting}; scancel -n held`),
    () =>
      followDocs('Move the SLURM controller', shellOn(a, '/root'), { values: { atlas: c.name } }).finally(
        () => ada('touch flows/moved'),
      ),
  );
}

/** Returns a check that bob's limit and his waiting job have survived. */
async function limitBob({ a, bob, submit, undo }: Parameters<Run<Researchers>>[0]) {
  await asRoot(a, 'clusterctl user set bob --max-jobs 1');
  undo(() => asRoot(a, 'clusterctl user set bob --max-jobs none'));
  await untilOutput(a, 'scontrol show assoc_mgr users=bob flags=assoc', /GrpJobs=1\(/);
  const array = await submit("sbatch -w node-b --array=1-2 -o /dev/null --wrap 'sleep 900'", 'bob');
  const untilTasks = (states: RegExp) =>
    untilOutput(a, `squeue -h -r -j ${array} -o '%K %T %r' | sort`, states);
  const oneWaits = /^1 RUNNING.*\n2 PENDING AssocGrpJobsLimit\n$/;
  await untilTasks(oneWaits);
  return async () => {
    await untilTasks(oneWaits);
    await bob(`scancel ${array}_1`);
    await untilTasks(/^2 RUNNING/m);
    await bob(`scancel ${array}`);
  };
}

/** Returns a check of what became of two jobs on node-c. */
async function occupy({ a, submit, untilJob, startAgainNow }: Researchers) {
  const script = 'srun true && echo attempt $SLURM_RESTART_COUNT; [ $SLURM_RESTART_COUNT ] || sleep 900';
  const lost = await submit("sbatch --mem=50 --no-requeue -w node-c --wrap 'echo last words; sleep 900'");
  const again = await submit(`sbatch --mem=50 -w node-b,node-c -o attempts --wrap '${script}'`);
  await untilJob(lost, { outputs: /last words/ });
  await untilJob(again, { outputs: /attempt/ });
  return async () => {
    await untilJob(lost, { state: 'NODE_FAIL', why: /node-c was lost/, outputs: /last words/ });
    await untilJob(again, { state: 'PENDING', why: /node-c was lost/ });
    await startAgainNow(again);
    await untilOutput(a, 'cat ~ada/attempts', /^attempt 1$/m);
  };
}

export function workflowRows(row: Row<Researchers>): void {
  row(
    'Snakemake, submitit and dask finish through a move and a power cut of the controller',
    async cluster => {
      const { lab, a, c, ada, inject, shows, undo } = cluster;
      undo(() => ada('mkdir -p flows; touch flows/stop flows/go'));
      if ((await controllerOf(lab)) === c)
        await asRoot(a, 'clusterctl service move slurm --to node-b --timeout 2m');
      const assertLostJobs = await occupy(cluster);
      const assertLimit = await limitBob(cluster);
      await startWorkflows(cluster);
      await moveController(cluster);
      await waitForHealthy(a);
      assert.equal(await controllerOf(lab), c);
      // From now on, the last dump of the accounting lacks every new job.
      const dump = '$(readlink -f /usr/bin/mariadb-dump)';
      await inject(
        scripted(c, {
          cause: `mount --bind /bin/false ${dump}`,
          proof: '! mariadb-dump --version',
          cure: `! mountpoint -q ${dump} || umount ${dump}`,
        }),
      );
      const last = await cluster.submit("sbatch -J last-one -x node-c -o /dev/null --mem=10 --wrap 'exit 3'");
      await cluster.untilJob(last, { state: 'FAILED' });
      const running = (await exec(a, 'squeue -h -t running -u bob -o %i')).trim();
      await queueKept(c, running, 2, (host, args) => askJson(host, args.join(' ')));
      const powerOn = await inject(powerCut(c));
      await ada('touch flows/go');
      await shows(a, 'member-dead', { member: c.name });
      await waitFor(async () => (await controllerOf(lab)) !== c, { what: 'a failover', timeoutMs: 180_000 });
      await powerOn();
      await untilOutput(
        a,
        `sacct -aXnP -j ${last} -o user,jobname,state,exitcode`,
        /^ada\|last-one\|FAILED\|3:0\n$/,
      );
      await together(assertLostJobs, assertLimit);
      await assertResults(cluster);
      await untilOutput(a, 'squeue -h; sacct -aXn -S now-1hour -o state | grep -E "PEND|RUN"', /^$/);
    },
  );
}
