// Lists what is wrong in one agent's view of the cluster. Pure.
import { quorumOf } from '../../election/quorum.ts';
import type { Services } from '../../model/availability.ts';
import { sectionProblem, sections } from '../../model/config.ts';
import { hasQuorum, isHere, reasonsOf } from '../../model/drains.ts';
import type { OperationView } from '../../model/operations.ts';
import { rebootsIn, runningOperations, stepIndexOf, stepOf } from '../../model/operations.ts';
import { newProblem, type Problem } from '../../model/problems/catalogue.ts';
import { type Observed, observed } from '../../model/problems/finding.ts';
import { faultOf, type ServiceReport } from '../../model/report.ts';
import { ifReadable } from '../../model/section.ts';
import { statusIn } from '../../model/statuses.ts';
import { listed } from '../../model/text.ts';
import type { ClusterView, ViewNode } from '../../model/view.ts';
import { isBeingUpgraded, rebootTimeoutMs } from '../../operations/reboot/reboot.ts';
import { upgradeProblem } from '../../operations/upgrade/status.ts';

/** What the member table knows beyond the view. */
export interface Contact {
  /** Time since this agent last heard from the member, or since it started. */
  readonly seenMs: number;
  /** `disk-full` and `disk-slow`. */
  readonly diskProblems: readonly string[];
  /** False until a new agent has looked at each of its roles. */
  readonly hasReported: boolean;
}

export interface Observations {
  readonly view: ClusterView;
  readonly services: Services;
  readonly contactOf: (id: string) => Contact;
  /** The ID of the last leader that this agent knows; empty if there is none. */
  readonly leader: string;
  /** Why this agent is not a member yet; undefined if it is one. */
  readonly waitingFor: string | undefined;
  /** The names of the members of other clusters that have the same key. */
  readonly strangers: readonly string[];
}

/** Within one check, the most important problem comes first. */
export function observe(observations: Observations): readonly Observed[] {
  const { view, services, waitingFor, strangers } = observations;
  if (waitingFor !== undefined) return [observed(newProblem('not-joined', { why: waitingFor }))];
  // The last reports of a member that is gone are stale.
  const present = view.nodes.filter(({ state }) => state !== 'dead' && state !== 'left');
  const upgrade = upgradeProblem(view, services);
  const ofCluster = [
    ...leaderProblems(observations),
    ...byName(view.nodes).flatMap(node => memberProblems(observations, node)),
    ...byName(present).flatMap(node => machineProblems(observations, node)),
    // Two clusters can end up with the same key if they formed during a network partition, or if the old voters return after a recovery.
    ...strangers.map(member => newProblem('other-cluster', { member })),
    ...(upgrade ? [upgrade] : []),
    ...supportProblems(byName(present)),
    ...storageMoves(view),
  ];
  const outages = services.flatMap(({ name: service, continuity }) => {
    const outage = ifReadable(() => continuity?.outage(view));
    return outage ? observed(outage.problem, { service, role: outage.role }) : [];
  });
  const reported = byName(present).flatMap(node => node.reports.flatMap(report => problemsIn(report, node)));
  const unreadable = sections.flatMap(service => {
    const problem = sectionProblem(view, service);
    return problem ? observed(problem, { reporter: view.self.name, service, isFailing: true }) : [];
  });
  // Each role that needs such a section says so too, on every machine.
  const isEcho = ({ code, args }: Observed) =>
    unreadable.some(each => each.code === code && each.args.what === args.what);
  const ofRoles = reported.filter(each => !isEcho(each));
  return [...ofCluster.map(each => observed(each)), ...unreadable, ...outages, ...ofRoles];
}

const byName = (nodes: readonly ViewNode[]) => nodes.toSorted((a, b) => (a.name < b.name ? -1 : 1));

/** It is normal that a laptop leaves. */
const isTravelling = ({ tags, state }: ViewNode) => tags.kind === 'laptop' && state !== 'alive';

/** The operation that has taken a member out of use. Without a leader nobody ends it, so its time limit is also checked here. */
function plannedAbsence({ view, contactOf }: Observations, node: ViewNode): Problem | undefined {
  const member = node.name;
  if (!isHere(node) && contactOf(node.id).seenMs >= rebootTimeoutMs) return undefined;
  const reboot = rebootsIn(view).find(each => each.node === node.id && !each.stop);
  if (reboot && ['reboot', 'check'].includes(stepOf(reboot)))
    return newProblem('member-rebooting', { member });
  if (isBeingUpgraded(view, node)) return newProblem('member-upgrading', { member });
  // These two never stop the machine. In their first step, it still serves while they wait for its jobs.
  const isUnder = (kind: 'remove' | 'rename') =>
    isHere(node) &&
    runningOperations(view, kind).some(each => each.node === node.id && stepIndexOf(each) > 0);
  if (isUnder('remove')) return newProblem('member-leaving', { member, change: 'removed' });
  return isUnder('rename') ? newProblem('member-leaving', { member, change: 'renamed' }) : undefined;
}

