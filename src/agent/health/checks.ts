// Turns the findings into the lines of `clusterctl status`. Pure.
import type { ClusterStatus__Output } from '../../api/gen/clusteros/v1/ClusterStatus.ts';
import type { Leader__Output } from '../../api/gen/clusteros/v1/Leader.ts';
import type { Member__Output } from '../../api/gen/clusteros/v1/Member.ts';
import type { Operation__Output } from '../../api/gen/clusteros/v1/Operation.ts';
import type { Problem__Output } from '../../api/gen/clusteros/v1/Problem.ts';
import { activeReports, type Check, type Health, leaderFault } from '../../api/health.ts';
import { isUnsettling, operationText, standingFailures } from '../../api/operations.ts';
import type { Loss } from '../../model/availability.ts';
import { catalogue, newProblem } from '../../model/problems/catalogue.ts';
import { severities } from '../../model/problems/entry.ts';
import { type Finding, isAlarm, type Observed, observed } from '../../model/problems/finding.ts';
import {
  adviceOn,
  checkOf,
  consequencesOf,
  findingText,
  stateOf,
  textsOf,
} from '../../model/problems/words.ts';
import { allListed, countText, listed, someOf, spanText } from '../../model/text.ts';

/** One agent's answers. */
export interface Answers {
  readonly status: ClusterStatus__Output;
  readonly members: readonly Member__Output[];
  readonly operations: readonly Operation__Output[];
  /** `unconfirmed`: this agent was the leader, and no majority answers it. */
  readonly leader: Leader__Output | 'none' | 'unconfirmed';
}

export interface Examination extends Answers {
  readonly findings: readonly Finding[];
  readonly losses: readonly Loss[];
}

/** The problems that show only in these answers. */
export function problemsInAnswers({ status, operations, leader }: Answers): readonly Observed[] {
  const isUnconfirmed =
    typeof leader === 'object' ? leaderFault(leader, status.id) !== undefined : leader === 'unconfirmed';
  const about = (code: 'operation-failed' | 'operation-running') => (each: Operation__Output) => {
    const problem = newProblem(code, { progress: operationText(each) });
    const { id, member, service, role } = each;
    return observed(
      { code, args: { ...problem.args, id } },
      { member, ...(code === 'operation-failed' && { service, role }) },
    );
  };
  const failed = status.operationsFailed > 0 ? standingFailures(operations, ({ member }) => member) : [];
  const running = operations.filter(
    each => status.operationsRunning > 0 && isUnsettling(each) && each.kind !== 'upgrade',
  );
  return [
    ...(isUnconfirmed ? [observed(newProblem('leader-unconfirmed', { member: status.name }))] : []),
    ...failed.map(about('operation-failed')),
    ...running.map(about('operation-running')),
    ...(status.decisionsDue > 0 && typeof leader === 'object'
      ? [observed(newProblem('decisions-due', { count: status.decisionsDue }))]
      : []),
  ];
}

/** A check, and what it says while it has no problem. Without a text, it is then left out. */
type Passing = readonly [check: string, detail: string | undefined];

export function healthFrom(examination: Examination): Health {
  const { status, members, operations, leader, findings, losses } = examination;
  const { voters, votersAnswering, quorum } = status;
  const alive = members.filter(each => each.admitted && each.state === 'alive').length;
  const passing = new Map<string, string | undefined>([
    [
      'leader',
      typeof leader === 'object'
        ? `${leader.name} (term ${leader.term}, seen for ${spanText(leader.sinceMs)})`
        : undefined,
    ],
    ['machines', alive === 0 ? undefined : `${alive} alive`],
    ['voters', voters === 0 ? undefined : `${votersAnswering} of ${voters} reachable, ${quorum} needed`],
    [
      'failover',
      findings.some(({ code }) => code === 'quorum-lost' || code === 'leader-rebooting')
        ? undefined
        : lossesText(losses),
    ],
    ['disks', undefined],
    ['cluster', undefined],
    ['operations', 'none running'],
    ['upgrade', upgradeText(status)],
    ['updates', updatesText(members)],
    ['distance', distanceText(members)],
    ...serviceTexts(members),
  ]);
  const byCheck = Map.groupBy(findings, checkOf);
  const names = new Set([...passing.keys(), ...byCheck.keys()]);
  const checks = [...names].flatMap(
    name => checkFrom(name, passing.get(name), byCheck.get(name) ?? []) ?? [],
  );
  const causes = worstFirst(findings.filter(({ cause }) => !cause));
  const healthy = causes.every(({ severity }) => severity === 'notice');
  const unhealthy = causes.some(isAlarm) ? 'degraded' : 'settling';
  return {
    status,
    members: [...members],
    operations: [...operations],
    checks,
    healthy,
    verdict: healthy ? 'healthy' : unhealthy,
    problems: causes.map(each => wireProblem(each, findings)),
    losses: losses.map(({ member, stops }) => ({ member, stops: [...stops] })),
  };
}

