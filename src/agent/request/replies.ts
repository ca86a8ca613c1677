// Converts the agent's state to admin API replies.

import type { ClusterStatus } from '../../api/gen/clusteros/v1/ClusterStatus.ts';
import type { Facts as WireFacts } from '../../api/gen/clusteros/v1/Facts.ts';
import type { Member } from '../../api/gen/clusteros/v1/Member.ts';
import type { MemberList } from '../../api/gen/clusteros/v1/MemberList.ts';
import type { Operation as WireOperation } from '../../api/gen/clusteros/v1/Operation.ts';
import type { OperationList } from '../../api/gen/clusteros/v1/OperationList.ts';
import type { ServiceReport as WireReport } from '../../api/gen/clusteros/v1/ServiceReport.ts';
import { isUnsettling, standingFailures } from '../../api/operations.ts';
import { quorumOf } from '../../election/quorum.ts';
import { isEnded, isReachable, type MemberRecord } from '../../membership/member.ts';
import { disruptions, workLeft } from '../../model/availability.ts';
import { foldersOn, pathOf } from '../../model/data.ts';
import { reasonsOf } from '../../model/drains.ts';
import type { Operation } from '../../model/operations.ts';
import type { Finding } from '../../model/problems/finding.ts';
import { isAlarm } from '../../model/problems/finding.ts';
import type { ServiceReport } from '../../model/report.ts';
import { faultOf, reportText } from '../../model/report.ts';
import { ifReadable } from '../../model/section.ts';
import { sitesOf } from '../../model/sites.ts';
import { statusIn } from '../../model/statuses.ts';
import type { ClusterView } from '../../model/view.ts';
import { upgradeStatus } from '../../operations/upgrade/status.ts';
import type { Agent } from '../agent.ts';
import { roleOf, tagsOf } from '../runtime/cluster-view.ts';

/** Fills in the defaults of a reply, as the way through gRPC would. */
export function complete<Reply, Output>(
  method: { responseSerialize(reply: Reply): Buffer; responseDeserialize(bytes: Buffer): Output },
  reply: unknown,
): Output {
  return method.responseDeserialize(method.responseSerialize(reply as Reply));
}

/** A report as people see it. @param findings those that the report's member has reported */
export function wireReport(
  report: ServiceReport,
  { state: memberState }: MemberRecord,
  findings: readonly Finding[],
): WireReport {
  const { service, role, token, step, keyId = '' } = report;
  const own = findings.filter(each => each.service === service && each.role === role);
  const isPassing = report.state === 'failing' && own.length > 0 && !own.some(isAlarm);
  const isStale = isEnded(memberState) && report.state !== 'absent' && report.state !== 'released';
  const state = isPassing ? 'starting' : report.state;
  return {
    service,
    role,
    token,
    step,
    keyId,
    state: isStale ? 'stale' : state,
    reason: faultOf(report) ?? '',
    detail: reportText(report),
  };
}

export function votersOf(agent: Agent): { voters: number; votersAnswering: number; quorum: number } {
  const { voters } = agent.configuration;
  return {
    voters: voters.length,
    votersAnswering: voters.filter(id => isReachable(agent.record(id)?.state ?? 'dead')).length,
    quorum: voters.length === 0 ? 0 : quorumOf(voters.length),
  };
}

export function statusOf(agent: Agent): ClusterStatus {
  const { options, state } = agent;
  const { id } = options;
  const { term, leader, sinceMs } = agent.leadership;
  const { last, applied } = agent.consensus.logIndexes;
  return {
    id,
    epoch: options.epoch,
    address: options.address,
    version: options.version,
    clusterId: state.clusterId,
    clusterName: state.clusterName,
    term,
    ...votersOf(agent),
    name: state.clusterId === '' ? options.name : agent.nameOf(id),
    uptimeMs: Math.round(agent.nowMs - agent.startedAtMs),
    role: roleOf(id, leader, agent.configuration),
    leader: leader === '' ? '' : agent.nameOf(leader),
    leaderSinceMs: leader === '' ? 0 : Math.round(agent.nowMs - sinceMs),
    logIndex: last,
    appliedIndex: applied,
    inputsDropped: agent.inputsDropped,
    operationsRunning: state.operations.filter(isUnsettling).length,
    operationsFailed: standingFailures(state.operations, ({ node }) => node).length,
    decisionsDue: agent.decisionsDue(),
    upgrade: upgradeStatus(agent.view(), options.controllers) ?? null,
    waitingFor: agent.consensus.waitingFor ?? '',
    otherClusters: agent
      .otherClusters()
      .map(record => agent.nameOf(record.id))
      .sort(),
  };
}

