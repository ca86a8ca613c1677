// Detects this machine's hardware, kernel and software versions for its member record. Omits values that cannot be read, so that the agent
// still starts on unusual hardware.

import type { Host } from '../host/host.ts';
import { versionQueryTimeoutMs } from '../host/limits.ts';
import { systemOf } from '../host/os-release.ts';
import { gpusOnPci } from '../integrations/gpu/pci.ts';
import { machineIdentity } from '../integrations/tailscale/enrolment.ts';
import { gpuQueryTimeoutMs, machineCapabilitiesMax, machineCapabilityLengthMax } from './limits.ts';
import { definitions } from './registry.ts';

type Fact = readonly [name: string, value: string | number | undefined];

interface Gpu {
  readonly vendor: string;
  /** Name from the driver, or PCI IDs such as `10de:20b0`. */
  readonly model: string;
}

/** Returns sorted strings such as `arch=x86_64`, `cores=8`, `gpu=nvidia:NVIDIA A100-SXM4-40GB`, `gpus=2` and `kernel=6.1.0-18-amd64`. */
export async function machineCapabilities(host: Host): Promise<string[]> {
  const [cpuinfo, meminfo, kernel, arch, machine, link, versions, nvidia, pci] = await Promise.all([
    fileText(host, '/proc/cpuinfo'),
    fileText(host, '/proc/meminfo'),
    fileText(host, '/proc/sys/kernel/osrelease'),
    outputOf(host, 'uname', ['-m'], versionQueryTimeoutMs),
    machineIdentity(host),
    linkKind(host),
    Promise.all(
      definitions.map(async ({ name, software }): Promise<Fact> => [name, await software?.version(host)]),
    ),
    gpusByDriver(host),
    gpusOnPci(host).then(all => all.filter(each => !each.isIntegrated)),
  ]);
  const gpus = nvidia.length > 0 ? [...nvidia, ...pci.filter(({ vendor }) => vendor !== 'nvidia')] : pci;
  const facts: Fact[] = [
    ['cores', cpuinfo.match(/^processor\s*:/gm)?.length],
    ['memory-mib', Math.floor(Number(/^MemTotal:\s+(\d+) kB/m.exec(meminfo)?.[1] ?? 0) / 1024)],
    ['arch', arch],
    ['kernel', kernel],
    [
      'os',
      await systemOf(host).then(
        ({ name, release }) => release && name,
        () => undefined,
      ),
    ],
    ['machine', machine],
    ['link', link],
    ['gpus', gpus.length],
    ...versions,
    ...gpus.map(({ vendor, model }): Fact => ['gpu', `${vendor}:${model}`]),
  ];
  const texts = facts.flatMap(([name, value]) => {
    const cleaned = printable(String(value || ''));
    return cleaned === '' ? [] : [`${name}=${cleaned}`.slice(0, machineCapabilityLengthMax).trim()];
  });
  // GPU models come last, so that truncating the list never drops other capabilities.
  return [...new Set(texts)].slice(0, machineCapabilitiesMax).sort();
}

/** Whether the default route uses a wired or a wireless interface; undefined if unknown. */
async function linkKind(host: Host): Promise<'wired' | 'wireless' | undefined> {
  const routes = (await fileText(host, '/proc/net/route')).split('\n').map(line => line.split(/\s+/));
  // Columns: interface, destination, gateway, flags, reference count, use, metric.
  const defaults = routes.filter(([, destination]) => destination === '00000000');
  const [best] = defaults.sort((a, b) => Number(a[6]) - Number(b[6]));
  const device = best?.[0] ?? '';
  if (!/^[\w.-]+$/.test(device)) return undefined;
  const facts = await host.listFolder(`/sys/class/net/${device}`);
  if (facts.some(fact => fact === 'wireless' || fact === 'phy80211')) return 'wireless';
  return facts.includes('device') ? 'wired' : undefined;
}

/** The NVIDIA GPUs, with the names that their driver reports; empty if nvidia-smi is missing or fails. */
async function gpusByDriver(host: Host): Promise<Gpu[]> {
  const query = ['--query-gpu=name', '--format=csv,noheader'];
  const models = (await outputOf(host, 'nvidia-smi', query, gpuQueryTimeoutMs)).split('\n').map(printable);
  // Even with exit code 0, nvidia-smi can print error messages between the names, such as `[GPU is lost]` or `Unable to determine ...`.
  const names = models.filter(
    model => /^[A-Za-z0-9][^:]*$/.test(model) && !/^(no devices|unable|failed|error|warning)\b/i.test(model),
  );
  return names.map(model => ({ vendor: 'nvidia', model }));
}

/** Content of a file, trimmed; empty if it cannot be read. */
async function fileText(host: Host, path: string): Promise<string> {
  const bytes = await host.readFile(path).catch(() => undefined);
  return new TextDecoder().decode(bytes).trim();
}

/** Output of a program; empty if the program fails. */
async function outputOf(
  host: Host,
  program: string,
  args: readonly string[],
  timeoutMs: number,
): Promise<string> {
  const { exitCode, stdout } = await host.run(program, args, { timeoutMs });
  return exitCode === 0 ? stdout : '';
}

/** Keeps only printable ASCII, because the text is displayed in terminals on other machines. */
function printable(text: string): string {
  return text.replace(/[^ -~]/g, '').trim();
}
