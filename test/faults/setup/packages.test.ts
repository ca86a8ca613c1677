// Packages, upgrades and the console with real apt and dpkg. The packages are stand-ins, some with the real names.
import { after } from 'node:test';
import { shortenWaits } from '../../harness/cluster/short-waits.ts';
import { startCluster } from '../../harness/cluster/start.ts';
import { asRoot } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { missingForFleet, Site } from '../../harness/release/site.ts';
import { sharedCluster } from '../../harness/rows/shared-cluster.ts';
import { standIns } from './commands.ts';
import { consoleRows, renameRow } from './console.rows.ts';
import { listRows } from './list.rows.ts';
import { upgradeRows } from './upgrades.rows.ts';

const sites: Site[] = [];
after(() => sites.forEach(site => void site.stop()));

/** node-a to node-c vote, and node-d has the tag gpu=yes. node-e has the cluster's key, but its agent is off. It serves the mirror. */
async function start() {
  const site = new Site('100.64.0.5');
  sites.push(site);
  site.publish(standIns, []);
  async function prepare(host: Host): Promise<void> {
    site.useAsMirror(host, standIns);
    await shortenWaits(host);
    await asRoot(host, 'sync --file-system /');
  }
  const lab = await startCluster({ hosts: 5, members: 3, ownDisks: true, prepare });
  await site.serve(lab.host('node-e'));
  await asRoot(lab.host('node-d'), 'systemctl enable --now node-agent; sync --file-system /');
  const wait = 'clusterctl wait --for healthy --for members=4';
  await asRoot(lab.host('node-a'), `${wait}; clusterctl member tag node-d gpu=yes; clusterctl user add ada`);
  return { lab, site, members: lab.hosts.slice(0, 4) };
}

const row = sharedCluster<{ site: Site }>({ missing: missingForFleet(), start });

listRows(row);
consoleRows(row);
upgradeRows(row);
renameRow(row);
