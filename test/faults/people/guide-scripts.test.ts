// Five job scripts in the style of universities' guides, and the things that such scripts take for granted.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { loginPackages } from '../../harness/cluster/cluster.ts';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { type People, startLab } from '../../harness/cluster/people.ts';
import { exec } from '../../harness/exec.ts';
import { cards } from '../../harness/gpu/recorded.ts';
import { giveCards } from '../../harness/gpu/stand-ins.ts';
import { followDocs, replaced, shellOn } from '../../harness/guide.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';

const step = journey();
const scripts = new URL('../../harness/fixtures/guides/', import.meta.url);
let people: People;

/** With the profile, as at a terminal. */
const ada = (script: string) => people.ssh('ada', people.a, `bash -el <<'LOGIN'\n${script}\nLOGIN`);
const fails = (script: string) => ada(`! { ${script}; }`);
const srun = 'srun -Q -i none';

/** The only changes to the scripts. */
const siteNames = { batch: 'main', a100: 't4', 'GCC/13.2.0': 'gcc', 'OpenMPI/4.1.6': 'openmpi' };

step('a lab has a card and some modules', async () => {
  people = await startLab({
    packages: [...loginPackages, 'python3-torch'],
    prepare: async host => host.name === 'node-c' && giveCards(host, [cards.t4]),
  });
  await followDocs('Offer modules', shellOn(people.a, '/root'));
  await asRoot(
    people.a,
    `cd /cluster; echo 'setenv("CC", "gcc")' >modules/gcc.lua; touch modules/openmpi.lua
mkdir -p software/aligner-2.1/bin; printf '#!/bin/sh\\necho aligned\\n' | install /dev/stdin software/aligner-2.1/bin/aligner`,
  );
  for (const name of readdirSync(scripts))
    people.a.writeFile(
      `/opt/guides/${name}`,
      replaced(readFileSync(new URL(name, scripts), 'utf8'), siteNames),
    );
  await ada('cp /opt/guides/* .');
});

step('an array works in $SLURM_TMPDIR with python', async () => {
  const output = await ada('seq 2 5 >values.txt; sbatch -W array.sh; cat square_?.txt');
  assert.match(output, /no account "myproj" here, so the job runs under "clusteros".*\n4\n9\n16\n25\n$/s);
});

step('an OpenMP program has its threads', async () => {
  assert.equal(await ada('sbatch -Q -W -w node-b openmp.sh; cat threads.out'), '2 threads\n');
});

step('srun starts one MPI program, and not one for each task', async () => {
  assert.equal(await ada('sbatch -Q -W mpi.sh; cat ranks.out'), '2 ranks\n');
  assert.equal(
    await ada(`${srun} -N2 ./ranks; ${srun} sh -c './ranks; ./ranks'`),
    '2 ranks\n1 ranks\n1 ranks\n',
  );
});

step('a module is found in a clean environment, without a login shell, and by sh', async () => {
  const aligned = 'aligner/2.1\naligned\n';
  assert.equal(await ada('sbatch -Q -W modules.sh; cat align.out; rm align.out'), aligned);
  const wrapped = `sbatch -Q -W -o wrapped --wrap 'module load aligner && aligner'; cat wrapped; rm wrapped`;
  assert.equal(await people.ssh('ada', people.a, wrapped), 'aligned\n');
  assert.equal(await ada(wrapped), 'aligned\n');
  assert.equal(await ada(wrapped.replace('module load', 'ml')), 'aligned\n');
  await ada(
    `echo 'module load aligner' >setup; printf '#!/bin/bash -eu\\n. ./setup\\naligner\\n' >sourcing.sh`,
  );
  assert.equal(
    await people.ssh('ada', people.a, 'sbatch -Q -W -o sourced sourcing.sh; cat sourced'),
    'aligned\n',
  );
});

step('PyTorch continues from its checkpoint, and the log has both attempts', async () => {
  const job = (await ada('sbatch --parsable pytorch.sh')).trim();
  await untilOutput(people.a, 'cat ~ada/train.out', /trained/);
  await ada(`scancel --batch --signal=USR1 ${job}`);
  await untilOutput(people.a, `squeue -h -j ${job} -o %r`, /BeginTime/);
  await ada(`scontrol update job=${job} StartTime=now`);
  assert.match(
    await untilOutput(people.a, 'cat ~ada/train.out', /resumed/),
    /^attempt 0 on node-c with GPU 0\ntrained\nsaved\n.*attempt 1 on node-c.*\nresumed with weight 3\.0\n$/s,
  );
});

step('a job whose folder is missing fails and says why, wherever its output goes', async () => {
  const submit = (folder: string, options: string) =>
    fails(`mkdir -p ${folder}; cd ${folder}; sbatch -W -w node-b ${options} --wrap 'echo 42 >result'`);
  // The second job finds the folder that SLURM has created for the output of the first.
  for (const [folder, options] of [
    ['/scratch/ada/run', ''],
    ['/scratch/ada/run', ''],
    ['/scratch/ada/quiet', '-o /dev/null'],
  ] as const) {
    const output = await submit(folder, options);
    const [, job] = /Submitted batch job (\d+)/.exec(output) ?? [];
    assert.match(
      await ada(`clusterctl job show ${job}`),
      new RegExp(`failed.*its folder ${folder} is missing on node-b`, 's'),
    );
  }
  assert.match(
    await fails(`cd /scratch/ada/quiet; ${srun} -w node-b pwd`),
    /its folder \/scratch\/ada\/quiet is missing/,
  );
  const inScript = `sbatch -Q -W -N2 -w node-a,node-b -o /dev/null --wrap 'cd $SLURM_TMPDIR; mkdir own; cd own; srun true'`;
  await fails(inScript);
});

step('a job that a job submits inherits neither its memory nor its step', async () => {
  await ada(`printf '#!/bin/sh\\nsrun echo ran\\nenv | grep -e ^SLURM_STEP -e ^PMIX_\\ntrue\\n' >inner.sh`);
  for (const launcher of ['', 'srun']) {
    const outer = `sbatch -Q -W -w node-b --mem=100 -c2 --wrap '${launcher} sbatch -W -w node-c -o inner inner.sh'`;
    assert.equal(await ada(`${outer}; cat inner; rm inner`), 'ran\n');
  }
});

step('salloc gives a shell on the node', async () => {
  const typed = `echo 'echo "on $(hostname)"; exit' | script -qec 'salloc -w node-b' /dev/null`;
  assert.match(await ada(typed), /on node-b/);
});

step("an image in enroot's format is refused, whatever its name", async () => {
  for (const name of ['x.sqsh', 'x.img'])
    assert.match(
      await fails(`printf hsqs >${name}; ${srun} --container-image=./${name} true`),
      /enroot's format, so the job would lack the image's variables.*apptainer build/s,
    );
});

step('the host name of a renamed member resolves on the others, and ssh accepts it', async () => {
  await exec(people.a, 'clusterctl member rename node-b borea --yes', { timeoutMs: 600_000 });
  await waitForHealthy(people.a);
  assert.equal(await ada(`${srun} -w borea hostname`), 'node-b\n');
  await untilOutput(people.c, 'getent hosts node-b', new RegExp(`^${people.b.ip} `));
  await untilOutput(people.a, 'runuser -u ada -- ssh -n -o BatchMode=yes node-b echo arrived', /^arrived$/m);
});
