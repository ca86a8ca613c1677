// Two users follow docs/first-jobs.md on three members with the built package, and then do what the page does not say.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after } from 'node:test';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { giveUv, type People, startLab } from '../../harness/cluster/people.ts';
import { exec } from '../../harness/exec.ts';
import { containerHeading, firstJobs, serverHeadings } from '../../harness/first-jobs.ts';
import { cards } from '../../harness/gpu/recorded.ts';
import { giveCards } from '../../harness/gpu/stand-ins.ts';
import { replaced } from '../../harness/guide.ts';
import { journey } from '../../harness/journey.ts';

const step = journey();
let people: People;
after(() => people?.lab.stop());

const ada = (script: string) => people.ssh('ada', people.a, script);
const bob = (script: string) => people.ssh('bob', people.a, script);
const untilIdle = () => untilOutput(people.a, 'squeue -h', /^$/);

step('two users have a project', async () => {
  people = await startLab({ prepare: async host => host.name === 'node-c' && giveCards(host, [cards.t4]) });
  await giveUv(people);
  await exec(
    people.a,
    'clusterctl user add bob --ssh-key /root/key.pub; clusterctl project add vision --user ada bob; clusterctl user access allow 100.64.0.0/24',
  );
  await ada(`printf '#!/bin/sh\\necho "$@"\\n' >simulate; chmod +x simulate
mkdir -p datasets/birds; echo robin >datasets/birds/1
echo 'import os, sys; print(os.listdir(sys.argv[2]))' >train.py
cat >ring.c <<'END'\n${readFileSync(new URL('../../harness/fixtures/ring.c', import.meta.url), 'utf8')}END`);
});

/** Runs an example where the page says, and resolves with what the user sees. */
async function follow(script: string): Promise<string> {
  const { a, outside } = people;
  if (script.startsWith('#!')) {
    const id = await ada(`sbatch --parsable --wait <<'END'\n${script}END`);
    return await ada(`cat slurm-${id.trim()}[._]*out`);
  }
  const last = '$(squeue --me -h -t all -S -i -o %A | head -n 1)';
  const typed = replaced(script, { atlas: a.ip, ID: last });
  if (script.startsWith('ssh ')) return await exec(outside, `echo whoami | ${typed}`);
  return (await ada(typed)) + (await untilIdle());
}

/** What each example must show besides its success. */
const expected: Readonly<Record<string, RegExp>> = {
  'Run your first jobs': /^ada$/m,
  'Run a script many times': /^--seed 100$/m,
  'Run an MPI program': /node-.\nnode-./,
  'Start a notebook': /^http:\/\/100\.64\.0\.\d:/m,
  'Use Python': /Hello from study/,
  'Work with many small files': /\['1'\]/,
};

const elsewhere = [containerHeading, ...serverHeadings];
for (const { heading, script } of firstJobs.filter(each => !elsewhere.includes(each.heading)))
  step(`${heading}: ${script.split('\n')[0]}`, async t => {
    const output = await follow(script);
    t.diagnostic(output.slice(-600));
    assert.match(output, expected[heading] ?? /\w/);
  });

const version = 'python -c "import six; print(six.__version__)" 2>&1 | tail -n 1';

step('two people take turns in one project folder', async () => {
  const enter = 'cd /cluster/projects/vision';
  await ada(`${enter}; uv init -q --no-package .; uv add -q six==1.16.0`);
  assert.equal(await bob(`${enter}; uv add -q six==1.17.0; uv run -q ${version}`), '1.17.0\n');
  assert.equal(await ada(`${enter}; uv run -q ${version}`), '1.17.0\n');
  for (const person of [bob, ada])
    assert.equal(await person(`${enter}; source .venv/bin/activate; ${version}`), '1.17.0\n');
});

step('a job from the terminal of a workspace runs as from a login', async () => {
  const config = await ada('clusterctl workspace start --gpus 1 2>/dev/null');
  await exec(people.outside, `echo '${config}' >>/root/.ssh/config`);
  const job = `sbatch -Q -W -o inner --mem-per-cpu=100 --wrap 'srun hostname; printenv CUDA_VISIBLE_DEVICES || true'; cat inner`;
  assert.match(await exec(people.outside, `ssh workspace.lab "${job}"`), /^node-.\n$/);
  const script = 'touch started; until [ -e stopped ]; do sleep 1; done; echo survived';
  await exec(people.outside, `ssh workspace.lab "sbatch -w node-c -o outlives --wrap '${script}'"`);
  await untilOutput(people.a, 'ls ~ada', /started/);
  await ada('clusterctl workspace stop');
  await untilOutput(people.a, 'squeue -h -o %j', /^wrap\n$/);
  await ada('touch stopped');
  await untilOutput(people.a, 'cat ~ada/outlives', /^survived/);
  await untilIdle();
});

step("tasks share a staged copy, and a running job's copy stays until the job has ended", async () => {
  const stage = 'clusterctl stage datasets/birds';
  const copies = (
    await ada(`echo wren >datasets/birds/2; srun -Q -w node-b -n4 --overcommit ${stage} 2>/dev/null`)
  )
    .trim()
    .split('\n');
  assert.deepEqual(copies, Array(4).fill(copies[0]));
  const job = await ada(`sbatch --parsable -w node-b -o held --wrap '${stage}; sleep 600'`);
  await untilOutput(people.b, 'cat ~ada/held', /staged/);
  const onB = (script: string) => people.ssh('ada', people.b, script);
  assert.equal(await onB(`echo crow >datasets/birds/2; cat $(${stage})/2 ${copies[0]}/2`), 'crow\nwren\n');
  await ada(`scancel ${job}`);
  await untilIdle();
  await onB(`${stage}; test ! -e ${copies[0]}`);
});
