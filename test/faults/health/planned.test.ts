// Asks for the status throughout every planned operation. None may raise an alarm, or send a message.
import assert from 'node:assert/strict';
import { attempt } from '../../harness/cluster/observe.ts';
import { boot, newDisk, rolesIn } from '../../harness/cluster/replicated.ts';
import { startCluster, storageLab } from '../../harness/cluster/start.ts';
import { watchStatus } from '../../harness/cluster/status-watch.ts';
import { startWebhook, takeMessages } from '../../harness/cluster/webhook.ts';
import { asRoot, joinCluster, journey, waitForHealthy } from '../../harness/journey.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { waitFor } from '../../harness/wait-for.ts';

const step = journey(missingForKernel());
let lab: Lab;
let a: Host;
let b: Host;
/** No operation concerns this member, so it answers throughout. */
let c: Host;

const control = (args: string) => asRoot(c, `clusterctl ${args} --timeout 10m 2>&1`);

/** @param expected what the operator has asked for, and `status` must show */
function planned(title: string, work: () => Promise<unknown>, expected: readonly string[] = []): void {
  step(`${title} raises no alarm, and sends no message`, async t => {
    const { alarms, summary } = await watchStatus(c, async () => {
      await work();
      await waitForHealthy(c);
    });
    t.diagnostic(summary);
    const messages = await takeMessages(c);
    // It is chance whether a poll sees a drain before or after the work has left.
    const seen = [...new Set(alarms.map(each => each.replace(' is draining: ', ' is drained: ')))];
    assert.deepEqual({ alarms: seen, messages }, { alarms: expected, messages: [] });
  });
}

step('three machines can lose any one', async () => {
  lab = await startCluster(storageLab);
  [a, b, c] = lab.hosts as [Host, Host, Host];
  await asRoot(c, `echo ${await startWebhook(c)} | clusterctl cluster notify set`);
  assert.equal((await takeMessages(c)).length, 1);
  assert.match(await control('status'), /^failover +ok +the cluster can lose any one machine$/m);
});

planned('a reboot of the machine with all roles', async () => {
  await control('member reboot node-a --yes --no-wait');
  await waitFor(() => !a.isOn, { what: 'the shutdown', timeoutMs: 600_000 });
  await lab.powerOff(a.name);
  // It stays off for longer than any problem takes to become an alarm, and that alarm to become a message.
  await asRoot(c, 'sleep 200');
  const { text } = await attempt(c, 'clusterctl status');
  assert.match(text, /^machines +rebooting +node-a is rebooting; nothing to do$/m);
  assert.doesNotMatch(text, /member remove|start the missing|DEGRADED/i);
  await boot(lab, a);
});
planned('a move of the controller', () => control('service move slurm'));
planned('a new cluster key', () => control('key rotate --yes'));
planned('a new munge key', () => control('service rotate-key slurm --yes'));
planned('a comparison of the copies', () => control('home verify'));
planned('a first backup', () => control('backup set /mnt/backup/lab --yes'));
planned('a drain of the file server', async () => {
  const { server } = await rolesIn(lab);
  assert.equal(server, b);
  await control('member drain node-b --reason fans');
  await control('member resume node-b');
}, ['machines: node-b is drained: fans']);
planned('a move to another disk', async () => {
  await control(`home use-disk node-b ${await newDisk(b, '12G')} --yes`);
});
planned('a new name', async () => {
  await control('member rename node-b boreas --yes');
  await control('member rename boreas node-b --yes');
});
planned('a departure', async () => {
  const plan = await asRoot(a, 'clusterctl leave --dry-run 2>&1');
  assert.match(plan, /single point of failure/);
  await asRoot(a, 'clusterctl leave --yes --keep-packages --timeout 10m');
});
planned('a join', () => joinCluster(a, c));
planned('a move of the storage', () => control('home set none --yes'));
