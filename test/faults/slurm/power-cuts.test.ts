// The controller loses power ten times while arrays run, and its disk loses what was not synced. No task may be lost, and SLURM must know
// every second start as a restart.
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { atHome, controllerOf } from '../../harness/cluster/cluster.ts';
import { fullLab, startCluster } from '../../harness/cluster/start.ts';
import { control, untilBooted } from '../../harness/cluster/systemd-cluster.ts';
import { configureLine } from '../../harness/configure.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { blockSaving, queueKept } from '../../harness/slurm/slurm-queue.ts';
import { waitFor } from '../../harness/wait-for.ts';

const step = journey();
const tasks = 24;
let lab: Lab;
/** The IDs of the arrays whose tasks may be requeued. */
const arrays: string[] = [];
/** The tasks that were listed as started on a machine while that machine was off. */
const heardFromCopy = new Set<string>();

// Every fourth task is still running when the next controller starts. The home folders keep what was written before a cut.
const script = `#!/bin/sh
note() { echo "$1 \${SLURM_ARRAY_JOB_ID}_$SLURM_ARRAY_TASK_ID \${SLURM_RESTART_COUNT:-0} $SLURMD_NODENAME" >>runs; }
note start
if [ $((SLURM_ARRAY_TASK_ID % 4)) = 0 ] && [ -z "$SLURM_RESTART_COUNT" ]; then sleep 40; else sleep 1; fi
note end`;

const anyHost = () => lab.hosts.find(host => host.isOn) as Host;
const ask = async (host: Host, args: readonly string[]) =>
  JSON.parse(await control(host, ...args, '-o', 'json'));
const sbatch = async (options: string) =>
  (await atHome(anyHost(), `sbatch --parsable --mem=10 -o /dev/null ${options}`)).trim();

async function runs(kind: 'start' | 'end') {
  const lines = (await atHome(anyHost(), 'cat runs')).matchAll(/^(\w+) (\d+_\d+) (\d+) (\S+)$/gm);
  return [...lines]
    .filter(line => line[1] === kind)
    .map(([, , task = '', restarts = '', node = '']) => ({ task, restarts, node }));
}

/** The notes of `recovered-jobs`, by the ID in its first column. */
async function listed(): Promise<Map<string, string>> {
  const table = await atHome(anyHost(), 'clusterctl service recovered-jobs');
  return new Map(
    [...table.matchAll(/^(\d+(?:_\d+)?) .* ago +(.*)$/gm)].map(([, id = '', note = '']) => [id, note]),
  );
}

/** After a cut, SLURM takes over a minute to free the cores of the tasks that have ended. With shared cores, the next array need not wait. */
async function configure(failoverSeconds: number): Promise<void> {
  const partitions = [{ name: 'main', default: true, options: { OverSubscribe: 'FORCE:30' } }];
  const settings = { failoverSeconds, partitions, accounting: { enabled: true } };
  await asRoot(anyHost(), configureLine('slurm', JSON.stringify(settings)));
  await waitForHealthy(anyHost());
}

/** Starts an array, and cuts the controller's power when `count` tasks have started. */
async function cutUnderArray(controller: Host, count: number, options = ''): Promise<string> {
  const array = await sbatch(`--begin=now+8 -a 1-${tasks}%8 ${options} task.sh`);
  const dependent = await sbatch(`-d afterok:${array} --wrap 'touch after-${array}'`);
  // A job of the last seconds would be resubmitted on hold, which window.test.ts tests.
  await queueKept(controller, dependent, 2, ask);
  await waitFor(
    async () => (await runs('start')).filter(({ task }) => task.startsWith(`${array}_`)).length >= count,
    {
      what: `${count} tasks to start`,
      timeoutMs: 180_000,
      explain: () => asRoot(controller, 'sinfo; squeue'),
    },
  );
  await lab.powerOff(controller.name);
  return array;
}

const untilScheduling = () =>
  waitFor(async () => (await asRoot(anyHost(), 'timeout 10 sinfo -h -p main -o %a')) === 'up\n', {
    what: 'scheduling to resume',
    timeoutMs: 240_000,
  });

async function boot(host: Host): Promise<void> {
  await lab.powerOn(host.name);
  await untilBooted(host);
  await untilScheduling();
  await waitForHealthy(host);
}

