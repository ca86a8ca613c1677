// Three machines without any of our dependencies, and a fourth that serves a release.
import assert from 'node:assert/strict';
import { storagePackages } from '../../../src/model/home.ts';
import { accountingPackages, jobPackages, mpiPackages } from '../../../src/model/releases.ts';
import { sharedPath } from '../cluster/cluster.ts';
import { untilBooted } from '../cluster/systemd-cluster.ts';
import { apptainerDependencies } from '../containers/apptainer.ts';
import { exec } from '../exec.ts';
import { treeWith } from '../lab/debian-tree.ts';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import { groundWire } from '../lab/network.ts';
import { waitFor } from '../wait-for.ts';
import { debianPackages, Site } from './site.ts';

/** What the one line may install. The libraries of clusteros-slurm come with Debian's SLURM. */
const dependencies = [
  ...'btrfs-progs iproute2 iptables libatomic1 libpam-systemd logrotate mtools munge nftables'.split(' '),
  ...'liblua5.4-0 openssh-server passwd procps rsync slurm-wlm systemd-timesyncd'.split(' '),
  ...accountingPackages,
  ...jobPackages,
  ...mpiPackages,
  ...storagePackages,
  ...apptainerDependencies,
];

export interface CleanOptions {
  /** The Debian release of each of the three machines. forky stands in for Ubuntu 26.04. */
  readonly suites?: readonly string[];
  /** What the machines have already. */
  readonly packages?: readonly string[];
  /** If false, the site has only Debian's packages, and `initLine` is empty. */
  readonly hasRelease?: boolean;
}

/** Ubuntu 26.04 has about the libraries of forky, and uses the coreutils and the sudo that are written in Rust. */
const asUbuntu = `for name in $(coreutils --list); do ln -s /usr/bin/coreutils "/usr/local/bin/$name"; done
ln -s /usr/bin/sudo-rs /usr/local/bin/sudo
printf 'ID=ubuntu\\nID_LIKE=debian\\nVERSION_ID="26.04"\\nVERSION_CODENAME=resolute\\nUBUNTU_CODENAME=resolute\\n' >/usr/lib/os-release`;

/** The line for the first machine in the output of `make release` or `make serve`. */
export const lineIn = (output: string) => /^f=.* init$/m.exec(output)?.[0] ?? '';

export async function startCleanMachines(options: CleanOptions = {}) {
  const { suites: given = ['trixie', 'trixie', 'trixie'], packages = [] } = options;
  const suites = [...given, 'trixie'];
  const treeOf = (suite: string) =>
    treeWith(suite, [
      'ca-certificates',
      'curl',
      'systemd',
      ...packages,
      ...(suite === 'forky' ? ['mount', 'rust-coreutils', 'sudo-rs'] : []),
    ]);
  const pathOf = (suite = '') => (suite === 'trixie' ? 'debian' : suite);
  const pools = [...new Set(suites)].map(
    suite => [pathOf(suite), debianPackages(treeOf(suite), dependencies)] as const,
  );
  const lab = await Lab.start({ hosts: 4, tree: suites.map(treeOf), wire: groundWire });
  const [a, b, c, server] = lab.hosts as [Host, Host, Host, Host];
  const site = new Site(server.ip);
  for (const [path, debs] of pools) site.publish(path, debs);
  const built = options.hasRelease === false ? '' : site.release({ VERSION: '0.3.0' });
  for (const [at, host] of lab.hosts.entries()) {
    await untilBooted(host);
    site.useAsMirror(host, pathOf(suites[at]));
    if (suites[at] === 'forky') await exec(host, asUbuntu);
  }
  await site.serve(server);
  const initLine = lineIn(built);
  return { lab, site, a, b, c, server, initLine };
}

/** Types a line into root's shell. `installedAtMs` is the time at which its packages were installed. */
export async function type(host: Host, line: string, onOutput: (text: string) => unknown = () => {}) {
  const child = await host.spawn(['bash', '-o', 'pipefail'], { input: `cd /root; ${line}\n` });
  const text = () => [...child.stderr, ...child.stdout].join('\n');
  let installedAtMs: number | undefined;
  const hasEnded = async () => {
    if (text().includes('The packages are installed')) installedAtMs ??= performance.now();
    await onOutput(text());
    return !child.isRunning;
  };
  await waitFor(hasEnded, { what: 'the line to end', timeoutMs: 900_000, explain: text });
  return {
    exitCode: (await child.exited).exitCode,
    text: text(),
    stdout: child.stdout.join('\n'),
    installedAtMs: installedAtMs ?? 0,
  };
}

export async function succeeds(...args: Parameters<typeof type>) {
  const result = await type(...args);
  assert.equal(result.exitCode, 0, result.text);
  return result;
}

/** These machines have no kernel of their own, so `init` cannot replicate the folders. */
export const shareFolders = (host: Host) => succeeds(host, `clusterctl home set ${sharedPath} --yes`);

export async function assertJobOnAll(host: Host): Promise<void> {
  assert.equal((await succeeds(host, 'srun -N3 hostname | sort')).stdout, 'node-a\nnode-b\nnode-c');
}
