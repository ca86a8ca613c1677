// Tests which files first-boot creates, moves aside or keeps: on first boot, on later boots, and after the disk has been copied to another
// machine. After an interruption at any step, the next boot must lead to the same result.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { derivedHostName, hostsWith, physicalCards } from '../../../src/boot/first-boot/host-name.ts';
import { createIdentity } from '../../../src/boot/first-boot/identity.ts';
import { files as k3sFiles } from '../../../src/integrations/k3s/names.ts';
import { tracesOf } from '../../../src/integrations/k3s/node/installation-record.ts';
import { machineIdentity, writeEnrolment } from '../../../src/integrations/tailscale/enrolment.ts';
import { isInstalled } from '../../harness/lab/requirements.ts';
import { MemoryHost } from '../host/memory-host.ts';
import { Power } from './power.ts';

const [machineId, sshKeys] = ['create /etc/machine-id', 'create SSH host keys'];
const record = 'record that this disk belongs to this machine';
const named = (name: string, former = 'debian') => `set the host name to ${name} (was ${former})`;
const serial = '/sys/class/dmi/id/product_uuid';
const original = '4c4c4544-0042-3510-8050-b4c04f564433';
const copy = '4c4c4544-0042-3510-8050-ffffffffff01';

class Disk extends MemoryHost {
  readonly power = new Power();
  keys = 0;
  uuids = 0;

  constructor() {
    super();
    this.put(serial, `${original}\n`);
    this.put('/etc/hostname', 'debian\n');
    this.put('/etc/hosts', '127.0.0.1\tlocalhost\n127.0.1.1\tdebian\n');
    this.put('/etc/machine-id', '');
    this.put('/etc/ssh/sshd_config', '');
    this.card('eth0', '52:54:00:ab:cd:ef');
    this.card('wlan0', 'b8:27:eb:00:00:01', 'phy80211');
    this.programs.set('ssh-keygen', () => {
      this.keys += 1;
      this.put('/etc/ssh/ssh_host_ed25519_key', `key ${this.keys}`);
      return {};
    });
    for (const name of ['hostname', 'udevadm']) this.programs.set(name, () => ({}));
    this.programs.set('systemctl', () => ({ exitCode: 3 }));
  }

  card(name: string, mac: string, ...more: readonly string[]): void {
    this.put(`/sys/class/net/${name}/address`, `${mac}\n`);
    this.put(`/sys/class/net/${name}/type`, '1\n');
    this.put(`/sys/class/net/${name}/addr_assign_type`, '0\n');
    for (const each of ['device', ...more]) this.put(`/sys/class/net/${name}/${each}/uevent`, '');
  }

  /** Runs first-boot. Resolves with the changes. */
  async boot({ adopts = false, say = (_: string) => {} } = {}): Promise<string[]> {
    this.uuids += 1;
    this.put('/proc/sys/kernel/random/uuid', `1234567${this.uuids}-1234-4123-8123-123456789abc\n`);
    const host = this.power.supplied(this, ['writeFile', 'rename', 'run', 'ensureFolder']);
    const changes: string[] = [];
    const act = async (what: string, change: () => Promise<unknown>) => {
      await change();
      changes.push(what.replace(/;.*/, ''));
    };
    await createIdentity(host, adopts, act, say);
    return changes;
  }

  /** Makes this the disk of a node that is already a member of a cluster. */
  async isMember(): Promise<this> {
    await this.boot();
    this.put('/var/lib/clusteros/node.key', 'canary');
    this.put('/var/lib/clusteros/epoch', '7');
    this.put('/var/lib/clusteros/log/000003.log', 'entries');
    this.put('/var/lib/tailscale/tailscaled.state', 'canary');
    await writeEnrolment(this, { machine: (await machineIdentity(this)) ?? '', stableId: 'n1' });
    return this;
  }

  get paths(): string[] {
    return [...this.files.keys()].filter(each => /^\/(etc\/ssh\/(ssh_|former)|var)/.test(each)).sort();
  }
}

test('the first boot creates the identities of this machine, and the second boot does nothing', async () => {
  const disk = new Disk();
  assert.deepEqual(await disk.boot(), [machineId, sshKeys, named('node-abcdef'), record]);
  assert.equal(disk.text('/etc/machine-id'), '12345671123441238123123456789abc\n');
  assert.equal(disk.text('/etc/hostname'), 'node-abcdef\n');
  assert.equal(disk.text('/etc/hosts'), '127.0.0.1\tlocalhost\n127.0.1.1\tnode-abcdef\n');
  assert.ok(disk.commands.includes('hostname node-abcdef'));
  assert.equal(disk.files.get('/var/lib/clusteros/machine.json')?.mode, 0o600);
  assert.deepEqual(await disk.boot(), []);
});

