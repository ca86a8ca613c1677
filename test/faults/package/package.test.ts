// Installs, runs, upgrades, removes and purges the package "clusteros" in a clean Debian without Node. The tree contains only the declared
// dependencies, so the tests fail if a dependency is missing.
import assert from 'node:assert/strict';
import {
  appendFileSync,
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { after, before } from 'node:test';
import { ownArchitecture as architecture } from '../../../deploy/package/architectures.ts';
import { programs } from '../../../deploy/package/program/names.ts';
import { jobProgram } from '../../../src/model/containers.ts';
import { must } from '../../harness/command.ts';
import type { Child } from '../../harness/lab/child.ts';
import { DebianTree } from '../../harness/package/debian-tree.ts';
import { leaderTimeout } from '../../harness/package/limits.ts';
import { buildPackages, fieldOf, namesIn } from '../../harness/package/packages.ts';
import { missingForPackage } from '../../harness/package/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';

const missing = missingForPackage();
const test = testUnless(missing);
const [former, version] = ['1.0.0', '1.1.0'];
/** The programs on the PATH. */
const names = Object.keys(programs).filter(name => name !== basename(jobProgram));
const keepSettings = ['-o', 'Dpkg::Options::=--force-confold'];
const install = ['apt-get', 'install', '--yes', '--no-install-recommends', ...keepSettings];
let folder: string;
let tree: DebianTree;
let pristine: readonly string[];
let agent: Child;

const deb = (of: string) => `clusteros_${of}_${architecture}.deb`;

before(async () => {
  if (missing !== undefined) return;
  folder = mkdtempSync(join(tmpdir(), 'clusteros-package-'));
  for (const each of [former, version]) buildPackages({ VERSION: each, OUT: folder });
  tree = await DebianTree.open(namesIn(fieldOf(join(folder, deb(version)), 'Depends')));
  mkdirSync(join(tree.folder, 'srv/packages'), { recursive: true });
  changeSettings(join(folder, deb(former)), join(tree.folder, 'srv/packages', deb(former)));
  copyFileSync(join(folder, deb(version)), join(tree.folder, 'srv/packages', deb(version)));
  pristine = await tree.files();
});
after(async () => {
  await tree?.close();
  if (folder !== undefined) rmSync(folder, { recursive: true });
});

/** Creates a package of the previous version with different default settings. */
function changeSettings(from: string, to: string): void {
  const work = join(folder, 'former');
  must('dpkg-deb', ['--raw-extract', from, work]);
  appendFileSync(join(work, 'etc/clusteros/node.yaml'), '# of the previous version\n');
  must('dpkg-deb', ['--root-owner-group', '-Zzstd', '--build', work, to]);
  rmSync(work, { recursive: true });
}

test('two builds produce identical packages, regardless of umask, time zone and home folder', () => {
  const again = join(folder, 'again');
  buildPackages({ VERSION: version, OUT: again, TZ: 'Asia/Tokyo', LC_ALL: 'C', HOME: '/nonexistent' }, '077');
  for (const name of [deb(version), `clusteros-machine_${version}_all.deb`])
    assert.ok(readFileSync(join(folder, name)).equals(readFileSync(join(again, name))), `${name} differs`);
  must('sh', ['-c', `cd ${again} && sha256sum --check --strict SHA256SUMS`]);
  rmSync(again, { recursive: true });
});

test('the package does not contain the path of the checkout, and root owns all files', () => {
  const data = join(folder, 'data.tar');
  writeFileSync(data, '');
  must('sh', ['-c', `dpkg-deb --fsys-tarfile ${join(folder, deb(version))} > ${data}`]);
  assert.equal(
    readFileSync(data).indexOf(process.cwd()),
    -1,
    'the package contains the path of the checkout',
  );
  for (const line of must('tar', ['--numeric-owner', '-tvf', data]).trim().split('\n'))
    assert.match(line, /^\S+ 0\/0 /);
  rmSync(data);
});

test('the package needs only its declared dependencies, and does not enable any unit', async () => {
  await tree.must([...install, `/srv/packages/${deb(former)}`]);
  const units = (await tree.must(['sh', '-c', 'dpkg -L clusteros | grep "[.]service$"'])).trim().split('\n');
  assert.ok(units.length >= 6);
  for (const unit of units) {
    const { stdout } = await tree.run(['systemctl', 'is-enabled', unit.replace(/.*\//, '')]);
    assert.equal(stdout, 'disabled\n', unit);
  }
  assert.equal(await tree.must(['sh', '-c', 'stat -c "%a %U" /etc/clusteros']), '750 root\n');
  assert.equal(await tree.must(['dpkg', '--verify', 'clusteros']), '');
});

test('every program in bin/ runs on a machine without Node', async () => {
  assert.notEqual((await tree.run(['sh', '-c', 'command -v node nodejs npm'])).exitCode, 0);
  for (const name of names) {
    assert.equal(await tree.must([name, '--version'], { env: { NODE_OPTIONS: '--bogus' } }), `${former}\n`);
    const help = await tree.must([`/usr/bin/${name}`, '--help']);
    assert.match(help, new RegExp(`Usage: ${name} `));
    assert.match(await tree.must(['sh', '-c', `find /usr/share/man -name "${name}.*"`]), /[18]\.gz\n$/);
  }
  assert.match(await tree.must(['node-agent', 'version']), new RegExp(`node-agent ${former} `));
  assert.match(await tree.must([jobProgram, '--help']), /Usage: clusteros-job /);
  const { exitCode, stderr } = await tree.run(['/usr/lib/clusteros/clusteros']);
  assert.deepEqual([exitCode, /hint: .*clusterctl/.test(stderr)], [2, true]);
});

test('bash completes subcommands', async () => {
  const script = `. /usr/share/bash-completion/completions/clusterctl; COMP_WORDS=(clusterctl memb) COMP_CWORD=1; _clusterctl; echo "\${COMPREPLY[*]}"`;
  assert.equal(await tree.must(['bash', '-c', script]), 'members member\n');
});

test('programs can start each other', async () => {
  const { stderr } = await tree.run(['node-agent', 'wifi', 'apply', '--dry-run']);
  assert.doesNotMatch(stderr, /not installed|ENOENT|Error:/);
});

/** Downloads a file of the web page. The tree has no curl, but bash can open connections. */
const page = (path: string) =>
  tree.must([
    'bash',
    '-c',
    `exec 3<>/dev/tcp/127.0.0.1/7480; printf 'GET /${path} HTTP/1.1\\r\\nHost: atlas\\r\\n\\r\\n' >&3; cat <&3`,
  ]);

test('before a cluster exists, status and doctor both advise "init" or "join"', async () => {
  for (const command of ['status', 'doctor']) {
    const { stdout, stderr } = await tree.run(['clusterctl', command]);
    assert.match(stdout + stderr, /"sudo clusterctl init" to create one, or "sudo clusterctl join"/i);
    assert.doesNotMatch(stdout + stderr, /key create/);
  }
});

test('a node creates a cluster and becomes its leader', async () => {
  await tree.must(['clusterctl', 'key', 'create', '--out', '/etc/clusteros/cluster.key']);
  await tree.must(['sh', '-c', 'printf "name: atlas\\nbind: 127.0.0.1:7443\\n" >> /etc/clusteros/node.yaml']);
  await tree.must(['node-agent', 'init', '--found']);
  agent = await tree.spawn(['node-agent', 'start']);
  await tree.must(['clusterctl', 'wait', '--for', 'leader', '--timeout', leaderTimeout]);
  const [member] = JSON.parse(await tree.must(['clusterctl', 'members', '-o', 'json']));
  assert.deepEqual([member.name, member.role, member.version], ['atlas', 'leader', former]);
  assert.equal((await tree.run(['node-agent', 'status'])).exitCode, 0);
  for (const [path, text] of Object.entries({
    '': '<title>ClusterOS',
    'page.css': ':root',
    'page.js': '/api/overview',
    'docs/first-jobs': 'Start a notebook',
  }))
    assert.ok((await page(path)).includes(text), path);
});

test('an upgrade keeps the settings and the identity of the node', async () => {
  const { id } = JSON.parse(await tree.must(['node-agent', 'info', '-o', 'json']));
  await tree.must([...install, `/srv/packages/${deb(version)}`]);
  assert.equal(await tree.must(['clusterctl', '--version']), `${version}\n`);
  const settings = await tree.must(['cat', '/etc/clusteros/node.yaml']);
  assert.match(settings, /of the previous version\nname: atlas\n/);
  const { client, agent: old } = JSON.parse(await tree.must(['clusterctl', 'version', '-o', 'json']));
  assert.deepEqual([client.version, old.version], [version, former]);
  agent.kill('SIGTERM');
  assert.equal((await agent.exited).exitCode, 0);
  agent = await tree.spawn(['node-agent', 'start']);
  await tree.must(['clusterctl', 'wait', '--for', 'leader', '--timeout', leaderTimeout]);
  const [member] = JSON.parse(await tree.must(['clusterctl', 'members', '-o', 'json']));
  assert.deepEqual([member.id, member.version], [id, version]);
  agent.kill('SIGTERM');
  assert.equal((await agent.exited).exitCode, 0);
});

test('a modified native addon is not loaded', async () => {
  const addon = '/usr/lib/clusteros/classic-level.node';
  await tree.must(['sh', '-c', `cp -p ${addon} /root/addon; printf x >> ${addon}`]);
  const { exitCode, stderr } = await tree.run(['node-agent', 'start']);
  assert.notEqual(exitCode, 0);
  assert.match(stderr, /does not match this version of the program: run "apt-get install --reinstall/);
  assert.equal(await tree.must(['clusterctl', '--version']), `${version}\n`);
  await tree.must(['mv', '/root/addon', addon]);
});

test('removing the package deletes the programs, but keeps the settings and the identity', async () => {
  await tree.must(['apt-get', 'remove', '--yes', 'clusteros']);
  const left = (await tree.files()).filter(path => !pristine.includes(path));
  assert.deepEqual(
    left.filter(path => !/^\/(etc|var\/lib)\/(clusteros|systemd)/.test(path)),
    [],
  );
  for (const path of [
    '/etc/clusteros/cluster.key',
    '/etc/clusteros/node.yaml',
    '/var/lib/clusteros/node.key',
  ])
    assert.ok(left.includes(path), `${path} was deleted`);
});

test("a purge leaves no files but the lab's own checks", async () => {
  await tree.must(['install', '-D', '/bin/true', '/etc/clusteros/checks.d/own']);
  await tree.must(['apt-get', 'purge', '--yes', 'clusteros']);
  await tree.must(['rm', '/etc/clusteros/checks.d/own']);
  await tree.must(['rmdir', '/etc/clusteros/checks.d', '/etc/clusteros']);
  assert.deepEqual(await tree.files(), pristine);
});

test("an administrator's preset is applied, and a purge removes the links of the enabled units", async () => {
  const folder = '/etc/systemd/system-preset';
  const script = `mkdir -p ${folder}; echo enable node-agent.service > ${folder}/10-site.preset`;
  await tree.must(['sh', '-c', script]);
  const before = await tree.files();
  await tree.must([...install, `/srv/packages/${deb(version)}`]);
  assert.equal(await tree.must(['systemctl', 'is-enabled', 'node-agent.service']), 'enabled\n');
  assert.equal((await tree.run(['systemctl', 'is-enabled', 'first-boot.service'])).stdout, 'disabled\n');
  await tree.must(['apt-get', 'purge', '--yes', 'clusteros']);
  assert.deepEqual(await tree.files(), before);
});
