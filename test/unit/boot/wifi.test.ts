// Tests WiFi on a machine that has no other network: settings are applied once, tried before they are kept, and rolled back if the tailnet
// connection is lost. After a power failure at any step, the settings must be complete.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BootError } from '../../../src/boot/exit.ts';
import { applyWifi } from '../../../src/boot/wifi/apply.ts';
import { trialPlan } from '../../../src/boot/wifi/trial.ts';
import { PowerCut } from './power.ts';
import { file, netplanFile, secretOf, settingsFor, WifiBench } from './wifi-bench.ts';

const applies = (bench: WifiBench) => bench.host.commands.filter(each => each === 'netplan apply').length;
const trial = `${file}.trial`;

test('settings are applied only once, only root can read them, and no temporary files remain', async () => {
  const bench = new WifiBench();
  bench.host.put(file, settingsFor('home'));
  assert.match(await applyWifi(bench.machine), /^applied: "home" \(wpa2\), on wlan0$/);
  assert.equal(bench.network, 'home');
  assert.equal(bench.host.files.get(netplanFile)?.mode, 0o600);
  assert.match(await applyWifi(bench.machine), /^nothing to do/);
  assert.equal(applies(bench), 1);
  assert.deepEqual(
    [...bench.host.files.keys()].filter(each => each.startsWith('/run/')),
    [],
  );
});

test('the netplan file is deleted if wifi.env no longer contains a network', async () => {
  const bench = new WifiBench();
  assert.match(await applyWifi(bench.machine), /^nothing to do: no WiFi network is configured/);
  await bench.runsOn('home');
  bench.host.put(file, '');
  await applyWifi(bench.machine);
  assert.equal(bench.host.files.has(netplanFile), false);
  assert.equal(bench.applied, '');
});

test('wifi-setup waits ten seconds for a WiFi card, then continues without one', async () => {
  const bench = new WifiBench();
  bench.host.files.delete('/sys/class/net/wlan0/carrier');
  bench.host.put(file, settingsFor('home'));
  assert.match(await applyWifi(bench.machine), /this machine has no WiFi card/);
  assert.equal(bench.host.nowMs, 10_000);
  bench.host.put('/sys/class/net/wlp2s0/carrier', '0');
  assert.match(await applyWifi(bench.machine), /^applied.*on wlp2s0/);
});

test('settings are applied again if wpa_supplicant has stopped', async () => {
  const bench = await new WifiBench().runsOn('home');
  const before = applies(bench);
  bench.host.programs.set('systemctl', ([verb, unit]) =>
    verb === 'is-active' && unit === 'netplan-wpa-wlan0.service' ? { exitCode: 3, stdout: 'inactive\n' } : {},
  );
  assert.match(await applyWifi(bench.machine), /^applied: "home"/);
  assert.equal(applies(bench), before + 1);
  // Without systemd, the state of wpa_supplicant is unknown.
  bench.host.programs.set('systemctl', () => ({ exitCode: 1, stderr: 'no systemd' }));
  assert.match(await applyWifi(bench.machine), /^nothing to do/);
});

test('settings that netplan rejects are not installed, and its error is shown without the passphrase', async () => {
  const bench = await new WifiBench().runsOn('home');
  bench.complaint = text => (text.includes('other') ? `Error: bad value ${secretOf('other')}` : '');
  bench.host.put(file, settingsFor('other'));
  await assert.rejects(applyWifi(bench.machine), {
    exitCode: 2,
    message: /netplan rejected .*bad value /,
  });
  assert.equal(bench.network, 'home');
  assert.match(bench.host.text(netplanFile), /home/);
});

test('netplan checks the WiFi settings together with all other netplan files', async () => {
  const bench = new WifiBench();
  bench.host.put('/etc/netplan/50-other.yaml', 'network: {}');
  bench.host.put('/etc/netplan/50-other.yaml.bak', '');
  await bench.runsOn('home');
  assert.deepEqual([...bench.checked].sort(), ['/etc/netplan/50-other.yaml', netplanFile]);
});

