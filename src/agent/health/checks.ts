// Turns the list of problems into the lines of `clusterctl status`. All data comes from one agent.
import { type AdminClient, AdminError } from '../../api/admin-client.ts';
import type { ClusterStatus__Output } from '../../api/gen/clusteros/v1/ClusterStatus.ts';
import type { Member__Output } from '../../api/gen/clusteros/v1/Member.ts';
import type { Check, Health } from '../../api/health.ts';
import { activeReports, leaderFault } from '../../api/health.ts';
import type { DescribedProblem } from '../../model/problems.ts';
import { countText, listed, someOf, spanText } from '../../model/text.ts';
import { isOccupied, isTravelling, problemsIn } from './problems.ts';
import { describe, votersText } from './texts.ts';

/** The API methods that the checks use. */
export type HealthSource = Pick<AdminClient, 'getStatus' | 'listMembers' | 'listOperations' | 'getLeader'>;

/** Asks an agent, and lists the problems. @throws AdminError */
export async function examine(client: HealthSource) {
  const [status, { members }, { operations }, leader] = await Promise.all([
    client.getStatus(),
    client.listMembers(),
    client.listOperations(),
    client.getLeader().catch((error: unknown) => {
      if (error instanceof AdminError && !['no-agent', 'denied'].includes(error.reason)) return error;
      throw error;
    }),
  ]);
  const why = leader instanceof AdminError ? leader.detail : leaderFault(leader, status.id);
  const code = leader instanceof AdminError ? 'no-leader' : 'leader-unconfirmed';
  const found = problemsIn({
    status,
    members,
    operations,
    leaderFault: why === undefined ? undefined : { code, why },
  });
  const problems: readonly DescribedProblem[] = found.map(each => ({ ...each, ...describe(each) }));
  return { status, members, operations, problems, leader: leader instanceof AdminError ? undefined : leader };
}

export type Examination = Awaited<ReturnType<typeof examine>>;

/** Runs the checks. @throws AdminError */
export async function healthOf(client: HealthSource): Promise<Health> {
  const { status, members, operations, problems, leader } = await examine(client);
  /** Each check in its order, with what it says while it has no problem. One without a text is then left out. */
  const passing: readonly Passing[] = [
    ['leader', leader && `${leader.name} (term ${leader.term}, seen for ${spanText(leader.sinceMs)})`],
    ['members', membersText(members)],
    ['voters', votersText(status)],
    ['disks', undefined],
    ['cluster', undefined],
    ['operations', 'none running'],
    ['upgrade', upgradeText(status)],
    ['updates', updatesText(members)],
    ['support', undefined],
    ['sources', undefined],
    ...siteTexts(members),
    ['reports', undefined],
    ...serviceTexts(members),
  ];
  const checks = [...new Map(passing)].flatMap(([name, detail]): readonly Check[] => {
    const [worst, ...others] = problems.filter(({ check }) => check === name);
    if (worst) return [failedCheck(worst, others)];
    return detail === undefined ? [] : [{ name, ok: true, state: 'ok', detail, fix: '' }];
  });
  const healthy = problems.length === 0;
  const settles = checks.every(({ state }) => ['ok', 'running', 'starting'].includes(state));
  const verdict = healthy ? 'healthy' : settles ? 'settling' : 'degraded';
  const onWire = problems.map(each => ({
    ...each,
    args: Object.fromEntries(Object.entries(each.args).map(([name, value]) => [name, String(value)])),
  }));
  return { status, members, operations, checks, healthy, verdict, problems: onWire };
}

type Passing = readonly [check: string, detail: string | undefined];

const isAbsence = (problem: DescribedProblem) => 'seenMs' in problem.args;

