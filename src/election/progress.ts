// Tracks one follower's log: how far it matches the leader's log, and which messages are unacknowledged. The leader sends several messages
// without waiting for acknowledgements, even to a new follower, because waiting would delay writes by a round trip. After a conflict, the
// leader sends one message at a time until it knows where the logs match.
import { appendsInFlightMax, bytesInFlightMax } from './limits.ts';

/** Fields are read-only outside this class. */
export class Progress {
  /** The last index known to match the leader's log. */
  matchIndex = 0;
  /** Index of the next entry to send. */
  nextIndex: number;
  /** The last heartbeat round that the follower has acknowledged. */
  ackedRound = 0;
  /** Time of the follower's last reply. */
  ackedAtMs: number;
  /** True after a conflict, until the leader knows where the logs match. */
  #probing = false;
  /** The unacknowledged messages, excluding heartbeats. Each item holds the message's size in bytes and the index of its last entry. */
  #inFlight: { readonly last: number; readonly bytes: number }[] = [];
  /** Describes the last message sent while `#probing` was true: the index of its first entry, and its heartbeat round. */
  #probe = { nextIndex: 0, round: 0 };
  /** The heartbeat round in which `matchIndex` last changed. */
  #matchedRound = 0;

  constructor(nextIndex: number, ackedAtMs: number) {
    this.nextIndex = nextIndex;
    this.ackedAtMs = ackedAtMs;
  }

  /** True if the leader must wait for an acknowledgement before sending more entries. Heartbeats may always be sent. */
  get full(): boolean {
    const bytes = this.#inFlight.reduce((sum, message) => sum + message.bytes, 0);
    return this.#inFlight.length >= (this.#probing ? 1 : appendsInFlightMax) || bytes >= bytesInFlightMax;
  }

  /** Records the follower's reply to a heartbeat round. */
  heard(round: number, nowMs: number): void {
    this.ackedAtMs = nowMs;
    this.ackedRound = Math.max(this.ackedRound, round);
  }

  /** Records that `count` entries were sent, starting at `nextIndex`. */
  sent(count: number, bytes: number, round: number): void {
    if (count === 0) return;
    if (this.#probing) this.#probe = { nextIndex: this.nextIndex, round };
    this.nextIndex += count;
    this.#inFlight.push({ last: this.nextIndex - 1, bytes });
  }

  /**
   * Records that the follower's log matches the leader's up to `index`, as of heartbeat round `round`. Returns true if this advances
   * `matchIndex`.
   */
  matched(index: number, round: number): boolean {
    this.#inFlight = this.#inFlight.filter(({ last }) => last > index);
    this.nextIndex = Math.max(this.nextIndex, index + 1);
    if (index <= this.matchIndex) return false;
    this.matchIndex = index;
    this.#matchedRound = round;
    this.#probing = false;
    return true;
  }

  /**
   * True if the follower has lost entries that it had acknowledged, because its disk lost data or was restored to an older state. Replies
   * from heartbeat rounds that predate the acknowledgement are ignored, because they might simply have been delayed.
   */
  hasLostEntries(conflictIndex: number, round: number): boolean {
    return conflictIndex <= this.matchIndex && round > this.#matchedRound;
  }

  /**
   * Handles a conflict: the follower rejected an append sent in `round` because the preceding entry is missing from its log. The next
   * append starts further back in the log, at `conflictIndex` if possible. Returns true if the leader should send that append now, or false
   * if an earlier reply has already reported this conflict.
   */
  conflicted(conflictIndex: number, round: number): boolean {
    const nextIndex = Math.max(this.matchIndex + 1, Math.min(conflictIndex, this.nextIndex - 1));
    if (this.#probing && nextIndex === this.#probe.nextIndex && round <= this.#probe.round) return false;
    if (nextIndex === this.nextIndex) return false;
    this.nextIndex = nextIndex;
    this.#inFlight = [];
    this.#probing = true;
    return true;
  }
}
