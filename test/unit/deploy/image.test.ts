// Tests the settings and the configuration of `make image` without building an image.
import assert from 'node:assert/strict';
import {
  chmodSync,
  lstatSync,
  lutimesSync,
  mkdirSync,
  mkdtempDisposableSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { configuration, hostName } from '../../../deploy/image/configuration.ts';
import { distributions, serversOf } from '../../../deploy/image/distributions.ts';
import { diskNumbers } from '../../../deploy/image/numbers.ts';
import { imagePackages, sourcesOf } from '../../../deploy/image/packages.ts';
import { type ImageBuild, imageSettings } from '../../../deploy/image/settings.ts';
import { clampTimes, usedInodes } from '../../../deploy/image/times.ts';
import { refuseIdentities } from '../../../deploy/image/tree.ts';
import { clusterosMachine } from '../../../deploy/package/clusteros-machine.ts';
import { isDefaultName } from '../../../src/boot/first-boot/host-name.ts';

const root = join(import.meta.dirname, '../../..');
const settings = imageSettings(root, {});
const build: ImageBuild = { ...settings, base: '', debs: [], work: '', numbers: diskNumbers(['a test']) };

const textOf = (path: string, of = build) => {
  const entry = configuration(of).find(each => each.path === path);
  return entry && 'text' in entry ? String(entry.text) : undefined;
};

test('by default, the image contains firmware, but no cluster key and no SSH keys', () => {
  assert.deepEqual(
    [settings.clusterKey, settings.authorizedKeys, settings.hasFirmware, settings.suite],
    [undefined, undefined, true, 'trixie'],
  );
});

test('the cluster key is added only on request, and only if it is valid and private', () => {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'clusteros-image-'));
  const folder = temporary.path;
  const key = join(folder, 'cluster.key');
  writeFileSync(key, `${Buffer.alloc(32, 7).toString('base64')}\n`, { mode: 0o600 });
  assert.equal(imageSettings(root, { KEY: key }).clusterKey, undefined);
  assert.equal(imageSettings(root, { KEY: key, WITH_KEY: '1' }).clusterKey, key);
  chmodSync(key, 0o644);
  assert.throws(() => imageSettings(root, { KEY: key, WITH_KEY: '1' }), /other users can read/);
  writeFileSync(key, 'short');
  chmodSync(key, 0o600);
  assert.throws(() => imageSettings(root, { KEY: key, WITH_KEY: '1' }), /not a cluster key/);
  assert.throws(() => imageSettings(root, { KEY: join(folder, 'none'), WITH_KEY: '1' }), /cannot read /);
});

test('invalid settings are rejected', () => {
  assert.throws(() => imageSettings(root, { ARCH: 'riscv64' }), /use amd64 or arm64/);
  const address = 'use the URL of a server, such as http://deb.debian.org/debian';
  assert.throws(() => imageSettings(root, { MIRROR: 'ftp://x' }), {
    message: `invalid value MIRROR=ftp://x: ${address}`,
  });
  assert.throws(() => imageSettings(root, { SECURITY_MIRROR: 'x' }), {
    message: `invalid value SECURITY_MIRROR=x: ${address}-security`,
  });
  assert.throws(() => imageSettings(root, { SUITE: 'book worm' }), /SUITE=book worm: .* such as trixie$/);
  assert.throws(() => imageSettings(root, { OUT: 'package.json/x' }), /package.json is a file$/);
  assert.throws(() => imageSettings(root, { OUT: '/proc/x/y' }), /\/proc is not writable$/);
  assert.throws(() => imageSettings(root, { RELEASE: 'yes' }), /invalid value RELEASE=yes: use 1 or 0$/);
});

test('k3s is installed with its links if it is built for the architecture', () => {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'clusteros-image-'));
  const folder = temporary.path;
  const [program, images] = [join(folder, 'k3s'), join(folder, 'k3s-airgap-images-amd64.tar.zst')];
  // The start of a 64-bit, little-endian ELF file for x86-64 (elf(5)).
  const head = Buffer.from('7f454c460201010000000000000000000200 3e00'.replace(' ', ''), 'hex');
  writeFileSync(program, head);
  writeFileSync(images, '');
  const given = { ARCH: 'amd64', K3S: program };
  const { k3s } = imageSettings(root, { ...given, K3S_IMAGES: images });
  const before = configuration(build).length;
  assert.deepEqual(configuration({ ...build, k3s }).slice(before), [
    { path: '/usr/local/bin/k3s', copy: program, mode: 0o755 },
    ...['kubectl', 'crictl', 'ctr'].map(name => ({ path: `/usr/local/bin/${name}`, link: 'k3s' })),
    { path: '/var/lib/rancher/k3s/agent/images/k3s-airgap-images-amd64.tar.zst', copy: images },
  ]);
  assert.throws(() => imageSettings(root, { ...given, ARCH: 'arm64' }), {
    message: `K3S: ${program} is not an arm64 binary\nhint: download k3s-arm64 from https://github.com/k3s-io/k3s/releases`,
  });
  assert.throws(() => imageSettings(root, { ...given, K3S: images }), /is not an amd64 binary/);
  assert.throws(() => imageSettings(root, { ...given, K3S: folder }), /K3S: .* is not a regular file/);
  assert.throws(() => imageSettings(root, { ...given, K3S_IMAGES: program }), /cannot import k3s/);
  assert.throws(() => imageSettings(root, { K3S_IMAGES: images }), /has no effect without K3S=FILE/);
});

