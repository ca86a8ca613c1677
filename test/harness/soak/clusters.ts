// The clusters that a soak can run on.

import { loginPackages, preloadSlowDisk } from '../cluster/cluster.ts';
import { leaveLittleRoom, newTailnetCluster } from '../cluster/replicated.ts';
import {
  formCluster,
  startCluster,
  storageLab,
  storageMachines,
  twoSitesLab,
  usualLab,
} from '../cluster/start.ts';
import { asRoot, waitForHealthy } from '../journey.ts';
import {
  compiledK3sLauncher,
  missingK3sPackage,
  missingRealK3s,
  publishRealK3s,
  withoutElections,
} from '../k3s/package.ts';
import { missingForKernel } from '../kernel/build.ts';
import { debianTree } from '../lab/debian-tree.ts';
import type { Host } from '../lab/host.ts';
import type { Lab } from '../lab/lab.ts';
import { missingForFleet, Site } from '../release/site.ts';
import { missingForTailnet } from '../tailnet/tools.ts';
import { soakCopies } from './copies-soak.ts';
import type { Soaked } from './load.ts';
import type { soak } from './soak.ts';

interface Kind {
  /** Returns why this computer cannot run the cluster; undefined if it can. */
  missing(): string | undefined;
  start(): Promise<Soaked>;
  /** Default: jobs under short faults (soak.ts). */
  readonly soak?: typeof soak;
}

async function forCopies(lab: Lab): Promise<Soaked> {
  // The automatic backup would begin after two hours, and these disks have no room for it.
  await asRoot(lab.host('node-a'), 'clusterctl backup set none --yes');
  return { lab, hosts: lab.hosts.slice(0, 3), hasK3s: false };
}

async function startForCopies(release: 'trixie' | 'bookworm'): Promise<Soaked> {
  const lab = await startCluster({ ...storageLab, members: 0, tree: debianTree(release, loginPackages) });
  await Promise.all(lab.hosts.map(leaveLittleRoom));
  await formCluster(lab.hosts, storageLab);
  return await forCopies(lab);
}

export const clusters: Readonly<Record<string, Kind>> = {
  /** Three machines, with accounting. Their shared folders are a folder of this computer. */
  plain: {
    missing: () => undefined,
    async start() {
      const lab = await startCluster(usualLab);
      return { lab, hosts: lab.hosts, hasK3s: false };
    },
  },

  /** Five such machines at two sites, with k3s and simulated containers. */
  sites: {
    missing: missingK3sPackage,
    async start() {
      const prepare = async (host: Host) =>
        host.writeFile('/usr/bin/k3s', compiledK3sLauncher([host]), { mode: 0o755 });
      const lab = await startCluster({ ...twoSitesLab, prepare });
      return { lab, hosts: lab.hosts, hasK3s: true };
    },
  },

  /** Three machines with their own kernels, replicated shared folders and k3s. A fourth one is their mirror. */
  storage: {
    missing: () => missingForKernel() ?? missingForFleet() ?? missingRealK3s(),
    async start() {
      const lab = await startCluster({
        ...storageMachines,
        hosts: 4,
        diskGib: 24,
        ownKernels: { hosts: 3, memoryMib: 4096 },
      });
      const [hosts, mirror] = [lab.hosts.slice(0, 3), lab.host('node-d')];
      const site = new Site(mirror.ip);
      process.once('exit', () => site.stop());
      const prepare = await publishRealK3s(site, []);
      await site.serve(mirror);
      await Promise.all(hosts.map(prepare));
      hosts.forEach(withoutElections);
      preloadSlowDisk(hosts);
      await formCluster(hosts, storageLab);
      // Three servers would need more than two cores. The lab has no images of CoreDNS and the metrics server.
      const k3s = '.servers = 1 | .disable += ["coredns", "metrics-server"]';
      await asRoot(
        lab.host('node-a'),
        `clusterctl config show -o json | jq '.k3s |= (${k3s})' >cluster.json
clusterctl config apply -f cluster.json --yes || test $? = 6
clusterctl k3s enable`,
      );
      await waitForHealthy(lab.host('node-a'));
      // On these kernels, a job that does nothing takes about 4 s, and k3s and the agents need most of two cores.
      // Each has one core. An agent needs 8 s to start there, and squeue then shares the core with the first checks of all services.
      // The other clusters hold the product to its 5 s.
      return { lab, hosts, hasK3s: true, secondsPerJob: 15, slackMs: 15_000 };
    },
  },

  /** Three machines with their own kernels and a small replicated volume, whose copies meet the long faults. */
  copies: { missing: missingForKernel, start: () => startForCopies('trixie'), soak: soakCopies },

  /** The same on Debian 12, whose mkfs.xfs, nfsd and systemd are older. */
  'copies-debian12': { missing: missingForKernel, start: () => startForCopies('bookworm'), soak: soakCopies },

  /** The same over a real tailnet. A fourth machine has its control server. */
  'copies-tailnet': {
    missing: () => missingForKernel() ?? missingForTailnet(),
    start: async () => forCopies(await newTailnetCluster(3, leaveLittleRoom)),
    soak: soakCopies,
  },
};
