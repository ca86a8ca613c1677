// What can go wrong with a backup to a disk or a server of the lab.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { atHome } from '../../harness/cluster/cluster.ts';
import { configureLine } from '../../harness/configure.ts';
import {
  as,
  backUpOn,
  nextMinute,
  refillHome,
  refused,
  repository,
  useRepositoryOn,
} from '../../harness/files/commands.ts';
import { asRoot, waitForHealthy } from '../../harness/journey.ts';
import { compileShim } from '../../harness/lab/shim.ts';
import { scripted } from '../../harness/rows/faults.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';
import { waitFor } from '../../harness/wait-for.ts';

export function repositoryRows(row: Row): void {
  row('a disk that is not mounted fails the backup, and a huge sparse file is left out', async tools => {
    const { a, c, inject, shows, undo } = tools;
    await useRepositoryOn(a);
    undo(() => backUpOn(a));
    const mount = await inject(
      scripted(a, {
        cause: "echo 'LABEL=usb /mnt/backup ext4 nofail 0 2' >>/etc/fstab",
        proof: 'findmnt --fstab /mnt/backup; ! mountpoint /mnt/backup',
        cure: 'sed -i /LABEL=usb/d /etc/fstab',
      }),
    );
    const reason = /nothing is mounted at \/mnt\/backup/;
    for (const command of ['set /mnt/backup/other --yes', 'now'])
      await refused(a, `clusterctl backup ${command}`, reason);
    assert.equal(await asRoot(a, 'ls /mnt/backup'), 'lab\n');
    await shows(c, 'backup-failed', { severity: 'warning', args: { cause: reason } });
    await mount();

    await inject(
      scripted(a, {
        cause: as('ada', 'truncate -s 15T x'),
        proof: 'test "$(stat -c %b ~ada/x)" = 0',
        cure: 'rm ~ada/x',
      }),
    );
    await backUpOn(a);
    await shows(c, 'backup-omits', { severity: 'warning', args: { what: /^"\/cluster\/home\/ada\/x"/ } });
  });

  row('a server that is away and a full disk fail the backup', async ({ a, c, d, inject, shows, undo }) => {
    undo(() => backUpOn(a));
    await refillHome(a);
    await asRoot(a, "rm -f sftp-key*; ssh-keygen -q -t ed25519 -N '' -f sftp-key");
    d.writeFile('/root/.ssh/authorized_keys', a.readFile('/root/sftp-key.pub'));
    await asRoot(a, `clusterctl backup set sftp:root@${d.ip}:/srv/backup --ssh-key sftp-key`);
    await atHome(c, 'rm notes; clusterctl backup restore notes');
    assert.equal(await atHome(c, 'cat notes'), 'old\n');
    await inject(
      scripted(d, {
        cause: 'systemctl stop ssh',
        proof: 'test -z "$(ss -Hltn sport :22)"',
        cure: 'systemctl start ssh',
      }),
    );
    await refused(a, 'clusterctl backup now', /sftp/, 1);
    await shows(c, 'backup-failed', { args: { cause: /sftp/ } });
    await inject(
      scripted(a, {
        cause: 'mount --mkdir -t tmpfs -o size=1M,mode=700 none /mnt/small',
        proof: 'mountpoint /mnt/small',
        cure: 'umount /mnt/small',
      }),
    );
    await refused(a, 'clusterctl backup set /mnt/small', /the target is full/, 1);
    await shows(c, 'backup-failed', { args: { cause: /the target is full/ } });
  });

  clockRow(row);
}

function clockRow(row: Row): void {
  row('a clock that is 400 days ahead deletes nothing, and the next night has its backup', async tools => {
    const { a, b, inject, shows, undo } = tools;
    await useRepositoryOn(a);
    const night = await nextMinute(a);
    const { shim, remove } = compileShim('clock-ahead');
    a.writeFile('/usr/lib/clock-ahead.so', readFileSync(shim));
    remove();
    const dropIn = '/run/systemd/system/node-agent.service.d/clock.conf';
    const restart = 'systemctl daemon-reload; systemctl restart node-agent';
    a.writeFile(
      dropIn,
      '[Service]\nEnvironment=LD_PRELOAD=/usr/lib/clock-ahead.so CLOCK_AHEAD_FILE=/run/ahead\n',
    );
    undo(() => asRoot(a, `rm ${dropIn}; ${restart}`));
    await asRoot(a, restart);
    await waitForHealthy(a);
    const snapshots = () => asRoot(a, `ls ${repository}/snapshots`);
    const before = await snapshots();
    const setBack = await inject(
      scripted(a, {
        cause: `echo ${400 * 86_400} >/run/ahead`,
        proof: 'test -s /run/ahead; grep -q clock-ahead /proc/$(systemctl show -P MainPID node-agent)/maps',
        cure: 'rm /run/ahead',
      }),
    );
    await shows(b, 'backup-clock', { member: a.name });
    await setBack();
    await waitForHealthy(a);
    assert.equal(await snapshots(), before);
    await asRoot(a, configureLine('backup', `{ repository: ${repository}, at: '${night}' }`));
    await waitFor(async () => (await snapshots()) !== before, { what: 'the backup', timeoutMs: 180_000 });
    await asRoot(a, 'clusterctl wait --for operations');
  });
}
