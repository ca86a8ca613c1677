// Runs the agent's health checks on replies that a test has made up.
import { type Answers, healthFrom, problemsInAnswers } from '../../../../src/agent/health/checks.ts';
import { Onsets } from '../../../../src/agent/health/explain.ts';
import { observe } from '../../../../src/agent/health/observe.ts';
import type { Member__Output } from '../../../../src/api/gen/clusteros/v1/Member.ts';
import type { Health } from '../../../../src/api/health.ts';
import { lossesIn } from '../../../../src/model/availability.ts';
import { newProblem } from '../../../../src/model/problems/catalogue.ts';
import type { ServiceReport } from '../../../../src/model/report.ts';
import type { ViewNode } from '../../../../src/model/view.ts';
import { clusterView, operatorDrain, viewNode } from '../../model/views.ts';

/** Both codes show their argument as it is. */
function reportFrom({ reason, ...report }: Member__Output['services'][number]): ServiceReport {
  const code = report.state === 'failing' ? 'unexpected' : 'firewall-incomplete';
  const problems = reason ? [newProblem(code, { cause: report.detail })] : [];
  return { problems, ...report } as ServiceReport;
}

function nodeFrom({ id, name, state, role, drain, drainPhase, services }: Member__Output): ViewNode {
  return viewNode({
    id,
    name,
    state: state || 'alive',
    standing: role === 'observer' ? 'observer' : 'voter',
    reports: services.map(reportFrom),
    ...(drain && { drain: { ...operatorDrain(drain), phase: drainPhase || 'draining' } }),
  });
}

/** Every problem has lasted for five minutes. */
export function healthOfAnswers(answers: Answers): Health {
  const { status, members, leader } = answers;
  const nodes = members.filter(({ admitted }) => admitted !== false).map(nodeFrom);
  const view = clusterView({ self: { id: status.id, name: status.name, ip: '' }, nodes });
  const problems = [
    ...observe({
      view,
      services: [],
      leader: leader === 'none' ? '' : (nodes[0]?.id ?? ''),
      waitingFor: status.waitingFor || undefined,
      strangers: status.otherClusters,
      contactOf(id) {
        const { seenMs = 0, bootId, observedGeneration } = members.find(each => each.id === id) ?? {};
        return { seenMs, diskProblems: [], hasReported: !bootId || observedGeneration !== 0 };
      },
    }),
    ...problemsInAnswers(answers),
  ];
  const onsets = new Onsets();
  onsets.explain(problems, 0);
  return healthFrom({ ...answers, findings: onsets.explain(problems, 300_000), losses: lossesIn(view, []) });
}
