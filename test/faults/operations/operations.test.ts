// Follows the pages in docs/ on machines with systemd. The commands come from the pages themselves, so a test
// fails if a documented command stops working. The tests run in order on one cluster.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import type { MemberRow } from '../../harness/agents/agent-host.ts';
import {
  agentUnit,
  clusterctl,
  installAgents,
  until as untilOn,
} from '../../harness/cluster/agent-service.ts';
import { startCluster } from '../../harness/cluster/start.ts';
import { allowSsh, control } from '../../harness/cluster/systemd-cluster.ts';
import { withoutSection } from '../../harness/configure.ts';
import { exampleOf } from '../../harness/documented-commands.ts';
import { exec } from '../../harness/exec.ts';
import { type FollowOptions, followDocs, replaced, shellOn } from '../../harness/guide.ts';
import { programsPath } from '../../harness/image/programs-disk.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { missingForSystemd } from '../../harness/lab/requirements.ts';
import { serves } from '../../harness/slurm/slurm-controller.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(missingForSystemd(), 600_000);
let lab: Lab;
let a: Host;
let b: Host;
let c: Host;
let d: Host;
after(() => lab?.stop());

interface Options extends FollowOptions {
  /** Returns the machine for a command. Default: node-a. */
  readonly on?: (line: string) => Host;
}

/** By default, `atlas` is node-b. */
function followDocsOn(entry: string, { on = () => a, values, ...options }: Options = {}): Promise<string> {
  const shell = (line: string) => shellOn(on(line), '/root', `${programsPath}/bin`)(line);
  return followDocs(entry, shell, { ...options, values: { atlas: b.name, ...values } });
}

/** Like `followDocsOn`, but the editor replaces a section with the YAML example under the heading. */
function followDocsWithExample(task: string, mayExitWith = 0): Promise<string> {
  const names = { atlas: b.name, ceres: c.name, dione: a.name };
  a.writeFile('/root/example.yaml', replaced(exampleOf(task), names));
  const [section = ''] = exampleOf(task).split(':');
  a.writeFile('/root/edit', `sed -i '${withoutSection(section)}' "$1"; cat /root/example.yaml >>"$1"`);
  return followDocsOn(task, {
    values: { 'clusterctl config edit': "EDITOR='sh /root/edit' clusterctl config edit" },
    mayExitWith,
  });
}

const until = (what: string, look: () => Promise<boolean>) => untilOn(a, { what, timeoutMs: 90_000 }, look);
const members = async () => JSON.parse(await control(a, 'members', '-o', 'json')) as readonly MemberRow[];
const member = async (name: string) => (await members()).find(each => each.name === name);
const untilMember = (name: string, state: string) =>
  until(`${name} to be ${state}`, async () => (await member(name))?.state === state);
const untilHealthy = () => control(a, 'wait', '--for', 'healthy', '--timeout', '100s');
const newKey = (file: string) => exec(a, ['ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', file]);

test('check the cluster', async () => {
  lab = await startCluster({ hosts: 4, members: 3, runsCheckout: true });
  [a, b, c, d] = lab.hosts as [Host, Host, Host, Host];
  await followDocsOn('clusterctl wait --for healthy --timeout 5m');
  await followDocsOn('node-agent doctor');
  const output = await followDocsOn('Check the cluster');
  assert.match(output, /3 machines \(alive: 3\)/);
  assert.match(output, /srun --nodes 2 hostname\nnode-.\nnode-.\n/);
});

test('give people access', async () => {
  // This cluster has no Tailscale, so the roles are saved but have no effect.
  await followDocsOn('Give people access from their own computers', { mayExitWith: 6 });
  await followDocsOn('clusterctl user access grant tag:monitoring viewer', { mayExitWith: 6 });
  const list = await control(a, 'user', 'access', 'list');
  assert.match(list, /tag:monitoring +viewer/);
  assert.match(list, /ada@example.com +administrator/);
  assert.doesNotMatch(list, /bob@/);
});

test('label machines', async () => {
  await followDocsOn('Label machines');
  await until('the tags to arrive', async () => {
    return JSON.stringify((await member(b.name))?.tags) === '{"site":"north"}';
  });
});

test('drain a machine', async () => {
  assert.match(await followDocsOn('Drain a machine for maintenance'), /node-b is drained/);
  await untilHealthy();
});

test('keep the configuration in git', async () => {
  const editor = "sed -i 's/^users: .*/users: [{ name: gil }]/'";
  assert.match(
    await followDocsOn('Keep the configuration in git', { values: { editor }, mayExitWith: 6 }),
    /user gil is new/,
  );
  await exec(b, ['id', 'gil']);
  await control(a, 'user', 'remove', 'gil', '--yes');
});

test('change the SLURM settings, and restore them from a backup', async () => {
  a.writeFile('/root/plain.yaml', await control(a, 'config', 'show'));
  await followDocsWithExample('Change SLURM settings');
  const reset = async () => {
    await control(a, 'config', 'apply', '-f', '/root/plain.yaml', '--yes');
    assert.doesNotMatch(await control(a, 'config', 'show'), /a100/);
  };
  await followDocsOn('Back up and restore', {
    before: line => (line.endsWith('--dry-run') ? reset() : undefined),
  });
  await until('the partition gpu to return', async () => {
    return /^gpu$/m.test((await a.run(['sinfo', '-h', '-o', '%R'])).stdout);
  });
  await untilHealthy();
});

