// Runs on the leader, and moves the members through an upgrade one at a time (README.md). Pure.

import { disruptions, type Services } from '../../model/availability.ts';
import { isHere, keepReason, reasonsOf } from '../../model/drains.ts';
import { oneLine } from '../../model/one-line.ts';
import type { Upgrade } from '../../model/state/upgrade.ts';
import { isLaptop } from '../../model/tags.ts';
import { ageMsOf } from '../../model/time.ts';
import { service } from '../../model/upgrade.ts';
import type { ClusterView, Decision, ViewNode } from '../../model/view.ts';
import { rebootOperation, rebootTimeoutMs } from '../reboot/reboot.ts';
import { membersBehind } from './plan.ts';
import {
  absenceBefore,
  checkProblem,
  isHeldUp,
  type Member,
  observeRollout,
  type Rollout,
  stopObstacle,
  turnObstacle,
  workOn,
} from './turns.ts';

/** How long the others wait for a member's jobs, and for its pods and roles. */
const patienceMs = { drain: 60_000, evacuate: 600_000 };

/** The member's next step. It keeps its value of `reboots` unless this has one. */
type Move = { readonly to: Member['step']; readonly detail?: string | undefined; readonly reboots?: boolean };

/** What ends a step; undefined if the member stays there. */
type Rule = (rollout: Rollout, member: Member) => Move | 'open-reboot' | undefined;

/** The steps of one member, in their order. Only `decideNextTurn` lets a member go on from `queued` or `busy`. */
const steps: Readonly<Record<Member['step'], Rule>> = {
  download({ upgrade }, { has, says }) {
    // Nobody watches a scheduled upgrade, so one full disk must not keep security updates from all members.
    if (has('failed'))
      return { to: isScheduled(upgrade) ? 'done' : 'failed', detail: `${says}. Nothing was installed there` };
    if (!has('downloaded')) return undefined;
    if (has('current') && !has('reboots')) return { to: 'done', detail: says, reboots: false };
    return { to: 'queued', reboots: has('reboots') };
  },

  queued({ upgrade }, { reboots }) {
    if (!reboots || !isAfterWindow(upgrade)) return undefined;
    return { to: 'done', detail: 'the rest needs a reboot, which waits for the next window' };
  },

  drain: whileRunning((rollout, member) => {
    if (mayStop(rollout, member)) return { to: 'evacuate' };
    if (isWorthWaiting(rollout, member, patienceMs.drain)) return undefined;
    const busy = rollout.members.filter(({ step }) => step === 'busy');
    const mayStayDrained = busy.length < rollout.view.nodes.length / 3;
    return { to: mayStayDrained ? 'busy' : 'queued', detail: whyNotStopped(rollout, member) };
  }),

  busy: whileRunning((rollout, member) => (isHeldUp(rollout, member) ? { to: 'queued' } : undefined)),

  evacuate: whileRunning((rollout, member) => {
    const isEvacuated = service in reasonsOf(member.node) && mayStop(rollout, member);
    if (isEvacuated) return { to: 'install' };
    if (isWorthWaiting(rollout, member, patienceMs.evacuate)) return undefined;
    return { to: 'queued', detail: whyNotStopped(rollout, member) };
  }),

  install: unlessBroken((rollout, member) => {
    const { node, has, reboots } = member;
    // It has not begun, because another member has gone since its turn was decided.
    if (has('downloaded') && isHere(node) && isHeldUp(rollout, member)) return { to: 'queued' };
    if (!has('installed')) return undefined;
    return { to: reboots ? 'reboot' : 'check' };
  }),

  reboot: unlessBroken((rollout, member) => {
    const operation = rebootOf(rollout.view, member);
    if (operation?.outcome === 'running') return undefined;
    if (operation?.outcome === 'done') return { to: 'check' };
    if (operation?.outcome === 'failed') {
      const why = operation.steps.find(({ state }) => state === 'failed')?.detail ?? operation.reason;
      return { to: 'rollback', detail: `the reboot failed: ${why}` };
    }
    // It must not stay drained for as long as another member is away.
    if (isHere(member.node) && isHeldUp(rollout, member, rebootTimeoutMs)) return { to: 'queued' };
    return stopObstacle(rollout, member) === undefined ? 'open-reboot' : undefined;
  }),

  check: unlessBroken((rollout, member) => {
    const problem = checkProblem(rollout, member);
    if (problem === undefined) return { to: 'confirm' };
    return member.has('overdue') ? { to: 'rollback', detail: problem } : undefined;
  }),

  confirm: unlessBroken((_rollout, { has, says, reboots }) => {
    if (!has('confirmed')) return undefined;
    const needsSecondTurn = has('reboots') && !reboots;
    return needsSecondTurn ? { to: 'queued', reboots: true } : { to: 'done', detail: says };
  }),

  rollback(_rollout, { node, has, says, detail }) {
    const cause = detail.slice(0, 180);
    if (has('rolled-back')) return { to: 'failed', detail: `${cause}. ${says}` };
    // Its watchdog does not need the cluster. Later upgrades must not wait for a machine that may never return.
    if (node.awayMs >= 2 * rebootTimeoutMs)
      return { to: 'failed', detail: `${cause}. It may not have been rolled back` };
    return undefined;
  },

  failed: () => undefined,

  done: () => undefined,
};

/** For a step before the installation. If the upgrade stops, the member takes jobs again. */
function whileRunning(rule: Rule): Rule {
  return (rollout, member) =>
    rollout.upgrade.state === 'running' ? rule(rollout, member) : { to: 'queued' };
}

