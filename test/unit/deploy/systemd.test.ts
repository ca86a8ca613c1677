// Checks the units in deploy/systemd: systemd accepts them, they start in the documented order, and the programs and flags in them exist.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import {
  cpSync,
  mkdirSync,
  mkdtempDisposableSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { isInstalled } from '../../harness/lab/requirements.ts';

const run = promisify(execFile);
const root = join(import.meta.dirname, '../../..');
const folder = join(root, 'deploy/systemd');
const units = readdirSync(folder).filter(name => name.endsWith('.service'));
const text = (unit: string) => readFileSync(join(folder, unit), 'utf8');

/** Returns every `Name=value` of a unit in order, with its section. */
function settingsOf(unit: string) {
  let section = '';
  return text(unit)
    .split('\n')
    .flatMap(line => {
      const [, header] = /^\[(\w+)\]$/.exec(line) ?? [];
      if (header !== undefined) section = header;
      const [, name, value] = /^(\w+)=(.*)$/.exec(line) ?? [];
      return name === undefined || value === undefined ? [] : [{ section, name, value }];
    });
}

const setting = (unit: string, name: string) =>
  settingsOf(unit)
    .filter(each => each.name === name)
    .map(({ value }) => value)
    .join(' ');

test(
  'systemd-analyze accepts every unit',
  isInstalled('systemd-analyze') ? {} : { skip: 'needs systemd-analyze (package systemd)' },
  async () => {
    using temporary = mkdtempDisposableSync(join(tmpdir(), 'clusteros-units-'));
    const copy = temporary.path;
    // Replace programs and units that may not be installed on this machine.
    writeFileSync(join(copy, 'tailscaled.service'), '[Service]\nExecStart=/bin/true\n');
    for (const unit of units)
      writeFileSync(join(copy, unit), text(unit).replace(/^(Exec\w+)=\/usr\/bin\/[a-z-]+/gm, '$1=/bin/true'));
    const waits = 'systemd-networkd-wait-online.service';
    for (const unit of [waits, 'tailscaled.service'])
      cpSync(join(folder, `${unit}.d`), join(copy, `${unit}.d`), { recursive: true });
    // As on Debian, cloud-init needs the network before sysinit.target, and therefore before all units with default dependencies.
    writeFileSync(
      join(copy, 'cloud-init.service'),
      `[Unit]\nDefaultDependencies=no\nWants=${waits}\nAfter=${waits}\nBefore=network-online.target sysinit.target\n[Service]\nType=oneshot\nExecStart=/bin/true\n[Install]\nWantedBy=sysinit.target\n`,
    );
    mkdirSync(join(copy, 'sysinit.target.wants'));
    symlinkSync('../cloud-init.service', join(copy, 'sysinit.target.wants/cloud-init.service'));
    writeFileSync(join(copy, 'ssh.service'), '[Service]\nExecStart=/bin/true\n');
    const watchers = ['time-servers.path', 'time-servers.service'];
    for (const name of watchers)
      writeFileSync(
        join(copy, name),
        readFileSync(join(root, 'deploy/chrony', name), 'utf8').replace(
          /^ExecStart=.*/m,
          'ExecStart=/bin/true',
        ),
      );
    const all = [...units, waits, 'tailscaled.service', ...watchers];
    const paths = all.map(unit => join(copy, unit));
    const { stdout, stderr } = await run('systemd-analyze', ['verify', '--man=no', ...paths], {
      env: { PATH: process.env.PATH ?? '', SYSTEMD_UNIT_PATH: `${copy}:` },
    });
    const complaints = `${stdout}${stderr}`
      .split('\n')
      .filter(line => all.some(unit => line.includes(unit)) || /ordering cycle/i.test(line));
    assert.deepEqual(complaints, []);
  },
);

test('units start in this order: tailscaled, tailscale-auth, wait-for-tailscale, node-agent', () => {
  const chain = [
    'network-online.target',
    'tailscaled.service',
    'tailscale-auth.service',
    'wait-for-tailscale.service',
  ];
  const last = 'node-agent.service';
  for (const name of ['After', 'Wants'])
    assert.equal(setting('tailscaled.service.d/50-clusteros.conf', name), 'network-online.target');
  assert.match(setting('tailscale-auth.service', 'After'), /network-online\.target.*tailscaled\.service/);
  for (const [index, unit] of [...chain.slice(2), last].entries()) {
    const before = chain[index + 1] ?? '';
    for (const name of ['After', 'Wants'])
      assert.ok(setting(unit, name).includes(before), `${unit}: ${name}=${before}`);
    assert.equal(setting(unit, 'Requires'), '', `${unit}: a failed unit must not block the next one`);
    assert.equal(setting(unit, 'WantedBy'), 'multi-user.target');
    assert.equal(setting(unit, 'DefaultDependencies'), 'no', `${unit}: the boot must not wait for it`);
  }
});

