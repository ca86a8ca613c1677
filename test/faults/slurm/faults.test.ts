// Causes faults on a machine or between two machines. Each fault must be reported with its reason, and jobs must still run on all other
// machines.

import assert from 'node:assert/strict';
import { cpSync, readFileSync } from 'node:fs';
import { after } from 'node:test';
import {
  clusterctlText,
  type MemberRow,
  membersOn,
  peerAddress,
  startAgent,
  untilCluster,
} from '../../harness/agents/agent-host.ts';
import { missingForServices, ServiceCluster } from '../../harness/agents/service-cluster.ts';
import { exec } from '../../harness/exec.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { compileShim, missingForShim } from '../../harness/lab/shim.ts';
import {
  asUser,
  blockSaving,
  endJob,
  queueKept,
  replaceMungeKey,
  runAsUser,
  runUntilEnded,
  submit,
  untilJob,
  untilJobEndsSaved,
} from '../../harness/slurm/slurm-queue.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

interface Part {
  readonly member: string;
  readonly role: string;
  readonly state: string;
  readonly reason: string;
  readonly detail: string;
  readonly holds: boolean;
  readonly copy: string;
}
const missing = missingForServices() ?? missingForShim();
const test = testUnless(missing, 300_000);
const compiled = missing === undefined ? compileShim('clock-ahead') : undefined;
/** File on each host with the number of seconds by which its clock is ahead. */
const clockFile = '/run/clock-ahead';
const clockShim = '/usr/lib/clock-ahead.so';
const cluster = new ServiceCluster();
after(async () => {
  await cluster.stop();
  compiled?.remove();
});

/** The hosts with SLURM. */
const workers = ['node-a', 'node-b', 'node-c', 'node-d'];
const withoutSlurm = 'node-e';
const stateFolder = '/var/lib/slurm';
/** Size of the disk for SLURM's state on each host: more than the free space that an agent requires, but quick to fill. */
const diskMegabytes = 32;
/** UID of the user alice, who only exists on the lab hosts. */
const alice = 3001;

const hostOf = (name: string) => cluster.lab.host(name);
/** Returns a host without faults, on which the tests run clusterctl. */
const observer = () => hostOf(withoutSlurm);

async function parts(): Promise<readonly Part[]> {
  // The exit code is 6 while there is no working controller.
  const { stdout, stderr } = await observer().run(['clusterctl', 'service', 'show', 'slurm', '-o', 'json']);
  assert.notEqual(stdout, '', stderr);
  return (JSON.parse(stdout) as { readonly parts: readonly Part[] }).parts;
}

const holder = () =>
  waitFor(async () => (await parts()).find(({ holds }) => holds)?.member, {
    what: 'a member to have the controller role',
    timeoutMs: 60_000,
  });

/** Waits until `member` reports `said` for its role. `said` is the reason for a fault or, without a fault, the state of the role. */
function untilSaid(member: string, role: string, said: string, timeoutMs = 60_000): Promise<Part> {
  let last: readonly Part[] = [];
  return waitFor(
    async () => {
      last = await parts();
      return last.find(
        each => each.member === member && each.role === role && (each.reason || each.state) === said,
      );
    },
    {
      timeoutMs,
      what: `${role} on ${member} to report ${said}`,
      explain: () => JSON.stringify(last, undefined, 1),
    },
  );
}

/**
 * Waits until the member reports that one of its roles has failed for this reason. Reads the member's own log, because the fault may be
 * fixed before other members learn of it.
 */
function untilReported(member: string, reason: string): Promise<true> {
  const reported = () =>
    cluster
      .eventsOf(member, 'service.failed')
      .some(event => event.member === member && event.fields.reason === reason) || undefined;
  return waitFor(reported, {
    timeoutMs: 60_000,
    what: `the event service.failed of ${member} with ${reason}`,
  });
}

/** Waits until a job has run on all these nodes at the same time. The job is submitted on the first node. */
async function jobRunsOn(names: readonly string[]): Promise<void> {
  const [first = ''] = names;
  const nodes = ['-N', String(names.length), '-w', names.join(',')];
  const name = crypto.randomUUID();
  const argv = ['timeout', '20', 'srun', '-J', name, '--mem', '10', ...nodes, 'hostname'];
  let last = '';
  await waitFor(
    async () => {
      const { stdout, stderr, exitCode } = await runAsUser(hostOf(first), argv, { timeoutMs: 60_000 });
      last = `${stdout}${stderr}`;
      return exitCode === 0 && stdout.trim().split('\n').length === names.length;
    },
    {
      timeoutMs: 60_000,
      what: `a job on ${names.join(', ')}`,
      explain: async () => `${last}${await nodesText()}`,
    },
  );
  // A fault during the job's epilog would keep its core busy for minutes.
  const hasEnded = async () =>
    (await hostOf(first).run(['squeue', '-h', '-t', 'CG', '-n', name])).stdout === '';
  await waitFor(hasEnded, { timeoutMs: 60_000, what: 'the epilog to end' });
}