test("DISTRIBUTION=ubuntu uses Ubuntu's mirrors, package names and keyring", () => {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'clusteros-image-'));
  const folder = temporary.path;
  const keyring = join(folder, 'keyring.gpg');
  writeFileSync(keyring, '');
  const settings = imageSettings(root, {
    DISTRIBUTION: 'ubuntu',
    KEYRING: keyring,
    MIRROR: 'http://mirror.lab/ubuntu',
  });
  assert.deepEqual(
    [settings.suite, settings.mirror, settings.securityMirror],
    ['noble', 'http://mirror.lab/ubuntu', 'http://security.ubuntu.com/ubuntu'],
  );
  assert.equal(
    sourcesOf(settings),
    ['noble', 'noble-updates']
      .map(each => `deb [signed-by=${keyring}] http://mirror.lab/ubuntu ${each} main universe\n`)
      .concat(`deb [signed-by=${keyring}] http://security.ubuntu.com/ubuntu noble-security main universe\n`)
      .join(''),
  );
  assert.throws(
    () => imageSettings(root, { DISTRIBUTION: 'ubuntu', KEYRING: join(folder, 'none') }),
    /KEYRING: cannot read /,
  );
  assert.throws(() => imageSettings(root, { DISTRIBUTION: 'gentoo' }), /use debian or ubuntu/);
  const packages = imagePackages(settings);
  assert.deepEqual(
    [packages.includes('linux-image-generic'), packages.includes('linux-firmware')],
    [true, true],
  );
  // These packages exist only in Debian.
  const { kernel, firmware } = distributions.debian;
  for (const each of [kernel.amd64, ...firmware.filter(name => name.startsWith('firmware-'))])
    assert.ok(!packages.includes(each), each);
  const ubuntu = { ...build, ...settings };
  assert.match(textOf('/boot/grub/grub.cfg', ubuntu) ?? '', /linux \/boot\/vmlinuz root=/);
  assert.match(
    textOf('/etc/apt/sources.list', ubuntu) ?? '',
    /^deb http:\/\/archive\.ubuntu\.com\/ubuntu noble main universe\n/,
  );
  assert.match(textOf('/boot/grub/grub.cfg') ?? '', /linux \/vmlinuz root=/);
});

