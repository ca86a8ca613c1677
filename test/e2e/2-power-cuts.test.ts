// The leader and the controller lose power in turn while a user submits jobs. Their disks lose everything that was not synced.

import assert from 'node:assert/strict';
import { after } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { asUser, atHome, controllerOf } from '../harness/cluster/cluster.ts';
import { fullLab, startCluster } from '../harness/cluster/start.ts';
import { control, untilBooted } from '../harness/cluster/systemd-cluster.ts';
import { asRoot, journey, waitForHealthy } from '../harness/journey.ts';
import type { Host } from '../harness/lab/host.ts';
import type { Lab } from '../harness/lab/lab.ts';
import { stateCopied } from '../harness/slurm/slurm-queue.ts';
import { waitFor } from '../harness/wait-for.ts';

const step = journey();
let lab: Lab;
let leader: Host;
let controller: Host;
/** The machine that keeps its power. The user works there. */
let login: Host;

/** The ID of each job that sbatch has acknowledged, by name. */
const acknowledged = new Map<string, string>();
const append = (file: string) => `dd of=${file} oflag=append conv=notrunc,fsync status=none`;
let load: { readonly end: AbortController; readonly done: Promise<void> } | undefined;
after(() => load?.end.abort());

async function submit(name: string, options = '', work = ''): Promise<boolean> {
  const script = `set -e; ${work} echo ${name} $(hostname) | ${append(`/cluster/home/ada/runs/${name}`)}`;
  const sbatch = `sbatch --parsable --mem=10 -o /dev/null -J ${name} ${options} --wrap '${script}'`;
  const { exitCode, stdout } = await login.run(asUser(sbatch), { timeoutMs: 600_000 });
  if (exitCode === 0) acknowledged.set(name, stdout.trim());
  return exitCode === 0;
}

function startLoad(prefix: string): void {
  const end = new AbortController();
  const run = async () => {
    for (let n = 1; n <= 500 && !end.signal.aborted; n++) {
      await submit(`${prefix}${n}`);
      await sleep(2000);
    }
  };
  load = { end, done: run() };
}

async function endLoad(): Promise<void> {
  load?.end.abort();
  await load?.done;
}

async function networkGap({ name }: Host): Promise<void> {
  await lab.isolate(name);
  await sleep(5000);
  await lab.heal();
  await waitForHealthy(login);
}

async function boot(host: Host): Promise<void> {
  await lab.powerOn(host.name);
  await untilBooted(host);
  await waitForHealthy(login);
}

step('three machines run jobs, and get through a network gap', async () => {
  lab = await startCluster(fullLab);
  controller = await controllerOf(lab);
  [leader, login] = lab.hosts.filter(each => each !== controller) as [Host, Host];
  await atHome(login, 'mkdir runs');
  const long = `until [ -e /var/tmp/end ]; do n=$((n + 1)); echo $n | ${append('/cluster/home/ada/progress')}; sleep 1; done;`;
  assert.ok(await submit('long', `--no-requeue -w ${login.name}`, long));
  startLoad('early');
  await networkGap(controller);
});

step('the leader loses power, and a command waits for the next one', async () => {
  await asRoot(login, `clusterctl cluster leader transfer ${leader.name} --timeout 1m`);
  await lab.powerOff(leader.name);
  const [early] = await Promise.all([
    login.run(['clusterctl', 'wait', '--for', 'healthy', '--timeout', '2s']),
    asRoot(login, 'clusterctl invite --timeout 2m'),
  ]);
  assert.equal(early.exitCode, 7, 'the reports from before the power cut counted as healthy');
  await boot(leader);
  await networkGap(login);
});

step(
  'the controller loses power before SLURM has saved the last jobs, and another machine takes over',
  async () => {
    assert.equal(await controllerOf(lab, login), controller, 'a short gap has moved the controller');
    await endLoad();
    for (const name of ['last1', 'last2', 'last3']) assert.ok(await submit(name, '--begin=now+20'));
    // A known limit (README.md): slurmctld answers without syncing, so a job is safe only once the agent has copied it.
    await stateCopied(controller, 2, async (host, args) =>
      JSON.parse(await control(host, ...args, '-o', 'json')),
    );
    await lab.powerOff(controller.name);
    startLoad('late');
    assert.ok(await submit('first'), 'sbatch did not wait for the next controller');
    await boot(controller);
  },
);

step('every acknowledged job has run, and no synced write is lost', async t => {
  await endLoad();
  await atHome(login, 'touch /var/tmp/end');
  // "Release jobs after a failover" in slurm.md. SLURM delays a requeued job by two minutes.
  const release = `squeue -h --states PENDING --format '%i %k' | awk '/recovered job/ { print $1 }' | xargs -r scontrol release`;
  const queue = () => atHome(login, `${release}; squeue -h`);
  await waitFor(async () => (await queue()) === '', {
    what: 'the last jobs',
    timeoutMs: 300_000,
    explain: queue,
  });
  const lines = (await atHome(login, 'cat runs/*')).trim().split('\n');
  const runs = Map.groupBy(lines, line => line.split(' ')[0] ?? '');
  const recovered = await atHome(login, 'clusterctl service recovered-jobs');
  t.diagnostic(`${acknowledged.size} jobs, ${lines.length} runs\n${recovered}`);
  assert.deepEqual(
    [...acknowledged].filter(([name]) => !runs.has(name)),
    [],
    'jobs were lost',
  );
  assert.equal(new Set(acknowledged.values()).size, acknowledged.size, 'two jobs got the same ID');
  // A job runs again if its machine lost power. Of any other repetition, the user must have been told.
  const repeated = [...runs].filter(
    ([name, all]) => all.length > 1 && all[0]?.endsWith(login.name) && !recovered.includes(` ${name} `),
  );
  assert.deepEqual(repeated, []);
  const progress = (await atHome(controller, 'cat progress')).trim().split('\n').map(Number);
  assert.deepEqual(
    progress,
    progress.map((_, at) => at + 1),
  );
});
