// Runs the host suite on this machine and on the in-memory fake.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  chmod,
  chown,
  mkdir,
  mkdtemp,
  readdir,
  readFile,
  rm,
  stat,
  symlink,
  utimes,
  writeFile,
} from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { Level } from 'level';
import { realHost } from '../../../src/host/host.ts';
import { outputDrainMs } from '../../../src/host/limits.ts';
import { trustedFolders } from '../../../src/host/safe-paths.ts';
import { isRoot } from '../../harness/lab/requirements.ts';
import { temporaryFolder } from '../../harness/temporary-folder.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { MemoryHost } from '../host/memory-host.ts';
import { hostSuite } from './host.suite.ts';

hostSuite('this machine', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'clusteros-host-'));
  const server = createServer();
  const children: ReturnType<typeof spawn>[] = [];
  return {
    host: realHost(),
    folder,
    program: 'true',
    async startDaemon(pidFile) {
      const child = spawn('sleep', ['60']);
      children.push(child);
      assert.ok(child.pid !== undefined);
      await writeFile(pidFile, `${child.pid}\n`);
      return { name: 'sleep', pid: child.pid };
    },
    async listen() {
      server.listen(0, '127.0.0.1');
      await once(server, 'listening');
      return { ip: '127.0.0.1', port: (server.address() as AddressInfo).port };
    },
    async dispose() {
      server.close();
      for (const child of children) child.kill('SIGKILL');
      await rm(folder, { recursive: true });
    },
  };
});

hostSuite('in memory', async () => {
  const host = new MemoryHost();
  host.programs.set('true', () => ({}));
  return {
    host,
    folder: '/work',
    program: 'true',
    startDaemon: async pidFile => ({ name: 'sleep', pid: host.startProcess('sleep', pidFile) }),
    async listen() {
      host.accepting = (ip, port) => ip === '100.64.0.1' && port === 6818;
      return { ip: '100.64.0.1', port: 6818 };
    },
    dispose: async () => {},
  };
});

test('writeFile sets the mode and leaves no temporary file behind', async t => {
  const folder = await temporaryFolder(t);
  await realHost().writeFile(join(folder, 'secret'), 'x', { mode: 0o400 });
  assert.equal((await stat(join(folder, 'secret'))).mode & 0o777, 0o400);
  assert.deepEqual(await readdir(folder), ['secret']);
});

test('a command that hangs is killed, and a daemon that keeps the pipes open does not delay the result', async () => {
  const host = realHost();
  const hung = await host.run('sleep', ['30'], { timeoutMs: 100 });
  assert.equal(hung.exitCode, -1);
  assert.match(hung.stderr, /sleep did not finish within 100 ms$/);
  const { exitCode, stdout } = await host.run('sh', ['-c', 'sleep 3 & echo started'], { timeoutMs: 2000 });
  assert.deepEqual([exitCode, stdout], [0, 'started\n']);
});

test('a process that has ended is gone, also while its parent has not collected it', async t => {
  const host = realHost();
  // sleep never calls wait(2), so the child that it inherits from the shell stays a zombie.
  const parent = spawn('sh', ['-c', 'sleep 60 & echo $!; exec sleep 60']);
  t.after(() => parent.kill('SIGKILL'));
  const pid = Number(await once(parent.stdout, 'data'));
  const areAsleep = async () =>
    (await host.isRunning(pid, 'sleep')) && host.isRunning(parent.pid ?? 0, 'sleep');
  for (let i = 0; i < 3000 && !(await areAsleep()); i++) await host.pause(10);
  assert.equal(await host.signal(pid, 'SIGKILL'), true);
  for (let i = 0; i < 3000 && (await host.isRunning(pid, 'sleep')); i++) await host.pause(10);
  assert.match(await readFile(`/proc/${pid}/status`, 'utf8'), /^State:\tZ/m);
  assert.equal(await host.signal(pid, 'SIGTERM'), false);
});

