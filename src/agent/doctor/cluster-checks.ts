// Doctor checks that need a running agent: port, peers, leader and services.

import { AdminError } from '../../api/admin-client.ts';
import type { ClusterStatus__Output } from '../../api/gen/clusteros/v1/ClusterStatus.ts';
import type { Member__Output } from '../../api/gen/clusteros/v1/Member.ts';
import type { Problem__Output } from '../../api/gen/clusteros/v1/Problem.ts';
import type { Health } from '../../api/health.ts';
import { allProblems } from '../../api/health.ts';
import type { Host } from '../../host/host.ts';
import { wordsOf } from '../../model/problems/catalogue.ts';
import type { Definition } from '../../reconcile/definition.ts';
import { hostOf, portOf } from '../address.ts';
import { doctorTimeoutMs } from '../limits.ts';
import { broken, type Finding, note, ok, skipped } from './finding.ts';

/** @param status the agent's response, or the error if the request failed */
export function agentFinding(status: ClusterStatus__Output | AdminError): Finding {
  if (!(status instanceof AdminError))
    return ok('agent', `${status.name} is running version ${status.version}`);
  const { reason, detail } = status;
  if (reason === 'denied')
    return broken('agent', 'cannot connect to the agent: permission denied', 'run this command as root');
  const log = 'check "journalctl -u node-agent -n 30"';
  return reason === 'no-agent'
    ? broken(
        'agent',
        `the agent is not running (${detail})`,
        `run "systemctl start node-agent"; if it stops again, ${log} for the reason`,
      )
    : broken(
        'agent',
        `the agent is running but not responding (${detail})`,
        `run "systemctl restart node-agent" if this persists; ${log}`,
      );
}

/** If the agent is running, checks that it accepts connections. Otherwise, checks that its port is free. */
export async function portFinding(host: Host, address: string, isRunning: boolean): Promise<Finding> {
  const isOpen = await host.accepts(hostOf(address), portOf(address), doctorTimeoutMs);
  if (isRunning)
    return isOpen
      ? ok('port', `the agent is listening on ${address}`)
      : broken(
          'port',
          `the agent is listening on ${address}, but connections fail`,
          'check "nft list ruleset" for a rule that blocks the port; if there is none, run "systemctl restart node-agent"',
        );
  return isOpen
    ? broken(
        'port',
        `the agent's port is in use: another program is listening on ${address}`,
        `find the program with "ss -ltnp sport = :${portOf(address)}" and stop it`,
      )
    : ok('port', `${address} is free`);
}

export function peersFinding(
  { id, waitingFor }: ClusterStatus__Output,
  members: readonly Member__Output[],
): Finding {
  const others = members.filter(each => each.id !== id && each.state !== 'left');
  const lost = others.filter(({ state }) => state !== 'alive' && state !== 'degraded');
  if (others.length === 0)
    return waitingFor === ''
      ? note('peers', 'this machine is the only one in its cluster')
      : broken(
          'peers',
          `no other machines found: ${waitingFor}`,
          'start another machine with the same cluster key and tag',
        );
  const reachable = `${others.length - lost.length} of ${others.length} other machines reachable`;
  const [first] = lost;
  if (first === undefined) return ok('peers', reachable);
  const names = lost.map(({ name }) => name);
  const fix = `check ${names.slice(0, 3).join(', ')}: each machine must be powered on, "tailscale ping ${first.name}" must succeed, and the tailnet policy must allow tcp:${portOf(first.address)} (see "clusterctl invite grants")`;
  return lost.length === others.length
    ? broken('peers', reachable, fix)
    : note('peers', `${reachable}; unreachable: ${names.join(', ')}`, fix);
}

/** Says what `clusterctl status` says: the cause, if another problem explains the missing leader. */
export function leaderFinding({ checks, problems }: Health): Finding {
  const isOfLeader = ({ check }: Problem__Output) => check === 'leader';
  const problem = problems.find(
    each => isOfLeader(each) || each.explains.some(isOfLeader) || each.code === 'quorum-lost',
  );
  if (!problem) return ok('leader', checks.find(({ name }) => name === 'leader')?.detail ?? '');
  return problem.severity === 'progress'
    ? note('leader', problem.text)
    : broken('leader', problem.text, problem.fix);
}

/** Checks an integration: first each of its prerequisites, then the service itself. */
export async function* serviceFindings(
  host: Host,
  { name, software }: Definition,
  health: Health,
): AsyncGenerator<Finding> {
  const own = health.members.find(({ id }) => id === health.status.id);
  const problem = allProblems(health).find(
    each => each.reporter === own?.name && each.service === name && each.severity !== 'notice',
  );
  const cause = health.problems.find(each => problem !== undefined && each.explains.includes(problem));
  const found = problem && {
    ...problem,
    fix: problem.fix || (cause?.fix ?? ''),
    text: cause ? `${problem.text}. The cause: ${cause.text}` : problem.text,
  };
  const { prerequisites = [] } = software ?? {};
  const reports = (own?.services ?? []).filter(({ service }) => service === name);
  if (!software && reports.length === 0) return;
  for (const stage of prerequisites)
    yield stageFinding(name, stage, reports, found?.step === stage ? found : undefined);
  const finding = stageFinding(
    name,
    name,
    reports,
    prerequisites.includes(found?.step ?? '') ? undefined : found,
  );
  const isRunning = finding.state === 'ok' || finding.state === 'note';
  const warnings = (isRunning && (await software?.warnings?.(host, doctorTimeoutMs))) || [];
  const words = warnings.map(wordsOf);
  const text = [finding.text, ...words.map(each => each.text)].join('; ');
  const fixes = [finding.fix, ...words.map(({ fix }) => fix)].filter(each => each !== '');
  yield warnings.length === 0 ? finding : note(name, text, [...new Set(fixes)].join('; '));
}

/** Checks one stage (a prerequisite or the service itself) of this member. */
function stageFinding(
  service: string,
  stage: string,
  reports: Member__Output['services'],
  problem: Problem__Output | undefined,
): Finding {
  if (reports.length === 0) return skipped(stage, `this machine has no role in ${service}`);
  const absent = reports.find(({ state }) => state === 'absent');
  if (absent) return skipped(stage, absent.detail);
  if (problem) {
    const { role, reporter, code, state, fix } = problem;
    const text = `${role}: ${problem.text.replace(`${reporter}: `, '')}`;
    return state === 'failing' ? broken(stage, `${text} (${code})`, fix) : note(stage, text, fix);
  }
  if (stage !== service) return ok(stage, `${stage} is running`);
  return ok(stage, reports.map(({ role, state }) => `${role} ${state}`).join(', '));
}
