// Shows and changes the leader and the voters.
import { decisionSeenMs, handOverSeenMs, handOverTimeoutMs } from '../limits.ts';
import { Attempts, checked, decide, memberNamed, noLeader, peerNamed } from '../request/decide.ts';
import type { AdminContext, Handler } from '../request/handler.ts';
import { rejected, unavailable } from '../request/refusal.ts';
import { roleOf } from '../runtime/cluster-view.ts';
import type { Answer } from '../runtime/consensus.ts';

/** Returns the leader and whether a majority has just confirmed its leadership. @throws Refusal when there is no leader */
export const showLeader: Handler<'GetLeader'> = async admin => {
  const { agent } = admin;
  const { leader, role } = agent.leadership;
  const { refused } = await confirmed(admin);
  if (refused !== undefined && role === 'leader')
    throw unavailable(
      'no-quorum',
      `this machine was the leader, but it cannot reach a majority of the voters (${refused})`,
    );
  const { term, sinceMs } = agent.leadership;
  return {
    ...peerNamed(agent, leader),
    name: agent.nameOf(leader),
    term,
    sinceMs: Math.round(agent.nowMs - sinceMs),
    confirmed: refused === undefined,
  };
};

/** Asks the leader for a read index, which a majority must confirm. @throws Refusal when no leader is known */
async function confirmed({ agent, peers }: AdminContext): Promise<Answer> {
  const { leader } = agent.leadership;
  if (leader === '') throw noLeader(agent);
  // If the leader does not respond, report its leadership as unconfirmed.
  return peers.confirm(peerNamed(agent, leader)).catch(() => ({ index: 0, refused: 'no-answer' }));
}

/** Waits until this node has applied every entry that was committed before the call (Raft dissertation, section 6.4). Tries once. */
export async function catchUp(admin: AdminContext): Promise<Answer> {
  const { agent } = admin;
  if (agent.leadership.leader === '') return { index: 0, refused: 'no-leader' };
  const answer = await confirmed(admin);
  const hasApplied = () => agent.consensus.logIndexes.applied >= answer.index;
  await agent.until(hasApplied, decisionSeenMs);
  return hasApplied() ? answer : { index: 0, refused: 'timed-out' };
}

/** Like {@link catchUp}, but waits through an election. Resolves with the leader's ID. @throws Refusal at the operator's timeout */
export async function untilCaughtUp(admin: AdminContext): Promise<string> {
  const attempts = new Attempts(admin);
  for (;;) {
    const { refused } = await attempts.inTime(catchUp(admin), { index: 0, refused: 'timed-out' });
    if (refused === undefined) return admin.agent.leadership.leader;
    if (!(await attempts.next())) throw notCaughtUp(admin, refused);
  }
}

export const notCaughtUp = ({ agent }: AdminContext, refused: string) =>
  refused === 'no-leader'
    ? noLeader(agent)
    : unavailable(
        'no-quorum',
        `a majority of the voters did not confirm that this machine is up to date (${refused})`,
      );

/**
 * Transfers leadership to a voter, or to the most up-to-date voter if `member` is empty. Returns the new leader. Raft gives one attempt
 * only a second, which a network gap or a slow disk can exceed, so failed attempts are repeated for `handOverTimeoutMs`.
 */
export const transferLeader: Handler<'TransferLeader'> = async (admin, { member }) => {
  const { agent, peers } = admin;
  const target = member === '' ? '' : memberNamed(admin, member).id;
  const former = await untilCaughtUp(admin);
  const isDone = () =>
    target === '' ? !['', former].includes(agent.leadership.leader) : agent.leadership.leader === target;
  let refused = '';
  for (const untilMs = agent.nowMs + handOverTimeoutMs; !isDone() && agent.nowMs < untilMs;) {
    const { leader } = agent.leadership;
    if (leader !== '')
      refused = await peers.handOver(peerNamed(agent, leader), target).catch(({ message }: Error) => message);
    if (refused === 'no-such-voter')
      throw rejected(
        'no-voter',
        member === ''
          ? 'no other voter is reachable'
          : `${member} is not a voter, so it cannot become the leader`,
      );
    await agent.until(isDone, handOverSeenMs);
  }
  const leader = await untilCaughtUp(admin);
  if (isDone()) return showLeader(admin, {});
  // If the target's election takes too long, for example because of slow disks, another voter can win.
  const outcome =
    leader === former
      ? `is still the leader${refused && ` (${refused})`}`
      : `is the leader instead of ${member}`;
  throw unavailable(
    'not-transferred',
    `cannot transfer leadership: ${agent.nameOf(leader)} ${outcome}. Try again`,
  );
};

/** Returns this agent's view of each node's voting role and the reason for that role. */
export const showVoting: Handler<'GetVoting'> = async ({ agent }) => {
  const { wanted, overrides } = agent.state.voting;
  const nodes = [...agent.voterReasons()].map(([id, why]) => ({
    id,
    name: agent.nameOf(id),
    why,
    override: overrides[id] ?? ('' as const),
    role: roleOf(id, agent.leadership.leader, agent.configuration),
  }));
  return { wanted, nodes: nodes.sort((a, b) => (a.name < b.name ? -1 : 1)) };
};

/** Sets a member's voter override, the number of voters, or both. */
export const changeVoting: Handler<'ChangeVoting'> = async (admin, { member, override, count, client }) => {
  const rule = 'the number of voters must be 1, 3 or 5, and an override must be always, never or none';
  const commands = [
    ...(member === '' ? [] : [{ kind: 'override-voter', node: memberNamed(admin, member).id, override }]),
    ...(count === 0 ? [] : [{ kind: 'want-voters', count }]),
  ].map(command => checked(command, rule));
  for (const [at, command] of commands.entries()) await decide(admin, command, client || undefined, at + 1);
  return showVoting(admin, {});
};
