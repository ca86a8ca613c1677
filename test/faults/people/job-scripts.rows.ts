// Job scripts in the style of universities' guides, those in examples/, and the things that such scripts take for granted.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { jobIn, type Researchers, together } from '../../harness/cluster/researchers.ts';
import { followDocs, replaced, shellOn } from '../../harness/guide.ts';
import { asRoot } from '../../harness/journey.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';

const guides = new URL('../../harness/fixtures/guides/', import.meta.url);
const examples = '/usr/share/doc/clusteros/examples/jobs';
const srun = 'srun -Q -i none';

/** The only changes to the guides' scripts. */
const siteNames = { batch: 'main', a100: 't4', 'GCC/13.2.0': 'gcc', 'OpenMPI/4.1.6': 'openmpi' };

/** Gives ada a folder with the scripts, and returns functions that work there. */
async function openFolder({ a, ada, atTerminal, untilCompleted }: Researchers, folder: string) {
  for (const name of readdirSync(guides))
    a.writeFile(`/opt/guides/${name}`, replaced(readFileSync(new URL(name, guides), 'utf8'), siteNames));
  await ada(
    `rm -rf ${folder}; mkdir ${folder}; cp /opt/guides/* ${folder}; cp -r ${examples} ${folder}/examples`,
  );
  // MPI would complain about the stand-ins for the processors.
  const enter = `cd ${folder}; export HWLOC_HIDE_ERRORS=2`;
  const type = (script: string) => atTerminal(`${enter}; ${script}`);
  /** Runs a job that must succeed, and resolves with what `then` prints. */
  async function batch(script: string, then: string, shell = atTerminal): Promise<string> {
    await untilCompleted(jobIn(await shell(`${enter}; ${script}`)));
    return await ada(`cd ${folder}; ${then}`);
  }
  return { type, batch };
}

type Folder = Awaited<ReturnType<typeof openFolder>>;

async function offerModules({ a }: Researchers): Promise<void> {
  await followDocs('Offer modules', shellOn(a, '/root'));
  await asRoot(
    a,
    `cd /cluster; echo 'setenv("CC", "gcc")' >modules/gcc.lua; touch modules/openmpi.lua
printf '#!/bin/sh\\necho aligned\\n' | install -D /dev/stdin software/aligner-2.1/bin/aligner`,
  );
}

/** In a clean environment, without a login shell, and by sh. */
async function findModules({ ada }: Researchers, { batch }: Folder): Promise<void> {
  const finds = async (log: string, script: string, shell?: typeof ada) =>
    assert.equal(
      await batch(script.replace('sbatch', `sbatch -o ${log}`), `cat ${log}`, shell),
      'aligned\n',
      script,
    );
  const sourcing = `echo 'module load aligner' >setup; printf '#!/bin/bash -eu\\n. ./setup\\naligner\\n' | sbatch`;
  await together(
    async () => assert.equal(await batch('sbatch modules.sh', 'cat align.out'), 'aligner/2.1\naligned\n'),
    () => finds('plain', "sbatch --wrap 'module load aligner && aligner'", ada),
    () => finds('wrapped', "sbatch --wrap 'module load aligner && aligner'"),
    () => finds('short', "sbatch --wrap 'ml aligner && aligner'"),
    () => finds('sourced', sourcing, ada),
  );
}

async function runMpi({ type, batch }: Folder): Promise<void> {
  assert.equal(await batch('sbatch mpi.sh', 'cat ranks.out'), '2 ranks\n');
  // srun starts one program, and not one for each task.
  assert.equal(
    await type(`${srun} -N2 ./ranks; ${srun} sh -c './ranks; ./ranks'`),
    '2 ranks\n1 ranks\n1 ranks\n',
  );
  const twoRanks = async (log: string, script: string) =>
    assert.match(await batch(`cd examples; sbatch -N2 -o ~-/${log} ${script}`, `cat ${log}`), /^2 ranks$/m);
  const ownChoice = '--mca pml ob1 --mca btl tcp,self --mca btl_tcp_if_exclude lo,docker0,lan0';
  await together(
    () => twoRanks('example', 'mpi.sh'),
    () => twoRanks('by-mpirun', "-n2 --wrap 'mpirun ../ranks'"),
    () => twoRanks('own-choice', `-n2 --wrap 'mpirun ${ownChoice} ../ranks'`),
  );
}

