// What private ports need from tailscaled: it knows the users' own computers, and its own connections must not count as root's.

import { confMark } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { keepUnits } from '../../host/systemd.ts';
import { distrustChain } from '../../integrations/nftables/private-ports.ts';
import { deleteTable, Table } from '../../integrations/nftables/table.ts';
import { type LocalApi, LocalApiError } from '../../integrations/tailscale/local-api.ts';
import { currentAccessIn } from '../../model/access.ts';
import type { ClusterView } from '../../model/view.ts';
import { type LinkedDevice, linkedDevices } from './owners.ts';

/** nft refuses a rule whose control group does not exist, as at boot. So this one cannot be part of the saved table. */
const table = 'inet clusteros_tailscaled';
/** The control groups of each unit. Our package moves tailscaled to clusteros.slice, from its next start on. */
const places = [
  { unit: 'tailscaled.service', slices: ['clusteros.slice', 'system.slice'] },
  { unit: 'snap.tailscale.tailscaled.service', slices: ['system.slice'] },
] as const;
const dropInOf = (unit: string) => `/etc/systemd/system/${unit}.d/clusteros-ports.conf`;
const scriptFor = (slice: string, unit: string) =>
  `table ${table}; delete table ${table}; table ${table} { ${distrustChain(`${slice}/${unit}`)}; }`;

export class Tailscaled {
  readonly #api: LocalApi;
  readonly #table = new Table(table);

  constructor(api: LocalApi) {
    this.#api = api;
  }

  /** tailscaled runs as root, but connects for any user: with `tailscale nc`, or for a tunnel of Tailscale SSH. @throws ServiceError */
  async distrust(host: Host): Promise<void> {
    for (const { unit, slices } of places)
      for (const slice of slices) {
        if (!(await host.listFolder(`/sys/fs/cgroup/${slice}`)).includes(unit)) continue;
        await this.#table.keep(host, `${scriptFor(slice, unit)}\n`);
        // The kernel knows the control group by its ID, which is new at each start.
        const dropIn = `${confMark}\n[Service]\nExecStartPre=-nft '${scriptFor(slices[0], unit)}'\n`;
        await keepUnits(host, { [dropInOf(unit)]: dropIn });
        return;
      }
  }

  /** @throws ServiceError */
  async trustAgain(host: Host): Promise<void> {
    await keepUnits(host, Object.fromEntries(places.map(({ unit }) => [dropInOf(unit), undefined])));
    await deleteTable(host, table);
  }

  async linkedDevices(view: ClusterView): Promise<readonly LinkedDevice[]> {
    const access = currentAccessIn(view);
    const isOnTailnet = view.nodes.some(({ id, facts }) => id === view.self.id && facts.tailnetDevice);
    if (!isOnTailnet || !access.entries.some(({ account }) => account)) return [];
    try {
      return linkedDevices(await this.#api.status(), access, view.nodes);
    } catch (error) {
      // The agent's own watcher reports a tailscaled that does not answer. Until then, nobody's computer is known.
      if (error instanceof LocalApiError) return [];
      throw error;
    }
  }
}
