// Computes the health of the cluster, for the API, the web page, the metrics and the notifications. All data comes from this agent.
import type { AdminClient } from '../../api/admin-client.ts';
import { AdminError } from '../../api/admin-client.ts';
import type { ClusterStatus__Output } from '../../api/gen/clusteros/v1/ClusterStatus.ts';
import type { Leader__Output } from '../../api/gen/clusteros/v1/Leader.ts';
import type { Member__Output } from '../../api/gen/clusteros/v1/Member.ts';
import type { Operation__Output } from '../../api/gen/clusteros/v1/Operation.ts';
import type { Check, Health } from '../../api/health.ts';
import { activeReports, leaderFault, levelOf } from '../../api/health.ts';
import { namesShownMax } from '../../api/limits.ts';
import { isUnsettling, operationText, standingFailures } from '../../api/operations.ts';
import { ageText, countText, listed, spanText } from '../../api/text.ts';

/** The API methods that the checks use. */
export type HealthSource = Pick<AdminClient, 'getStatus' | 'listMembers' | 'listOperations' | 'getLeader'>;

/** Runs the checks. */
export async function healthOf(client: HealthSource): Promise<Health> {
  const [status, { members }, { operations }, leader] = await Promise.all([
    client.getStatus(),
    client.listMembers(),
    client.listOperations(),
    client.getLeader().catch((error: unknown) => {
      // `leaderCheck` reports this error.
      if (error instanceof AdminError && !['no-agent', 'denied'].includes(error.reason)) return error;
      throw error;
    }),
  ]);
  const checks = [
    leaderCheck(leader, status),
    membersCheck(members),
    votersCheck(status),
    ...diskChecks(members),
    ...conflictChecks(status),
    operationsCheck(status, operations),
    ...upgradeChecks(status),
    ...updateChecks(members),
    ...siteChecks(members),
    ...reportChecks(members),
    ...serviceChecks(members),
  ];
  const healthy = checks.every(({ ok }) => ok);
  const settles = checks.every(({ state }) => ['ok', 'running', 'starting'].includes(state));
  const verdict = healthy ? 'healthy' : settles ? 'settling' : 'degraded';
  return { status, members, operations, checks, healthy, verdict };
}

function check(name: string, state: string, detail: string, fix = ''): Check {
  return { name, ok: state === 'ok', state, detail, fix };
}

const startVoters = 'Start machines until a majority of the voters is online.';

function leaderCheck(
  leader: Leader__Output | AdminError,
  { id, votersAnswering, quorum }: ClusterStatus__Output,
): Check {
  const fix =
    votersAnswering < quorum ? startVoters : 'If this lasts, check the disks and the network of the voters.';
  if (leader instanceof AdminError) return check('leader', 'none', leader.detail, fix);
  const fault = leaderFault(leader, id);
  if (fault !== '') return check('leader', 'unconfirmed', fault, fix);
  return check('leader', 'ok', `${leader.name} (term ${leader.term}, seen for ${spanText(leader.sinceMs)})`);
}