function leaderProblems(observations: Observations): readonly Problem[] {
  const { view, leader } = observations;
  const voters = byName(view.nodes).filter(({ standing }) => standing === 'voter');
  const missing = voters.filter(each => !isHere(each));
  const counts = {
    voters: voters.length,
    answering: voters.length - missing.length,
    quorum: quorumOf(voters.length),
  };
  const isLed = view.nodes.some(each => each.id === leader && isHere(each));
  const ofLeader = isLed ? [] : [newProblem('no-leader')];
  if (hasQuorum(view) || voters.length === 0)
    return [
      ...ofLeader,
      ...missing.map(({ name: member }) => newProblem('voter-missing', { ...counts, member })),
    ];
  const rebooting = missing.filter(each => plannedAbsence(observations, each));
  const namesOf = (nodes: readonly ViewNode[]) => listed(nodes.map(({ name }) => name));
  if (counts.answering + rebooting.length >= counts.quorum)
    return [newProblem('leader-rebooting', { names: namesOf(rebooting) }), ...ofLeader];
  const unreachable = byName(view.nodes).filter(
    each => missing.includes(each) || !(isHere(each) || isTravelling(each)),
  );
  return [newProblem('quorum-lost', { ...counts, names: namesOf(unreachable) }), ...ofLeader];
}

function memberProblems(observations: Observations, node: ViewNode): readonly Problem[] {
  const problems = [plannedAbsence(observations, node), absenceOf(observations, node), drainOf(node)];
  return problems.filter(each => each !== undefined);
}

function absenceOf({ contactOf }: Observations, node: ViewNode): Problem | undefined {
  const { name: member, state } = node;
  if (state === 'alive') return undefined;
  if (isTravelling(node)) return newProblem('laptop-away', { member });
  if (state === 'left' || state === 'degraded') return newProblem(`member-${state}`, { member });
  return newProblem(`member-${state}`, { member, seenMs: contactOf(node.id).seenMs });
}

function drainOf(node: ViewNode): Problem | undefined {
  if (!node.drain || isTravelling(node)) return undefined;
  const owners = Object.keys(reasonsOf(node));
  const args = { member: node.name, phase: node.drain.phase, reason: node.drain.reason };
  // It is normal that an owner uses a workstation.
  if (owners.join() === 'logins') return newProblem('member-occupied', args);
  if (owners.includes('operator')) return newProblem('member-drained', args);
  if (owners.includes('health')) return newProblem('member-unfit', args);
  // The other owners, such as a reboot or an upgrade, lift their reasons themselves.
  return newProblem(owners.includes('slurm') ? 'member-drained-in-slurm' : 'member-held', args);
}

function machineProblems(
  { contactOf }: Observations,
  { id, name: member, state }: ViewNode,
): readonly Problem[] {
  const { diskProblems, hasReported } = contactOf(id);
  const ofDisk = (['disk-full', 'disk-slow'] as const).filter(code => diskProblems.includes(code));
  // An agent that has just started has no reports, which says nothing about its roles.
  const isSilent = state === 'alive' && !hasReported;
  return [
    ...ofDisk.map(code => newProblem(code, { member })),
    ...(isSilent ? [newProblem('no-reports', { member })] : []),
  ];
}

/** These are about a package and not about a member, so that a lab hears of each only once. */
function supportProblems(nodes: readonly ViewNode[]): readonly Problem[] {
  const all = nodes.flatMap(({ name: member, reports }) =>
    reports.flatMap(report => {
      const { supportEnds = [], newerSources = [] } = statusIn(report, 'upgrade').updates ?? {};
      return [
        ...supportEnds.map(args => newProblem('support-ended', { ...args, members: member })),
        ...newerSources.map(args => newProblem('source-newer', { ...args, members: member })),
      ];
    }),
  );
  return [...Map.groupBy(all, ({ code, args }) => `${code} ${args.name}`).values()].flatMap(same => {
    const members = listed(same.map(({ args }) => String(args.members)));
    return same.slice(0, 1).map(({ code, args }) => ({ code, args: { ...args, members } }));
  });
}

/** A move can wait for jobs or copy a disk for days. The folders work meanwhile, so that explains no outage. */
function storageMoves(view: ClusterView): readonly Problem[] {
  const isWaiting = (move: OperationView) => move.steps[stepIndexOf(move)]?.name === 'drain';
  return [
    ...runningOperations(view, 'move-storage').map(move =>
      isWaiting(move)
        ? newProblem('storage-preparing', { change: 'about to move' })
        : newProblem('storage-moving', { change: 'moving' }),
    ),
    ...runningOperations(view, 'move-disk').map(() =>
      newProblem('storage-preparing', { change: 'moving to another disk' }),
    ),
    ...runningOperations(view, 'restore').map(() =>
      newProblem('storage-moving', { change: 'being restored' }),
    ),
  ];
}

function problemsIn(report: ServiceReport, { name: reporter }: ViewNode): readonly Observed[] {
  const { service, role, step, state, detail, problems = [] } = report;
  if (state === 'absent' || state === 'released') return [];
  const isFailing = state === 'failing';
  const implied = [
    ...(state === 'starting' ? [newProblem('role-starting', { service, detail: detail || 'starting' })] : []),
    ...(isFailing && !faultOf(report) ? [newProblem('unexpected', { cause: detail || 'failing' })] : []),
  ];
  return [...problems, ...implied].map(each => observed(each, { reporter, service, role, step, isFailing }));
}
