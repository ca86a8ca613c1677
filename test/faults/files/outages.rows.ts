// The disk of a data folder, the NAS, and the daemons of a server fail. Programs only wait.
import assert from 'node:assert/strict';
import { atHome } from '../../harness/cluster/cluster.ts';
import { LoopingJob, startReader } from '../../harness/cluster/data-folders.ts';
import { attempt, runJobOn, untilOutput } from '../../harness/cluster/observe.ts';
import { leaveFuseMount } from '../../harness/cluster/people.ts';
import { SyncedWriter } from '../../harness/cluster/replicated.ts';
import { dataPortOf, images, type KernelRow, results, silentNas } from '../../harness/files/kernel-lab.ts';
import { asRoot } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { scripted, stoppedAgent } from '../../harness/rows/faults.ts';
import { askJson } from '../../harness/rows/problems.ts';

const assertWaits = async (host: Host, file: string) =>
  assert.deepEqual(await attempt(host, `timeout 5 cat ${images}/${file}`), { exitCode: 124, text: '' });
const assertUnused = async (host: Host) =>
  assert.equal(await asRoot(host, 'losetup --associated /disk.img'), '', 'the disk cannot be unplugged');

export function outageRows(row: KernelRow): void {
  row("without its disk, a data folder shows neither another one nor a user's mount", async tools => {
    const { a, b, inject, shows } = tools;
    const reader = await startReader(a, images);
    await reader.goesOn();
    for (const path of ['/mnt/raid/inbox', '/mnt/raid', images]) await leaveFuseMount(b, 'ada', path);
    await untilOutput(b, `cat ${images}/ada/labels`, /^labels/);
    await reader.goesOn();
    await asRoot(b, 'umount -lc /mnt/raid; umount -lc /mnt/raid/inbox');
    const putBack = await inject(
      scripted(b, {
        cause:
          'umount /mnt/raid; touch /mnt/raid/below; mount -t tmpfs -o mode=755 another /mnt/raid; touch /mnt/raid/other',
        proof: 'findmnt -t tmpfs /mnt/raid',
        cure: 'mount /mnt/raid',
      }),
    );
    await shows(a, 'data-disk-missing', {
      reporter: b.name,
      args: { path: images, mountPoint: '/mnt/raid' },
    });
    await Promise.all([assertWaits(b, 'other'), assertWaits(a, 'other'), assertUnused(b)]);
    await asRoot(b, 'umount /mnt/raid');
    await Promise.all([assertWaits(b, 'below'), assertWaits(a, 'below')]);
    await putBack();
    await reader.finish();

    const repair = await inject(
      scripted(b, {
        cause: 'sync -f /mnt/raid; xfs_io -x -c shutdown /mnt/raid',
        proof: '! touch /mnt/raid/inbox/x',
        cure: 'mount /mnt/raid',
      }),
    );
    await shows(a, 'data-disk-failed', { reporter: b.name, args: { path: images } });
    await asRoot(b, 'umount /mnt/raid');
    await assertUnused(b);
    await repair();
    assert.equal(await atHome(a, `dd if=${images}/old/paper iflag=direct status=none`), 'paper\n');
  });

  row('while the NAS is silent, no member is drained, not even by a killed writer', async tools => {
    const { a, b, c, inject, shows, showsNo } = tools;
    const [reader, writer] = await Promise.all([
      startReader(b, results),
      LoopingJob.start(a, 'echo line >&3', `exec 3>${results}/inbox/log`),
    ]);
    await Promise.all([reader.goesOn(), writer.goesOn()]);
    const drains = async () => (await asRoot(b, 'clusterctl events')).match(/drain/g)?.length;
    const before = await drains();
    const answer = await inject(silentNas(c));
    await asRoot(a, `scancel ${writer.id}`);
    await shows(b, 'data-silent', { reporter: a.name, args: { path: results } });
    const rounds = await reader.rounds();
    const { dataFolders } = await askJson(b, 'home usage');
    assert.partialDeepStrictEqual(dataFolders, [{ path: results, isAvailable: false }]);
    await asRoot(b, 'clusterctl user add cem');
    await untilOutput(a, 'sinfo -h -p main -n node-a -o %T', /^idle$/m);
    assert.match(await asRoot(a, 'ps -u ada -o stat='), /^D/m, 'the writer cannot end');
    await runJobOn(a);
    await showsNo(b, 'member-drained-in-slurm');
    assert.deepEqual([await drains(), await reader.rounds()], [before, rounds]);
    await answer();
    await reader.finish();
  });

  handoverRow(row);
}

/** Ends a daemon of the homes' server. */
const ended = (server: Host, unit: string, then: string) =>
  scripted(server, {
    cause: `systemctl show -P MainPID clusteros-home-${unit} | grep -vx 0 >/run/ended; kill -KILL $(</run/ended); ${then}`,
    proof: '! test -e /proc/$(</run/ended)',
  });

function handoverRow(row: KernelRow): void {
  row(
    'a full machine takes the homes, outlives their daemons, and keeps the locks of its data folder',
    async tools => {
      const { a, b, c, inject, undo } = tools;
      const [writer, reader] = await Promise.all([SyncedWriter.start(b, 'daemons'), startReader(a, images)]);
      const freeDisk = await inject(
        scripted(b, {
          cause: 'fallocate -l 1T /var/filler || true; head -c 1G /dev/zero >>/var/filler || true',
          proof: 'test $(df --output=avail / | tail -1) -lt 1024',
          cure: 'rm /var/filler',
        }),
      );
      await asRoot(a, 'clusterctl member drain node-a --no-wait');
      undo(() => asRoot(a, 'clusterctl member resume node-a'));
      await untilOutput(b, 'cat /proc/drbd', /ro:Primary/);
      await writer.goesOn();
      await freeDisk();

      for (const fault of [ended(b, 'mountd', 'exportfs -ra'), ended(b, 'nfsdcld', 'rpc.nfsd 0')]) {
        await inject(fault);
        await writer.goesOn();
      }
      await asRoot(b, 'systemctl restart nfs-server');
      const port = await dataPortOf(b);
      const startAgent = await inject(stoppedAgent(b));
      await writer.goesOn();
      await inject(scripted(b, { cause: 'nft flush ruleset', proof: 'test -z "$(nft list tables)"' }));
      assert.equal(await asRoot(c, `python3 /opt/knock.py ${b.ip} ${port} 2049 22`), '22\n');
      await startAgent();

      await asRoot(a, 'clusterctl member resume node-a');
      await untilOutput(a, 'cat /proc/drbd', /ro:Primary/);
      await Promise.all([writer.finish(a), reader.goesOn()]);
      assert.equal(
        await atHome(b, `rm -r daemons; flock -n ${images}/ada/large true || echo locked`),
        'locked\n',
      );
      await reader.finish();
    },
  );
}
