// A cluster of the last release, on machines with their own kernels, goes through "clusterctl upgrade".
import assert from 'node:assert/strict';
import { version } from '../../../src/api/version.ts';
import { packageFile } from '../../harness/cluster/installed-package.ts';
import { SyncedWriter } from '../../harness/cluster/replicated.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import type { Host } from '../../harness/lab/host.ts';
import { lastRelease } from '../../harness/release/former-builds.ts';
import { missingForFleet, Site, versionsOf } from '../../harness/release/site.ts';
import {
  assertWorks,
  inventoryOf,
  startLongJob,
  startStockedLab,
} from '../../harness/release/stocked-lab.ts';

const step = journey(missingForFleet() ?? missingForKernel());

step('replicated homes, the accounting, a backup and a running job survive, and nothing differs', async t => {
  const lab = await startStockedLab(lastRelease.commit);
  const [a, b, c, mirror] = lab.hosts as [Host, Host, Host, Host];
  const site = new Site(mirror.ip);
  t.after(() => site.stop());
  site.publish('debian', [packageFile()]);
  await site.serve(mirror);
  for (const host of [a, b, c]) site.useAsMirror(host);
  const job = await startLongJob(b);
  const before = await inventoryOf(c);
  const writer = await SyncedWriter.start(c, 'records');

  t.diagnostic(await asRoot(a, 'clusterctl upgrade --yes'));
  await waitForHealthy(c);

  assert.deepEqual(await versionsOf([a, b, c], 'clusteros'), Array(3).fill(version));
  t.diagnostic(await writer.finish(b));
  await asRoot(a, 'rm -r /cluster/home/ada/records');
  assert.deepEqual(await inventoryOf(c), before);
  assert.equal(await job.finish(), 'start\nend\n');
  await assertWorks(lab);
});
