// Adds to the package list what this machine's GPUs need. The sources are added only here: on another machine, NVIDIA's repository would
// replace a working driver at the next upgrade, with one that may not know its card.

import { confMark, keepFiles, textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { systemOf } from '../../host/os-release.ts';
import { hasDesktop } from '../../host/systemd.ts';
import { ask, installedOn, refresh } from '../../integrations/apt/apt.ts';
import { chooseDriver, type Driver, type DriverChoice, toolkit } from '../../integrations/gpu/drivers.ts';
import { gpusOnPci } from '../../integrations/gpu/pci.ts';
import { sharesOf } from '../../model/division.ts';
import type { PackageSettings, Source } from '../../model/packages.ts';
import { problemText } from '../../model/problems/catalogue.ts';
import type { System } from '../../model/releases.ts';
import { ruleFor } from '../../model/shares.ts';
import type { ClusterView, ViewNode } from '../../model/view.ts';

const componentsFile = '/etc/apt/sources.list.d/clusteros-non-free.list';
const pinFile = '/etc/apt/preferences.d/clusteros-nvidia';

/** Takes only the container toolkit from NVIDIA's repository (apt_preferences(5)). */
const pinText = `${confMark}
Package: ${toolkit}* libnvidia-container*
Pin: release o=NVIDIA
Pin-Priority: 500

Package: *
Pin: release o=NVIDIA
Pin-Priority: 1
`;

/** @param ours the packages that ClusterOS has installed */
async function presentDriver(host: Host, ours: readonly string[]): Promise<Driver> {
  const modules = [...(await installedOn(host)).keys()].filter(name => /^nvidia-.*dkms/.test(name));
  const own = modules.find(name => ours.includes(name));
  if (own) return own.includes('open') ? 'open' : 'closed';
  const isForeign =
    (await host.which('nvidia-smi')) !== undefined && !ours.some(name => /^nvidia-.*dkms/.test(name));
  return modules.length > 0 || isForeign ? 'own' : 'none';
}

/** The kernel's headers must follow the same package as the kernel itself, such as linux-image-generic-hwe-24.04. */
async function kernelFlavourOf(host: Host, { release }: System): Promise<string | undefined> {
  const flavour = release?.kernelFlavour.exec(await textOrEmpty(host, '/proc/sys/kernel/osrelease'))?.[1];
  const followed = [...(await installedOn(host)).keys()].filter(name =>
    name.startsWith(`linux-image-${flavour}`),
  );
  return followed.sort().at(-1)?.slice('linux-image-'.length) ?? flavour;
}

/** Chooses this machine's driver, and prepares apt for it. @throws ServiceError */
export async function prepareDrivers(
  host: Host,
  view: ClusterView,
  node: ViewNode,
  { url, key }: NonNullable<PackageSettings['gpuDrivers']>,
  ours: readonly string[],
): Promise<DriverChoice & { readonly sources: readonly Source[] }> {
  const rule = ruleFor(view, node);
  const architecture = (await ask(host, 'dpkg', '--print-architecture')).trim();
  const system = await systemOf(host);
  const choice = chooseDriver({
    gpus: (await gpusOnPci(host)).filter(
      each => rule.gpus !== 'none' && (!each.isIntegrated || rule.integratedGpus),
    ),
    present: await presentDriver(host, ours),
    system,
    kernelFlavour: (await kernelFlavourOf(host, system)) ?? architecture,
    hasDesktop: await hasDesktop(host),
    isForPods: sharesOf(view, node)?.pods.gpus === true,
  });
  if (choice.packages.length === 0) return { ...choice, sources: [] };
  const uris = await enableComponents(host, system.release?.gpu.components ?? []);
  const hasNvidiasDriver = choice.driver === 'open' && system.release?.gpu.open?.isFromNvidia === true;
  const isWanted = hasNvidiasDriver || choice.packages.includes(toolkit);
  const isNeeded = isWanted && !uris.some(uri => uri.startsWith(url));
  if (isNeeded && key === undefined)
    return {
      ...choice,
      packages: [],
      sources: [],
      note: problemText('nvidia-key-missing'),
    };
  await keepFiles(host, { [pinFile]: isNeeded && !hasNvidiasDriver ? pinText : undefined });
  const source = {
    name: 'nvidia-driver',
    url: `${url}/${architecture === 'arm64' ? 'sbsa' : 'x86_64'}`,
    suite: './',
    components: [],
  };
  return { ...choice, sources: isNeeded && key ? [{ ...source, key }] : [] };
}

/** Adds the components with drivers and firmware to this machine's Debian mirrors. Resolves with the addresses of its own sources. */
async function enableComponents(host: Host, components: readonly string[]): Promise<readonly string[]> {
  const format = '--format=$(REPO_URI)|$(RELEASE)|$(COMPONENT)|$(SOURCESENTRY)|$(ORIGIN)';
  const list = () => ask(host, 'apt-get', 'indextargets', format, 'Identifier: Packages');
  const stale =
    components.length === 0 || (await list()).includes('|Debian\n') ? undefined : await refresh(host);
  const targets = (await list())
    .split('\n')
    .filter(line => !/clusteros-(non-free|added-nvidia-driver)/.test(line));
  const mirrors = targets
    .map(line => line.split('|'))
    .filter(([, , component, , origin]) => origin === 'Debian' && component === 'main');
  if (mirrors.length === 0 && stale) throw stale;
  const lines = new Set<string>();
  for (const [uri, suite, , entry = ''] of mirrors) {
    const missing = components.filter(
      each => !targets.some(line => line.startsWith(`${uri}|${suite}|${each}|`)),
    );
    // apt refuses two entries for one mirror with different keys.
    const keyring = /^[^#\n]*signed-by(?:=|: *)(\/[^\s\]]+)/im.exec(
      await textOrEmpty(host, entry.replace(/:\d+$/, '')),
    )?.[1];
    if (missing.length > 0)
      lines.add(`deb ${keyring ? `[signed-by=${keyring}] ` : ''}${uri} ${suite} ${missing.join(' ')}\n`);
  }
  if (
    await keepFiles(host, {
      [componentsFile]: lines.size === 0 ? undefined : `${confMark}\n${[...lines].join('')}`,
    })
  )
    await list().catch(async error => {
      await host.removeFile(componentsFile);
      throw error;
    });
  return targets.map(line => line.split('|')[0] ?? '');
}

/** Deletes the files with which `prepareDrivers` has changed what apt installs. */
export const forgetDrivers = (host: Host) =>
  keepFiles(host, { [componentsFile]: undefined, [pinFile]: undefined });
