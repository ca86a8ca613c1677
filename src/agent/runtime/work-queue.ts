// The input queue of the membership core or the election core. Passes one input at a time to the core and performs the resulting effects in
// order. Awaits each effect, so that data is on disk before the messages that depend on it are sent. Wakes the core when one of its
// deadlines has passed.
import type { Election } from '../../election/election.ts';
import type { Membership } from '../../membership/membership.ts';
import { inputsMax } from '../limits.ts';
import type { Environment } from './environment.ts';

type Tick = { readonly kind: 'tick' };

export interface Core<Input, Effect> {
  /** Implemented by {@link Membership.step} and {@link Election.step}. */
  step(input: Input | Tick, nowMs: number): Effect[];
  /** Time at which the core needs the next tick. */
  nextWakeMs(): number;
  /** Returns one input that replaces the last two in the queue, if there is one. */
  merged?(first: Input | Tick, second: Input | Tick): Input | undefined;
}

/** Implemented by `MembershipEffects` and `ElectionEffects`. The comment on `Agent.#onTransport` links to both. */
export interface EffectHandler<Effect> {
  /** Performs one effect. If this returns a promise, the queue awaits it before performing the next effect. */
  perform(effect: Effect): void | Promise<void>;
  /** Called when the queue is empty. */
  idle?(): void;
}

export class WorkQueue<Input, Effect = unknown> {
  readonly #core: Core<Input, Effect>;
  readonly #environment: Pick<Environment, 'nowMs' | 'setTimer'>;
  readonly #onFatal: (error: unknown) => void;
  readonly #queue: (Input | Tick)[] = [];
  #handler: EffectHandler<Effect> | undefined;
  #isRunning = false;
  #isClosed = false;
  #wakesAtMs = Number.POSITIVE_INFINITY;
  #cancelTimer: () => void = () => {};
  /** Number of inputs that were dropped because the queue was full. */
  dropped = 0;

  /** @param onFatal called if an invariant is violated or a save fails; the process must then exit */
  constructor(
    core: Core<Input, Effect>,
    environment: Pick<Environment, 'nowMs' | 'setTimer'>,
    onFatal: (error: unknown) => void,
  ) {
    this.#core = core;
    this.#environment = environment;
    this.#onFatal = onFatal;
  }

  /**
   * Sets the handler that performs the core's effects. Call this before the first input. The handler is not a constructor argument, because
   * both queues must exist before either core's handler can be created.
   */
  start(handler: EffectHandler<Effect>): void {
    this.#handler = handler;
  }

  /** Queues an input. If the queue is full, a `droppable` input is dropped. */
  submit(input: Input | Tick, droppable = false): void {
    if (this.#isClosed) return;
    if (droppable && this.#queue.length >= inputsMax) {
      this.dropped += 1;
      return;
    }
    const last = this.#queue.at(-1);
    const merged = last && this.#core.merged?.(last, input);
    if (merged) this.#queue.pop();
    this.#queue.push(merged ?? input);
    if (this.#handler && !this.#isRunning) void this.#run(this.#handler);
  }

  /** Puts an input at the head of the queue. Only an effect handler may call this. */
  submitFirst(input: Input): void {
    if (!this.#isClosed) this.#queue.unshift(input);
  }

  /** Stops accepting inputs. The effect in progress still completes. */
  close(): void {
    this.#isClosed = true;
    this.#queue.length = 0;
    this.#cancelTimer();
  }

  async #run(handler: EffectHandler<Effect>): Promise<void> {
    this.#isRunning = true;
    try {
      for (let input = this.#queue.shift(); input !== undefined; input = this.#queue.shift()) {
        for (const effect of this.#core.step(input, this.#environment.nowMs())) {
          const done = handler.perform(effect);
          if (done !== undefined) await done;
        }
        // Set the timer inside the loop too, because under load the queue might never become empty and the core still needs its ticks.
        if (this.#wakesAtMs === Number.POSITIVE_INFINITY) this.#setTimer();
      }
    } catch (error) {
      this.close();
      this.#onFatal(error);
      return;
    } finally {
      this.#isRunning = false;
    }
    if (this.#isClosed) return;
    handler.idle?.();
    this.#setTimer();
  }

  /** Never postpones a running timer; otherwise, a steady stream of inputs could delay it forever. */
  #setTimer(): void {
    const nextMs = this.#core.nextWakeMs();
    if (nextMs >= this.#wakesAtMs || this.#isClosed) return;
    this.#cancelTimer();
    this.#wakesAtMs = nextMs;
    const delayMs = Math.max(1, Math.ceil(nextMs - this.#environment.nowMs()));
    this.#cancelTimer = this.#environment.setTimer(delayMs, () => {
      this.#wakesAtMs = Number.POSITIVE_INFINITY;
      this.submit({ kind: 'tick' });
    });
  }
}
