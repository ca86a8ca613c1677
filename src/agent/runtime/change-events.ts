// Reports an event when a member, the leader, the cluster state or an operation changes. Each event has a human-readable message and
// machine-readable fields.

import type { MemberRecord } from '../../membership/member.ts';
import { accusersOf } from '../../membership/member.ts';
import { service as fence } from '../../model/fence.ts';
import { mainServices } from '../../model/main-services.ts';
import type { Operation } from '../../model/operations.ts';
import type { ServiceReport } from '../../model/report.ts';
import { faultOf, reportText } from '../../model/report.ts';
import type { ClusterState, SavedRecord } from '../../model/state/cluster-state.ts';
import { nameOf, secretIdOf } from './cluster-view.ts';
import { type EventLog, isEventName } from './event-log.ts';

/** Reports a change to a member's record. `before` is undefined for a new member. */
export function reportMember(
  log: EventLog,
  before: MemberRecord | undefined,
  after: MemberRecord,
  cluster: ClusterState,
): void {
  const { id, epoch, incarnation, address, state } = after;
  const member = nameOf(id, cluster, after);
  if (before?.state !== state || before.epoch !== epoch) {
    const [event, what] = (
      {
        alive: ['member.alive', `is alive at ${address}`],
        suspect: ['member.suspected', 'is not responding'],
        degraded: ['member.degraded', 'is degraded: most replies are late or lost'],
        dead: ['member.failed', 'has failed'],
        left: ['member.left', 'has left'],
      } as const
    )[state];
    const accusers = state === 'suspect' ? { accusers: accusersOf(after.accusations).length } : {};
    const fields = { id, epoch, incarnation, address, ...accusers };
    log.report(event, `${member} ${what}`, { member, fields });
  }
  for (const report of after.services) {
    const former = before?.services.find(
      each => each.service === report.service && each.role === report.role,
    );
    const isRoutine = !mainServices.includes(report.service) && !hasProblem(report) && !hasProblem(former);
    if (isRoutine) continue;
    if (
      former?.state !== report.state ||
      former.token !== report.token ||
      faultOf(former) !== faultOf(report)
    )
      reportService(log, member, report);
  }
}

const hasProblem = (report: ServiceReport | undefined) =>
  report?.state === 'failing' || faultOf(report) !== undefined;

function reportService(log: EventLog, member: string, report: ServiceReport): void {
  const { service, role, token, state } = report;
  const reason = faultOf(report) ?? '';
  const detail = reportText(report);
  const details = { member, fields: { service, role, token, reason } };
  const what = `${service === role ? service : `${service} ${role}`} on ${member}`;
  if (state === 'ready' && reason === '') log.report('service.ready', `${what} is ready`, details);
  else if (state === 'ready')
    log.report('service.warned', `${what} is ready, with a warning: ${detail}`, details);
  else if (state === 'drained') log.report('service.drained', `${service} on ${member} is drained`, details);
  else if (state === 'failing') log.report('service.failed', `${what} is failing: ${detail}`, details);
}

/** Reports the difference between two cluster states. */
export function reportDecisions(log: EventLog, before: ClusterState, after: ClusterState): void {
  reportNodes(log, before, after);
  reportSecrets(log, before, after);
  const nameIn = (id: string) => nameOf(id, after, undefined);
  for (const record of after.serviceRecords)
    if (!before.serviceRecords.includes(record)) reportRecord(log, record, before);
  for (const { formerId, node } of after.recoveries.slice(before.recoveries.length)) {
    const member = nameIn(node);
    const message = `this cluster was recovered from cluster ${formerId}, using the log on ${member}`;
    log.report('cluster.recovered', message, { member, fields: { formerId } });
  }
  const newest = Math.max(0, ...before.assignments.map(({ token }) => token));
  for (const { service, role, node, token } of after.assignments) {
    if (token <= newest) continue;
    const member = nameIn(node);
    const message = `${member} was assigned the ${service} ${role} role`;
    if (service === fence)
      log.report('member.fenced', `${member} gets no shared folders until its jobs and pods have ended`, {
        member,
      });
    else log.report('service.assigned', message, { member, fields: { service, role, token } });
  }
  for (const operation of after.operations) {
    const former = before.operations.find(({ id }) => id === operation.id);
    if (former !== operation) reportOperation(log, former, operation, nameIn(operation.node));
  }
  // A node that joins a cluster receives the whole state at once; do not report that as a change.
  if (before.clusterId === '') return;
  if (after.clusterKey && after.clusterKey.id !== before.clusterKey?.id)
    log.report('key.replaced', 'an operator replaced the cluster key; the old key is no longer valid');
  const outcome = after.upgrade?.state === before.upgrade?.state ? undefined : after.upgrade?.state;
  if (outcome === 'done') log.report('upgrade.done', 'the upgrade has finished');
  if (outcome === 'failed')
    log.report('upgrade.failed', 'the upgrade has stopped: run "clusterctl upgrade status"');
  const isRequired = after.approval?.required ?? false;
  if (isRequired !== (before.approval?.required ?? false))
    log.report('approval.changed', `new machines ${isRequired ? 'need approval' : 'join automatically'}`);
  if (after.clusterVersion > before.clusterVersion)
    log.report(
      'cluster.raised',
      `all machines support cluster version ${after.clusterVersion}; older agents can no longer join`,
      { fields: { clusterVersion: after.clusterVersion } },
    );
}

