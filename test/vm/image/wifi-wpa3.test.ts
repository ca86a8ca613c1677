// Tests WPA3 on Debian 13, because Debian 12 does not have netplan 1.0, which WPA3 needs. The WiFi card is present at power-on and is the
// machine's only connection to its tailnet.
import assert from 'node:assert/strict';
import { after, before } from 'node:test';
import { until } from '../../harness/cluster/agent-service.ts';
import { exec } from '../../harness/exec.ts';
import { installAccessPoint, networks, seatOf } from '../../harness/image/access-point.ts';
import { missingForTailnetImage } from '../../harness/image/control-server.ts';
import { writeInto } from '../../harness/image/installed.ts';
import { chainTimeoutMs } from '../../harness/image/limits.ts';
import type { RackMachine } from '../../harness/image/rack.ts';
import {
  bootOnTailnet,
  failedUnits,
  isAgentActive,
  journalOf,
  type TailnetMachine,
} from '../../harness/image/tailnet-machine.ts';
import { testUnless } from '../../harness/test-unless.ts';

const missing = missingForTailnetImage();
const test = testUnless(missing);
const { ssid, key } = networks.wpa3;

let booted: TailnetMachine | undefined;
let machine: RackMachine;

before(async () => {
  if (missing !== undefined) return;
  booted = await bootOnTailnet('trixie', tree => {
    installAccessPoint(tree);
    writeInto(tree, 'etc/modules-load.d/hwsim.conf', 'mac80211_hwsim\n');
    const wifi = `WIFI_SSID=${ssid}\nWIFI_KEY=${key}\nWIFI_SECURITY=wpa3\n`;
    writeInto(tree, 'etc/clusteros/wifi.env', wifi, 0o600);
  });
  machine = booted.machine;
});
after(() => booted?.remove());

const units = ['wifi-setup', 'netplan-wpa-wlan0', 'access-point', 'tailscale-auth', 'node-agent'];
const journal = () => journalOf(machine, units);

test('a Debian 13 machine that only has a WPA3 network becomes a cluster member', async t => {
  const wait = { what: 'the agent to be ready', timeoutMs: chainTimeoutMs, explain: journal };
  await until(machine, wait, () => isAgentActive(machine));
  assert.equal((await seatOf(machine))?.ssid, ssid);
  assert.match(await exec(machine, ['ip', 'route', 'get', '10.0.3.100']), / dev wlan0 /);
  const link = await exec(machine, ['wpa_cli', '-p', '/run/wpa_supplicant', '-i', 'wlan0', 'status']);
  assert.match(link, /^key_mgmt=SAE$/m);
  await exec(machine, ['clusterctl', 'wait', '--for', 'leader', '--timeout', '120s'], { timeoutMs: 180_000 });
  assert.equal(await failedUnits(machine), '');
  const version = await exec(machine, ['systemctl', '--version']);
  t.diagnostic(version.split('\n')[0] ?? '');
});

test('after a reboot, the WiFi card connects, and wifi-setup has nothing to do', async () => {
  await machine.shutDown();
  await machine.powerOn();
  const wait = { what: `the WiFi card to connect to "${ssid}"`, explain: journal };
  await until(machine, wait, async () => (await seatOf(machine))?.ssid === ssid);
  const agent = { what: 'the agent to be ready', timeoutMs: chainTimeoutMs, explain: journal };
  await until(machine, agent, () => isAgentActive(machine));
  const said = await exec(machine, ['journalctl', '-b', '-u', 'wifi-setup', '--no-pager', '-o', 'cat']);
  assert.match(said, /nothing to do/);
  assert.equal(await failedUnits(machine), '');
});
