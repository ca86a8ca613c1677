// Defines the Raft log commands and parses them from disk and from peers. Rejects unknown commands.
import { z } from 'zod';
import { drainReasonLengthMax, nodeNameLengthMax, recordedEventsMax, serviceRecordsMax } from '../limits.ts';
import { hasSpecOf, operationKind, outcome, spec, step } from '../operations.ts';
import { formerCommands } from './migrations.ts';
import {
  count,
  drainPhase,
  isTooDeep,
  recordedEvent,
  run,
  serviceRecord,
  settings,
  table,
  text,
  texts,
} from './shapes.ts';
import { storageChange } from './storage.ts';
import { upgradeCommands } from './upgrade.ts';

const voterCount = count.refine(value => [1, 3, 5].includes(value));
/** A single line that is safe to pass as a command-line argument. */
const drainReason = text.regex(/^[^\p{Cc}"]+$/u).max(drainReasonLengthMax);
const drainOwner = text.regex(/^[a-z][a-z0-9]{0,31}$/);

export type RecordedEvent = z.infer<typeof recordedEvent>;
export type ServiceRecord = z.infer<typeof serviceRecord>;

/** The schema of each command. */
export const commands = {
  found: z.object({ clusterId: text, clusterName: text, founder: text }),
  /**
   * `replaces`: the ID that this machine had before it was reinstalled. The old node is removed, and the new node takes its name.
   * `tags`: those from its node.yaml, which apply unless the configuration has some for that name.
   */
  admit: z.object({ node: text, name: text, replaces: text.optional(), tags: table(text).optional() }),
  /** Gives a node another name, also in the configuration. */
  rename: z.object({ node: text, name: text.refine(name => nodeNameFrom(name) === name) }),
  /** An operator forces a node to be a voter or a non-voter, or leaves the choice to the leader. */
  'override-voter': z.object({ node: text, override: z.enum(['always', 'never', 'none']) }),
  /** An operator sets the number of voters: 1, 3 or 5. */
  'want-voters': z.object({ count: voterCount }),
  /** An operator removes a node permanently. The leader never admits a node with this ID again. */
  remove: z.object({ node: text, atMs: count }),
  /**
   * Sets one owner's reason for a node to accept no new work. The owner is an operator by default. The node's remaining work is moved to
   * other nodes at the wall-clock time `requeueAtMs`. If that time is 0, the work is never moved.
   */
  drain: z.object({ node: text, owner: drainOwner.optional(), reason: drainReason, requeueAtMs: count }),
  /** Lifts the reason of `owner`. Without an owner, an operator lifts all reasons and cancels the node's reboot. */
  resume: z.object({ node: text, owner: drainOwner.optional(), atMs: count.optional() }),
  /** The leader records whether any work is left in the drain `id`. */
  'advance-drain': z.object({ node: text, id: count, phase: drainPhase }),

  /** Raises the cluster version. The leader proposes this command once every node supports the new version. */
  'raise-version': z.object({ clusterVersion: count }),
  /** Adds a secret. The command is refused if a secret with this name exists. */
  secret: z.object({ name: text, sealed: text }),
  /** A member saves records for a service. */
  'save-records': z.object({
    service: text,
    records: z.array(serviceRecord).max(serviceRecordsMax).readonly(),
    atMs: count,
  }),
  /** The leader adds events to the cluster history. */
  'record-events': z.object({ events: z.array(recordedEvent).max(recordedEventsMax).readonly() }),
  /** An operator replaces an existing secret. */
  'replace-secret': z.object({ name: text, sealed: text }),
  /**
   * The only command that changes the configuration. Replaces `sections`, but only if each section in `from` was last changed by that log
   * entry (0 for never). This check prevents two operators from overwriting each other's changes. `secrets` are encrypted, `voting` comes
   * from a backup, and `summary` describes the change for the cluster history.
   */
  configure: z.object({
    from: table(count),
    sections: table(settings),
    secrets: table(text).optional(),
    voting: z.object({ wanted: voterCount, overrides: table(z.enum(['always', 'never'])) }).optional(),
    summary: text.optional(),
  }),
  /**
   * An operator replaces the cluster key. `id`: ID of the new key. `from`: ID of the current key, empty for the original key. `former`: the
   * old keys, encrypted with the new key. `secrets`: maps each secret's old ciphertext to its new ciphertext. `having`: the
   * nodes that already have the new key.
   */
  'replace-cluster-key': z.object({
    id: text,
    from: text,
    former: text,
    secrets: table(text),
    having: texts,
  }),
  /** An operator creates a ticket; `ticket` is the ID of the ticket's secret. */
  'create-ticket': z.object({ ticket: text, sealed: text, atMs: count, untilMs: count }),
  /** A new node uses a ticket to join. */
  'use-ticket': z.object({ ticket: text, node: text, atMs: count }),
  /** An operator sets whether new nodes need approval. */
  'require-approval': z.object({ required: z.boolean() }),
  /** An operator approves a new node. */
  approve: z.object({ node: text }),
  assign: z.object({ service: text, role: text, node: text }),
  /** Removes a non-exclusive role from a node if the assignment's fencing token is still `token`. */
  revoke: z.object({ service: text, role: text, node: text, token: count }),
  /** An operator discards all of a service's data. The service's role assignments and secrets are deleted, and it starts from scratch. */
  'forget-service': z.object({ service: text, atMs: count }),
  /** Moves an exclusive role to a node if the current assignment's fencing token is still `from` (0 if the role is not assigned). */
  move: z.object({ service: text, role: text, node: text, from: count }),
  /** Changes the replicated storage if its version is still `from`. */
  'change-storage': z.object({ from: count, change: storageChange }),
  run: z.object({ run }),
  ...upgradeCommands,

  'open-operation': z
    .object({
      operation: operationKind,
      spec,
      service: text,
      role: text,
      node: text,
      token: count,
      steps: texts,
      members: texts.exactOptional(),
      atMs: count,
    })
    .refine(({ operation, spec }) => hasSpecOf(operation, spec)),
  'advance-operation': z.object({
    id: count,
    steps: z.array(step).readonly(),
    members: texts.exactOptional(),
    outcome,
    reason: text,
    atMs: count,
  }),
  /** An operator cancels an operation, or the leader gives it up. */
  'stop-operation': z.object({ id: count, reason: text.min(1), detail: text, atMs: count }),
};

type Commands = typeof commands;
export type Command = {
  [Kind in keyof Commands]: { readonly kind: Kind } & Readonly<z.infer<Commands[Kind]>>;
}[keyof Commands];
export type CommandOf<Kind extends keyof Commands> = Extract<Command, { readonly kind: Kind }>;

/** Checks a command, and keeps the fields that only newer agents know. */
export function commandFrom(value: unknown): Command | { readonly refused: string } {
  const name = (value as { readonly kind?: unknown } | undefined)?.kind;
  if (typeof name !== 'string' || !Object.hasOwn(commands, name))
    return { refused: `unknown command ${typeof name === 'string' ? name.slice(0, 32) : typeof name}` };
  const isValid = commands[name as Command['kind']].safeParse(value).success;
  return isValid ? (value as Command) : { refused: `the command ${name} is malformed` };
}

/** Converts a command in the log from the form of an earlier build; undefined if it has no such form. */
export function migratedCommand(value: unknown): Command | undefined {
  for (const [kind, shape] of Object.entries(formerCommands)) {
    const { data } = shape.extend({ kind: z.literal(kind) }).safeParse(value);
    if (data) return data as Command;
  }
  return undefined;
}

/** Commands that the leader accepts from operators and other members. The leader creates all other commands itself. */
export type OperatorCommand = CommandOf<(typeof operatorCommandKinds)[number]>;
const operatorCommandKinds = [
  'override-voter',
  'want-voters',
  'remove',
  'rename',
  'drain',
  'resume',

  'move',
  'secret',
  'replace-secret',
  'configure',
  'forget-service',
  'open-operation',
  'stop-operation',
  'save-records',
  'change-storage',
  'replace-cluster-key',
  'create-ticket',
  'use-ticket',
  'require-approval',
  'approve',
  'run',
  'start-upgrade',
  'steer-upgrade',
] as const;

/** Parses a JSON command from an operator or a member. Returns undefined if the command is malformed or not allowed. */
export function operatorCommandFrom(bytes: Uint8Array): OperatorCommand | undefined {
  let command: unknown;
  try {
    command = JSON.parse(Buffer.from(bytes).toString('utf8'));
  } catch {
    return undefined;
  }
  const given = commandFrom(command);
  if ('refused' in given || isTooDeep({ command })) return undefined;
  // The leader opens these operations itself.
  if (given.kind === 'open-operation' && ['join', 'leave'].includes(given.operation)) return undefined;
  return operatorCommandKinds.some(kind => kind === given.kind) ? (given as OperatorCommand) : undefined;
}

/** Converts a machine's name to a valid host name. If no valid characters remain, returns `node`. */
export function nodeNameFrom(name: string): string {
  const label = name
    .toLowerCase()
    .replace(/[^a-z0-9-]+/g, '-')
    .replace(/^-+/, '')
    .slice(0, nodeNameLengthMax)
    .replace(/-+$/, '');
  return label === '' ? 'node' : label;
}
