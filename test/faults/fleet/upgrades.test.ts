// What a year of unattended upgrades meets, with real apt and dpkg. The packages are stand-ins with the real names.
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { after } from 'node:test';
import { attempt, untilOutput, untilStatus } from '../../harness/cluster/observe.ts';
import { restartHalted } from '../../harness/cluster/steady-load.ts';
import { untilBooted } from '../../harness/cluster/systemd-cluster.ts';
import { exec } from '../../harness/exec.ts';
import { asRoot, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import {
  missingForFleet,
  type Site,
  startFleet,
  versionsOf,
  withPostinst,
} from '../../harness/release/site.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(missingForFleet(), 900_000);
let lab: Lab;
let site: Site;
let [a, b, laptop] = [] as unknown as [Host, Host, Host];
after(async () => {
  site?.stop();
  await lab?.stop();
});

const install = (hosts: readonly Host[], names: string) =>
  Promise.all(hosts.map(host => exec(host, `apt-get update; apt-get install --yes ${names}`)));
const upgrade = async () => {
  const { exitCode, stdout, stderr } = await a.run(['clusterctl', 'upgrade', '--yes'], {
    timeoutMs: 800_000,
  });
  return { exitCode, text: `${stdout}${stderr}` };
};

test('three voters and a laptop form a cluster', async () => {
  ({ lab, site } = await startFleet(4, 3));
  a = lab.host('node-a');
  laptop = lab.host('node-d');
  b = lab.host('node-b');
  // It joins last, so that it does not vote.
  await exec(laptop, 'systemctl enable --now node-agent');
  await asRoot(a, 'clusterctl wait --for healthy --for members=4');
});

test('an upgrade goes on beside a dead source, ends without a laptop, and the laptop catches up on two of them', async () => {
  site.publish('debian', [{ name: 'library' }, { name: 'editor' }]);
  await install(lab.hosts, 'library editor');
  await exec(
    b,
    `echo 'deb ${site.url}/gone trixie main' >/etc/apt/sources.list.d/gone.list; apt-mark hold library`,
  );
  await waitForHealthy(a);
  await lab.powerOff(laptop.name);
  await untilStatus(a, /node-d has not responded/);
  site.publish('debian', [{ name: 'library', version: '2' }]);
  const first = await upgrade();
  assert.equal(first.exitCode, 0, first.text);
  assert.match(first.text, /note: node-b: some updates may be missing/);
  assert.match(first.text, /Upgrade done: 2 of 3 machines done; node-d will catch up/);
  site.publish('debian', [{ name: 'editor', version: '2' }]);
  assert.equal((await upgrade()).exitCode, 0);
  await lab.powerOn(laptop.name);
  await untilBooted(laptop);
  await untilOutput(a, 'clusterctl upgrade status', /Upgrade done: 1 of 1/);
  assert.deepEqual(await versionsOf([a, laptop], 'library'), ['2', '2']);
  assert.deepEqual(await versionsOf(lab.hosts, 'editor'), ['2', '2', '2', '2']);
});

test('a package whose source has died, and a member whose apt is broken, hold back nothing else', async () => {
  site.publish('vendor', [{ name: 'tool' }]);
  await exec(
    b,
    `echo 'deb [signed-by=/etc/apt/keyrings/site.gpg] ${site.url}/vendor trixie main' >/etc/apt/sources.list.d/gone.list`,
  );
  await install([b], 'tool');
  site.publish('vendor', [{ name: 'tool', version: '2' }]);
  await exec(b, 'apt-get update');
  rmSync(join(site.folder, 'vendor'), { recursive: true });
  await exec(laptop, 'echo nonsense >/etc/apt/sources.list.d/bad.list');
  site.publish('debian', [{ name: 'editor', version: '3' }]);
  const { text } = await upgrade();
  assert.match(text, /note: node-d is left out: .*bad\.list/);
  assert.match(text, /Upgrade done: 3 of 3 machines done; node-b: cannot download tool/);
  assert.deepEqual(await versionsOf(lab.hosts, 'editor'), ['3', '3', '3', '2']);
  for (const host of [b, laptop]) await exec(host, 'rm /etc/apt/sources.list.d/{gone,bad}.list -f');
});

test('packages, upgrades and webhooks use the proxy in /etc/environment, and old kernels and downloads go', async () => {
  const proxy = await a.spawn(['python3', '/opt/clusteros/test/harness/fixtures/proxy.py', '3128', site.url]);
  for (const host of lab.hosts) {
    host.writeFile(
      '/etc/environment',
      `PATH="/nowhere"\nexport HTTP_PROXY="http://lab:hunter2@${a.ip}:3128"\n`,
    );
    await exec(host, `sed -i 's|${site.url}|http://outside.example|' /etc/apt/sources.list`);
  }
  const kernels = [1, 2, 3, 4].map(each => ({
    name: `linux-image-6.12.${each}-amd64`,
    version: String(each),
  }));
  site.publish('debian', [...kernels, { name: 'compiler' }, { name: 'editor', version: '4' }]);
  const names = kernels.map(({ name }) => name);
  await exec(
    b,
    `export http_proxy=http://lab:hunter2@${a.ip}:3128; apt-get update; apt-get install --yes ${names.join(' ')}; apt-mark auto ${names.slice(1).join(' ')}`,
  );
  await asRoot(a, 'clusterctl package add compiler --yes');
  const { exitCode, text } = await upgrade();
  assert.equal(exitCode, 0, text);
  assert.deepEqual(await versionsOf(lab.hosts, 'editor'), ['4', '4', '4', '4']);
  // The first was installed by hand.
  assert.deepEqual((await Promise.all(names.map(name => versionsOf([b], name)))).flat(), ['1', '', '3', '4']);
  assert.equal(await exec(b, 'find /var/cache/apt/archives -name "*.deb"'), '');
  await asRoot(a, 'echo http://outside.example/hook | clusterctl cluster notify set');
  assert.ok(
    proxy.stdout.some(line => line === 'POST http://outside.example/hook'),
    String(proxy.stdout),
  );
  assert.doesNotMatch(await exec(a, 'journalctl -o cat; cat /var/log/clusteros-upgrade.log'), /hunter2/);
  for (const host of lab.hosts) await exec(host, ': >/etc/environment').then(() => site.useAsMirror(host));
  await asRoot(a, 'clusterctl cluster notify off');
});

test('the repair on a full disk removes nothing that has worked, or that the cluster runs on', async () => {
  const failing = "[ ! -e /run/full ] || { echo 'No space left on device' >&2; exit 1; }";
  site.publish(
    'debian',
    ['drbd-utils-stand-in', 'viewer', 'newcomer'].map(name => withPostinst(name, failing)),
  );
  await asRoot(a, 'clusterctl package add drbd-utils-stand-in viewer --yes');
  await exec(b, 'touch /run/full; ! apt-get install --reinstall --yes drbd-utils-stand-in viewer');
  await attempt(a, 'clusterctl package add newcomer --yes');
  await untilStatus(a, /node-b: .*the disk is full/);
  const states = "dpkg --status drbd-utils-stand-in viewer | awk '/^Status/ { print $4 }'";
  assert.equal(await exec(b, states), 'half-configured\nhalf-configured\n');
  await exec(b, 'rm /run/full');
  await waitForHealthy(a);
  assert.equal(await exec(b, states), 'installed\ninstalled\n');
});

test('a new GRUB reaches no second member before the first has rebooted with it', async () => {
  site.publish('debian', [{ name: 'grub-pc' }]);
  const hosts = [b, laptop];
  await install(hosts, 'grub-pc');
  site.publish('debian', [{ name: 'grub-pc', version: '2' }]);
  const others: string[] = [];
  const onHalt = async (host: Host) =>
    void others.push(
      ...(await versionsOf(
        hosts.filter(each => each !== host),
        'grub-pc',
      )),
    );
  let isOver = false;
  const firmware = restartHalted(lab, hosts, onHalt, () => isOver);
  const { exitCode, text } = await upgrade();
  isOver = true;
  await firmware;
  assert.equal(exitCode, 0, text);
  assert.deepEqual(others, ['1', '2']);
});

test('a Tailscale that cuts the member off is rolled back, and the schedule says why it does not start', async () => {
  const tailscale = (version: string, start: string) => ({
    ...withPostinst('tailscale', 'systemctl daemon-reload; systemctl restart tailscaled', version),
    entries: [
      {
        path: '/lib/systemd/system/tailscaled.service',
        mode: 0o644,
        text: `[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=sh -c '${start}'\n`,
      },
    ],
  });
  site.publish('debian', [tailscale('1', 'nft destroy table inet cut')]);
  await install([laptop], 'tailscale');
  // The watchdog would wait for ten minutes.
  const hurry =
    'sed -i s/^silence_s=.*/silence_s=20/ /var/lib/clusteros/upgrade/watchdog; systemctl restart clusteros-rollback';
  site.publish('debian', [
    tailscale(
      '2',
      `nft "add table inet cut; add chain inet cut inbound { type filter hook input priority 0; iifname != lo drop; }"; ${hurry}`,
    ),
  ]);
  const { text } = await upgrade();
  assert.match(text, /stopped at node-d: the agent had no contact.*Tailscale and the kernel are as before/);
  assert.deepEqual(await versionsOf([laptop], 'tailscale'), ['1']);
  await asRoot(a, `clusterctl upgrade --schedule "$(date '+%a %H:%M')" --yes`);
  await untilOutput(
    a,
    'clusterctl events',
    /the scheduled upgrade did not start: the previous one has failed/,
  );
  await asRoot(a, 'clusterctl upgrade --schedule off --yes');
  await exec(laptop, 'apt-mark hold tailscale');
});

test('a Kubernetes server keeps a new minor release after a failure, and status names the way back', async () => {
  const k3s = (version: string, script: string) => withPostinst('clusteros-k3s', script, version);
  site.publish('debian', [k3s('1.34.9+k3s1', '')]);
  await install([laptop], 'clusteros-k3s');
  await exec(laptop, 'mkdir -p /var/lib/rancher/k3s/server/db/etcd');
  site.publish('debian', [k3s('1.35.3+k3s1', 'exit 1')]);
  const { text } = await upgrade();
  assert.match(text, /k3s and other packages are not rolled back.*only with the snapshot/s);
  const versions =
    'dpkg-query --show clusteros-k3s | cut -f 2; dpkg-deb -f /var/backups/clusteros/clusteros-k3s.deb Version';
  assert.equal(await exec(laptop, versions), '1.35.3+k3s1\n1.34.9+k3s1\n');
});