test('the machine-id that systemd creates is kept', async () => {
  const disk = new Disk();
  disk.put('/etc/machine-id', 'uninitialized\n');
  disk.programs.set('systemd-machine-id-setup', (_, host) => {
    host.put('/etc/machine-id', `${'c'.repeat(32)}\n`);
    return {};
  });
  await disk.boot();
  assert.equal(disk.text('/etc/machine-id'), `${'c'.repeat(32)}\n`);
});

test('existing keys, an existing machine-id and a host name chosen by an operator are kept', async () => {
  const disk = new Disk();
  disk.put('/etc/machine-id', `${'a'.repeat(32)}\n`);
  disk.put('/etc/ssh/ssh_host_rsa_key', 'mine');
  disk.put('/etc/hostname', 'atlas\n');
  assert.deepEqual(await disk.boot(), [record]);
  assert.equal(disk.keys, 0);
});

test('a machine without an SSH server gets no host keys', async () => {
  const disk = new Disk();
  disk.files.delete('/etc/ssh/sshd_config');
  assert.deepEqual(await disk.boot(), [machineId, named('node-abcdef'), record]);
});

for (const [what, nodeYaml, tailscaleEnv, name, warnings] of [
  ['node.yaml', 'name: atlas\n', 'TAILSCALE_HOSTNAME=borea\n', 'atlas', 0],
  ['tailscale.env, if node.yaml has no name', '', 'TAILSCALE_HOSTNAME=borea\n', 'borea', 0],
  ['a network card, if the name is invalid', 'name: atlas.lab\n', '', 'node-abcdef', 1],
  ['a network card, if the settings are invalid', 'name: [', 'TAILSCALE_AUTHKEY canary\n', 'node-abcdef', 2],
] as const)
  test(`the host name comes from ${what}`, async () => {
    const disk = new Disk();
    disk.put('/etc/clusteros/node.yaml', nodeYaml);
    disk.put('/etc/clusteros/tailscale.env', tailscaleEnv);
    const said: string[] = [];
    await disk.boot({ say: line => said.push(line) });
    assert.equal(disk.text('/etc/hostname'), `${name}\n`);
    assert.equal(said.length, warnings, said.join('\n'));
    assert.doesNotMatch(said.join('\n'), /canary/);
  });

test('the default host name comes from a wired card, or else from a WiFi card, or else from the machine ID', () => {
  const card = (name: string, mac: string, isWifi = false) => ({ name, mac, isWifi });
  const wifi = card('wlan0', 'b8:27:eb:00:00:01', true);
  assert.equal(
    derivedHostName([wifi, card('eno2', '00:00:00:00:00:02'), card('eno1', '00:00:00:AA:00:01')], ''),
    'node-aa0001',
  );
  assert.equal(derivedHostName([wifi], 'ffffffff'), 'node-000001');
  assert.equal(derivedHostName([], '0123456789'), 'node-456789');
  assert.equal(derivedHostName([], ''), undefined);
});

test('virtual cards, and cards without a permanent address, are not used for the host name', async () => {
  const disk = new Disk();
  disk.put('/sys/class/net/eth0/addr_assign_type', '3\n');
  disk.put('/sys/class/net/br0/address', '02:00:00:00:00:09\n');
  assert.deepEqual(await physicalCards(disk), [{ name: 'wlan0', mac: 'b8:27:eb:00:00:01', isWifi: true }]);
});

test('other names in /etc/hosts are kept', () => {
  assert.equal(hostsWith('127.0.1.1 debian.lab debian\n', 'debian', 'a'), '127.0.1.1\ta debian.lab\n');
  assert.equal(hostsWith('127.0.0.1 localhost', 'debian', 'a'), '127.0.0.1 localhost\n127.0.1.1\ta\n');
  assert.equal(hostsWith('', 'debian', 'a'), '127.0.1.1\ta\n');
});

