// Tests the failover of the SLURM controller after its machine has lost power or its network connection, and after its agent has been
// killed or frozen. Another member must continue with the job queue, and the old controller must stop.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { clusterctl, type MemberRow, membersOn, untilCluster } from '../../harness/agents/agent-host.ts';
import { untilProbeRounds } from '../../harness/agents/probe-rounds.ts';
import { missingForServices, ServiceCluster } from '../../harness/agents/service-cluster.ts';
import type { Host } from '../../harness/lab/host.ts';
import { PortWatch, trust } from '../../harness/slurm/port-watch.ts';
import {
  controllerSeenBy,
  serves,
  shortenFailover,
  untilStandbys,
} from '../../harness/slurm/slurm-controller.ts';
import {
  endJob,
  jobText,
  queueKept,
  runAsUser,
  runUntilEnded,
  submit,
  untilEndedOnce,
  untilJob,
} from '../../harness/slurm/slurm-queue.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const test = testUnless(missingForServices(), 300_000);
const cluster = new ServiceCluster();
let watch: PortWatch;
/** Names of all controllers so far, in order. */
const holders: string[] = [];
after(() => cluster.stop());

const isStandingBy = (row: MemberRow) => serves(row, 'standby');

/** Returns the state of slurmctld's process (ps(1)), or an empty string if there is none. */
const controllerStateOn = async (host: Host) =>
  (await host.run(['ps', '-C', 'slurmctld', '-o', 'state='])).stdout.trim();

/** Waits until there is a controller with two standbys. @returns the name of the controller */
async function settled(on: Host): Promise<string> {
  await untilStandbys(on);
  return controllerSeenBy(on);
}

/** Returns the name of the controller (from `find`), all other hosts, and the first of these hosts. */
async function hostsBy(find: (on: Host) => Promise<string>) {
  const { first } = cluster;
  const former = await find(first);
  const others = cluster.hosts.filter(({ name }) => name !== former);
  const [one] = others;
  assert.ok(one);
  return { former, others, one };
}

async function untilStandby(on: Host, former: string): Promise<void> {
  const look = async () => (await membersOn(on)).some(row => row.name === former && isStandingBy(row));
  await waitFor(look, { timeoutMs: 60_000, what: `${former} to be a standby` });
}

/** Waits until there is a controller other than `former`, and all given hosts can reach it. @returns its name */
async function served(hosts: readonly Host[], former: string): Promise<string> {
  const [first] = hosts;
  assert.ok(first);
  const holder = await controllerSeenBy(first, {
    except: former,
    timeoutMs: 40_000,
    explain: () => cluster.agentOn(first.name).logTail(30),
  });
  holders.push(holder);
  const answers = async (host: Host) => (await host.run(['timeout', '5', 'squeue', '-h'])).exitCode === 0;
  for (const host of hosts)
    await waitFor(() => answers(host), { timeoutMs: 40_000, what: `squeue to work on ${host.name}` });
  return holder;
}

test('two standbys have a copy of the job queue', async () => {
  await cluster.start(4, async () => {}, 1);
  watch = await PortWatch.begin(
    cluster.bystander,
    6817,
    cluster.hosts.map(({ ip }) => ip),
  );
  const host = cluster.lab.host('node-d');
  await untilCluster(host, 130, 'members=4', 'healthy');
  await trust(host, cluster.bystander);
  await shortenFailover(host);
  holders.push(await settled(host));
});

test('an operator can move the controller to a standby without losing jobs, but not to a member without a copy of the queue', async () => {
  const one = cluster.lab.host('node-d');
  const former = await controllerSeenBy(one);
  const running = await submit(one, runUntilEnded);
  await untilJob(one, running, /JobState=RUNNING/);
  // slurmctld has not saved this job yet, but must save it when it is stopped.
  const held = await submit(one, 'true', '--hold');
  const next = (await membersOn(one)).find(row => row.name !== former && isStandingBy(row));
  assert.ok(next);
  const moved = (await clusterctl(one, ['service', 'move', 'slurm', '--to', next.name], 40_000)) as {
    readonly parts: readonly { readonly role: string; readonly member: string; readonly holds: boolean }[];
  };
  assert.equal(moved.parts.find(({ holds }) => holds)?.member, next.name);
  holders.push(next.name);
  assert.equal((await cluster.lab.host(former).run(['pgrep', '-x', 'slurmctld'])).exitCode, 1);
  const release = await runAsUser(one, ['scontrol', 'release', held]);
  assert.equal(release.exitCode, 0, release.stderr);
  endJob(cluster.hosts, running);
  for (const job of [running, held]) await untilEndedOnce(one, job);
  const aside = (await membersOn(one)).find(
    row => row.name !== next.name && !isStandingBy(row) && row.name !== former,
  );
  assert.ok(aside);
  const refused = await one.run(['clusterctl', 'service', 'move', 'slurm', '--to', aside.name]);
  assert.match(refused.stderr, /standby with a current copy/);
  const again = await one.run(['clusterctl', 'service', 'move', 'slurm', '--to', next.name]);
  assert.equal(again.exitCode, 2);
  assert.match(again.stderr, /is already the slurm controller/);
  await untilStandbys(one);
});

