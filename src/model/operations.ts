// The operations that the leader runs, and questions about them.
import type { ClusterView, OperationView } from './view.ts';

export const stepNames = ['wait', 'drain', 'reboot', 'check'] as const;
export type StepName = (typeof stepNames)[number];

export const rebootsIn = ({ operations }: ClusterView): readonly OperationView[] =>
  operations.filter(({ kind, outcome }) => kind === 'reboot' && outcome === 'running');

export const isForced = ({ argument = '' }: OperationView): boolean => argument.includes('force');

export const stepOf = ({ steps }: OperationView): StepName =>
  stepNames[steps.findIndex(({ state }) => state !== 'done')] ?? 'wait';
