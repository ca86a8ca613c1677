// Measures one leader change: the time from the failure until all other members know the new leader, and until a client has written
// successfully.
import { elapsedMs, type Sample } from '../testbed/samples.ts';
import type { Cluster } from './cluster.ts';
import { leaderChangeTimeoutMs, phaseMaxMs, tryTimeoutMs } from './limits.ts';
import type { Member } from './member.ts';
import { RetryingClient } from './retrying-client.ts';

export interface LeaderChange {
  /** Time from the failure until all other members have logged the leader of a later term. */
  readonly known: Sample;
  /** Time from the failure until the first write was confirmed under the new leader. */
  readonly written: Sample;
  /** Difference between the term after the leader change and the term before it. */
  readonly terms: number;
}

/**
 * @param inject makes the leader fail, and returns the time of the failure. `successor` is the follower to which the client writes
 * @param isQuiet whether to run without a client
 */
export async function measureLeaderChange(
  cluster: Cluster,
  inject: (leader: Member, successor: Member) => number,
  isQuiet: boolean,
): Promise<LeaderChange> {
  await cluster.wait(Math.random() * phaseMaxMs);
  const leader = cluster.leader();
  const others = cluster.followers();
  const successor = others[Math.floor(Math.random() * others.length)];
  const term = leader.leaderEvent?.term;
  if (successor === undefined || term === undefined) throw new Error(`${leader.spec.name} has no follower`);
  const connection = await cluster.contender.connect(successor.spec, tryTimeoutMs);
  let client: RetryingClient | undefined;
  try {
    await connection.status(); // open the connection before the failure
    const injectedAtMs = inject(leader, successor);
    if (!isQuiet) client = new RetryingClient(connection);
    const later = () =>
      others.flatMap(({ leaderEvent }) =>
        leaderEvent !== undefined && leaderEvent.term > term ? leaderEvent : [],
      );
    const known = () =>
      later().length < others.length ? undefined : Math.max(...later().map(leaderEvent => leaderEvent.atMs));
    const written = () => client?.firstSince(Math.min(...later().map(leaderEvent => leaderEvent.atMs)));
    const isOver = () => known() !== undefined && (isQuiet || written() !== undefined);
    await cluster.until(() => (isOver() ? true : undefined), leaderChangeTimeoutMs);
    return {
      known: elapsedMs(injectedAtMs, known()),
      written: elapsedMs(injectedAtMs, written()),
      terms: Math.max(term, ...later().map(leaderEvent => leaderEvent.term)) - term,
    };
  } finally {
    client?.end();
    connection.close();
  }
}
