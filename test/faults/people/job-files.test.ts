// No job loses its output or its results, and none reads another machine's files, under the default settings.
import assert from 'node:assert/strict';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { type People, startLab } from '../../harness/cluster/people.ts';
import { configureLine } from '../../harness/configure.ts';
import { exec } from '../../harness/exec.ts';
import { journey, waitForHealthy } from '../../harness/journey.ts';

const step = journey();
let people: People;

const ada = (script: string, host = people.a) => people.ssh('ada', host, script);
const srun = 'srun -Q -i none --mem=10';
const sbatch = 'sbatch -Q --mem=10';
const submit = async (options: string) => (await ada(`sbatch --parsable --mem=10 ${options}`)).trim();

async function assertRefused(script: string, why: RegExp): Promise<void> {
  const { exitCode, text } = await people.login('ada', people.a, script);
  assert.match(text, why, script);
  assert.notEqual(exitCode, 0, script);
}

async function release(job: string): Promise<void> {
  await untilOutput(people.a, `squeue -h -j ${job} -o %T`, /PENDING/);
  await ada(`scontrol update job=${job} StartTime=now; scontrol release ${job}`);
}

const untilEmpty = () => untilOutput(people.a, 'squeue -h', /^$/);

step('a lab has a user', async () => {
  people = await startLab();
});

step('the tasks of an array cannot share an output', async () => {
  await assertRefused(`${sbatch} -a 1-30 -o all.txt --wrap 'seq 20'`, /all\.txt.*%a/);
  await assertRefused(`printf '#!/bin/sh\\n#SBATCH -a 1-3 -e %%x-%%A\\n' | ${sbatch}`, /%a.*--error/);
  await ada(`${sbatch} -W -a 1-3 -o task-%a --wrap 'seq 20'`);
  await ada(`${sbatch} -W -a 1-3 -w node-b --open-mode=append -o all.txt --wrap 'seq 20'`);
  assert.equal(await ada('cat task-? | wc -l; wc -l <all.txt'), '60\n60\n');
});

step("a job replaces the output of an earlier one, and no report has the other's lines", async () => {
  const first = await submit(`-W -o result.csv -e errors --wrap 'echo stale; echo broken >&2'`);
  assert.match(await ada(`clusterctl job show ${first}`), /stale.*broken/s);
  const second = await submit(`-W --export=NONE -o result.csv -e errors --wrap 'echo fresh'`);
  assert.equal(await ada('cat result.csv errors'), 'fresh\n');
  assert.match(await ada(`clusterctl job show ${second}`), /fresh/);
  const report = await ada(`clusterctl job show ${first}`);
  assert.match(report, new RegExp(`result.csv: job ${second} has written to it too`));
  assert.doesNotMatch(report, /fresh/);
  const cancelled = await submit('--hold -o result.csv --wrap true');
  assert.doesNotMatch(await ada(`scancel ${cancelled}; clusterctl job show ${cancelled}`), /fresh/);
  assert.match(await ada(`clusterctl job show ${second}`), /fresh/);
});

step('so do a step, an srun, and a job with its variables from a file', async () => {
  for (const command of [
    `${srun} -o out echo new`,
    `${sbatch} -W -o /dev/null --wrap 'srun -o out echo new'`,
    `echo -n >variables; ${sbatch} -W -o out --export-file=variables --wrap 'echo new'`,
  ])
    assert.equal(await ada(`echo old >out; ${command}; cat out`), 'new\n', command);
});

step('a job that asks for it appends, and its report has only its own lines', async () => {
  const job = await submit(`-W --open-mode=append -o result.csv --wrap 'echo added'`);
  assert.equal(await ada('cat result.csv'), 'fresh\nadded\n');
  assert.match(await ada(`clusterctl job show ${job}`), /result\.csv:\n {2}added\n/);
  await untilOutput(people.a, `sacct -nX -j ${job} -o extra%60`, /clusteros-earlier-bytes:6,6/);
});

