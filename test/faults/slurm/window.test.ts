// Tests jobs that slurmctld has accepted but not yet saved when its machine loses power. No job may be lost silently or run twice, and no
// job ID may be reused.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { clusterctl, clusterctlText, untilCluster } from '../../harness/agents/agent-host.ts';
import { missingForServices, ServiceCluster } from '../../harness/agents/service-cluster.ts';
import type { Host } from '../../harness/lab/host.ts';
import { controllerSeenBy, untilStandbys } from '../../harness/slurm/slurm-controller.ts';
import {
  blockSaving,
  jobText,
  queueKept,
  runAsUser,
  stateCopied,
  submit,
  untilEndedOnce,
} from '../../harness/slurm/slurm-queue.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

interface Recovered {
  readonly formerId: number;
  readonly id: number | null;
  readonly task: number | null;
  readonly user: string;
  readonly name: string;
  readonly note: string;
}

const test = testUnless(missingForServices(), 300_000);
const cluster = new ServiceCluster();
after(() => cluster.stop());

/** The tasks that had started have further rows, which power-cuts.test.ts tests. */
const recoveredOn = async (on: Host) =>
  ((await clusterctl(on, ['service', 'recovered-jobs'])) as Recovered[]).filter(({ task }) => task === null);

interface Row {
  readonly id: string;
  readonly name: string;
  readonly comment: string;
}
/** Returns all jobs in slurmctld's queue. An array counts as one job. */
async function queue(on: Host): Promise<Row[]> {
  const argv = ['squeue', '-a', '-h', '-t', 'all', '-o', '%F|%j|%k'];
  const { stdout } = await on.run(argv, { timeoutMs: 15_000 });
  const found = stdout
    .trim()
    .split('\n')
    .map(line => line.split('|'))
    .map(([id = '', name = '', comment = '']) => ({ id, name, comment }));
  return [...new Map(found.map(row => [row.id, row])).values()];
}

/** The current ID of each job, keyed by its original ID. */
const now = new Map<string, string>();
let one: Host;

test('jobs are submitted right before the controller loses power', async () => {
  await cluster.start(4);
  const host = cluster.lab.host('node-d');
  await untilCluster(host, 130, 'members=4', 'healthy');
  await untilStandbys(host);
  const former = await controllerSeenBy(host);
  [one] = cluster.hosts.filter(({ name }) => name !== former) as [Host];
  one.writeFile('/run/script', '#!/bin/sh\n[ "$1" = "two words" ] && [ "$COLOUR" = "dark red" ]\n', {
    mode: 0o755,
  });

  const saved = await submit(one, 'true', '--hold', '-J', 'saved');
  await queueKept(cluster.lab.host(former), saved, 2);
  await blockSaving(cluster.lab.host(former));
  const small = ['--mem=20', '-x', former];
  const plain = await submit(
    one,
    '[ "$PWD" = /usr ] || exit 1',
    '-J',
    'plain',
    '--time=7',
    '--mem=33',
    '--partition=main',
    '-D',
    '/usr',
    '-x',
    former,
    '--comment',
    'mine',
  );
  const array = await submit(one, 'exit 0', '-J', 'array', '--array=1-3%2', ...small);
  const dependent = await submit(one, 'true', '-J', 'dependent', '-d', `afterok:${plain}`, ...small);
  const lines = await submit(one, '#SBATCH --time=9 --job-name=lines\n#SBATCH --mem=21\ntrue', '-x', former);
  const named = ['sbatch', '--parsable', '-J', 'arguments', '-D', '/', '-o', '/dev/null', ...small];
  const withArguments = await runAsUser(one, [...named, '/run/script', 'two words'], {
    env: { COLOUR: 'dark red' },
  });
  assert.equal(withArguments.exitCode, 0, withArguments.stderr);
  for (const id of [plain, array, dependent, lines, withArguments.stdout.trim()]) now.set(id, id);
  await stateCopied(cluster.lab.host(former), 2);
  await cluster.lab.powerOff(former);

  await controllerSeenBy(one, {
    except: former,
    explain: () => cluster.agentOn(one.name).logTail(30),
  });
});

