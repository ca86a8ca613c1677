// Finds out whether the gossiped reports are current. Otherwise, `ready` may be from before the last command, or the last power cut.
import { isEnded, type MemberRecord } from '../../membership/member.ts';
import type { Handler } from '../request/handler.ts';
import { catchUp, notCaughtUp } from './leader.ts';

export const checkReports: Handler<'CheckReports'> = async (admin, request) => {
  const { agent, peers } = admin;
  const { index, refused } = await catchUp(admin);
  if (refused !== undefined) throw notCaughtUp(admin, refused);
  const generation = request.generation || index;
  // The health checks name the members that are known to be away. An agent without roles has nothing to report.
  const members = agent
    .records()
    .filter(
      ({ id, state, observedGeneration }) =>
        agent.isAdmitted(id) && !isEnded(state) && observedGeneration !== undefined,
    );
  const stateOf = async (member: MemberRecord) => {
    // The question also makes the member publish its generation.
    const latest = await peers.recordVersion(member);
    if (!latest) return 'silent';
    if ((member.observedGeneration ?? 0) < generation) return 'behind';
    return latest.bootId === member.boot && latest.incarnation <= member.incarnation ? 'current' : 'behind';
  };
  const states = await Promise.all(members.map(stateOf));
  const namesOf = (state: (typeof states)[number]) =>
    members
      .filter((_, at) => states[at] === state)
      .map(({ id }) => agent.nameOf(id))
      .sort();
  return { generation, behind: namesOf('behind'), silent: namesOf('silent') };
};
