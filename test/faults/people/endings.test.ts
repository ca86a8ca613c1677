// Jobs end in every way, and their owner asks why. Another user tries to read what is not hers.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { controllerOf, untilSettled } from '../../harness/cluster/cluster.ts';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { type People, startLab } from '../../harness/cluster/people.ts';
import { configureLine } from '../../harness/configure.ts';
import { exec } from '../../harness/exec.ts';
import { cards } from '../../harness/gpu/recorded.ts';
import { giveCards } from '../../harness/gpu/stand-ins.ts';
import { journey } from '../../harness/journey.ts';

const step = journey();
let people: People;
after(() => people?.lab.stop());

const ada = (script: string) => people.ssh('ada', people.a, script);
const bob = (script: string) => people.ssh('bob', people.a, script);
const submit = async (options: string, script: string) =>
  (await ada(`sbatch --parsable --mem=100 ${options} --wrap '${script}'`)).trim();
const untilShown = (id: string, pattern: RegExp) =>
  untilOutput(people.a, `runuser -u ada clusterctl job show ${id}`, pattern);
/** What each job's explanation must say, by ID. */
const endings = new Map<string, RegExp>();

step(
  'a job ends by memory, by its time limit, with an exit code, or because somebody cancels it',
  async t => {
    people = await startLab({
      prepare: async host => host.name === 'node-a' && giveCards(host, [cards.rtx3080]),
    });
    const { a, lab } = people;
    // Lab hosts have no cgroups, so SLURM measures the job and kills it. reports.test.ts has the state that the kernel's kill gives.
    const extra = '[JobAcctGatherParams=OverMemoryKill, MinJobAge=45]';
    await exec(
      a,
      configureLine(
        'slurm',
        `{ accounting: { enabled: true }, keepJobsMinutes: 1, extra: ${extra} }`,
        '--yes --timeout 3m',
      ),
    );
    await exec(a, 'clusterctl user add bob --ssh-key /root/key.pub');
    await untilSettled(lab);
    const hog = 'python3 -c "import time; a = b\\"x\\" * 200_000_000; time.sleep(600)"';
    endings.set(
      await submit('', hog),
      /ran out of memory\. It had 100M\.\n.*--mem=2\d\dM.*memory +100 MiB +\d{3} MiB at most/s,
    );
    endings.set(
      await submit('-t 1 --gres=gpu:1', 'sleep 600'),
      /time limit of 0:01:00\.\n.*--time=0:02:00.*GPUs +1 +65 % busy, 9\.0 GiB at most/s,
    );
    endings.set(
      await submit('-J x -o %x-%4j.log', 'seq 100; exit 3'),
      /failed with exit code 3\..*x-00\d\d\.log:\n {2}81\n.* {2}100\n$/s,
    );
    endings.set(
      await submit('', 'sh -c "kill -SEGV \\$\\$"; exit $?'),
      /exit code 139: .*segmentation fault/,
    );
    endings.set(await submit('-o /nowhere/out', 'true'), /could not create \/nowhere\/out/);
    endings.set(
      await submit('--array=1-3', 'echo task $SLURM_ARRAY_TASK_ID; test $SLURM_ARRAY_TASK_ID != 2'),
      /^Array \d+: (?=.*2 completed)(?=.*1 failed).*\nJob \d+_2 [^$]*task 2\n$/,
    );
    for (const [who, cancel] of Object.entries({ ada, root: (script: string) => exec(a, script) })) {
      const id = await submit('--hold', 'true');
      await cancel(`scancel ${id}`);
      endings.set(id, new RegExp(`cancelled by ${who}\\.`));
    }
    // A refused job gets no ID from sbatch, but it is listed under the next one.
    const lastId = Number([...endings.keys()].at(-1));
    await people.login('ada', a, 'sbatch --mem=9000G --wrap true');
    endings.set(
      String(lastId + 1),
      /refused the job when it was submitted, because no machine has .* 9000G of memory/,
    );
    for (const [id, pattern] of endings) t.diagnostic(await untilShown(id, pattern));
  },
);

