// Asks a member for the cluster's problems, by their codes. Their wording belongs to the unit tests.
import assert from 'node:assert/strict';
import { allProblems, type Health } from '../../../src/api/health.ts';
import { catalogue, isProblemCode, type ProblemCode } from '../../../src/model/problems/catalogue.ts';
import type { Machine } from '../lab/machine.ts';
import { waitFor } from '../wait-for.ts';

type Asked = Pick<Machine, 'name' | 'run'>;
type Problem = Health['problems'][number];
type Value = string | RegExp;

/** Fields of a problem in `clusterctl status -o json`. */
export type Expected = Partial<Record<'member' | 'reporter' | 'severity' | 'service' | 'role', Value>> & {
  readonly args?: Readonly<Record<string, Value>>;
};

const timeoutMs = 240_000;

/** Runs a clusterctl command with `-o json`. Exit code 6, for an unhealthy cluster, is an answer too. */
export async function askJson(host: Asked, args: string) {
  const { exitCode, stdout, stderr } = await host.run(['bash', '-c', `clusterctl ${args} -o json`], {
    timeoutMs,
  });
  assert.ok(
    exitCode === 0 || exitCode === 6,
    `"clusterctl ${args}" on ${host.name}: exit code ${exitCode}\n${stderr}`,
  );
  return JSON.parse(stdout);
}

/** Includes the problems that another one explains, and those that have not lasted long enough to be an alarm. */
export const problemsOn = async (host: Asked): Promise<Problem[]> =>
  allProblems(await askJson(host, 'status'));

const fits = (actual: Readonly<Record<string, unknown>>, expected: Readonly<Record<string, Value>>) =>
  Object.entries(expected).every(([name, value]) =>
    value instanceof RegExp ? value.test(String(actual[name])) : value === actual[name],
  );

/** @throws AssertionError if no problem could ever match, because a check for its absence could then never fail */
export function matcherOf(
  code: string,
  { args = {}, ...fields }: Expected = {},
): (problem: Problem) => boolean {
  assert.ok(isProblemCode(code), `the catalogue has no problem "${code}"`);
  const { text, fix = '' } = catalogue[code];
  for (const name of Object.keys(args))
    assert.match(`${text}${fix}`, new RegExp(`\\{${name}[:}]`), `"${code}" has no argument "${name}"`);
  return problem => problem.code === code && fits({ ...problem }, fields) && fits(problem.args, args);
}

async function until<Found extends object | boolean>(
  host: Asked,
  what: string,
  find: (problems: readonly Problem[]) => Found | undefined,
) {
  let seen = '';
  const look = async () => {
    const problems = await problemsOn(host);
    seen = problems
      .map(({ code, member, severity, text }) => `${code} ${member} (${severity}): ${text}`)
      .join('\n');
    return find(problems);
  };
  return await waitFor(look, { what: `${host.name} ${what}`, timeoutMs, explain: () => seen });
}

export const untilShown = (host: Asked, code: ProblemCode, expected?: Expected): Promise<Problem> => {
  const matches = matcherOf(code, expected);
  return until(host, `to show ${code}`, problems => problems.find(matches));
};

export async function untilGone(host: Asked, code: ProblemCode, expected?: Expected): Promise<void> {
  const matches = matcherOf(code, expected);
  await until(host, `to stop showing ${code}`, problems => !problems.some(matches));
}

/** Looks once. */
export async function showsNo(host: Asked, code: ProblemCode, expected?: Expected): Promise<void> {
  const matches = matcherOf(code, expected);
  assert.deepEqual((await problemsOn(host)).filter(matches), []);
}
