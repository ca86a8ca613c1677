// Power cuts after which no standby can take over.
import assert from 'node:assert/strict';
import { asUser, atHome } from '../../harness/cluster/cluster.ts';
import { attempt, runJobOn } from '../../harness/cluster/observe.ts';
import { eventsOn, rolesIn, SyncedWriter } from '../../harness/cluster/replicated.ts';
import { blockedReplication } from '../../harness/cluster/storage-faults.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { powerCut } from '../../harness/rows/faults.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';
import { waitFor } from '../../harness/wait-for.ts';

const writeNote = (host: Host, text: string) =>
  atHome(host, `echo ${text} | dd of=note conv=fsync status=none`);

export function powerRows(row: Row): void {
  row(
    'all machines lose power under jobs, and return with all synced content',
    async ({ lab, members, inject }) => {
      const { server, client } = await rolesIn(lab);
      const job = 'sleep 2; echo $SLURM_JOB_ID | dd of=job-$SLURM_JOB_ID conv=fsync status=none';
      const submitter = await server.spawn(
        asUser(
          `cd; for _ in {1..60}; do sbatch --parsable --mem=10 -o /dev/null --wrap '${job}'; sleep 1; done`,
        ),
      );
      const writer = await SyncedWriter.start(client, 'power');
      await waitFor(() => writer.confirmed > 40 && submitter.stdout.length > 5, {
        what: 'the load',
        timeoutMs: 180_000,
      });
      const switchOn = await inject(powerCut(...members));
      await switchOn();
      await waitForHealthy(client);
      for (const host of members) await writer.assertKept(host);
      await atHome(client, 'scancel --me');
      await runJobOn(client);
    },
  );

  row(
    'a stale copy serves only after one command, and the newer one stays as it is',
    async ({ lab, inject, shows }) => {
      const { server, standby, client } = await rolesIn(lab);
      await writeNote(client, 'kept');
      await inject(blockedReplication(server));
      await shows(client, 'copy-connecting', { member: standby.name });
      await writeNote(client, 'lost');
      const switchOn = await inject(powerCut(server));
      await shows(client, 'home-down', {
        member: server.name,
        args: { rescue: new RegExp(`use-copy ${standby.name}`) },
      });
      const removal = await attempt(client, `clusterctl member remove ${server.name} --yes`);
      assert.notEqual(removal.exitCode, 0);
      assert.match(removal.text, /only current copy/);
      assert.match(await asRoot(standby, 'cat /proc/drbd'), /ro:Secondary/);

      const output = await followDocs('When a copy is lost', shellOn(client, '/root'), {
        values: { atlas: standby.name },
      });
      assert.match(output, /after \d{4}-\d\d-\d\d \d\d:\d\d:\d\d UTC/);
      assert.equal(await atHome(standby, 'cat note'), 'kept\n');
      await switchOn();
      await waitForHealthy(client);
      const folder = (await asRoot(server, 'ls -d /srv/clusteros/home-*')).trim();
      assert.ok((await eventsOn(client, 'home.moved')).some(({ message }) => message.includes(folder)));
      const read = `mount ${folder}/files.img /media; cat /media/files/home/ada/note; umount /media`;
      assert.equal(await asRoot(server, `${read}; chattr -a ${folder}; rm -r ${folder}`), 'lost\n');
    },
  );
}
