// Journey 7: a lab keeps its configuration in a file, uses the API from Python, and removes a lost machine while things go wrong.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after } from 'node:test';
import { promisify } from 'node:util';
import type { Operation__Output } from '../../src/api/gen/clusteros/v1/Operation.ts';
import type { MemberRow } from '../harness/agents/agent-host.ts';
import { untilHealthy } from '../harness/cluster/agent-service.ts';
import { missingForSoak } from '../harness/cluster/cluster.ts';
import { installPackage } from '../harness/cluster/installed-package.ts';
import { attempt, untilOutput } from '../harness/cluster/observe.ts';
import { control, untilBooted } from '../harness/cluster/systemd-cluster.ts';
import { exec } from '../harness/exec.ts';
import { debianTree } from '../harness/lab/debian-tree.ts';
import type { Host } from '../harness/lab/host.ts';
import { Lab } from '../harness/lab/lab.ts';
import { temporaryFolder } from '../harness/temporary-folder.ts';
import { testUnless } from '../harness/test-unless.ts';
import { waitFor } from '../harness/wait-for.ts';

const test = testUnless(missingForSoak(), 900_000);
let lab: Lab;
/** Two clusters: one of four members, and one of two. */
let first: [Host, Host, Host, Host];
let second: [Host, Host];
after(() => lab?.stop());

const json = async <T>(host: Host, ...args: string[]) =>
  JSON.parse(await control(host, ...args, '-o', 'json')) as T;

async function form(members: readonly Host[]): Promise<void> {
  await installPackage(members);
  for (const host of members)
    await exec(host, 'systemctl enable node-agent; systemctl start --no-block node-agent');
  for (const host of members) await untilHealthy(host);
}

/** Makes sure that `lost` has no vote, and then cuts its power. */
async function lose(lost: Host, asked: Host): Promise<void> {
  await control(asked, 'member', 'demote', lost.name);
  await untilOutput(asked, `clusterctl members ${lost.name}`, / (learner|observer) /);
  await lost.kill();
  await untilOutput(asked, `clusterctl members ${lost.name}`, / dead /);
}

const file = `users:
  - { name: ada, groups: [lab], maxJobs: 4 }
members:
  node-b: { tags: { site: north } }
slurm:
  partitions:
    - { name: main, default: true }
    - { name: short, maxTime: "1:00:00" }
  accounting: { enabled: true }
upgrade: { schedule: Sun 03:00 }
`;

test('the document of one cluster gives the same document in a new one', async () => {
  lab = await Lab.start({ hosts: 6, tree: debianTree('trixie') });
  first = lab.hosts.slice(0, 4) as typeof first;
  second = lab.hosts.slice(4) as typeof second;
  for (const host of lab.hosts) await untilBooted(host);
  await form(first);
  await form(second);
  const [[a, b], [e, f]] = [first, second];
  a.writeFile('/root/cluster.yaml', file);
  await control(a, 'config', 'apply', '-f', '/root/cluster.yaml', '--yes');
  await control(b, 'user', 'add', 'bob');
  const document = await control(a, 'config', 'show');
  e.writeFile('/root/cluster.yaml', document);
  await control(e, 'config', 'apply', '-f', '/root/cluster.yaml', '--yes');
  assert.equal(await control(f, 'config', 'show'), document);
  assert.equal(await exec(f, 'id ada; id bob'), await exec(b, 'id ada; id bob'));
  assert.match(await exec(f, 'sinfo -h -p short -o %l'), /^1:00:00$/m);
  assert.deepEqual((await json<MemberRow[]>(a, 'members', 'node-b'))[0]?.tags, { site: 'north' });
  const again = await attempt(e, 'clusterctl config apply -f /root/cluster.yaml');
  assert.deepEqual(
    [again.exitCode, again.text.trim()],
    [0, 'The cluster already has these settings. Nothing was changed.'],
  );
});

test('a file with one bad field changes nothing, and "edit" notices a change by somebody else', async () => {
  const [a] = first;
  const before = await control(a, 'config', 'show');
  a.writeFile('/root/bad.yaml', file.replace('name: ada', 'name: eve').replace('maxTime', 'maxtime'));
  const bad = await attempt(a, 'clusterctl config apply -f /root/bad.yaml --yes');
  assert.equal(bad.exitCode, 2);
  assert.match(bad.text, /bad\.yaml:8: .*did you mean "maxTime"/);
  assert.equal(await control(a, 'config', 'show'), before);
  const editor = 'clusterctl member tag node-c rack=2; sed -i s/north/south/';
  const edit = await attempt(a, `EDITOR='${editor}' clusterctl config edit`);
  assert.match(edit.text, /It would undo the other change/);
  assert.match(await control(a, 'config', 'show'), /site: north[\s\S]*rack: "2"/);
});