step('a job that starts again appends, but only to its own lines', async () => {
  const script = `--wrap 'echo attempt \${SLURM_RESTART_COUNT:-0}; [ $SLURM_RESTART_COUNT ] || sleep 600'`;
  const jobs = [];
  for (const options of ['-o kept', '-o plain --open-mode=truncate', '-o taken']) {
    const job = await submit(`${options} ${script}`);
    await untilOutput(people.a, `cat ~ada/${options.split(' ')[1]}`, /attempt 0/);
    await ada(`scontrol requeuehold ${job}`);
    jobs.push(job);
  }
  await untilOutput(people.a, 'squeue -h -o %T', /^(PENDING\n){3}$/);
  await ada(`${sbatch} -W -o taken --wrap 'echo attempt of another job'`);
  for (const job of jobs) await release(job);
  await untilEmpty();
  assert.equal(
    await ada('grep ^attempt kept plain taken'),
    'kept:attempt 0\nkept:attempt 1\nplain:attempt 1\ntaken:attempt 1\n',
  );
});

step('a job can have neither its folder nor its output in its own /tmp', async () => {
  for (const command of [
    `cd /tmp; ${sbatch} --wrap 'echo 42 >result'`,
    `cd /tmp; ${srun} touch result`,
    'cd /dev/shm; salloc true',
    `${sbatch} -e /tmp/errors --wrap true`,
    'cd /tmp; clusterctl workspace start --jupyter --memory 100',
  ])
    await assertRefused(command, /deleted when it ends/);
  assert.equal(await ada(`cd /tmp; ${srun} --chdir=$HOME sh -c 'echo 42 >result'; cat ~/result`), '42\n');
  assert.equal(await ada(`${sbatch} -W -o out --wrap 'cd /tmp; srun pwd'; cat out`), '/tmp\n');
});

step('a job in a local folder runs on that machine, unless it names another', async () => {
  const { a, b, c } = people;
  for (const host of [a, b, c]) await ada('mkdir /scratch/ada/run; hostname >/scratch/ada/run/input', host);
  const inFolder = 'cd /scratch/ada/run';
  for (const host of [a, b, c])
    assert.equal(
      await ada(`${inFolder}; ${srun} cat input; ${sbatch} -W -a 1-3 --wrap 'cat input'; cat slurm-*`, host),
      `${host.name}\n`.repeat(4),
    );
  assert.match(await ada(`${inFolder}; srun -i none true`), /run is only on node-a, so the job runs there/);
  assert.equal(await ada(`${inFolder}; ${srun} -w node-b cat input`), 'node-b\n');
  assert.match(await ada(`${inFolder}; ${srun} -x node-a cat input`), /^node-[bc]\n$/);
  await assertRefused(`${inFolder}; ${srun} -N2 cat input`, /needs several machines.*--nodelist/);
  await assertRefused(`${inFolder}; ${srun} -c 999 cat input`, /only on node-a.*--nodelist/);
  assert.equal(await exec(a, 'cd /root; srun -N3 hostname | sort | xargs'), 'node-a node-b node-c\n');
});

step('that holds for a machine with a new name too', async () => {
  await exec(people.a, 'clusterctl member rename node-c ceres --yes', { timeoutMs: 600_000 });
  await waitForHealthy(people.a);
  await untilOutput(people.c, `runuser -u ada -- ${srun} -D /scratch/ada/run cat input`, /^node-c\n$/);
});

step(
  "a lab's own JobFileAppend counts, and the accounting alone can tell the jobs' lines apart",
  async () => {
    const settings = '{ accounting: { enabled: true }, extra: [JobFileAppend=1, MinJobAge=2] }';
    await exec(people.a, configureLine('slurm', settings, '--yes --timeout 2m'));
    await waitForHealthy(people.a);
    const first = await submit(`-o log --wrap 'echo one'`);
    await untilEmpty();
    const second = await submit(`-o log --wrap 'echo two'`);
    await untilOutput(people.a, 'squeue -h -t all', /^$/);
    assert.equal(await ada('cat log'), 'one\ntwo\n');
    assert.match(await ada(`clusterctl job show ${first}`), new RegExp(`log: job ${second} has written`));
    assert.match(await ada(`clusterctl job show ${second}`), /log:\n {2}two\n$/);
  },
);

step('a file without the accounting does not turn it off unasked', async () => {
  const script = `clusterctl config show -o json | jq 'del(.slurm.accounting)' | clusterctl config apply -f - 2>&1`;
  const { exitCode, stdout } = await people.a.run(['bash', '-c', script]);
  assert.match(stdout, /turn off the accounting.*slurm\.accounting\.enabled/s);
  assert.notEqual(exitCode, 0);
  assert.equal(
    await exec(people.a, 'clusterctl config show -o json | jq .slurm.accounting.enabled'),
    'true\n',
  );
});
