// Probes the neighbours: first with a ping, then with indirect probes and a TCP probe. Normally, only one end of a link sends pings, and
// the other end treats them as signs of life. The prober only reports silent members; the member table decides their state. A "helper" is a
// member that runs an indirect probe for this node.

import {
  brokenAfterMs,
  doubtfulLoss,
  firstProbeDelayMs,
  helpersMax,
  helperTimeoutMs,
  outageProbes,
  pingAgainMs,
  probeIntervalMinMs,
  probeJitter,
  probeSpacingMs,
  probeYield,
  relaysMax,
  silentAfterMs,
  slowTimeoutMaxMs,
  stalledAfterMs,
  weakSilenceLoss,
} from './limits.ts';
import { LinkQuality } from './link-quality.ts';
import type { Evidence } from './member.ts';

/** Result of a bare TCP connection to a member's address. */
export type TcpProbeOutcome = 'accepted' | 'refused' | 'silent';

interface Probe {
  nextAtMs: number;
  /** Sequence number of the current probe; 0 if there is none. */
  seq: number;
  sentAtMs: number;
  /** The last direct ping. Its reply is used to measure the round-trip time, even if it arrives late. */
  last: { readonly seq: number; readonly sentAtMs: number };
  deadlineMs: number;
  helpersAsked: number;
  /** Number of helpers that have not replied yet. */
  helpersLeft: number;
  probeTcp: TcpProbeOutcome | undefined;
  /** Time at which an unanswered ping is sent again (see `pingAgainMs`). */
  againAtMs: number;
  /** When monitoring started. Silence before this time is not counted, so that a new neighbour gets the full timeout. */
  readonly watchedSinceMs: number;
  /** Time of the last message from the member. */
  heardAtMs: number;
  /** The link's loss rate as of `heardAtMs`. */
  lossWhenHeard: number;
  /** Number of consecutive TCP probes that succeeded while the member itself sent nothing. */
  stalls: number;
  /** Number of TCP probes that got no answer since the last message from the member. */
  unanswered: number;
  readonly quality: LinkQuality;
}

interface Relay {
  readonly origin: string;
  readonly originSeq: number;
  readonly subject: string;
  readonly deadlineMs: number;
}

export type ProbeAction =
  | { readonly kind: 'ping'; readonly to: string; readonly seq: number }
  | {
      readonly kind: 'ask';
      readonly helpers: readonly string[];
      readonly subject: string;
      readonly seq: number;
    }
  | { readonly kind: 'tcp-probe'; readonly subject: string }
  /** Opens a stream to `subject` for an indirect probe. */
  | { readonly kind: 'reach'; readonly subject: string }
  | {
      readonly kind: 'report';
      readonly to: string;
      readonly seq: number;
      readonly subject: string;
      readonly reached: boolean;
    }
  | {
      readonly kind: 'silent';
      readonly subject: string;
      readonly evidence: Evidence;
      /** Number of helpers that sent no reply, not even a NACK. Missing replies suggest that this node is at fault (Lifeguard). */
      readonly silentHelpers: number;
    };

export class Prober {
  readonly #probes = new Map<string, Probe>();
  readonly #relays = new Map<number, Relay>();
  readonly #random: () => number;
  #seq = 0;
  #sent = 0;
  #late = 0;

  constructor(random: () => number) {
    this.#random = random;
  }

