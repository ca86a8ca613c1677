// Declares the Kubernetes integration to the agent.

import type { Host } from '../../host/host.ts';
import { versionQueryTimeoutMs } from '../../host/limits.ts';
import { tryRun } from '../../host/run-checked.ts';
import { service } from '../../model/k3s.ts';
import type { Problem } from '../../model/problems/catalogue.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import { messageOf } from '../../model/service-error.ts';
import type { Definition } from '../../reconcile/definition.ts';
import { checkpointsFixedIn } from './limits.ts';
import { folders, isImageArchive, serverToken } from './names.ts';
import { templateWarnings } from './node/power-cut.ts';
import { isUnmaintained, type Version, versionFrom } from './versions.ts';

export const k3s: Definition = {
  name: service,
  key: serverToken,
  software: {
    aboutEnabled: '`auto` uses k3s if it is installed.',
    notInstalled: newProblem('k3s-required'),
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
function runtimeWarnings(own: Version | undefined): readonly Problem[] {
  if (own && isUnmaintained(own)) return [newProblem('k3s-unmaintained', { minor: own.minor })];
  const fixed = own && checkpointsFixedIn[`1.${own.minor}`];
  if (!fixed || own.patch >= fixed) return [];
  return [newProblem('checkpoint-hole', { version: `v1.${own.minor}.${fixed}` })];
}

/** Only root can read the k3s folders. */
function cannotCheck(what: string): (error: unknown) => readonly Problem[] {
  return error => [newProblem('cannot-check', { what, cause: messageOf(error) })];
}

/** Without this check, a missing default route would go unnoticed until a pod needs a service address. */
async function routeWarnings(host: Host, timeoutMs: number): Promise<readonly Problem[]> {
  const routes = await tryRun(host, 'ip', ['route', 'show', 'default'], { timeoutMs });
  // Lines that do not begin with "default", such as "unreachable default", are routes that reject packets.
  if (routes === undefined || /^default/m.test(routes)) return [];
  return [newProblem('route-missing')];
}

/** Without internet access, k3s needs local image archives, or a private registry that is listed in registries.yaml. */
async function imageWarnings(host: Host): Promise<readonly Problem[]> {
  if ((await host.listFolder(folders.images)).some(isImageArchive)) return [];
  if ((await host.readFile(`${folders.etc}/registries.yaml`)) !== undefined) return [];
  return [newProblem('images-missing', { folder: folders.images })];
}
