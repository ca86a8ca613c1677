// The documented commands for backups and restores.
import assert from 'node:assert/strict';
import { atHome } from '../../harness/cluster/cluster.ts';
import { fillHome, homeListing } from '../../harness/cluster/people.ts';
import { fullLab, startCluster } from '../../harness/cluster/start.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';

const step = journey();

step('users restore deleted files from the backup, and keep their newer work', async () => {
  const [a, b, c] = (await startCluster(fullLab)).hosts as [Host, Host, Host];
  await asRoot(a, 'clusterctl project add vision --user ada');
  await atHome(b, `${fillHome}; mkdir -p p/{a,b,c}; touch p/{a,b,c}/file`);
  await followDocs('Back up the home folders', shellOn(a, '/root'));
  await waitForHealthy(c);
  assert.match(
    await asRoot(c, 'clusterctl status'),
    /backup +ok +the last backup is less than an hour old; read back/,
  );
  await atHome(
    b,
    'chmod o+x data; chmod 700 p/a; rm -r p/b; echo new >p/b; mv p/c p/d; ln -s d p/c; echo new >notes',
  );
  const before = await homeListing(b);
  await atHome(b, 'rm -f thesis.tex data/* p/a/file');
  await followDocs('Restore files', shellOn(c, '/root'));
  assert.equal(await atHome(b, 'cat old/thesis.tex; rm -r old'), 'thesis\n');
  assert.equal(await homeListing(c), before);
  assert.equal(
    await atHome(b, 'clusterctl backup restore notes --overwrite --yes >/dev/null; cat notes'),
    'old\n',
  );
});
