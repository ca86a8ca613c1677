// The backup that nobody has asked for.
import assert from 'node:assert/strict';
import { automaticFolder } from '../../../src/model/backup.ts';
import { atHome } from '../../harness/cluster/cluster.ts';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { configureLine } from '../../harness/configure.ts';
import {
  as,
  backupDetail,
  backupIds,
  nextMinute,
  operationIds,
  refused,
} from '../../harness/files/commands.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot, joinCluster } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { scripted } from '../../harness/rows/faults.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';
import { waitFor } from '../../harness/wait-for.ts';

const backUp = (host: Host) => asRoot(host, 'clusterctl backup set auto --yes');
const untilIdle = (host: Host) => asRoot(host, 'clusterctl wait --for operations');
const untilDeleted = (host: Host) => untilOutput(host, `ls ${automaticFolder} 2>/dev/null | wc -l`, /^0\n/);

async function holderAmong(members: readonly Host[]): Promise<Host> {
  const detail = await backupDetail(members[0] as Host);
  return members.find(({ name }) => detail.includes(`it is on ${name}`)) ?? assert.fail(detail);
}

export function automaticBackupRows(row: Row): void {
  row(
    'deleted files come back from the backup of the last night, also in Latin-1',
    async ({ a, members }) => {
      await atHome(a, "echo thesis >thesis.tex; mkdir $'\\xe4'; echo latin >$'\\xe4/caf\\xe9'");
      const before = Math.max(0, ...(await operationIds(a, 'backup', 'done')));
      // Only the night comes sooner.
      await asRoot(a, configureLine('backup', `{ at: '${await nextMinute(a)}' }`));
      await waitFor(async () => (await operationIds(a, 'backup', 'done')).some(id => id > before), {
        what: 'the nightly backup',
        timeoutMs: 180_000,
      });
      const restore = "cd $'\\xe4'; clusterctl backup restore $'caf\\xe9'";
      await atHome(a, `rm thesis.tex $'\\xe4'/caf*; clusterctl backup restore thesis.tex; ${restore}`);
      assert.equal(await atHome(a, "cat thesis.tex $'\\xe4'/caf*"), 'thesis\nlatin\n');
      await refused(a, as('ada', restore), /Kept 1 .*nothing was restored/s, 1);
      assert.match(await backupDetail(a), /read back less than an hour ago/);
      await refused(await holderAmong(members), as('ada', `ls ${automaticFolder}`), /Permission denied/);
    },
  );

  row('a file that does not fit is left out, and a restore says so', async ({ a, inject, shows }) => {
    // The backup goes by a file's size, so the holes spare the test from writing it.
    const remove = await inject(
      scripted(a, {
        cause: as('ada', 'truncate -s 15G large'),
        proof: 'test $(stat -c %s ~ada/large) -gt $(df -B1 --output=avail / | tail -1)',
        cure: 'rm ~ada/large',
      }),
    );
    assert.match(await backUp(a), /no room for 1 file/);
    await shows(a, 'backup-cut', { severity: 'notice', args: { files: '1', total: '15.0 GiB' } });
    await remove();
    await refused(a, as('ada', 'clusterctl backup restore large'), /no room for files larger than/, 1);
  });

  row('a backup whose deletion was interrupted begins again by itself', async ({ a, members, inject }) => {
    await backUp(a);
    const before = await backupIds(a);
    const config = `${automaticFolder}/*/config`;
    await inject(
      scripted(await holderAmong(members), {
        cause: `cp ${config} /root/config; rm ${config}`,
        proof: `! cmp /root/config ${config}`,
      }),
    );
    const isNew = (id: string) => !before.includes(id);
    await waitFor(async () => (await backupIds(a)).some(isNew), { what: 'a backup', timeoutMs: 180_000 });
    await untilIdle(a);
    assert.equal((await backupIds(a)).length, 1);
    await untilOutput(a, 'clusterctl events', /begins again/);
  });

  changeOfPlaceRows(row);
}

function changeOfPlaceRows(row: Row): void {
  row(
    '"backup set" keeps the automatic backups, and "none" frees their room',
    async ({ a, members, undo }) => {
      await backUp(a);
      const [holder, [earlier = '']] = [await holderAmong(members), await backupIds(a)];
      for (const { name } of members.slice(0, 2))
        await refused(
          a,
          `clusterctl backup set /mnt/lab --machine ${name}`,
          RegExp(`system disk of ${name}`),
          2,
        );
      await asRoot(a, 'mount --mkdir -t tmpfs -o mode=700 none /mnt/usb');
      undo(() => asRoot(a, 'umount /mnt/usb'));
      await asRoot(a, 'clusterctl backup set /mnt/usb/lab');
      assert.ok(!(await backupIds(a)).includes(earlier));
      await asRoot(a, 'clusterctl backup set auto --yes');
      assert.ok((await backupIds(a)).includes(earlier));

      await refused(a, 'clusterctl backup set none', /delete the automatic backups/, 2);
      await followDocs('The automatic backup', shellOn(a, '/root'), {
        async before(line) {
          if (!line.includes('auto')) return;
          await untilDeleted(holder);
          await refused(a, as('ada', 'clusterctl backup list'), /there are no backups/);
        },
      });
      assert.equal((await backupIds(a)).length, 1);
    },
  );

  row('the backups move to another machine when theirs is removed', async ({ a, members, undo }) => {
    // It travels in several pieces.
    const before = await atHome(a, 'head -c 20M /dev/urandom >travels; sha256sum travels');
    await backUp(a);
    await atHome(a, 'rm travels');
    const former = await holderAmong(members);
    const others = members.filter(each => each !== former);
    const admin = others[0] as Host;
    await asRoot(admin, `clusterctl member remove ${former.name} --force --yes --timeout 5m`);
    undo(async () => {
      await untilOutput(former, 'systemctl is-active node-agent', /^failed/);
      await asRoot(former, 'clusterctl leave --yes --keep-packages');
      await joinCluster(former, admin);
    });
    await asRoot(admin, 'clusterctl wait --for healthy --for operations --for members=2');
    await holderAmong(others);
    await atHome(admin, 'clusterctl backup restore travels');
    assert.equal(await atHome(admin, 'sha256sum travels; rm travels'), before);
    await asRoot(admin, 'clusterctl backup check --all');
    await untilDeleted(former);
  });
}
