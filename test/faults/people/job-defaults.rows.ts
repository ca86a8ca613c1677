// What a job gets by default, which jobs go first, and what a job learns if it cannot start.
import assert from 'node:assert/strict';
import { controllerOf } from '../../harness/cluster/cluster.ts';
import { attempt, untilOutput } from '../../harness/cluster/observe.ts';
import { changeSlurm, type Researchers, sleeper, together } from '../../harness/cluster/researchers.ts';
import { asRoot } from '../../harness/journey.ts';
import { scripted } from '../../harness/rows/faults.ts';
import type { Row, Run } from '../../harness/rows/shared-cluster.ts';

/** The cores that come with no card: two of node-a with two threads each, six of node-b, and two of node-c. */
const coresForAnyJob = 2 + 6 + 2;

/** sbatch's own words, which `ada` would leave out. */
const notesOf = async ({ a }: Researchers, options: string) =>
  (await attempt(a, `cd /; runuser -u ada -- sbatch --hold ${options} --wrap true >/dev/null`)).text;

const fillCards: Run<Researchers> = async ({ a, ada, submit, untilJob, untilRunning }) => {
  await untilOutput(a, 'scontrol show nodes | grep -c RestrictedCores', /^3$/m);
  const array = await submit(sleeper('-J cpu --array=1-5000'));
  await untilRunning('cpu', coresForAnyJob);
  await submit(sleeper('-J gpu --array=1-7 --gres=gpu:1'));
  await untilRunning('gpu', 6);
  const sizes = await asRoot(a, 'squeue -h -t running -n gpu -O tres-alloc:80 | uniq');
  assert.match(sizes, /^cpu=6,mem=1\.50G,\S+ *\n$/);
  for (const [options, fields] of Object.entries({
    '--gres=gpu:a6000:1': { why: /waits for 1 GPU.* of ada has 1 GPU on node-a, for at most 6d/, cores: 6 },
    '-w node-c --mem=10M': { why: /waits for 1 core.* of ada has \d cores? on node-c/ },
    '-w node-c --mem=5G': { why: /waits for 5G of memory/ },
    [`-d afterok:${array}`]: { why: new RegExp(`afterok:${array}`) },
  })) {
    const job = await submit(sleeper(options), 'bob');
    await untilJob(job, fields);
    await asRoot(a, `scancel ${job}`);
  }
  const mixed = await submit(sleeper('--hold : --mem=10'));
  await untilJob(`${mixed}+1`, { state: 'PENDING' });
  await ada(`scancel ${mixed}`);
  await untilJob(`${array}_1`, { fix: /TimeLimit\+=1-0.*up to 30-00:00:00/ });
  await ada('scancel -t pending -n gpu');
  const next = await submit(sleeper('-J only'), 'bob');
  await untilJob(next, { state: 'PENDING', expectedAtMs: /^[1-9]/ });
  await ada(`scancel ${array}_1`);
  await untilRunning('only', 1);
  // Once her use is counted, her tasks also wait for his array.
  await submit(sleeper('--array=1-9'), 'bob');
  await untilOutput(a, 'squeue -h -t pending -n cpu,wrap --sort=-p -o %u', /^bob/);
};

const changeSettings: Run<Researchers> = async cluster => {
  const { lab, a, b, ada, submit, inject, undo, untilRunning } = cluster;
  const limits = async () => {
    const note = await notesOf(cluster, '-J limited');
    const script = `squeue -h -n limited -o %l; scancel -n limited; srun -Q sh -c 'squeue -h -j $SLURM_JOB_ID -o %l'`;
    return `${note}${await ada(script)}`;
  };
  assert.match(await limits(), /7 days.*30 days\n7-00:00:00\n12:00:00\n$/);
  await submit(sleeper('-J gpu --array=1-6 --gres=gpu:1'));
  await untilRunning('gpu', 6);
  const controller = await controllerOf(lab);
  const slurmctld = () => asRoot(controller, 'cat /run/slurmctld/slurmctld.pid');
  const former = await slurmctld();
  const pid = '$(cat /run/slurmd.pid)';
  const resume = await inject(
    scripted(controller === b ? a : b, {
      cause: `kill -STOP ${pid}`,
      proof: `ps -o state= -p ${pid} | grep -q T`,
      cure: `kill -CONT ${pid}`,
    }),
  );
  const partitions = [{ name: 'main', default: true }, { name: 2080 }];
  await changeSlurm(a, undo, { defaultTime: '1-0', interactiveTime: '30', maxTime: '2-0', partitions });
  // A new slurmctld must schedule GPU jobs before it has heard of that machine's cards.
  const started = await slurmctld();
  assert.notEqual(started, former);
  await untilOutput(a, `squeue -h -j ${await submit(sleeper('--gpus=5'))} -o %r`, /Resources|Priority|Node/);
  assert.equal(await slurmctld(), started);
  await resume();
  await ada('scancel --me');
  assert.match(await limits(), /1 day\..*2 days\n1-00:00:00\n30:00\n$/);
  await ada('srun -p 2080 true');
};

