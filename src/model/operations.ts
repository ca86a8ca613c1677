// An operation is a sequence with an end. The leader records its progress in the log, so that the next leader can continue it.
import { z } from 'zod';
import { restoreRequest } from './restore-request.ts';
import { count, text, texts } from './state/shapes.ts';

/** What each kind of operation is asked to do. */
export const specs = {
  /** Assigns a role to a node. */
  join: z.undefined().optional(),
  /** Removes a role from a node, once other nodes have finished the prerequisite steps. */
  leave: z.undefined().optional(),
  /** Rebuilds a service from a snapshot on the node, or from the node's own data if `snapshot` is empty. */
  recover: z.object({ snapshot: text }),
  /** `force`: even if that breaks something. `requeueAfterMs`: when the remaining work moves, from the start of the drain; absent for never. */
  reboot: z.object({ force: z.boolean(), requeueAfterMs: count.exactOptional() }),
  /**
   * Removes the member `name`, and then replaces the keys of `rotate`: `cluster` or a service. `waits`: until the services can spare it.
   * `leaves`: the member is drained first, and hands over everything that it has.
   */
  remove: z.object({
    name: text,
    waits: z.boolean(),
    rotate: z.array(text).readonly(),
    leaves: z.boolean().exactOptional(),
  }),
  rename: z.object({ name: text }),
  /** Gives the node's disk `path` a file system with this UUID, and moves a copy of the shared folders there. */
  'move-disk': z.object({ path: text, uuid: text }),
  /** Moves everybody's files from one storage to another. */
  'move-storage': z.object({ from: text, to: text }),
  /** Makes a backup. `creates`: also the repository, if there is none. */
  backup: z.object({ creates: z.boolean() }),
  /** Reads the backups back. `readsAll`: the whole repository, instead of a part. */
  'check-backup': z.object({ readsAll: z.boolean() }),
  /** Restores files for the user whose UID is the operation's token; 0 for an administrator. */
  'restore-files': restoreRequest,
  /** Restores a lost cluster from this backup. `reinstate`: the names whose removed accounts, keys and rights may come back. */
  restore: z.object({ backup: text, cluster: text, hasHomes: z.boolean(), reinstate: texts.exactOptional() }),
};

export type OperationKind = keyof typeof specs;
export type SpecOf<Kind extends OperationKind> = Readonly<z.infer<(typeof specs)[Kind]>>;
type Spec = NonNullable<SpecOf<OperationKind>>;

export const operationKind = z.enum(Object.keys(specs) as OperationKind[]);
export const spec = z.custom<Spec>().exactOptional();
export const hasSpecOf = (kind: OperationKind, value: unknown) => specs[kind].safeParse(value).success;
export const outcome = z.enum(['running', 'done', 'failed']);
export const step = z.object({
  name: text,
  state: z.enum(['pending', 'running', 'done', 'failed']),
  detail: text,
  /** The code behind `detail`, for a step that follows a member's report. A new text alone is not worth a log entry. */
  cause: text.exactOptional(),
  /** How long the step had waited when `detail` was recorded, under all leaders together. */
  waitedMs: count.exactOptional(),
  /** The IDs of the members whose answers have ended the step. */
  answered: texts.exactOptional(),
  /** Stays when the step is done. */
  note: text.exactOptional(),
});

export const operationShape = z
  .object({
    /** Log index of the entry that opened the operation. */
    id: count,
    kind: operationKind,
    spec,
    service: text,
    role: text,
    node: text,
    token: count,
    steps: z.array(step).readonly(),
    /** The IDs of the members whose answers the steps wait for. */
    members: texts.exactOptional(),
    /** Set when the operation is cancelled or has failed. It ends once it has put back what it has changed. */
    stop: z.object({ reason: text, detail: text }).exactOptional(),
    outcome,
    reason: text,
    /** Start time, from the leader's wall clock. For display only. */
    openedAtMs: count,
    /** Wall-clock end time; 0 while the operation is running. */
    closedAtMs: count,
  })
  .refine(({ kind, spec }) => hasSpecOf(kind, spec));

export type Operation = Readonly<z.infer<typeof operationShape>>;
export type OperationStep = Readonly<z.infer<typeof step>>;
/** An operation without its times, on which no decision may depend. */
export type OperationView = Omit<Operation, 'openedAtMs' | 'closedAtMs'>;
export type OperationOf<Kind extends OperationKind> = OperationView &
  (undefined extends SpecOf<Kind> ? unknown : { readonly spec: SpecOf<Kind> });

/** The running operations of one kind. The log accepts an operation only with the spec of its kind. */
export function runningOperations<Kind extends OperationKind>(
  { operations }: { readonly operations: readonly OperationView[] },
  kind: Kind,
): readonly OperationOf<Kind>[] {
  return operations.filter(
    (each): each is OperationOf<Kind> => each.kind === kind && each.outcome === 'running',
  );
}

/** The index of the step that is running or has failed; -1 if all are done. */
export const stepIndexOf = ({ steps }: Pick<Operation, 'steps'>): number =>
  steps.findIndex(({ state }) => state !== 'done');

/** Whether the member is about to leave the cluster, or to give up its present name. */
export const isDeparting = (
  view: { readonly operations: readonly OperationView[] },
  { id, name }: { readonly id: string; readonly name: string },
): boolean =>
  runningOperations(view, 'rename').some(({ node, spec }) => node === id && spec.name !== name) ||
  runningOperations(view, 'remove').some(({ node, spec }) => node === id && spec.leaves);

export const rebootSteps = ['wait', 'drain', 'reboot', 'check'] as const;
export type RebootStep = (typeof rebootSteps)[number];
export type Reboot = OperationOf<'reboot'>;

export const rebootsIn = (view: { readonly operations: readonly OperationView[] }): readonly Reboot[] =>
  runningOperations(view, 'reboot');

export const stepOf = (reboot: OperationView): RebootStep => rebootSteps[stepIndexOf(reboot)] ?? 'wait';