/** Shows the problems that are as bad as the worst one. A cause that several members share appears only once. */
function failedCheck(worst: DescribedProblem, others: readonly DescribedProblem[]): Check {
  const shown = [worst, ...others.filter(each => each.code === worst.code || isAbsence(each))];
  const groups = Map.groupBy(shown, each => (isAbsence(each) ? each : describe(each, ['']).text));
  const texts = [...groups.values()].map(
    same =>
      describe(
        same[0] ?? worst,
        same.map(({ member }) => member),
      ).text,
  );
  return { name: worst.check, ok: false, state: worst.state, detail: summaryOf(texts), fix: worst.fix };
}

function membersText(members: readonly Member__Output[]): string {
  const admitted = members.filter(each => each.admitted);
  const present = admitted.filter(each => !isTravelling(each));
  return summaryOf([
    `${present.length} alive`,
    ...admitted.filter(isTravelling).map(({ name }) => `${name} is away`),
    ...present.filter(isOccupied).map(({ name, drain }) => `${name} takes no jobs: ${drain}`),
  ]);
}

const upgradeText = ({ upgrade }: ClusterStatus__Output) =>
  upgrade?.state === 'done' && upgrade.members.some(({ step, detail }) => step !== 'done' || detail !== '')
    ? upgrade.summary
    : undefined;

/** Updates arrive almost every day, so they are shown without making the cluster unhealthy. */
function updatesText(members: readonly Member__Output[]): string | undefined {
  const naming = (has: (member: Member__Output) => unknown, text: string) => {
    const names = members.filter(has).map(({ name }) => name);
    return names.length === 0 ? [] : [`${text} on ${listed(names)}`];
  };
  const most = Math.max(...members.map(({ securityUpdates }) => securityUpdates));
  const texts = [
    ...naming(each => each.securityUpdates, `${countText(most, 'security update')} pending`),
    ...naming(each => each.needsReboot, 'reboot needed'),
    ...naming(each => each.updatesUnknown, 'cannot check for updates'),
  ];
  return texts.length === 0 ? undefined : `${texts.join('; ')}: run "clusterctl upgrade"`;
}

/** Distance is no fault, so it does not make the cluster unhealthy. */
function siteTexts(members: readonly Member__Output[]): readonly Passing[] {
  const namesOf = (some: readonly Member__Output[]) => listed(some.map(({ name }) => name));
  const sites = [
    ...Map.groupBy(
      members.filter(({ site }) => site > 0),
      ({ site }) => site,
    ),
  ].sort(([a], [b]) => a - b);
  const textOf = ({ services }: Member__Output) =>
    services.find(({ service, state }) => service === 'sites' && state === 'ready')?.detail ?? '';
  const slow = [...Map.groupBy(members.filter(textOf), textOf)].map(
    ([text, same]) => `${namesOf(same)}: ${text}`,
  );
  const places = sites.map(([site, same]) => `site${site} has ${namesOf(same)}`);
  return [
    ['distance', sites.length > 1 ? summaryOf(places) : undefined],
    ['home-speed', slow.length > 0 ? summaryOf(slow) : undefined],
  ];
}

const storesHomes = ({ services }: Member__Output) =>
  services.some(
    ({ service, role, state }) =>
      service === 'home' && role !== 'mount' && !['released', 'absent'].includes(state),
  );

function serviceTexts(members: readonly Member__Output[]): readonly Passing[] {
  const reports = members.filter(({ state }) => state !== 'dead' && state !== 'left').flatMap(activeReports);
  return [...Map.groupBy(reports, ({ service }) => service)].map(([name, all]) => {
    if (name === 'backup') return [name, all[0]?.detail ?? ''];
    const count = (state: string) => all.filter(each => each.state === state).length;
    const others = ['draining', 'drained'].filter(count).map(state => `, ${count(state)} ${state}`);
    const [keeper, second] = name === 'home' ? members.filter(storesHomes) : [];
    if (keeper && !second) others.push(`; only ${keeper.name} has a copy of the files`);
    return [name, `${countText(count('ready'), 'node')} ready${others.join('')}`];
  });
}

const summaryOf = (texts: readonly string[]) => someOf(texts, { separator: '; ' });
