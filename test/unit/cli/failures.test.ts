// Tests the exit code, error message and hint of each kind of failure.
import assert from 'node:assert/strict';
import { chmod, writeFile } from 'node:fs/promises';
import { createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import test from 'node:test';
import { version } from '../../../src/api/version.ts';
import { temporaryFolder } from '../../harness/temporary-folder.ts';
import { unprivileged } from '../../harness/unprivileged.ts';
import { healthy } from './cluster.ts';
import { clusterctl, clusterctlWith, startClusterctl } from './clusterctl.ts';
import { fakeAgent, refusal } from './fake-agent.ts';

const usage: readonly (readonly [args: string, error: RegExp, hint: RegExp])[] = [
  ['membrs', /unknown command 'membrs'/, /did you mean "members"\?/],
  ['drain atlas', /unknown command 'drain'/, /did you mean "member drain"\?/],
  ['service move slurm atlas', /unexpected argument "atlas"/, /use --to atlas/],
  ['k3s snapshot lst', /unknown command 'lst'/, /did you mean "list"/],
  ['members --stat alive', /unknown option '--stat'/, /did you mean "--state"\?/],
  ['members --state asleep', /"asleep" for --state/, /use alive, suspect, degraded, dead or left/],
  ['members --role worker', /"worker" for --role/, /use leader, voter, learner or observer/],
  ['members -o xml', /"xml" for --output/, /use table, wide, json, yaml or name/],
  ['-o wide status', /"wide" for --output/, /use table, json or yaml/],
  ['status --timeout 5', /"5" for --timeout/, /500ms, 10s, 2m or 1h/],
  ['events --since soon', /"soon" for --since/, /10s/],
  ['status extra', /too many arguments/, /run "clusterctl status --help"/],
  ['member show', /missing required argument/, /run "clusterctl member show --help"/],
  ['wait', /required option '--for/, /--help/],
  ['wait --for members=0', /"members=0" for --for/, /members=N/],
  ['wait --for leader=atlas', /"leader=atlas" for --for/, /use leader/],
  ['cluster voters --count 4', /"4" for --count/, /use 1, 3 or 5/],
  ['service move home', /"home" for SERVICE/, /use slurm or k3s/],
  ['user access grant ada owner', /"owner" for ROLE/, /use viewer, operator or administrator/],
  ['completion tcsh', /"tcsh" for SHELL/, /use bash, zsh or fish/],
  ['k3s snapshot save --name Before', /"Before" for --name/, /use lowercase/],
  ['config apply', /required option '-f, --file/, /--help/],
  ['user add ada --uid x', /"x" for --uid/, /use a number/],
  ['key create --out -', /does not print the key/, /--out/],
  ['members --endpoint 100.64.0.1:7443', /invalid endpoint/, /cluster over the tailnet/],
  ['members --endpoint unix:', /invalid endpoint "unix:"/, /unix:\/run\/clusteros\/agent\.sock/],
  ['status --cluster lab', /unknown cluster "lab"/, /clusterctl cluster add lab MACHINE/],
  ['member tag ceres =x', /invalid tag "=x"/, /KEY=VALUE/],
  ['member tag ceres word', /invalid tag "word"/, /KEY=VALUE/],
  // protobuf would drop this key silently.
  ['member tag ceres __proto__=x', /invalid tag "__proto__=x"/, /KEY=VALUE/],
  ['member tag ceres a=1 a-', /tag "a" is specified more than once/, /use each key once/],
];

for (const [args, error, hint] of usage)
  test(`"clusterctl ${args}" is a usage error with a hint`, async () => {
    const { code, stdout, stderr } = await clusterctl(args);
    assert.deepEqual([code, stdout], [2, '']);
    const [first = '', second = '', ...rest] = stderr.trimEnd().split('\n');
    assert.match(first, /^error: /);
    assert.match(first, error);
    assert.match(second, /^hint: /);
    assert.match(second, hint);
    assert.deepEqual(rest, []);
  });

test('without a command, clusterctl prints the help to stderr and exits with 2', async () => {
  for (const args of ['', 'k3s']) {
    const { code, stdout, stderr } = await clusterctl(args);
    assert.deepEqual([code, stdout], [2, '']);
    assert.match(stderr, /^Examples:/);
  }
});

test('--help prints to stdout and starts with examples', async () => {
  for (const args of ['--help', 'help', 'member --help', 'member tag --help', 'k3s snapshot save --help']) {
    const { code, stdout, stderr } = await clusterctl(args);
    assert.deepEqual([code, stderr], [0, '']);
    assert.match(stdout, /^Examples:\n {2}clusterctl [\s\S]*\nOptions:\n/);
  }
});

test('clusterctl exits with 3 if no agent listens on the socket', async t => {
  const folder = await temporaryFolder(t);
  await writeFile(join(folder, 'refused'), '');
  for (const [socket, reason] of [
    ['missing', 'no such file or directory'],
    ['refused', 'connection refused'],
  ])
    for (const args of ['status', 'events', 'events -w', 'members -w', 'k3s recover', 'member tag a b=c']) {
      const endpoint = `unix:${folder}/${socket}`;
      const { code, stdout, stderr } = await clusterctl(`${args} --endpoint ${endpoint}`);
      assert.deepEqual([code, stdout], [3, ''], args);
      assert.equal(
        stderr,
        `error: cannot reach the agent at ${endpoint} (${reason})\nhint: run "node-agent doctor" on this machine to find the problem\n`,
      );
    }
});

test('clusterctl exits with 4 if the user has no permission for the socket', async t => {
  const folder = await temporaryFolder(t);
  await using agent = await fakeAgent(healthy(), folder);
  await chmod(join(folder, 'agent.sock'), 0);
  const { code, stderr } = await startClusterctl('members', agent.endpoint, { before: unprivileged }).ended;
  assert.equal(code, 4, stderr);
  assert.match(stderr, /^error: cannot access .*permission denied\)\nhint: .*sudo/);
});

test('clusterctl exits with 7 if the agent does not respond in time', async () => {
  for (const args of ['status', 'members', 'events -w', 'members -w', 'version', 'k3s kubeconfig']) {
    const { code, stderr } = await clusterctlWith({}, `${args} --timeout 100ms`);
    assert.equal(code, 7, args);
    assert.match(stderr, /did not respond within 100ms\nhint: /);
  }
});

test('clusterctl exits with 7 if the socket accepts the connection but sends nothing', async t => {
  const folder = await temporaryFolder(t);
  const callers = new Set<Socket>();
  const mute = createServer(socket => callers.add(socket)).listen(join(folder, 'agent.sock'));
  const { code } = await clusterctl(`status --timeout 100ms --endpoint unix:${folder}/agent.sock`);
  assert.equal(code, 7);
  // gRPC does not close the half-open connection. The real program ends it with process.exit.
  for (const caller of callers) caller.destroy();
  mute.close();
});

for (const [name, code] of [
  ['PERMISSION_DENIED', 4],
  ['UNIMPLEMENTED', 1],
  ['INTERNAL', 1],
  ['DEADLINE_EXCEEDED', 7],
] as const)
  test(`clusterctl exits with ${code} for the gRPC status ${name}`, async () => {
    const result = await clusterctlWith({ getLeader: refusal(name, '', 'for a reason') }, 'cluster leader');
    assert.equal(result.code, code, result.stderr);
    assert.match(result.stderr, /^error: .*\nhint: .*\n$/);
  });

test('options work before and after the command, and the last one takes effect', async () => {
  await using agent = await fakeAgent(healthy());
  const { stdout } = await clusterctl(`--endpoint ${agent.endpoint} -o name --no-headers cluster leader`);
  assert.equal(stdout, 'atlas\n');
  assert.match((await clusterctlWith(healthy(), '-o name cluster leader -o json')).stdout, /^\{/);
});

test('version prints the versions of clusterctl and the agent, and warns if they differ', async () => {
  const build = { version, node: process.version, protocol: 2 };
  const same = await clusterctlWith(healthy(), 'version -o json');
  const client = { program: 'clusterctl', ...build };
  assert.deepEqual(JSON.parse(same.stdout), { client, agent: { program: 'node-agent', ...build } });
  assert.equal(same.stderr, '');
  const older = await clusterctlWith({ getVersion: { ...build, version: '0.0.9' } }, 'version');
  assert.match(older.stderr, /^warning: the agent is version 0\.0\.9, but clusterctl is version /);
  const newer = await clusterctlWith({ getVersion: { ...build, protocol: 3 } }, 'version');
  assert.match(newer.stderr, /^warning: the agent uses protocol 3/);
  const alone = await clusterctl('version -o json --endpoint unix:/nonexistent/agent.sock');
  assert.deepEqual([alone.code, JSON.parse(alone.stdout)], [3, { client, agent: null }]);
  assert.equal((await clusterctl('version --client')).code, 0);
});
