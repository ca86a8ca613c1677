// Tests clusterctl as a separate process: watches, signals, pipes, the start and the launcher script.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { copyFile, symlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { temporaryFolder } from '../../harness/temporary-folder.ts';
import { event, healthy, member, operation } from './cluster.ts';
import { launcher, startClusterctl } from './clusterctl.ts';
import { fakeAgent } from './fake-agent.ts';

/** Replies whose watches send these updates. */
const watched = (name: string, ...updates: unknown[]) => ({ ...healthy(), [name]: updates });

test('members -w prints the list, then one line for each changed member', async () => {
  const { listMembers: members } = healthy();
  const updates: unknown[] = [members];
  await using agent = await fakeAgent({ ...healthy(), watchMembers: updates });
  const watch = startClusterctl('members -w', agent.endpoint);
  await watch.lines(4);
  // Only the age of borea changes, so no line is printed for borea.
  const next = [member('atlas'), member('borea', { seenMs: 900 }), member('ceres', { state: 'suspect' })];
  updates.push({ ...members, members: next });
  agent.announce();
  await watch.lines(5);
  watch.process.kill('SIGINT');
  const { code, stdout, stderr } = await watch.ended;
  assert.deepEqual([code, stderr], [130, '']);
  assert.equal(
    stdout,
    `NAME    STATE    ROLE     ADDRESS      SEEN     VERSION  SERVICES
atlas   alive    leader   100.64.0.1   now      1.4.0    slurm,k3s
borea   alive    voter    100.64.0.2   now      1.4.0    slurm,k3s
ceres   alive    voter    100.64.0.3   now      1.4.0    slurm,k3s
ceres   suspect  voter    100.64.0.3   0s ago   1.4.0    slurm,k3s
`,
  );
});

test('a watch with -o json prints each object on one line', async () => {
  const [first, second] = [operation(21, 'atlas', 'done'), operation(22, 'borea', 'running')];
  const replies = watched(
    'watchOperations',
    { operations: [first] },
    { operations: [first, second] },
    { operations: [first, { ...second, outcome: 'done' }] },
  );
  await using agent = await fakeAgent(replies);
  const watch = startClusterctl('operations -wo json', agent.endpoint);
  await watch.lines(3);
  watch.process.kill('SIGINT');
  const { stdout } = await watch.ended;
  const lines = stdout.trimEnd().split('\n');
  assert.deepEqual(
    lines.map(line => JSON.parse(line)).map(({ id, outcome }) => `${id} ${outcome}`),
    ['21 done', '22 running', '22 done'],
  );
});

test('events -w prints the recorded events, and then new events as they occur', async () => {
  const replies = healthy();
  await using agent = await fakeAgent(replies);
  const watch = startClusterctl('events -w -o name --machine ceres', agent.endpoint);
  await watch.lines(1);
  replies.streamEvents.push(event(0, 'member.alive', 'borea', 'borea is alive'));
  replies.streamEvents.push(event(0, 'member.failed', 'ceres', 'ceres has failed'));
  agent.announce();
  await watch.lines(2);
  watch.process.kill('SIGINT');
  assert.equal((await watch.ended).stdout, 'member.suspected\nmember.failed\n');
});

test('a watch exits with 3 when the agent stops, and disconnects after Ctrl-C', async () => {
  const agent = await fakeAgent(watched('watchMembers', healthy().listMembers));
  const [interrupted, left] = [
    startClusterctl('members -w', agent.endpoint),
    startClusterctl('members -w', agent.endpoint),
  ];
  await Promise.all([interrupted.lines(2), left.lines(2)]);
  interrupted.process.kill('SIGINT');
  await interrupted.ended;
  while (agent.watchers() > 1) await sleep(10);
  await agent[Symbol.asyncDispose]();
  const { code, stderr } = await left.ended;
  assert.equal(code, 3, stderr);
  assert.match(
    stderr,
    /^error: cannot reach the agent .*\((connection lost|the agent closed the connection)\)/,
  );
});