async function describe(t: TestContext, array: string): Promise<void> {
  const own = [...(await listed()).keys()].filter(id => id.startsWith(`${array}_`));
  t.diagnostic(`listed so far: ${own.join(' ') || 'none'}`);
}

step('three machines form a cluster', async () => {
  lab = await startCluster(fullLab);
  await atHome(anyHost(), `cat >task.sh <<'END'\n${script}\nEND\ntouch runs`);
  await configure(5);
});

for (let cut = 1; cut <= 7; cut++)
  step(`cut ${cut}: another machine takes over`, async t => {
    const controller = await controllerOf(lab);
    // With the last option, the tasks can only run on the machine that fails.
    const array = await cutUnderArray(controller, 4 + 2 * cut, cut % 3 === 0 ? `-w ${controller.name}` : '');
    arrays.push(array);
    await untilScheduling();
    for (const [id, note] of await listed())
      if (id.startsWith(`${array}_`) && note.includes(controller.name)) heardFromCopy.add(id);
    await boot(controller);
    await describe(t, array);
  });

step('the other machines now wait for a controller that fails', () => configure(300));

for (let cut = 8; cut <= 10; cut++)
  step(`cut ${cut}: the controller comes back by itself`, async t => {
    const controller = await controllerOf(lab);
    const array = await cutUnderArray(controller, 4 * (cut - 6));
    arrays.push(array);
    await boot(controller);
    assert.equal((await controllerOf(lab)).name, controller.name);
    await describe(t, array);
  });

step(
  'every task has ended, SLURM knew each second start as a restart, and the list has them all',
  async t => {
    const queue = () => atHome(anyHost(), "squeue -h -o '%i %T %r %k'");
    await waitFor(async () => (await queue()) === '', {
      what: 'all jobs to end',
      timeoutMs: 480_000,
      explain: queue,
    });
    const ended = new Set((await runs('end')).map(({ task }) => task));
    const all = arrays.flatMap(array => Array.from({ length: tasks }, (_, at) => `${array}_${at + 1}`));
    assert.deepEqual(
      all.filter(task => !ended.has(task)),
      [],
      'tasks were lost',
    );
    await atHome(anyHost(), `ls ${arrays.map(array => `after-${array}`).join(' ')}`);

    const repeated = [...Map.groupBy(await runs('start'), ({ task }) => task)].filter(
      ([, own]) => own.length > 1,
    );
    const notes = await listed();
    t.diagnostic(
      `${all.length} tasks, ${repeated.length} started again, ${notes.size} listed, ${heardFromCopy.size} of them from a copy`,
    );
    const silent = repeated.filter(
      ([, own]) => new Set(own.map(({ restarts }) => restarts)).size < own.length,
    );
    assert.deepEqual(silent, [], 'tasks ran twice with the same SLURM_RESTART_COUNT');
    assert.deepEqual(
      repeated.filter(([task]) => !notes.has(task)),
      [],
      'recovered-jobs misses tasks',
    );
    assert.ok(heardFromCopy.size > 0, 'no cut has hit an unsaved start on the controller');
  },
);

step('a task that must not be requeued waits for its owner', async () => {
  const controller = await controllerOf(lab);
  const array = await sbatch(`--begin=now+1hour --no-requeue -x ${controller.name} -a 1-2 task.sh`);
  await queueKept(controller, array, 2, ask);
  const pipe = await blockSaving(controller);
  await asRoot(controller, `scontrol update jobid=${array}_2 starttime=now`);
  const starts = async () => (await runs('start')).filter(({ task }) => task === `${array}_2`).length;
  await waitFor(async () => (await starts()) === 1, { what: 'the task to start' });
  await asRoot(controller, `kill -KILL $(cat /run/slurmctld/slurmctld.pid); rm -f ${pipe}`);
  await waitFor(async () => /is on hold/.test((await listed()).get(`${array}_2`) ?? ''), {
    what: 'the task to be listed',
    timeoutMs: 120_000,
  });
  await untilScheduling();
  assert.equal(await atHome(controller, `squeue -h -j ${array}_2 -o %r`), 'JobHeldUser\n');
  assert.equal(await starts(), 1);
  await atHome(controller, `scontrol release ${array}_2; scontrol update jobid=${array}_2 starttime=now`);
  await waitFor(async () => (await starts()) === 2, { what: 'the task to start again', timeoutMs: 60_000 });
});
