// The rules of an upgrade. test/faults/setup runs upgrades on real machines.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { requests } from '../../../src/agent/admin/requests.ts';
import { redacted } from '../../../src/controllers/console/logs.ts';
import { runOnce } from '../../../src/controllers/console/run.ts';
import { realHost } from '../../../src/host/host.ts';
import { proxyIn } from '../../../src/host/proxy.ts';
import { changesFrom } from '../../../src/integrations/apt/apt.ts';
import type { Condition } from '../../../src/model/report.ts';
import type { Upgrade } from '../../../src/model/state/upgrade.ts';
import { mayRaiseVersion } from '../../../src/model/state/versions.ts';
import { openWindow } from '../../../src/model/upgrade.ts';
import { planFrom } from '../../../src/operations/upgrade/plan.ts';
import { upgradeStatus } from '../../../src/operations/upgrade/status.ts';
import { temporaryFolder } from '../../harness/temporary-folder.ts';
import { Cluster, services } from './deciding-cluster.ts';

class Upgrading extends Cluster {
  constructor(ids?: string[], untilMs = 0) {
    super(ids);
    this.apply({
      kind: 'start-upgrade',
      changes: [],
      saved: [],
      nodes: [...this.nodes.keys()],
      untilMs,
      atMs: 0,
    });
  }

  get steps(): string {
    return Object.values(this.state.upgrade?.members ?? {})
      .map(({ step }) => step)
      .join(' ');
  }

  say(ids: string, ...conditions: readonly Condition[]): void {
    for (const id of ids)
      this.report(id, 'step', { token: this.state.upgrade?.members[id]?.token ?? 0, conditions });
  }

  steer = (state: Upgrade['state']) =>
    this.apply({ kind: 'steer-upgrade', id: this.state.upgrade?.id ?? 0, state });

  wait(minutes: number): void {
    this.wallMs += minutes * 60_000;
    this.apply();
  }
}

test('all members download first, and then install one at a time without a drain', () => {
  const cluster = new Upgrading();
  cluster.say('ab', 'downloaded');
  assert.equal(cluster.steps, 'queued queued download');
  cluster.say('c', 'downloaded');
  cluster.say('a', 'installed');
  assert.equal(cluster.steps, 'check queued queued');
  assert.deepEqual(cluster.state.drains, {});
  cluster.say('ab', 'installed', 'passed', 'confirmed');
  assert.ok(!mayRaiseVersion(cluster.state));
  cluster.say('c', 'installed', 'passed', 'confirmed');
  assert.ok(mayRaiseVersion(cluster.state));
});

test('an absent member is skipped if the quorums allow it, and gets its turn when it returns', () => {
  const [three, five] = [new Upgrading(), new Upgrading([...'abcde'])];
  for (const cluster of [three, five]) cluster.change('a', { state: 'dead' });
  three.say('bc', 'downloaded');
  assert.equal(three.steps, 'download queued queued');
  five.say('bcde', 'downloaded');
  five.say('bcde', 'installed', 'passed', 'confirmed');
  five.change('a', { state: 'alive' });
  five.say('a', 'downloaded');
  assert.equal(five.steps, 'install done done done done');
});

const away = (minutes: number) => ({ state: 'dead', awayMs: minutes * 60_000 }) as const;

test('an upgrade ends without a member that stays off, and without those that the quorum needs meanwhile', () => {
  const cluster = new Upgrading();
  cluster.change('a', away(0.5));
  cluster.say('bc', 'downloaded');
  assert.equal(cluster.state.upgrade?.state, 'running');
  cluster.change('a', away(1));
  assert.equal(cluster.state.upgrade?.state, 'done');
  assert.match(
    upgradeStatus(cluster.view, services)?.summary ?? '',
    /^0 of 3 machines done; a, b, c will catch up/,
  );
  cluster.change('a', { state: 'alive', awayMs: 0 });
  assert.deepEqual([cluster.state.upgrade?.state, cluster.steps], ['running', 'download download download']);
});