test('a copied disk becomes a new node, and the old identity is moved aside, not deleted', async () => {
  const disk = await new Disk().isMember();
  const before = disk.text('/etc/machine-id');
  disk.put(serial, copy);
  disk.card('eth0', '52:54:00:00:00:02');
  const changes = await disk.boot();
  const aside = disk.paths[0]?.split('/')[3] ?? '';
  assert.match(aside, /^former-\d{14}-[0-9a-f]{8}$/);
  assert.deepEqual(changes, [
    `move to /var/lib/clusteros/${aside}: epoch, log, node.key, tailnet.json`,
    `move to /var/lib/tailscale/${aside}: tailscaled.state`,
    `move to /etc/ssh/${aside}: ssh_host_ed25519_key`,
    'replace /etc/machine-id',
    sshKeys,
    named('node-000002', 'node-abcdef'),
    record,
  ]);
  assert.deepEqual(disk.paths, [
    `/etc/ssh/${aside}/ssh_host_ed25519_key`,
    '/etc/ssh/ssh_host_ed25519_key',
    `/var/lib/clusteros/${aside}/epoch`,
    `/var/lib/clusteros/${aside}/log/000003.log`,
    `/var/lib/clusteros/${aside}/node.key`,
    `/var/lib/clusteros/${aside}/tailnet.json`,
    '/var/lib/clusteros/machine.json',
    `/var/lib/tailscale/${aside}/tailscaled.state`,
  ]);
  assert.equal(disk.folders.get(`/var/lib/clusteros/${aside}`)?.mode, 0o700);
  assert.notEqual(disk.text('/etc/machine-id'), before);
  assert.equal(disk.text('/etc/ssh/ssh_host_ed25519_key'), 'key 2');
  assert.equal(disk.text('/etc/hostname'), 'node-000002\n');
  assert.deepEqual(await disk.boot(), []);
});

test('a copied disk without a machine record is recognised by the record of its tailnet sign-in', async () => {
  const disk = await new Disk().isMember();
  disk.files.delete('/var/lib/clusteros/machine.json');
  disk.put(serial, copy);
  assert.match((await disk.boot()).join(), /move to \/var\/lib\/clusteros\/former-/);
});

test('the files in a data folder that node.yaml sets are also moved aside', async () => {
  const disk = await new Disk().isMember();
  disk.put('/etc/clusteros/node.yaml', 'dataDir: /data/node\n');
  disk.put('/data/node/node.key', 'canary');
  disk.put(serial, copy);
  await disk.boot();
  assert.ok([...disk.files.keys()].some(each => /^\/data\/node\/former-\S+\/node\.key$/.test(each)));
});

test('a copied disk loses the k3s certificates of the old node, but keeps the container images', async () => {
  const disk = await new Disk().isMember();
  const images = '/var/lib/rancher/k3s/agent/images/k3s-airgap-images-amd64.tar.zst';
  disk.put(images, 'images');
  disk.put(k3sFiles.kubeletCertificate, 'certificate');
  disk.put(serial, copy);
  await disk.boot();
  assert.equal((await tracesOf(disk)).isNode, false);
  assert.equal(disk.text(images), 'images');
});

test('a host name chosen by an operator is kept on a copied disk', async () => {
  const disk = await new Disk().isMember();
  disk.put('/etc/hostname', 'atlas\n');
  disk.put(serial, copy);
  await disk.boot();
  assert.equal(disk.text('/etc/hostname'), 'atlas\n');
});

for (const hasRecord of [true, false])
  test(`the first boot of a copied disk ${hasRecord ? 'with' : 'without'} a machine record can be interrupted at any step`, async () => {
    const whole = await new Disk().isMember();
    whole.put(serial, copy);
    await whole.boot();
    for (let steps = 0; ; steps += 1) {
      const disk = await new Disk().isMember();
      disk.put(serial, copy);
      if (!hasRecord) disk.files.delete('/var/lib/clusteros/machine.json');
      disk.power.changesLeft = steps;
      const wasCut = await disk.boot().then(
        () => false,
        () => true,
      );
      disk.power.changesLeft = Number.POSITIVE_INFINITY;
      await disk.boot();
      const where = `power failure after ${steps} steps`;
      const living = (each: Disk) => each.paths.filter(path => !path.includes('/former-'));
      assert.deepEqual(living(disk), living(whole), where);
      for (const [path, content] of [
        ['node.key', 'canary'],
        ['epoch', '7'],
      ] as const) {
        const kept = disk.paths.filter(each => each.endsWith(`/${path}`) && each.includes('/former-'));
        assert.deepEqual(
          kept.map(each => disk.text(each)),
          [content],
          where,
        );
      }
      assert.notEqual(disk.text('/etc/ssh/ssh_host_ed25519_key'), 'key 1', where);
      assert.notEqual(disk.text('/etc/machine-id').slice(0, 8), '12345671', where);
      assert.deepEqual(await disk.boot(), [], where);
      if (!wasCut) break;
      assert.ok(steps < 100);
    }
  });

