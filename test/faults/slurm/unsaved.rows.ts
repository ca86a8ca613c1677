// The controller fails before it has saved its queue. No job may be lost, run twice in silence, or get the ID of another.
import assert from 'node:assert/strict';
import { asUser, atHome } from '../../harness/cluster/cluster.ts';
import { attempt, untilOutput } from '../../harness/cluster/observe.ts';
import { exec } from '../../harness/exec.ts';
import type { Host } from '../../harness/lab/host.ts';
import { powerCut, scripted } from '../../harness/rows/faults.ts';
import { controllerSeenBy } from '../../harness/slurm/slurm-controller.ts';
import { frozenAgent, setLease, slurmSettings } from '../../harness/slurm/slurm-faults.ts';
import type { SlurmRow } from '../../harness/slurm/slurm-lab.ts';
import {
  blockSaving,
  endJob,
  jobText,
  queueKept,
  stateCopied,
  untilEndedOnce,
  untilJob,
} from '../../harness/slurm/slurm-queue.ts';
import {
  finishJob,
  sbatch,
  skipDelays,
  startInteractive,
  startJob,
  untilListed,
  untilRecorded,
} from '../../harness/slurm/user-jobs.ts';

/** Each job fails unless it still has what it was submitted with. */
async function submitVariety(on: Host) {
  const here = `-w ${on.name}`;
  const plain = await sbatch(on, `${here} --time=7 --mem=33 -D /usr --comment=mine`, '[ "$PWD" = /usr ]');
  on.writeFile('/run/script', '#!/bin/sh\n[ "$1" = "two words" ] && [ "$COLOUR" = "dark red" ]\n');
  const withArguments = `COLOUR='dark red' sbatch --parsable --mem=10 -o /dev/null ${here} /run/script 'two words'`;
  return {
    plain,
    array: await sbatch(on, `${here} --array=1-3%2`),
    dependent: await sbatch(on, `${here} -d afterok:${plain}`),
    lines: await sbatch(on, here, '#SBATCH --time=9\ntrue'),
    arguments: (await exec(on, asUser(withArguments))).trim(),
  };
}

/** Notes each start. The second task of an array still runs when the controller fails. */
const task = `echo "$SLURM_ARRAY_JOB_ID"_$SLURM_ARRAY_TASK_ID \${SLURM_RESTART_COUNT:-0} >>/cluster/home/ada/starts
[ $SLURM_ARRAY_TASK_ID = 1 ] || [ -n "$SLURM_RESTART_COUNT" ] || sleep 600`;

/** Starts two tasks on each host, which the saved queue lists as pending. */
async function startUnsaved(controller: Host, worker: Host) {
  await atHome(worker, ': >starts');
  const arrays = await Promise.all(
    [controller, worker].map(({ name }) => sbatch(worker, `--begin=now+1hour -a 1-2 -w ${name}`, task)),
  );
  const dependent = await sbatch(worker, `-d afterok:${arrays.join(':')}`);
  await queueKept(controller, dependent, 2);
  await blockSaving(controller);
  for (const array of arrays) await exec(controller, `scontrol update jobid=${array} starttime=now`);
  await untilOutput(worker, 'wc -l </cluster/home/ada/starts', /^4$/m, 60_000);
  const tasks = arrays.flatMap(array => [`${array}_1`, `${array}_2`]);

  async function assertEachRestarts(): Promise<void> {
    for (const each of tasks) await untilListed(worker, each);
    await untilOutput(
      worker,
      `${skipDelays}; squeue -h -t all -j ${dependent} -o %T`,
      /^COMPLETED$/m,
      120_000,
    );
    const starts = (await atHome(worker, 'cat starts')).trim().split('\n');
    assert.deepEqual(starts.sort(), tasks.flatMap(each => [`${each} 0`, `${each} 1`]).sort());
  }
  return { onController: tasks.slice(0, 2), assertEachRestarts };
}

