// `clusterctl wait`: lets scripts wait until a condition is met. Also waits for the agent to start if it is not running yet.
import { type AdminClient, AdminError } from '../../api/admin-client.ts';
import { askHealth, leaderFault } from '../../api/health.ts';
import { listed, spanText } from '../../model/text.ts';
import { CliError, exitCode, usageError } from '../exit.ts';
import { waitTimeoutMsDefault } from '../limits.ts';
import { untilDone } from '../progress.ts';
import type { Session, Verb } from '../verb.ts';

interface Finding {
  readonly isMet: boolean;
  readonly detail: string;
}

type Condition = (client: AdminClient) => Promise<Finding>;

export function addWait(program: Verb): void {
  program
    .verb(
      'wait',
      'Wait until a condition is met. Exits with code 7 on timeout.',
      ['table'],
      waitTimeoutMsDefault,
    )
    .requiredOption(
      '--for <CONDITION>',
      'condition to wait for (repeatable): leader, healthy (with all earlier changes in effect), members=N (exactly N machines are alive) or operations (none are running)',
      (value: string, before: readonly string[] = []) => [...before, value],
    )
    .run(wait);
}

/** Waits until all conditions are met at the same time. After a timeout, the error message contains the last known state. */
async function wait(session: Session, flags: { readonly for: readonly string[] }): Promise<void> {
  const { client, shell, timeoutMs } = session;
  const conditions = flags.for.map(conditionFrom);
  const wanted = flags.for.join(' and ');
  let problem: AdminError | undefined;
  const state = await untilDone(session, timeoutMs, async () => {
    try {
      const findings = await Promise.all(conditions.map(condition => condition(client)));
      const unmet = findings.filter(({ isMet }) => !isMet);
      problem = undefined;
      if (unmet.length > 0) return `waiting for ${wanted}: ${detailsOf(unmet)}`;
      shell.stdout.write(`${wanted}: ${detailsOf(findings)}\n`);
      return undefined;
    } catch (error) {
      // Keep waiting if the agent is starting or busy. Fail immediately if permission is denied or the agent does not support the request.
      if (!(error instanceof AdminError) || error.reason === 'denied' || error.reason === 'unsupported')
        throw error;
      problem = error;
      return `waiting for ${wanted}: ${error.detail}`;
    }
  });
  if (problem?.reason === 'no-agent') throw problem;
  if (state !== undefined)
    throw new CliError(
      exitCode.timedOut,
      `timed out after ${spanText(timeoutMs)} ${state}`,
      'run "clusterctl status" to find the problem, or increase --timeout',
    );
}

const detailsOf = (findings: readonly Finding[]) => findings.map(({ detail }) => detail).join('; ');

/** Parses a condition. @throws CliError (usage) if `text` is not a valid condition */
function conditionFrom(text: string): Condition {
  const [, count] = /^members=([1-9]\d*)$/.exec(text) ?? [];
  if (count !== undefined) return client => areAlive(client, Number(count));
  if (text === 'healthy') return healthyAndCurrent();
  const condition = conditions.get(text);
  if (condition) return condition;
  throw usageError(`invalid value "${text}" for --for`, 'use leader, members=N, healthy or operations');
}

const conditions: ReadonlyMap<string, Condition> = new Map([
  ['leader', isLeaderKnown],
  ['operations', isIdle],
]);

async function isLeaderKnown(client: AdminClient): Promise<Finding> {
  const [{ id }, reply] = await Promise.all([client.getStatus(), client.getLeader()]);
  const fault = leaderFault(reply, id);
  return { isMet: fault === undefined, detail: fault || `${reply.name}, term ${reply.term}` };
}

/** Checks that exactly `count` members are alive. The match is exact so that a script can also wait for members to leave. */
async function areAlive(client: AdminClient, count: number): Promise<Finding> {
  const { members } = await client.listMembers();
  const alive = members.filter(({ state }) => state === 'alive' || state === 'degraded').length;
  return { isMet: alive === count, detail: `${alive} alive` };
}

async function isIdle(client: AdminClient): Promise<Finding> {
  const { operationsRunning, decisionsDue } = await client.getStatus();
  return {
    isMet: operationsRunning === 0 && decisionsDue === 0,
    detail: `${operationsRunning} running, ${decisionsDue} about to start`,
  };
}

/** Health counts only once every member has reported on everything that was committed when the cluster began to look healthy. */
function healthyAndCurrent(): Condition {
  let generation = 0;
  return async client => {
    const finding = await isHealthy(client);
    if (!finding.isMet) {
      generation = 0;
      return finding;
    }
    const reply = await client.checkReports({ generation });
    ({ generation } = reply);
    if (reply.silent.length > 0) return { isMet: false, detail: `no answer from ${listed(reply.silent)}` };
    if (reply.behind.length > 0)
      return { isMet: false, detail: `no report on the latest changes from ${listed(reply.behind)}` };
    // The current reports may have arrived after the first look.
    generation = 0;
    return isHealthy(client);
  };
}

async function isHealthy(client: AdminClient): Promise<Finding> {
  const { checks, healthy } = await askHealth(client);
  const faults = checks.filter(({ ok }) => !ok).map(({ name, detail }) => `${name}: ${detail}`);
  return { isMet: healthy, detail: healthy ? `${checks.length} checks passed` : faults.join('; ') };
}
