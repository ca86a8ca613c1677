// Nothing is broken here, so nothing may raise an alarm. Scenario S131 tries every kind of operation, and counts the messages.
import assert from 'node:assert/strict';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { rolesIn } from '../../harness/cluster/replicated.ts';
import { watchStatus } from '../../harness/cluster/status-watch.ts';
import { reboot } from '../../harness/cluster/storage-faults.ts';
import { asRoot, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { askJson } from '../../harness/rows/problems.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';

export function plannedRows(row: Row<{ nas: Host }>): void {
  row(
    'a loss would stop only the data folder of node-a, and the leader pings a secret address',
    async ({ lab, a, nas }) => {
      const { losses, leader } = await askJson(a, 'status');
      const counts = losses.map(({ member, stops }: { member: string; stops: string[] }) => [
        member,
        stops.length,
      ]);
      assert.deepEqual(Object.fromEntries(counts), { 'node-a': 1, 'node-b': 0, 'node-c': 0 });
      await asRoot(nas, ': >pings');
      assert.equal(await untilOutput(nas, 'sort -u /root/pings', /\n/), `${lab.host(leader).ip}\n`);
      assert.doesNotMatch(await asRoot(a, 'clusterctl config show; clusterctl events'), /hidden-path/);
    },
  );

  row(
    'a reboot of the server, new keys and a move of SLURM raise no alarm',
    async ({ lab, t, inject, shows }) => {
      const { server, client } = await rolesIn(lab);
      const { alarmCodes, summary } = await watchStatus(client, async () => {
        const switchOn = await inject(reboot(server));
        await shows(client, 'voter-missing', { member: server.name, severity: 'progress' });
        await shows(client, 'member-rebooting', { member: server.name });
        await switchOn();
        await waitForHealthy(client);
        for (const command of ['service move slurm', 'key rotate --yes', 'service rotate-key slurm --yes']) {
          await asRoot(client, `clusterctl ${command} --timeout 5m`);
          await waitForHealthy(client);
        }
      });
      t.diagnostic(summary);
      assert.deepEqual(alarmCodes, []);
    },
  );
}
