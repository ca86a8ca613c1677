// Runs on the leader, and moves the members through an upgrade one at a time (README.md). Pure.

import { disruptions, type Services, workLeft } from '../../model/availability.ts';
import { conflictText, userOfUptime } from '../../model/claims.ts';
import { isHere, keepReason, reasonsOf } from '../../model/drains.ts';
import { rebootsIn } from '../../model/operations.ts';
import type { Condition } from '../../model/report.ts';
import { hasCondition } from '../../model/report.ts';
import { oneLine } from '../../model/service-error.ts';
import type { Upgrade, UpgradeProgress } from '../../model/state/upgrade.ts';
import { isLaptop } from '../../model/tags.ts';
import { ageMsOf, isRecent } from '../../model/time.ts';
import { service, upgradeRoles } from '../../model/upgrade.ts';
import type { ClusterView, Decision, ViewNode } from '../../model/view.ts';
import { isBeingUpgraded, problemOf, rebootOperation, rebootTimeoutMs } from '../reboot/reboot.ts';
import { changesK3sMinor, membersBehind, passingDisruptions } from './plan.ts';

/** How long the others wait for a member's jobs, and for its pods and roles. */
const patienceMs = { drain: 60_000, evacuate: 600_000 };
/** Time until a skipped member that takes jobs again gets its next turn. */
const skipMs = 600_000;
/** An upgrade does not wait longer for a member that is away. It can be short, because the member catches up when it returns. */
const absenceMs = 60_000;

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
    if (state === 'done') return this.#catchUp();
    const progress = this.#members.flatMap(member => this.#progressOf(member));
    if (progress.length > 0 || state !== 'running') return progress;
    const isPutOff = (member: Member) =>
      ['download', 'queued'].includes(member.step) && this.#waitsLong(member);
    if (this.#members.every(each => each.step === 'done' || isPutOff(each)))
      return [{ kind: 'steer-upgrade', id, state: 'done' }];
    if (untilMs > 0 && this.#view.wallMs >= untilMs && !this.#isAfterWindow && !this.#active)
      return [{ kind: 'steer-upgrade', id, state: 'aborted' }];
    const waiting = (['busy', 'queued'] as const).flatMap(step =>
      this.#members.filter(each => each.step === step),
    );
    const next = waiting.find(member => this.#obstacleTo(member) === '');
    return next ? this.#move(next, next.reboots ? 'drain' : 'install') : [];
  }

  /** Whether this upgrade catches up on a scheduled one whose window has closed. It then reboots nobody. */
  get #isAfterWindow(): boolean {
    const { untilMs, atMs } = this.#upgrade;
    return untilMs > 0 && atMs >= untilMs;
  }

  #catchUp(): Decision[] {
    const { changes, saved, untilMs } = this.#upgrade;
    const behind = this.#members.filter(({ step }) => step !== 'done');
    if (behind.every(each => this.#absenceBefore(each) !== undefined)) return [];
    return [{ kind: 'start-upgrade', changes, saved, untilMs, nodes: behind.map(({ node }) => node.id) }];
  }

  /** How long the member has been away, or one that it must wait for; undefined if no absence holds it up. */
  #absenceBefore(member: Member): number | undefined {
    if (!isHere(member.node)) return member.node.awayMs;
    const all = [
      ...passingDisruptions(this.#view, this.#services, member.node).map(({ awayMs }) => awayMs),
      ...this.#serversBefore(member).map(each => this.#absenceBefore(each)),
    ].filter(each => each !== undefined);
    return all.length === 0 ? undefined : Math.max(...all);
  }

  #waitsLong(member: Member, limitMs = absenceMs): boolean {
    return (this.#absenceBefore(member) ?? 0) >= limitMs;
  }

  /** A kubelet must never be newer than a server (kubernetes.io, version skew policy). */
  #serversBefore({ node }: Member): readonly Member[] {
    const isServer = ({ id }: ViewNode) =>
      this.#view.assignments.some(
        each => each.node === id && each.service === 'k3s' && each.role === 'server',
      );
    if (isServer(node) || !this.#upgrade.changes.some(({ name }) => name === 'clusteros-k3s')) return [];
    return this.#members.filter(each => isServer(each.node) && each.step !== 'done');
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

  #disruptionOf(member: Member): string {
    if (!isHere(member.node)) return 'offline';
    const reboot = rebootsIn(this.#view).find(({ steps }) => steps[0]?.state === 'done');
    if (reboot) return 'waiting for a reboot that an operator has requested';
    const user = userOfUptime(this.#view, member.node.id);
    if (user) return conflictText(user);
    return passingDisruptions(this.#view, this.#services, member.node)[0]?.text ?? '';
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
    if (step === 'queued' && detail !== '' && isRecent(this.#view, atMs, skipMs))
      return `skipped for now: ${detail}`;
    const first =
      this.#active ??
      this.#members.find(each => each.step === 'download' && isHere(each.node)) ??
      this.#serversBefore(member)[0];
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
    if (step === 'download') return this.#downloadProgress(member);
    if (step === 'queued' && reboots && this.#isAfterWindow)
      return this.#move(member, 'done', 'the rest needs a reboot, which waits for the next window');
    if (step === 'rollback') {
      // Its watchdog does not need the cluster. Later upgrades must not wait for a machine that may never return.
      const outcome = has('rolled-back')
        ? says
        : node.awayMs >= 2 * rebootTimeoutMs && 'It may not have been rolled back';
      return outcome === false
        ? []
        : this.#move(member, 'failed', `${member.detail.slice(0, 180)}. ${outcome}`);
    }
    if (!isBeingUpgraded(this.#view, node)) return [];
    if (has('failed')) return this.#move(member, 'rollback', says);
    if (node.awayMs >= rebootTimeoutMs)
      // A closed lid says nothing about the update. Any other machine may have been broken by it.
      return isLaptop(node) && !reboots
        ? this.#move(member, 'queued')
        : this.#move(member, 'rollback', 'the machine has not come back');
    // It has not begun, because another member has gone since its turn was decided.
    if (step === 'install' && has('downloaded') && isHere(node) && this.#waitsLong(member))
      return this.#move(member, 'queued');
    if (step === 'install') return has('installed') ? this.#move(member, reboots ? 'reboot' : 'check') : [];
    if (step === 'reboot') return this.#rebootProgress(member);
    if (step === 'confirm') {
      if (!has('confirmed')) return [];
      return has('reboots') && !reboots
        ? this.#move(member, 'queued', '', true)
        : this.#move(member, 'done', says);
    }
    const problem = this.#checkProblem(member);
    if (problem === '') return this.#move(member, 'confirm');
    return has('overdue') ? this.#move(member, 'rollback', problem) : [];
  }

  #downloadProgress(member: Member): Decision[] {
    const { has, says } = member;
    // Nobody watches a scheduled upgrade, so one full disk must not keep security updates from all members.
    const isScheduled = this.#upgrade.untilMs > 0;
    if (has('failed'))
      return this.#move(member, isScheduled ? 'done' : 'failed', `${says}. Nothing was installed there`);
    if (!has('downloaded')) return [];
    const isDone = has('current') && !has('reboots');
    return this.#move(member, isDone ? 'done' : 'queued', isDone ? says : '', has('reboots'));
  }

  #checkProblem({ node, has, says }: Member): string {
    if (!isHere(node)) return 'the agent does not respond';
    return problemOf(this.#view, node) || (has('passed') ? '' : says || 'the test job has not run');
  }

  #drainProgress(member: Member, step: 'busy' | 'drain' | 'evacuate'): Decision[] {
    const { node, atMs } = member;
    if (this.#upgrade.state !== 'running') return this.#move(member, 'queued');
    if (step === 'busy') return this.#waitsLong(member) ? this.#move(member, 'queued') : [];
    const isDrained = node.drain?.phase === 'drained' && (step === 'drain' || service in reasonsOf(node));
    const disruption = this.#disruptionOf(member);
    if (isDrained && disruption === '') return this.#move(member, step === 'drain' ? 'evacuate' : 'install');
    if (isHere(node) && ageMsOf(this.#view, atMs) < patienceMs[step]) return [];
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
    // It must not stay drained for as long as another member is away.
    if (!operation && isHere(node) && this.#waitsLong(member, rebootTimeoutMs))
      return this.#move(member, 'queued');
    if (operation || this.#disruptionOf(member) !== '') return [];
    const force = disruptions(this.#view, this.#services, node).length > 0;
    return [{ kind: 'open-operation', ...rebootOperation({ force }), node: node.id }];
  }

  #detailOf(member: Member): string {
    const { step, node, detail, says } = member;
    if (step === 'done' || step === 'failed' || step === 'rollback') return detail;
    if (!isHere(node)) return 'offline';
    if (step === 'queued' || step === 'busy')
      return ['running', 'done'].includes(this.#upgrade.state) ? this.#obstacleTo(member) : '';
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
    const names = open.map(({ node }) => node.name).sort();
    const later =
      state === 'done' && open.length > 0
        ? `; ${names.join(', ')} will catch up when the members that are offline return`
        : '';
    const notes = this.#members
      .filter(({ step, detail }) => step === 'done' && detail !== '')
      .slice(0, 2)
      .map(({ node, detail }) => `; ${node.name}: ${detail}`);
    const k3s = this.#upgrade.changes.some(changesK3sMinor)
      ? ' A Kubernetes server goes back to its old minor release only with the snapshot: see "Upgrade k3s" in kubernetes.md.'
      : '';
    const fixes: Partial<Record<typeof state, string>> = {
      paused: 'Run "clusterctl upgrade resume" or "clusterctl upgrade abort".',
      failed: `Run "clusterctl logs ${failed?.node.name ?? 'MEMBER'} upgrade". Then run "clusterctl upgrade" for newer versions, "clusterctl upgrade resume" to try these again, or "clusterctl upgrade abort".${k3s}`,
    };
    return {
      state,
      summary: failed
        ? `stopped at ${failed.node.name}: ${failed.detail}`
        : `${this.#members.length - open.length} of ${this.#members.length} members done${now}${later}${notes.join('')}`,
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
  return drains.length > 0 || (upgrade.state === 'done' && membersBehind(view).length === 0)
    ? drains
    : new Rollout(view, services, upgrade).decisions();
}

/** Describes the latest upgrade for people; undefined if there has been none. */
export const upgradeStatus = (view: ClusterView, services: Services) =>
  view.upgrade && new Rollout(view, services, view.upgrade).status();
