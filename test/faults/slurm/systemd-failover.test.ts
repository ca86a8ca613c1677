// Kills, freezes and stops the controller's agent under its own unit, whose watchdog and restarts the other tests turn off.
import { after } from 'node:test';
import { startCluster } from '../../harness/cluster/start.ts';
import { faults, SystemdCluster } from '../../harness/cluster/systemd-cluster.ts';
import { missingForSystemd } from '../../harness/lab/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(missingForSystemd(), 900_000);
let cluster: SystemdCluster | undefined;
after(() => cluster?.stop());

test('each job runs exactly once, even if the agent on the controller host is killed, frozen or stopped', async () => {
  cluster = new SystemdCluster(await startCluster({ hosts: 4 }));
  await cluster.beginLoad();
  for (const _ of faults) await cluster.failOver();
  await cluster.checkJobs();
});
