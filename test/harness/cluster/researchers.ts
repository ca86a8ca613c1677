// A cluster with the users ada and bob, who log in from a laptop, and what their rows share.
import assert from 'node:assert/strict';
import { asRoot } from '../journey.ts';
import type { Host } from '../lab/host.ts';
import { askJson } from '../rows/problems.ts';
import type { Tools } from '../rows/shared-cluster.ts';
import { waitFor } from '../wait-for.ts';
import { untilOutput } from './observe.ts';
import { type People, startLab } from './people.ts';
import type { ClusterOptions } from './start.ts';

/** Fields of `clusterctl job show -o json`. A pattern for a field that is no text sees its JSON. */
export type JobFields = Readonly<Record<string, string | number | RegExp>>;

export async function startResearchers(options: ClusterOptions) {
  const people = await startLab(options);
  const { a, b, c, ssh, login } = people;
  await asRoot(a, 'clusterctl user add bob --ssh-key key.pub');
  const as =
    (user: string) =>
    (script: string, host = a) =>
      ssh(user, host, script);
  const ada = as('ada');
  return {
    ...people,
    ...jobsOf(people),
    members: [a, b, c],
    ada,
    bob: as('bob'),
    /** Runs a script of ada with her profile. */
    atTerminal: (script: string) => ada(`bash -el <<'LOGIN'\n${script}\nLOGIN`),
    async assertRefused(script: string, why: RegExp): Promise<void> {
      const { exitCode, text } = await login('ada', a, script);
      assert.notEqual(exitCode, 0, `${script}\n${text}`);
      assert.match(text, why);
    },
  };
}

export type Researchers = Awaited<ReturnType<typeof startResearchers>>;

export const jobIn = (text: string) => /Submitted batch job (\d+)/.exec(text)?.[1] ?? assert.fail(text);

/** The command that submits a job without an end. */
export const sleeper = (options: string) => `sbatch -o /dev/null ${options} --wrap 'exec sleep 900'`;

function jobsOf({ a, ssh }: People) {
  /** Runs a script with one sbatch, and resolves with the job's ID. */
  const submit = async (script: string, user = 'ada') => jobIn(await ssh(user, a, script));
  const askAs = (user: string, args: string) =>
    askJson(
      { name: a.name, run: (argv, options) => a.run(['runuser', '-u', user, '--', ...argv], options) },
      args,
    );
  /** Faster than `sbatch --wait`, which looks after 2, 10 and 42 seconds. */
  async function untilCompleted(job: string): Promise<string> {
    const states = `squeue -h -t all -j ${job} -o %T | sort -u`;
    const ended = await untilOutput(a, states, /^((COMPLETED|FAILED|CANCELLED|TIMEOUT|NODE_FAIL)\n)+$/);
    if (ended !== 'COMPLETED\n') assert.fail(await asRoot(a, `clusterctl job show ${job}`));
    return job;
  }
  /** Waits until `job show` has these fields, and resolves with all. */
  function untilJob(job: string, fields: JobFields, user = 'ada') {
    let seen = '';
    const look = async () => {
      const shown = await askAs(user, `job show ${job}`);
      seen = JSON.stringify(shown);
      return Object.entries(fields).every(([name, value]) => fits(shown[name], value)) && shown;
    };
    const what = `job ${job} to have ${Object.entries(fields).join(' and ')}`;
    return waitFor(look, { what, timeoutMs: 180_000, explain: () => seen });
  }
  return {
    submit,
    askAs,
    untilCompleted,
    untilJob,
    /** Like `submit`, for a job that must succeed. */
    complete: async (script: string, user = 'ada') => untilCompleted(await submit(script, user)),
    untilQueueEmpty: () => untilOutput(a, 'squeue -h', /^$/),
    untilRunning: (names: string, count: number) =>
      untilOutput(a, `squeue -h -r -t running -n ${names} | wc -l`, new RegExp(`^${count}\n`)),
    /** SLURM delays a requeued job by two minutes. In the very second of its end, its credential would still be revoked. */
    async startAgainNow(job: string): Promise<void> {
      await untilOutput(a, `squeue -h -j ${job} -o %T`, /PENDING/);
      await asRoot(a, `scontrol update job=${job} StartTime=now+3; scontrol release ${job}`);
    },
  };
}

function fits(actual: unknown, expected: JobFields[string]): boolean {
  if (!(expected instanceof RegExp)) return actual === expected;
  return expected.test(typeof actual === 'string' ? actual : JSON.stringify(actual));
}

/** Waits for all, also after one has failed, so that nothing runs on into the next row. */
export async function together(...parts: readonly (() => Promise<unknown>)[]): Promise<void> {
  const results = await Promise.allSettled(parts.map(part => part()));
  const errors = results.flatMap(each => (each.status === 'rejected' ? [each.reason] : []));
  if (errors.length > 0)
    throw errors.length === 1 ? errors[0] : new AggregateError(errors, errors.join('\n'));
}

/** Changes some of the SLURM settings until the row ends. */
export async function changeSlurm(host: Host, undo: Tools['undo'], changes: object): Promise<void> {
  const apply = (slurm: object) => {
    host.writeFile('/root/slurm.json', JSON.stringify(slurm));
    return asRoot(
      host,
      "clusterctl config show -o json | jq '.slurm = input' - slurm.json | clusterctl config apply -f - --yes --timeout 3m",
    );
  };
  const { slurm } = await askJson(host, 'config show');
  undo(() => apply(slurm));
  await apply({ ...slurm, ...changes });
}

/** Lets a network open the page and the notebooks until the row ends. */
export async function allowNetwork(host: Host, undo: Tools['undo'], network: string): Promise<void> {
  await asRoot(host, `clusterctl user access allow ${network}`);
  undo(() => asRoot(host, `clusterctl user access disallow ${network}`));
}