const refusals = {
  '-p batch': /"batch".*background, gpu, main/,
  '--gres=gpu:h100:9': /node-a: 16 cores .*gpu:p400:1, gpu:a6000:1\n.*node-b: .*gpu:t4:3\n/,
  '-c 12': /node-b: 24 cores \(6 with each GPU, 6 for any job\)/,
  '-N1 --gpus=5': /gpu:t4:3/,
  '--gpus=1 --mem-per-gpu=400G': /M of memory/,
  '-N 4': /node-c: 8 cores/,
  '--mem=1T': /M of memory/,
  '--time=31-0': /30 days/,
  '--constraint=a100': /"a100".*gpu_nvidia/,
  '-w gpu01': /"gpu01".*node-a, node-b, node-c/,
  '--reservation=course': /reservation "course"/,
};

/** Without the signal at the start of its two minutes, the job would get one only when it is COMPLETING. */
const checkpointer = `#!/bin/bash
[ ! -e saved.$SLURM_JOB_ID ] || { echo resumed; exit; }
trap 'touch saved.$SLURM_JOB_ID; echo saved while $(squeue -h -j $SLURM_JOB_ID -o %T); exit' TERM
echo started
for _ in $(seq 600); do sleep 1 & wait; done`;

export function jobDefaultRows(row: Row<Researchers>): void {
  row(
    "GPU jobs fill every card behind 5,000 tasks, bob's job goes first, and a waiting job says why",
    fillCards,
  );

  row('a job that can never start learns what exists here, and one that can gets no warning', async lab => {
    for (const [options, text] of Object.entries(refusals))
      await lab.assertRefused(`sbatch ${options} --wrap true`, text);
    for (const options of [
      '--exclusive -N1 -n 20',
      '--overcommit -n 100',
      '--gpus=5',
      '-N1 -n 10 --gres=gpu:1',
    ])
      assert.equal(await notesOf(lab, `--time=5 ${options}`), '', options);
    await lab.ada(
      'sbatch --hold --time-min=8-0 --wrap true; sbatch --hold --partition=main,background --wrap true',
    );
    // --mem-per-cpu does not multiply with the cores that come with a GPU.
    const cores = `for each in 100M 500M 4G; do srun -Q -w node-b --gres=gpu:1 --mem-per-cpu=$each printenv SLURM_CPUS_ON_NODE; done`;
    assert.equal(await lab.ada(cores), '6\n3\n1\n');
  });

  row(
    'new time limits and a partition named by a number apply while a machine does not answer',
    changeSettings,
  );

  row(
    'a background job gives way after a signal, continues from its checkpoint, and keeps its log',
    async lab => {
      const { a, ada, submit } = lab;
      await ada(`install /dev/stdin count.sh <<'END'\n${checkpointer}\nEND\nrm -f {script,step}.log`);
      const sbatch = 'sbatch --partition=background --gres=gpu:1 -w node-a';
      const jobs = {
        script: await submit(`${sbatch} -o script.log count.sh`),
        step: await submit(`${sbatch} -o step.log --wrap 'srun count.sh'`),
      };
      await untilOutput(a, 'cat ~ada/{script,step}.log', /started\nstarted/);
      await lab.complete('sbatch -w node-a --gres=gpu:2 --wrap true', 'bob');
      await together(...Object.values(jobs).map(job => () => lab.startAgainNow(job)));
      for (const log of Object.keys(jobs))
        assert.match(
          await untilOutput(a, `cat ~ada/${log}.log`, /resumed/),
          /^started\n.*^saved while RUNNING\n.*^resumed\n$/ms,
        );
    },
  );
}
