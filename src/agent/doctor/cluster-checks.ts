// Doctor checks that need a running agent: port, peers, leader and services.
import { type AdminClient, AdminError } from '../../api/admin-client.ts';
import type { ClusterStatus__Output } from '../../api/gen/clusteros/v1/ClusterStatus.ts';
import type { Member__Output } from '../../api/gen/clusteros/v1/Member.ts';
import type { Host } from '../../host/host.ts';
import type { Definition } from '../../reconcile/definition.ts';
import { hostOf, portOf } from '../address.ts';
import { doctorTimeoutMs } from '../limits.ts';
import { broken, type Finding, note, ok, skipped } from './finding.ts';

export type AgentInputs = Pick<AdminClient, 'getStatus' | 'listMembers' | 'getLeader'>;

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
      ? note('peers', 'this machine is the only member of its cluster')
      : broken(
          'peers',
          `no other members found: ${waitingFor}`,
          'start another machine with the same cluster key and tag',
        );
  const reachable = `${others.length - lost.length} of ${others.length} other members reachable`;
  const [first] = lost;
  if (first === undefined) return ok('peers', reachable);
  const names = lost.map(({ name }) => name);
  const fix = `check ${names.slice(0, 3).join(', ')}: each machine must be powered on, "tailscale ping ${first.name}" must succeed, and the tailnet policy must allow tcp:${portOf(first.address)}`;
  return lost.length === others.length
    ? broken('peers', reachable, fix)
    : note('peers', `${reachable}; unreachable: ${names.join(', ')}`, fix);
}

export async function leaderFinding(agent: AgentInputs, waitingFor: string): Promise<Finding> {
  if (waitingFor !== '')
    return broken(
      'leader',
      `this machine is not a member yet: ${waitingFor}`,
      'run "clusterctl invite approval" on a member to see whether this machine is waiting for approval',
    );
  try {
    const { name, term } = await agent.getLeader();
    return ok('leader', `${name}, term ${term}`);
  } catch (error) {
    if (!(error instanceof AdminError)) throw error;
    return broken(
      'leader',
      error.detail,
      'start the missing voters (see "clusterctl cluster voters"); if a majority is permanently lost, run "node-agent recover --from-this-node"',
    );
  }
}

/** Checks an integration: first each of its prerequisites, then the service itself. */
export async function* serviceFindings(
  host: Host,
  { name, software }: Definition,
  own: Member__Output | undefined,
): AsyncGenerator<Finding> {
  const { prerequisites = [] } = software ?? {};
  const reports = (own?.services ?? []).filter(({ service }) => service === name);
  if (!software && reports.length === 0) return;
  for (const stage of prerequisites) yield stageFinding(name, stage, reports, step => step === stage);
  const finding = stageFinding(name, name, reports, step => !prerequisites.includes(step));
  const isRunning = finding.state === 'ok' || finding.state === 'note';
  const warnings = (isRunning && (await software?.warnings?.(host, doctorTimeoutMs))) || [];
  const text = [finding.text, ...warnings.map(([each]) => each)].join('; ');
  const fixes = [finding.fix, ...warnings.map(([, fix]) => fix)].filter(each => each !== '');
  yield warnings.length === 0 ? finding : note(name, text, [...new Set(fixes)].join('; '));
}

/** Checks one stage (a prerequisite or the service itself), using this node's status reports for the steps in that stage. */
function stageFinding(
  service: string,
  stage: string,
  reports: Member__Output['services'],
  hasStep: (step: string) => boolean,
): Finding {
  if (reports.length === 0) return skipped(stage, `this node has no role in ${service}`);
  const absent = reports.find(({ state }) => state === 'absent');
  if (absent) return skipped(stage, absent.detail);
  const inStage = reports.filter(({ step }) => hasStep(step));
  const failing = inStage.find(({ state }) => state === 'failing');
  if (failing) {
    // The detail has the form "problem: fix" or "problem: fix (log line)".
    const [, text, fix] = /^(.*?): ((?:(?!: ).)*?(?: \([^()]*\))?)$/s.exec(failing.detail) ?? [
      '',
      failing.detail,
      `run "clusterctl service show ${service}" and "clusterctl operations"`,
    ];
    return broken(stage, `${failing.role}: ${text} (${failing.reason})`, fix);
  }
  const starting = inStage.find(({ state }) => state === 'starting');
  if (starting) return note(stage, `${starting.role}: ${starting.detail || 'starting'}`);
  if (stage !== service) return ok(stage, `${stage} is running`);
  const warned = inStage.find(({ reason }) => reason !== '');
  return warned
    ? note(stage, `${warned.role}: ${warned.detail}`)
    : ok(stage, reports.map(({ role, state }) => `${role} ${state}`).join(', '));
}