test('an arm64 image has the arm64 kernel, boot loader and serial console, and no BIOS boot', () => {
  const arm64 = imageSettings(root, { ARCH: 'arm64' });
  assert.deepEqual([arm64.architecture, arm64.mirror], ['arm64', distributions.debian.mirror]);
  const names = imagePackages(arm64);
  for (const name of ['linux-image-arm64', 'grub-efi-arm64-signed', 'firmware-iwlwifi'])
    assert.ok(names.includes(name), name);
  assert.deepEqual(
    names.filter(name => /amd64|intel|-pc-/.test(name)),
    [],
  );
  const of = { ...build, ...arm64 };
  const [menu, defaults] = [textOf('/boot/grub/grub.cfg', of), textOf('/etc/default/grub', of)];
  for (const text of [menu, defaults]) {
    assert.match(text ?? '', /console=ttyAMA0,115200 console=tty0/);
    assert.doesNotMatch(text ?? '', /ttyS0|serial --unit/);
  }
  assert.match(defaults ?? '', /^GRUB_TERMINAL=console$/m);
  assert.match(textOf('/etc/default/grub') ?? '', /^GRUB_SERIAL_COMMAND="serial --unit=0/m);
  assert.equal(serversOf('ubuntu', 'arm64').mirror, 'http://ports.ubuntu.com/ubuntu-ports');
});

test('the image contains all dependencies of clusteros-machine', () => {
  const { fields } = clusterosMachine({ root, version: '1.0.0', epoch: 0 });
  const needed = (fields.Depends ?? '').split(', ').map(each => each.split(/[ |]/)[0] ?? '');
  const there = imagePackages({ ...settings, hasFirmware: false });
  for (const name of needed) if (name !== 'clusteros') assert.ok(there.includes(name), name);
});

test('first-boot replaces the host name of the image, and cloud-init does not change the identity', () => {
  assert.ok(isDefaultName(hostName));
  const cloud = parse(textOf('/etc/cloud/cloud.cfg.d/90-clusteros.cfg') ?? '');
  assert.deepEqual(
    [cloud.preserve_hostname, cloud.network, cloud.ssh_deletekeys, cloud.ssh_genkeytypes],
    [true, { config: 'disabled' }, false, []],
  );
  assert.match(textOf('/etc/ssh/sshd_config.d/10-clusteros.conf') ?? '', /^PasswordAuthentication no$/m);
  assert.equal(textOf('/etc/machine-id'), '');
});

test('file systems are found by their UUIDs and not by device names', () => {
  const { rootUuid, espId } = build.numbers;
  const [root, esp] = (textOf('/etc/fstab') ?? '').split('\n');
  assert.match(root ?? '', new RegExp(`^UUID=${rootUuid} / ext4 .*growfs`));
  assert.match(esp ?? '', new RegExp(`^UUID=${espId.replace(/(....)(....)/, '$1-$2')} /boot/efi vfat `));
  for (const file of ['/etc/fstab', '/boot/grub/grub.cfg', '/etc/default/grub'])
    assert.doesNotMatch(textOf(file) ?? '', /\/dev\/[shv]da|nvme/, file);
});

for (const [path, text] of [
  ['etc/machine-id', 'aa2fd4e275bf44209c0c125d0824df0b\n'],
  ['etc/ssh/ssh_host_ed25519_key', 'key'],
  ['etc/munge/munge.key', 'key'],
  ['etc/clusteros/cluster.key', 'key'],
  ['etc/clusteros/tailscale.env', 'TAILSCALE_AUTHKEY=x'],
  ['var/lib/systemd/random-seed', 'seed'],
  ['root/.ssh/authorized_keys', 'ssh-ed25519 AAAA'],
  ['etc/shadow', 'root:*:1::::::\nada:$y$j9T$x:1::::::\n'],
] as const)
  test(`an image with ${path} is rejected`, () => {
    using temporary = mkdtempDisposableSync(join(tmpdir(), 'clusteros-image-'));
    const tree = temporary.path;
    const write = (name: string, content: string) => {
      mkdirSync(dirname(join(tree, name)), { recursive: true });
      writeFileSync(join(tree, name), content);
    };
    write('etc/machine-id', '');
    write('etc/shadow', 'root:*:1::::::\nsshd:!:1::::::\n');
    refuseIdentities(tree, build);
    write(path, text);
    assert.throws(
      () => refuseIdentities(tree, build),
      /must differ between machines: (etc|var|root|the password of ada)/,
    );
  });

test('the IDs of a disk depend only on what the image is built from', () => {
  const numbers = diskNumbers(['one', 'two']);
  assert.deepEqual(diskNumbers(['one', 'two']), numbers);
  const { espId, settingsId, partitionGuids, ...uuids } = numbers;
  for (const uuid of [...Object.values(uuids), ...partitionGuids])
    assert.match(uuid, /^[0-9a-f]{8}-[0-9a-f]{4}-8[0-9a-f]{3}-8[0-9a-f]{3}-[0-9a-f]{12}$/);
  for (const id of [espId, settingsId]) assert.match(id, /^[0-9A-F]{8}$/);
  const all = (of: typeof numbers) => Object.values(of).flat();
  assert.equal(new Set([...all(numbers), ...all(diskNumbers(['one', 'too']))]).size, 2 * all(numbers).length);
});

test('used inodes are read from the output of dumpe2fs', () => {
  const dump = `Inode count:              32
Free inodes:              18
First inode:              11
Group 0: (Blocks 0-99)
  Free inodes: 13-16
Group 1: (Blocks 100-199)
  Free inodes: 18-30, 32
`;
  assert.deepEqual(usedInodes(dump), [2, 11, 12, 17, 31]);
  assert.throws(() => usedInodes(dump.replace('18-30', '18-29')), /cannot parse the list of inodes/);
  assert.throws(() => usedInodes('dumpe2fs: no such file'), /cannot parse the list of inodes/);
});

test('no file in an image is newer than its commit, and files outside the image keep their times', () => {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'clusteros-image-'));
  const folder = temporary.path;
  const [tree, outside] = [join(folder, 'tree'), join(folder, 'outside')];
  const [old, epoch, late] = [1_000_000_000, 1_700_000_000, 1_800_000_000];
  for (const path of [join(tree, 'var'), outside]) mkdirSync(path, { recursive: true });
  symlinkSync(outside, join(tree, 'var/run'));
  const times = {
    [join(tree, 'var/old')]: old,
    [join(tree, 'var/new')]: late,
    [join(outside, 'pid')]: late,
  };
  for (const [path, at] of Object.entries(times)) {
    writeFileSync(path, '');
    lutimesSync(path, at, at);
  }
  clampTimes(tree, epoch);
  const after = [...Object.keys(times), join(tree, 'var/run'), join(tree, 'var'), tree];
  assert.deepEqual(
    after.map(path => lstatSync(path).mtimeMs / 1000),
    [old, epoch, late, epoch, epoch, epoch],
  );
});
