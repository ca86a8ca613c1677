// Tests the capabilities that machines report: typical machines, machines with invalid data, and the machine that runs the test.

import assert from 'node:assert/strict';
import { machine, release } from 'node:os';
import { test } from 'node:test';
import { factLengthMax, gpuQueryTimeoutMs } from '../../../src/agent/limits.ts';
import { machineFacts } from '../../../src/agent/machine.ts';
import { type Outcome, realHost } from '../../../src/host/host.ts';
import { versionQueryTimeoutMs } from '../../../src/host/limits.ts';
import { slurmCapabilities } from '../../../src/integrations/slurm/capabilities.ts';
import { type Facts, gpuModelsMax } from '../../../src/model/facts.ts';
import { MemoryHost, SlurmWorld } from '../host/memory-host.ts';

interface Machine {
  /** PCI devices in the form `address class vendor device`. */
  readonly devices?: readonly string[];
  /** Outputs of the installed programs. */
  readonly programs?: Readonly<Record<string, string | Partial<Outcome>>>;
  readonly files?: Readonly<Record<string, string>>;
}

function machineWith({ devices = [], programs = {}, files = {} }: Machine): MemoryHost {
  const host = new SlurmWorld().addHost('atlas', '100.64.0.1');
  for (const program of ['slurmd', 'slurmctld', 'scontrol']) host.programs.delete(program);
  for (const [name, output] of Object.entries(programs))
    host.programs.set(name, () => (typeof output === 'string' ? { stdout: output } : output));
  for (const each of devices) {
    const [address, kind = '', vendor, id = ''] = each.toUpperCase().split(' ');
    const alias = `pci:v0000${vendor}d0000${id}sv00001028sd00000A88bc${kind.slice(0, 2)}sc${kind.slice(2, 4)}i00\n`;
    host.put(`/sys/bus/pci/devices/${address?.toLowerCase()}/modalias`, alias);
  }
  for (const [path, content] of Object.entries(files)) host.put(path, content);
  return host;
}

const plain = { hostName: 'atlas', arch: 'x86_64', cores: 2, kernel: '6.1.0-18-amd64', memoryMib: 7946 };
const cards = (vendor: string, model: string, count = 1, lacksDriver = false) => ({
  vendor,
  model,
  count,
  lacksDriver,
});
const a100 = '0000:3b:00.0 030200 10de 20b0';
const twoA100 = [a100, '0000:af:00.0 030200 10de 20b0'];
const mi210 = '0000:21:00.0 038000 1002 740f';
const route = (device: string, metric: number) =>
  `${device}\t00000000\t0100A8C0\t0003\t0\t0\t${metric}\t00000000\t0\t0\t0\n`;
const network = (...routes: readonly string[]) => ({
  '/proc/net/route': `Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\n${routes.join('')}`,
  '/sys/class/net/wlp2s0/phy80211/index': '0\n',
  '/sys/class/net/enp1s0/device/vendor': '0x8086\n',
  '/sys/class/net/br0/bridge/stp_state': '0\n',
});

/** The machine, and the facts that it reports in addition to `plain`. */
const cases: Readonly<Record<string, readonly [Machine, Facts]>> = {
  'a machine without GPUs reports its cores, memory, kernel and architecture': [{}, {}],
  'a default route over Wi-Fi': [{ files: network(route('wlp2s0', 600)) }, { link: 'wireless' }],
  'the default route with the lowest metric counts': [
    { files: network(route('wlp2s0', 600), route('enp1s0', 100)) },
    { link: 'wired' },
  ],
  'the link behind a bridge is unknown': [{ files: network(route('br0', 0)) }, {}],
  'two identical NVIDIA cards have one name': [
    { devices: twoA100, programs: { 'nvidia-smi': 'NVIDIA A100-SXM4-40GB\nNVIDIA A100-SXM4-40GB\n' } },
    { gpuCount: 2, gpus: [cards('nvidia', 'NVIDIA A100-SXM4-40GB', 2)] },
  ],
  'cards of different vendors are counted together': [
    { devices: [a100, mi210], programs: { 'nvidia-smi': 'NVIDIA A100-SXM4-40GB\n' } },
    { gpuCount: 2, gpus: [cards('nvidia', 'NVIDIA A100-SXM4-40GB'), cards('amd', '1002:740f')] },
  ],
  'AMD and Intel cards are found on the PCI bus, and other devices are ignored': [
    {
      devices: [
        '0000:03:00.0 030000 8086 56a0', // Intel Arc A770
        '0000:05:00.0 120000 1002 74a1', // AMD Instinct MI300X, a "processing accelerator"
        '0000:00:02.0 030000 8086 3e9b', // Intel UHD 630, integrated
        '0000:00:02.1 038000 8086 2a43', // the second function of an old integrated Intel GPU
        '0000:00:01.0 030000 1234 1111', // QEMU
        '0000:00:04.0 038000 1af4 1050', // virtio
        '0000:00:0f.0 030000 15ad 0405', // VMware
        '0000:07:00.0 030000 1a03 2000', // ASPEED, a remote console
        '0000:3b:00.1 040300 10de 1aef', // the audio function of an NVIDIA card
        '0000:00:0b.0 120000 8086 7d1d', // an Intel NPU
        '0000:00:1f.6 020000 8086 15bb', // a network card
      ],
    },
    { gpuCount: 2, gpus: [cards('intel', '8086:56a0'), cards('amd', '1002:74a1')] },
  ],
  'the versions of SLURM and k3s': [
    {
      programs: {
        slurmd: 'Usage: slurmd\n',
        slurmctld: 'slurm-wlm 22.05.8\n',
        k3s: 'k3s version v1.30.4+k3s1 (98262b5d)\ngo version go1.22.5\n',
      },
    },
    { versions: { k3s: 'v1.30.4+k3s1', slurm: '22.05.8' } },
  ],
  'versions of a release candidate': [
    { programs: { scontrol: 'slurm 24.05.0-0rc1\n' } },
    { versions: { slurm: '24.05.0-0rc1' } },
  ],
  'unknown versions are omitted': [{ programs: { slurmd: 'a wrapper', scontrol: '\0', k3s: 'v1' } }, {}],
};
for (const [title, [given, expected]] of Object.entries(cases))
  test(title, async () => {
    assert.deepEqual(await machineFacts(machineWith(given)), { ...plain, ...expected });
  });