async function resumeFromCheckpoint({ a, startAgainNow }: Researchers, { type }: Folder): Promise<void> {
  const job = jobIn(await type('sbatch pytorch.sh'));
  const log = 'cat ~ada/torch/train.out';
  await untilOutput(a, log, /trained/);
  await type(`scancel --batch --signal=USR1 ${job}`);
  await startAgainNow(job);
  assert.match(
    await untilOutput(a, log, /resumed/),
    /^attempt 0 on node-a with GPU 0\ntrained\nsaved\n.*attempt 1 on node-a.*\nresumed with weight 3\.0\n$/s,
  );
}

async function trainOnTwoMachines({ batch }: Folder): Promise<void> {
  // Gloo cannot read the stand-ins for the cards of node-a.
  const output = await batch('cd examples; sbatch -x node-a -o log ddp.sh', 'cat examples/log');
  const [first, second] = output.matchAll(/^(node-.): weight (\S+)/gm);
  assert.notEqual(first?.[1], second?.[1], output);
  assert.equal(first?.[2], second?.[2]);
  assert.ok(Math.abs(Number(first?.[2]) - 3) < 0.1, output);
}

/** It must inherit neither the memory nor the step of the job that submits it. */
async function submitFromJob(
  { untilCompleted }: Researchers,
  { batch }: Folder,
  launcher: string,
): Promise<void> {
  const script = `printf '#!/bin/sh\\nsrun echo ran\\nenv | grep -e ^SLURM_STEP -e ^PMIX_\\ntrue\\n' >${launcher}.sh
sbatch -w node-b --mem=100 -c2 -o ${launcher}.outer --wrap '${launcher} sbatch -w node-c -o ${launcher}.inner ${launcher}.sh'`;
  await untilCompleted(jobIn(await batch(script, `cat ${launcher}.outer`)));
}

export function jobScriptRows(row: Row<Researchers>): void {
  row('scripts with arrays, modules, OpenMP, MPI and scrontab run as on other clusters', async lab => {
    const { a, ada, undo } = lab;
    await offerModules(lab);
    const folder = await openFolder(lab, 'guides');
    const { batch } = folder;
    await ada("echo '* * * * * echo on time >~/guides/cron' | scrontab -");
    undo(() => ada('scrontab -r'));
    await together(
      async () =>
        assert.equal(
          await batch('seq 2 5 >values.txt; sbatch array.sh', 'cat square_?.txt'),
          '4\n9\n16\n25\n',
        ),
      async () => assert.equal(await batch('sbatch -w node-b openmp.sh', 'cat threads.out'), '2 threads\n'),
      () => findModules(lab, folder),
    );
    await runMpi(folder);
    await untilOutput(a, 'cat ~ada/guides/cron', /on time/);
  });

  row('PyTorch trains on two machines, and continues from its checkpoint', async lab => {
    const folder = await openFolder(lab, 'torch');
    await together(
      () => resumeFromCheckpoint(lab, folder),
      () => trainOnTwoMachines(folder),
    );
  });

  row('a job can submit jobs, and salloc, seff and the partition gpu work', async lab => {
    const folder = await openFolder(lab, 'habits');
    const { type } = folder;
    const salloc = `echo 'echo "on $(hostname)"; exit' | script -qec 'salloc -w node-b' /dev/null`;
    const inGpuPartition = `${srun} --partition=gpu --gres=gpu:1 hostname; sinfo -h -p gpu -o %N`;
    await together(
      () => submitFromJob(lab, folder, 'env'),
      () => submitFromJob(lab, folder, 'srun'),
      async () => assert.match(await type(salloc), /on node-b/),
      async () => assert.equal(await type(inGpuPartition), 'node-a\nnode-a\n'),
      async () =>
        assert.match(await type(`seff ${await lab.complete('sbatch -o /dev/null --wrap true')}`), /memory/),
      // An image in enroot's format is recognised by its content.
      () => lab.assertRefused(`printf hsqs >x.img; ${srun} --container-image=./x.img true`, /enroot/),
    );
    assert.equal(await type('cat env.inner srun.inner'), 'ran\nran\n');
  });
}
