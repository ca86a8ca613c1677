// The package clusteros-k3s for lab hosts with systemd. It has the compiled k3s, with simulated containers.
import { k3sPackage } from '../../../deploy/release/packages.ts';
import { must } from '../command.ts';
import type { Host } from '../lab/host.ts';
import type { Site } from '../release/site.ts';
import { buildFolder, isBuilt, k3sVersion, labFolder, missingForBuild } from './build.ts';

/** Returns why there is no k3s to publish; undefined if there is one. */
export function missingK3sPackage(): string | undefined {
  if (isBuilt()) return undefined;
  const missing = missingForBuild();
  return missing === ''
    ? 'k3s is not compiled yet: "make test-e2e" continues'
    : `compiling k3s needs ${missing}`;
}

/** Copies the lab's k3s to the hosts, and returns a launcher for it. It needs folders in place of the control groups, and cannot stack overlays. */
export function compiledK3sLauncher(hosts: readonly Host[], version = k3sVersion): string {
  labFolder(version);
  for (const host of hosts) must('cp', ['-a', buildFolder(version), host.outside(`/opt/${version}`)]);
  return `#!/bin/sh
case $1 in server | agent) exec unshare --mount sh -ec 'mount -t tmpfs none /sys/fs/cgroup
  mount --mkdir -t cgroup -o none,name=systemd cgroup /sys/fs/cgroup/systemd
  mount --mkdir -t tmpfs none /var/lib/rancher/k3s/agent/containerd
  exec "$0" "$@"' /opt/${version}/lab/k3s "$@" ;; esac
exec /opt/${version}/lab/k3s "$@"
`;
}

export function publishK3s(site: Site, hosts: readonly Host[], version = k3sVersion): void {
  const text = compiledK3sLauncher(hosts, version);
  site.publish('debian', [
    { ...k3sPackage('', 'all', version), entries: [{ path: '/usr/bin/k3s', text, mode: 0o755 }] },
  ]);
}
