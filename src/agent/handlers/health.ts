// Examines the cluster for `status`, `doctor`, the page, the metrics and the notifications. All data comes from this agent.

import type { Health } from '../../api/health.ts';
import { apiMethods } from '../../api/proto.ts';
import { lossesIn } from '../../model/availability.ts';
import { type Answers, type Examination, healthFrom, problemsInAnswers } from '../health/checks.ts';
import type { AdminContext } from '../request/handler.ts';
import { Refusal } from '../request/refusal.ts';
import { complete, membersOf, operationsOf, statusOf } from '../request/replies.ts';
import { showLeader } from './leader.ts';

async function leaderOf(admin: AdminContext): Promise<Answers['leader']> {
  try {
    return complete(apiMethods.GetLeader, await showLeader(admin, {}));
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    return error.reason === 'no-quorum' ? 'unconfirmed' : 'none';
  }
}

export async function examine(admin: AdminContext): Promise<Examination> {
  const { agent } = admin;
  const leader = await leaderOf(admin);
  const answers: Answers = {
    leader,
    status: complete(apiMethods.GetStatus, statusOf(agent)),
    members: complete(apiMethods.ListMembers, membersOf(agent)).members,
    operations: complete(apiMethods.ListOperations, operationsOf(agent)).operations,
  };
  return {
    ...answers,
    findings: agent.health.findings(problemsInAnswers(answers)),
    losses: lossesIn(agent.view(), agent.options.controllers),
  };
}

export const healthOf = async (admin: AdminContext): Promise<Health> => healthFrom(await examine(admin));
