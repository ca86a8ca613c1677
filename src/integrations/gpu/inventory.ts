// The GPUs of this machine. The health check scans them, and SLURM, the page and the upgrade use its latest result.
import { Backoff } from '../../host/backoff.ts';
import { textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { failureUnconfined } from '../../host/systemd.ts';
import { amdCards, amdClients } from './amd.ts';
import type { Card } from './card.ts';
import { hangText, isStuck, nvidiaCards, nvidiaClients } from './nvidia.ts';
import { outsidersOf } from './outsiders.ts';
import { gpusOnPci, type PciGpu, pciFolder } from './pci.ts';

/** Contains the Unix time at which an operator last declared the cards repaired. */
export const repairedFile = '/run/clusteros-gpus-repaired';

/** The driver creates its device files at first use, which the agent's sandbox forbids. So the agent is the first user, outside of it. */
const createFiles = [
  ['nvidia-modprobe', '--unified-memory', '--create-nvidia-device-file=0'],
  ['nvidia-smi', '-L'],
];

/** Somebody who tries a script again and again keeps the card in between. Each change restarts slurmd. */
const outsiderKeptMs = 45_000;

const deviceNames = async (host: Host) =>
  (await host.listFolder('/dev')).filter(name => /^(nvidia|kfd)/.test(name)).join();

class Inventory {
  readonly #host: Host;
  readonly #creations = new Backoff(60_000, 3_600_000);
  #pci = { names: '', gpus: [] as readonly PciGpu[] };
  #latest: { readonly cards: readonly Card[]; readonly devices: string; readonly atMs: number } | undefined;
  #running: Promise<readonly Card[]> | undefined;
  #hangs = 0;
  readonly #outsiders = new Map<string, { readonly who: string; readonly atMs: number }>();

  constructor(host: Host) {
    this.#host = host;
  }

  /** The result of the latest scan, sorted by device file. */
  get latest(): readonly Card[] {
    return this.#latest?.cards ?? [];
  }

  /** Scans again if a device file has come or gone, or if the latest scan is `ageMsMax` old. */
  async cards(nowMs: number, ageMsMax = Number.POSITIVE_INFINITY): Promise<readonly Card[]> {
    const latest = this.#latest;
    if (latest?.devices === (await deviceNames(this.#host)) && nowMs - latest.atMs < ageMsMax)
      return latest.cards;
    this.#running ??= this.#scan(nowMs).finally(() => {
      this.#running = undefined;
    });
    return this.#running;
  }

  async #scan(atMs: number): Promise<readonly Card[]> {
    const host = this.#host;
    const names = (await host.listFolder(pciFolder)).join();
    if (names !== this.#pci.names) this.#pci = { names, gpus: await gpusOnPci(host) };
    const devices = await deviceNames(host);
    const found = [...(await this.#nvidia(atMs)), ...(await amdCards(host, this.#pci.gpus))];
    const cards = (await this.#withOutsiders(found, atMs)).sort((a, b) =>
      a.file.localeCompare(b.file, 'en', { numeric: true }),
    );
    this.#latest = { cards, devices, atMs };
    return cards;
  }

  async #withOutsiders(cards: readonly Card[], nowMs: number): Promise<Card[]> {
    const host = this.#host;
    const has = (wanted: Card['vendor']) =>
      cards.some(({ vendor, model, problem }) => vendor === wanted && model !== '' && problem === undefined);
    const clients = [
      ...(has('nvidia') && this.#hangs === 0 ? await nvidiaClients(host) : []),
      ...(has('amd') ? await amdClients(host) : []),
    ];
    for (const [card, who] of await outsidersOf(host, clients))
      this.#outsiders.set(card, { who, atMs: nowMs });
    for (const [card, { atMs }] of this.#outsiders)
      if (nowMs - atMs >= outsiderKeptMs) this.#outsiders.delete(card);
    return cards.map(card => {
      const seen = this.#outsiders.get(card.bus) ?? this.#outsiders.get(card.file);
      return seen ? { ...card, outsider: seen.who } : card;
    });
  }

  async #nvidia(nowMs: number): Promise<readonly Card[]> {
    const host = this.#host;
    const former = this.latest.filter(({ vendor }) => vendor === 'nvidia');
    const hung = former.map(card => ({ ...card, problem: hangText }));
    if (this.#hangs > 0 && (await isStuck(host))) return hung;
    const ask = async () =>
      nvidiaCards(host, this.#pci.gpus, Number(await textOrEmpty(host, repairedFile)) || 1);
    const cards = await ask();
    this.#hangs = cards.some(({ problem }) => problem === hangText) ? this.#hangs + 1 : 0;
    // One slow answer on a busy machine does not count.
    if (this.#hangs > 0) return former.length === 0 ? cards : this.#hangs === 1 ? former : hung;
    const lacksFiles =
      cards.some(({ file }) => file === '') || !(await deviceNames(host)).includes('nvidia-uvm');
    if (!lacksFiles || (await host.which('nvidia-smi')) === undefined || !this.#creations.tryNow(nowMs))
      return cards;
    // If this fails, the next query says why.
    for (const command of createFiles) await failureUnconfined(host, command, 30);
    return ask();
  }
}

const inventories = new WeakMap<Host, Inventory>();

export function gpusOf(host: Host): Inventory {
  const inventory = inventories.get(host) ?? new Inventory(host);
  inventories.set(host, inventory);
  return inventory;
}
