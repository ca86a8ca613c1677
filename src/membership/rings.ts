// Chooses the neighbours that monitor each other (Rapid, section 4.1). Each member has a position on each of K hash rings, and its
// neighbours are the members before and after it on each ring. All members compute the same result.
import { fullMeshMembersMax, ringsByMembers } from './limits.ts';

/** Number of rings for a cluster of the given size. */
function ringsFor(members: number): number {
  return ringsByMembers.find(({ membersMax }) => members <= membersMax)?.rings ?? 1;
}

/** Maximum number of neighbours per member in a cluster of the given size. */
export function neighboursFor(members: number): number {
  return members <= fullMeshMembersMax
    ? Math.max(0, members - 1)
    : Math.min(members - 1, 2 * ringsFor(members));
}

const modulus = 2 ** 32;

/** Derives a hash seed from an ID. The ID is already a hash, so its first 32 bits are enough. */
function seedOf(id: string): number {
  return Number.parseInt(id.slice(0, 8), 16) >>> 0;
}

/** Computes a member's position on a ring, in [0, 2^32), using the MurmurHash3 finaliser. */
function placeOf(seed: number, ring: number): number {
  let hash = (seed ^ Math.imul(ring + 1, 0x9e3779b9)) >>> 0;
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}

/** Tracks the members known to a node, and which of them are its neighbours. */
export class Neighbourhood {
  readonly #id: string;
  /** Hash seeds of the members, keyed by ID. */
  readonly #members = new Map<string, number>();
  /** Cached result of `neighbours()`; cleared when the members change. */
  #neighbours: ReadonlySet<string> | undefined;

  constructor(id: string) {
    this.#id = id;
  }

  get size(): number {
    return this.#members.size;
  }

  has(id: string): boolean {
    return this.#members.has(id);
  }

  /** All known members except this node, in no particular order. */
  members(): Iterable<string> {
    return this.#members.keys();
  }

  /** Adds or removes a member. */
  set(id: string, present: boolean): void {
    if (id === this.#id || this.#members.has(id) === present) return;
    if (present) this.#members.set(id, seedOf(id));
    else this.#members.delete(id);
    this.#neighbours = undefined;
  }

  neighbours(): ReadonlySet<string> {
    this.#neighbours ??= nextTo(this.#id, this.#members);
    return this.#neighbours;
  }
}

/** The neighbours of `id` among `members`. `members` may include `id`. */
export function neighboursOf(id: string, members: Iterable<string>): ReadonlySet<string> {
  const others = [...members].filter(each => each !== id);
  return nextTo(id, new Map(others.map(each => [each, seedOf(each)])));
}

/** @param others hash seeds of the other members, keyed by ID */
function nextTo(id: string, others: ReadonlyMap<string, number>): ReadonlySet<string> {
  const all = others.size + 1;
  if (all <= fullMeshMembersMax) return new Set(others.keys());
  const chosen = new Set<string>();
  for (let ring = 0; ring < ringsFor(all); ring++) {
    const own = placeOf(seedOf(id), ring);
    let [next, last] = ['', ''];
    let [nextDistance, lastDistance] = [modulus, -1];
    for (const [other, seed] of others) {
      const distance = (placeOf(seed, ring) - own + modulus) % modulus;
      // IDs break ties between equal positions, so that all members agree.
      if (distance < nextDistance || (distance === nextDistance && other < next))
        [next, nextDistance] = [other, distance];
      if (distance > lastDistance || (distance === lastDistance && other > last))
        [last, lastDistance] = [other, distance];
    }
    chosen.add(next);
    chosen.add(last);
  }
  return chosen;
}
