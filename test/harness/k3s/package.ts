// The package clusteros-k3s for lab hosts with systemd. It has either the compiled k3s or the official one.
import { existsSync, mkdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { ownArchitecture } from '../../../deploy/package/architectures.ts';
import { downloadK3s } from '../../../deploy/release/downloads.ts';
import { k3sPackage, k3sReleaseUrl } from '../../../deploy/release/packages.ts';
import { must } from '../command.ts';
import type { Host } from '../lab/host.ts';
import type { Site } from '../release/site.ts';
import { buildFolder, cacheFolder, isBuilt, k3sVersion, labFolder, missingForBuild } from './build.ts';

const official = join(cacheFolder, `official-${k3sVersion}`);

/**
 * The official k3s has the real kubelet. That needs the controllers of cgroup v2 on the hosts, and changes this computer's kernel settings,
 * such as kernel.panic. So only a CI machine may run it.
 */
export function canRunOfficialK3s(): boolean {
  const file = '/sys/fs/cgroup/cgroup.subtree_control';
  const controllers = existsSync(file) ? readFileSync(file, 'utf8').split(/\s/) : [];
  return (
    process.env.CI === 'true' && ['cpu', 'cpuset', 'memory', 'pids'].every(each => controllers.includes(each))
  );
}

/** @throws BuildError if the download fails, or does not match its checksum */
export async function downloadOfficialK3s(): Promise<void> {
  mkdirSync(cacheFolder, { recursive: true });
  renameSync(await downloadK3s(k3sReleaseUrl, ownArchitecture, cacheFolder), official);
}

/** Returns why there is no k3s to publish; undefined if there is one. */
export function missingK3sPackage(): string | undefined {
  if (isBuilt() || (canRunOfficialK3s() && existsSync(official))) return undefined;
  const missing = missingForBuild();
  return missing === ''
    ? 'k3s is not compiled yet: "make test-e2e" continues'
    : `compiling k3s needs ${missing}`;
}

export function publishK3s(site: Site, hosts: readonly Host[]): void {
  if (isBuilt()) publishCompiledK3s(site, hosts, k3sVersion);
  else {
    for (const host of hosts) {
      // containerd cannot stack its overlays on the host's.
      must('env', [
        ...host.enterCommand(),
        'mount',
        '--mkdir',
        '-t',
        'tmpfs',
        'none',
        '/var/lib/rancher/k3s/agent/containerd',
      ]);
      // The kubelet does not start without the kernel's log.
      must('mknod', [host.outside('/dev/kmsg'), 'c', '1', '11']);
    }
    site.publish('debian', [k3sPackage(official, ownArchitecture)]);
  }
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

export function publishCompiledK3s(site: Site, hosts: readonly Host[], version: string): void {
  const text = compiledK3sLauncher(hosts, version);
  site.publish('debian', [
    { ...k3sPackage('', 'all', version), entries: [{ path: '/usr/bin/k3s', text, mode: 0o755 }] },
  ]);
}