test('change the Kubernetes settings before k3s is installed', async () => {
  assert.match(await followDocsWithExample('Change Kubernetes settings', 6), /no effect until .*k3s enable/);
  assert.match(await control(a, 'config', 'show'), /serviceCidr: 10.96.0.0\/16/);
  const plan = await control(a, 'backup', 'restore', '--file', '/root/cluster.json', '--dry-run');
  assert.match(plan, /^k3s settings: not restored because the backup has none/m);
});

test('move the SLURM controller', async () => {
  const controller = async () => (await members()).find(row => serves(row, 'controller'))?.name;
  const target = (await controller()) === b.name ? c.name : b.name;
  await until('the standbys to be ready', async () => {
    return (await members()).filter(row => serves(row, 'standby')).length === 2;
  });
  await followDocsOn('Move the SLURM controller', { values: { atlas: target } });
  await until(`${target} to be the controller`, async () => (await controller()) === target);
  await untilHealthy();
});

test('release a job', async () => {
  const ID = (await exec(a, ['sbatch', '--parsable', '--hold', '-o', '/dev/null', '--wrap', 'true'])).trim();
  await followDocsOn('Release jobs after a failover', { values: { ID } });
  await until('the job to run', async () => {
    return /JobState=COMPLETED/.test(await exec(a, ['scontrol', 'show', 'job', ID]));
  });
});

for (const [file, replace] of [
  ['/etc/munge/munge.key', () => followDocsOn('Replace the munge key')],
  ['/etc/clusteros/cluster.key', () => followDocsOn('Replace the cluster key')],
] as const)
  test(`replace ${file}`, async () => {
    const hashOn = (host: Host) => exec(host, ['sha256sum', file]);
    const former = await hashOn(a);
    await replace();
    assert.notEqual(await hashOn(a), former);
    assert.equal(await hashOn(c), await hashOn(a));
    await untilHealthy();
  });

test('add a user, and share the home folders', async () => {
  await newKey('/root/ada');
  await newKey('/root/new');
  assert.match(await followDocsOn('Add a user'), /user list\n.*\nada +20001/);
  assert.equal((await c.run(['id', 'ada'])).exitCode, 1);
  await exec(a, ['sh', '-c', 'cd /cluster/home/ada; echo from the local disk >notes; chown 20001 notes']);
  const refusal = await clusterctl(a, ['user', 'add', 'ada']);
  assert.match(refusal.stderr, /If this is the earlier user ada, use --uid 20001/);
  await followDocsOn('Run jobs', { values: { 'user add ada': 'user add ada --uid 20001' } });
  assert.equal((await clusterctl(a, ['home', 'set', '/lustre/lab', '--yes'], 600_000)).exitCode, 0);
  await followDocsOn('Share the home folders');
  await exec(c, ['mountpoint', '/cluster']);
  assert.equal(
    await exec(c, ['runuser', '-u', 'ada', 'cat', '/cluster/home/ada/notes']),
    'from the local disk\n',
  );
});

test('choose the voters', async () => {
  const untilVoter = () =>
    until('node-b to vote', async () => /voter|leader/.test((await member(b.name))?.role ?? ''));
  await followDocsOn('Choose the voters', {
    before: line => (line.includes('transfer') ? untilVoter() : undefined),
  });
  await until('node-b to lead', async () => (await member(b.name))?.role === 'leader');
});

test('add a machine with a ticket', async () => {
  await allowSsh(a, d);
  a.writeFile('/root/secret', `tskey-client-${'x'.repeat(20)}`, { mode: 0o600 });
  // The agent stops at once, because its cluster key has been replaced.
  await installAgents([d], [a]);
  await exec(d, ['systemctl', 'stop', agentUnit]);
  await followDocsOn('Add a machine', { values: { NEW: d.ip, ID: 'client', FILE: 'secret' } });
  await exec(d, ['systemctl', 'start', agentUnit]);
  await control(a, 'wait', '--for', 'members=4', '--for', 'healthy', '--timeout', '100s');
});

test('rename a machine', async () => {
  await control(a, 'member', 'rename', d.name, 'gpu-1', '--yes');
  await untilMember('gpu-1', 'alive');
  await untilHealthy();
});

test('replace a machine', async () => {
  await lab.powerOff(d.name);
  await untilMember('gpu-1', 'dead');
  const key = a.readFile(a.paths.clusterKey);
  // The second command belongs on the new machine. Write its line to a file that no agent reads.
  await followDocsOn('Replace a machine', { values: { atlas: 'gpu-1', node: 'next' } });
  assert.equal(await member('gpu-1'), undefined);
  assert.equal(a.readFile(a.paths.clusterKey), key);
});

test('recover from a lost majority, and remove a lost machine', async () => {
  await Promise.all([lab.powerOff(b.name), lab.powerOff(c.name)]);
  await followDocsOn('Recover from a lost majority');
  await control(a, 'wait', '--for', 'leader', '--timeout', '60s');
  await lab.powerOn(c.name);
  await until('node-c to join the new cluster', async () => {
    const row = await member(c.name);
    return row !== undefined && serves(row, 'standby');
  });
  await untilMember(b.name, 'dead');
  await followDocsOn('Remove a machine');
  assert.equal(await member(b.name), undefined);
});