export function memberOf(
  agent: Agent,
  record: MemberRecord,
  view = agent.view(),
  sites = sitesOf(view),
  findings = agent.health.findings(),
): Member {
  const { id } = record;
  const { rttMs, loss } = agent.contact(id);
  const updates = record.services.map(each => statusIn(each, 'upgrade').updates).find(Boolean);
  const own = findings.filter(({ reporter }) => reporter === agent.nameOf(id));
  return {
    id,
    state: record.state,
    address: record.address,
    epoch: record.epoch,
    incarnation: record.incarnation,
    version: record.version,
    services: record.services.map(report => wireReport(report, record, own)),
    observedGeneration: record.observedGeneration ?? -1,
    bootId: record.boot,
    tags: tagsOf(agent.state, record),
    capabilities: [...record.capabilities],
    facts: record.facts as WireFacts,
    problems: [...record.problems],
    name: agent.nameOf(id),
    role: roleOf(id, agent.leadership.leader, agent.configuration),
    rttMs: rttMs ?? 0,
    loss: rttMs === undefined ? 0 : loss,
    seenMs: agent.seenMs(id),
    ...updates,
    supportEnds: [...(updates?.supportEnds ?? [])],
    newerSources: [...(updates?.newerSources ?? [])],
    admitted: agent.isAdmitted(id),
    site: sites.get(id) ?? 0,
    ...availabilityOf(agent, view, id),
  };
}

function availabilityOf({ options: { controllers } }: Agent, view: ClusterView, id: string): Member {
  const node = view.nodes.find(each => each.id === id);
  if (!node) return { drain: '' };
  const drainPhase = node.drain?.phase ?? '';
  return {
    drain: node.drain?.reason ?? '',
    drainReasons: reasonsOf(node),
    drainPhase,
    workLeft: drainPhase === 'drained' ? [] : workLeft(view, controllers, node).map(({ text }) => text),
    disruptions: disruptions(view, controllers, node).map(({ text }) => text),
    dataFolders: ifReadable(() => foldersOn(view, node.name).map(pathOf)) ?? [],
  };
}

export function membersOf(agent: Agent): MemberList {
  const { leader, term } = agent.leadership;
  const view = agent.view();
  const sites = sitesOf(view);
  const findings = agent.health.findings();
  const members = agent
    .records()
    .map(record => memberOf(agent, record, view, sites, findings))
    .sort((a, b) => ((a.name ?? '') < (b.name ?? '') ? -1 : 1));
  return { members, leader: leader === '' ? '' : agent.nameOf(leader), term, ...votersOf(agent) };
}

export function operationsOf(agent: Agent): OperationList {
  return {
    operations: [
      ...agent.state.operations.map(each => wireOperation(agent, each)),
      ...upgradeOperation(agent),
    ].sort((a, b) => Number(a.id) - Number(b.id)),
  };
}

function wireOperation(agent: Agent, operation: Operation): WireOperation {
  const { node, spec, members: _members, stop: _stop, steps, ...rest } = operation;
  const report =
    rest.kind === 'join' && rest.outcome === 'running'
      ? agent.record(node)?.services.find(({ role, token }) => role === rest.role && token === rest.token)
      : undefined;
  return {
    ...rest,
    member: spec && 'name' in spec ? spec.name : agent.nameOf(node),
    steps: steps.map(({ name, state, detail, note = '', answered = [] }) => ({
      name,
      state,
      detail: report?.step === name && state === 'running' ? reportText(report) : detail || note,
      answered: answered.map(id => agent.nameOf(id)),
    })),
  };
}

/** The latest upgrade, with a step for each member. */
function upgradeOperation(agent: Agent): WireOperation[] {
  const { upgrade } = agent.state;
  if (!upgrade) return [];
  const { id, atMs, state } = upgrade;
  const members = Object.entries(upgrade.members);
  const isRunning = state === 'running' || state === 'paused';
  const states = { done: 'done', failed: 'failed', rollback: 'failed', queued: 'pending' } as const;
  return [
    {
      id,
      kind: 'upgrade',
      service: 'machine',
      role: 'upgrade',
      outcome: isRunning ? 'running' : state === 'done' ? 'done' : 'failed',
      reason: state === 'paused' || state === 'aborted' ? state : '',
      openedAtMs: atMs,
      closedAtMs: isRunning ? 0 : Math.max(atMs, ...members.map(([, each]) => each.atMs)),
      steps: members.map(([node, { step, detail }]) => ({
        name: agent.nameOf(node),
        state: states[step as keyof typeof states] ?? 'running',
        detail: detail || step,
      })),
    },
  ];
}