test('if netplan does not support WPA3, WPA3 networks are skipped and reported', async () => {
  const bench = new WifiBench();
  bench.complaint = text => (text.includes('sae') ? "unknown key management type 'sae'" : '');
  const three = 'WIFI_SSID_2=three\nWIFI_KEY_2=canary-three\nWIFI_SECURITY_2=wpa3\n';
  bench.host.put(file, settingsFor('home') + three);
  await applyWifi(bench.machine);
  assert.equal(bench.network, 'home');
  assert.match(bench.said.join('\n'), /the WPA3 networks cannot be used/);
  bench.host.put(file, three);
  await assert.rejects(applyWifi(bench.machine), { fix: /WIFI_SECURITY=wpa2/ });
});

test('settings that could not be applied are applied by the next run', async () => {
  const bench = new WifiBench();
  bench.host.put(file, settingsFor('home'));
  bench.applyFails = true;
  await assert.rejects(applyWifi(bench.machine), { exitCode: 1 });
  bench.applyFails = false;
  assert.match(await applyWifi(bench.machine), /^applied/);
  assert.equal(bench.network, 'home');
});

test('if netplan is not installed, the hint names its package', async () => {
  const bench = new WifiBench();
  bench.host.programs.delete('netplan');
  bench.host.put(file, settingsFor('home'));
  await assert.rejects(applyWifi(bench.machine), { fix: /netplan\.io/ });
});

test('new settings are kept after the tailnet has worked for a few seconds', async () => {
  const bench = await new WifiBench().runsOn('home');
  assert.match(await bench.set('other'), /^kept/);
  assert.equal(bench.settings, settingsFor('other'));
  assert.equal(bench.network, 'other');
  assert.equal(bench.host.files.has(trial), false);
  // The timer that restores the old settings is set before any change, and runs longer than the trial.
  assert.match(
    bench.host.commands[0] ?? '',
    /^systemd-run .*--on-active=120s .*systemctl restart wifi-setup\.service$/,
  );
  assert.ok(bench.host.nowMs >= 5000);
  assert.match(bench.host.commands.at(-1) ?? '', /systemctl stop wifi-setup-rollback\.timer/);
});

test('settings that break the tailnet connection are rolled back after the timeout', async () => {
  const bench = await new WifiBench().runsOn('home');
  await assert.rejects(bench.set('nowhere'), {
    exitCode: 7,
    message: /lost the connection to borea.*the old WiFi settings were restored/,
  });
  assert.equal(bench.network, 'home');
  assert.equal(bench.settings, settingsFor('home'));
  assert.equal(bench.host.files.has(trial), false);
  assert.ok(bench.host.nowMs >= 60_000 && bench.host.nowMs < 63_000, String(bench.host.nowMs));
});

test('new settings are rolled back if the tailnet connection is unstable', async () => {
  const bench = await new WifiBench().runsOn('home');
  let looks = 0;
  bench.onCheck = () => {
    looks += 1;
    if (looks % 3 === 0) bench.good.delete('other');
    else bench.good.add('other');
  };
  await assert.rejects(bench.set('other'), { exitCode: 7 });
  assert.equal(bench.network, 'home');
});

test('if only the control server was reachable before, it must still be reachable with the new settings', async () => {
  const bench = await new WifiBench().runsOn('home');
  const alone = (hasControl: boolean) => async () => ({ problem: '', peers: [], hasControl });
  let looks = 0;
  const loses = async () => {
    looks += 1;
    return await alone(looks === 1)();
  };
  await assert.rejects(
    bench.set('other', { look: loses }),
    /the tailnet's control server is not accepting connections/,
  );
  assert.match(await bench.set('other', { look: alone(false) }), /^kept/);
  await assert.rejects(
    bench.set('home', { look: async () => ({ problem: 'not signed in', peers: [], hasControl: false }) }),
    /not signed in; the old/,
  );
});

test('settings that netplan rejects are rolled back at once', async () => {
  const bench = await new WifiBench().runsOn('home');
  bench.complaint = text => (text.includes('other') ? 'Error: no' : '');
  await assert.rejects(bench.set('other'), { exitCode: 2 });
  assert.equal(bench.network, 'home');
  assert.equal(bench.host.files.has(trial), false);
});