test('after the controller loses power, the new controller has the same queue, and each job runs exactly once', async () => {
  const { former, others, one } = await hostsBy(controllerSeenBy);
  const nodes = others.map(({ name }) => name).join(',');
  const running = await submit(one, runUntilEnded, '-w', one.name);
  const waiting = await submit(one, 'true', '-w', one.name, '-d', `afterok:${running}`);
  const array = await submit(one, 'sleep 1', '--array=1-3', '-x', former);
  const tasks = [1, 2, 3].map(n => `${array}_${n}`);
  for (const task of tasks) await untilEndedOnce(one, task, 40_000);
  assert.match(await jobText(one, running), /JobState=RUNNING/);
  await queueKept(cluster.lab.host(former), running, 2);
  await cluster.lab.powerOff(former);
  const holder = await served(others, former);
  assert.ok(nodes.includes(holder));
  endJob([one], running);
  for (const job of [running, waiting, ...tasks]) await untilEndedOnce(one, job);
  await cluster.lab.powerOn(former);
  await cluster.restart(former);
  const back = cluster.lab.host(former);
  await waitFor(
    async () => (await membersOn(one)).some(row => row.name === former && serves(row, 'worker')),
    {
      timeoutMs: 40_000,
      what: `${former} to be a worker again`,
    },
  );
  await untilProbeRounds(cluster.hosts, 5);
  assert.equal(
    (await back.run(['pgrep', '-x', 'slurmctld'])).exitCode,
    1,
    'the old controller has started again',
  );
  assert.equal(await controllerSeenBy(one), holder);
});

for (const signal of ['SIGSTOP', 'SIGKILL'] as const)
  test(`if the agent on the controller's host gets ${signal}, slurmctld is paused there and starts on another host`, async () => {
    const { former, others, one } = await hostsBy(settled);
    cluster.agentOn(former).kill(signal);
    const holder = await served(others, former);
    const old = cluster.lab.host(former);
    assert.equal(await controllerStateOn(old), 'T', 'the old slurmctld is paused');
    // Without an agent, the supervisor ends it, so that job steps try the next controller.
    if (signal === 'SIGKILL')
      await waitFor(async () => (await controllerStateOn(old)) === '', {
        timeoutMs: 90_000,
        what: 'the old slurmctld to end',
      });
    if (signal === 'SIGSTOP') cluster.agentOn(former).kill('SIGCONT');
    else await cluster.restart(former);
    await untilStandby(one, former);
    assert.equal(await controllerStateOn(old), '');
    assert.equal(await controllerSeenBy(one), holder);
    const srun = await one.run(['srun', '-N1', 'hostname'], { timeoutMs: 30_000 });
    assert.equal(srun.exitCode, 0, srun.stderr);
  });

test('a disconnected host pauses its slurmctld, and keeps the changes of the new controller when it returns', async () => {
  const { former, others, one } = await hostsBy(settled);
  const held = await submit(one, 'true', '--hold');
  await queueKept(cluster.lab.host(former), held, 2);
  await cluster.lab.isolate(former);
  const holder = await served(others, former);
  const release = await runAsUser(one, ['scontrol', 'release', held]);
  assert.equal(release.exitCode, 0, release.stderr);
  const over = () => untilEndedOnce(one, held);
  await over();
  const old = cluster.lab.host(former);
  assert.equal(await controllerStateOn(old), 'T', 'slurmctld is paused on the disconnected host');
  await cluster.lab.heal();
  await untilStandby(one, former);
  assert.equal(await controllerStateOn(old), '');
  assert.equal(await controllerSeenBy(one), holder);
  await over();
});

test('two controllers never served at the same time', async () => {
  const ips = holders.map(name => cluster.lab.host(name).ip);
  assert.deepEqual(watch.turns(), ips);
  await watch.end();
});
