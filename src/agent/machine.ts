// Detects this machine's hardware, kernel and software versions for its member record. Omits values that cannot be read, so that the agent
// still starts on unusual hardware.

import type { Host } from '../host/host.ts';
import { versionQueryTimeoutMs } from '../host/limits.ts';
import { systemOf } from '../host/os-release.ts';
import { tryRun } from '../host/run-checked.ts';
import { gpusOnPci } from '../integrations/gpu/pci.ts';
import { machineIdentity } from '../integrations/tailscale/enrolment.ts';
import { type Facts, type GpuModel, gpuModelsMax } from '../model/facts.ts';
import { factLengthMax, gpuQueryTimeoutMs } from './limits.ts';
import { definitions } from './registry.ts';

export async function machineFacts(host: Host): Promise<Facts> {
  const [cpuinfo, meminfo, kernel, hostName, arch, os, machineId, link, versions, gpus] = await Promise.all([
    fileText(host, '/proc/cpuinfo'),
    fileText(host, '/proc/meminfo'),
    fileText(host, '/proc/sys/kernel/osrelease'),
    fileText(host, '/proc/sys/kernel/hostname'),
    outputOf(host, 'uname', ['-m'], versionQueryTimeoutMs),
    systemOf(host).then(
      ({ name, release }) => release && name,
      () => '',
    ),
    machineIdentity(host),
    linkKind(host),
    Promise.all(
      definitions.map(async ({ name, software }) => [name, printable((await software?.version(host)) ?? '')]),
    ),
    gpuModels(host),
  ]);
  const installed = versions.filter(([, version]) => version !== '');
  const facts: Facts = {
    arch: printable(arch),
    kernel: printable(kernel),
    hostName: printable(hostName),
    os: printable(os ?? ''),
    machineId,
    link,
    cores: cpuinfo.match(/^processor\s*:/gm)?.length,
    memoryMib: Math.floor(Number(/^MemTotal:\s+(\d{1,15}) kB/m.exec(meminfo)?.[1] ?? 0) / 1024),
    gpuCount: gpus.reduce((sum, { count }) => sum + count, 0),
    gpus: gpus.length > 0 ? gpus.slice(0, gpuModelsMax) : undefined,
    versions: installed.length > 0 ? Object.fromEntries(installed) : undefined,
  };
  return Object.fromEntries(Object.entries(facts).filter(([, value]) => value));
}

async function gpuModels(host: Host): Promise<GpuModel[]> {
  const [named, pci] = await Promise.all([gpusByDriver(host), gpusOnPci(host)]);
  const others = pci
    .filter(({ vendor, isIntegrated }) => !isIntegrated && (vendor !== 'nvidia' || named.length === 0))
    .map(({ vendor, model }) => ({ vendor, model: printable(model), lacksDriver: vendor === 'nvidia' }));
  const all = [...named.map(model => ({ vendor: 'nvidia', model, lacksDriver: false })), ...others];
  return [...Map.groupBy(all, ({ model }) => model).values()].flatMap(same =>
    same.slice(0, 1).map(first => ({ ...first, count: same.length })),
  );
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

/** The names of the NVIDIA GPUs, as their driver reports them; empty if nvidia-smi is missing or fails. */
async function gpusByDriver(host: Host): Promise<string[]> {
  const query = ['--query-gpu=name', '--format=csv,noheader'];
  const models = (await outputOf(host, 'nvidia-smi', query, gpuQueryTimeoutMs)).split('\n').map(printable);
  // Even with exit code 0, nvidia-smi can print error messages between the names, such as `[GPU is lost]` or `Unable to determine ...`.
  return models.filter(
    model => /^[A-Za-z0-9][^:]*$/.test(model) && !/^(no devices|unable|failed|error|warning)\b/i.test(model),
  );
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
  return (await tryRun(host, program, args, { timeoutMs })) ?? '';
}

/** Keeps only printable ASCII, because the text is displayed in terminals on other machines. */
function printable(text: string): string {
  return text
    .replace(/[^ -~]/g, '')
    .slice(0, factLengthMax)
    .trim();
}