function reportNodes(log: EventLog, before: ClusterState, after: ClusterState): void {
  const nodes = Object.values(after.nodes);
  for (const { id, name, admittedAt } of nodes) {
    const details = { member: name, fields: { id, index: admittedAt } };
    if (!before.nodes[id]) log.report('node.admitted', `${name} was admitted to the cluster`, details);
    const formerName = before.nodes[id]?.name ?? name;
    if (formerName !== name) log.report('node.renamed', `${formerName} is now named ${name}`, details);
    const reason = after.drains[id]?.reason;
    const former = before.drains[id]?.reason;
    if (reason !== undefined && reason !== former)
      log.report('node.drained', `${name} is no longer accepting new work: ${reason}`, {
        member: name,
        fields: { reason },
      });
    if (reason === undefined && former !== undefined)
      log.report('node.resumed', `${name} is accepting work again`, { member: name });
  }
  for (const { id, name } of Object.values(before.nodes)) {
    if (!Object.hasOwn(after.removed, id)) continue;
    const successor = nodes.find(({ admittedAt }) => admittedAt === after.removed[id]);
    if (successor)
      log.report(
        'node.replaced',
        `${successor.name} replaces ${name}: the machine was reinstalled and has a new identity`,
        { member: successor.name, fields: { id, successor: successor.id } },
      );
    else
      log.report('node.removed', `${name} was permanently removed by an operator`, {
        member: name,
        fields: { id },
      });
  }
}

function reportSecrets(log: EventLog, before: ClusterState, after: ClusterState): void {
  for (const name of Object.keys(before.secrets)) {
    const keyId = secretIdOf(after, name);
    if (keyId !== '' && keyId !== secretIdOf(before, name))
      log.report('secret.replaced', `secret ${name} was replaced; all machines will switch to the new one`, {
        fields: { secret: name, keyId },
      });
  }
  for (const [id, { untilMs }] of Object.entries(after.tickets ?? {}))
    if (!before.tickets?.[id])
      log.report('ticket.created', 'an operator created a ticket for one new machine', {
        fields: { id, untilMs },
      });
}

function reportRecord(log: EventLog, record: SavedRecord, before: ClusterState): void {
  const { service, key, event, message, fields } = record;
  const former = before.serviceRecords.find(each => each.service === service && each.key === key);
  // Skip unknown event names, which can come from a newer version of ClusterOS.
  if (former?.message !== message && isEventName(event))
    log.report(event, message, { fields: { ...fields, service } });
}

function reportOperation(
  log: EventLog,
  before: Operation | undefined,
  after: Operation,
  member: string,
): void {
  // Any user can start one, and must not be able to push other events out of the history.
  if (after.kind === 'restore-files') return;
  const { id: operation, service, role, token, reason, outcome, steps } = after;
  const action = {
    join: `set up ${service} ${role} on ${member}`,
    leave: `remove ${service} ${role} from ${member}`,
    recover: `recover ${service} from ${member}`,
    reboot: `reboot ${member}`,
    remove: `remove ${member}`,
    'move-disk': `move the home folders on ${member} to another disk`,
    'move-storage': 'move the shared folders to another storage',
    rename: `rename ${member}`,
    backup: 'make a backup',
    'check-backup': 'read the backups back',
    restore: 'restore the cluster',
  }[after.kind];
  const fields = { operation, service, role, token };
  if (!before) log.report('operation.started', `operation started: ${action}`, { member, fields });
  const runningIn = (all: Operation['steps'] = []) => all.find(({ state }) => state === 'running')?.name;
  const step = runningIn(steps);
  if (outcome === (before?.outcome ?? 'running')) {
    if (step !== undefined && step !== runningIn(before?.steps))
      log.report('operation.advanced', `operation reached step ${step}: ${action}`, {
        member,
        fields: { ...fields, step },
      });
  } else if (outcome === 'done') {
    log.report('operation.done', `operation completed: ${action}`, { member, fields });
  } else if (outcome === 'failed') {
    const detail = steps.find(({ state }) => state === 'failed')?.detail ?? reason;
    log.report('operation.failed', `could not ${action}: ${detail}`, {
      member,
      fields: { ...fields, reason },
    });
  }
}