const worstFirst = (findings: readonly Finding[]) =>
  findings.toSorted((a, b) => severities.indexOf(a.severity) - severities.indexOf(b.severity));

function wireProblem(finding: Finding, all: readonly Finding[]): Problem__Output {
  const { code, member, reporter, service, role, step, args, severity } = finding;
  return {
    code,
    member,
    reporter,
    service,
    role,
    step,
    severity,
    args: Object.fromEntries(Object.entries(args).map(([name, value]) => [name, String(value)])),
    check: checkOf(finding),
    state: stateOf(finding),
    text: findingText(finding),
    fix: adviceOn(finding),
    consequences: [...textsOf(consequencesOf(finding, all))],
    explains: all.filter(({ cause }) => cause === finding).map(each => wireProblem(each, [])),
  };
}

/** A line shows only the findings of the first of these kinds that it has. */
const kinds: readonly ((finding: Finding) => boolean)[] = [
  each => isAlarm(each) && !each.cause,
  each => isAlarm(each) && each.reporter !== each.member,
  isAlarm,
  // What is going on says more than what is missing meanwhile.
  each => !each.cause && catalogue[each.code].severity === 'progress',
  each => each.code === 'role-starting',
  each => each.severity === 'progress',
];

function checkFrom(
  name: string,
  passing: string | undefined,
  findings: readonly Finding[],
): Check | undefined {
  const shown =
    kinds.map(isOfKind => worstFirst(findings.filter(isOfKind))).find(some => some.length > 0) ?? [];
  const [worst] = shown;
  if (worst)
    return {
      name,
      ok: false,
      state: stateOf(worst),
      detail: summaryOf(textsOf(shown)),
      fix: adviceOn(worst),
    };
  // The line of the backups is one member's whole report, which has its notices.
  const notices = name === 'backup' && passing ? [] : textsOf(findings);
  const texts = [...(passing === undefined ? [] : [passing]), ...notices];
  return texts.length === 0 ? undefined : { name, ok: true, state: 'ok', detail: summaryOf(texts), fix: '' };
}

/** Being few is no fault, so this never makes the cluster unhealthy. */
function lossesText(losses: readonly Loss[]): string | undefined {
  const sorted = losses.toSorted((a, b) => (a.member < b.member ? -1 : 1));
  const namesOf = (some: readonly Loss[]) => some.map(({ member }) => member);
  const spare = sorted.filter(({ stops }) => stops.length === 0);
  const needed = sorted.filter(({ stops }) => stops.length > 0);
  if (needed.length === 0) return spare.length === 0 ? undefined : 'the cluster can lose any one machine';
  const texts = spare.length === 0 ? [] : [`the cluster can lose ${listed(namesOf(spare), 'or')}`];
  for (const [stopped, same] of Map.groupBy(needed, ({ stops }) => allListed(stops)))
    texts.push(`losing ${namesOf(same).join(' or ')} would stop ${stopped}`);
  return texts.join('; ');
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
function distanceText(members: readonly Member__Output[]): string | undefined {
  const placed = members.filter(({ site }) => site > 0);
  const sites = [...Map.groupBy(placed, ({ site }) => site)].sort(([a], [b]) => a - b);
  const places = sites.map(([site, same]) => `site${site} has ${listed(same.map(({ name }) => name))}`);
  return sites.length > 1 ? summaryOf(places) : undefined;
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
    return [name, `${countText(count('ready'), 'machine')} ready${others.join('')}`];
  });
}

const summaryOf = (texts: readonly string[]) => someOf(texts, { separator: '; ' });
