// Runs `node-agent` as an operator does. For each invalid input, it must print one line with the problem and the fix, exit with the
// documented code, and leave no partial files.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { chmod, mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { openAdminClient } from '../../../src/api/admin-client.ts';
import { freePort } from '../../harness/free-port.ts';
import { unprivileged } from '../../harness/unprivileged.ts';
import { bench, run, startAgent, stopAgent } from './agent-process.ts';

interface Conditions {
  readonly env?: NodeJS.ProcessEnv;
  /** Command line that starts node-agent. */
  readonly before?: readonly string[];
}

/** Runs `node-agent start`, which must fail with one line on stderr, apart from warnings of Node.js. */
async function refused(
  code: number,
  expected: RegExp,
  flags: readonly string[],
  { env = process.env, before = [] }: Conditions = {},
): Promise<void> {
  const { stderr, code: actual } = await run(['start', ...flags], env, before);
  const errors = stderr
    .trim()
    .split('\n')
    .filter(line => !/^\((node:|Use `node)/.test(line));
  assert.deepEqual([errors.length, actual], [1, code], stderr);
  assert.match(errors[0] ?? '', expected);
  assert.ok(!stderr.includes('hunter2'), 'the key is not shown');
}

test('an invalid cluster key causes an error before any file is created', async t => {
  const { folder, flags } = await bench(t);
  const key = join(folder, 'key');
  await refused(2, /cluster key .*none is missing: run "sudo clusterctl init"/, [
    ...flags,
    `--cluster-key=${folder}/none`,
  ]);
  await chmod(key, 0o644);
  await refused(2, /can be read by others \(mode 0644\): run "chmod 0600/, flags);
  await chmod(key, 0o600);
  await writeFile(key, 'hunter2');
  await refused(2, /must be 32 bytes in base64/, flags);
  assert.deepEqual(await readdir(folder), ['key']);
});

test('unknown settings and flags are usage errors', async t => {
  const { folder, flags } = await bench(t);
  const file = join(folder, 'node.yaml');
  await writeFile(file, 'clusterkey: /x\n');
  const unknown = /unknown setting clusterkey in .*: did you mean clusterKey\?/;
  await refused(2, unknown, [...flags, `--config=${file}`]);
  await refused(2, /unknown setting color in --set color/, [...flags, '--set=color=red']);
  await refused(2, /Use NAME=VALUE/, [...flags, '--set=nonsense']);
  const flag = await run(['start', ...flags, '--pear', 'x']);
  assert.equal(flag.code, 2);
  assert.match(flag.stderr, /unknown option '--pear'[\s\S]*Did you mean --peer\?/);
  assert.ok(!existsSync(join(folder, 'data')));
});

test('the error for an address that cannot be used contains the fix', async t => {
  const { flags, port } = await bench(t);
  const server = createServer();
  await new Promise<void>(resolve => server.listen({ host: '127.0.0.1', port }, resolve));
  t.after(() => server.close());
  await refused(1, /cannot listen on 127.0.0.1:\d+: the port is in use.*--bind/, flags);
  const elsewhere = /cannot listen on 100.64.99.99:7443: the address is not assigned to this machine/;
  await refused(1, elsewhere, [...flags, '--bind=100.64.99.99:7443']);
});

test('a data folder that cannot be used causes an error', async t => {
  const { folder, flags } = await bench(t);
  const file = join(folder, 'file');
  await writeFile(file, '');
  await refused(1, /cannot write to data folder .*file \((EEXIST|ENOTDIR)\)/, [
    ...flags,
    `--data-dir=${file}`,
  ]);
  const noFolder = /cannot write to data folder \/proc\/clusteros /;
  await refused(1, noFolder, [...flags, '--data-dir=/proc/clusteros']);
  await mkdir(join(folder, 'data'), { mode: 0o500 });
  const readOnly = /cannot write to data folder .* \(EACCES\): start the agent as root/;
  await refused(4, readOnly, flags, { before: unprivileged });
});

test('a second agent with the same data folder or socket does not start', async t => {
  const { folder, flags } = await bench(t);
  const { child } = await startAgent(t, flags);
  const others = [...flags, '--bind', `127.0.0.1:${await freePort()}`];
  const locked = `data folder .* is in use by another agent \\(process ${child.pid}\\): stop that agent`;
  await refused(1, new RegExp(locked), others);
  const elsewhere = [...others, '--data-dir', join(folder, 'other')];
  await refused(1, /admin socket .* is in use by another agent/, elsewhere);
  const status = await run(['status', ...flags, '-o', 'json']);
  assert.equal(status.code, 0);
  assert.equal(JSON.parse(status.stdout).epoch, 1, 'the failed starts did not affect the running agent');
});

test('if SLURM is enabled but not installed, the error contains the fix', async t => {
  const { flags } = await bench(t);
  const node = new URL('../../../node_modules/.bin', import.meta.url).pathname;
  const expected = /integrations.slurm.enabled is true, but .* are not installed: run "apt-get install/;
  const env = { PATH: `${node}:/bin` };
  await refused(2, expected, [...flags, '--set=integrations.slurm.enabled=true'], { env });
});

test('init is idempotent, info shows each value with its source, and status exits with 3 if no agent is running', async t => {
  const { folder, flags, port } = await bench(t);
  const first = await run(['init', ...flags]);
  assert.equal(first.code, 0, first.stderr);
  assert.match(first.stdout, / is ready for atlas \([0-9a-f]{32}\)\./);
  assert.equal((await run(['init', ...flags])).stdout, first.stdout);
  const { stdout } = await run(['info', ...flags, '-o', 'json']);
  const info = JSON.parse(stdout);
  assert.ok(first.stdout.includes(info.id));
  const bind = info.settings.find((each: { name: string }) => each.name === 'bind');
  assert.deepEqual([bind.value, bind.source], [`127.0.0.1:${port}`, '--bind']);
  assert.ok(!stdout.includes((await readFile(join(folder, 'key'), 'utf8')).trim()), 'the key is not shown');
  const status = await run(['status', ...flags]);
  assert.equal(status.code, 3);
  assert.match(status.stderr, /no agent is listening on .*agent.sock/);
});

test('init --found creates a cluster at the next start, even if bootstrap is join', async t => {
  const { folder, flags } = await bench(t);
  assert.match((await run(['init', ...flags, '--found'])).stdout, /will create a new cluster/);
  const { child } = await startAgent(t, [...flags, '--set=bootstrap=join'], 'agent.ready');
  const again = await run(['init', ...flags, '--found']);
  assert.equal(again.code, 1);
  assert.match(again.stderr, /^error: .* is in use by another agent/m);
  assert.equal(await stopAgent(child), 0);
  assert.ok(existsSync(join(folder, 'data', 'epoch')));
  // The member now has a name.
  const renamed = /^error: the setting "name" is gpu-1, but this machine is already named atlas/;
  await refused(2, renamed, [...flags, '--name=gpu-1']);
});

test('version prints the version', async () => {
  const { version } = JSON.parse(await readFile(new URL('../../../package.json', import.meta.url), 'utf8'));
  assert.equal(JSON.parse((await run(['version', '-o', 'json'])).stdout).version, version);
});

test('an unknown output format causes an error before the command runs', async t => {
  const { folder } = await bench(t);
  await writeFile(join(folder, 'node.yaml'), 'bind: nowhere\n');
  const stderr = 'error: invalid value "xml" for --output: use table or json\n';
  for (const command of ['doctor', 'status', 'info'])
    assert.deepEqual(await run([command, '-o', 'xml', '--config', join(folder, 'node.yaml')]), {
      code: 2,
      stdout: '',
      stderr,
    });
});

test('the help starts without loading the code of the integrations', async () => {
  const hook = `import { registerHooks } from 'node:module';
    registerHooks({ resolve(name, context, next) {
      process.stderr.write(name + '\\n');
      return next(name, context);
    } });`;
  const NODE_OPTIONS = `--import=data:text/javascript,${encodeURIComponent(hook)}`;
  const { stderr, code } = await run(['--help'], { ...process.env, NODE_OPTIONS });
  assert.equal(code, 0, stderr);
  assert.match(stderr, /registry\.ts/);
  assert.doesNotMatch(stderr, /reconciler\.ts|x509/);
});

test('settings that are refused because of a conflict leave their secret as it was', async t => {
  const { folder, flags } = await bench(t);
  await startAgent(t, [...flags, '--set=bootstrap=expect:1'], 'agent.ready');
  const client = openAdminClient(`unix:${folder}/agent.sock`, 60_000);
  t.after(() => client.close());
  const set = (webhook: string) => client.applyConfig({ document: '{}', version: 0, webhook });
  await set('https://127.0.0.1:1/');
  await assert.rejects(set('https://127.0.0.2:1/'), { code: 'settings-changed-meanwhile' });
  await assert.rejects(client.testNotification(), /127\.0\.0\.1:1/);
});
