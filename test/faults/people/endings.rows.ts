// Jobs end in every way, and their owner asks why. reports.test.ts has the wording, and workflows.rows.ts loses a machine.
import assert from 'node:assert/strict';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { changeSlurm, type JobFields, type Researchers } from '../../harness/cluster/researchers.ts';
import { exec } from '../../harness/exec.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';

/** Resolves with what `job show` must say, by ID. */
async function endInEveryWay({ a, ada, submit, assertRefused, untilJob }: Researchers) {
  const endings = new Map<string, JobFields>();
  const end = async (options: string, script: string, fields: JobFields) => {
    const id = await submit(`sbatch --mem=100 ${options} --wrap '${script}'`);
    endings.set(id, fields);
    return id;
  };
  const timedOut = { state: 'TIMEOUT', fix: /--time=0:02:00/, gpuBusyPercent: 0, gpuMemoryMib: 1032 };
  const slow = await end('-t 1 --gres=gpu:1', 'sleep 600', timedOut);
  const lastLines = /x-\d{4}\.log","text":"81\\n.*100"/;
  await end('-J x -o %x-%4j.log', 'seq 100; exit 3', { state: 'FAILED', exitCode: 3, outputs: lastLines });
  await end('', 'sh -c "kill -SEGV \\$\\$"; exit $?', { exitCode: 139, why: /segmentation fault/ });
  await end('-o /nowhere/out', 'true', { state: 'FAILED', why: /\/nowhere\/out/ });
  await end('--array=1-3', 'echo task $SLURM_ARRAY_TASK_ID; test $SLURM_ARRAY_TASK_ID != 2', {
    id: /_2$/,
    tasks: /^(?=.*"COMPLETED","count":2)(?=.*"FAILED","count":1)/,
    outputs: /task 2/,
  });
  await ada(`scancel ${await end('--hold', 'true', { state: 'CANCELLED', why: /by ada/ })}`);
  const last = await end('--hold', 'true', { state: 'CANCELLED', why: /by root/ });
  // A refused job gets no ID from sbatch, but it is listed under the next one.
  await assertRefused('sbatch --mem=9000G --wrap true', /of memory/);
  endings.set(String(Number(last) + 1), { why: /refused.*9000G/ });
  await exec(a, `scancel ${last}`);
  // This spares the rest of its minute.
  await untilJob(slow, { gpuMemoryMib: 1032 });
  await exec(a, `scontrol update job=${slow} EndTime=now+2`);
  return endings;
}

export function endingRows(row: Row<Researchers>): void {
  row('each ending is explained, also from the accounting alone', async lab => {
    const { a, ada, submit, untilJob, undo } = lab;
    const endings = await endInEveryWay(lab);
    for (const [id, fields] of endings) await untilJob(id, fields);
    // Lab hosts have no cgroups, so SLURM measures a job's memory and kills it. The journey "limits" has the kernel's kill.
    await changeSlurm(a, undo, {
      extra: ['MinJobAge=2', 'JobAcctGatherParams=OverMemoryKill', 'JobFileAppend=1'],
    });
    const hog = 'python3 -c "import time; a = b\\"x\\" * 200_000_000; time.sleep(600)"';
    endings.set(await submit(`sbatch --mem=100 --wrap '${hog}'`), {
      fix: /--mem=2\d\dM/,
      usedMemoryMib: /^\d{3}$/,
    });
    // With the lab's own JobFileAppend, two jobs share a file.
    const first = await submit("rm -f shared.log; sbatch -o shared.log --wrap 'echo one'");
    await untilJob(first, { state: 'COMPLETED' });
    const second = await submit("sbatch -o shared.log --wrap 'echo two'");
    endings.set(first, { outputs: new RegExp(`job ${second} has written`) });
    endings.set(second, { outputs: /"text":"two"/ });
    await untilOutput(a, 'squeue -h -t all', /^$/);
    assert.equal(await ada('cat shared.log'), 'one\ntwo\n');
    for (const [id, fields] of endings) await untilJob(id, fields);
    assert.equal((await lab.login('ada', a, 'clusterctl job show 99999')).exitCode, 5);
  });
}