function membersCheck(members: readonly Member__Output[]): Check {
  const away = members.filter(
    ({ admitted, tags, state }) => admitted && tags.kind === 'laptop' && state !== 'alive',
  );
  const admitted = members.filter(each => each.admitted && !away.includes(each));
  if (admitted.length === 0) return check('members', 'none', 'no nodes have been admitted yet');
  const worst = ['dead', 'suspect', 'left', 'degraded'].find(state =>
    admitted.some(each => each.state === state),
  );
  if (worst !== undefined) {
    const missing = admitted.filter(({ state }) => state !== 'alive');
    const name = missing.find(({ state }) => state === worst)?.name;
    const remove = `If it is permanently lost, run "clusterctl member remove ${name}".`;
    const fix = {
      dead: `If ${name} is off, switch it on. If it is on, run "node-agent doctor" there. ${remove}`,
      left: `If ${name} is off, switch it on. If it is on, run "systemctl start node-agent" there. ${remove}`,
      suspect: 'Check the machine and its network.',
      degraded: `Run "clusterctl member show ${name}".`,
    }[worst];
    return check('members', worst, someOf(missing.map(silenceOf)), fix);
  }
  // It is normal that a laptop leaves, and that an owner uses a workstation.
  const occupied = admitted.filter(({ drainReasons }) => Object.keys(drainReasons).join() === 'logins');
  const normal = [
    ...away.map(({ name }) => `${name} is away`),
    ...occupied.map(({ name, drain }) => `${name} takes no jobs: ${drain}`),
  ];
  const drained = admitted.filter(each => each.drain !== '' && !occupied.includes(each));
  const [first] = drained;
  if (!first) return check('members', 'ok', someOf([`${admitted.length} alive`, ...normal]));
  const phaseOf = ({ drainPhase }: Member__Output) => drainPhase || 'draining';
  const texts = [...Map.groupBy(drained, each => `${phaseOf(each)}: ${each.drain}`)].map(
    ([text, all]) => `${listed(all.map(({ name }) => name))} ${all.length === 1 ? 'is' : 'are'} ${text}`,
  );
  return check('members', phaseOf(first), someOf(texts), drainFix(first));
}

function drainFix({ name, drainReasons: { operator, health, slurm } }: Member__Output): string {
  const resume = `run "clusterctl member resume ${name}"`;
  if (operator === undefined) {
    if (health) return `${name} resumes when its checks pass. To use it before then, ${resume}.`;
    // The other owners, such as a reboot or an upgrade, lift their reasons themselves.
    return slurm ? `To use ${name} again now, ${resume}.` : '';
  }
  return `After maintenance, ${resume}.`;
}

function silenceOf({ name, state, seenMs }: Member__Output): string {
  if (state === 'left') return `${name} was shut down`;
  if (state === 'degraded') return `${name} has high message loss`;
  return `${name} has not responded ${seenMs > 0 ? `for ${ageText(seenMs)}` : 'since this agent started'}`;
}

function votersCheck({ voters, votersAnswering, quorum }: ClusterStatus__Output): Check {
  if (voters === 0) return check('voters', 'none', 'no voters yet');
  const detail = `${votersAnswering} of ${voters} reachable, ${quorum} needed`;
  if (votersAnswering < quorum) return check('voters', 'lost', detail, startVoters);
  if (votersAnswering === voters) return check('voters', 'ok', detail);
  return check('voters', 'reduced', detail, 'Run "clusterctl cluster voters", and start the missing voters.');
}

function diskChecks(members: readonly Member__Output[]): Check[] {
  const here = members.filter(({ state }) => state !== 'dead' && state !== 'left');
  const fixes = {
    full: 'Free some space on the disk that contains /var/lib/clusteros.',
    slow: 'Run "iostat -x 1" there to see whether the disk is busy, and "dmesg" to see whether it is failing.',
  };
  for (const [state, fix] of Object.entries(fixes)) {
    const affected = here.filter(({ problems }) => problems.includes(`disk-${state}`));
    if (affected.length > 0)
      return [
        check('disks', state, someOf(affected.map(({ name }) => `the disk of ${name} is ${state}`)), fix),
      ];
  }
  return [];
}

/** Two clusters can end up with the same key if they formed during a network partition, or if the old voters return after a recovery. */
function conflictChecks({ otherClusters, clusterId }: ClusterStatus__Output): Check[] {
  if (otherClusters.length === 0 || clusterId === '') return [];
  const detail = `another cluster has the same key: ${someOf(otherClusters)}`;
  const fix =
    'Stop the agents in one of the two clusters, move their data folders aside, and start the agents again.';
  return [check('cluster', 'conflict', detail, fix)];
}

