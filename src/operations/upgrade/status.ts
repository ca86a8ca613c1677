// Describes an upgrade for people. Pure.

import type { Services } from '../../model/availability.ts';
import { isHere } from '../../model/drains.ts';
import type { Problem } from '../../model/problems/catalogue.ts';
import { hintOf, newProblem } from '../../model/problems/catalogue.ts';
import type { Upgrade } from '../../model/state/upgrade.ts';
import type { ClusterView } from '../../model/view.ts';
import { changesK3sMinor } from './plan.ts';
import {
  checkProblem,
  type Member,
  observeRollout,
  type Rollout,
  stopObstacle,
  turnObstacle,
  workOn,
} from './turns.ts';

/** How many remarks of finished members the summary has. */
const remarksMax = 2;

/** Describes the latest upgrade; undefined if there has been none. */
export function upgradeStatus(view: ClusterView, services: Services) {
  const { upgrade } = view;
  if (!upgrade) return undefined;
  const rollout = observeRollout(view, services, upgrade);
  const problem = problemIn(rollout);
  const members = rollout.members.map(each => ({
    member: each.node.name,
    step: each.step,
    detail: detailOf(rollout, each) ?? '',
  }));
  return {
    state: upgrade.state,
    summary: summaryOf(rollout),
    fix: problem ? hintOf(problem) : '',
    members: members.sort((a, b) => a.member.localeCompare(b.member)),
    saved: [...upgrade.saved],
  };
}

function detailOf(rollout: Rollout, member: Member): string | undefined {
  const { step, node, detail, says } = member;
  if (step === 'done' || step === 'failed' || step === 'rollback') return detail;
  if (!isHere(node)) return 'offline';
  const givesTurns = ['running', 'done'].includes(rollout.upgrade.state);
  if (step === 'queued' || step === 'busy') return givesTurns ? turnObstacle(rollout, member) : undefined;
  if (step === 'drain' || step === 'evacuate')
    return workOn(rollout, member) ?? stopObstacle(rollout, member);
  return step === 'check' ? checkProblem(rollout, member) : says;
}

function progressText(rollout: Rollout): string {
  const { upgrade, members, active } = rollout;
  const done = members.filter(({ step }) => step === 'done');
  const open = members.filter(({ step }) => step !== 'done');
  const parts = [`${done.length} of ${members.length} machines done`];
  const shown = active ?? open.find(({ step }) => step !== 'queued') ?? open[0];
  if (upgrade.state === 'running' && shown) {
    const where = `${shown.node.name} is at the step ${shown.step}`;
    const detail = detailOf(rollout, shown);
    parts.push(detail ? `${where}: ${detail}` : where);
  }
  if (upgrade.state === 'done' && open.length > 0) {
    const names = open.map(({ node }) => node.name).sort();
    parts.push(`${names.join(', ')} will catch up when the machines that are offline return`);
  }
  const remarks = done.filter(({ detail }) => detail).map(({ node, detail }) => `${node.name}: ${detail}`);
  return [...parts, ...remarks.slice(0, remarksMax)].join('; ');
}

const failedIn = ({ members }: Rollout) =>
  members.find(({ step }) => step === 'failed' || step === 'rollback');

function summaryOf(rollout: Rollout): string {
  const failed = failedIn(rollout);
  return failed ? `stopped at ${failed.node.name}: ${failed.detail}` : progressText(rollout);
}

const hasEnded = ({ state }: Upgrade) => state === 'done' || state === 'aborted';

function problemIn(rollout: Rollout): Problem | undefined {
  const { upgrade } = rollout;
  const failed = failedIn(rollout);
  const summary = summaryOf(rollout);
  if (failed?.step === 'rollback' && !isHere(failed.node))
    return newProblem('upgrade-rolling-back', { summary, member: failed.node.name });
  if (hasEnded(upgrade)) return undefined;
  if (upgrade.state !== 'failed')
    return newProblem(upgrade.state === 'paused' ? 'upgrade-paused' : 'upgrade-running', { summary });
  const code = upgrade.changes.some(changesK3sMinor) ? 'k3s-upgrade-failed' : 'upgrade-failed';
  return newProblem(code, { summary, member: failed?.node.name ?? 'MACHINE' });
}

/** The upgrade as a problem of the cluster; undefined once it has ended. */
export function upgradeProblem(view: ClusterView, services: Services): Problem | undefined {
  const { upgrade } = view;
  return upgrade && !hasEnded(upgrade) ? problemIn(observeRollout(view, services, upgrade)) : undefined;
}