test('after a restore, a new user does not get the UID of a user who came after the backup', async () => {
  const [a] = first;
  await control(a, 'backup', 'export', '/root/state.json');
  await control(a, 'user', 'add', 'gil');
  const uid = await exec(a, 'id -u gil');
  await control(a, 'backup', 'restore', '--file', '/root/state.json', '--yes');
  await control(a, 'user', 'add', 'eve');
  assert.equal(Number(await exec(a, 'id -u eve')), Number(uid) + 1);
  assert.notEqual((await attempt(a, 'id gil')).exitCode, 0);
});

test('a Python script with stubs from proto/ alone lists the members, adds a user and follows an operation', async t => {
  const [e, f] = second;
  await lose(f, e);
  const cwd = await temporaryFolder(t);
  cpSync(e.outside('/usr/share/doc/clusteros/proto'), join(cwd, 'proto'), { recursive: true });
  cpSync(new URL('../../examples', import.meta.url), join(cwd, 'examples'), { recursive: true });
  const page = readFileSync(new URL('../../docs/api.md', import.meta.url), 'utf8');
  const [protoc] = /^protoc .*$/m.exec(page) ?? assert.fail('docs/api.md has no protoc command');
  const env = { PATH: '/usr/bin:/bin', CLUSTERCTL_ENDPOINT: `unix:${e.outside(e.paths.socket)}` };
  const script = `${protoc}; PYTHONPATH=. python3 examples/api_client.py hal ${f.name}`;
  const { stdout } = await promisify(execFile)('bash', ['-ec', script], { cwd, env, timeout: 300_000 });
  assert.ok(readdirSync(join(cwd, 'clusteros/v1')).includes('user_pb2.py'));
  assert.match(stdout, /^node-e MEMBER_STATE_ALIVE\nnode-f MEMBER_STATE_DEAD\nuser hal is new/);
  assert.match(stdout, /OPERATION_KIND_REMOVE OUTCOME_DONE wait voters remove cluster-key service-keys\n$/);
  await exec(e, ['id', 'hal']);
  await e.kill();
});

test('the removal of a lost machine replaces the keys, although the client and then the leader are killed', async () => {
  const [a, b, c, d] = first;
  const keysOf = async (host: Host) =>
    (await exec(host, `sha256sum ${host.paths.clusterKey} /etc/munge/munge.key`)).trim().split('\n');
  const oldKeys = await keysOf(d);
  await lose(d, a);
  await untilOutput(a, 'clusterctl status', /^voters +ok +3 of 3/m);
  const leader = lab.host((await json<{ name: string }>(a, 'cluster', 'leader')).name);
  const [asked, slow] = [a, b, c].filter(host => host !== leader) as [Host, Host];
  const removal = async () =>
    (await json<Operation__Output[]>(asked, 'operations')).find(({ kind }) => kind === 'remove');
  // The new key waits for a member that hangs, so the leader cannot finish before it is killed.
  const signal = (name: string) =>
    exec(slow, `kill -${name} $(systemctl show --value -p MainPID node-agent)`);
  await signal('STOP');
  await exec(asked, `systemd-run --unit=client clusterctl member remove ${d.name} --yes`);
  await waitFor(async () => (await removal()) !== undefined, { what: 'the removal to start' });
  await exec(asked, 'systemctl kill --signal=KILL client');
  await leader.kill();
  await signal('CONT');
  assert.deepEqual(await keysOf(asked), oldKeys, 'the leader was killed too late');
  await waitFor(async () => (await removal())?.outcome !== 'running', {
    what: 'the removal to end',
    timeoutMs: 300_000,
  });
  assert.equal((await removal())?.outcome, 'done');
  await leader.boot();
  await untilBooted(leader);
  await untilHealthy(leader);
  await control(asked, 'wait', '--for', 'members=3', '--for', 'healthy', '--timeout', '5m');
  const newKeys = await keysOf(asked);
  assert.deepEqual(
    newKeys.filter(key => oldKeys.includes(key)),
    [],
  );
  for (const host of [leader, slow]) assert.deepEqual(await keysOf(host), newKeys);
  assert.equal(
    await exec(asked, 'cd /; srun --mem=10 -N3 hostname | sort | xargs'),
    'node-a node-b node-c\n',
  );
});
