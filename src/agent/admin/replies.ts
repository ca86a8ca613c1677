// Converts the agent's state to admin API replies.
import type { Member } from '../../api/gen/clusteros/v1/Member.ts';
import type { MembersReply } from '../../api/gen/clusteros/v1/MembersReply.ts';
import type { OperationsReply } from '../../api/gen/clusteros/v1/OperationsReply.ts';
import type { StatusReply } from '../../api/gen/clusteros/v1/StatusReply.ts';
import { standingFailures } from '../../api/operations.ts';
import { quorumOf } from '../../election/quorum.ts';
import { isReachable, type MemberRecord } from '../../membership/member.ts';
import { phaseOf, stopHarms, workLeft } from '../../model/availability.ts';
import { reasonsOf } from '../../model/drains.ts';
import type { ClusterView } from '../../model/view.ts';
import { pendingOf } from '../../operations/upgrade/marks.ts';
import { upgradeStatus } from '../../operations/upgrade/rollout.ts';
import type { Agent } from '../agent.ts';
import { roleOf } from '../runtime/cluster-view.ts';

export function votersOf(agent: Agent): { voters: number; votersAnswering: number; quorum: number } {
  const { voters } = agent.configuration;
  return {
    voters: voters.length,
    votersAnswering: voters.filter(id => isReachable(agent.record(id)?.state ?? 'dead')).length,
    quorum: voters.length === 0 ? 0 : quorumOf(voters.length),
  };
}

export function statusOf(agent: Agent): StatusReply {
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
    operationsRunning: state.operations.filter(({ outcome }) => outcome === 'running').length,
    operationsFailed: standingFailures(state.operations, ({ node }) => node).length,
    decisionsDue: agent.decisionsDue(),
    upgrade: upgradeStatus(agent.view(), options.integrations) ?? null,
    waitingFor: agent.consensus.waitingFor,
    otherClusters: agent
      .otherClusters()
      .map(record => agent.nameOf(record.id))
      .sort(),
  };
}

export function memberOf(agent: Agent, record: MemberRecord, view = agent.view()): Member {
  const { id } = record;
  const { rttMs, loss, heardAgoMs } = agent.contact(id);
  const own = id === agent.options.id;
  return {
    id,
    state: record.state,
    address: record.address,
    epoch: record.epoch,
    incarnation: record.incarnation,
    version: record.version,
    services: [...record.services],
    observedGeneration: record.observedGeneration ?? -1,
    bootId: record.boot,
    tags: record.tags,
    capabilities: [...record.capabilities],
    problems: [...record.problems],
    name: agent.nameOf(id),
    role: roleOf(id, agent.leadership.leader, agent.configuration),
    rttMs: rttMs ?? 0,
    loss: rttMs === undefined ? 0 : loss,
    // If this agent has never heard from the member, report the time since the agent started.
    seenMs: own ? 0 : Math.round(heardAgoMs ?? agent.nowMs - agent.startedAtMs),
    ...pendingOf(record.services),
    admitted: agent.isAdmitted(id),
    ...availabilityOf(agent, view, id),
  };
}

function availabilityOf({ options: { integrations } }: Agent, view: ClusterView, id: string): Member {
  const node = view.nodes.find(each => each.id === id);
  if (!node) return { drain: '' };
  // Before cluster version 3, the leader cannot commit the phase.
  const drainPhase = node.drain?.phase ?? phaseOf(view, integrations, node) ?? '';
  return {
    drain: node.drain?.reason ?? '',
    drainReasons: reasonsOf(node),
    drainPhase,
    workLeft: drainPhase === 'drained' ? [] : workLeft(view, integrations, node).map(({ text }) => text),
    stopHarms: stopHarms(view, integrations, node).map(({ text }) => text),
  };
}

export function membersOf(agent: Agent): MembersReply {
  const { leader, term } = agent.leadership;
  const view = agent.view();
  const members = agent
    .records()
    .map(record => memberOf(agent, record, view))
    .sort((a, b) => ((a.name ?? '') < (b.name ?? '') ? -1 : 1));
  return { members, leader: leader === '' ? '' : agent.nameOf(leader), term, ...votersOf(agent) };
}

export function operationsOf(agent: Agent): OperationsReply {
  return {
    operations: agent.state.operations.map(({ node, steps, ...rest }) => ({
      ...rest,
      member: agent.nameOf(node),
      steps: [...steps],
    })),
  };
}