test('if the rollback cannot be applied, the next run restores the old settings', async () => {
  const bench = await new WifiBench().runsOn('home');
  bench.applyFails = true;
  await assert.rejects(bench.set('other'), { exitCode: 1 });
  assert.equal(bench.host.files.has(trial), true);
  assert.doesNotMatch(bench.host.commands.join('\n'), /systemctl stop/, 'the systemd timer is still set');
  bench.applyFails = false;
  await applyWifi(bench.machine);
  assert.equal(bench.network, 'home');
  assert.equal(bench.host.files.has(trial), false);
});

test('an interrupted trial restores the old settings before it ends', async () => {
  const bench = await new WifiBench().runsOn('home');
  bench.onCheck = () => {
    if (bench.network === 'nowhere') bench.stop.abort();
  };
  await assert.rejects(bench.set('nowhere'), /interrupted; the old/);
  assert.equal(bench.network, 'home');
  assert.ok(bench.host.nowMs < 3000);
});

test('a second change at the same time is refused, and "wifi-setup apply" ends a running trial', async () => {
  const bench = await new WifiBench().runsOn('home');
  const second: unknown[] = [];
  bench.onCheck = () => {
    if (bench.network !== 'nowhere' || second.length > 0) return;
    second.push(bench.set('other').catch((error: BootError) => error.message));
  };
  await assert.rejects(bench.set('nowhere'));
  assert.match(String(await second[0]), /another WiFi change is in progress/);

  bench.onCheck = () => {
    if (bench.network === 'other') void bench.host.removeFile(trial);
  };
  await assert.rejects(bench.set('other'), /the change was cancelled by "wifi-setup apply"/);
  assert.equal(bench.network, 'home');
});

for (const isReboot of [true, false])
  test(`after ${isReboot ? 'a power failure' : 'a kill'} at any step, either the old settings or the confirmed new ones are in use`, async () => {
    const outcomes = new Set<string>();
    for (const wanted of ['other', 'nowhere']) {
      for (let steps = 0; ; steps += 1) {
        const bench = await new WifiBench().runsOn('home');
        bench.power.changesLeft = steps;
        const ended = await bench.set(wanted).then(
          () => 'kept',
          (error: Error) => (error instanceof PowerCut ? 'cut' : error.message),
        );
        const wasCut = bench.power.changesLeft <= 0;
        if (isReboot) await bench.boot();
        else await bench.timer();
        const where = `${wanted}, interrupted after ${steps} steps`;
        assert.equal(bench.host.files.has(trial), false, where);
        assert.equal(bench.settings, settingsFor(bench.network), where);
        assert.ok(bench.network === 'home' || (bench.network === 'other' && wanted === 'other'), where);
        assert.match(await applyWifi(bench.machine), /^nothing to do/, where);
        outcomes.add(bench.network);
        if (!wasCut) {
          assert.equal(ended === 'kept', wanted === 'other', ended);
          break;
        }
        assert.ok(steps < 500, 'it ends');
      }
    }
    assert.deepEqual([...outcomes].sort(), ['home', 'other']);
  });

test('planning a trial changes nothing, and no output or command contains a passphrase', async () => {
  const bench = await new WifiBench().runsOn('home');
  const before = new Map(bench.host.files);
  const plan = await trialPlan(bench.machine, bench.trial('other'));
  assert.match(
    plan,
    /now: "home".*\nwould try: "other" \(wpa2\).*\nwould keep the new settings if, within 60 s, .*borea/,
  );
  assert.deepEqual(bench.host.files, before);
  await bench.set('other');
  await bench.set('nowhere').catch((error: BootError) => bench.said.push(error.message, error.fix));
  assert.doesNotMatch([plan, ...bench.said, ...bench.host.commands].join('\n'), /canary/i);
});

test('a WiFi card without a link is reported, because the tailnet works over another interface', async () => {
  const bench = await new WifiBench().runsOn('home');
  bench.host.put('/sys/class/net/wlan0/carrier', '0\n');
  await bench.set('other');
  assert.match(bench.said.join('\n'), /wlan0 has no link/);
});