test('Ctrl-C during wait exits with 130', async () => {
  const waiting = startClusterctl('wait --for leader');
  await once(waiting.process.stderr ?? waiting.process, 'data');
  waiting.process.kill('SIGINT');
  const { code, stderr } = await waiting.ended;
  assert.deepEqual([code, stderr], [130, 'waiting for leader: no such file or directory\n']);
});

test('a slow reader of a pipe gets the whole output, and a reader can close the pipe', async () => {
  const replies = healthy();
  replies.listMembers.members = Array.from({ length: 500 }, (_, n) => ({
    ...member('atlas'),
    id: `m${n}`,
    name: `node-${n}`,
  }));
  await using agent = await fakeAgent(replies);
  // `sleep` delays the reader until the pipe is full.
  const slow = startClusterctl('members -o json', agent.endpoint, {
    before: ['sh', '-c', '"$@" | { sleep 1; cat; }', 'sh'],
  });
  const { stdout } = await slow.ended;
  assert.ok(stdout.length > 65_536, `${stdout.length} characters`);
  assert.equal((JSON.parse(stdout) as unknown[]).length, 500);
  const brief = startClusterctl('members -o json', agent.endpoint, {
    before: ['bash', '-c', `"$@" | head -n 1; echo "\${PIPESTATUS[0]}"`, 'bash'],
  });
  assert.deepEqual(await brief.ended, { code: 0, stdout: '[\n0\n', stderr: '' });
});

/** Runs a command whose stdout and stderr go to a pipe that its reader has already closed. */
const unread = ['bash', '-c', 'exec 3> >(:); wait $!; exec "$@" >&3 2>&3', 'bash'];

test('a closed pipe does not change the exit code of any program', () => {
  for (const [program, argument, code] of [
    ['cli/main.ts', 'nope', 2],
    ['cli/main.ts', '--help', 0],
    ['agent/main.ts', 'nope', 2],
    ['agent/main.ts', '--help', 0],
    ['boot/cluster-os-install.ts', '--nope', 2],
    ['boot/cluster-os-install.ts', '--help', 0],
  ] as const) {
    const file = fileURLToPath(new URL(`../../../src/${program}`, import.meta.url));
    const { status } = spawnSync('bash', [...unread.slice(1), process.execPath, file, argument]);
    assert.equal(status, code, `${program} ${argument}`);
  }
});

test('a closed pipe ends a watch', async () => {
  await using agent = await fakeAgent(watched('watchMembers', healthy().listMembers));
  const { code } = await startClusterctl('members -w', agent.endpoint, { before: unread }).ended;
  assert.equal(code, 0);
});

test('the help and "key create" start without loading gRPC', () => {
  const program = fileURLToPath(new URL('../../../src/cli/main.ts', import.meta.url));
  const hook = `import { registerHooks } from 'node:module';
    registerHooks({ resolve(name, context, next) {
      if (/grpc|^yaml$|^zod$/.test(name)) process.stderr.write('LOADED ' + name + '\\n');
      return next(name, context);
    } });`;
  for (const args of [
    ['members', '--help'],
    ['key', 'create', '--out', '/nonexistent/cluster.key'],
  ]) {
    const argv = ['--import', `data:text/javascript,${encodeURIComponent(hook)}`, program, ...args];
    const { stdout, stderr } = spawnSync(process.execPath, argv, { encoding: 'utf8' });
    assert.ok(stdout.length + stderr.length > 0);
    assert.doesNotMatch(stderr, /LOADED/);
  }
});

test('the launcher works through symbolic links, and reports missing dependencies', async t => {
  const folder = await temporaryFolder(t);
  await symlink(launcher, join(folder, 'cc'));
  const linked = await startClusterctl('--version', undefined, { program: join(folder, 'cc') }).ended;
  assert.match(linked.stdout, /^\d+\.\d+\.\d+\n$/);
  for (const name of ['clusterctl', 'launch.sh'])
    await copyFile(join(dirname(launcher), name), join(folder, name));
  const bare = await startClusterctl('--version', undefined, { program: join(folder, 'clusterctl') }).ended;
  assert.equal(bare.code, 1);
  assert.match(
    bare.stderr,
    /^error: the dependencies in .* are not installed\nhint: run "make -C .* node_modules\/.installed"\n$/,
  );
});
