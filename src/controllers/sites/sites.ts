// The sites controller: each member finds out which others are near, and how far away the shared folders are (src/model/sites.ts).
import { z } from 'zod';
import { textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { isHere } from '../../model/drains.ts';
import { storageInUse, storageMembers } from '../../model/home.ts';
import type { Problem } from '../../model/problems/catalogue.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import type { ServiceReport } from '../../model/report.ts';
import { withProblems } from '../../model/report.ts';
import { farMs, isMeasuring, landmarksFor, service, sitesOf } from '../../model/sites.ts';
import type { ClusterView, ViewNode } from '../../model/view.ts';
import type { Controller, RoleGroup } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { readyReport } from '../../reconcile/reconciler.ts';

/** A queue or a relay can make a round trip longer, but nothing makes it shorter. So the least of this many counts. */
const samplesKept = 5;
/** A new member decides that it is alone after this many measurements. Tailscale needs a few seconds to find a direct path. */
const samplesMin = 3;
/** A site is far if this many of its members are. One of them may just have bad WiFi, or be behind a relay. */
const witnessesMax = 3;
const firstIntervalMs = 1500;
const intervalMs = 60_000;
const timeoutMs = 2000;
const nfsPort = 2049;

export function sitesController({ dataDir, isOnLoopback }: Pick<Context, 'dataDir' | 'isOnLoopback'>) {
  const file = `${dataDir}/near.json`;
  return {
    name: service,
    capabilities: async () => ['measures-distance'],
    // A restart must not change a site.
    async facts(host) {
      const saved = await savedIn(host, file);
      return saved ? { near: saved.near ?? '' } : {};
    },
    roleGroups: [isOnLoopback ? noDistances : new Distances(file)],
  } satisfies Controller;
}

/** All members on a loopback address are on one machine. */
const noDistances: RoleGroup = { name: 'distance', pass: async () => [readyReport(service, 'distance')] };

export const savedShape = z.object({ near: z.hex().max(32).exactOptional() });
type Saved = z.infer<typeof savedShape>;

/** A damaged file is like none: the member measures again. */
const savedIn = (host: Host, file: string): Promise<Saved | undefined> =>
  textOrEmpty(host, file)
    .then(text => savedShape.parse(JSON.parse(text)))
    .catch(() => undefined);

export class Distances implements RoleGroup {
  readonly name = 'distance';
  /** Has the last result, because the member that is near may be off when this agent starts. */
  readonly #file: string;
  /** The latest round-trip times by HOST:PORT. A failed attempt counts as infinite. */
  #samples = new Map<string, { readonly atMs: number; readonly all: readonly number[] }>();
  #isUnsure = false;

  constructor(file: string) {
    this.#file = file;
  }

  needsPassSoon = () => this.#isUnsure;
  restMs = () => intervalMs;

  async pass(host: Host, view: ClusterView): Promise<readonly ServiceReport[]> {
    const own = view.nodes.find(({ id }) => id === view.self.id);
    const report = readyReport(service, this.name);
    if (!own) return [];

    this.#isUnsure = false;
    const asked = new Set<string>();
    const measure = (address: string) => {
      asked.add(address);
      return this.#leastMs(host, address, view.nowMs);
    };
    const saved = await savedIn(host, this.#file);
    const near = await this.#near(view, own, saved, measure);
    const isKnown = saved !== undefined || near !== undefined || !this.#isUnsure;
    const storageMs = await farthestCopyMs(view, measure);
    this.#samples = new Map([...this.#samples].filter(([address]) => asked.has(address)));
    if (!isKnown)
      return [{ ...report, state: 'starting', detail: 'measuring the distance to the other machines' }];
    if (!saved || saved.near !== near)
      await host.writeFile(this.#file, JSON.stringify({ near }), { mode: 0o600 });
    return [withProblems({ ...report, status: near ? { near } : {} }, slownessOf(storageMs))];
  }

  /** Returns the ID of a landmark that is near. It stays the same until it is seen to be far. */
  async #near(view: ClusterView, own: ViewNode, saved: Saved | undefined, measure: Measure) {
    const former = saved?.near;
    const hasDecided = saved !== undefined;
    const landmarks = landmarksFor(view.nodes, own);
    const kept = landmarks.find(({ id }) => id === former);
    const isAt = async (node: ViewNode) => {
      const tookMs = isHere(node) ? await measure(node.address) : undefined;
      return tookMs === undefined ? undefined : tookMs < farMs;
    };
    // After a boot, the path often leads through a relay at first, and a wrong site can move a copy of the shared folders.
    if (kept && ((await isAt(kept)) !== false || this.#answersOf(kept.address) < samplesKept)) return former;
    const sites = sitesOf(view);
    /** The site of each member that was seen to be far, if that member knows it. */
    const tried: (number | undefined)[] = [];
    for (const each of landmarks.filter(isHere)) {
      const site = isMeasuring([each]) ? undefined : sites.get(each.id);
      if (site !== undefined && tried.filter(its => its === site).length >= witnessesMax) continue;
      const isNear = await isAt(each);
      if (isNear) return each.id;
      if (isNear === false) tried.push(site);
    }
    if (this.#isUnsure) return kept?.id;
    // A firewall is no reason for a site of its own.
    return tried.length > 0 || (hasDecided && former === undefined) ? undefined : landmarks[0]?.id;
  }

  #answersOf = (address: string) => this.#samples.get(address)?.all.filter(Number.isFinite).length ?? 0;

  /** Returns undefined while it is unknown whether the address is near. */
  async #leastMs(host: Host, address: string, nowMs: number): Promise<number | undefined> {
    let { atMs = Number.NEGATIVE_INFINITY, all = [] } = this.#samples.get(address) ?? {};
    const isNew = () => all.length < samplesMin && Math.min(...all) >= farMs;
    if (nowMs - atMs >= (isNew() ? firstIntervalMs : 0.9 * intervalMs)) {
      const { hostname, port } = new URL(`tcp://${address}`);
      const tookMs = await host.roundTripMs(hostname.replace(/[[\]]/g, ''), Number(port), timeoutMs);
      all = [...all, tookMs ?? Number.POSITIVE_INFINITY].slice(-samplesKept);
      this.#samples.set(address, { atMs: nowMs, all });
    }
    this.#isUnsure ||= isNew();
    const leastMs = Math.min(...all);
    return isNew() || !Number.isFinite(leastMs) ? undefined : leastMs;
  }
}

type Measure = (address: string) => Promise<number | undefined>;

/** Each write waits for all copies. Resolves with 0 if none is far. The result is rounded, so that the report rarely changes. */
async function farthestCopyMs(view: ClusterView, measure: Measure): Promise<number> {
  const storage = storageInUse(view);
  const server = /^(.+):\//.exec(storage)?.[1];
  const copies = storage === 'replicated' ? storageMembers(view) : [];
  const addresses = server
    ? [`${server.includes(':') ? `[${server}]` : server}:${nfsPort}`]
    : copies.filter(each => isHere(each) && each.id !== view.self.id).map(({ address }) => address);
  const mostMs = Math.max(0, ...(await Promise.all(addresses.map(measure))).map(each => each ?? 0));
  return mostMs < farMs ? 0 : Math.round(mostMs / 10) * 10;
}

function slownessOf(storageMs: number): Problem | undefined {
  return storageMs === 0 ? undefined : newProblem('home-far', { ms: storageMs });
}
