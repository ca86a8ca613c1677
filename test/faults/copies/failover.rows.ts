// The server of the shared folders is cut off. e2e/4-homes.test.ts cuts its power.
import assert from 'node:assert/strict';
import { atHome } from '../../harness/cluster/cluster.ts';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { eventsOn, rolesIn, SyncedWriter, untilDrbd } from '../../harness/cluster/replicated.ts';
import { asRoot, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { isolation } from '../../harness/rows/faults.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';

export function failoverRows(row: Row<{ nas: Host }>): void {
  row(
    'a server that is cut off confirms nothing, and rejoins. Its jobs go on, or are requeued if they had a lock',
    async ({ lab, nas, t, inject, shows, undo }) => {
      const { server, standby, client } = await rolesIn(lab);
      const writer = await SyncedWriter.start(client, 'cut');
      // Both jobs share the only processor.
      await asRoot(client, 'scontrol update PartitionName=main OverSubscribe=FORCE:2');
      undo(() => asRoot(client, 'scontrol update PartitionName=main OverSubscribe=NO'));
      const submit = async (script: string) =>
        (
          await atHome(
            client,
            `sbatch --parsable --mem=50 -w ${server.name} <<'END'\n#!/bin/bash -e\n${script}\nEND`,
          )
        ).trim();
      const locking = await submit('python3 /opt/synced-writer.py locking');
      await untilOutput(client, 'ls /cluster/home/ada/locking', /^3$/m);
      await submit(
        'for n in {1..20}; do echo $n | dd of=count oflag=append conv=notrunc,fsync; sleep 1; done',
      );
      await untilOutput(client, 'cat /cluster/home/ada/count', /^2$/m);

      await asRoot(nas, ': >messages');
      const heal = await inject(isolation(server));
      await shows(client, 'member-dead', { member: server.name });
      await untilDrbd(standby, /ro:Primary/);
      assert.match(await asRoot(server, 'cat /proc/drbd'), /ro:Primary.* s-----/);
      await writer.goesOn();
      await untilOutput(nas, `grep '"event":"attention"' /root/messages`, new RegExp(server.name));
      await untilOutput(client, `clusterctl job show ${locking}`, /unreachable/);

      await heal();
      await waitForHealthy(client);
      assert.equal((await rolesIn(lab)).standby.name, server.name);
      await untilOutput(client, 'tail -n 1 /cluster/home/ada/count', /^20$/m);
      await untilOutput(client, `squeue -h -j ${locking} --states all -O RestartCnt`, /^1/);
      t.diagnostic(await writer.finish(server));
      assert.ok((await eventsOn(client, 'home.failed-over')).at(-1)?.message.startsWith(standby.name));
    },
  );
}
