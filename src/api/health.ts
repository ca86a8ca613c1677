// The health of the cluster as a client sees it, and how to read the reports of a member.
import type { AdminClient } from './admin-client.ts';
import type { Check__Output } from './gen/clusteros/v1/Check.ts';
import type { ClusterStatus__Output } from './gen/clusteros/v1/ClusterStatus.ts';
import type { Health__Output } from './gen/clusteros/v1/Health.ts';
import type { Leader__Output } from './gen/clusteros/v1/Leader.ts';
import type { Member__Output } from './gen/clusteros/v1/Member.ts';
import type { ServiceReport__Output } from './gen/clusteros/v1/ServiceReport.ts';

export type Check = Check__Output;

export type Health = Health__Output & { readonly status: ClusterStatus__Output };

/** @throws AdminError if the agent does not respond */
export const askHealth = async (client: Pick<AdminClient, 'getHealth'>) =>
  (await client.getHealth()) as Health;

/**
 * Returns a problem description if this node is the leader but a majority has not confirmed its leadership. Otherwise, returns an empty
 * string. Only the leader reports this problem, because on other nodes the confirmation might just be late.
 */
export function leaderFault(reply: Leader__Output, ownId: string): string | undefined {
  return reply.confirmed || reply.id !== ownId
    ? undefined
    : `${reply.name} is the leader, but a majority of the voters has not confirmed its leadership`;
}

/** A newer agent may report states that this version does not recognise. These count as `starting`, never as `ready`. */
export function levelOf({ state, reason }: ServiceReport__Output): string {
  if (state === 'ready') return reason === '' ? 'ready' : 'warning';
  return ['failing', 'draining', 'drained', 'released', 'absent', 'stale'].includes(state)
    ? state
    : 'starting';
}

const worstFirst = [
  'failing',
  'starting',
  'draining',
  'drained',
  'warning',
  'ready',
  'stale',
  'released',
  'absent',
];

/** Returns a member's worst report for each service. A member can have several roles in a service, each with its own report. */
export function worstReports({ services }: Member__Output): ServiceReport__Output[] {
  const rank = (report: ServiceReport__Output) => worstFirst.indexOf(levelOf(report));
  return [...Map.groupBy(services, ({ service }) => service).values()].flatMap(reports =>
    reports.toSorted((a, b) => rank(a) - rank(b)).slice(0, 1),
  );
}

/** Like `worstReports`, but excludes a service if the member has no role in it or if the service is not installed on the member. */
export function activeReports(member: Member__Output): ServiceReport__Output[] {
  const shown = worstReports(member).filter(({ state }) => state !== 'absent' && state !== 'released');
  // These have checks of their own.
  return shown.filter(
    ({ service, state }) => !['upgrade', 'reboot', 'sites'].includes(service) || state !== 'ready',
  );
}

/** The problems, and those that they explain. */
export const allProblems = ({ problems }: Pick<Health, 'problems'>) =>
  problems.flatMap(each => [each, ...each.explains]);
