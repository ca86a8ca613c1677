// A cluster from before the first release, on machines with their own kernels, follows its step in CHANGELOG.md.
import assert from 'node:assert/strict';
import { version } from '../../../src/api/version.ts';
import { installDeb } from '../../harness/cluster/installed-package.ts';
import { SyncedWriter } from '../../harness/cluster/replicated.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import type { Host } from '../../harness/lab/host.ts';
import { versionsOf } from '../../harness/release/site.ts';
import {
  assertWorks,
  inventoryOf,
  startLongJob,
  startStockedLab,
} from '../../harness/release/stocked-lab.ts';

const step = journey(missingForKernel());

step('replicated homes, the accounting, a backup and a running job arrive whole', async t => {
  const lab = await startStockedLab('03553de0');
  const members = lab.hosts.slice(0, 3);
  const [a, b, c] = members as [Host, Host, Host];
  const job = await startLongJob(b);
  const before = await inventoryOf(c);
  const writer = await SyncedWriter.start(c, 'records');

  for (const host of members) await asRoot(host, 'systemctl stop node-agent');
  for (const host of members) await installDeb(host);
  for (const host of members) await asRoot(host, 'systemctl start --no-block node-agent');
  await waitForHealthy(c);

  assert.deepEqual(await versionsOf(members, 'clusteros'), Array(3).fill(version));
  t.diagnostic(await writer.finish(b));
  await asRoot(a, 'rm -r /cluster/home/ada/records');
  const after = await inventoryOf(c);
  // The configuration shows the settings that are new, with their defaults.
  assert.partialDeepStrictEqual(after, before);
  assert.equal(await job.finish(), 'start\nend\n');
  await assertWorks(lab);
});
