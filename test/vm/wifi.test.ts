// Tests WiFi with a simulated card and the real hostapd, netplan, wpa_supplicant and systemd-networkd. The card is plugged in after the
// boot and becomes the machine's only connection to its tailnet.
import assert from 'node:assert/strict';
import { after, before } from 'node:test';
import { until } from '../harness/cluster/agent-service.ts';
import type { DiskMachine } from '../harness/disk/disk-machine.ts';
import { exec } from '../harness/exec.ts';
import { followDocs, shellOn } from '../harness/guide.ts';
import {
  authorityFile,
  installAccessPoint,
  networks,
  plugCard,
  seatOf,
} from '../harness/image/access-point.ts';
import { missingForTailnetImage } from '../harness/image/control-server.ts';
import { writeInto } from '../harness/image/installed.ts';
import { chainTimeoutMs, wifiTrialTimeoutMs } from '../harness/image/limits.ts';
import {
  bootOnTailnet,
  failedUnits,
  isAgentActive,
  journalOf,
  type TailnetMachine,
} from '../harness/image/tailnet-machine.ts';
import { testUnless } from '../harness/test-unless.ts';

const missing = missingForTailnetImage();
const test = testUnless(missing);
const { wpa2, other, enterprise } = networks;
const settingsFile = '/etc/clusteros/wifi.env';
const first = `WIFI_COUNTRY=DE\nWIFI_SSID=${wpa2.ssid}\nWIFI_KEY=${wpa2.key}\n`;

let booted: TailnetMachine | undefined;
let machine: DiskMachine;

before(async () => {
  if (missing !== undefined) return;
  booted = await bootOnTailnet('bookworm', tree => {
    installAccessPoint(tree);
    writeInto(tree, settingsFile, first, 0o600);
  });
  machine = booted.machine;
});
after(() => booted?.remove());

const units = ['wifi-setup', 'netplan-wpa-wlan0', 'systemd-networkd', 'access-point', 'tailscale-auth'];
const journal = () => journalOf(machine, units);

async function untilSeatedIn(ssid: string): Promise<void> {
  const wait = {
    what: `the WiFi card to get an address in "${ssid}"`,
    timeoutMs: chainTimeoutMs,
    explain: journal,
  };
  await until(machine, wait, async () => (await seatOf(machine))?.ssid === ssid);
}

async function set(settings: string) {
  const argv = ['node-agent', 'wifi', 'set', '--file', '-', '--yes', '--timeout', '40s'];
  return await machine.run(argv, { input: settings, timeoutMs: wifiTrialTimeoutMs });
}

const settingsNow = () => exec(machine, ['cat', settingsFile]);

test('a machine with WiFi settings but no WiFi card boots without errors', async () => {
  await until(machine, { what: 'the agent to be ready', timeoutMs: chainTimeoutMs, explain: journal }, () =>
    isAgentActive(machine),
  );
  const shown = await exec(machine, ['journalctl', '-b', '-u', 'wifi-setup', '--no-pager', '-o', 'cat']);
  assert.match(shown, /this machine has no WiFi card/);
  assert.equal(await failedUnits(machine), '');
});

test('a WiFi card that is plugged in after the boot connects automatically', async () => {
  await plugCard(machine);
  await untilSeatedIn(wpa2.ssid);
  const mode = await exec(machine, ['stat', '--format=%a', '/etc/netplan/60-clusteros-wifi.yaml']);
  assert.equal(mode, '600\n');
  assert.match(await exec(machine, ['iw', 'reg', 'get']), /^country DE:/m);
  assert.match(await exec(machine, ['ip', 'route', 'get', '10.0.3.100']), / dev wlan0 /);
});

test('chrony uses the time server that DHCP announces', async () => {
  await until(machine, { what: 'chrony to use the time server', explain: journal }, async () => {
    return (await machine.run(['chronyc', '-n', 'sources'])).stdout.includes(' 10.77.0.1 ');
  });
});

test('the machine can reach its tailnet over WiFi alone', async () => {
  // Restart tailscaled to drop its old connections over the cable.
  await exec(machine, ['systemctl', 'restart', 'tailscaled']);
  await until(machine, { what: 'the machine to reach its tailnet over WiFi', explain: journal }, async () => {
    return (await machine.run(['node-agent', 'doctor'])).exitCode === 0;
  });
});

test('WiFi settings with a wrong key are rolled back automatically', async () => {
  const { exitCode, stdout, stderr } = await set(
    `WIFI_COUNTRY=DE\nWIFI_SSID=${other.ssid}\nWIFI_KEY=not that passphrase\n`,
  );
  assert.equal(exitCode, 7, stderr);
  assert.equal(stdout, '');
  assert.match(stderr, /the old WiFi settings were restored/);
  assert.doesNotMatch(stderr, /passphrase|correct horse/);
  assert.equal(await settingsNow(), first);
  await untilSeatedIn(wpa2.ssid);
});

test('WiFi settings that work are kept', async () => {
  const text = `WIFI_COUNTRY=DE\nWIFI_SSID=${other.ssid}\nWIFI_KEY=${other.key}\n`;
  await machine.writeFile('/root/new.env', text, { mode: 0o600 });
  await followDocs('node-agent wifi set --file new.env --dry-run', shellOn(machine, '/root'));
  assert.equal(await settingsNow(), first);
  const output = await followDocs('node-agent wifi set --file new.env', shellOn(machine, '/root'));
  assert.match(output, /^kept the new WiFi settings: /m);
  assert.equal(await settingsNow(), text);
  assert.equal((await seatOf(machine))?.ssid, other.ssid);
});

test('the machine connects to an enterprise network with a CA certificate, a user name and a password', async () => {
  const { ssid, identity, password } = enterprise;
  const names = `WIFI_SSID=${ssid}\nWIFI_IDENTITY=${identity}\nWIFI_PASSWORD=${password}\n`;
  const { exitCode, stderr } = await set(`${names}WIFI_CA_CERT=${authorityFile}\n`);
  assert.equal(exitCode, 0, `${stderr}\n${await journal()}`);
  assert.equal((await seatOf(machine))?.ssid, ssid);
});

test('a WiFi card reconnects after it has been unplugged and plugged in again', async () => {
  // The access point uses the same kernel module, so stop it before unloading the module.
  await exec(machine, ['systemctl', 'stop', 'access-point']);
  await exec(machine, ['ip', 'netns', 'delete', 'air']);
  await exec(machine, ['modprobe', '-r', 'mac80211_hwsim']);
  await until(machine, { what: 'the WiFi card to disappear' }, async () => {
    return (await machine.run(['test', '-e', '/sys/class/net/wlan0'])).exitCode !== 0;
  });
  await plugCard(machine);
  await untilSeatedIn(enterprise.ssid);
});

test('the WiFi card disconnects when its settings file is removed', async () => {
  await exec(machine, ['rm', settingsFile]);
  await followDocs('node-agent wifi apply', shellOn(machine, '/root'));
  await until(machine, { what: 'the WiFi card to disconnect' }, async () => {
    return /^Not connected/.test((await machine.run(['iw', 'dev', 'wlan0', 'link'])).stdout);
  });
  assert.equal(await exec(machine, ['ls', '/etc/netplan']), '50-clusteros-wired.yaml\n');
  const supplicant = await machine.run(['systemctl', 'is-active', 'netplan-wpa-wlan0.service']);
  assert.equal(supplicant.stdout, 'inactive\n');
});
