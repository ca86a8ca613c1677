// Forwards operator commands to the leader. An operator can send a command to any agent. Each command carries a client ID and a sequence
// number, so it takes effect only once, even if it is retried with a new leader.

import { randomUUID } from 'node:crypto';
import type { MemberRecord } from '../../membership/member.ts';
import { conflictText, refusalOf } from '../../model/claims.ts';
import type { OperationKind, SpecOf } from '../../model/operations.ts';
import { type OperatorCommand, operatorCommandFrom } from '../../model/state/command.ts';
import type { Sequence } from '../../operations/operation.ts';
import { opening } from '../../operations/operation.ts';
import type { Agent } from '../agent.ts';
import {
  decisionRetryMs,
  decisionSeenMs,
  decisionTimeoutMs,
  peerAnswerTimeoutMs,
  refusalMarginMs,
} from '../limits.ts';
import type { PeerAddress } from '../peers/calls.ts';
import type { AdminContext, Deadline } from './handler.ts';
import { invalid, notFound, type Refusal, rejected, unavailable } from './refusal.ts';
import { votersOf } from './replies.ts';

export const refusalTexts = {
  'unknown-node': 'the machine has not been admitted to the cluster',
  'older-members': 'some machines run an older agent that does not support this command: upgrade them first',
  'unknown-command': 'the leader runs an older agent that does not support this command: upgrade it first',
  'too-large': 'the command is larger than 1 MiB',
  'last-node': 'cannot remove the last machine of the cluster',
  'moved-meanwhile': 'the role has moved in the meantime: check its current location and try again',
  'upgrade-running': 'an upgrade is in progress: run "clusterctl upgrade status"',
  'no-upgrade': 'no upgrade is in progress',
  'name-taken': 'another machine has this name',
  'not-drained': 'the machine is not drained',
  'already-running': 'the same operation is already running: run "clusterctl operations" to see its progress',
  'already-ended': 'the operation has already ended',
  'unknown-operation': 'the operation is no longer listed',
  conflict: 'another operation has just begun, and holds what this one needs: run "clusterctl operations"',
  'settings-changed-meanwhile':
    'somebody else has changed the configuration in the meantime: check it and try again',
  'key-changed-meanwhile':
    'the cluster key has been replaced in the meantime: check "clusterctl events", and try again if necessary',
  'member-removed-meanwhile': 'a machine that has the new key was removed in the meantime: try again',
  'ticket-expired': 'the ticket has expired: create a new ticket with "clusterctl invite"',
  'ticket-used': 'another machine has already used the ticket: create a new ticket with "clusterctl invite"',
  'too-many-tickets': 'there are too many valid tickets: wait for some to expire',
  'storage-changed-meanwhile': 'the copies of the shared folders have changed in the meantime: try again',
  'unsafe-storage-change': 'the copies of the shared folders are not ready for that',
  removed: 'the machine was removed from the cluster, and cannot rejoin with the same ID',
} as const;

/** `Refusal` reasons for which the outcome is unknown, because the next leader may still commit the command. */
const doubtful = ['leadership-lost', 'timed-out', 'unreachable'];

/** Paces the attempts of a request that needs a leader. They continue through an election, for as long as the operator waits. */
export class Attempts {
  readonly #agent: Agent;
  readonly #deadline: Deadline | undefined;
  readonly #startMs: number;
  readonly #marginMs: number;

  constructor({ agent, deadline }: Pick<AdminContext, 'agent' | 'deadline'>) {
    this.#agent = agent;
    this.#deadline = deadline;
    this.#startMs = agent.nowMs;
    this.#marginMs = Math.min(refusalMarginMs, (deadline?.leftMs() ?? 0) / 5);
  }

