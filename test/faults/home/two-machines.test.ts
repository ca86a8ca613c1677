// Of two machines, only one votes. So the log survives the loss of the other, and one command replaces it otherwise.
import assert from 'node:assert/strict';
import { atHome } from '../../harness/cluster/cluster.ts';
import { runJobOn, untilStatus } from '../../harness/cluster/observe.ts';
import { boot, newStorageCluster, SyncedWriter } from '../../harness/cluster/replicated.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';

const step = journey(missingForKernel());
let lab: Lab;
let a: Host;
let b: Host;

step('the standby dies, and the voter goes on', async t => {
  lab = await newStorageCluster(2);
  [a, b] = lab.hosts as [Host, Host];
  const writer = await SyncedWriter.start(a, 'standby');
  await lab.powerOff(b.name);
  t.diagnostic(await writer.finish(a));
  await boot(lab, b);
  await waitForHealthy(a);
});

step('the voter dies, and one command brings the folders back', async t => {
  const writer = await SyncedWriter.start(b, 'voter');
  await lab.powerOff(a.name);
  await untilStatus(b, /If it is lost, run "clusterctl home use-copy node-b"/);
  assert.match(
    await asRoot(b, 'clusterctl home use-copy node-b --dry-run'),
    /recover the cluster .* without node-a/,
  );
  t.diagnostic(await asRoot(b, 'clusterctl home use-copy node-b --yes 2>&1'));
  t.diagnostic(await writer.finish(b));
  await asRoot(b, 'clusterctl member remove node-a --yes --timeout 5m');
  await waitForHealthy(b);
  await runJobOn(b);
  assert.equal(await atHome(b, 'cat standby/0'), '0\n');
});
