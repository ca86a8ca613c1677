// Declares the Kubernetes integration to the agent.

import type { Host } from '../../host/host.ts';
import { versionQueryTimeoutMs } from '../../host/limits.ts';
import { tryRun } from '../../host/run-checked.ts';
import { service } from '../../model/k3s.ts';
import { messageOf } from '../../model/service-error.ts';
import type { Definition, Warning } from '../../reconcile/definition.ts';
import { checkpointsFixedIn } from './limits.ts';
import { folders, isImageArchive, serverToken } from './names.ts';
import { templateWarnings } from './node/power-cut.ts';
import { isUnmaintained, type Version, versionFrom } from './versions.ts';

export const k3s: Definition = {
  name: service,
  key: serverToken,
  software: {
    aboutEnabled: '`auto` uses k3s if it is installed.',
    notInstalled: 'no usable k3s binary was found. Run "apt-get install clusteros-k3s"',
    version,
    warnings: async (host, timeoutMs) => [
      ...runtimeWarnings(versionFrom((await version(host)) ?? '')),
      ...(await routeWarnings(host, timeoutMs)),
      ...(await imageWarnings(host).catch(cannotCheck('the container images'))),
      ...(await templateWarnings(host).catch(cannotCheck('the containerd template'))),
    ],
  },
  async create(context) {
    const { kubeClient } = await import('./api/kube-client.ts');
    return (await import('./k3s.ts')).k3sIntegration(context, kubeClient());
  },
};

async function version(host: Host): Promise<string | undefined> {
  const output = await tryRun(host, 'k3s', ['--version'], { timeoutMs: versionQueryTimeoutMs });
  return /^k3s version (v\d\S*)/m.exec(output ?? '')?.[1];
}

/** No setting closes these holes. The k3s of a ClusterOS release does not have them. */
function runtimeWarnings(own: Version | undefined): readonly Warning[] {
  if (own && isUnmaintained(own))
    return [[`k3s v1.${own.minor} gets no more security fixes`, 'see "Upgrade k3s" in kubernetes.md']];
  const fixed = own && checkpointsFixedIn[`1.${own.minor}`];
  if (!fixed || own.patch >= fixed) return [];
  return [
    [
      "a user's image can read every file of this machine (CVE-2026-53489)",
      `install k3s v1.${own.minor}.${fixed} or later`,
    ],
  ];
}

/** Only root can read the k3s folders. */
function cannotCheck(what: string): (error: unknown) => readonly Warning[] {
  return error => [[`cannot check ${what}: ${messageOf(error)}`, 'run this command as root']];
}

/** Without this check, a missing default route would go unnoticed until a pod needs a service address. */
async function routeWarnings(host: Host, timeoutMs: number): Promise<readonly Warning[]> {
  const routes = await tryRun(host, 'ip', ['route', 'show', 'default'], { timeoutMs });
  // Lines that do not begin with "default", such as "unreachable default", are routes that reject packets.
  if (routes === undefined || /^default/m.test(routes)) return [];
  return [
    [
      'no default route, so service addresses may be unreachable',
      'add a default route, through a dummy interface if necessary (docs.k3s.io, airgap)',
    ],
  ];
}

/** Without internet access, k3s needs local image archives, or a private registry that is listed in registries.yaml. */
async function imageWarnings(host: Host): Promise<readonly Warning[]> {
  if ((await host.listFolder(folders.images)).some(isImageArchive)) return [];
  if ((await host.readFile(`${folders.etc}/registries.yaml`)) !== undefined) return [];
  return [
    [
      `no container images in ${folders.images}, so k3s will download them`,
      `without internet access, copy k3s-airgap-images-*.tar.zst from the same k3s release to ${folders.images}`,
    ],
  ];
}
