// A disk changes a block. No resync may overwrite either version before somebody has chosen.
import assert from 'node:assert/strict';
import { atHome } from '../../harness/cluster/cluster.ts';
import { attempt, untilOutput } from '../../harness/cluster/observe.ts';
import { eventsOn, pairIn, SyncedWriter, untilDrbd } from '../../harness/cluster/replicated.ts';
import {
  compareBlock,
  droppedConnection,
  firstLineAt,
  rottenBlock,
  sectorOf,
  shutdown,
} from '../../harness/cluster/storage-faults.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { askJson } from '../../harness/rows/problems.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';
import { addSets, removeSets, sets } from './locks.rows.ts';

/** Writes a file whose first line is 1. Resolves with its first sector. */
async function newFile(server: Host, name: string): Promise<number> {
  await atHome(server, `seq 9000 | dd of=${name} conv=fsync status=none`);
  return await sectorOf(server, name);
}

export function versionRows(row: Row): void {
  row(
    "a rotten block is found, the standby's version outlasts a resync, and choosing it undoes no later write",
    async ({ members, inject, shows, showsNo }) => {
      const { server, standby } = await pairIn(members);
      const thesis = await newFile(server, 'thesis');
      for (const sector of [thesis, await newFile(server, 'notes')])
        await inject(rottenBlock(server, sector));
      await followDocs('Compare the copies', shellOn(standby, '/root'), { mayExitWith: 1 });
      await inject(droppedConnection(standby));
      await untilDrbd(standby, /cs:Connected.*ds:UpToDate\/UpToDate/);
      assert.equal(await firstLineAt(standby, thesis), 'rot\n', 'the second copy is current again');
      await atHome(standby, 'echo newer | dd of=notes conv=notrunc,fsync status=none; echo later >later');
      await shows(standby, 'copies-differ', { args: { kib: '8' } });
      await showsNo(standby, 'standby-differs');

      const { exitCode, text } = await attempt(standby, 'clusterctl home verify -o json 2>/dev/null');
      assert.equal(exitCode, 1, text);
      const found = JSON.parse(text);
      assert.ok(found.files.includes('/cluster/home/ada/thesis'), text);
      assert.deepEqual([found.server, found.standby, found.areAllFiles], [server.name, standby.name, true]);
      await asRoot(standby, `clusterctl home use-copy ${standby.name} --yes --timeout 5m`);
      for (const host of members) assert.equal(await firstLineAt(host, thesis), '1\n');
      assert.equal(await atHome(server, 'seq 9000 | cmp - thesis; head -qn 1 notes later'), 'newer\nlater\n');
    },
  );

  row(
    "a plain poweroff hands everything over, and keeps the server's version and its last writes to a data folder",
    async ({ members, t, inject, undo }) => {
      const { server, standby } = await pairIn(members);
      await addSets(server);
      undo(() => removeSets(standby));
      const sector = await newFile(server, 'paper');
      await inject(rottenBlock(server, sector));
      await compareBlock(server, sector);
      await untilOutput(
        server,
        'cat /run/clusteros-home/volume/differences/versions.json',
        /"inode_\d+_data,\d+"/,
      );
      // This writes once more when it is told to end.
      const program = `exec >${sets}/log; trap "sleep 3; echo last; exit" TERM; echo first; while sleep 1; do :; done`;
      const properties = '--property=After=systemd-user-sessions.service --property=KillMode=mixed';
      await asRoot(server, `systemd-run --quiet ${properties} bash -c '${program}'`);
      await untilOutput(server, `cat ${sets}/log`, /^first/);
      const writer = await SyncedWriter.start(standby, 'poweroff');
      const failovers = await eventsOn(standby, 'home.failed-over');

      const switchOn = await inject(shutdown(server));
      await writer.goesOn();
      assert.equal((await askJson(standby, 'status')).leader, standby.name);
      await asRoot(standby, 'squeue');
      await switchOn();
      assert.equal(await asRoot(server, 'cat /mnt/raid/log'), 'first\nlast\n');
      await untilDrbd(server, /ds:UpToDate\/UpToDate.*oos:0/s);
      t.diagnostic(await writer.finish(standby));
      assert.deepEqual(await eventsOn(standby, 'home.failed-over'), failovers);

      assert.equal(await firstLineAt(server, sector), '1\n');
      const choice = `clusterctl home use-copy ${server.name}`;
      await untilOutput(standby, `${choice} --dry-run`, /overwrite 4 KiB/);
      await asRoot(standby, `${choice} --yes --timeout 5m`);
      for (const host of members) assert.equal(await firstLineAt(host, sector), 'rot\n');
    },
  );
}
