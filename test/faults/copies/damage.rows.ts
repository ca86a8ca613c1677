// XFS shuts the volume down, or finds it damaged on both copies.
import assert from 'node:assert/strict';
import { atHome } from '../../harness/cluster/cluster.ts';
import { attempt } from '../../harness/cluster/observe.ts';
import { eventsOn, pairIn, SyncedWriter } from '../../harness/cluster/replicated.ts';
import {
  damagedVolume,
  firstLineAt,
  partsOfXfs,
  shutDownVolume,
} from '../../harness/cluster/storage-faults.ts';
import { asRoot, waitForHealthy } from '../../harness/journey.ts';
import { askJson } from '../../harness/rows/problems.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';

export function damageRows(row: Row): void {
  row('XFS shuts down under a job, which only pauses', async ({ members, t, inject }) => {
    const { server, standby } = await pairIn(members);
    const job = await SyncedWriter.start(standby, 'shutdown', `srun --mem=50 -w ${standby.name}`);
    const before = (await eventsOn(server, 'home.copy-damaged')).length;
    await inject(shutDownVolume(server));
    t.diagnostic(await job.finish(server));
    assert.equal((await eventsOn(server, 'home.copy-damaged')).length, before + 1);
  });

  row(
    'a bad header is repaired under a waiting program, and the second copy follows',
    async ({ members, t, inject, shows }) => {
      const { server, standby } = await pairIn(members);
      const writer = await SyncedWriter.start(standby, 'header');
      await inject(damagedVolume(server, 'inodes'));
      await shows(standby, 'volume-damaged');
      const { isLossy, savedIn, heldBy } = await askJson(standby, 'home repair --yes');
      assert.deepEqual({ isLossy, heldBy }, { isLossy: false, heldBy: '' });
      assert.match(savedIn, /before-repair-\S+\.metadump$/);
      await waitForHealthy(standby);
      t.diagnostic(await writer.finish(server));
    },
  );

  row(
    'a log that cannot be replayed is zeroed only when asked, and the standby keeps the way back',
    async ({ a, members, inject, shows }) => {
      await atHome(a, 'echo old | dd of=before-damage conv=fsync status=none');
      const { server, standby } = await pairIn(members);
      await inject(damagedVolume(server, 'log'));
      await shows(standby, 'volume-damaged');
      const refusal = await attempt(standby, 'clusterctl home repair --yes');
      assert.equal(refusal.exitCode, 1);
      assert.match(refusal.text, /--zero-log/);

      const repair = await askJson(standby, 'home repair --zero-log --yes');
      // A server that cannot mount the volume may have handed over meanwhile.
      const holder = members.find(({ name }) => name !== repair.server) ?? assert.fail();
      assert.deepEqual([repair.isLossy, repair.heldBy], [true, holder.name]);
      assert.equal(await atHome(holder, 'cat before-damage'), 'old\n');
      await shows(holder, 'standby-held', { member: holder.name });
      const logSector = partsOfXfs.log.from / 512;
      assert.equal(await firstLineAt(holder, logSector), 'bad\n');
      assert.match(
        await asRoot(holder, `clusterctl home use-copy ${holder.name} --dry-run`),
        /give up all changes/,
      );
      await asRoot(holder, `clusterctl home use-copy ${repair.server} --yes`);
      await waitForHealthy(holder);
      assert.notEqual(await firstLineAt(holder, logSector), 'bad\n');
    },
  );
}