test('without usable output from nvidia-smi, NVIDIA cards are reported with their PCI IDs', async () => {
  for (const output of [
    { exitCode: 127 },
    {
      exitCode: -1,
      stdout: 'NVIDIA A',
      stderr: 'nvidia-smi did not finish within 5000 ms',
      hasTimedOut: true as const,
    },
    {
      exitCode: 9,
      stdout: "NVIDIA-SMI has failed because it couldn't communicate with the NVIDIA driver.\n",
    },
    'No devices were found\n',
    'Unable to determine the device handle for GPU0000:3B:00.0: Unknown Error\n',
    '[GPU is lost]\n',
    '\0\u001b[31m\n\n\t\n',
  ]) {
    const host = machineWith({ devices: twoA100, programs: { 'nvidia-smi': output } });
    const expected = { ...plain, gpuCount: 2, gpus: [cards('nvidia', '10de:20b0', 2, true)] };
    assert.deepEqual(await machineFacts(host), expected, JSON.stringify(output));
  }
});

test('every program has a time limit, and different programs run at the same time', async () => {
  const timeouts: Record<string, number> = {};
  const all = Promise.withResolvers<void>();
  const run = async (program: string, _args: readonly string[], { timeoutMs }: { timeoutMs: number }) => {
    timeouts[program] = timeoutMs;
    if (Object.keys(timeouts).length === 4) all.resolve();
    await all.promise;
    return { exitCode: -1, stdout: '', stderr: '' };
  };
  await machineFacts(Object.assign(machineWith({}), { run }));
  const { 'nvidia-smi': gpus, ...versions } = timeouts;
  assert.equal(gpus, gpuQueryTimeoutMs);
  assert.deepEqual(new Set(Object.values(versions)), new Set([versionQueryTimeoutMs]));
});

test('detection starts no daemon, and the SLURM integration detects its own capabilities', async () => {
  const host = new SlurmWorld().addHost('atlas', '100.64.0.1');
  host.put('/etc/slurm/slurm.conf', 'SlurmctldHost=atlas(100.64.0.1)\n');
  assert.deepEqual(await machineFacts(host), { ...plain, versions: { slurm: '22.05.8' } });
  assert.equal(host.processes.size, 0);
  assert.deepEqual(await slurmCapabilities(host), ['slurm-controller', 'slurm-worker']);
});

test('invalid data is omitted or cleaned, and causes no error', async () => {
  const host = machineWith({
    devices: ['0000:01:00.0 nonsense 10de 20b0', '0000:02:00.0 030200 10de', mi210],
    programs: { uname: { exitCode: 1, stdout: 'x86_64\n' } },
    files: {
      '/proc/cpuinfo': '\0\u00ff',
      '/proc/meminfo': 'MemTotal: much kB\n',
      '/proc/sys/kernel/osrelease': `6.1\u001b]0;x\u0007\u202e\n${'y'.repeat(500)}`,
    },
  });
  const kernel = `6.1]0;x${'y'.repeat(500)}`.slice(0, factLengthMax);
  assert.deepEqual(await machineFacts(host), {
    gpuCount: 1,
    gpus: [cards('amd', '1002:740f')],
    kernel,
    hostName: 'atlas',
  });
  const readFile = async () => {
    throw new Error('EACCES');
  };
  assert.deepEqual(await machineFacts(Object.assign(new MemoryHost(), { readFile })), {});
});

test('two hundred GPUs neither exceed the size limit of the member record nor displace the other facts', async () => {
  const devices = Array.from({ length: 200 }, (_, i) => `${1000 + i}:01:00.0 030200 10de ${2000 + i}`);
  const { gpus, ...others } = await machineFacts(machineWith({ devices }));
  assert.equal(gpus?.length, gpuModelsMax);
  assert.deepEqual(others, { ...plain, gpuCount: 200 });
  const named = await machineFacts(machineWith({ programs: { 'nvidia-smi': 'Card '.repeat(100_000) } }));
  assert.equal(named.gpus?.[0]?.model.length, factLengthMax);
});

test('this machine reports the values of its operating system', async () => {
  const { cores = 0, memoryMib = 0, arch, kernel } = await machineFacts(realHost());
  assert.ok(cores > 0 && memoryMib > 0);
  assert.deepEqual([arch, kernel], [machine(), release()]);
});
