// Asks NVIDIA's driver about its cards. Only child processes touch the driver, because it blocks its callers when a card has crashed.

import { isMissing, wasKilled } from '../../host/child-process.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { succeeds } from '../../host/run-checked.ts';
import { oneLine } from '../../model/one-line.ts';
import { problemText } from '../../model/problems/catalogue.ts';
import { type Card, measured } from './card.ts';
import type { Client } from './outsiders.ts';
import { generationOf, type PciGpu } from './pci.ts';

/** Without the persistence daemon, the driver starts each card for each query, which takes seconds on a machine with eight. */
const queryTimeoutMs = 20_000;
const options = { timeoutMs: commandTimeoutMs };
const fields =
  'index,pci.bus_id,name,memory.total,memory.used,utilization.gpu,temperature.gpu,mig.mode.current';
/** DKMS signs with this key on Ubuntu. */
const ubuntuKey = '/var/lib/shim-signed/mok/MOK.der';

export const hangText = problemText('driver-hangs');
export const noFileText = problemText('device-file-missing');
const lostText = problemText('gpu-fell-off');

/** The Xid errors after which a card needs a reset (docs.nvidia.com/deploy/xid-errors). Any program can cause others, such as 13 and 31. */
const seriousXids: Readonly<Record<string, string>> = {
  48: 'uncorrectable memory error',
  62: 'its controller has halted',
  64: 'cannot retire bad memory',
  74: 'NVLink error',
  79: 'fallen off the bus',
  95: 'uncontained memory error',
  119: 'its firmware does not answer',
  120: 'firmware error',
  140: 'unrecovered memory error',
  143: 'initialisation failed',
};

/** Converts `00000000:3B:00.0` to the kernel's form. */
const busFrom = (text: string) => /\w{4}:\w\w:\w\w\.\d/.exec(text.toLowerCase())?.[0] ?? '';

async function query(host: Host, ...more: readonly string[]) {
  const args = [`--query-gpu=${fields}`, '--format=csv,noheader,nounits', ...more];
  const { exitCode, stdout, stderr } = await host.run('nvidia-smi', args, { timeoutMs: queryTimeoutMs });
  // Error messages can appear between the rows, even with exit code 0.
  const rows = stdout.split('\n').filter(line => /^\d+, /.test(line));
  const cards = rows.map((row): Card => {
    const [index, bus = '', model = '', total, used, busy, celsius, mig] = row.split(/, */).map(oneLine);
    return {
      vendor: 'nvidia',
      bus: busFrom(bus),
      model,
      file: `/dev/nvidia${index}`,
      memoryMib: measured(total),
      usedMib: measured(used),
      busyPercent: measured(busy),
      celsius: measured(celsius),
      isDivided: mig === 'Enabled',
      problem: /GPU is lost|requires reset|Unknown Error|ERR!/.test(row) ? lostText : undefined,
    };
  });
  return { cards, exitCode, output: `${stdout}${stderr}` };
}

/** Explains why nvidia-smi did not list a card. */
async function whyUnlisted(host: Host, listing: { exitCode: number; output: string }): Promise<string> {
  const { exitCode, output } = listing;
  if (isMissing(listing)) return problemText('driver-missing');
  if (wasKilled(listing)) return hangText;
  if (/version mismatch/i.test(output)) return problemText('driver-mismatch');
  if (/Failed to initialize NVML|libnvidia-ml/.test(output) && exitCode !== 9)
    return problemText('driver-fails', { output: oneLine(output).slice(0, 80) });
  if (exitCode !== 9) return lostText;
  // The fifth byte is the value (efivarfs).
  const secureBoot = await host.readFile(
    '/sys/firmware/efi/efivars/SecureBoot-8be4df61-93ca-11d2-aa0d-00e098032b8c',
  );
  const key = (await host.readFile(ubuntuKey)) === undefined ? '/var/lib/dkms/mok.pub' : ubuntuKey;
  return secureBoot?.[4] === 1 ? problemText('driver-unsigned', { key }) : problemText('driver-not-loaded');
}

/** The device file and the model of each card that the kernel driver knows, by PCI address. nvidia-smi numbers the cards differently. */
async function knownToDriver(host: Host): Promise<ReadonlyMap<string, Partial<Card>>> {
  const { stdout } = await host.run(
    'grep',
    ['-rE', '--include=information', '^(Model|Device Minor):', '/proc/driver/nvidia/gpus'],
    options,
  );
  const known = new Map<string, Partial<Card>>();
  for (const [, bus = '', key, value = ''] of stdout.matchAll(
    /gpus\/([^/]+)\/information:([\w ]+):\s*(\w[ -~]*)/g,
  ))
    known.set(bus, {
      ...known.get(bus),
      ...(key === 'Model' ? { model: value } : { file: `/dev/nvidia${value}` }),
    });
  return known;
}