/** Starts a job on these hosts, from the first one. `end` lets it complete, and checks that it has succeeded. */
async function startInteractive(program: 'srun' | 'salloc', hosts: readonly [Host, ...Host[]]) {
  const nodes = ['-N', String(hosts.length), '-w', hosts.map(({ name }) => name).join()];
  const script = `echo $SLURM_JOB_ID; ${runUntilEnded}`;
  const client = await hosts[0].spawn([...asUser, program, '--mem=10', ...nodes, 'sh', '-c', script]);
  const explain = () => client.stderr.join('\n');
  const id = await waitFor(() => client.stdout[0], {
    what: `${program} to start`,
    timeoutMs: 60_000,
    explain,
  });
  const end = async () => {
    endJob(hosts, id);
    assert.equal((await client.exited).exitCode, 0, explain());
  };
  return { id, end };
}

/** Returns the nodes and jobs that slurmctld reports, and the last lines of its log. */
async function nodesText(): Promise<string> {
  const script =
    'timeout 5 scontrol --oneliner show nodes; timeout 5 squeue; tail -n 40 /var/log/slurm/slurmctld.log';
  return (await hostOf(await holder()).run(['bash', '-c', script], { timeoutMs: 20_000 })).stdout;
}

async function allWell(): Promise<void> {
  await untilCluster(observer(), 90, 'healthy');
  await waitFor(
    async () =>
      (await parts()).filter(
        ({ role, state, copy }) => role === 'standby' && state === 'ready' && copy === 'current',
      ).length >= 2,
    {
      timeoutMs: 60_000,
      what: 'two standbys to have a current copy of the queue',
      explain: async () =>
        `${await clusterctlText(observer(), ['service', 'show', 'slurm'])}${await clusterctlText(observer(), ['cluster', 'voters'])}`,
    },
  );
}

const others = (...names: readonly string[]) => workers.filter(name => !names.includes(name));
/** Returns a worker that is not the controller. It may be a standby. */
async function aWorker(): Promise<string> {
  const [name = ''] = others(await holder());
  return name;
}

async function prepare(lab: Lab): Promise<void> {
  for (const name of workers) {
    const size = `size=${diskMegabytes}m,mode=755`;
    await exec(lab.host(name), `mount -t tmpfs -o ${size} tmpfs ${stateFolder}`);
  }
  for (const host of lab.hosts) {
    await exec(host, `useradd --uid ${alice} --gid games alice`);
    host.writeFile(clockShim, readFileSync(compiled?.shim ?? ''));
    await exec(host, `systemctl set-environment LD_PRELOAD=${clockShim} CLOCK_AHEAD_FILE=${clockFile}`);
  }
  await exec(
    lab.host(withoutSlurm),
    'systemctl stop munge slurmd slurmctld; rm /usr/sbin/{munged,slurmctld,slurmd}',
  );
}

test('a member without SLURM does not make the cluster unhealthy', async () => {
  await cluster.start(5, prepare, 1);
  await untilCluster(observer(), 40, 'members=5');
  await allWell();
  const { detail } = await untilSaid(withoutSlurm, 'worker', 'absent');
  assert.match(detail, /^SLURM is not installed: install slurm-wlm and munge, /);
  assert.match(await clusterctlText(observer(), ['members']), /^node-e .*[ ,]slurm:absent$/m);
  await jobRunsOn(workers);
});

test('a munged with a wrong key is reported, and then gets the right key', async () => {
  const name = await aWorker();
  await replaceMungeKey(hostOf(name));
  await untilReported(name, 'munge-key-stale');
  await jobRunsOn(others(name));
  await untilSaid(name, 'worker', 'ready');
  await jobRunsOn(workers);
});

test('a clock that is ten minutes ahead is reported with the difference', async () => {
  const name = await aWorker();
  await exec(hostOf(name), `echo 600 > ${clockFile}`);
  const { detail } = await untilSaid(name, 'worker', 'clock-skew');
  assert.match(detail, /^the clock on this machine is 10 min ahead of the clock on node-/);
  await jobRunsOn(others(name));
  await exec(hostOf(name), `rm ${clockFile}`);
  await untilSaid(name, 'worker', 'ready');
  await allWell();
  await jobRunsOn(workers);
});

