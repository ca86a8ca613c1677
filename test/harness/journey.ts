// What the journeys in test/e2e share: steps that build on each other, and a cluster that is set up as the documentation says.
import { basename } from 'node:path';
import { after, type TestContext } from 'node:test';
import { done } from './cluster/agent-service.ts';
import { labTree, sharedPath, user } from './cluster/cluster.ts';
import { installDeb } from './cluster/installed-package.ts';
import { untilBooted } from './cluster/systemd-cluster.ts';
import type { Host } from './lab/host.ts';
import { Lab, type LabOptions } from './lab/lab.ts';
import { missingFor, missingForSystemd } from './lab/requirements.ts';
import { missingForPackage } from './package/requirements.ts';
import { testUnless } from './test-unless.ts';

const stepTimeoutMs = 1_500_000;
let lab: Lab | undefined;

/**
 * Returns a function that declares the next step of a journey. The steps after a failed one are skipped.
 * @param lacking why this journey cannot run on this computer. `make test-e2e` then fails
 * @param timeoutMs of each step
 */
export function journey(
  lacking?: string,
  timeoutMs = stepTimeoutMs,
): (title: string, run: (t: TestContext) => Promise<void>) => void {
  const missing =
    missingForSystemd() ??
    missingForPackage() ??
    missingFor({ 'mkfs.ext4': 'e2fsprogs', python3: 'python3' }) ??
    lacking;
  const test = testUnless(missing, timeoutMs);
  if (missing !== undefined) {
    test(`journey ${basename(process.argv[1] ?? '', '.test.ts')}`, () => {});
    return () => {};
  }
  after(() => lab?.stop());
  let hasFailed = false;
  return (title, run) =>
    test(title, t => {
      if (hasFailed) return t.skip('an earlier step failed');
      t.after(() => {
        hasFailed = !t.passed;
      });
      return run(t);
    });
}

/** Runs a script in root's folder, and resolves with its output. It must succeed, and has time to reach the timeouts of clusterctl. */
export const asRoot = (host: Host, script: string) =>
  done(host, ['bash', '-eo', 'pipefail', '-c', `cd /root; ${script}`], stepTimeoutMs);

export const waitForHealthy = (host: Host) => asRoot(host, 'clusterctl wait --for healthy --timeout 8m');

export async function joinCluster(host: Host, member: Host): Promise<void> {
  await asRoot(host, await asRoot(member, 'clusterctl invite'));
}

/** Boots machines that have the package, but are in no cluster yet. */
export async function newMachines(options: LabOptions): Promise<Lab> {
  lab = await Lab.start({ tree: labTree(), ownDisks: true, ...options });
  await Promise.all(lab.hosts.map(host => untilBooted(host).then(() => installDeb(host))));
  return lab;
}

/** Installs the package on `hosts` machines, and makes a cluster of the first three. */
export async function newLab(
  hosts: number,
  diskGib?: number,
  ownKernels?: LabOptions['ownKernels'],
): Promise<Lab> {
  const started = await newMachines({ hosts, diskGib, ownKernels });
  const [a, b, c] = started.hosts as [Host, Host, Host];
  await asRoot(a, 'clusterctl init --no-tailscale --no-shared-homes --no-accounting --no-mpi');
  await Promise.all([joinCluster(b, a), joinCluster(c, a)]);
  await waitForHealthy(a);
  return started;
}

/** Like {@link newLab}, with accounting, shared homes and a user. Her SSH key is /root/key on the first machine. */
export async function newFullLab(hosts: number, diskGib?: number): Promise<Lab> {
  const started = await newLab(hosts, diskGib);
  await asRoot(
    started.host('node-a'),
    `clusterctl config show -o json | jq '.slurm.accounting.enabled = true' >cluster.json
clusterctl config apply -f cluster.json --yes --timeout 3m
clusterctl home set ${sharedPath} --yes
ssh-keygen -q -t ed25519 -N '' -f key
clusterctl user add ${user} --ssh-key key.pub
clusterctl wait --for healthy`,
  );
  return started;
}
