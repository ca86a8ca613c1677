// Drains, resumes and reboots members. The rules are in src/operations/reboot.

import { isReachable } from '../../membership/member.ts';
import { disruptions } from '../../model/availability.ts';
import { drainReasonLengthMax } from '../../model/limits.ts';
import { rebootsIn } from '../../model/operations.ts';
import { messageOf } from '../../model/service-error.ts';
import { reasonsOf } from '../../model/state/drains.ts';
import { rebootOperation } from '../../operations/reboot/reboot.ts';
import { serviceCallTimeoutMs } from '../limits.ts';
import { checked, decide, memberNamed } from '../request/decide.ts';
import type { Handler } from '../request/handler.ts';
import { Refusal, rejected, unavailable } from '../request/refusal.ts';

/**
 * Prevents services from starting new work on a member. With `requeue`, any work that is still running after `requeueAfterMs` is restarted
 * on other members.
 */
export const drainMember: Handler<'DrainMember'> = async (
  admin,
  { member, reason, requeue, requeueAfterMs },
) => {
  const { agent } = admin;
  const { id } = memberNamed(admin, member);
  const requeueAtMs = requeue ? Math.max(1, Math.round(agent.wallMs + requeueAfterMs)) : 0;
  const rule = `the reason must be one line of 1 to ${drainReasonLengthMax} characters without quotes`;
  await decide(admin, checked({ kind: 'drain', node: id, reason, requeueAtMs }, rule));
  return { id, name: agent.nameOf(id) };
};

/** Lifts all reasons of a member, and cancels its reboot. */
export const resumeMember: Handler<'ResumeMember'> = async (admin, { member }) => {
  const { agent, peers } = admin;
  const record = memberNamed(admin, member);
  const { id } = record;
  const name = agent.nameOf(id);
  if (agent.state.drains[id]?.reasons.home !== undefined)
    throw rejected(
      'conflict',
      'no job may start while the shared folders are moving: run "clusterctl operations"',
    );
  // A controller would set its reason again at once, unless it knows that an operator has overruled it.
  for (const owner of Object.keys(reasonsOf(agent.state.drains[id])))
    if (isReachable(record.state) && record.services.some(({ service }) => service === owner))
      await peers.ask(record, 'member.resume', { owner }, serviceCallTimeoutMs).catch(error => {
        throw unavailable('not-resumed', `cannot resume ${name} in ${owner}: ${messageOf(error)}`);
      });
  await decide(admin, { kind: 'resume', node: id, atMs: Math.round(agent.wallMs) }).catch((error: Error) => {
    // If the member is not drained, there is nothing to do.
    if (!(error instanceof Refusal && error.reason === 'not-drained')) throw error;
  });
  return { id, name };
};

/** Queues a reboot of a member. If the same one is queued already, returns that operation. */
export const rebootMember: Handler<'RebootMember'> = async (admin, request) => {
  const { agent } = admin;
  const { force, requeue } = request;
  const { id } = memberNamed(admin, request.member);
  const view = agent.view();
  const queued = rebootsIn(view).find(({ node }) => node === id);
  const operation = rebootOperation({ force, ...(requeue && { requeueAfterMs: request.requeueAfterMs }) });
  if (queued && JSON.stringify(queued.spec) === JSON.stringify(operation.spec))
    return { operation: queued.id };
  if (queued) {
    const cancel = `cancel it with "clusterctl operations cancel ${queued.id}", and try again`;
    throw rejected('already-running', `a reboot with other options is already queued: ${cancel}`);
  }
  const node = view.nodes.find(each => each.id === id);
  const all = node ? disruptions(view, agent.options.controllers, node) : [];
  const lasting = all.filter(({ isPermanent }) => isPermanent).map(({ text }) => text);
  if (lasting.length > 0 && !force)
    throw rejected('needed', `during the reboot, ${lasting.join('; ')}. To reboot anyway, use --force`);
  await decide(admin, { kind: 'open-operation', ...operation, node: id, atMs: Math.round(agent.wallMs) });
  const opened = agent.state.operations.findLast(each => each.kind === 'reboot' && each.node === id);
  return { operation: opened?.id ?? 0 };
};