test('a command receives its input', async () => {
  const { stdout } = await realHost().run('cat', [], { timeoutMs: 2000, input: 'hello' });
  assert.equal(stdout, 'hello');
});

test('a child ignores no signal, and a program that cannot start is an outcome like any other', async () => {
  const host = realHost();
  const { stdout } = await host.run('grep', ['^Sig[IB]', '/proc/self/status'], { timeoutMs: 60_000 });
  assert.match(stdout, /^SigBlk:\s+0+\nSigIgn:\s+0+\n$/);
  const exitCodeOf = async (program: string, ...args: string[]) =>
    (await host.run(program, args, { timeoutMs: 60_000 })).exitCode;
  assert.equal(await exitCodeOf('/no/such/program'), 127);
  assert.equal(await exitCodeOf('/etc/passwd'), -1);
  assert.equal(await exitCodeOf('echo', 'a\0b'), -1);
  assert.equal(await exitCodeOf('sh', '-c', 'kill -9 $$'), -1);
  assert.equal(await exitCodeOf('sh', '-c', 'exit 255'), 255);
});

test('children leave no descriptor behind, even if they do not read their input or time out', async () => {
  const host = realHost();
  const round = () =>
    Promise.all([
      host.run('true', [], { timeoutMs: 60_000, input: 'x'.repeat(2 ** 20) }),
      host.run('sleep', ['30'], { timeoutMs: 1 }),
      host.run('/no/such/program', [], { timeoutMs: 60_000 }),
    ]);
  await round();
  const before = (await readdir('/proc/self/fd')).length;
  for (let count = 0; count < 20; count++) await round();
  assert.ok((await readdir('/proc/self/fd')).length <= before);
});

test('an old file or folder is read again after any change, even one that keeps its size and its time', async t => {
  const [host, folder] = [realHost(), await temporaryFolder(t)];
  const file = join(folder, 'file');
  await writeFile(file, 'one');
  await utimes(file, 1, 1);
  // Let the file system's clock advance, and make the files look old.
  await host.pause(50);
  t.mock.timers.enable({ apis: ['Date'], now: Date.now() + 60_000 });
  const look = async () => [
    new TextDecoder().decode(await host.readFile(file)),
    ...(await host.listFolder(folder)),
  ];
  assert.deepEqual(
    [await look(), await look()],
    [
      ['one', 'file'],
      ['one', 'file'],
    ],
  );
  await writeFile(file, 'two');
  await utimes(file, 1, 1);
  assert.deepEqual(await look(), ['two', 'file']);
  await rm(file);
  assert.deepEqual(await look(), ['']);
});

test('the kernel times the handshake of a connection', async t => {
  const server = createServer(socket => socket.destroy()).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  assert.ok(
    ((await realHost().roundTripMs('127.0.0.1', (server.address() as AddressInfo).port, 60_000)) ?? 0) > 0,
  );
  assert.equal(await realHost().roundTripMs('127.0.0.1', 9, 60_000), undefined);
});

const asRoot = testUnless(isRoot() ? undefined : 'needs root to create files of another account');
const otherId = 12_345;

test('a child inherits no descriptor of a database, even of one that is being opened', async t => {
  const folder = await temporaryFolder(t);
  for (let round = 0; round < 20; round++) {
    const db = new Level(join(folder, String(round)));
    t.after(() => db.close());
    const [, { stdout }] = await Promise.all([
      db.open(),
      realHost().run('sh', ['-c', 'ls /proc/$$/fd; exit'], { timeoutMs: 60_000 }),
    ]);
    assert.equal(stdout, '0\n1\n2\n');
  }
});