test('unsaved jobs are submitted again exactly once, on hold and unchanged, and every member lists them', async () => {
  const accounted = async () => {
    const known = await queue(one);
    const listed = await recoveredOn(one);
    return [...now.keys()].every(
      id => known.some(row => row.id === id) || listed.some(({ formerId }) => formerId === Number(id)),
    );
  };
  await waitFor(accounted, {
    timeoutMs: 30_000,
    what: 'every job to be in the queue or in the list of recovered jobs',
    explain: async () => JSON.stringify([[...now.keys()], await queue(one), await recoveredOn(one)]),
  });
  const listed = await recoveredOn(one);
  assert.equal(listed.length, now.size, 'slurmctld has saved some of the jobs');
  for (const { formerId, id, user, note } of listed) {
    assert.ok(id, note);
    assert.equal(user, 'games');
    assert.match(
      note,
      /^$|^may have run twice: it had already started on node-. before the controller failed$/,
    );
    assert.ok(now.has(String(formerId)));
    now.set(String(formerId), String(id));
    assert.match(await jobText(one, String(id)), /UserId=games\(.*Reason=JobHeldUser/);
  }
  const ids = (await queue(one)).map(({ id }) => id);
  for (const [former, id] of now) {
    const row = (await queue(one)).find(each => each.id === id);
    if (former !== id) {
      assert.match(row?.comment ?? '', new RegExp(`^clusteros: recovered job ${former}\\b`));
      assert.ok(!ids.includes(former), `the job ID ${former} was reused`);
    }
  }
  assert.equal(new Set(now.values()).size, now.size);
  for (const host of cluster.hosts)
    if (host.isOn)
      await waitFor(async () => (await recoveredOn(host)).length === listed.length, {
        what: `${host.name} to list the recovered jobs`,
      });
  assert.equal(cluster.eventsOf(one.name, 'job.recovered').length, listed.length);
  assert.match(await clusterctlText(one, ['service', 'recovered-jobs']), /OLD ID +NEW ID +USER/);

  const textOf = async (name: string) => {
    const row = (await queue(one)).find(each => each.name === name);
    assert.ok(row, name);
    return jobText(one, row.id);
  };
  const plain = await textOf('plain');
  assert.match(plain, /TimeLimit=00:07:00 .*Partition=main .*MinMemoryNode=33M .*WorkDir=\/usr /);
  assert.match(plain, /Comment=.*mine/);
  assert.match(await textOf('array'), /ArrayTaskId=1-3%2 /);
  assert.match(await textOf('lines'), /TimeLimit=00:09:00 .*MinMemoryNode=21M /);
  const plainId = (await queue(one)).find(({ name }) => name === 'plain')?.id;
  assert.match(await textOf('dependent'), new RegExp(`Dependency=afterok:${plainId}\\b`));
});

test('if slurmctld is killed before it has saved the recovered jobs, they are submitted again exactly once', async () => {
  const host = cluster.lab.host(await controllerSeenBy(one));
  const before = await recoveredOn(one);
  const pid = Number((await host.run(['cat', '/run/slurmctld/slurmctld.pid'])).stdout);
  await host.run(['kill', '-KILL', String(pid)]);
  await waitFor(async () => (await one.run(['timeout', '5', 'squeue', '-h'])).exitCode === 0, {
    timeoutMs: 40_000,
    what: 'slurmctld to respond again',
  });
  const once = async () => {
    const known = await queue(one);
    return (await recoveredOn(one)).every(
      ({ formerId, id }) =>
        known.filter(({ comment }) => new RegExp(`recovered job ${formerId}\\b`).test(comment)).length ===
          1 && known.some(row => row.id === String(id)),
    );
  };
  await waitFor(once, {
    timeoutMs: 30_000,
    what: 'each job to be in the queue exactly once',
    explain: async () => JSON.stringify([await queue(one), await recoveredOn(one)]),
  });
  const listed = await recoveredOn(one);
  assert.deepEqual(
    listed.map(({ formerId }) => formerId).sort(),
    before.map(({ formerId }) => formerId).sort(),
  );
  for (const { formerId, id } of listed) now.set(String(formerId), String(id));
  const next = Number(await submit(one, 'true', '--mem=20'));
  assert.ok(
    [...now].every(pair => pair.every(id => Number(id) < next)),
    'a job ID was reused',
  );
});

test('recovered jobs complete after they are released, and their files are deleted', async () => {
  for (const [former, id] of now) {
    if (former === id) continue;
    const { exitCode, stderr } = await runAsUser(one, ['scontrol', 'release', id]);
    assert.equal(exitCode, 0, stderr);
  }
  const names = new Map((await queue(one)).map(({ id, name }) => [id, name]));
  for (const id of now.values()) {
    const parts = names.get(id) === 'array' ? [1, 2, 3].map(task => `${id}_${task}`) : [id];
    for (const part of parts) await untilEndedOnce(one, part);
  }
  const host = cluster.lab.host(await controllerSeenBy(one));
  const left = async () =>
    (await host.run(['ls', '/var/lib/slurm/slurmctld/unrecorded', '/run/clusteros-offer'])).stdout;
  await waitFor(async () => !/\d+\.\w+|environment|script/.test(await left()), {
    timeoutMs: 40_000,
    what: 'the files of the recovered jobs to be deleted',
    explain: left,
  });
});
