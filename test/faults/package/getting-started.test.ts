// Builds, installs, upgrades and removes the package with the commands of the documentation, on lab hosts with systemd. The hosts have no
// package mirror, so SLURM is already installed.
import assert from 'node:assert/strict';
import { existsSync, globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after } from 'node:test';
import { ownArchitecture } from '../../../deploy/package/architectures.ts';
import { until, untilHealthy } from '../../harness/cluster/agent-service.ts';
import { allowSsh, control, untilBooted } from '../../harness/cluster/systemd-cluster.ts';
import { configureCommand } from '../../harness/configure.ts';
import { exec } from '../../harness/exec.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { debianTree } from '../../harness/lab/debian-tree.ts';
import type { Host } from '../../harness/lab/host.ts';
import { Lab } from '../../harness/lab/lab.ts';
import { missingFor, missingForSystemd } from '../../harness/lab/requirements.ts';
import { copyCheckout } from '../../harness/package/checkout.ts';
import { buildPackages } from '../../harness/package/packages.ts';
import { missingForPackage } from '../../harness/package/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(missingForPackage() ?? missingForSystemd() ?? missingFor({ make: 'make' }));
const folder = mkdtempSync(join(tmpdir(), 'clusteros-checkout-'));
const newer = '999.0.0';
const values = { VERSION: newer, amd64: ownArchitecture };
let lab: Lab;
let member: Host;
let laptop: Host;
after(async () => {
  await lab?.stop();
  rmSync(folder, { recursive: true });
});

const onMember = (script: string) => shellOn(member, '/root')(script);
const onLaptop = (script: string) => shellOn(laptop, '/root')(script);

function copyTo(host: Host, pattern: string): void {
  for (const file of globSync(join(folder, pattern)))
    host.writeFile(`/root/${file.split('/').at(-1)}`, readFileSync(file));
}

test('make builds the package and creates a key, but never overwrites a key', async () => {
  const shell = copyCheckout(folder);
  await followDocs('make package', shell);
  await shell('make cluster-key');
  const key = readFileSync(join(folder, 'cluster.key'));
  await assert.rejects(shell('make cluster-key'), /exists/);
  assert.ok(readFileSync(join(folder, 'cluster.key')).equals(key));
});

test('the installed package runs a cluster without Tailscale', async () => {
  lab = await Lab.start({ hosts: 2, tree: debianTree('trixie', ['dbus', 'sudo']) });
  [member, laptop] = lab.hosts as [Host, Host];
  for (const host of lab.hosts) {
    await untilBooted(host);
    host.writeFile('/etc/apt/apt.conf.d/yes', 'APT::Get::Assume-Yes "true";\n');
  }
  copyTo(member, 'dist/clusteros_*.deb');
  await followDocs('Install a package that you have built', onMember, {
    values: { init: 'init --no-tailscale' },
  });
  assert.equal(await exec(member, ['systemctl', 'is-enabled', 'node-agent']), 'enabled\n');
  await untilHealthy(member);
});

test('the operations can be watched', async () => {
  const forAWhile = (script: string) => onMember(`timeout 5 ${script}`);
  assert.match(await followDocs('clusterctl operations -w', forAWhile, { mayExitWith: 124 }), /node-a/);
});

test('a laptop can install the package, log in and forward the web page', async () => {
  buildPackages({ VERSION: newer, OUT: join(folder, 'newer') });
  copyTo(laptop, 'newer/clusteros_*.deb');
  await followDocs('sudo apt-get install --no-install-recommends ./clusteros_VERSION_amd64.deb', onLaptop, {
    values,
  });
  assert.equal(await exec(laptop, ['clusterctl', '--version']), `${newer}\n`);
  await allowSsh(laptop, member);
  const typing = (script: string) => onLaptop(`echo hostname | ${script}`);
  assert.match(await followDocs('ssh root@NAME', typing, { values: { NAME: member.ip } }), /^node-a$/m);
  // The session lasts until curl has finished, because ssh then reaches the end of its input.
  const curl = 'curl --silent --retry 20 --retry-delay 1 --retry-connrefused http://127.0.0.1:7480';
  const page = await followDocs(
    'ssh -L 7480:127.0.0.1:7480 root@atlas',
    script => onLaptop(`{ ${curl} >&2; true; } | ${script}`),
    { values: { atlas: member.ip } },
  );
  assert.match(page, /<title>ClusterOS/);
});

test('with accounting, sacctmgr can list runaway jobs', async () => {
  await exec(member, configureCommand('slurm', { accounting: { enabled: true } }, '--yes'));
  await until(member, { what: 'slurmctld to register', timeoutMs: 90_000 }, async () => {
    return /\|6817$/m.test((await onMember('sacctmgr -nP show cluster format=cluster,controlport')).stdout);
  });
  assert.match(await followDocs('sacctmgr show runawayjobs', onMember), /No runaway jobs/);
});

test('shared home folders can be switched off', async () => {
  await control(member, 'home', 'set', '/lustre/lab', '--yes');
  await exec(member, ['mountpoint', '/cluster']);
  await followDocs('clusterctl home set none', onMember);
  await until(member, { what: '/cluster to be unmounted', timeoutMs: 60_000 }, async () => {
    return (await member.run(['mountpoint', '/cluster'])).exitCode !== 0;
  });
});

test('an upgrade restarts the agent with the new version', async () => {
  copyTo(member, 'newer/clusteros_*.deb');
  await followDocs('Upgrade by hand', onMember, { values });
  await followDocs('apt-get upgrade', onMember);
  assert.equal(JSON.parse(await control(member, 'version', '-o', 'json')).agent.version, newer);
});

test('the machine keeps its identity with "first-boot --adopt", and can change its host name', async () => {
  const key = member.readFile('/var/lib/clusteros/node.key');
  await followDocs('first-boot --adopt', onMember);
  await followDocs('journalctl -u first-boot', onMember);
  assert.ok(member.readFile('/var/lib/clusteros/node.key') === key, 'the identity has changed');
  await followDocs('hostnamectl set-hostname atlas', onMember);
  assert.equal(member.readFile('/etc/hostname'), 'atlas\n');
});

test('removing the package stops the agent, and a purge deletes the key', async () => {
  await followDocs('apt-get remove clusteros', onMember);
  assert.equal((await member.run(['systemctl', 'is-active', 'node-agent'])).stdout, 'inactive\n');
  assert.ok(existsSync(member.outside(member.paths.clusterKey)));
  await followDocs('apt-get purge clusteros', onMember);
  assert.ok(!existsSync(member.outside(member.paths.clusterKey)));
});
