// Switches this node to the current cluster key. A machine that was offline, or that has only a ticket, first fetches the key from a peer.
// The machine keeps its old key or ticket until the cluster state confirms the new key, because the peer may have sent a wrong key.
import { isReachable } from '../membership/member.ts';
import type { Agent } from './agent.ts';
import { type ClusterKeys, keyIdOf } from './identity/cluster-keys.ts';
import { keyRetryMs, keyTrialMs } from './limits.ts';
import type { GrpcPeerTransport } from './peers/transport.ts';

export interface KeyFollowerOptions {
  readonly agent: Agent;
  readonly keys: ClusterKeys;
  readonly transport: GrpcPeerTransport;
  readonly setTimer: (delayMs: number, run: () => void) => () => void;
}

export class KeyFollower {
  readonly #options: KeyFollowerOptions;
  #endTrial: () => void = () => {};

  constructor(options: KeyFollowerOptions) {
    this.#options = options;
    this.#run().catch(options.agent.options.onFatal);
  }

  /** Accepts a cluster key from a peer in exchange for an old key or a ticket. Rejects if this node does not need a new key. */
  async offered(key: Uint8Array): Promise<void> {
    const { agent, keys, setTimer } = this.#options;
    if (this.#wanted === keyIdOf(key)) {
      this.#endTrial();
      await this.#switchTo(key);
      return;
    }
    if (keys.isOnTrial) {
      // This node asks all its peers at once, so several of them may send the key.
      if (keys.id === keyIdOf(key)) return;
      // Two peers sent different keys, so revert to the stored key before the next attempt.
      this.#revert();
      throw new Error('two peers offered different cluster keys');
    }
    if (agent.leadership.leader !== '' && !keys.hasTicket)
      throw new Error(
        'the peer offered a different cluster key, but this machine already has the current key',
      );
    keys.try(key);
    this.#endTrial = setTimer(keyTrialMs, () => this.#revert());
  }

  async #switchTo(key: Uint8Array): Promise<void> {
    await this.#options.keys.replace(key);
    this.#options.transport.expelStrangers();
  }

  #revert(): void {
    this.#endTrial();
    this.#options.keys.revert();
  }

  /** The ID of the key that the cluster uses; undefined if the original key has never been replaced. */
  get #wanted(): string | undefined {
    return this.#options.agent.state.clusterKey?.id;
  }

  /** Checks the key after each relevant change, and at least every `keyRetryMs`. */
  async #run(): Promise<never> {
    const { agent, keys } = this.#options;
    const situation = () =>
      `${this.#wanted} ${agent.leadership.leader} ${agent.isAdmitted(agent.options.id)} ${keys.id}`;
    for (;;) {
      const former = situation();
      await this.#check();
      await agent.until(() => situation() !== former, keyRetryMs);
    }
  }

  async #check(): Promise<void> {
    const { agent, keys } = this.#options;
    const wanted = this.#wanted;
    const hasLeader = agent.leadership.leader !== '';
    if (keys.isOnTrial) {
      const isRight = wanted === undefined ? keys.hasTicket : wanted === keys.id;
      if (!isRight || !hasLeader || !agent.isAdmitted(agent.options.id)) return;
      this.#endTrial();
      await this.#switchTo(keys.current);
      agent.events.report('key.changed', 'this machine received the cluster key');
      return;
    }
    if (wanted === undefined ? !keys.hasTicket : wanted === keys.id) return;
    const next = wanted === undefined ? undefined : keys.expected(wanted);
    if (next) {
      await this.#switchTo(next);
      agent.events.report('key.changed', 'this machine now uses the new cluster key');
    }
    // Do not request the key while there is no leader, because this node's cluster state may be stale and refer to an old key.
    else if (hasLeader) await this.#ask();
  }

  /** Asks the members for the key. Members that do not yet use the new key reject the request. */
  async #ask(): Promise<void> {
    const { agent, keys, transport } = this.#options;
    const former = keys.id;
    for (const { id, address, state } of agent.records()) {
      if (id === agent.options.id || !agent.isAdmitted(id) || !isReachable(state)) continue;
      // Ignore the error, because another member may have the key.
      await transport.keyExchange.renewFrom(address).catch(() => {});
      if (keys.id !== former) return;
    }
  }
}
