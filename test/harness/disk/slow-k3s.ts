// Lets the real k3s run on an emulated machine without internet access.
import type { DiskMachine } from './disk-machine.ts';
import { kubernetesTimeoutMs } from './limits.ts';

/**
 * k3s skips a packaged component if there is a file with the suffix .skip next to its manifest (docs.k3s.io,
 * installation/packaged-components). The container images of these components are not available offline.
 */
const skippedManifests = ['coredns.yaml', 'metrics-apiservice.yaml', 'metrics-server-deployment.yaml'].map(
  name => `/var/lib/rancher/k3s/server/manifests/${name}.skip`,
);

/**
 * A k3s server exits if one of its components does not renew its leader lease within seconds, which can happen on an emulated processor. A
 * single server needs no leader election, so this systemd drop-in disables it where possible, and extends the other leases.
 */
const serverDropIn = `[Service]
Environment=CATTLE_ELECTION_LEASE_DURATION=10m CATTLE_ELECTION_RENEW_DEADLINE=9m
ExecStart=
ExecStart=/usr/local/bin/k3s server ${['controller-manager', 'cloud-controller-manager', 'scheduler']
  .map(part => `--kube-${part}-arg=leader-elect=false`)
  .join(' ')}
`;

export const machineFiles = {
  '/etc/systemd/system/k3s.service.d/20-slow-machine.conf': serverDropIn,
  ...Object.fromEntries(skippedManifests.map(path => [path, ''])),
};

/**
 * Repeats `command` until it succeeds. The loop runs on the machine, because repeated SSH commands would keep an emulated machine too busy
 * to make progress. The pause is long, because even kubectl uses a lot of CPU time there.
 */
export async function until(machine: DiskMachine, what: string, command: string): Promise<void> {
  const seconds = kubernetesTimeoutMs / 1000;
  const loop = `until ${command}; do sleep 10; done > /dev/null 2>&1`;
  const { exitCode } = await machine.run(['timeout', String(seconds), 'sh', '-c', loop], {
    timeoutMs: kubernetesTimeoutMs + 60_000,
  });
  if (exitCode !== 0) throw new Error(`timeout after ${seconds} s while waiting for ${what}`);
}