test('units that provide settings, the identity or WiFi start before the units that use them', () => {
  const before = (unit: string, others: readonly string[]) => {
    for (const other of others)
      assert.ok(setting(unit, 'Before').split(' ').includes(other), `${unit}: Before=${other}`);
  };
  before('first-boot.service', [
    'network-pre.target',
    'ssh.service',
    'sshd.service',
    'tailscaled.service',
    'node-agent.service',
  ]);
  before('wifi-setup.service', ['network-online.target']);
  before('import-settings.service', [
    'first-boot.service',
    'network-pre.target',
    'wifi-setup.service',
    'tailscale-auth.service',
    'node-agent.service',
    'ssh.service',
  ]);
  assert.match(setting('wifi-setup.service', 'After'), /first-boot\.service.*systemd-networkd\.service/);
  for (const name of ['After', 'Wants'])
    assert.match(setting('tailscale-auth.service', name), /network-online\.target/);
  for (const unit of ['import-settings.service', 'first-boot.service', 'wifi-setup.service']) {
    // With default dependencies, these units would start after sysinit.target, but cloud-init needs the network before that.
    assert.equal(setting(unit, 'DefaultDependencies'), 'no');
    assert.equal(setting(unit, 'Conflicts'), 'shutdown.target');
  }
  for (const unit of units) assert.equal(setting(unit, 'Requires'), '', unit);
});

test('the boot waits for only one link, and for at most 60 s', () => {
  const dropIn = text('systemd-networkd-wait-online.service.d/50-clusteros.conf');
  assert.match(dropIn, /^ExecStart=\nExecStart=\S+systemd-networkd-wait-online --any --timeout=60$/m);
  const wired = readFileSync(join(root, 'deploy/netplan/50-clusteros-wired.yaml'), 'utf8');
  assert.doesNotMatch(wired, /^[^#]*optional/m);
});

test('every unit retries without limit, with at least 5 s between two starts', () => {
  for (const unit of units) {
    const limits = settingsOf(unit).filter(({ name }) => name.startsWith('StartLimit'));
    assert.deepEqual(
      limits.map(({ section, name, value }) => [section, name, value]),
      [['Unit', 'StartLimitIntervalSec', '0']],
      unit,
    );
    assert.equal(setting(unit, 'Restart'), 'on-failure');
    assert.ok(Number(setting(unit, 'RestartSec')) >= 5, `${unit}: too little time between two starts`);
  }
});

test('import-settings has a time limit, and does not run again after it has rejected a file', () => {
  assert.equal(setting('import-settings.service', 'RestartPreventExitStatus'), '4');
  assert.equal(setting('import-settings.service', 'TimeoutStartSec'), '3min');
  // Without PrivateMounts=, the mount would be visible to all processes and remain after a crash.
  assert.equal(setting('import-settings.service', 'PrivateMounts'), 'yes');
});

test('systemd passes credentials as files, never in environment variables or command lines', () => {
  assert.equal(
    setting('tailscale-auth.service', 'LoadCredential'),
    'tailscale.env:/etc/clusteros/tailscale.env',
  );
  for (const unit of units)
    for (const { name, value } of settingsOf(unit)) {
      assert.ok(!name.startsWith('Environment') && name !== 'PassEnvironment', `${unit}: ${name}`);
      assert.doesNotMatch(value, /tskey|AUTHKEY|SECRET/);
    }
});

test('when systemd stops the agent, it does not kill other processes of the unit', () => {
  assert.equal(setting('node-agent.service', 'KillMode'), 'process');
  assert.equal(setting('node-agent.service', 'RestartPreventExitStatus'), '4');
});

test('each unit starts a program of this project with valid flags', async () => {
  for (const unit of units) {
    const [path = '', ...args] = setting(unit, 'ExecStart').split(' ');
    assert.match(path, /^\/usr\/bin\//);
    const [command, ...rest] = args[0]?.startsWith('--') ? ['', ...args] : args;
    const help = [...(command ? [command] : []), '--help'];
    const { stdout } = await run(join(root, 'bin', path.slice('/usr/bin/'.length)), help);
    for (const flag of rest.filter(each => each.startsWith('--')))
      assert.ok(stdout.includes(flag), `${unit}: ${path} has no ${flag}`);
  }
});