test('a user with different UIDs on two machines is reported with both UIDs and machines', async () => {
  const controller = await holder();
  const [name = ''] = others(controller);
  await exec(hostOf(name), `usermod --uid ${alice + 1} alice`);
  const asAlice = ['setpriv', '--reuid', String(alice), '--regid', '60', '--clear-groups'];
  const sbatch = ['sbatch', '--parsable', '--mem', '10', '-D', '/', '-o', '/dev/null'];
  const argv = [...asAlice, ...sbatch, '--wrap', 'sleep 1000'];
  const { stdout, stderr, exitCode } = await hostOf(controller).run(argv);
  assert.equal(exitCode, 0, stderr);
  // The controller's machine compares UIDs once a minute, and the worker does so afterwards.
  const { state, detail } = await untilSaid(name, 'worker', 'uid-differs', 150_000);
  assert.equal(state, 'ready');
  assert.ok(detail.includes(`alice has UID ${alice} on ${controller} and ${alice + 1} on ${name}`), detail);
  const warned = cluster.eventsOf(withoutSlurm, 'service.warned');
  assert.deepEqual(
    warned.map(({ member }) => member),
    [name],
    'the warning was not reported exactly once',
  );
  const status = await observer().run(['clusterctl', 'status']);
  assert.equal(status.exitCode, 6, 'the exit code does not show that there is a warning');
  assert.match(status.stdout, /^slurm +warning +.*alice has/m);
  await exec(hostOf(controller), `scancel ${stdout.trim()}`);
  await exec(hostOf(name), `usermod --uid ${alice} alice`);
  await jobRunsOn(workers);
});

test('a node that somebody has deleted from SLURM is registered again', async () => {
  await exec(hostOf(await holder()), `scontrol delete nodename=${await aWorker()}`);
  await jobRunsOn(workers);
});

test('a slurmctld that was stopped with SIGSTOP is continued', async () => {
  const name = await holder();
  await exec(hostOf(name), 'kill -STOP "$(cat /run/slurmctld/slurmctld.pid)"');
  const pid = (await exec(hostOf(name), 'pidof slurmctld')).trim();
  await jobRunsOn(workers);
  assert.equal((await exec(hostOf(name), 'pidof slurmctld')).trim(), pid);
  await allWell();
});

test('jobs that ended just before slurmctld crashed do not count as running for long, and others continue', async () => {
  const controller = hostOf(await holder());
  const [worker, second, third] = others(controller.name).map(hostOf);
  assert.ok(worker && second && third);
  const continuing = await startInteractive('salloc', [third]);
  const ended = await startInteractive('srun', [controller, second]);
  const job = await submit(controller, runUntilEnded, '-w', worker.name);
  await untilJob(controller, job, /JobState=RUNNING/);
  await queueKept(controller, job, 0);
  const pipe = await blockSaving(controller);
  endJob([worker], job);
  await ended.end();
  for (const id of [job, ended.id]) await untilJob(controller, id, /JobState=COMPLETED/);
  await exec(controller, `kill -KILL "$(cat /run/slurmctld/slurmctld.pid)"; rm ${pipe}`);
  // slurmctld continues with the saved queue, in which the jobs are running.
  await untilSaid(controller.name, 'controller', 'ready');
  await untilJob(controller, job, /JobState=(?!RUNNING)/, 135_000);
  await untilJob(controller, ended.id, /JobState=CANCELLED/, 135_000);
  await untilJob(controller, continuing.id, /JobState=RUNNING/);
  await continuing.end();
  await exec(controller, `scancel ${job}`);
  // The next test kills slurmctld again, which must not bring these jobs back.
  await untilJobEndsSaved(controller);
});

test('if another program uses the port of slurmctld, the problem is reported, and another node takes over', async () => {
  const name = await holder();
  const host = hostOf(name);
  const take = `const { createServer } = require('node:net');
    const listen = () => createServer().on('error', () => setTimeout(listen, 5)).listen(6817, '0.0.0.0', () => console.log('taken'));
    listen().once('error', () => console.log('trying'));`;
  const thief = await host.spawn([process.execPath, '--eval', take]);
  // If the program is still starting when slurmctld dies, the agent restarts slurmctld first.
  await waitFor(() => thief.stdout.includes('trying'), { what: 'the program to try the port' });
  await exec(host, 'kill -9 "$(cat /run/slurmctld/slurmctld.pid)"');
  await waitFor(() => thief.stdout.includes('taken'), { what: 'the port to be taken' });
  await untilReported(name, 'port-in-use');
  const next = await waitFor(
    async () =>
      (await parts()).find(each => each.holds && each.state === 'ready' && each.member !== name)?.member,
    { timeoutMs: 60_000, what: `a controller other than ${name}` },
  );
  assert.notEqual(next, name);
  await jobRunsOn(others(name));
  thief.kill('SIGKILL');
  await thief.exited;
  await allWell();
  await jobRunsOn(workers);
});

