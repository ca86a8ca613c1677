// Breaks one thing at a time. `status` must name the real cause, and the lab must get one message for it, and one when it is over.
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { atHome } from '../../harness/cluster/cluster.ts';
import { attempt, untilOutput, untilStatus } from '../../harness/cluster/observe.ts';
import { boot, rolesIn } from '../../harness/cluster/replicated.ts';
import { startCluster, storageLab } from '../../harness/cluster/start.ts';
import { startWebhook, takeMessages } from '../../harness/cluster/webhook.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { waitFor } from '../../harness/wait-for.ts';

const step = journey(missingForKernel());
let lab: Lab;
let a: Host;
let b: Host;
/** Runs the webhook, so it is never switched off. */
let c: Host;

async function untilSent(event: string): Promise<void> {
  const hasArrived = async () =>
    (await attempt(c, `grep '"event":"${event}"' /root/messages`)).exitCode === 0;
  await waitFor(hasArrived, { what: `the message "${event}"`, timeoutMs: 600_000 });
}

/** Waits for the end of a fault, and returns the text of the one message that has announced it. */
async function onlyMessage(t: TestContext): Promise<string> {
  await waitForHealthy(c);
  await untilSent('healthy');
  const messages = await takeMessages(c);
  for (const { text } of messages) t.diagnostic(text);
  assert.deepEqual(
    messages.map(({ event }) => event),
    ['attention', 'healthy'],
  );
  return messages[0]?.text ?? '';
}

step('the leader pings the heartbeat address', async () => {
  lab = await startCluster(storageLab);
  [a, b, c] = lab.hosts as [Host, Host, Host];
  const address = await startWebhook(c);
  await asRoot(c, `echo ${address} | clusterctl cluster notify set`);
  c.writeFile('/root/ping.txt', address);
  await followDocs('Notice when all machines are off', shellOn(c, '/root'));
  await takeMessages(c);
  await untilOutput(c, `grep -cx ${a.ip} /root/pings`, /^[2-9]/);
  assert.doesNotMatch(await asRoot(c, 'clusterctl config show; clusterctl events'), /hidden-path/);
});

step('a dead machine is one message that names its jobs, and its return is one more', async t => {
  const id = (await atHome(c, 'sbatch --parsable --mem=10 -w node-b --wrap "sleep 1h"')).trim();
  await untilOutput(c, `squeue -h -j ${id} -o %T`, /RUNNING/);
  await lab.powerOff(b.name);
  await untilSent('attention');
  t.diagnostic((await attempt(c, 'clusterctl status')).text);
  const { text } = await attempt(c, `clusterctl job show ${id}`);
  t.diagnostic(text);
  assert.match(text, /node-b.* requeue/s);
  assert.doesNotMatch(text, /The job is running/);
  assert.match((await attempt(c, 'clusterctl member show node-b')).text, /stale/);
  await boot(lab, b);
  const message = await onlyMessage(t);
  assert.match(message, new RegExp(`node-b has not responded.*job ${id} of ada`, 's'));
  await atHome(c, `scancel ${id}`);
});

step('a lost quorum is one message from the survivor, which stops the heartbeat', async t => {
  await Promise.all([a, b].map(({ name }) => lab.powerOff(name)));
  await untilStatus(c, /^voters +lost/m);
  await asRoot(c, ': >pings');
  await untilSent('attention');
  t.diagnostic((await attempt(c, 'clusterctl status')).text);
  assert.equal(await asRoot(c, 'sleep 90; cat pings'), '');
  await boot(lab, a, b);
  assert.match(await onlyMessage(t), /node-a and node-b cannot be reached/);
  assert.notEqual(await asRoot(c, 'cat pings'), '');
});

step('a standby that cannot take over is a warning while everything works', async t => {
  const { server, standby, client } = await rolesIn(lab);
  for (const host of [standby, client])
    await asRoot(host, "echo '/opt *(ro,no_subtree_check)' >/etc/exports");
  const text = await untilStatus(c, new RegExp(`^home +warning .*would stop with ${server.name}`, 'm'));
  t.diagnostic(text);
  assert.match(text, new RegExp(`^failover .*losing ${server.name} would stop the shared folders`, 'm'));
  await atHome(c, 'echo works >file; sync file');
  for (const host of [standby, client]) await asRoot(host, ': >/etc/exports');
  await waitForHealthy(c);
});

step('a deleted copy is named, and the advice cures it', async t => {
  const { standby } = await rolesIn(lab);
  await asRoot(standby, 'chattr -a /srv/clusteros/*; rm /srv/clusteros/*/files.img');
  const text = await untilStatus(c, /files.img was deleted/);
  t.diagnostic(text);
  assert.doesNotMatch(text, /has no room/);
  const folder = /delete (\/srv\/clusteros\/\S+),/.exec(text)?.[1] ?? assert.fail(text);
  await asRoot(standby, `rm -r ${folder}; clusterctl member reboot ${standby.name} --force --yes --no-wait`);
  await waitFor(() => !standby.isOn, { what: 'the shutdown', timeoutMs: 600_000 });
  await lab.powerOff(standby.name);
  await boot(lab, standby);
  await waitForHealthy(c);
  assert.equal(await atHome(c, 'cat file'), 'works\n');
});
