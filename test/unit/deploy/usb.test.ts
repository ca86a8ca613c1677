// Tests the settings of `make usb`, and the settings partition that it writes.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempDisposableSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { mibBytes, settingsAtMib } from '../../../deploy/image/layout.ts';
import { settingsMib } from '../../../deploy/image/limits.ts';
import { makeSettingsPartition, putSettings, readmeText } from '../../../deploy/image/settings-partition.ts';
import { usbSettings } from '../../../deploy/image/usb-settings.ts';
import { importedFiles } from '../../../src/boot/import/files.ts';
import { isInstalled } from '../../harness/lab/requirements.ts';
import { publicKey } from '../boot/import/public-key.ts';

const root = join(import.meta.dirname, '../../..');
const key = `${Buffer.alloc(32, 7).toString('base64')}\n`;
const forFat =
  isInstalled('mcopy') && isInstalled('mkfs.vfat') ? {} : { skip: 'needs mtools and dosfstools' };

test('by default, the stick contains no settings files', async () => {
  const { files, secrets } = await usbSettings(root, {});
  assert.deepEqual([files.size, secrets], [0, []]);
});

test('files get the names and the format that the machine expects, and secrets are detected', async () => {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'clusteros-usb-'));
  const folder = temporary.path;
  writeFileSync(join(folder, 'TAILSCALE.ENV.txt'), '\ufeffTAILSCALE_AUTHKEY=tskey-auth-x\r\n');
  writeFileSync(join(folder, 'node.yaml'), 'name: atlas\n');
  writeFileSync(join(folder, '.DS_Store'), '');
  writeFileSync(join(folder, 'the.key'), key, { mode: 0o600 });
  const settings = join(folder, 'settings');
  mkdirSync(settings);
  for (const name of ['TAILSCALE.ENV.txt', 'node.yaml', '.DS_Store'])
    writeFileSync(join(settings, name), readFileSync(join(folder, name)));
  const environment = { SETTINGS: settings, WITH_KEY: '1', KEY: join(folder, 'the.key') };
  const { files, secrets } = await usbSettings(root, environment);
  assert.deepEqual(Object.fromEntries(files), {
    'tailscale.env': 'TAILSCALE_AUTHKEY=tskey-auth-x\n',
    'node.yaml': 'name: atlas\n',
    'cluster.key': key,
  });
  assert.deepEqual(secrets, ['tailscale.env', 'cluster.key']);
  const line = `${publicKey(1)} ada\n`;
  const keys = join(folder, 'ada.pub');
  writeFileSync(keys, line);
  const more = await usbSettings(root, { ...environment, AUTHORIZED_KEYS: keys });
  assert.equal(more.files.get('authorized_keys'), line);
  writeFileSync(join(settings, 'cluster.key'), Buffer.alloc(32, 8).toString('base64'));
  await assert.rejects(usbSettings(root, environment), /add different cluster keys/);
});

test('the build rejects invalid settings files, and no error contains the content of a file', async () => {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'clusteros-usb-'));
  const folder = temporary.path;
  const refused = async (name: string, text: string, words: RegExp) => {
    const file = join(folder, name);
    writeFileSync(file, text);
    await assert.rejects(usbSettings(root, { SETTINGS: folder }), (error: Error) => {
      assert.match(error.message, words);
      assert.doesNotMatch(error.message, /canary/);
      return true;
    });
    rmSync(file);
  };
  writeFileSync(join(folder, 'id'), '-----BEGIN OPENSSH PRIVATE KEY-----\ncanary\n');
  await assert.rejects(usbSettings(root, { AUTHORIZED_KEYS: join(folder, 'id') }), /private key/);
  rmSync(join(folder, 'id'));
  await assert.rejects(usbSettings(root, { WITH_KEY: 'yes' }), /invalid value WITH_KEY=yes: use 1 or 0/);
  await refused('README.txt', 'nothing else', /contains no settings file/);
  await refused('wifi.env', 'WIFI_SSID=Lab\nWIFI_KEY=canary\n', /wifi\.env: line 2: WIFI_KEY/);
  await refused('cluster.key', 'canary', /must be 32 bytes in base64/);
  await refused('node.yaml', 'bootstap: auto\n', /node\.yaml: unknown setting bootstap/);
  await refused('id_ed25519', 'canary', /id_ed25519 is not a settings file/);
  await assert.rejects(usbSettings(root, { SETTINGS: join(folder, 'none') }), /cannot read /);
  await assert.rejects(usbSettings(root, { WITH_KEY: '1', KEY: join(folder, 'none') }), /cannot read /);
});

test('the partition contains the given files, and a README that lists all supported files', forFat, () => {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'clusteros-usb-'));
  const folder = temporary.path;
  const disk = join(folder, 'disk');
  const make = (epoch: number) => {
    writeFileSync(disk, '');
    truncateSync(disk, (settingsAtMib + settingsMib) * mibBytes);
    assert.throws(() => putSettings(disk, new Map()), /has no CLUSTEROS partition/);
    makeSettingsPartition(disk, root, 'ABCD0123', epoch);
    return readFileSync(disk);
  };
  assert.notDeepEqual(make(1_600_000_000), make(1_700_000_000));
  const again = make(1_700_000_000);
  assert.deepEqual(make(1_700_000_000), again, 'the same inputs must produce the same file system');
  putSettings(disk, new Map([['cluster.key', key]]));
  const read = (name: string) => {
    const place = `${disk}@@${settingsAtMib * mibBytes}`;
    return spawnSync('mtype', ['-i', place, `::/${name}`], { encoding: 'utf8' }).stdout;
  };
  assert.equal(read('cluster.key'), key);
  assert.equal(read('README.txt'), readmeText(root));
  for (const name of importedFiles) assert.ok(readmeText(root).includes(`  ${name} `), name);
  assert.doesNotMatch(readmeText(root), /[^\r]\n/);
});
