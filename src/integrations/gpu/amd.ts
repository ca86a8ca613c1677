// Reads AMD's cards from sysfs (docs.kernel.org/gpu/amdgpu).
import type { Host } from '../../host/host.ts';
import { oneLine } from '../../model/one-line.ts';
import { problemText } from '../../model/problems/catalogue.ts';
import { type Card, measured } from './card.ts';
import type { Client } from './outsiders.ts';
import { isApu, type PciGpu, sysfsText } from './pci.ts';

const noDriver = problemText('amdgpu-missing');

/** Lists AMD's cards, including those that do not work. A card computes through /dev/kfd and its render node. */
export async function amdCards(host: Host, onPci: readonly PciGpu[]): Promise<readonly Card[]> {
  const nodes = (await host.listFolder('/dev')).includes('kfd') ? await host.listFolder('/dev/dri') : [];
  const cards: Card[] = [];
  for (const node of nodes.filter(name => /^renderD\d+$/.test(name))) {
    const card = await cardAt(host, node);
    if (card) cards.push(card);
  }
  const missing = onPci.filter(
    ({ vendor, bus }) => vendor === 'amd' && !cards.some(each => [bus, ''].includes(each.bus)),
  );
  return [
    ...cards,
    ...missing.map((each): Card => ({ ...each, vendor: 'amd', file: '', problem: noDriver })),
  ];
}

async function cardAt(host: Host, node: string): Promise<Card | undefined> {
  const folder = `/sys/class/drm/${node}/device`;
  const read = (name: string) => sysfsText(host, `${folder}/${name}`);
  const uevent = await read('uevent');
  if ((await read('vendor')) !== '0x1002' || uevent.includes('DRIVER=radeon')) return undefined;
  const hex = async (name: string) => /^0x(\w+)$/.exec(await read(name))?.[1] ?? '';
  const id = await hex('device');
  const names = await sysfsText(host, '/usr/share/libdrm/amdgpu.ids');
  const name = new RegExp(`^${id},\\s*${await hex('revision')},\\s*(.*)`, 'im').exec(names)?.[1];
  const [sensor] = await host.listFolder(`${folder}/hwmon`);
  const memoryMib = measured(await read('mem_info_vram_total'), 2 ** 20);
  return {
    vendor: 'amd',
    bus: /^PCI_SLOT_NAME=(\S+)/m.exec(uevent)?.[1] ?? '',
    model: oneLine(name || (await read('product_name')) || `1002:${id}`),
    file: `/dev/dri/${node}`,
    memoryMib,
    usedMib: measured(await read('mem_info_vram_used'), 2 ** 20),
    busyPercent: measured(await read('gpu_busy_percent')),
    celsius: measured(await read(`hwmon/${sensor}/temp1_input`), 1000),
    // A processor that is newer than `isApu` still has only a small window of video memory.
    isIntegrated: isApu(`1002:${id}`) || (memoryMib !== undefined && memoryMib <= 1024),
    problem: undefined,
  };
}

const kfd = '/sys/class/kfd/kfd';

/** The processes that have memory on a card through ROCm, by device file. A desktop does not use ROCm. */
export async function amdClients(host: Host): Promise<readonly Client[]> {
  const pids = await host.listFolder(`${kfd}/proc`);
  const clients: Client[] = [];
  for (const node of pids.length > 0 ? await host.listFolder(`${kfd}/topology/nodes`) : []) {
    const read = (name: string) => sysfsText(host, `${kfd}/topology/nodes/${node}/${name}`);
    const id = await read('gpu_id');
    const minor = /^drm_render_minor (\d+)/m.exec(await read('properties'))?.[1];
    for (const pid of pids) {
      const usedMib = measured(await sysfsText(host, `${kfd}/proc/${pid}/vram_${id}`), 2 ** 20);
      if (usedMib) clients.push({ card: `/dev/dri/renderD${minor}`, pid: Number(pid), usedMib });
    }
  }
  return clients;
}
