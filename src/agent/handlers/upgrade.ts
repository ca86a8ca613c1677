// Plans, starts and steers upgrades, for an operator or on schedule. The rules are in src/operations/upgrade.

import type { UpgradePlan__Output } from '../../api/gen/clusteros/v1/UpgradePlan.ts';
import { copyLossText } from '../../integrations/drbd/kernels.ts';
import { readyServers } from '../../integrations/k3s/view.ts';
import { controllerNode } from '../../integrations/slurm/plan/candidates.ts';
import { isHere } from '../../model/drains.ts';
import type { RequestName, RequestOf } from '../../model/requests.ts';
import { ifReadable } from '../../model/section.ts';
import { messageOf } from '../../model/service-error.ts';
import { longWaitMs } from '../../model/time-scale.ts';
import { changeShape, openWindow, type Survey } from '../../model/upgrade.ts';
import type { ViewNode } from '../../model/view.ts';
import { leftOutText, planFrom, withArrears } from '../../operations/upgrade/plan.ts';
import { upgradeStatus } from '../../operations/upgrade/status.ts';
import { serviceCallTimeoutMs } from '../limits.ts';
import { noCaller } from '../request/caller.ts';
import { decide, memberNamed, refusalTexts, refuseConflict } from '../request/decide.ts';
import type { AdminContext, Handler } from '../request/handler.ts';
import { invalid, rejected } from '../request/refusal.ts';

const scheduleCheckMs = longWaitMs(20_000);
/** Time between attempts within one window. */
const scheduleRetryMs = 3_600_000;

const statusOf = ({ agent }: AdminContext) => upgradeStatus(agent.view(), agent.options.controllers) ?? {};

/** @param what completes "cannot" in the error */
function askFor<Name extends RequestName>(
  { peers }: AdminContext,
  node: ViewNode,
  name: Name,
  request: RequestOf<Name>,
  what: string,
) {
  return peers.ask(node, name, request, serviceCallTimeoutMs).catch(error => {
    throw rejected('member-failed', `cannot ${what} on ${node.name}: ${messageOf(error)}`);
  });
}

function refuseWhileRunning({ agent }: AdminContext): void {
  if (['running', 'paused'].includes(agent.state.upgrade?.state ?? ''))
    throw rejected('upgrade-running', refusalTexts['upgrade-running']);
}

export async function planUpgrade(
  admin: AdminContext,
  { securityOnly }: { readonly securityOnly: boolean },
): Promise<UpgradePlan__Output> {
  const { agent } = admin;
  refuseWhileRunning(admin);
  const surveys = new Map<string, Survey>();
  const failures = new Map<string, string>();
  const asked = agent.view().nodes.filter(isHere);
  const answers = await Promise.all(
    asked.map(node =>
      askFor(admin, node, 'upgrade.survey', { securityOnly }, 'look for updates').catch(messageOf),
    ),
  );
  for (const [at, { name }] of asked.entries()) {
    const answer = answers[at] ?? '';
    if (typeof answer === 'string') failures.set(name, answer);
    else surveys.set(name, answer);
  }
  const plan = planFrom(agent.view(), agent.options.controllers, surveys, failures);
  if (plan.refused !== undefined) throw rejected('version-rule', plan.refused);
  return plan;
}

async function saveServices(admin: AdminContext): Promise<readonly string[]> {
  const view = admin.agent.view();
  const controller = controllerNode(view);
  const [server] = readyServers(view);
  const saved: string[] = [];
  if (controller) {
    const path = await askFor(admin, controller, 'slurm.saveState', null, "save SLURM's state");
    saved.push(`SLURM's queue and accounting: ${path} on ${controller.name}`);
  }
  if (server) {
    await askFor(admin, server, 'k3s.saveSnapshot', { name: 'before-upgrade' }, 'save an etcd snapshot');
    saved.push(`Kubernetes: the snapshot before-upgrade on ${server.name}`);
  } else if (view.assignments.some(each => each.service === 'k3s'))
    saved.push('nothing of Kubernetes, because no server is ready');
  return saved;
}

async function start(
  admin: AdminContext,
  { changes, members }: Pick<UpgradePlan__Output, 'changes' | 'members'>,
  untilMs: number,
) {
  refuseWhileRunning(admin);
  refuseConflict(admin, 'upgrade');
  if (!changes.every(each => changeShape.safeParse(each).success))
    throw invalid('bad-request', 'the plan contains an invalid name or version');
  const nodes = members.map(name => memberNamed(admin, name).id);
  const saved = await saveServices(admin);
  await decide(admin, {
    kind: 'start-upgrade',
    ...withArrears(admin.agent.view(), { changes, nodes }),
    saved,
    untilMs,
    atMs: Math.round(admin.agent.wallMs),
  });
  return statusOf(admin);
}

export const startUpgrade: Handler<'StartUpgrade'> = (admin, plan) => start(admin, plan, 0);

export const steerUpgrade: Handler<'SteerUpgrade'> = async (admin, { state }) => {
  if (state !== 'paused' && state !== 'running' && state !== 'aborted')
    throw invalid('bad-request', `unknown state ${state}`);
  await decide(admin, { kind: 'steer-upgrade', id: admin.agent.state.upgrade?.id ?? 0, state });
  return statusOf(admin);
};

/** On the leader, starts one upgrade in each weekly window, or says why it does not. After a failure, an operator must decide first. */
export function followSchedule(context: AdminContext): void {
  const admin = { ...context, caller: { ...noCaller, name: 'the schedule' } };
  const { agent } = admin;
  let triedAtMs = Number.NEGATIVE_INFINITY;
  let said = { untilMs: 0, text: '' };
  const say = (untilMs: number, text: string) => {
    if (said.untilMs !== untilMs || said.text !== text) agent.events.report('upgrade.not-started', text);
    said = { untilMs, text };
  };
  const attempt = async (untilMs: number) => {
    const { state = 'done' } = agent.state.upgrade ?? {};
    if (state !== 'done' && state !== 'aborted')
      throw new Error(
        `the previous one ${state === 'failed' ? 'has' : 'is'} ${state}: run "clusterctl upgrade status"`,
      );
    triedAtMs = agent.nowMs;
    const plan = await planUpgrade(admin, { securityOnly: true });
    const warnings = plan.notes.filter(each => each.includes(leftOutText) || each.includes(copyLossText));
    if (warnings.length > 0) say(untilMs, `in the scheduled upgrade, ${warnings.join('; ')}`);
    if (plan.members.length > 0) await start(admin, plan, untilMs);
  };
  const check = () => {
    const { settings, upgrade } = agent.state;
    const window =
      agent.leadership.role === 'leader' && ifReadable(() => openWindow({ settings, wallMs: agent.wallMs }));
    if (!window || agent.nowMs - triedAtMs < scheduleRetryMs || (upgrade?.untilMs ?? 0) > window.fromMs)
      return;
    attempt(window.untilMs).catch(error =>
      say(window.untilMs, `the scheduled upgrade did not start: ${messageOf(error)}`),
    );
  };
  setInterval(check, scheduleCheckMs).unref();
}
