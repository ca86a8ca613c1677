// Manages the cluster keys that this node knows. A peer with the current key has full access. A peer with an old key or a ticket can only
// fetch the current key.
import { createHmac, hkdfSync } from 'node:crypto';
import { SerialQueue } from '../../host/serial.ts';
import { remembered } from '../../model/remembered.ts';
import type { ClusterState } from '../../model/state/cluster-state.ts';
import { formerKeysMax, nextKeysMax } from '../limits.ts';
import { clusterKeyBytes } from './cluster-key.ts';
import { resealed, type Sealer, sealerFrom } from './sealing.ts';

type KeyState = Partial<Pick<ClusterState, 'clusterKey' | 'tickets'>>;

/** Returns the ID of a key: 16 hex digits that do not reveal the key. */
export const keyIdOf = remembered((key: Uint8Array): string =>
  Buffer.from(hkdfSync('sha256', key, 'clusteros/key-id/v1', 'id', 8)).toString('hex'),
);

/** Returns a value that proves that node `id` possesses `key`. Only a node with the key can compute this value. */
export function proofOf(key: Uint8Array, id: string): string {
  return createHmac('sha256', key).update(`clusteros/has-key/v1 ${id}`).digest('hex');
}

export interface StoredKeys {
  /** The current key, or a ticket. */
  readonly current: Uint8Array;
  /** The old keys, newest first. */
  readonly former: readonly Uint8Array[];
  /** Pending keys, which are stored in advance of a key rotation. */
  readonly next: readonly Uint8Array[];
}

export interface KeysOptions extends Partial<StoredKeys> {
  readonly current: Uint8Array;
  readonly isTicket?: boolean;
  /** Whether the cluster state has confirmed the current key. */
  readonly isConfirmed?: boolean;
  readonly save: (keys: StoredKeys) => Promise<void>;
}

export class ClusterKeys implements Sealer {
  readonly #save: (keys: StoredKeys) => Promise<void>;
  readonly #queue = new SerialQueue();
  #stored: StoredKeys;
  #isTicket: boolean;
  #isConfirmed: boolean;
  /** A trial key received from a peer. It is saved only after the cluster state confirms it. */
  #trial: Uint8Array | undefined;
  readonly #cluster: { readonly state: KeyState };

  /** @param cluster provides the replicated state, which contains the old keys and the tickets */
  constructor(options: KeysOptions, cluster: { readonly state: KeyState }) {
    const { current, former = [], next = [], isTicket = false, isConfirmed = false, save } = options;
    this.#cluster = cluster;
    this.#save = save;
    this.#stored = { current, former, next };
    this.#isTicket = isTicket;
    this.#isConfirmed = isConfirmed;
  }

  /** The key for new connections. */
  get current(): Uint8Array {
    return this.#trial ?? this.#stored.current;
  }
  get id(): string {
    return keyIdOf(this.current);
  }
  get isOnTrial(): boolean {
    return this.#trial !== undefined;
  }
  /**
   * True if this node has a ticket. Stays true until the ticket has been exchanged for a key and the cluster state has confirmed that key.
   */
  get hasTicket(): boolean {
    return this.#isTicket;
  }
  /** True while this node has only a ticket and can do nothing but fetch the cluster key. */
  get isTicket(): boolean {
    return this.#isTicket && !this.isOnTrial;
  }
  /** False if an operator has copied the key to this node and the cluster state has not confirmed it yet. */
  get isConfirmed(): boolean {
    return !this.isOnTrial && (this.#isConfirmed || this.#cluster.state.clusterKey?.id === this.id);
  }

  seal(plaintext: Uint8Array): string {
    return sealerFrom(this.current).seal(plaintext);
  }

  open(sealed: string): Uint8Array | undefined {
    for (const key of [this.current, ...this.#stored.next, ...this.former()]) {
      const plaintext = sealerFrom(key).open(sealed);
      if (plaintext) return plaintext;
    }
    return undefined;
  }

  renew(sealed: string): string {
    return resealed(sealed, this, this.current) ?? sealed;
  }

  /** Returns the old keys, newest first. */
  former(): readonly Uint8Array[] {
    const sealed = this.#cluster.state.clusterKey?.former;
    const joined =
      (sealed === undefined ? undefined : sealerFrom(this.current).open(sealed)) ?? new Uint8Array();
    const shared = Array.from({ length: joined.length / clusterKeyBytes }, (_, at) =>
      joined.slice(at * clusterKeyBytes, (at + 1) * clusterKeyBytes),
    );
    const own = [this.#stored.current, ...this.#stored.former];
    const others = new Map([...shared, ...own].map(key => [keyIdOf(key), key]));
    others.delete(this.id);
    return [...others.values()];
  }

  /**
   * Looks up a key by the ID that a connecting peer sent. Returns the key and whether it grants full access. Returns undefined if this node
   * does not accept the key.
   */
  find(id: string): { readonly key: Uint8Array; readonly isFull: boolean } | undefined {
    if (this.isTicket) return undefined;
    // While trying out an unconfirmed key, also accept the stored key, because members that missed the rotation still use it.
    const { current, next } = this.#stored;
    const full = [this.current, ...next, ...(this.#isTicket ? [] : [current])];
    const key = full.find(each => keyIdOf(each) === id);
    if (key) return { key, isFull: true };
    const { tickets = {} } = this.#cluster.state;
    const ticket = Object.hasOwn(tickets, id) ? this.open(tickets[id]?.sealed ?? '') : undefined;
    const limited = ticket ?? this.former().find(each => keyIdOf(each) === id);
    return limited && { key: limited, isFull: false };
  }

  /** Stores a new key before the cluster switches to it. */
  expect(key: Uint8Array): Promise<void> {
    return this.#queue.run(async () => {
      const id = keyIdOf(checked(key));
      const { next } = this.#stored;
      if (this.former().some(each => keyIdOf(each) === id))
        throw new Error('cannot reuse an old cluster key');
      if ([this.current, ...next].some(each => keyIdOf(each) === id)) return;
      await this.#store({ ...this.#stored, next: [key, ...next].slice(0, nextKeysMax) });
    });
  }

  /** Returns the key with this `id` if it is the current key or a pending key; otherwise undefined. */
  expected(id: string): Uint8Array | undefined {
    return [this.current, ...this.#stored.next].find(each => keyIdOf(each) === id);
  }

  replace(key: Uint8Array): Promise<void> {
    return this.#queue.run(async () => {
      const id = keyIdOf(checked(key));
      const { current, former } = this.#stored;
      const others = [current, ...former].filter(each => keyIdOf(each) !== id);
      // Discard the pending keys, because a key that was never used must not become valid later.
      await this.#store({ current: key, former: others.slice(0, formerKeysMax), next: [] });
      this.#isTicket = false;
      this.#isConfirmed = true;
      this.#trial = undefined;
    });
  }

  async #store(keys: StoredKeys): Promise<void> {
    await this.#save(keys);
    this.#stored = keys;
  }

  /** Starts a trial: uses `key` for new connections without replacing the stored key. */
  try(key: Uint8Array): void {
    this.#trial = checked(key);
  }

  /** Ends the trial and reverts to the stored key. Call this if the cluster does not use the trial key. */
  revert(): void {
    this.#trial = undefined;
  }
}

function checked(key: Uint8Array): Uint8Array {
  if (key.length !== clusterKeyBytes) throw new Error(`a cluster key must be ${clusterKeyBytes} bytes long`);
  return key;
}
