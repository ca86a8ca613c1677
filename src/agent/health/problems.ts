// The one list of what is wrong with the cluster. `status`, `doctor`, the page and the notifications all read it. Pure.
import type { ClusterStatus__Output } from '../../api/gen/clusteros/v1/ClusterStatus.ts';
import type { Member__Output } from '../../api/gen/clusteros/v1/Member.ts';
import type { Operation__Output } from '../../api/gen/clusteros/v1/Operation.ts';
import { activeReports, levelOf } from '../../api/health.ts';
import { isUnsettling, operationText, standingFailures } from '../../api/operations.ts';
import type { Problem, ProblemOf } from '../../model/problems.ts';
import { listed } from '../../model/text.ts';

export interface Observations {
  readonly status: ClusterStatus__Output;
  readonly members: readonly Member__Output[];
  readonly operations: readonly Operation__Output[];
  /** Absent if a majority confirms the leader, as far as this member can tell. */
  readonly leaderFault:
    | { readonly code: 'no-leader' | 'leader-unconfirmed'; readonly why: string }
    | undefined;
}

/** Within one check, the worst problem comes first. */
export function problemsIn({ status, members, operations, leaderFault }: Observations): readonly Problem[] {
  const { voters, votersAnswering, quorum, upgrade, clusterId, otherClusters } = status;
  const hasQuorum = votersAnswering >= quorum;
  const present = members.filter(({ state }) => state !== 'dead' && state !== 'left');
  const all: readonly (Problem | false | null | undefined)[] = [
    leaderFault && { code: leaderFault.code, member: '', args: { why: leaderFault.why, hasQuorum } },
    ...memberProblems(members),
    voters === 0 && { code: 'no-voters', member: '', args: {} },
    votersAnswering < voters && {
      code: hasQuorum ? 'voters-missing' : 'quorum-lost',
      member: '',
      args: { voters, votersAnswering, quorum },
    },
    ...(['disk-full', 'disk-slow'] as const).flatMap(code =>
      present
        .filter(each => each.problems.includes(code))
        .map(({ name }) => ({ code, member: name, args: {} })),
    ),
    // Two clusters can end up with the same key if they formed during a network partition, or if the old voters return after a recovery.
    ...(clusterId === '' ? [] : otherClusters).map(
      member => ({ code: 'other-cluster', member, args: {} }) as const,
    ),
    ...operationProblems(status, operations),
    upgrade &&
      !['done', 'aborted'].includes(upgrade.state) && {
        code: 'upgrade-unfinished',
        member: '',
        args: { state: upgrade.state, summary: upgrade.summary, fix: upgrade.fix },
      },
    ...supportProblems(present),
    // An agent that has just started has no reports, which says nothing about its roles.
    ...members
      .filter(
        each =>
          each.admitted && each.state === 'alive' && each.bootId !== '' && each.observedGeneration === 0,
      )
      .map(({ name }) => ({ code: 'no-reports', member: name, args: {} }) as const),
    // The last reports of a member that is away are stale.
    ...roleProblems(present),
  ];
  return all.flatMap(each => each || []);
}

/** It is normal that a laptop leaves. */
export const isTravelling = ({ tags, state }: Member__Output) => tags.kind === 'laptop' && state !== 'alive';
/** It is normal that an owner uses a workstation. */
export const isOccupied = ({ drainReasons }: Member__Output) => Object.keys(drainReasons).join() === 'logins';

function memberProblems(members: readonly Member__Output[]): readonly Problem[] {
  const expected = members.filter(each => each.admitted && !isTravelling(each));
  if (expected.length === 0) return [{ code: 'no-members', member: '', args: {} }];
  const missing = (['dead', 'suspect', 'left', 'degraded'] as const).flatMap(state =>
    expected
      .filter(each => each.state === state)
      .map(({ name, seenMs }): Problem => ({ code: `member-${state}`, member: name, args: { seenMs } })),
  );
  const drained = expected
    .filter(each => each.drain !== '' && !isOccupied(each))
    .map(({ name, drain, drainPhase, drainReasons }): Problem => {
      const owner = (['operator', 'health', 'slurm'] as const).find(each => each in drainReasons) ?? 'other';
      return {
        code: 'member-drained',
        member: name,
        args: { phase: drainPhase || 'draining', reason: drain, owner },
      };
    });
  return [...missing, ...drained];
}

function operationProblems(
  { operationsFailed, operationsRunning, decisionsDue }: ClusterStatus__Output,
  operations: readonly Operation__Output[],
): readonly Problem[] {
  const about = (code: 'operation-failed' | 'operation-running') => (each: Operation__Output) => ({
    code,
    member: each.member,
    args: { id: each.id, progress: operationText(each) },
  });
  const failed = operationsFailed > 0 ? standingFailures(operations, ({ member }) => member) : [];
  const running = operations.filter(
    each => operationsRunning > 0 && isUnsettling(each) && each.kind !== 'upgrade',
  );
  const due = { code: 'decisions-due', member: '', args: { count: decisionsDue } } as const;
  return [
    ...failed.map(about('operation-failed')),
    ...running.map(about('operation-running')),
    ...(decisionsDue > 0 ? [due] : []),
  ];
}

/** These are about a package and not about a member, so that a lab hears of each only once. */
function supportProblems(members: readonly Member__Output[]): readonly Problem[] {
  const byPackage = <Finding extends { readonly name: string }>(
    findingsOf: (member: Member__Output) => readonly Finding[],
  ) => {
    const all = members.flatMap(member =>
      findingsOf(member).map(finding => ({ finding, member: member.name })),
    );
    const groups = Map.groupBy(all, ({ finding }) => finding.name).values();
    return [...groups].flatMap(same =>
      same
        .slice(0, 1)
        .map(({ finding }) => ({ ...finding, members: listed(same.map(({ member }) => member)) })),
    );
  };
  return [
    ...byPackage(each => each.supportEnds).map(
      args => ({ code: 'support-ended', member: '', args }) as const,
    ),
    ...byPackage(each => each.newerSources).map(
      args => ({ code: 'source-newer', member: '', args }) as const,
    ),
  ];
}

export type RoleProblem = ProblemOf<'role-failing' | 'role-starting' | 'role-warning'>;

export const isOfRole = <Given extends Problem>(problem: Given): problem is Given & RoleProblem =>
  'role' in problem.args;

function roleProblems(members: readonly Member__Output[]): readonly RoleProblem[] {
  return (['failing', 'starting', 'warning'] as const).flatMap(level =>
    members.flatMap(member =>
      activeReports(member)
        .filter(report => levelOf(report) === level)
        .map(({ service, role, step, reason, detail, state }) => ({
          code: `role-${level}` as const,
          member: member.name,
          args: { service, role, step, reason, detail: detail || reason || state },
        })),
    ),
  );
}