/** For a step from the installation on. A member that fails or disappears is rolled back. */
function unlessBroken(rule: Rule): Rule {
  return (rollout, member) => {
    const { node, has, says, reboots } = member;
    if (has('failed')) return { to: 'rollback', detail: says };
    if (node.awayMs < rebootTimeoutMs) return rule(rollout, member);
    // A closed lid says nothing about the update. Any other machine may have been broken by it.
    if (isLaptop(node) && !reboots) return { to: 'queued' };
    return { to: 'rollback', detail: 'the machine has not come back' };
  };
}

const isScheduled = ({ untilMs }: Upgrade) => untilMs > 0;

/** Whether this upgrade catches up on a scheduled one whose window has closed. It then reboots nobody. */
const isAfterWindow = (upgrade: Upgrade) => isScheduled(upgrade) && upgrade.atMs >= upgrade.untilMs;

const mayStop = (rollout: Rollout, member: Member) =>
  member.node.drain?.phase === 'drained' && stopObstacle(rollout, member) === undefined;

const whyNotStopped = (rollout: Rollout, member: Member) =>
  workOn(rollout, member) ?? stopObstacle(rollout, member);

const isWorthWaiting = ({ view }: Rollout, { node, atMs }: Member, limitMs: number) =>
  isHere(node) && ageMsOf(view, atMs) < limitMs;

/** The member's reboot that is still running, or that was opened after its installation began. */
function rebootOf({ operations }: ClusterView, { node, token }: Member) {
  const own = operations.filter(each => each.kind === 'reboot' && each.node === node.id);
  return own.findLast(({ id, outcome }) => id > token || outcome === 'running');
}

export function decideUpgrade(view: ClusterView, services: Services): Decision[] {
  const { upgrade } = view;
  if (!upgrade) return [];
  const drains = view.nodes.flatMap(node => decideDrains(upgrade, node));
  if (drains.length > 0) return drains;
  if (upgrade.state === 'done' && membersBehind(view).length === 0) return [];
  const rollout = observeRollout(view, services, upgrade);
  if (upgrade.state === 'done') return decideCatchUp(rollout);
  const progress = rollout.members.flatMap(member => decideStep(rollout, member));
  if (progress.length > 0 || upgrade.state !== 'running') return progress;
  const state = finalStateOf(rollout);
  return state ? [{ kind: 'steer-upgrade', id: upgrade.id, state }] : decideNextTurn(rollout);
}

/** The owner `updates` only keeps new jobs away. Under the owner `upgrade`, the member counts as stopped, and gives up its pods and roles. */
function decideDrains({ members }: Upgrade, node: ViewNode): Decision[] {
  const { step = 'done', reboots = false } = members[node.id] ?? {};
  const waitsForJobs = step === 'drain' || step === 'busy';
  const stops = reboots && ['evacuate', 'install', 'reboot', 'check', 'confirm', 'rollback'].includes(step);
  return [
    ...keepReason(node, service, stops ? 'upgrade' : undefined),
    ...keepReason(node, 'updates', waitsForJobs ? 'upgrade pending' : undefined),
  ];
}

function decideStep(rollout: Rollout, member: Member): Decision[] {
  const next = steps[member.step](rollout, member);
  if (next === undefined) return [];
  if (next !== 'open-reboot') return [decisionFor(rollout, member, next)];
  // The operator has accepted the permanent disruptions with the plan, and there are no others now.
  const force = disruptions(rollout.view, rollout.services, member.node).length > 0;
  return [{ kind: 'open-operation', ...rebootOperation({ force }), node: member.node.id }];
}

/** Undefined while the upgrade goes on. */
function finalStateOf(rollout: Rollout): 'done' | 'aborted' | undefined {
  const { view, upgrade, members, active } = rollout;
  const isPutOff = (member: Member) =>
    ['download', 'queued'].includes(member.step) && isHeldUp(rollout, member);
  if (members.every(each => each.step === 'done' || isPutOff(each))) return 'done';
  const hasWindowClosed = isScheduled(upgrade) && !isAfterWindow(upgrade) && view.wallMs >= upgrade.untilMs;
  return hasWindowClosed && !active ? 'aborted' : undefined;
}

/** A busy member comes first, because it has been refusing jobs. */
function decideNextTurn(rollout: Rollout): Decision[] {
  const busy = rollout.members.filter(({ step }) => step === 'busy');
  const queued = rollout.members.filter(({ step }) => step === 'queued');
  const next = [...busy, ...queued].find(member => turnObstacle(rollout, member) === undefined);
  return next ? [decisionFor(rollout, next, { to: next.reboots ? 'drain' : 'install' })] : [];
}

/** Starts the same upgrade again when one of the members that it has ended without can go on. */
function decideCatchUp(rollout: Rollout): Decision[] {
  const { changes, saved, untilMs } = rollout.upgrade;
  const behind = rollout.members.filter(({ step }) => step !== 'done');
  if (behind.every(each => absenceBefore(rollout, each) !== undefined)) return [];
  return [{ kind: 'start-upgrade', changes, saved, untilMs, nodes: behind.map(({ node }) => node.id) }];
}

function decisionFor(
  { upgrade }: Rollout,
  member: Member,
  { to, detail = '', reboots = member.reboots }: Move,
): Decision {
  return {
    kind: 'advance-upgrade',
    id: upgrade.id,
    node: member.node.id,
    step: to,
    reboots,
    detail: oneLine(detail),
  };
}