asRoot("a child with another UID gets only its own variables, and none of the agent's", async t => {
  process.env.AGENT_ONLY = 'secret';
  t.after(() => delete process.env.AGENT_ONLY);
  const namesIn = async (program: string, ...args: string[]) =>
    (await realHost().run(program, args, { timeoutMs: 60_000, env: { GIVEN: '1' } })).stdout
      .match(/^\w+(?==)/gm)
      ?.sort();
  const own = ['GIVEN', 'PATH'];
  assert.deepEqual(await namesIn('setpriv', `--reuid=${otherId}`, 'env'), own);
  assert.deepEqual(await namesIn('nice', 'setpriv', `--reuid=${otherId}`, 'env'), own);
  assert.ok((await namesIn('env'))?.includes('AGENT_ONLY'));
});

asRoot('root follows its own links, but not those that another account can change', async t => {
  const [host, folder] = [realHost(), await temporaryFolder(t)];
  const [target, theirs] = [join(folder, 'target'), join(folder, 'theirs')];
  for (const each of [target, theirs]) await mkdir(each, 0o700);
  await writeFile(join(target, 'secret'), 'x');
  await chown(theirs, otherId, otherId);
  await symlink('target', join(folder, 'ours'));
  await symlink(target, join(theirs, 'folder'));
  await symlink(join(target, 'secret'), join(theirs, 'file'));
  assert.deepEqual(await host.listFolder(join(folder, 'ours')), ['secret']);
  const planted = join(theirs, 'folder');
  for (const attempt of [
    () => host.readFile(join(theirs, 'file')),
    () => host.readFile(join(planted, 'secret')),
    () => host.listFolder(planted),
    () => host.writeFile(join(planted, 'secret'), 'y', { mode: 0o666 }),
    () => host.ensureFolder(planted, { mode: 0o777 }),
    () => host.ensureFolder(join(planted, 'a/b'), { mode: 0o777 }),
    () => host.rename(join(planted, 'secret'), join(theirs, 'stolen')),
    () => host.removeFile(join(planted, 'secret')),
  ])
    await assert.rejects(attempt, /is a symbolic link that another account can change/, String(attempt));
  assert.deepEqual([await readdir(target), (await stat(target)).mode & 0o777], [['secret'], 0o700]);
  await host.run('mkfifo', [join(theirs, 'pipe')], { timeoutMs: 2000 });
  await assert.rejects(host.readFile(join(theirs, 'pipe')), /not a regular file/);
});

asRoot("a user's process is not taken for a daemon, even with its name and PID", async t => {
  const pidFile = join(await temporaryFolder(t), 'pid');
  const child = spawn('sleep', ['60'], { uid: otherId });
  t.after(() => child.kill('SIGKILL'));
  await writeFile(pidFile, `${child.pid}\n`);
  assert.equal(await realHost().runningPid(pidFile, 'sleep'), undefined);
  await chown(pidFile, otherId, otherId);
  assert.equal(await realHost().runningPid(pidFile, 'sleep'), child.pid);
});

asRoot('folders in PATH are ignored if a user can install a program there', async t => {
  const folder = await temporaryFolder(t);
  const [ours, open, theirs] = ['ours', 'open', 'theirs'].map(name => join(folder, name)) as [
    string,
    string,
    string,
  ];
  for (const each of [ours, open, `${theirs}/bin`]) await mkdir(each, { recursive: true });
  await chmod(open, 0o1777);
  await chown(theirs, otherId, otherId);
  const path = [ours, open, `${open}/missing`, `${theirs}/bin`, '.', '', '/usr/bin'].join(':');
  assert.deepEqual(trustedFolders(path), [ours, '/usr/bin']);
});

test('the output of a program is complete even if the agent stalls when the program exits', async () => {
  const stall = (ms: number) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
  // Node collects all exited programs when it handles the exit of one, even those whose output it has not polled for yet.
  const result = realHost().run('/bin/sh', ['-c', 'sleep 0.5; echo output'], { timeoutMs: 60_000 });
  const other = spawn('/bin/echo');
  other.stdout.on('data', () => stall(1000));
  other.on('exit', () => stall(2 * outputDrainMs));
  stall(200);
  assert.equal((await result).stdout, 'output\n');
});
