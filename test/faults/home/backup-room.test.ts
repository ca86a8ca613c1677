// The automatic backup beside replicated folders: it avoids their machines, and gives way to a new copy.
import assert from 'node:assert/strict';
import { automaticFolder } from '../../../src/model/backup.ts';
import { atHome } from '../../harness/cluster/cluster.ts';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { startCluster, storageLab } from '../../harness/cluster/start.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';

const step = journey();
let [a, b, c] = [] as unknown as [Host, Host, Host];

step('the backup goes to the machine that has no copy, and a user restores from it', async t => {
  [a, b, c] = (await startCluster(storageLab)).hosts as [Host, Host, Host];
  await atHome(a, 'echo thesis >thesis.tex');
  await asRoot(a, 'clusterctl backup now');
  t.diagnostic(await untilOutput(a, 'clusterctl status', /backup +ok .*it is on node-c/));
  assert.equal(
    await atHome(b, 'rm thesis.tex; clusterctl backup restore thesis.tex >/dev/null; cat thesis.tex'),
    'thesis\n',
  );
});

step('a new copy gets the room of the backup, which then begins again', async () => {
  // The backup takes all but 1 GiB beyond the system's 4. The agent measures it when it starts.
  await asRoot(
    c,
    `cd ${automaticFolder}/*; fallocate -l $(($(df -B1 --output=avail . | tail -1) - 5 * 2**30)) filler; systemctl restart node-agent`,
  );
  await waitForHealthy(a);
  await asRoot(a, 'clusterctl member remove node-b --force --yes --timeout 8m');
  await asRoot(c, `ls /srv/clusteros/home-*/files.img; ! test -e ${automaticFolder}/*/filler`);
  await untilOutput(a, 'clusterctl events', /begins again, without the earlier ones/);
  await untilOutput(a, 'clusterctl backup list -o name', /^\w+\n$/);
  await waitForHealthy(a);
});
