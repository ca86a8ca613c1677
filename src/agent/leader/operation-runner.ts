// On the leader, runs the steps of the operations in src/operations, and records their progress in the log.

import { backoffMs } from '../../host/backoff.ts';
import { conflictText, enforcedBlockerOf } from '../../model/claims.ts';
import { oneLine } from '../../model/one-line.ts';
import type { OperationKind, OperationOf, OperationStep } from '../../model/operations.ts';
import { runningOperations, stepIndexOf } from '../../model/operations.ts';
import { ifReadable } from '../../model/section.ts';
import { messageOf } from '../../model/service-error.ts';
import type { OperationContext, OperationStepOf, Sequence } from '../../operations/operation.ts';
import { dayMs, StepFailure } from '../../operations/operation.ts';
import { callRoll } from '../../operations/roll-call.ts';
import { sequences, whyNotCancellable } from '../../operations/sequences.ts';
import type { Agent } from '../agent.ts';

type Running = OperationOf<OperationKind>;

/** A step that waits is asked again after `firstMs`. Only errors make the delay longer. */
const backoff = { firstMs: 1000, maxMs: 60_000 };
/** How long a step may wait for what other operations hold. */
const queueLimitMs = 30 * dayMs;
/** How long an operation that is being stopped may try to put things back. */
const undoLimitMs = 120_000;
/** A step records a new text only after a tenth of the time that it has waited, within these bounds. */
const textIntervalMs = { min: 2000, max: 30_000 };
/** It records its time at least this often, so that a change of the leader does not restart its limit. */
const clockIntervalMs = 600_000;

/** One operation under one leader. */
class Run {
  readonly #agent: Agent;
  readonly #context: OperationContext;
  readonly #sequence: Sequence;
  readonly #id: number;
  /** The step and the phase that `sinceMs` and `errors` belong to. */
  #attempt = { phase: '', sinceMs: 0, errors: 0 };

  constructor(agent: Agent, context: OperationContext, sequence: Sequence, id: number) {
    this.#agent = agent;
    this.#context = context;
    this.#sequence = sequence;
    this.#id = id;
  }

  /** Undefined once the operation has ended, or this node no longer leads. */
  get #operation(): Running | undefined {
    const { consensus, state } = this.#agent;
    const found = state.operations.find(({ id, outcome }) => id === this.#id && outcome === 'running');
    return consensus.leads ? (found as Running | undefined) : undefined;
  }

  get #waitedMs(): number {
    return Math.round(this.#agent.nowMs - this.#attempt.sinceMs);
  }

