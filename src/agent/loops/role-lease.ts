// The lease for exclusive roles. This node is allowed to run an exclusive role only while the lease is valid. If the role has moved, the
// new holder waits until the previous holder has released the role, or until that node's lease is guaranteed to have expired. The role
// lease is based on the election lease (election/lease.ts).

import type { Membership } from '../../membership/membership.ts';
import type { Assignment } from '../../model/state/cluster-state.ts';
import type { RoleLeaseView } from '../../model/view.ts';
import { roleLeaseMs } from '../../reconcile/limits.ts';
import { roleLeaseAloneMs, roleLeaseRenewMs } from '../limits.ts';
import type { Environment } from '../runtime/environment.ts';

export interface RoleLeaseOptions {
  readonly self: string;
  readonly environment: Pick<Environment, 'nowMs' | 'setTimer'>;
  readonly membership: Pick<Membership, 'record'>;
  /** Called when the lease expires, once for each exclusive role that this node holds or has just lost. */
  readonly onLapse: (service: string) => void;
  /** Called periodically while the lease is valid. `tokens` maps each service whose exclusive role this node holds to its token. */
  readonly onRenewed: (tokens: ReadonlyMap<string, number>) => void;
}

export interface RoleLease extends RoleLeaseView {
  /** Extends the lease from `baseMs`, a time at which this node had applied all committed entries. */
  renew(baseMs: number): void;
  /** @param isOnlyMember whether this node is the only member, in which case no other node can have been assigned its roles */
  decided(assignments: readonly Assignment[], isOnlyMember?: boolean): void;
  close(): void;
}

export function openRoleLease(options: RoleLeaseOptions): RoleLease {
  const { self, environment, membership, onLapse, onRenewed } = options;
  const nowMs = () => environment.nowMs();
  const startedAtMs = nowMs();
  /** The time at which this process learnt of each exclusive role assignment, keyed by token. */
  const knownSinceMs = new Map<number, number>();
  /** Functions that cancel the lease expiry timers, keyed by service. */
  const timers = new Map<string, () => void>();
  let untilMs = Number.NEGATIVE_INFINITY;
  let renewedAtMs = Number.NEGATIVE_INFINITY;
  let held: ReadonlyMap<string, number> = new Map();
  let isAlone = false;

  const leftMs = () => Math.max(0, untilMs - nowMs());
  const lifeMs = () => (isAlone ? roleLeaseAloneMs : roleLeaseMs);
  const watch = (service: string, endMs: number) => {
    timers.get(service)?.();
    const delayMs = Math.max(0, endMs - nowMs());
    timers.set(
      service,
      environment.setTimer(delayMs, () => onLapse(service)),
    );
  };

  return {
    leftMs,
    stands: token => knownSinceMs.has(token),
    knownForMs: token => nowMs() - (knownSinceMs.get(token) ?? nowMs()),
    hasReleased: ({ service, role, token, former }) =>
      (membership.record(former?.node ?? '')?.services ?? []).some(
        each =>
          each.service === service && each.role === role && each.token === token && each.state === 'released',
      ),

    renew(baseMs) {
      untilMs = Math.max(untilMs, baseMs + lifeMs());
      // A confirmation that comes too late must not make the lease expire again.
      if (held.size === 0 || leftMs() === 0) return;
      for (const service of held.keys()) watch(service, untilMs);
      if (nowMs() - renewedAtMs < roleLeaseRenewMs) return;
      renewedAtMs = nowMs();
      onRenewed(held);
    },

    decided(assignments, isOnlyMember = false) {
      if (isAlone && !isOnlyMember) {
        // A single-node cluster gives its services a long lease. Now that another member has joined, the next renewal must shorten it.
        untilMs = Math.min(untilMs, nowMs() + roleLeaseMs);
        renewedAtMs = Number.NEGATIVE_INFINITY;
      }
      isAlone = isOnlyMember;
      const exclusive = assignments.filter(each => each.exclusive);
      for (const token of knownSinceMs.keys())
        if (!exclusive.some(each => each.token === token)) knownSinceMs.delete(token);
      for (const { token } of exclusive) knownSinceMs.getOrInsert(token, nowMs());
      const before = new Set(held.keys());
      held = new Map(exclusive.filter(({ node }) => node === self).map(each => [each.service, each.token]));
      // After losing a role, this node must stop the service when its current lease ends, even if it still hears from the leader.
      // Otherwise, two nodes could run the service, because the new holder waits only one lease period. The previous agent process could
      // have renewed the lease just before exiting, so assume that the lease is valid for at least one period after startup.
      for (const service of before.symmetricDifference(held))
        watch(service, Math.max(untilMs, startedAtMs + lifeMs()));
    },

    close() {
      for (const cancel of timers.values()) cancel();
    },
  };
}
