// A failover of the shared folders over a real tailnet. Their server also has a data folder.
import assert from 'node:assert/strict';
import { addDisk, fillUsedFolder, startReader } from '../../harness/cluster/data-folders.ts';
import { boot, copiesOn, newTailnetCluster, SyncedWriter } from '../../harness/cluster/replicated.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import type { Host } from '../../harness/lab/host.ts';
import { missingForTailnet } from '../../harness/tailnet/tools.ts';

const step = journey(missingForKernel() ?? missingForTailnet());

step('the server loses power, jobs only pause, and the machine returns as the standby', async t => {
  const lab = await newTailnetCluster(3);
  const [a, b, c] = lab.hosts as [Host, Host, Host];
  assert.deepEqual(await copiesOn(c), ['node-a', 'node-b']);
  const job = await SyncedWriter.start(c, 'failover', 'srun --mem=50 -w node-c');
  await asRoot(
    a,
    `${addDisk('/mnt/raid')}; (${fillUsedFolder('/mnt/raid')}); clusterctl home data add images node-a:/mnt/raid --yes`,
  );
  const reader = await startReader(b, '/cluster-data/images');
  await reader.goesOn();
  // This creates its interface again.
  await asRoot(a, 'systemctl restart tailscaled');
  await reader.goesOn();
  await waitForHealthy(c);
  await a.run(['sync']);
  await lab.powerOff(a.name);
  t.diagnostic(await job.finish(b));
  await boot(lab, a);
  await reader.finish();
  await waitForHealthy(c);
  assert.deepEqual(await copiesOn(c), ['node-b', 'node-a']);
});
