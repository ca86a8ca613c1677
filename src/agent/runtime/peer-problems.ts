// Reports problems with peers, such as a duplicate identity, a different cluster key or rejected data. Stops this node if its own identity or key caused a problem.
import { keyRefusalsMax, problemRepeatMs, problemsRememberedMax } from '../limits.ts';
import { exitCode, IdentityConflict, StartError } from '../start-error.ts';
import type { AgentContext } from './context.ts';
import type { PeerRefusal } from './environment.ts';
import type { EventName } from './event-log.ts';

/**
 * Another process with the same identity could have acknowledged log entries on behalf of this node. If this node continued with its older
 * log, the cluster could lose those entries. This node must therefore rejoin with a new identity.
 */
const cloneFix =
  "the disk was cloned or restored; move this machine's data folder aside and start its agent again so that it joins with a new identity";

export class PeerProblems {
  readonly #context: AgentContext;
  readonly #reportedAtMs = new Map<string, number>();
  /** Addresses that have rejected this node's key. */
  readonly #refusedBy = new Set<string>();
  #keyRefusals = 0;
  #hasMet = false;

  constructor(context: AgentContext) {
    this.#context = context;
  }

  /** Records that a peer has the same key, which proves that this node's key is correct. */
  met(): void {
    this.#hasMet = true;
  }

  /** Handles a failed connection attempt. @param found addresses of the discovered peers */
  unreachable({ reason, address, detail, id = '' }: PeerRefusal, found: readonly string[]): void {
    const { options, onFatal } = this.#context;
    if (reason === 'other-device') this.#otherDevice(id, address, detail);
    else if (reason === 'removed')
      this.#report(
        'agent.waiting',
        `${address} rejected this machine: ${detail}. To rejoin with a new identity, move this machine's data folder aside, check that the machine has the current cluster key or a ticket, and start the agent`,
        { address },
      );
    else if (reason === 'superseded') {
      const message = `${address} reports that ${detail}, but this agent is from boot ${options.epoch}: ${cloneFix}`;
      this.#report('identity.conflict', message, { address });
      onFatal(new IdentityConflict(message));
    } else if (['clock', 'key-refused', 'old-key'].includes(reason)) {
      this.#report('peer.key-refused', `cannot connect to ${address}: ${detail}`, { address, reason });
      // A clock error does not mean that the key is wrong. The agent keeps trying, because a time server may correct the clock.
      if (reason !== 'clock') this.#checkKey(address, found.length, reason === 'old-key' ? detail : '');
    }
  }

  /** Reports a connection that this node rejected. */
  turnedAway({ reason, address, detail, id = '' }: PeerRefusal): void {
    if (reason === 'other-device') this.#otherDevice(id, address, detail);
    else
      this.#report('peer.turned-away', `rejected a connection from ${address}: ${detail}`, {
        address,
        reason,
      });
  }

  /**
   * Reports that two processes are using the same identity. The process with the lower boot epoch stops. If the epochs are equal, both
   * processes stop, because neither can be trusted.
   */
  duplicate(id: string, epoch: number, address: string, yields: boolean): void {
    const { options, nameOf, onFatal } = this.#context;
    const isOwn = id === options.id;
    const message = isOwn
      ? `${address} (boot ${epoch}) uses the same identity as this machine (boot ${options.epoch}): ${cloneFix}`
      : `two agents are using the identity of ${nameOf(id)}: the one at ${address} (boot ${epoch}) is running from a cloned or restored disk`;
    this.#report('identity.conflict', message, { id, epoch, address }, isOwn ? '' : id);
    if (isOwn && yields) onFatal(new IdentityConflict(message, address));
  }

  rejectedRecord(from: string, subject: string, reason: string): void {
    const { nameOf } = this.#context;
    const about = subject === '' ? 'a machine' : nameOf(subject);
    const message = `rejected data about ${about} from ${nameOf(from)}: ${reason}`;
    this.#report('member.message-rejected', message, { from, subject, reason });
  }

  #otherDevice(id: string, address: string, detail: string): void {
    const message = `rejected ${address}, which uses the identity of ${this.#context.nameOf(id)} on another device (${detail}): the disk was cloned or restored; move the rejected machine's data folder aside and start its agent again`;
    this.#report('peer.other-device', message, { id, address }, id);
  }

  /**
   * Stops this node if its key is wrong and it has not joined a cluster yet. All known addresses must have rejected the key, because some
   * addresses may belong to other new machines or to another cluster.
   * @param found number of discovered peers
   * @param why the reason and the fix that the peer sent; empty if the keys are merely different
   */
  #checkKey(address: string, found: number, why: string): void {
    const { options, consensus, onFatal } = this.#context;
    if (this.#hasMet || consensus.state.clusterId !== '') return;
    this.#keyRefusals += 1;
    const { size } = this.#refusedBy.add(address);
    const listed = options.peers.length;
    // Rejection by a single configured peer is enough, because the operator chose that peer. Rejection by a single discovered peer is not,
    // because that peer could have the wrong key.
    const isEnough = size >= Math.max(listed, found) && (listed > 0 || size > 1);
    if (this.#keyRefusals < keyRefusalsMax || !isEnough) return;
    const reason =
      why ||
      'the cluster uses a different key: copy the cluster key file from another machine, and start the agent again';
    const message = `this machine's cluster key was rejected by ${[...this.#refusedBy].sort().join(', ')} because ${reason}`;
    onFatal(new StartError(message, exitCode.denied));
  }

  /** Reports a problem, at most once per `problemRepeatMs`. @param about id of the member that the event is about */
  #report(event: EventName, message: string, fields: Record<string, string | number> = {}, about = ''): void {
    const { log, environment, nameOf } = this.#context;
    const nowMs = environment.nowMs();
    // The caller's source port changes with each attempt.
    const host = String(fields.address ?? '').replace(/:\d+$/, '');
    const key = JSON.stringify([event, { ...fields, address: host }]);
    if (nowMs - (this.#reportedAtMs.get(key) ?? Number.NEGATIVE_INFINITY) < problemRepeatMs) return;
    if (this.#reportedAtMs.size >= problemsRememberedMax) this.#reportedAtMs.clear();
    this.#reportedAtMs.set(key, nowMs);
    log.report(event, message, { member: about === '' ? '' : nameOf(about), fields });
  }
}
