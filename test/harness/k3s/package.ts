// The package clusteros-k3s for lab hosts with systemd. It has the compiled k3s, with simulated containers or with real ones.

import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { k3sPackage } from '../../../deploy/release/packages.ts';
import { folders } from '../../../src/integrations/k3s/names.ts';
import { labTree } from '../cluster/cluster.ts';
import { must } from '../command.ts';
import { exec } from '../exec.ts';
import type { Host } from '../lab/host.ts';
import { debianPackages, type Site } from '../release/site.ts';
import { buildFolder, isBuilt, k3sVersion, labFolder, missingForBuild } from './build.ts';
import { type ImageName, imageArchive } from './images.ts';
import { buildRelease, isReleaseBuilt, missingForRelease } from './release.ts';

/** Returns why there is no k3s to publish; undefined if there is one. */
export function missingK3sPackage(): string | undefined {
  if (isBuilt()) return undefined;
  const missing = missingForBuild();
  return missing === ''
    ? 'k3s is not compiled yet: "make test-e2e" continues'
    : `compiling k3s needs ${missing}`;
}

/** A launcher for the lab's k3s in `folder`. It needs folders in place of the control groups, and cannot stack overlays. */
export function k3sLauncher(folder: string): string {
  return `#!/bin/sh
case $0 in */kubectl) set -- kubectl "$@" ;; esac
case $1 in server | agent) exec unshare --mount sh -ec 'mount -t tmpfs none /sys/fs/cgroup
  mount --mkdir -t cgroup -o none,name=systemd cgroup /sys/fs/cgroup/systemd
  mount --mkdir -t tmpfs none /var/lib/rancher/k3s/agent/containerd
  exec "$0" "$@"' ${folder}/k3s "$@" ;; esac
exec ${folder}/k3s "$@"
`;
}

/** Copies the lab's k3s to the hosts, and returns a launcher for it. */
export function compiledK3sLauncher(hosts: readonly Host[], version = k3sVersion): string {
  labFolder(version);
  for (const host of hosts) must('cp', ['-a', buildFolder(version), host.outside(`/opt/${version}`)]);
  return k3sLauncher(`/opt/${version}/lab`);
}

export function publishK3s(site: Site, hosts: readonly Host[], version = k3sVersion): void {
  const text = compiledK3sLauncher(hosts, version);
  site.publish('debian', [
    {
      ...k3sPackage('', 'all', { version: version.slice(1) }),
      entries: [{ path: '/usr/bin/k3s', text, mode: 0o755 }],
    },
  ]);
}

/** Returns why lab hosts cannot run real pods; undefined if they can. The release itself is built on first use. */
export const missingRealK3s = (): string | undefined =>
  missingK3sPackage() ??
  (isReleaseBuilt() || missingForRelease() === '' ? undefined : `building k3s needs ${missingForRelease()}`);

/** Publishes a k3s that runs real containers, for hosts with their own kernel. Resolves with a function that prepares such a host. */
export async function publishRealK3s(
  site: Site,
  images: readonly ImageName[],
): Promise<(host: Host) => Promise<void>> {
  allowLargeGuestProcesses();
  const release = await buildRelease(console.error);
  // An official release has ipset built in, for the network policies.
  const deb = {
    ...k3sPackage(release.program, 'all', { version: k3sVersion.slice(1) }),
    fields: { Depends: 'iptables, ipset' },
  };
  site.publish('real', [deb, ...debianPackages(labTree(), ['ipset'])]);
  const archives = [release.images, ...images.map(imageArchive)];
  for (const each of archives) symlinkSync(each, join(site.folder, basename(each)));
  return async host => {
    site.useAsMirror(host, 'real');
    const urls = archives.map(each => `${site.url}/${basename(each)}`).join(' ');
    await exec(host, `curl -sf --create-dirs --output-dir ${folders.images} --remote-name-all ${urls}`);
    // The addresses of services need a default route.
    await exec(host, 'ip route replace default dev eth0');
  };
}

/** For the only server of a cluster. On a slow kernel, it would lose its own elections, and exit. */
export function withoutElections(host: Host): void {
  const alone = ['controller-manager', 'scheduler', 'cloud-controller-manager'].map(
    each => `--kube-${each}-arg=leader-elect=false`,
  );
  const dropIn = `[Service]\nExecStart=\nExecStart=/usr/bin/k3s server ${alone.join(' ')}\n`;
  host.writeFile('/etc/systemd/system/k3s.service.d/alone.conf', dropIn);
}

/** The default of systemd 256 and later. */
const mapCountMin = 1_048_576;

/** Each scattered page of a guest's process is a mapping on this computer. With Debian 12's limit, k3s crashes or hangs at 500 MB. */
function allowLargeGuestProcesses(): void {
  const file = '/proc/sys/vm/max_map_count';
  if (Number(readFileSync(file, 'utf8')) >= mapCountMin) return;
  console.error(`raising vm.max_map_count of this computer to ${mapCountMin} until it boots again`);
  writeFileSync(file, String(mapCountMin));
}
