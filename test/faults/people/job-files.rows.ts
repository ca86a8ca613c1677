// No job loses its output or its results, and none reads another machine's files. submission-files.test.ts has each rule's variants.
import assert from 'node:assert/strict';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { type Researchers, together } from '../../harness/cluster/researchers.ts';
import { exec } from '../../harness/exec.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';

const srun = 'srun -Q -i none --mem=10';
const sbatch = 'sbatch --mem=10';

async function replaceAndAppend({ a, ada, complete, submit, untilJob }: Researchers): Promise<void> {
  const outputsOf = async (job: string) => JSON.stringify((await untilJob(job, {})).outputs);
  const first = await complete(`${sbatch} -o result.csv -e errors --wrap 'echo stale; echo broken >&2'`);
  assert.match(await outputsOf(first), /stale.*broken/);
  const second = await complete(`${sbatch} --export=NONE -o result.csv -e errors --wrap 'echo fresh'`);
  assert.equal(await ada('cat result.csv errors'), 'fresh\n');
  assert.match(await outputsOf(first), new RegExp(`^(?!.*fresh).*job ${second} has written`));
  const cancelled = await submit(`${sbatch} --hold -o result.csv --wrap true`);
  await ada(`scancel ${cancelled}`);
  assert.doesNotMatch(await outputsOf(cancelled), /fresh/);
  assert.match(await outputsOf(second), /fresh/);
  const third = await complete(`${sbatch} --open-mode=append -o result.csv --wrap 'echo added'`);
  assert.equal(await ada('cat result.csv'), 'fresh\nadded\n');
  assert.match(await outputsOf(third), /"text":"added"/);
  await untilOutput(a, `sacct -nX -j ${third} -o extra%60`, /clusteros-earlier-bytes:6,6/);
}

async function replaceInOtherWays({ ada, complete }: Researchers): Promise<void> {
  await ada(`echo old | tee by-srun by-step by-file; : >variables; ${srun} -o by-srun echo new`);
  await together(
    () => complete(`${sbatch} -o /dev/null --wrap 'srun -o by-step echo new'`),
    () => complete(`${sbatch} -o by-file --export-file=variables --wrap 'echo new'`),
  );
  assert.equal(await ada('cat by-srun by-step by-file'), 'new\nnew\nnew\n');
}

/** A job that starts again appends, but only to its own lines. */
async function startAgain(lab: Researchers, file: string, options = ''): Promise<void> {
  const script = `echo attempt \${SLURM_RESTART_COUNT:-0}; [ $SLURM_RESTART_COUNT ] || sleep 600`;
  const job = await lab.submit(`rm -f ${file}; ${sbatch} -o ${file} ${options} --wrap '${script}'`);
  await untilOutput(lab.a, `cat ~ada/${file}`, /attempt 0/);
  await lab.ada(`scontrol requeuehold ${job}`);
  await untilOutput(lab.a, `squeue -h -j ${job} -o %T`, /PENDING/);
  if (file === 'taken') await lab.complete(`${sbatch} -o taken --wrap 'echo attempt of another job'`);
  await lab.startAgainNow(job);
  await lab.untilCompleted(job);
}

async function stayWithLocalFolder({ a, members, ada, complete, assertRefused }: Researchers): Promise<void> {
  const inFolder = 'cd /scratch/ada/run';
  for (const host of members) await ada(`mkdir -p /scratch/ada/run; ${inFolder}; hostname >input`, host);
  for (const host of members)
    assert.equal(await ada(`${inFolder}; ${srun} cat input`, host), `${host.name}\n`);
  const array = await complete(`${inFolder}; ${sbatch} -a 1-2 --wrap 'cat input'`);
  assert.equal(await ada(`${inFolder}; cat slurm-${array}_*`), 'node-a\nnode-a\n');
  assert.equal(await ada(`${inFolder}; ${srun} -w node-b cat input`), 'node-b\n');
  assert.match(await ada(`${inFolder}; ${srun} -x node-a cat input`), /^node-[bc]\n$/);
  for (const options of ['-N2', '-c 999'])
    await assertRefused(`${inFolder}; ${srun} ${options} cat input`, /--nodelist/);
  assert.equal(await exec(a, `cd /root; ${srun} -N3 hostname | sort | xargs`), 'node-a node-b node-c\n');
}

async function missFolder({ submit, untilJob }: Researchers, folder: string, options = ''): Promise<void> {
  const job = await submit(
    `mkdir -p ${folder}; cd ${folder}; ${sbatch} -w node-b ${options} --wrap 'echo 42 >result'`,
  );
  await untilJob(job, { state: 'FAILED', why: new RegExp(`${folder} is missing on node-b`) });
}

export function jobFileRows(row: Row<Researchers>): void {
  row(
    "a job replaces an earlier one's output, appends to its own, and reports only its own lines",
    async lab => {
      await together(
        () => replaceAndAppend(lab),
        () => replaceInOtherWays(lab),
        () => startAgain(lab, 'kept'),
        () => startAgain(lab, 'emptied', '--open-mode=truncate'),
        () => startAgain(lab, 'taken'),
      );
      assert.equal(
        await lab.ada('grep ^attempt kept emptied taken'),
        'kept:attempt 0\nkept:attempt 1\nemptied:attempt 1\ntaken:attempt 1\n',
      );
    },
  );

  row('a job that would lose its files is refused, and the ways out work', async lab => {
    const { ada, complete, assertRefused } = lab;
    await assertRefused(`${sbatch} -a 1-30 -o all.txt --wrap true`, /%a/);
    await assertRefused(`printf '#!/bin/sh\\n#SBATCH -a 1-3 -e %%x-%%A\\n' | ${sbatch}`, /%a.*--error/);
    for (const command of [
      `cd /tmp; ${sbatch} --wrap true`,
      `cd /tmp; ${srun} true`,
      'cd /dev/shm; salloc true',
      `${sbatch} -e /tmp/errors --wrap true`,
      'cd /tmp; clusterctl workspace start --jupyter --memory 100',
    ])
      await assertRefused(command, /deleted when it ends/);
    await together(
      () => complete(`${sbatch} -a 1-2 -w node-b --open-mode=append -o all.txt --wrap 'seq 20'`),
      () => complete(`${sbatch} -o place --wrap 'cd /tmp; srun pwd'`),
      () => ada(`cd /tmp; ${srun} --chdir=$HOME sh -c 'echo 42 >result'`),
    );
    assert.equal(await ada('wc -l <all.txt; cat place result; rm all.txt'), '40\n/tmp\n42\n');
  });

  row('a job in a local folder runs on that machine, and fails on one that lacks the folder', async lab => {
    const inScript = `${sbatch} -N2 -w node-a,node-b -o /dev/null --wrap 'cd $SLURM_TMPDIR; mkdir own; cd own; srun true'`;
    await together(
      () => stayWithLocalFolder(lab),
      async () => {
        await missFolder(lab, '/scratch/ada/loud');
        // This job finds the folder that SLURM has created for the output of the first.
        await missFolder(lab, '/scratch/ada/loud');
      },
      async () => {
        await missFolder(lab, '/scratch/ada/quiet', '-o /dev/null');
        await lab.assertRefused(`cd /scratch/ada/quiet; ${srun} -w node-b pwd`, /quiet is missing/);
        await lab.untilJob(await lab.submit(inScript), { state: 'FAILED' });
      },
    );
  });
}