function operationsCheck(status: ClusterStatus__Output, operations: readonly Operation__Output[]): Check {
  const { operationsFailed, operationsRunning, decisionsDue } = status;
  if (operationsFailed > 0) {
    const texts = standingFailures(operations, ({ member }) => member).map(operationText);
    return check(
      'operations',
      'failed',
      someOf(texts),
      'Run "clusterctl operations" to see what failed and why.',
    );
  }
  const running = operations.filter(each => isUnsettling(each) && each.kind !== 'upgrade').map(operationText);
  if (operationsRunning > 0) return check('operations', 'running', someOf(running));
  if (decisionsDue > 0) return check('operations', 'starting', `${decisionsDue} about to start`);
  return check('operations', 'ok', 'none running');
}

function upgradeChecks({ upgrade }: ClusterStatus__Output): Check[] {
  if (!upgrade || upgrade.state === 'aborted') return [];
  if (upgrade.state === 'done')
    return upgrade.members.some(({ step, detail }) => step !== 'done' || detail !== '')
      ? [check('upgrade', 'ok', upgrade.summary)]
      : [];
  return [check('upgrade', upgrade.state, upgrade.summary, upgrade.fix)];
}

/** Updates arrive almost every day, so they are shown without making the cluster unhealthy. */
function updateChecks(members: readonly Member__Output[]): Check[] {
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
  return texts.length === 0 ? [] : [check('updates', 'ok', `${texts.join('; ')}: run "clusterctl upgrade"`)];
}

/** Distance is no fault, so it does not make the cluster unhealthy. */
function siteChecks(members: readonly Member__Output[]): Check[] {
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
    ...(sites.length > 1 ? [check('distance', 'ok', someOf(places))] : []),
    ...(slow.length > 0 ? [check('home-speed', 'ok', someOf(slow))] : []),
  ];
}

/** An agent that has just started has no reports, which says nothing about its roles. */
function reportChecks(members: readonly Member__Output[]): Check[] {
  const names = members
    .filter(
      each => each.admitted && each.state === 'alive' && each.bootId !== '' && each.observedGeneration === 0,
    )
    .map(({ name }) => name);
  return names.length === 0
    ? []
    : [check('reports', 'starting', `waiting for the first reports of ${listed(names)}`)];
}

const storesHomes = ({ services }: Member__Output) =>
  services.some(
    ({ service, role, state }) =>
      service === 'home' && role !== 'mount' && !['released', 'absent'].includes(state),
  );

function serviceChecks(members: readonly Member__Output[]): Check[] {
  // Skip dead members: `membersCheck` already reports them, and their last service reports are stale.
  const reports = members
    .filter(({ state }) => state !== 'dead' && state !== 'left')
    .flatMap(member => activeReports(member).map(report => ({ ...report, member: member.name })));
  return [...Map.groupBy(reports, ({ service }) => service)].map(([name, all]) => {
    const worst = ['failing', 'starting', 'warning'].find(state => all.some(each => levelOf(each) === state));
    if (worst === undefined) {
      if (name === 'backup') return check(name, 'ok', all[0]?.detail ?? '');
      const count = (state: string) => all.filter(each => each.state === state).length;
      const others = ['draining', 'drained'].filter(count).map(state => `, ${count(state)} ${state}`);
      const [keeper, second] = name === 'home' ? members.filter(storesHomes) : [];
      if (keeper && !second) others.push(`; only ${keeper.name} has a copy of the files`);
      return check(name, 'ok', `${countText(count('ready'), 'node')} ready${others.join('')}`);
    }
    // Report a cause that several members share only once.
    const byText = Map.groupBy(
      all.filter(each => levelOf(each) === worst),
      ({ detail, reason, state, step }) => `${detail || reason || state}${step && ` (step ${step})`}`,
    );
    const texts = [...byText].map(([text, same]) => `${listed(same.map(each => each.member))}: ${text}`);
    return check(
      name,
      worst,
      someOf(texts),
      worst === 'starting' ? '' : `Run "clusterctl service show ${name}".`,
    );
  });
}

function someOf(texts: readonly string[]): string {
  const shown = texts.slice(0, namesShownMax).join('; ');
  return texts.length > namesShownMax ? `${shown}; and ${texts.length - namesShownMax} more` : shown;
}