export function unsavedRows(row: SlurmRow): void {
  row(
    'after a power cut, unsaved jobs return on hold, and the others and the accounting continue',
    async ({ lab, controller, worker, other, inject, shows }) => {
      const recorded = await sbatch(worker, '--wait');
      await untilRecorded(worker, recorded);
      await exec(controller, 'sacctmgr --immediate add account before-the-cut');
      const [running, stranded] = await Promise.all([startJob(other), startJob(controller)]);
      const waiting = await sbatch(other, `-w ${other.name} -d afterok:${running}`);
      const dump = '/var/lib/slurm/slurmctld/accounting.sql.gz';
      await untilOutput(controller, `zgrep -c before-the-cut ${dump}`, /^[1-9]/, 60_000);
      await queueKept(controller, waiting, 2);
      await blockSaving(controller);
      const unsaved = await submitVariety(worker);
      await stateCopied(controller, 2);
      // From now on, the standbys get no copies. The endless lease stands in for the last two seconds of a real one.
      await inject(frozenAgent(controller));
      await exec(controller, setLease(999_999_999_999));
      const uncopied = await sbatch(controller, `--begin=now+1hour -w ${worker.name}`);
      await exec(controller, 'sync --file-system /');
      const boot = await inject(powerCut(controller));

      const next = lab.host(await controllerSeenBy(worker, { except: controller.name }));
      const now: Record<string, string> = {};
      for (const [name, formerId] of Object.entries(unsaved)) {
        const { id, user, note } = await untilListed(other, formerId);
        assert.ok(Number(id) > Number(uncopied), `${name} has the ID ${id}: ${note}`);
        assert.equal(user, 'ada');
        now[name] = String(id);
        assert.match(await jobText(worker, String(id)), /UserId=ada\(.*Reason=JobHeldUser/);
      }
      const comments = await exec(worker, 'squeue -h -o %k');
      for (const formerId of Object.values(unsaved))
        assert.equal(comments.match(new RegExp(`recovered job ${formerId}\\b`, 'g'))?.length, 1, comments);
      for (const [name, kept] of Object.entries({
        plain: /TimeLimit=00:07:00 .*MinMemoryNode=33M .*WorkDir=\/usr .*Comment=.*mine/,
        array: /ArrayTaskId=1-3%2 /,
        lines: /TimeLimit=00:09:00 /,
        dependent: new RegExp(`Dependency=afterok:${now.plain}\\b`),
      }))
        assert.match(await jobText(worker, now[name] ?? ''), kept);
      await shows(worker, 'jobs-stranded', { member: controller.name });
      assert.match(await jobText(worker, stranded), /JobState=RUNNING/);

      await boot();
      await exec(worker, asUser(`scontrol release ${Object.values(now)}`));
      await finishJob(other, running);
      const { array, ...single } = now;
      for (const job of [waiting, ...Object.values(single), `${array}_1`, `${array}_2`, `${array}_3`])
        await untilEndedOnce(worker, job);
      for (const job of [recorded, waiting]) await untilRecorded(worker, job);
      assert.match(await exec(worker, 'sacctmgr -nP show account'), /^before-the-cut\|/m);
      assert.ok((await untilListed(worker, uncopied)).id);
      await untilJob(worker, stranded, /Restarts=1/);
      assert.equal((await attempt(controller, 'pidof slurmctld')).exitCode, 1);
      const leftovers = 'ls /var/lib/slurm/slurmctld/unrecorded /run/clusteros-offer';
      await untilOutput(next, leftovers, /^(?!.*(\d\.\w|environment|script)).*takeovers/s, 60_000);
    },
  );

  row(
    'after a failover, SLURM knows that each task with an unsaved start has restarted',
    async ({ controller, worker, inject }) => {
      const { onController, assertEachRestarts } = await startUnsaved(controller, worker);
      const boot = await inject(powerCut(controller));
      // The machine is still off, so these come from a standby's copy.
      for (const each of onController)
        assert.match((await untilListed(worker, each)).note, new RegExp(controller.name));
      await boot();
      await assertEachRestarts();
    },
  );

  row(
    'so it does when the controller returns from a power cut by itself',
    async ({ controller, worker, inject }) => {
      await inject(slurmSettings(worker, { failoverSeconds: 300 }));
      const { assertEachRestarts } = await startUnsaved(controller, worker);
      const boot = await inject(powerCut(controller));
      await boot();
      await assertEachRestarts();
      assert.equal(await controllerSeenBy(worker), controller.name);
    },
  );

  row(
    'after a crash of slurmctld, ended jobs free their cores, and one that must not run twice waits',
    async ({ controller, worker, other, inject, undo }) => {
      await atHome(worker, ': >starts');
      const [continuing, interactive, batch] = await Promise.all([
        startInteractive('salloc', other),
        startInteractive('srun', controller, worker),
        startJob(worker),
      ]);
      const once = `${await sbatch(other, `--begin=now+1hour --no-requeue -a 1 -w ${other.name}`, task)}_1`;
      await queueKept(controller, batch, 0);
      const pipe = await blockSaving(controller);
      undo(() => exec(controller, `rm -f ${pipe}`));
      await exec(controller, `scontrol update jobid=${once} starttime=now`);
      endJob([worker], batch);
      await interactive.finish();
      for (const job of [batch, interactive.id, once]) await untilJob(controller, job, /JobState=COMPLETED/);
      const pid = (await exec(controller, 'pidof slurmctld')).trim();
      await inject(
        scripted(controller, { cause: `kill -KILL ${pid}; rm ${pipe}`, proof: `! kill -0 ${pid}` }),
      );

      await untilListed(other, once);
      await untilJob(controller, once, /Reason=JobHeldUser/);
      // SLURM takes no job for ended until 75 s after its start.
      await untilJob(controller, batch, /JobState=(?!RUNNING)/, 135_000);
      await untilJob(controller, interactive.id, /JobState=CANCELLED/);
      assert.match(await jobText(controller, continuing.id), /JobState=RUNNING/);
      await continuing.finish();
      assert.equal(await atHome(other, 'wc -l <starts'), '1\n');
      await atHome(other, `scontrol release ${once}; scontrol update jobid=${once} starttime=now`);
      await untilOutput(other, 'wc -l </cluster/home/ada/starts', /^2$/m, 60_000);
    },
  );
}
