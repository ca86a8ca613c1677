// Runs on the leader, and moves the members through an upgrade one at a time (README.md). Pure.

import { disruptions, type Services, workLeft } from '../../model/availability.ts';
import { isHere, keepReason, reasonsOf } from '../../model/drains.ts';
import { rebootsIn } from '../../model/operations.ts';
import type { Condition } from '../../model/report.ts';
import { hasCondition } from '../../model/report.ts';
import { oneLine } from '../../model/service-error.ts';
import type { Upgrade, UpgradeProgress } from '../../model/state/upgrade.ts';
import { service, upgradeRoles } from '../../model/upgrade.ts';
import type { ClusterView, Decision, ViewNode } from '../../model/view.ts';
import { isBeingUpgraded, problemOf, rebootOperation, rebootTimeoutMs } from '../reboot/reboot.ts';

/** How long the others wait for a member's jobs, and for its pods and roles. */
const patienceMs = { drain: 60_000, evacuate: 600_000 };
/** Time until a skipped member that takes jobs again gets its next turn. */
const skipMs = 600_000;

interface Member extends UpgradeProgress {
  readonly node: ViewNode;
  /** What the member itself says about this step. */
  readonly says: string;
  readonly has: (condition: Condition) => boolean;
}

class Rollout {
  readonly #view: ClusterView;
  readonly #services: Services;
  readonly #upgrade: Upgrade;
  /** In the order of their turns. */
  readonly #members: readonly Member[];
  readonly #active: Member | undefined;

