// Tests the package "clusteros-machine", and packages for another architecture.
import assert from 'node:assert/strict';
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before } from 'node:test';
import { ownArchitecture } from '../../../deploy/package/architectures.ts';
import { must } from '../../harness/command.ts';
import { DebianTree } from '../../harness/package/debian-tree.ts';
import { buildPackages, fieldOf, namesIn } from '../../harness/package/packages.ts';
import { missingForBuild, missingForPackage } from '../../harness/package/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';

const missing = missingForPackage();
const test = testUnless(missing);
const programs = `clusteros_1.0.0_${ownArchitecture}.deb`;
const machine = 'clusteros-machine_1.0.0_all.deb';
let folder: string;
let tree: DebianTree;
let pristine: readonly string[];

before(async () => {
  if (missing !== undefined) return;
  folder = mkdtempSync(join(tmpdir(), 'clusteros-package-'));
  buildPackages({ VERSION: '1.0.0', OUT: folder });
  const needed = [programs, machine].flatMap(deb => namesIn(fieldOf(join(folder, deb), 'Depends')));
  tree = await DebianTree.open([...new Set(needed)].filter(name => name !== 'clusteros').sort());
  mkdirSync(join(tree.folder, 'srv/packages'), { recursive: true });
  for (const deb of [programs, machine])
    copyFileSync(join(folder, deb), join(tree.folder, 'srv/packages', deb));
  pristine = await tree.files();
});
after(async () => {
  await tree?.close();
  if (folder !== undefined) rmSync(folder, { recursive: true });
});

test('clusteros alone changes neither the network nor the boot', async () => {
  const install = ['apt-get', 'install', '--yes', '--no-install-recommends', `/srv/packages/${programs}`];
  await tree.must(install);
  const changed = (await tree.files()).filter(path => !pristine.includes(path));
  assert.deepEqual(
    changed.filter(path => /netplan|systemd\/.*(network|[.]wants)/.test(path)),
    [],
  );
});

test('clusteros-machine enables every unit and configures DHCP for every wired interface', async () => {
  await tree.must(['apt-get', 'install', '--yes', '--no-install-recommends', `/srv/packages/${machine}`]);
  const units = (await tree.must(['sh', '-c', 'dpkg -L clusteros | grep "[.]service$"'])).trim().split('\n');
  const network = ['systemd-networkd.service', 'systemd-resolved.service'];
  for (const unit of [...units.map(path => path.replace(/.*\//, '')), ...network])
    assert.equal((await tree.run(['systemctl', 'is-enabled', unit])).stdout, 'enabled\n', unit);
  assert.equal(await tree.must(['stat', '-c', '%a', '/etc/netplan/50-clusteros-wired.yaml']), '600\n');
  await tree.must(['netplan', 'generate'], { env: { PYTHONDONTWRITEBYTECODE: '1' } });
  assert.match(
    await tree.must(['sh', '-c', 'cat /run/systemd/network/*zz-clusteros-en*']),
    /Name=en\*[\s\S]*DHCP=yes/,
  );
  // Remove the folder that netplan has created, because systemctl would otherwise assume that systemd is running.
  await tree.must(['rm', '-r', '/run/systemd']);
});

test('when GRUB or shim change, dpkg runs renew-boot-loader, which does nothing in a chroot', async () => {
  for (const path of ['/usr/lib/grub/x86_64-efi-signed', '/usr/lib/grub/i386-pc', '/usr/lib/shim']) {
    await tree.must(['dpkg-trigger', '--no-await', '--by-package=clusteros', path]);
    const said = await tree.must(['dpkg', '--configure', '--pending']);
    assert.match(said, /Processing triggers for clusteros-machine/);
    assert.match(said, /nothing to do: this is a chroot, and the disk belongs to the host/);
  }
});

test('a unit that an administrator disabled stays disabled', async () => {
  await tree.must(['systemctl', 'disable', 'wait-for-tailscale.service']);
  await tree.must(['apt-get', 'install', '--yes', '--reinstall', `/srv/packages/${machine}`]);
  assert.equal(
    (await tree.run(['systemctl', 'is-enabled', 'wait-for-tailscale.service'])).stdout,
    'disabled\n',
  );
});

test('a purge leaves no files, and disables the units', async () => {
  await tree.must(['apt-get', 'purge', '--yes', 'clusteros-machine']);
  assert.equal((await tree.run(['systemctl', 'is-enabled', 'node-agent.service'])).stdout, 'disabled\n');
  await tree.must(['apt-get', 'purge', '--yes', 'clusteros']);
  const network = /^\/etc\/systemd\/system\/.*(network|resolve|sockets[.]target[.]wants$)/;
  const left = (await tree.files()).filter(path => !pristine.includes(path));
  // clusteros-machine has enabled these units of other packages, and they stay enabled.
  assert.deepEqual(
    left.filter(path => !network.test(path)),
    [],
  );
});

const testForArm = testUnless(missing ?? missingForBuild('arm64'));

testForArm('packages for arm64 can be built on this machine', () => {
  const out = join(folder, 'arm64');
  buildPackages({ VERSION: '1.0.0', OUT: out, ARCH: 'arm64' });
  const deb = join(out, 'clusteros_1.0.0_arm64.deb');
  assert.equal(fieldOf(deb, 'Architecture'), 'arm64');
  must('dpkg-deb', ['--extract', deb, join(out, 'tree')]);
  const programFolder = join(out, 'tree/usr/lib/clusteros');
  const binaries = readdirSync(programFolder, { recursive: true, withFileTypes: true })
    .filter(each => each.isFile())
    .map(({ name, parentPath }) => ({ name, bytes: readFileSync(join(parentPath, name)) }))
    .filter(({ bytes }) => bytes.toString('latin1', 0, 2) !== '#!');
  assert.ok(binaries.length > 0);
  // In the ELF header, e_machine is 183 for AArch64.
  for (const { name, bytes } of binaries) assert.equal(bytes.readUInt16LE(18), 183, name);
});
