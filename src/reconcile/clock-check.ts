// Decides whether this machine's wall clock may be used to delete something by its age. A clock can be wrong for a minute, after a boot
// with an empty battery or because of a bad time server, and what is deleted then does not come back.
import { textOrEmpty } from '../host/file-text.ts';
import type { Host } from '../host/host.ts';
import { isHere } from '../model/drains.ts';
import { isNear } from '../model/time.ts';
import type { ClusterView } from '../model/view.ts';
import type { Counterparts } from './counterparts.ts';

/** The difference up to which two clocks agree. munge allows the same. */
const toleranceMs = 300_000;
/** How long a clock that has jumped must keep its new time. This also covers all members following one bad time server. */
const settleMs = 3_600_000;
/** A longer gap since the last check counts as a jump. The checks are at most a day apart while the agent runs. */
const gapMsMax = 2 * 86_400_000;

export interface ClockParts {
  /** Keeps the time of the last check across restarts. */
  readonly file: string;
  readonly counterparts: Counterparts;
  readonly wallMs: () => number;
  readonly monotonicMs: () => number;
}

export class ClockCheck {
  readonly #parts: ClockParts;
  /** The wall clock minus the monotonic clock, while the clock was right. */
  #trustedOffsetMs: number | undefined;
  #jump: { readonly offsetMs: number; readonly sinceMs: number } | undefined;

  constructor(parts: ClockParts) {
    this.#parts = parts;
  }

  /** Resolves with the time in milliseconds since the Unix epoch; undefined if the clock has just jumped, or if the members disagree. */
  async trustedMs(host: Host, view: ClusterView): Promise<number | undefined> {
    const { file, counterparts, wallMs, monotonicMs } = this.#parts;
    const nowMs = wallMs();
    const sinceStartMs = monotonicMs();
    const offsetMs = nowMs - sinceStartMs;
    const isSameOffset = (other: number | undefined) =>
      other !== undefined && isNear(other, offsetMs, toleranceMs);
    const savedMs = Number(await textOrEmpty(host, file)) || nowMs;
    const isSteady =
      this.#trustedOffsetMs === undefined
        ? nowMs > savedMs - toleranceMs && nowMs < savedMs + gapMsMax
        : isSameOffset(this.#trustedOffsetMs);
    if (isSteady) this.#jump = undefined;
    else if (!isSameOffset(this.#jump?.offsetMs)) this.#jump = { offsetMs, sinceMs: sinceStartMs };
    if (this.#jump && sinceStartMs - this.#jump.sinceMs < settleMs) return undefined;
    const others = view.nodes.filter(each => each.id !== view.self.id && isHere(each));
    const answers = await Promise.all(others.map(each => counterparts.ask(each, 'member.clock', null)));
    const times = [nowMs, ...answers.filter(each => each !== undefined)];
    const agreeing = times.filter(each => isNear(each, nowMs, toleranceMs));
    if (agreeing.length <= times.length / 2) return undefined;
    this.#trustedOffsetMs = offsetMs;
    // On a full disk, deleting old files is most urgent. Without the file, the next start only waits longer.
    await host.writeFile(file, String(Math.round(nowMs)), { mode: 0o600 }).catch(error => {
      if (error.code !== 'ENOSPC') throw error;
    });
    return nowMs;
  }
}