step('the explanations stay the same after slurmctld has forgotten the jobs', async () => {
  await untilOutput(people.a, 'squeue -h -t all', /^$/);
  for (const [id, pattern] of endings) assert.match(await ada(`clusterctl job show ${id}`), pattern);
  const { exitCode, text } = await people.login('ada', people.a, 'clusterctl job show 99999');
  assert.deepEqual([exitCode, /job 99999 not found$/m.test(text)], [5, true], text);
});

step('a waiting job says why, and when it may start', async () => {
  const first = await submit('-t 30 --gres=gpu:1', 'sleep 600');
  await untilShown(
    await submit('-t 5 --gres=gpu:1', 'true'),
    new RegExp(`waits for 1 GPU.* Job ${first} of ada has 1 GPU .*\\nIt may start in (29|30)m`),
  );
  await untilShown(
    await submit(`-d afterok:${first}`, 'true'),
    new RegExp(`depends on another job \\(afterok:${first}`),
  );
  const mixed = await submit('--hold : --mem=10', 'true');
  await untilShown(`${mixed}+1`, /^Job \S+ .*waiting/);
  await ada('scancel --me');
});

step('only its owner and root see the output, and no link leads to another file', async () => {
  const { a } = people;
  const id = await submit('--wait -w node-a -o /var/tmp/out', 'echo my secret');
  assert.match(await ada(`clusterctl job show ${id}`), /my secret/);
  assert.match(await exec(a, `clusterctl job show ${id}`), /my secret/);
  const anonymous = `curl -s -H 'Content-Type: application/json' -d '{"id": "${id}"}' 127.0.0.1:7480/api/job`;
  for (const script of [`clusterctl job show ${id}`, `clusterctl job show ${id} -o json`, anonymous]) {
    const text = await bob(script);
    assert.match(text, /only ada and administrators may read it/);
    assert.doesNotMatch(text, /my secret/);
  }
  await ada('(umask 077; echo my secret >private; cp private shadow)');
  const own = (
    await bob('mkdir /var/tmp/bob; sbatch --parsable --wait -w node-a -o /var/tmp/bob/shadow --wrap true')
  ).trim();
  const tricks = {
    'ln -sf ~ada/private /var/tmp/bob/shadow': /it is a link/,
    'ln -sf /etc/shadow /var/tmp/bob/shadow': /it is a link/,
    'rm /var/tmp/bob/shadow; mkfifo /var/tmp/bob/shadow': /not a file of the job's owner/,
    'rm -r /var/tmp/bob; ln -s /etc /var/tmp/bob': /not a file of the job's owner/,
    'ln -sfn ~ada /var/tmp/bob': /cannot reach it/,
  };
  for (const [trick, refusal] of Object.entries(tricks))
    for (const text of [
      await bob(`${trick}; clusterctl job show ${own}`),
      await exec(a, `clusterctl job show ${own}`),
    ]) {
      assert.match(text, refusal, trick);
      assert.doesNotMatch(text, /my secret|root:/);
    }
});

step('a job on a machine that is lost says so, and so does one that was started again', async t => {
  const { lab, a, b, c } = people;
  const victim = (await controllerOf(lab)) === b ? c : b;
  const lost = await submit(`--no-requeue -w ${victim.name}`, 'echo last words; sync; sleep 900');
  const again = await submit(`-w ${victim.name}`, 'sleep 900');
  await untilShown(lost, /last words/);
  await untilShown(again, /is running/);
  await lab.powerOff(victim.name);
  await untilOutput(a, `sacct -XnP -j ${lost} -o state`, /NODE_FAIL/);
  t.diagnostic(await untilShown(lost, new RegExp(`the machine ${victim.name} was lost\\..*last words`, 's')));
  t.diagnostic(
    await untilShown(again, new RegExp(`will start again, because the machine ${victim.name} was lost`)),
  );
});
