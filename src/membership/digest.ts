// Digests of the member table, for anti-entropy: equal tables have equal digests. The hash is not cryptographic, because a collision only
// delays an update.
import { digestBuckets } from './limits.ts';
import type { MemberRecord } from './member.ts';

// The 32-bit FNV-1a hash.
function fnv1a(text: string, offset: number): number {
  let hash = offset;
  for (let i = 0; i < text.length; i++) {
    hash ^= text.charCodeAt(i);
    hash = Math.imul(hash, 0x01000193);
  }
  return hash >>> 0;
}

const modulus = 2 ** 52;

/**
 * Hashes the fields that must match on all nodes. The `dead` state is excluded, because each node derives it from the accusations. The
 * result has 52 bits, so that a double can represent it exactly.
 */
function weightOf({ id, epoch, incarnation, boot, state, accusations }: MemberRecord): number {
  const accusers = accusations.map(({ observer, evidence }) => `${observer}${evidence}`).join();
  const text = `${id}/${epoch}/${incarnation}/${boot}/${state === 'left'}/${accusers}`;
  return (fnv1a(text, 0x811c9dc5) & 0xfffff) * 2 ** 32 + fnv1a(text, 0x050c5d1f);
}

export function bucketOf(id: string): number {
  return Number.parseInt(id.slice(0, 4), 16) % digestBuckets;
}

export class TableDigest {
  readonly #buckets: number[] = Array.from({ length: digestBuckets }, () => 0);

  /** The digest of each bucket, in [0, 2^52). The digests do not depend on the order in which records were added. */
  get buckets(): readonly number[] {
    return this.#buckets;
  }

  total(): number {
    return this.#buckets.reduce((sum, each) => (sum + each) % modulus, 0);
  }

  replace(before: MemberRecord | undefined, after: MemberRecord | undefined): void {
    // Each sum stays below 2^53 and is therefore exact.
    if (before) this.#shift(before.id, modulus - weightOf(before));
    if (after) this.#shift(after.id, weightOf(after));
  }

  #shift(id: string, by: number): void {
    const bucket = bucketOf(id);
    this.#buckets[bucket] = ((this.#buckets[bucket] ?? 0) + by) % modulus;
  }
}