/** The first serious Xid error of each card since this boot and since `sinceS`, by PCI address. Only the kernel can write these lines. */
async function xidErrors(host: Host, sinceS: number): Promise<ReadonlyMap<string, string>> {
  const pattern = `^NVRM: Xid \\(PCI:(\\w{4}:\\w\\w:\\w\\w)[^)]*\\): (${Object.keys(seriousXids).join('|')}),`;
  const { stdout } = await host.run(
    'journalctl',
    ['--dmesg', `--since=@${sinceS}`, `--grep=${pattern}`, '--output=cat'],
    options,
  );
  const errors = [...stdout.matchAll(new RegExp(pattern, 'gm'))].toReversed();
  return new Map(
    errors.map(([, slot, xid = '']) => [
      busFrom(`${slot}.0`),
      problemText('gpu-xid', { xid, meaning: seriousXids[xid] ?? '' }),
    ]),
  );
}

/** The processes that compute, by PCI address. One that only draws is not listed. */
export async function nvidiaClients(host: Host): Promise<readonly Client[]> {
  const args = ['--query-compute-apps=gpu_bus_id,pid,used_memory', '--format=csv,noheader,nounits'];
  const { stdout } = await host.run('nvidia-smi', args, { timeoutMs: queryTimeoutMs });
  const rows = [...stdout.matchAll(/^([\w:.]+), (\d+), (.*)$/gm)];
  if (rows.length === 0) return [];
  // Only this report says which of them also draw.
  const { stdout: report } = await host.run('nvidia-smi', ['-q', '-d', 'PIDS'], {
    timeoutMs: queryTimeoutMs,
  });
  const drawing = [...report.matchAll(/Process ID +: (\d+)\s+Type +: C\+G/g)].map(([, pid]) => pid);
  return rows.map(([, bus = '', pid, used]) => ({
    card: busFrom(bus),
    pid: Number(pid),
    usedMib: measured(used),
    draws: drawing.includes(pid),
  }));
}

/** Whether an earlier query still sleeps in the driver. It cannot be killed, and each further one would join it. */
export const isStuck = async (host: Host) =>
  await succeeds(host, 'pgrep', ['--uid', '0', '--runstates', 'D', '--exact', 'nvidia-smi'], options);

/** Lists NVIDIA's cards, including those that do not work. @param sinceS Xid errors before this Unix time are ignored */
export async function nvidiaCards(
  host: Host,
  onPci: readonly PciGpu[],
  sinceS: number,
): Promise<readonly Card[]> {
  const pci = onPci.filter(each => each.vendor === 'nvidia' && generationOf(each) !== 'unsupported');
  const hasTool = (await host.which('nvidia-smi')) !== undefined;
  const all = hasTool ? await query(host) : { cards: [], exitCode: 127, output: '' };
  const files = (await host.listFolder('/dev'))
    .filter(name => /^nvidia\d+$/.test(name))
    .map(name => `/dev/${name}`);
  const unnamed = (file: string, problem: string | undefined): Card => ({
    vendor: 'nvidia',
    bus: '',
    model: '',
    file,
    problem,
  });
  // A driver can be installed without nvidia-smi. Its device files are then all that is known.
  if (!hasTool && (files.length > 0 || pci.length === 0)) return files.map(file => unnamed(file, undefined));
  const known = wasKilled(all) ? new Map<string, Partial<Card>>() : await knownToDriver(host);
  const listed = [...all.cards];
  const buses = new Set([...pci.map(({ bus }) => bus), ...known.keys()]);
  const problem = await whyUnlisted(host, all);
  // Older drivers list no card at all if one is lost.
  if (listed.length === 0 && problem === lostText)
    for (const id of buses.size > 0 ? buses : files.keys())
      listed.push(...(await query(host, `--id=${id}`)).cards);
  const cards = listed.map(card => {
    const { file = card.file } = known.get(card.bus) ?? {};
    return { ...card, file, problem: card.problem ?? (files.includes(file) ? undefined : noFileText) };
  });
  const unclaimed = () =>
    files.filter(file => ![...cards, ...known.values()].some(each => each.file === file));
  for (const bus of buses)
    if (!cards.some(each => each.bus === bus))
      cards.push({
        ...unnamed(unclaimed()[0] ?? '', problem),
        bus,
        model: pci.find(each => each.bus === bus)?.model ?? '',
        ...known.get(bus),
      });
  if (buses.size === 0) cards.push(...unclaimed().map(file => unnamed(file, problem)));
  const xids = await xidErrors(host, sinceS);
  return cards.map(card => ({
    ...card,
    file: files.includes(card.file) ? card.file : '',
    problem: xids.get(card.bus) ?? card.problem,
  }));
}