test('a member that catches up after the window installs what needs no reboot, and nothing else', () => {
  const cluster = new Upgrading([...'abcde'], 60_000);
  cluster.change('a', away(90));
  cluster.say('bcde', 'downloaded', 'current');
  cluster.wait(600);
  cluster.change('a', { state: 'alive', awayMs: 0 });
  cluster.say('a', 'downloaded');
  assert.equal(cluster.steps, 'install');
  cluster.say('a', 'installed', 'passed', 'confirmed', 'reboots');
  assert.deepEqual([cluster.state.upgrade?.state, cluster.state.drains], ['done', {}]);
  assert.match(upgradeStatus(cluster.view, services)?.summary ?? '', /a: the rest needs a reboot/);
});

test('a member that cannot download stops an upgrade, unless nobody watches it', () => {
  const [watched, scheduled] = [new Upgrading(), new Upgrading(undefined, 60_000)];
  for (const cluster of [watched, scheduled]) {
    cluster.say('a', 'failed');
    cluster.say('bc', 'downloaded');
  }
  assert.deepEqual([watched.steps, scheduled.steps], ['failed queued queued', 'done install queued']);
});

test('a member that never returns from its turn does not block later upgrades', () => {
  const cluster = new Upgrading();
  cluster.say('abc', 'downloaded');
  cluster.change('a', away(20));
  assert.equal(cluster.steps, 'rollback queued queued');
  cluster.change('a', away(40));
  cluster.apply({ kind: 'start-upgrade', changes: [], saved: [], nodes: ['b'], untilMs: 0, atMs: 0 });
  assert.equal(cluster.steps, 'download');
});

test('a laptop that is closed during its turn does not stop the others', () => {
  const cluster = new Upgrading([...'abcde']);
  cluster.say('abcde', 'downloaded');
  cluster.change('a', { ...away(20), tags: { kind: 'laptop' } });
  assert.deepEqual(
    [cluster.state.upgrade?.state, cluster.steps],
    ['running', 'queued install queued queued queued'],
  );
});

test('a reboot is given up once its member, or one that it waits for, has been off for an hour', () => {
  const cluster = new Cluster();
  cluster.change('a', away(59));
  cluster.reboot('a', 'b');
  assert.deepEqual(cluster.reboots(), ['wait', 'wait']);
  cluster.change('a', away(60));
  assert.deepEqual(cluster.reboots(), ['offline', 'needed']);
});

test('only the proxy is taken from /etc/environment, as PAM reads it', () => {
  const text =
    'PATH="/x"\n#http_proxy=old\n export HTTP_PROXY="http://p:3128" # why\nno_proxy=\'a,b\'\r\nhttps_proxy=\n';
  assert.deepEqual(proxyIn(text), {
    http_proxy: 'http://p:3128',
    HTTP_PROXY: 'http://p:3128',
    no_proxy: 'a,b',
    NO_PROXY: 'a,b',
  });
});

test('busy members are skipped, only a third of them stay drained, and an abort lifts only its own drains', () => {
  const cluster = new Upgrading();
  cluster.say('abc', 'downloaded', 'reboots');
  for (let minute = 0; minute < 3; minute++) cluster.wait(1);
  assert.equal(cluster.steps, 'busy queued queued');
  assert.deepEqual(Object.keys(cluster.state.drains), ['a']);
  cluster.report('a', 'worker', { state: 'drained' });
  assert.equal(cluster.steps, 'evacuate queued queued');
  cluster.drain('a');
  cluster.steer('aborted');
  assert.deepEqual(cluster.owners('a'), ['operator']);
});

test('a pause lets the installing member finish, and starts no other', () => {
  const cluster = new Upgrading();
  cluster.say('abc', 'downloaded');
  cluster.steer('paused');
  cluster.say('a', 'installed', 'passed', 'confirmed');
  assert.equal(cluster.steps, 'done queued queued');
  cluster.steer('running');
  assert.equal(cluster.steps, 'done install queued');
});

