// How to write an operation as a list of steps. The leader runs them in order, and records each one that is done.

import type { Services } from '../model/availability.ts';
import type { TaskStatus } from '../model/backup.ts';
import type { Section } from '../model/config.ts';
import type { Operation, OperationKind, OperationOf, SpecOf } from '../model/operations.ts';
import { problemText } from '../model/problems/catalogue.ts';
import type { AnswerTo, RequestName, RequestOf } from '../model/requests.ts';
import type { CommandOf, OperatorCommand } from '../model/state/command.ts';
import type { ClusterView, ViewNode } from '../model/view.ts';

/** What the leader can do for an operation. A method rejects with an Error if it has failed, and the step is then tried again. */
export interface OperationContext {
  view(): ClusterView;
  readonly services: Services;
  /** The IDs of the voters; undefined while they change. */
  voters(): readonly string[] | undefined;
  commit(command: OperatorCommand): Promise<void>;
  /** Rejects with a StepFailure if the member itself refuses. */
  ask<Name extends RequestName>(
    node: ViewNode,
    name: Name,
    request: RequestOf<Name>,
  ): Promise<AnswerTo<Name>>;
  /** Like `ask`, for the status of work that goes on whatever the answer is. No error ends the operation. */
  readonly poll: OperationContext['ask'];
  replaceClusterKey(): Promise<void>;
  /** Does nothing if the service has no key yet. */
  replaceServiceKey(service: string): Promise<void>;
  addPackage(name: string): Promise<void>;
  /**
   * Restores the state in the backup of a lost cluster. Resolves with a description of each section that it could not restore.
   * @param reinstate the names whose removed accounts, keys and rights may come back
   * @param keepsAfter a log index. Sections that have changed after it stay as they are
   */
  restoreState(
    backup: string,
    reinstate: readonly string[] | undefined,
    keepsAfter?: number,
  ): Promise<readonly string[]>;
  /** Lets the users restore from the backups of a lost cluster, and of those that it was restored from. */
  inheritBackups(cluster: string, backup: string): Promise<void>;
  /** Undefined if the member uses a section of the configuration. Otherwise, says what it does about that, if it has said so. */
  pending(section: Section, member: ViewNode): string | undefined;
}

export const hourMs = 3_600_000;
export const dayMs = 24 * hourMs;
/** For a step that waits for jobs, or for all files. Few labs let a job run for longer. */
export const jobsLimitMs = 14 * dayMs;

/** What a step needs from each member (roll-call.ts). */
export interface Answers<Kind extends OperationKind> {
  /** Says what a member that is online has yet to do; undefined if nothing. */
  lacking(
    context: OperationContext,
    operation: OperationOf<Kind>,
    member: ViewNode,
  ): Promise<string | undefined> | string | undefined;
  /** How long the step waits for a member that is dead, and what happens then. */
  readonly absenceMs: number;
  readonly ifAbsent: 'fail' | 'skip';
}

export interface OperationStepOf<Kind extends OperationKind> {
  readonly name: string;
  /** The operation fails if the step takes longer. */
  readonly limitMs: number;
  /** `run` is called only while all members have answered. */
  readonly answers?: Answers<Kind>;
  /**
   * Resolves with undefined when the step is done. Otherwise, resolves with what it waits for, and is called again. A new leader repeats the
   * step that was running, so running it twice must be harmless.
   * @param waitedMs time since the step began
   * @throws StepFailure to end the operation. After any other error, the step is tried again with backoff
   */
  run?(
    context: OperationContext,
    operation: OperationOf<Kind>,
    waitedMs: number,
  ): Promise<string | undefined> | Promise<void> | string | undefined;
}

export interface Sequence<Kind extends OperationKind = OperationKind> {
  readonly kind: Kind;
  readonly service: string;
  readonly steps: readonly OperationStepOf<Kind>[];
  /** Says why it is too late to cancel, and what to do instead; undefined if it is not. */
  whyIrreversible?(view: ClusterView, operation: OperationOf<Kind>): string | undefined;
  /** Ends the work, and puts back what was changed, after a cancel or a failure. It is repeated until it resolves, for two minutes. */
  undo?(context: OperationContext, operation: OperationOf<Kind>): Promise<void>;
}

export class StepFailure extends Error {
  override readonly name = 'StepFailure';
  readonly reason: string;

  constructor(reason: string, detail: string) {
    super(detail);
    this.reason = reason;
  }
}

/** The command that starts an operation on `node`. */
export function opening<Kind extends OperationKind>(
  { kind, service, steps }: Sequence<Kind>,
  node: string,
  spec: SpecOf<Kind>,
  atMs: number,
): CommandOf<'open-operation'> {
  const names = steps.map(({ name }) => name);
  return {
    kind: 'open-operation',
    operation: kind,
    service,
    role: kind,
    node,
    token: 0,
    steps: names,
    atMs,
    ...(spec && { spec: spec as NonNullable<Operation['spec']> }),
  };
}

/** Describes a task that is still running; undefined once it is done. @throws StepFailure */
export function progressOf({ state, text }: Pick<TaskStatus, 'state' | 'text'>): string | undefined {
  if (state === 'running') return text;
  if (state !== 'done') throw new StepFailure('task-failed', text || 'it was interrupted');
  return undefined;
}

/** Describes what a departing member still is in Kubernetes; undefined once it is out. @throws StepFailure if no member can take over */
export function kubernetesObstacle(
  { assignments, operations, nodes }: ClusterView,
  node: ViewNode,
): string | undefined {
  const roles = [...assignments, ...operations.filter(({ outcome }) => outcome === 'running')];
  if (!roles.some(each => each.service === 'k3s' && each.node === node.id)) return undefined;
  if (nodes.some(each => each.id !== node.id && each.capabilities.includes('k3s-node')))
    return `waiting for ${node.name} to leave Kubernetes`;
  throw new StepFailure('needed', problemText('only-k3s-server', { member: node.name }));
}