  /** Number of probes that this node has sent, and the number that timed out. */
  get counts(): { readonly sent: number; readonly late: number } {
    return { sent: this.#sent, late: this.#late };
  }

  quality(id: string): LinkQuality | undefined {
    return this.#probes.get(id)?.quality;
  }

  /** Time of the last message from a monitored member, or negative infinity if none has arrived. */
  heardAtMs(id: string): number {
    return this.#probes.get(id)?.heardAtMs ?? Number.NEGATIVE_INFINITY;
  }

  watches(id: string): boolean {
    return this.#probes.has(id);
  }

  /** Replaces the set of members to probe. `healthMultiplier` lengthens the delay before the first probe of a new member. */
  watch(ids: ReadonlySet<string>, healthMultiplier: number, nowMs: number): void {
    for (const id of this.#probes.keys()) if (!ids.has(id)) this.#probes.delete(id);
    for (const id of ids) {
      if (this.#probes.has(id)) continue;
      this.#probes.set(id, {
        nextAtMs: nowMs + firstProbeDelayMs * healthMultiplier + this.#random() * probeIntervalMinMs,
        seq: 0,
        sentAtMs: 0,
        last: { seq: 0, sentAtMs: 0 },
        deadlineMs: 0,
        helpersAsked: 0,
        helpersLeft: 0,
        probeTcp: undefined,
        againAtMs: Number.POSITIVE_INFINITY,
        heardAtMs: Number.NEGATIVE_INFINITY,
        stalls: 0,
        unanswered: 0,
        lossWhenHeard: 0,
        watchedSinceMs: nowMs,
        quality: new LinkQuality(),
      });
    }
  }

  /** Probes a member immediately. Called when the member might have failed. */
  hurry(id: string, nowMs: number): void {
    const probe = this.#probes.get(id);
    if (probe && probe.seq === 0) probe.nextAtMs = nowMs;
    else if (probe && probe.helpersAsked === 0) probe.deadlineMs = nowMs;
  }

  /** Called when a message arrives from a member. The message also completes any pending indirect probes of that member. */
  heard(from: string, nowMs: number): ProbeAction[] {
    const probe = this.#probes.get(from);
    if (probe) {
      // If a good link was silent for this long, it probably had an outage, so its recent losses can be ignored. This does not apply to a
      // lossy link, which can be silent for just as long because of TCP retransmissions.
      const wasGood = probe.lossWhenHeard < doubtfulLoss;
      if (wasGood && nowMs - probe.heardAtMs > brokenAfterMs) probe.quality.scheduleLossReset();
      probe.heardAtMs = nowMs;
      probe.lossWhenHeard = probe.quality.loss;
      probe.stalls = 0;
      probe.unanswered = 0;
    }
    if (this.#relays.size === 0) return [];
    const actions: ProbeAction[] = [];
    for (const [seq, { origin, originSeq, subject }] of this.#relays) {
      if (subject !== from) continue;
      this.#relays.delete(seq);
      actions.push({ kind: 'report', to: origin, seq: originSeq, subject, reached: true });
    }
    return actions;
  }

  /**
   * Called when a ping arrives from the other end of the link. The ping proves that the member is alive, so this node postpones its own
   * next probe.
   */
  pinged(from: string, rttMs: number, loss: number, nowMs: number): void {
    const probe = this.#probes.get(from);
    if (!probe) return;
    probe.quality.reported(rttMs, loss);
    if (probe.seq !== 0) return;
    probe.quality.heard();
    probe.nextAtMs = nowMs + this.#intervalMs(probe) * probeYield;
  }

  /** Called when a ping is acknowledged. Returns the round-trip time, or undefined if the reply was late. */
  acked(from: string, seq: number, nowMs: number): number | undefined {
    const probe = this.#probes.get(from);
    if (!probe || probe.last.seq !== seq || seq === 0) return undefined;
    const rttMs = nowMs - probe.last.sentAtMs;
    const late = probe.seq !== seq || probe.helpersAsked > 0;
    probe.last = { seq: 0, sentAtMs: 0 };
    if (late) probe.quality.answeredLate(rttMs);
    else probe.quality.answered(rttMs);
    if (probe.seq === seq) this.#rest(probe, nowMs);
    return late ? undefined : rttMs;
  }

  /** Called when a helper reports its result. Returns true if a probe was still pending and the helper reached the member. */
  reported(subject: string, seq: number, reached: boolean, nowMs: number): boolean {
    const probe = this.#probes.get(subject);
    if (!probe || probe.seq !== seq) return false;
    probe.helpersLeft -= 1;
    if (!reached) {
      if (probe.helpersLeft <= 0 && probe.probeTcp !== undefined) probe.deadlineMs = nowMs;
      return false;
    }
    this.#rest(probe, nowMs);
    return true;
  }

  /** Called when a TCP probe finishes. Returns the number of consecutive TCP probes that succeeded while the stream was silent. */
  tcpProbed(subject: string, outcome: TcpProbeOutcome, nowMs: number): number {
    const probe = this.#probes.get(subject);
    if (!probe) return 0;
    probe.stalls = outcome === 'accepted' ? probe.stalls + 1 : 0;
    if (outcome === 'silent') probe.unanswered += 1;
    if (probe.seq === 0) return probe.stalls;
    probe.probeTcp = outcome;
    if (outcome === 'refused' || probe.helpersLeft <= 0) probe.deadlineMs = nowMs;
    return probe.stalls;
  }

  /** True if a link has been down completely, and has carried no message since. */
  isDown(subject: string): boolean {
    return (this.#probes.get(subject)?.unanswered ?? 0) >= outageProbes;
  }

  /** Like {@link isDown}, for a link that was good before. */
  hadOutage(subject: string): boolean {
    return this.isDown(subject) && (this.#probes.get(subject)?.lossWhenHeard ?? 1) < doubtfulLoss;
  }

  /** Forgets an outage, so that it causes only one reconnection. */
  reconnecting(subject: string): void {
    const probe = this.#probes.get(subject);
    if (probe) probe.unanswered = 0;
  }

  /** Starts an indirect probe of `subject` on behalf of the member `origin`. */
  relay(origin: string, originSeq: number, subject: string, connected: boolean, nowMs: number): ProbeAction {
    if (this.#relays.size >= relaysMax)
      return { kind: 'report', to: origin, seq: originSeq, subject, reached: false };
    this.#seq += 1;
    this.#relays.set(this.#seq, { origin, originSeq, subject, deadlineMs: nowMs + helperTimeoutMs * 0.75 });
    return connected ? { kind: 'ping', to: subject, seq: this.#seq } : { kind: 'reach', subject };
  }

  /** Called when a stream to `id` opens. Starts the indirect probes that were waiting for it. */
  met(id: string): ProbeAction[] {
    return [...this.#relays].flatMap(([seq, { subject }]) =>
      subject === id ? [{ kind: 'ping', to: id, seq } as const] : [],
    );
  }

  /** Returns the actions that are due. Helpers are chosen from `connected`, the members with an open stream. */
  tick(connected: ReadonlySet<string>, healthMultiplier: number, nowMs: number): ProbeAction[] {
    const actions: ProbeAction[] = [];
    for (const [seq, { origin, originSeq, subject, deadlineMs }] of this.#relays) {
      if (deadlineMs > nowMs) continue;
      this.#relays.delete(seq);
      actions.push({ kind: 'report', to: origin, seq: originSeq, subject, reached: false });
    }
    for (const [id, probe] of this.#probes) {
      if (probe.seq === 0 && probe.nextAtMs <= nowMs)
        this.#begin(id, probe, connected, healthMultiplier, nowMs, actions);
      if (probe.seq !== 0 && probe.deadlineMs <= nowMs) this.#end(id, probe, connected, nowMs, actions);
      if (probe.seq !== 0 && probe.againAtMs <= nowMs) {
        probe.againAtMs = nowMs + pingAgainMs;
        if (connected.has(id)) actions.push({ kind: 'ping', to: id, seq: probe.seq });
      }
    }
    return actions;
  }

  nextMs(): number {
    let next = Number.POSITIVE_INFINITY;
    for (const probe of this.#probes.values())
      next = Math.min(next, probe.seq === 0 ? probe.nextAtMs : Math.min(probe.deadlineMs, probe.againAtMs));
    for (const relay of this.#relays.values()) next = Math.min(next, relay.deadlineMs);
    return next;
  }

  #begin(
    id: string,
    probe: Probe,
    connected: ReadonlySet<string>,
    healthMultiplier: number,
    nowMs: number,
    actions: ProbeAction[],
  ): void {
    this.#seq += 1;
    this.#sent += 1;
    probe.seq = this.#seq;
    probe.sentAtMs = nowMs;
    probe.helpersAsked = 0;
    probe.probeTcp = undefined;
    const there = connected.has(id);
    const timeoutMs = probe.quality.timeoutMs() * healthMultiplier;
    // After a TCP probe without an answer, the next one is the fastest way to learn that the link is back.
    probe.deadlineMs =
      there && probe.unanswered === 0 ? nowMs + Math.min(timeoutMs, slowTimeoutMaxMs) : nowMs;
    if (!there) return;
    probe.last = { seq: probe.seq, sentAtMs: nowMs };
    actions.push({ kind: 'ping', to: id, seq: probe.seq });
  }

  /**
   * Handles a probe timeout. If a direct ping timed out, starts indirect probes and a TCP probe. If those have failed too, reports that the
   * member is silent.
   */
  #end(
    id: string,
    probe: Probe,
    connected: ReadonlySet<string>,
    nowMs: number,
    actions: ProbeAction[],
  ): void {
    if (probe.helpersAsked === 0) {
      this.#late += 1;
      if (connected.has(id)) probe.quality.missed();
      const helpers = this.#helpers(id, connected);
      // Count at least one helper even if none is available, because there is still a TCP probe to wait for.
      probe.helpersAsked = Math.max(1, helpers.length);
      probe.helpersLeft = helpers.length;
      probe.deadlineMs = nowMs + helperTimeoutMs;
      probe.againAtMs = nowMs;
      if (helpers.length > 0) actions.push({ kind: 'ask', helpers, subject: id, seq: probe.seq });
      actions.push({ kind: 'tcp-probe', subject: id });
      return;
    }
    const { probeTcp, sentAtMs, helpersLeft } = probe;
    const sinceMs = Math.max(probe.heardAtMs, probe.watchedSinceMs);
    const busy = probeTcp === 'accepted' && nowMs < sinceMs + stalledAfterMs;
    if (probe.heardAtMs >= sentAtMs || busy) {
      // The reply is late, but the member is probably alive.
      this.#rest(probe, nowMs);
      return;
    }
    if (probeTcp !== 'refused' && nowMs < sinceMs + silentAfterMs) {
      probe.deadlineMs = sinceMs + silentAfterMs;
      return;
    }
    // Silence on a lossy link is weaker evidence than silence on a good link.
    const weak = probeTcp === 'accepted' || probe.quality.loss > weakSilenceLoss;
    const evidence = probeTcp === 'refused' ? 'gone' : weak ? 'stalled' : 'silent';
    const silentHelpers = probeTcp === 'refused' ? 0 : Math.max(0, helpersLeft);
    this.#rest(probe, nowMs);
    actions.push({ kind: 'silent', subject: id, evidence, silentHelpers });
  }

  #rest(probe: Probe, nowMs: number): void {
    probe.seq = 0;
    probe.againAtMs = Number.POSITIVE_INFINITY;
    probe.nextAtMs = nowMs + this.#intervalMs(probe) * (1 - probeJitter / 2 + probeJitter * this.#random());
  }

  /**
   * Returns the interval between two probes of a member. To keep the total probe rate constant, the interval grows with the number of
   * links. A link with recent losses or stalls is always probed at the minimum interval.
   */
  #intervalMs(probe: Probe): number {
    const doubtful = probe.stalls > 0 || probe.quality.loss > doubtfulLoss;
    return doubtful ? probeIntervalMinMs : Math.max(probeIntervalMinMs, this.#probes.size * probeSpacingMs);
  }

  #helpers(subject: string, connected: ReadonlySet<string>): string[] {
    const pool = [...connected].filter(id => id !== subject);
    const chosen: string[] = [];
    while (pool.length > 0 && chosen.length < helpersMax) {
      chosen.push(...pool.splice(Math.floor(this.#random() * pool.length), 1));
    }
    return chosen;
  }
}