test('--adopt keeps the identity of a node on new hardware', async () => {
  const disk = await new Disk().isMember();
  disk.put(serial, copy);
  assert.deepEqual(await disk.boot({ adopts: true }), [
    'record that this machine has signed in to the tailnet',
    record,
  ]);
  assert.equal(disk.text('/var/lib/clusteros/node.key'), 'canary');
  assert.match(
    disk.text('/var/lib/clusteros/tailnet.json'),
    new RegExp((await machineIdentity(disk)) ?? 'x'),
  );
  assert.deepEqual(await disk.boot(), []);
});

test('files of a running service are not moved aside', async () => {
  const disk = await new Disk().isMember();
  disk.put(serial, copy);
  disk.programs.set('systemctl', args => ({ exitCode: args.includes('tailscaled') ? 0 : 3 }));
  await assert.rejects(disk.boot(), /tailscaled is running/);
  assert.equal(disk.text('/var/lib/clusteros/node.key'), 'canary');
});

test('without a serial number, there is no machine record, and no disk is treated as a copy', async () => {
  const disk = new Disk();
  disk.put(serial, '00000000-0000-0000-0000-000000000000');
  assert.deepEqual(await disk.boot(), [machineId, sshKeys, named('node-abcdef')]);
  const member = await new Disk().isMember();
  member.put(serial, '');
  assert.deepEqual(await member.boot(), []);
});

/** Runs a script in which /etc, /var/lib, the hardware information and the host name are separate from those of this machine. */
function inNamespaces(script: string): string {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'clusteros-first-boot-'));
  const folder = temporary.path;
  const program = new URL('../../../bin/first-boot', import.meta.url).pathname;
  const file = join(folder, 'script');
  writeFileSync(
    file,
    `set -e
mkdir ${folder}/etc; cp /etc/passwd /etc/group ${folder}/etc/; cp -r /etc/ld.so.cache /etc/alternatives ${folder}/etc/ 2>/dev/null || true
mount -t tmpfs tmpfs /var/lib; mount --bind ${folder}/etc /etc; mount -t tmpfs tmpfs /sys/class
mkdir -p /etc/ssh /sys/class/dmi/id /sys/class/net/eth0/device
echo ${original} > /sys/class/dmi/id/product_uuid
echo 52:54:00:ab:cd:ef > /sys/class/net/eth0/address; echo 1 > /sys/class/net/eth0/type; echo 0 > /sys/class/net/eth0/addr_assign_type
: > /etc/ssh/sshd_config; echo debian > /etc/hostname; : > /etc/machine-id
first_boot() { ${program} "$@"; }
${script}
`,
  );
  return execFileSync('unshare', ['--mount', '--uts', '--propagation', 'private', 'sh', file], {
    encoding: 'utf8',
    timeout: 60_000,
  });
}

const hostNameBefore = readFileSync('/proc/sys/kernel/hostname', 'utf8');
test(
  'first-boot works with real files, and a dry run changes nothing',
  process.getuid?.() === 0 && isInstalled('ssh-keygen')
    ? {}
    : { skip: 'needs root (for namespaces) and ssh-keygen (package openssh-client)' },
  () => {
    const said = inNamespaces(`
first_boot --dry-run; test ! -s /etc/machine-id; test ! -e /var/lib/clusteros
first_boot; first_boot
echo "name $(hostname) $(cat /etc/hostname) id $(wc -c < /etc/machine-id) mode $(stat -c %a /var/lib/clusteros /var/lib/clusteros/machine.json | tr '\\n' ' ')"
ls /etc/ssh/ssh_host_ed25519_key
echo key > /var/lib/clusteros/node.key
echo ${copy} > /sys/class/dmi/id/product_uuid
first_boot
find /var/lib/clusteros -type f
`);
    assert.match(said, /would do: create \/etc\/machine-id/);
    assert.match(said, /nothing to do on node-abcdef/);
    assert.match(said, /name node-abcdef node-abcdef id 33 mode 700 600/);
    assert.match(said, /create SSH host keys[\s\S]*ssh_host_ed25519_key\n/);
    assert.match(said, /move to \/var\/lib\/clusteros\/former-\d{14}-[0-9a-f]{8}: node\.key/);
    assert.match(said, /\/var\/lib\/clusteros\/former-\S+\/node\.key\n/);
    assert.equal(readFileSync('/proc/sys/kernel/hostname', 'utf8'), hostNameBefore);
  },
);