test('a full disk is reported, and another node continues with the saved queue', async () => {
  const name = await holder();
  const host = hostOf(name);
  // Cancel all previous jobs. If slurmctld is killed before it has saved the end of a job, the job can stay in the queue forever.
  await exec(host, 'scancel --user games');
  const job = await submit(host, 'sleep 1000', '--mem', '10');
  await untilJob(host, job, /JobState=RUNNING/);
  await queueKept(host, job, 2);
  await host.run(['bash', '-c', `head -c ${diskMegabytes}M /dev/zero > ${stateFolder}/filler`]);
  const { detail } = await untilSaid(name, 'standby', 'state-disk-full');
  assert.match(detail, /free some space/);
  await untilReported(name, 'state-disk-full');
  assert.notEqual(await holder(), name);
  await jobRunsOn(workers);
  assert.match((await exec(host, `squeue --noheader --jobs ${job} --format %T`)).trim(), /RUNNING|PENDING/);
  await exec(host, `scancel ${job}; rm ${stateFolder}/filler`);
  await allWell();
});

test('a machine that has lost its disk gets its name back, and SLURM has only one node for it', async () => {
  const name = others(await holder()).at(-1) ?? '';
  const before = await rowOf(name);
  await cluster.reinstall(name);
  await cluster.restart(name, { peers: cluster.hosts.map(peerAddress) });
  await waitFor(async () => ![undefined, before?.id].includes((await rowOf(name))?.id), {
    timeoutMs: 60_000,
    what: `a new member with the name ${name}`,
  });
  await untilSaid(name, 'worker', 'ready', 90_000);
  const members = await membersOn(observer());
  assert.ok(!members.some(({ id }) => id === before?.id), 'the old member still exists');
  await jobRunsOn(workers);
  await allWell();
});

test('a worker that restarts with a new address is still the same node', async () => {
  const name = await aWorker();
  const host = hostOf(name);
  const before = await rowOf(name);
  const ip = host.ip.replace('100.64.0.', '100.64.1.');
  await cluster.agentOn(name).stop();
  // Also send from the new address, because the firewalls no longer know the old one.
  await exec(host, `ip address add ${ip}/10 dev eth0; ip route replace 100.64.0.0/10 dev eth0 src ${ip}`);
  for (const other of cluster.lab.hosts.filter(each => each !== host))
    await exec(other, `ip neigh replace ${ip} lladdr ${host.port.mac} dev eth0 nud permanent`);
  await cluster.restart(name, { bind: `${ip}:7443` });
  await waitFor(async () => (await slurmSays(name)).includes(` NodeAddr=${ip} `), {
    timeoutMs: 60_000,
    what: `SLURM to use the address ${ip} for ${name}`,
    explain: () => slurmSays(name),
  });
  await allWell();
  const now = await rowOf(name);
  assert.deepEqual([now?.id, now?.address], [before?.id, `${ip}:7443`]);
  await jobRunsOn(workers);
});

test('if a node is cloned to another machine, only one of the two agents continues', async () => {
  const name = await aWorker();
  const original = hostOf(name);
  const { bystander } = cluster;
  // If the original acknowledged a log entry that the clone lacks, the clone would stop as well. So the original stays frozen until the
  // clone has replaced it.
  cluster.agentOn(name).kill('SIGSTOP');
  for (const file of ['node.key', 'epoch', 'format', 'log', 'log.begun', 'members'])
    cpSync(
      original.outside(`${original.paths.dataDir}/${file}`),
      bystander.outside(`${bystander.paths.dataDir}/${file}`),
      { recursive: true },
    );
  // The leader sends this entry to the frozen original.
  await clusterctlText(observer(), ['invite', 'approval', 'on']);
  const clone = await startAgent(bystander, { peers: cluster.hosts.map(peerAddress), settings: { name } });
  await clone.untilEvent('agent.ready');
  for (const host of cluster.hosts.filter(each => each !== original))
    await waitFor(
      async () => (await membersOn(host)).some(({ address }) => address === peerAddress(bystander)),
      {
        what: `${host.name} to see the clone`,
      },
    );
  cluster.agentOn(name).kill('SIGCONT');
  const { exitCode } = await cluster.agentOn(name).child.exited;
  assert.equal(exitCode, 4, cluster.agentOn(name).logTail());
  await waitFor(async () => (await slurmSays(name)).includes(` NodeAddr=${bystander.ip} `), {
    timeoutMs: 60_000,
    what: `SLURM to use the address ${bystander.ip} for ${name}`,
    explain: () => slurmSays(name),
  });
  await jobRunsOn(others(name));
  await allWell();
  await jobRunsOn([...others(name), name]);
});

async function rowOf(name: string): Promise<MemberRow | undefined> {
  return (await membersOn(observer())).find(each => each.name === name);
}

/** Returns slurmctld's description of a node in one line. */
async function slurmSays(node: string): Promise<string> {
  const argv = ['scontrol', '--oneliner', 'show', 'node', node];
  const { stdout, stderr } = await hostOf(await holder()).run(argv, { timeoutMs: 15_000 });
  return stdout + stderr;
}
