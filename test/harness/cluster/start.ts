// The one way to start a cluster on hosts with Debian and systemd, and the labs that most tests ask for.
import { readFileSync } from 'node:fs';
import { exec } from '../exec.ts';
import { asRoot, joinCluster, stopAfterJourney, waitForHealthy } from '../journey.ts';
import { debianTree } from '../lab/debian-tree.ts';
import type { Host } from '../lab/host.ts';
import { Lab, type LabOptions } from '../lab/lab.ts';
import { explainFailure } from '../post-mortem.ts';
import { installAgents, untilHealthy } from './agent-service.ts';
import { loginPackages, preloadSlowDisk, sharedPath, user } from './cluster.ts';
import { installDeb, installPackage } from './installed-package.ts';
import { control, untilBooted } from './systemd-cluster.ts';

export interface ClusterOptions extends Partial<LabOptions> {
  /** How many of the hosts form the cluster. The others only get the package. Default: three of three. */
  readonly members?: number;
  /** Additional Debian packages, unless there is a `tree`. */
  readonly packages?: readonly string[];
  /** Set to run `clusterctl init` and the lines of `clusterctl invite`. By default, all hosts get the key and the peers, as from an image. */
  readonly usesCommands?: boolean;
  /** With `usesCommands`, the package to install instead of this checkout's. */
  readonly deb?: string;
  /** Set to run the checkout on the members. No host gets the package then. */
  readonly runsCheckout?: boolean;
  /** `path`: one folder of this computer. `replicated` needs `usesCommands` and `ownKernels`. Both add the user. */
  readonly homes?: 'path' | 'replicated';
  readonly accounting?: boolean;
  /** Puts node-a and node-e 40 ms away from the others. */
  readonly hasTwoSites?: boolean;
  /** Runs when the hosts have booted. */
  readonly beforeInstall?: (hosts: readonly Host[]) => unknown;
  /** Runs on each host before any agent starts. */
  readonly prepare?: (host: Host) => Promise<unknown>;
}

/** Shared homes, accounting and a user, whose SSH key is /root/key on the first host. The disks can be slowed down. */
export const usualLab: ClusterOptions = { homes: 'path', accounting: true, beforeInstall: preloadSlowDisk };
export const twoSitesLab: ClusterOptions = { ...usualLab, hosts: 5, members: 5, hasTwoSites: true };

/** Machines that people log in to, set up as the documentation says. A power cut loses what was not synced. */
export const bareLab: ClusterOptions = { packages: loginPackages, ownDisks: true, usesCommands: true };
export const fullLab: ClusterOptions = { ...bareLab, homes: 'path', accounting: true };
export const newMachines: ClusterOptions = { ...bareLab, members: 0 };

/** Machines with kernels of their own, and the test programs in /opt. Their disks are small, because a resync reads all of the volume. */
export const storageMachines: ClusterOptions = {
  ...newMachines,
  ownKernels: {},
  diskGib: 20,
  prepare: addTestPrograms,
};
/** The first machine serves the shared folders, and the second has the other copy. */
export const storageLab: ClusterOptions = {
  ...storageMachines,
  members: 3,
  homes: 'replicated',
  ownKernels: { memoryMib: 1536 },
};

/** Resolves when the cluster is healthy. After a failure, prints why and stops the hosts. */
export async function startCluster(options: ClusterOptions = {}): Promise<Lab> {
  const { hosts = 3, packages, tree = debianTree('trixie', packages) } = options;
  const lab = await Lab.start({ ...options, hosts, tree });
  stopAfterJourney(lab);
  try {
    await install(lab, options);
    await formCluster(lab.hosts.slice(0, options.members ?? 3), options);
    return lab;
  } catch (error) {
    await explainFailure();
    await lab.stop();
    throw error;
  }
}

async function install(lab: Lab, options: ClusterOptions): Promise<void> {
  const hosts = lab.hosts.filter(host => host.hasSystemd);
  await Promise.all(hosts.map(untilBooted));
  await options.beforeInstall?.(hosts);
  if (options.hasTwoSites) await lab.separate([lab.host('node-a'), lab.host('node-e')], 40);
  if (options.usesCommands) await Promise.all(hosts.map(host => installDeb(host, options.deb)));
  else if (!options.runsCheckout) await installPackage(hosts, options.accounting ?? false);
  for (const host of hosts) await options.prepare?.(host);
}

/** The second half of {@link startCluster}, for a test that changes its machines first. */
export async function formCluster(members: readonly Host[], options: ClusterOptions): Promise<void> {
  const [first, ...others] = members;
  if (!first) return;
  if (options.homes === 'replicated') return await formReplicated(first, others);
  if (options.usesCommands) return await formByCommands(first, others, options);
  if (options.runsCheckout) await installAgents(members);
  else
    for (const host of members)
      await exec(host, 'systemctl enable node-agent; systemctl start --no-block node-agent');
  for (const host of members) await untilHealthy(host);
  if (!options.homes) return;
  await control(first, 'home', 'set', sharedPath, '--yes');
  await exec(first, "ssh-keygen -q -t ed25519 -N '' -f /root/key");
  await control(first, 'user', 'add', user, '--ssh-key', '/root/key.pub');
  for (const host of members) await untilHealthy(host);
}

async function formByCommands(
  first: Host,
  others: readonly Host[],
  { accounting, homes }: ClusterOptions,
): Promise<void> {
  await asRoot(first, 'clusterctl init --no-tailscale --no-shared-homes --no-accounting --no-mpi');
  await Promise.all(others.map(host => joinCluster(host, first)));
  await waitForHealthy(first);
  if (accounting)
    await asRoot(
      first,
      `clusterctl config show -o json | jq '.slurm.accounting.enabled = true' >cluster.json
clusterctl config apply -f cluster.json --yes --timeout 3m`,
    );
  if (homes)
    await asRoot(
      first,
      `clusterctl home set ${sharedPath} --yes
ssh-keygen -q -t ed25519 -N '' -f key
clusterctl user add ${user} --ssh-key key.pub
clusterctl wait --for healthy`,
    );
}

export const initLine = 'clusterctl init --no-tailscale --no-accounting --no-mpi';

/** The members join one at a time, so that the second one gets the other copy. */
async function formReplicated(first: Host, others: readonly Host[]): Promise<void> {
  await asRoot(first, `${initLine}; clusterctl user add ${user}`);
  for (const host of others) await joinCluster(host, first);
  await waitForHealthy(first);
}

async function addTestPrograms(host: Host): Promise<void> {
  for (const name of ['checkpointer.py', 'knock.py', 'racing-writer.py', 'synced-writer.py'])
    host.writeFile(`/opt/${name}`, readFileSync(new URL(`../fixtures/${name}`, import.meta.url)));
  // A real machine has had its packages for longer than a few seconds.
  await exec(host, 'sync --file-system /');
}