test('a member whose role keeps failing is rolled back, and a resumed upgrade tries it again', () => {
  const cluster = new Upgrading();
  cluster.say('abc', 'downloaded');
  cluster.report('a', 'worker', { state: 'failing' });
  cluster.say('a', 'installed', 'passed', 'confirmed');
  assert.equal(cluster.steps, 'check queued queued');
  cluster.say('a', 'passed', 'overdue');
  assert.equal(cluster.steps, 'rollback queued queued');
  cluster.say('a', 'rolled-back');
  assert.equal(cluster.state.upgrade?.state, 'failed');
  cluster.steer('running');
  assert.equal(cluster.steps, 'download queued queued');
});

test('a scheduled upgrade begins no turn after its window', () => {
  const settings = {
    upgrade: { version: 1, settings: { schedule: 'Sun 23:00', timeZone: 'Europe/Berlin' } },
  };
  const windowAt = (time: string) => openWindow({ settings, wallMs: Date.parse(time) })?.untilMs;
  assert.deepEqual(['2026-12-27T21:59Z', '2026-12-28T01:59Z', '2026-12-28T02:00Z'].map(windowAt), [
    undefined,
    Date.parse('2026-12-28T02:00Z'),
    undefined,
  ]);
  const cluster = new Upgrading(undefined, 60_000);
  cluster.say('abc', 'downloaded');
  cluster.wait(2);
  cluster.say('a', 'installed', 'passed', 'confirmed');
  assert.equal(cluster.steps, 'done queued queued');
});

test('the plan refuses what cannot be undone, and reboots only for the packages that need it', () => {
  const planOf = (line: string) =>
    planFrom(
      new Cluster().view,
      services,
      new Map([
        [
          'a',
          {
            platform: 'debian 13 amd64',
            changes: [...changesFrom(`Inst ${line} Debian:13/stable [amd64])`)],
            heldBack: [],
            needsReboot: false,
            notes: [],
          },
        ],
      ]),
    );
  assert.match(planOf('base-files [12.4+deb12u11] (13.8').refused ?? '', /Move to the next release/);
  assert.match(planOf('slurmd [22.05.8-4] (24.11.5-4').refused ?? '', /22.05 to 24.11/);
  assert.match(planOf('clusteros-k3s [1.34.9+k3s1] (1.36.0+k3s1').refused ?? '', /must not skip/);
  for (const name of ['libssl3t64', 'clusteros', 'linux-libc-dev'])
    assert.deepEqual(planOf(`${name} [1] (2`).rebooting, []);
  for (const name of [
    'linux-image-amd64',
    'nfs-common',
    'slurmd',
    'nvidia-kernel-dkms',
    'grub-efi-amd64',
    'grub2-common',
    'shim-signed',
    'initramfs-tools-core',
  ])
    assert.deepEqual(planOf(`${name} [1] (2`).rebooting, ['a']);
});

test('only administrators can run commands, read logs, change packages and upgrade', () => {
  for (const name of [
    'StartRun',
    'GetRunResult',
    'ApplyConfig',
    'PlanUpgrade',
    'StartUpgrade',
    'SteerUpgrade',
    'Invite',
  ] as const)
    assert.equal(requests[name][0], 'administrator');
});

test('a member runs no command that was not committed for it, or that is old', async t => {
  const run = { id: 'f'.repeat(32), script: 'true', nodes: ['a'], timeoutS: 1, atMs: 0 };
  const folder = await temporaryFolder(t);
  const attempt = (runs: readonly (typeof run)[], wallMs = 0) =>
    runOnce(
      realHost(),
      { ...new Cluster().view, runs, wallMs },
      { dataDir: folder, trustedMs: async () => wallMs },
      run.id,
    );
  await assert.rejects(attempt([]), /has not committed/);
  await assert.rejects(attempt([{ ...run, nodes: ['b'] }]), /has not committed/);
  await assert.rejects(attempt([run], 3_600_000), /too old/);
});

test('a support bundle hides what looks like a secret', () => {
  const text =
    'StoragePass=hunter2 https://ada:hunter2@mirror invite1_hunter2 https://login.tailscale.com/a/hunter2 known-hunter2';
  assert.doesNotMatch(redacted(text, ['known-hunter2']), /hunter2/);
});