  /** Resolves with the result of one attempt, or with `late` in time to tell the operator what went wrong. */
  async inTime<T>(attempt: Promise<T>, late: T): Promise<T> {
    const leftMs = this.#leftMs();
    if (!this.#deadline || leftMs <= 0 || leftMs > 2 * peerAnswerTimeoutMs) return attempt;
    return Promise.race([attempt, this.#agent.until(() => false, leftMs).then(() => late)]);
  }

  /** Waits for a new leader, but only briefly, because the present one may just be busy. Resolves with false if the time is up. */
  async next(): Promise<boolean> {
    const agent = this.#agent;
    const { leader } = agent.leadership;
    if (this.#leftMs() <= 0) return false;
    if (agent.nowMs - this.#startMs >= decisionTimeoutMs) this.#deadline?.explain('waiting for a leader');
    await agent.until(() => !['', leader].includes(agent.leadership.leader), decisionRetryMs);
    return this.#leftMs() > 0;
  }

  #leftMs(): number {
    return this.#deadline
      ? this.#deadline.leftMs() - this.#marginMs
      : this.#startMs + decisionTimeoutMs - this.#agent.nowMs;
  }
}

/**
 * Sends a command to the leader, and resolves once it is committed and this node has applied it. Retries during a leadership change.
 * @param client ID of the operator's request. Together with `seq`, it ensures that a retried command takes effect only once
 * @throws Refusal when the command is rejected, or not committed before the operator's timeout
 */
export async function decide(
  admin: Pick<AdminContext, 'agent' | 'peers' | 'caller' | 'deadline'>,
  command: OperatorCommand,
  client: string = randomUUID(),
  seq = 1,
): Promise<void> {
  const { agent, peers } = admin;
  const by = admin.caller.name;
  const author = by === '' ? {} : { by, atMs: Math.round(agent.wallMs) };
  const attempts = new Attempts(admin);
  let isInDoubt = false;
  for (;;) {
    const { leader } = agent.leadership;
    const { refused, index } =
      leader === ''
        ? { refused: 'no-leader', index: 0 }
        : await attempts.inTime(
            peers
              .decide(peerNamed(agent, leader), command, { client, seq, ...author })
              .catch(() => ({ refused: 'unreachable', index: 0 })),
            { refused: 'timed-out', index: 0 },
          );
    if (refused === '') {
      await agent.until(() => agent.consensus.logIndexes.applied >= index, decisionSeenMs);
      return;
    }
    const text = (refusalTexts as Readonly<Record<string, string>>)[refused];
    if (text !== undefined) throw rejected(refused, text);
    // An earlier attempt may have been committed, even if this attempt was rejected.
    isInDoubt ||= doubtful.includes(refused);
    if (!(await attempts.next())) {
      const what = `the outcome is unknown (${refused}): it is safe to try again`;
      if (isInDoubt) throw unavailable('outcome-unknown', what);
      if (refused === 'no-leader') throw noLeader(agent);
      throw unavailable(refused, `the leader did not commit the command (${refused})`);
    }
  }
}

/** Encrypts an operator's secret, and saves it in the cluster state. @throws Refusal */
export function storeSecret(admin: AdminContext, name: string, text: string): Promise<void> {
  const { options, state } = admin.agent;
  const kind = Object.hasOwn(state.secrets, name) ? 'replace-secret' : 'secret';
  return decide(admin, { kind, name, sealed: options.sealer.seal(new TextEncoder().encode(text)) });
}

/** Validates a command that contains operator input. @throws Refusal with `rule` in its message if the input is invalid */
export function checked(command: object, rule: string): OperatorCommand {
  const valid = operatorCommandFrom(Buffer.from(JSON.stringify(command)));
  if (valid) return valid;
  throw invalid('bad-request', `invalid request: ${rule}`);
}

export function noLeader(agent: Agent): Refusal {
  const { waitingFor } = agent.consensus;
  const { votersAnswering, quorum } = votersOf(agent);
  const cause =
    votersAnswering < quorum ? 'a majority of the voters is unreachable' : 'an election is in progress';
  const why = `the cluster has no leader: ${cause}`;
  return unavailable(
    'no-leader',
    waitingFor === undefined ? why : `this machine has not joined a cluster yet: ${waitingFor}`,
  );
}

/** Returns the RPC address of member `id`. */
export function peerNamed(agent: Agent, id: string): PeerAddress {
  return { id, address: agent.record(id)?.address ?? '' };
}

/** Returns the member with this name or id. @throws Refusal if no member matches */
export function memberNamed({ agent }: Pick<AdminContext, 'agent'>, name: string): MemberRecord {
  const named = agent.records().filter(({ id }) => id === name || agent.nameOf(id) === name);
  // Prefer a current member to a removed member with the same name.
  const record = named.find(({ id }) => !agent.isRemoved(id)) ?? named[0];
  if (record) return record;
  throw notFound('no-such-member', `machine ${name} not found`);
}

/** @throws Refusal if another operation holds what this one needs, and it must not wait for that (model/claims.ts) */
export function refuseConflict(
  { agent }: Pick<AdminContext, 'agent'>,
  wish: Parameters<typeof refusalOf>[1],
): void {
  const conflict = refusalOf(agent.state, wish);
  if (!conflict) return;
  const cancel = conflict.id === 0 ? '' : `, or run "clusterctl operations cancel ${conflict.id}"`;
  throw rejected('conflict', `${conflictText(conflict)}: wait for it to end${cancel}`);
}

/**
 * Starts an operation on `node`, and resolves with its ID. If it is running already, resolves with that one.
 * @param token tells operations apart that may run at the same time
 * @throws Refusal
 */
export async function openOperation<Kind extends OperationKind>(
  admin: AdminContext,
  sequence: Sequence<Kind>,
  node: string,
  spec: SpecOf<Kind>,
  token = 0,
): Promise<number> {
  const { agent } = admin;
  const latest = () =>
    agent.state.operations.findLast(
      each => each.kind === sequence.kind && each.node === node && each.token === token,
    );
  const isRepeated =
    latest()?.outcome === 'running' && JSON.stringify(latest()?.spec) === JSON.stringify(spec);
  if (isRepeated) return latest()?.id ?? 0;
  const command = { ...opening(sequence, node, spec, Math.round(agent.wallMs)), token };
  refuseConflict(admin, { ...command, kind: sequence.kind });
  await decide(admin, command);
  return latest()?.id ?? 0;
}