  constructor(view: ClusterView, services: Services, upgrade: Upgrade) {
    this.#view = view;
    this.#services = services;
    this.#upgrade = upgrade;
    const members = view.nodes.flatMap(node => {
      const progress = upgrade.members[node.id];
      if (!progress) return [];
      const report = node.reports.find(
        each =>
          isHere(node) &&
          each.service === service &&
          each.role === upgradeRoles.step &&
          each.token === progress.token,
      );
      return {
        ...progress,
        node,
        says: report?.detail ?? '',
        has: (condition: Condition) => hasCondition(report, condition),
      };
    });
    // The canary should be healthy, so that a failure means something, and should have few roles, so that a failure costs little.
    const weight = ({ node }: Member) =>
      (problemOf(view, node) === '' ? 0 : 100) +
      Number(node.standing === 'voter') +
      view.assignments
        .filter(each => each.node === node.id)
        .reduce((sum, { exclusive }) => sum + (exclusive ? 10 : 1), 0);
    this.#members = members.toSorted(
      (a, b) => weight(a) - weight(b) || a.node.name.localeCompare(b.node.name),
    );
    this.#active = members.find(
      ({ node, step }) => step === 'drain' || step === 'rollback' || isBeingUpgraded(view, node),
    );
  }

  decisions(): Decision[] {
    const { id, state, untilMs } = this.#upgrade;
    const progress = this.#members.flatMap(member => this.#progressOf(member));
    if (progress.length > 0 || state !== 'running') return progress;
    if (this.#members.every(({ step }) => step === 'done'))
      return [{ kind: 'steer-upgrade', id, state: 'done' }];
    if (untilMs > 0 && this.#view.wallMs >= untilMs && !this.#active)
      return [{ kind: 'steer-upgrade', id, state: 'aborted' }];
    const waiting = (['busy', 'queued'] as const).flatMap(step =>
      this.#members.filter(each => each.step === step),
    );
    const next = waiting.find(member => this.#obstacleTo(member) === '');
    return next ? this.#move(next, next.reboots ? 'drain' : 'install') : [];
  }

  #move({ node, reboots: before }: Member, step: Member['step'], detail = '', reboots = before): Decision[] {
    return [
      {
        kind: 'advance-upgrade',
        id: this.#upgrade.id,
        node: node.id,
        step,
        reboots,
        detail: oneLine(detail),
      },
    ];
  }

  /** What would break if the member stopped now. The operator has accepted the permanent disruptions with the plan. */
  #disruptionOf({ node }: Member): string {
    if (!isHere(node)) return 'offline';
    const reboot = rebootsIn(this.#view).find(({ steps }) => steps[0]?.state === 'done');
    if (reboot) return 'waiting for a reboot that an operator has requested';
    // An operator's drain can last for weeks, so a drained member counts for the quorums as long as it runs. The plan says so.
    const view = { ...this.#view, nodes: this.#view.nodes.map(({ drain: _drain, ...rest }) => rest) };
    const own = view.nodes.find(({ id }) => id === node.id) ?? node;
    return disruptions(view, this.#services, own).find(({ isPermanent }) => !isPermanent)?.text ?? '';
  }

  #workOn({ node }: Member): string {
    return workLeft(this.#view, this.#services, node)
      .map(({ text }) => text)
      .join('; ');
  }

  /** Returns why a member must not begin its turn now; empty if it may. */
  #obstacleTo(member: Member): string {
    const { node, step, detail, atMs } = member;
    if (step === 'busy' && node.drain?.phase !== 'drained')
      return this.#workOn(member) || 'waiting for its jobs';
    if (step === 'queued' && detail !== '' && Math.abs(this.#view.wallMs - atMs) < skipMs)
      return `skipped for now: ${detail}`;
    const isServer = ({ id }: ViewNode) =>
      this.#view.assignments.some(
        each => each.node === id && each.service === 'k3s' && each.role === 'server',
      );
    // A kubelet must never be newer than a server (kubernetes.io, version skew policy).
    const followsServers =
      !isServer(node) && this.#upgrade.changes.some(({ name }) => name === 'clusteros-k3s');
    const first =
      this.#active ??
      this.#members.find(
        each =>
          (each.step === 'download' && isHere(each.node)) ||
          (followsServers && isServer(each.node) && each.step !== 'done'),
      );
    if (first) return `waiting for ${first.node.name}`;
    // The leader may start such a reboot from the same view.
    const isRebootDue = rebootsIn(this.#view).some(each =>
      this.#view.nodes.some(other => other.id === each.node && isHere(other)),
    );
    return isRebootDue ? 'waiting for a reboot that an operator has requested' : this.#disruptionOf(member);
  }

  #progressOf(member: Member): Decision[] {
    const { node, step, has, says, reboots } = member;
    if (step === 'busy' || step === 'drain' || step === 'evacuate') return this.#drainProgress(member, step);
    if (step === 'download') {
      if (has('failed')) return this.#move(member, 'failed', `${says}. Nothing was installed there`);
      return has('downloaded')
        ? this.#move(member, has('current') && !has('reboots') ? 'done' : 'queued', '', has('reboots'))
        : [];
    }
    if (step === 'rollback')
      return has('rolled-back')
        ? this.#move(member, 'failed', `${member.detail.slice(0, 180)}. ${says}`)
        : [];
    if (!isBeingUpgraded(this.#view, node)) return [];
    if (has('failed')) return this.#move(member, 'rollback', says);
    if (node.awayMs >= rebootTimeoutMs)
      return this.#move(member, 'rollback', 'the machine has not come back');
    if (step === 'install') return has('installed') ? this.#move(member, reboots ? 'reboot' : 'check') : [];
    if (step === 'reboot') return this.#rebootProgress(member);
    if (step === 'confirm') {
      if (!has('confirmed')) return [];
      return has('reboots') && !reboots ? this.#move(member, 'queued', '', true) : this.#move(member, 'done');
    }
    const problem = this.#checkProblem(member);
    if (problem === '') return this.#move(member, 'confirm');
    return has('overdue') ? this.#move(member, 'rollback', problem) : [];
  }

  #checkProblem({ node, has, says }: Member): string {
    if (!isHere(node)) return 'the agent does not respond';
    return problemOf(this.#view, node) || (has('passed') ? '' : says || 'the test job has not run');
  }

  #drainProgress(member: Member, step: 'busy' | 'drain' | 'evacuate'): Decision[] {
    const { node, atMs } = member;
    if (this.#upgrade.state !== 'running') return this.#move(member, 'queued');
    if (step === 'busy') return [];
    const isDrained = node.drain?.phase === 'drained' && (step === 'drain' || service in reasonsOf(node));
    const disruption = this.#disruptionOf(member);
    if (isDrained && disruption === '') return this.#move(member, step === 'drain' ? 'evacuate' : 'install');
    if (isHere(node) && this.#view.wallMs - atMs < patienceMs[step]) return [];
    const mayStay =
      step === 'drain' &&
      this.#members.filter(each => each.step === 'busy').length < this.#view.nodes.length / 3;
    return this.#move(member, mayStay ? 'busy' : 'queued', this.#workOn(member) || disruption);
  }

  #rebootProgress(member: Member): Decision[] {
    const { node, token } = member;
    const operation = this.#view.operations.findLast(
      each =>
        each.kind === 'reboot' && each.node === node.id && (each.id > token || each.outcome === 'running'),
    );
    if (operation?.outcome === 'done') return this.#move(member, 'check');
    if (operation?.outcome === 'failed')
      return this.#move(
        member,
        'rollback',
        `the reboot failed: ${operation.steps.find(({ state }) => state === 'failed')?.detail ?? operation.reason}`,
      );
    if (operation || this.#disruptionOf(member) !== '') return [];
    const force = disruptions(this.#view, this.#services, node).length > 0;
    return [{ kind: 'open-operation', ...rebootOperation({ force }), node: node.id }];
  }

  #detailOf(member: Member): string {
    const { step, node, detail, says } = member;
    if (step === 'done' || step === 'failed' || step === 'rollback') return detail;
    if (!isHere(node)) return 'offline';
    if (step === 'queued' || step === 'busy')
      return this.#upgrade.state === 'running' ? this.#obstacleTo(member) : '';
    if (step === 'drain' || step === 'evacuate') return this.#workOn(member) || this.#disruptionOf(member);
    return step === 'check' ? this.#checkProblem(member) : says;
  }

  status() {
    const { state, saved } = this.#upgrade;
    const failed = this.#members.find(({ step }) => step === 'failed' || step === 'rollback');
    const open = this.#members.filter(({ step }) => step !== 'done');
    const shown = this.#active ?? open.find(({ step }) => step !== 'queued') ?? open[0];
    const now =
      shown && state === 'running'
        ? `; ${[`${shown.node.name} is at the step ${shown.step}`, this.#detailOf(shown)].filter(Boolean).join(': ')}`
        : '';
    const fixes: Partial<Record<typeof state, string>> = {
      paused: 'Run "clusterctl upgrade resume" or "clusterctl upgrade abort".',
      failed: `Run "clusterctl logs ${failed?.node.name ?? 'MEMBER'} upgrade". Then run "clusterctl upgrade" for newer versions, "clusterctl upgrade resume" to try these again, or "clusterctl upgrade abort".`,
    };
    return {
      state,
      summary: failed
        ? `stopped at ${failed.node.name}: ${failed.detail}`
        : `${this.#members.length - open.length} of ${this.#members.length} members done${now}`,
      fix:
        failed?.step === 'rollback' && !isHere(failed.node)
          ? `${failed.node.name} rolls itself back within ten minutes. If it stays away, switch it off and on, or remove it.`
          : (fixes[state] ?? ''),
      members: this.#members
        .map(each => ({ member: each.node.name, step: each.step, detail: this.#detailOf(each) }))
        .sort((a, b) => a.member.localeCompare(b.member)),
      saved: [...saved],
    };
  }
}

/** The owner `updates` only keeps new jobs away. Under the owner `upgrade`, the member counts as stopped, and gives up its pods and roles. */
function drainsOf({ members }: Upgrade, node: ViewNode): Decision[] {
  const { step = 'done', reboots = false } = members[node.id] ?? {};
  const stops = reboots && ['evacuate', 'install', 'reboot', 'check', 'confirm', 'rollback'].includes(step);
  return [
    ...keepReason(node, service, stops ? 'upgrade' : ''),
    ...keepReason(node, 'updates', step === 'drain' || step === 'busy' ? 'upgrade pending' : ''),
  ];
}

export function decideUpgrade(view: ClusterView, services: Services): Decision[] {
  const { upgrade } = view;
  if (!upgrade) return [];
  const drains = view.nodes.flatMap(node => drainsOf(upgrade, node));
  return drains.length > 0 || upgrade.state === 'done'
    ? drains
    : new Rollout(view, services, upgrade).decisions();
}

/** Describes the latest upgrade for people; undefined if there has been none. */
export const upgradeStatus = (view: ClusterView, services: Services) =>
  view.upgrade && new Rollout(view, services, view.upgrade).status();
