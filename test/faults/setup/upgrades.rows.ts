// What a year of unattended upgrades meets. Each package is on as few members as possible, because each of them takes a turn.
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { asRoot } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { type Site, versionsOf, withPostinst } from '../../harness/release/site.ts';
import { powerCut, scripted } from '../../harness/rows/faults.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';
import {
  assertExits,
  installByHand,
  offer,
  scheduleNow,
  scheduleOff,
  sourceLine,
  standIns,
  untilUpgrade,
  untilVersions,
} from './commands.ts';

const upgrade = 'clusterctl upgrade --yes';

/** An apt source with which "apt-get update" fails. */
const badSource = (host: Host, line: string) =>
  scripted(host, {
    cause: `echo '${line.trim()}' >/etc/apt/sources.list.d/bad.list`,
    proof: '! apt-get update --error-on=any',
    cure: 'rm /etc/apt/sources.list.d/bad.list',
  });

function tailscale(version: string, start: string) {
  const text = `[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=sh -c '${start}'\n`;
  return {
    ...withPostinst('tailscale', 'systemctl daemon-reload; systemctl restart tailscaled', version),
    entries: [{ path: '/lib/systemd/system/tailscaled.service', mode: 0o644, text }],
  };
}

export function upgradeRows(row: Row<{ site: Site }>): void {
  row(
    'two upgrades end without a laptop, which catches up on both, and a held package stays',
    async cluster => {
      const { a, b, c, d, site, inject, shows, undo } = cluster;
      offer(cluster, [{ name: 'library' }, { name: 'editor' }]);
      await installByHand([b, d], 'library editor', undo);
      await installByHand([c], 'library', undo);
      await asRoot(c, 'apt-mark hold library');
      const boot = await inject(powerCut(d));
      await shows(a, 'member-dead', { member: d.name });
      for (const name of ['library', 'editor']) {
        site.publish(standIns, [{ name, version: '2' }]);
        await assertExits(0, a, upgrade, /node-d will catch up/);
      }
      await boot();
      await untilVersions([b, d], 'editor', ['2', '2']);
      await untilUpgrade('done', a);
      await asRoot(c, 'apt-mark unhold library');
      assert.deepEqual(await versionsOf([b, c, d], 'library'), ['2', '1', '2']);
    },
  );

  row(
    'a package whose source has died, and a member whose apt is broken, hold back nothing else',
    async cluster => {
      const { a, b, d, site, inject, undo } = cluster;
      offer(cluster, [{ name: 'shell' }]);
      await installByHand([b, d], 'shell', undo);
      site.publish('vendor', [{ name: 'tool' }]);
      b.writeFile('/etc/apt/sources.list.d/bad.list', sourceLine(site, 'vendor'));
      await installByHand([b], 'tool', undo);
      site.publish('vendor', [{ name: 'tool', version: '2' }]);
      await asRoot(b, 'apt-get update');
      rmSync(join(site.folder, 'vendor'), { recursive: true });
      await inject(badSource(b, sourceLine(site, 'vendor')));
      await inject(badSource(d, 'nonsense'));
      site.publish(standIns, [{ name: 'shell', version: '2' }]);
      const text = await assertExits(1, a, upgrade, /Upgrade done: .*node-b: cannot download tool/);
      assert.match(text, /node-d is left out: .*bad\.list/);
      assert.match(text, /node-b: some updates may be missing/);
      assert.deepEqual(await versionsOf([b, d], 'shell'), ['2', '1']);
    },
  );

  row(
    'packages, upgrades and webhooks use the proxy in /etc/environment, and old kernels and downloads go',
    async cluster => {
      const { a, d, e, members, site, inject, undo } = cluster;
      const kernels = [1, 2, 3, 4].map(each => ({
        name: `linux-image-6.12.${each}-amd64`,
        version: String(each),
      }));
      const names = kernels.map(({ name }) => name);
      offer(cluster, [...kernels, { name: 'compiler' }, { name: 'pager' }]);
      await installByHand([d], `pager ${names.join(' ')}`, undo);
      await asRoot(d, `apt-mark auto ${names.slice(1).join(' ')}`);
      const proxy = await e.spawn([
        'python3',
        '/opt/clusteros/test/harness/fixtures/proxy.py',
        '3128',
        site.url,
      ]);
      undo(() => proxy.kill('SIGKILL'));
      const settings = `PATH="/nowhere"\nexport HTTP_PROXY="http://lab:hunter2@${e.ip}:3128"`;
      for (const host of members)
        await inject(
          scripted(host, {
            cause: `echo '${settings}' >/etc/environment; sed -i.before 's|${site.url}|http://outside.example|' /etc/apt/sources.list`,
            proof: 'grep outside.example /etc/apt/sources.list',
            cure: ': >/etc/environment; mv /etc/apt/sources.list{.before,}',
          }),
        );
      await asRoot(a, 'clusterctl package add compiler --tag gpu=yes');
      site.publish(standIns, [{ name: 'pager', version: '2' }]);
      await asRoot(a, upgrade);
      const versions = await Promise.all(['compiler', 'pager', ...names].map(name => versionsOf([d], name)));
      // The first kernel was installed by hand.
      assert.deepEqual(versions.flat(), ['1', '2', '1', '', '3', '4']);
      assert.equal(await asRoot(d, 'find /var/cache/apt/archives -name "*.deb"'), '');
      undo(() => asRoot(a, 'clusterctl cluster notify off'));
      await asRoot(a, 'echo http://outside.example/hook | clusterctl cluster notify set');
      assert.ok(proxy.stdout.includes('POST http://outside.example/hook'), String(proxy.stdout));
      assert.doesNotMatch(
        await asRoot(d, 'journalctl -o cat; cat /var/log/clusteros-upgrade.log'),
        /hunter2/,
      );
    },
  );

  row(
    'a Tailscale that cuts the member off is rolled back, and the schedule says why it does not start',
    async cluster => {
      const { a, d, site, inject, shows, undo } = cluster;
      offer(cluster, [tailscale('1', 'nft destroy table inet cut')]);
      await installByHand([d], 'tailscale', undo);
      const cut =
        'add table inet cut; add chain inet cut inbound { type filter hook input priority 0; iifname != lo drop; }';
      // The watchdog would wait for ten minutes. That is a time limit of real work, so it is not on the scale of time.
      const hurry =
        'sed -i s/^silence_s=.*/silence_s=10/ /var/lib/clusteros/upgrade/watchdog; systemctl restart clusteros-rollback';
      site.publish(standIns, [tailscale('2', `nft "${cut}"; ${hurry}`)]);
      await inject({
        name: 'an update that drops all packets',
        cause: () => asRoot(a, `${upgrade} --no-wait`),
        hasHappened: async () => !(await a.reaches(d.ip)),
      });
      undo(() => asRoot(a, 'clusterctl upgrade abort'));
      await untilUpgrade('failed', a);
      await shows(a, 'upgrade-failed', {
        member: d.name,
        args: { summary: /had no contact.*are as before/ },
      });
      assert.deepEqual(await versionsOf([d], 'tailscale'), ['1']);
      undo(() => asRoot(a, scheduleOff));
      await asRoot(a, scheduleNow);
      await untilOutput(a, 'clusterctl events', /upgrade\.not-started .*the previous one has failed/);
    },
  );

  row(
    'a Kubernetes server keeps a new minor release after a failure, and status names the way back',
    async cluster => {
      const { a, d, site, shows, undo } = cluster;
      const [former, next] = ['1.34.9+k3s1', '1.35.3+k3s1'];
      offer(cluster, [withPostinst('clusteros-k3s', '', former)]);
      await installByHand([d], 'clusteros-k3s', undo);
      undo(() => asRoot(d, 'rm -r /var/lib/rancher/k3s/server'));
      await asRoot(d, 'mkdir -p /var/lib/rancher/k3s/server/db/etcd');
      site.publish(standIns, [withPostinst('clusteros-k3s', 'exit 1', next)]);
      undo(() => asRoot(a, 'clusterctl upgrade abort'));
      await assertExits(1, a, upgrade);
      await shows(a, 'k3s-upgrade-failed', {
        member: d.name,
        args: { summary: /k3s and other packages are not rolled back/ },
      });
      const versions =
        'dpkg-query --show clusteros-k3s | cut -f 2; dpkg-deb -f /var/backups/clusteros/clusteros-k3s.deb Version';
      assert.equal(await asRoot(d, versions), `${next}\n${former}\n`);
    },
  );
}
