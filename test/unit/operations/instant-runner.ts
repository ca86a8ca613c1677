// Stands in for the leader's runner in tests without an agent. It has no time limits, and runs only steps that do not wait for I/O.
import assert from 'node:assert/strict';
import type { Services } from '../../../src/model/availability.ts';
import {
  type OperationKind,
  type OperationOf,
  type OperationView,
  stepIndexOf,
} from '../../../src/model/operations.ts';
import type { ClusterView, Decision } from '../../../src/model/view.ts';
import { type OperationContext, StepFailure } from '../../../src/operations/operation.ts';
import { sequences } from '../../../src/operations/sequences.ts';

/** Runs the present step of each reboot, leave and recovery once. Returns the entries that record what has changed. */
export function stepDecisions(view: ClusterView, services: Services = []): Decision[] {
  const running = view.operations.filter(
    ({ kind, outcome }) => outcome === 'running' && ['reboot', 'leave', 'recover'].includes(kind),
  );
  return running.flatMap(operation => runStep(view, services, operation as OperationOf<OperationKind>));
}

function runStep(view: ClusterView, services: Services, operation: OperationOf<OperationKind>): Decision[] {
  const sequence = sequences.find(({ kind }) => kind === operation.kind) ?? assert.fail(operation.kind);
  const index = stepIndexOf(operation);
  const stopped: Decision[] = [];
  const commit: OperationContext['commit'] = async command => {
    assert.ok(command.kind === 'stop-operation');
    const other = view.operations.find(({ id }) => id === command.id);
    if (other && other.id !== operation.id)
      stopped.push(recorded(other, 'failed', command.detail, command.reason));
  };
  const context = { view: () => view, services, commit } as OperationContext;
  try {
    const waitsFor = sequence.steps[index]?.run?.(context, operation, 0);
    if (waitsFor === undefined) return [recorded(operation, 'done', '')];
    assert.ok(typeof waitsFor === 'string');
    return operation.steps[index]?.detail === waitsFor ? [] : [recorded(operation, 'running', waitsFor)];
  } catch (error) {
    if (!(error instanceof StepFailure)) throw error;
    const { reason, message: detail } = error;
    void sequence.undo?.(context, { ...operation, stop: { reason, detail } });
    return [...stopped, recorded(operation, 'failed', detail, reason)];
  }
}

function recorded(
  operation: OperationView,
  state: 'running' | 'done' | 'failed',
  detail: string,
  reason = '',
): Decision {
  const index = stepIndexOf(operation);
  const steps = operation.steps.map((step, at) => {
    if (at === index) return { ...step, state, detail };
    return at === index + 1 && state === 'done' ? { ...step, state: 'running' as const } : step;
  });
  const isLast = stepIndexOf({ steps }) < 0;
  const outcome = state === 'done' && !isLast ? 'running' : state;
  return { kind: 'advance-operation', id: operation.id, steps, outcome, reason };
}
