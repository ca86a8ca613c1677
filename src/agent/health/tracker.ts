// Keeps this agent's findings. It looks after every change, so that it knows how long each problem has lasted when somebody asks.
import type { Finding, Observed } from '../../model/problems/finding.ts';
import type { AgentContext } from '../runtime/context.ts';
import { Onsets } from './explain.ts';
import { type Observations, observe } from './observe.ts';

/** Changes come in bursts, and no problem's waiting time is as short as this. */
const lookDelayMs = 3000;

export class HealthTracker {
  readonly #onsets = new Onsets();
  readonly #observations: () => Observations;
  #cancelLook: (() => void) | undefined;

  constructor(
    { changes, environment }: Pick<AgentContext, 'changes' | 'environment'>,
    observations: () => Observations,
  ) {
    this.#observations = observations;
    changes.listen(() => {
      this.#cancelLook ??= environment.setTimer(lookDelayMs, () => {
        this.#cancelLook = undefined;
        this.findings();
      });
    });
  }

  /** @param more problems without a waiting time, which are too costly to look for after every change */
  findings(more: readonly Observed[] = []): readonly Finding[] {
    const observations = this.#observations();
    return this.#onsets.explain([...observe(observations), ...more], observations.view.nowMs);
  }

  close(): void {
    this.#cancelLook?.();
  }
}