  async untilEnded(): Promise<void> {
    for (let operation = this.#operation; operation; operation = this.#operation) {
      const index = stepIndexOf(operation);
      const recorded = operation.steps[index];
      // A newer agent may have opened the operation, with a step that only such an agent can run.
      const step = this.#sequence.steps.find(({ name }) => name === recorded?.name);
      if (!step || !recorded) return;
      const { stop } = operation;
      // A step may have made its change at the very moment of the request.
      const isStopping = stop && (stop.reason !== 'cancelled' || this.#isCancellable(operation));
      const phase = isStopping ? 'undo' : `${index} ${recorded.state}`;
      if (this.#attempt.phase !== phase)
        this.#attempt = {
          phase,
          sinceMs: this.#agent.nowMs - (isStopping ? 0 : (recorded.waitedMs ?? 0)),
          errors: 0,
        };
      const hasAdvanced = isStopping
        ? await this.#undo(operation, stop)
        : await (recorded.state === 'pending' ? this.#begin(operation) : this.#run(operation, step));
      if (hasAdvanced) continue;
      const delayMs = backoffMs(backoff, this.#attempt.errors);
      await this.#agent.until(
        () => this.#operation?.stop?.reason !== stop?.reason || !this.#operation,
        delayMs,
      );
    }
  }

  #isCancellable(operation: Running): boolean {
    return ifReadable(() => whyNotCancellable(this.#agent.view(), operation) === undefined) ?? false;
  }

  async #begin(operation: Running): Promise<boolean> {
    const blocker = enforcedBlockerOf(this.#agent.state, operation);
    if (blocker)
      return await this.#wait(operation, `waiting, because ${conflictText(blocker)}`, queueLimitMs);
    return await this.#record(operation, { state: 'running', detail: '', waitedMs: 0 });
  }

  async #run(given: Running, step: OperationStepOf<OperationKind>): Promise<boolean> {
    let operation = given;
    try {
      const roll = await callRoll(this.#context, operation, step);
      operation = { ...operation, ...(roll && { members: roll.members }) };
      // The names must be in the log first, or the next leader would not wait for a member that has just gone.
      if (String(operation.members) !== String(given.members))
        return await this.#record(operation, roll?.note ? { note: roll.note } : {});
      const waitsFor =
        roll?.waitsFor ?? (await step.run?.(this.#context, operation, this.#waitedMs)) ?? undefined;
      this.#attempt.errors = 0;
      if (waitsFor !== undefined) return await this.#wait(operation, waitsFor, step.limitMs);
      return await this.#record(operation, {
        state: 'done',
        detail: '',
        ...(roll && { answered: roll.members }),
      });
    } catch (error) {
      if (error instanceof StepFailure) return await this.#stop(error.reason, error.message);
      this.#attempt.errors += 1;
      return await this.#wait(given, messageOf(error), step.limitMs);
    }
  }

  async #wait(operation: Running, text: string, limitMs: number): Promise<boolean> {
    const waitedMs = this.#waitedMs;
    const detail = oneLine(text);
    if (waitedMs > limitMs) return await this.#stop('timed-out', detail);
    const before = operation.steps[stepIndexOf(operation)];
    const { min, max } = textIntervalMs;
    const textMs = before?.detail === '' ? 0 : Math.min(max, Math.max(min, waitedMs / 10));
    if (waitedMs - (before?.waitedMs ?? 0) >= (before?.detail === detail ? clockIntervalMs : textMs))
      await this.#record(operation, { detail, waitedMs });
    return false;
  }

  async #stop(reason: string, detail: string): Promise<boolean> {
    const command = {
      kind: 'stop-operation',
      id: this.#id,
      reason,
      detail: oneLine(detail),
      atMs: 0,
    } as const;
    return (await this.#agent.consensus.decide(command)) === undefined;
  }

  async #undo(operation: Running, { reason, detail }: NonNullable<Running['stop']>): Promise<boolean> {
    const failure = await this.#sequence.undo?.(this.#context, operation).then(() => undefined, messageOf);
    this.#attempt.errors += 1;
    if (failure && this.#waitedMs < undoLimitMs) return false;
    const text = oneLine(failure ? `${detail}, but its work may go on: ${failure}` : detail);
    const ending = failure && reason === 'cancelled' ? 'not-undone' : reason;
    return await this.#record(operation, { state: 'failed', detail: text }, ending);
  }

  /** Changes the present step. Resolves with false after a refusal; the step then runs again, here or on the next leader. */
  async #record(operation: Running, change: Partial<OperationStep>, reason = ''): Promise<boolean> {
    const index = stepIndexOf(operation);
    // Each entry costs every member some work, so the next step begins in the same one if it can.
    const begins = change.state === 'done' && !enforcedBlockerOf(this.#agent.state, operation, index + 1);
    const steps = operation.steps.map((step, at): OperationStep => {
      if (at === index) return { ...step, ...change };
      return at === index + 1 && begins ? { ...step, state: 'running' } : step;
    });
    const refused = await this.#agent.consensus.decide({
      kind: 'advance-operation',
      id: this.#id,
      steps,
      ...(operation.members && { members: operation.members }),
      outcome: reason !== '' ? 'failed' : stepIndexOf({ steps }) < 0 ? 'done' : 'running',
      reason,
      atMs: Math.round(this.#agent.wallMs),
    });
    return refused === undefined;
  }
}

/** Continues every running operation, whenever this node leads. */
export function runOperations(agent: Agent, context: OperationContext): void {
  const active = new Set<number>();
  const startDue = () => {
    if (!agent.consensus.leads) return;
    for (const sequence of sequences)
      for (const { id } of runningOperations(agent.state, sequence.kind)) {
        if (active.has(id)) continue;
        active.add(id);
        new Run(agent, context, sequence, id)
          .untilEnded()
          .then(() => active.delete(id), agent.options.onFatal);
      }
  };
  agent.listen(startDue);
  startDue();
}
