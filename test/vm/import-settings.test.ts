// Boots a machine from a stick to which a laptop has copied keys and settings. At its first boot, the machine must import the valid files
// before it sets the host name and configures the network, and must then wipe them from the stick. For each invalid file, it must write the
// reason to the stick.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before } from 'node:test';
import { mibBytes, settingsAtMib, usbNameOf } from '../../deploy/image/layout.ts';
import { must } from '../harness/command.ts';
import type { DiskMachine } from '../harness/disk/disk-machine.ts';
import { type FlashedMachine, flash } from '../harness/disk/flashed-machine.ts';
import { diskImage, ensureImage, missingForDisk } from '../harness/disk/image.ts';
import { type WatchedFolder, watchedFolder } from '../harness/image/janitor.ts';
import { testUnless } from '../harness/test-unless.ts';

const missing = missingForDisk();
const test = testUnless(missing);
const key = Buffer.alloc(32, 'canary-key').toString('base64');
const publicKey =
  'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEB ada@laptop';
/** Parts of the imported secrets. The test searches the stick for them. */
const canaries = [key.slice(0, 20), 'tskey-auth-canary'];
let folder: WatchedFolder;
let flashed: FlashedMachine;
let machine: DiskMachine;

before(async () => {
  if (missing !== undefined) return;
  ensureImage();
  folder = watchedFolder('clusteros-import-');
  const stick = join(folder.path, usbNameOf('amd64'));
  must('cp', ['--sparse=always', diskImage, stick]);
  drop(stick, 'CLUSTER.KEY', `${key}\r\n`);
  drop(
    stick,
    'tailscale.env.txt',
    '\ufeffTAILSCALE_AUTHKEY=tskey-auth-canary\r\nTAILSCALE_HOSTNAME=atlas\r\n',
  );
  drop(stick, 'wifi.env', 'WIFI_SSID=Lab\nWIFI_KEY=canary\n');
  drop(stick, 'authorized_keys', `${publicKey}\r\n`);
  drop(stick, 'node.yaml', 'clusterName: imported\r\n');
  drop(stick, '._node.yaml', 'of macOS');
  drop(stick, 'notes.docx', 'of somebody');
  flashed = flash({ firmware: 'bios', uuid: 'a1f0c0de-1111-4222-8333-44445555666a', image: stick });
  machine = flashed.machine;
  await machine.powerOn();
});
after(async () => {
  await flashed?.remove();
  folder?.remove();
});

/** Writes a file to the settings partition, as a laptop would. */
function drop(stick: string, name: string, text: string): void {
  const file = join(folder.path, 'dropped');
  writeFileSync(file, text);
  must('mcopy', ['-i', `${stick}@@${settingsAtMib * mibBytes}`, file, `::/${name}`]);
}

const onStick = (command: string) =>
  machine.must(
    `mkdir -p /tmp/stick; mount -o ro /dev/disk/by-label/CLUSTEROS /tmp/stick; cd /tmp/stick; ${command}; cd /; umount /tmp/stick`,
  );

test('valid files are imported before the host name and the network are set, and only root can read them', async () => {
  assert.equal(await machine.must('findmnt -no SOURCE /'), '/dev/sda4');
  const files = ['cluster.key', 'tailscale.env', 'node.yaml'].map(name => `/etc/clusteros/${name}`);
  assert.equal(
    await machine.must(`stat -c "%a %U" ${files.join(' ')} /root/.ssh/authorized_keys`),
    '600 root\n600 root\n600 root\n600 root',
  );
  assert.equal(await machine.must('cat /etc/clusteros/cluster.key'), key);
  assert.equal(
    await machine.must('cat /etc/clusteros/tailscale.env'),
    'TAILSCALE_AUTHKEY=tskey-auth-canary\nTAILSCALE_HOSTNAME=atlas',
  );
  assert.equal(await machine.must('cat /etc/clusteros/node.yaml'), 'clusterName: imported');
  // The other key is the one that this test logs in with.
  assert.equal(await machine.must('grep -c ssh- /root/.ssh/authorized_keys'), '2');
  assert.ok((await machine.must('cat /root/.ssh/authorized_keys')).includes(publicKey));
  // first-boot runs after the import, so it takes the host name from tailscale.env.
  assert.equal(await machine.must('hostname'), 'atlas');
});

test('imported files are wiped from the stick, including its free blocks', async () => {
  assert.deepEqual((await onStick('ls -A')).split('\n').sort(), [
    '._node.yaml',
    'PROBLEMS.txt',
    'README.txt',
    'TAKEN.txt',
    'notes.docx',
    'wifi.env',
  ]);
  await machine.must('echo 3 > /proc/sys/vm/drop_caches');
  for (const canary of canaries)
    assert.equal(
      await machine.must(`grep -c -a -F "${canary}" /dev/disk/by-label/CLUSTEROS || true`),
      '0',
      canary.slice(0, 6),
    );
  // Check that grep finds a secret that is still on the stick.
  assert.equal(await machine.must('grep -c -a -F "WIFI_KEY=canary" /dev/disk/by-label/CLUSTEROS'), '1');
  assert.match(
    await onStick('cat TAKEN.txt'),
    /tailscale\.env\.txt: installed as \/etc\/clusteros\/tailscale\.env/,
  );
});

test('invalid files stay on the stick, and the reason is in PROBLEMS.txt and in the journal', async () => {
  assert.equal((await machine.run(['test', '-e', '/etc/clusteros/wifi.env'])).exitCode, 1);
  const problems = await onStick('cat PROBLEMS.txt');
  assert.match(problems, /wifi\.env: line 2: WIFI_KEY must be a passphrase/);
  assert.match(problems, /These files were ignored[\s\S]*notes\.docx/);
  assert.equal(await machine.must('systemctl show -P ExecMainStatus import-settings'), '4');
  const journal = await machine.must('journalctl -b -u import-settings --no-pager -o cat');
  assert.match(journal, /not imported: wifi\.env: line 2: WIFI_KEY/);
  for (const text of [journal, problems, await onStick('cat TAKEN.txt')])
    for (const canary of [...canaries, 'canary']) assert.ok(!text.includes(canary), text);
  assert.equal(await machine.must('findmnt -rno TARGET | grep import-settings || true'), '');
});

test('a corrected file is imported, and the next import has nothing to do', async () => {
  await machine.must(
    'mkdir -p /tmp/stick; mount /dev/disk/by-label/CLUSTEROS /tmp/stick; printf "WIFI_SSID=Lab\\r\\nWIFI_KEY=long enough\\r\\n" > /tmp/stick/wifi.env; rm /tmp/stick/notes.docx; umount /tmp/stick',
  );
  assert.match(
    await machine.must('import-settings --dry-run'),
    /would do: write \/etc\/clusteros\/wifi\.env/,
  );
  await machine.must('systemctl restart import-settings');
  assert.equal(await machine.must('cat /etc/clusteros/wifi.env'), 'WIFI_SSID=Lab\nWIFI_KEY=long enough');
  assert.deepEqual((await onStick('ls -A')).split('\n').sort(), ['._node.yaml', 'README.txt', 'TAKEN.txt']);
  assert.match(await machine.must('import-settings'), /^nothing to do: no new files on CLUSTEROS$/);
});
