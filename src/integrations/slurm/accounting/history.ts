// Answers questions about past jobs from the accounting. The sums are made in a pipe, because a month can have millions of jobs.
import { randomUUID } from 'node:crypto';
import { z } from 'zod';
import { CostlyAnswers } from '../../../host/costly-answers.ts';
import type { Host } from '../../../host/host.ts';
import { oneLine } from '../../../model/service-error.ts';
import { errorFrom } from '../errors.ts';
import { jobNameLengthMax } from '../limits.ts';
import { sendsRecords } from './registration.ts';

export const hoursShape = z.array(
  z.object({ user: z.string(), coreHours: z.number(), gpuHours: z.number() }),
);
export const finishedShape = z.array(
  z.object({
    id: z.string(),
    name: z.string(),
    user: z.string(),
    state: z.string(),
    exitCode: z.string(),
    endedAtMs: z.number(),
  }),
);

const finishedMax = 50;
const recent = new CostlyAnswers();

/** The usage of the last $1 seconds. */
const hoursScript = `timeout 60 sacct -aXnP --duplicates --truncate -S "now-$1" -E now -o user,elapsedraw,alloctres | awk -F '[|,=]' '
  { for (i = 3; i < NF; i += 2) { if ($i == "cpu") cores[$1] += $2 * $(i + 1); if ($i == "gres/gpu") gpus[$1] += $2 * $(i + 1) } }
  END { for (user in cores) print user, cores[user] / 3600, gpus[user] / 3600 }'`;

/** A job's name can contain line breaks, so the fields are separated by the random text $1. */
const finishedScript = `timeout 60 sacct -aXnP --delimiter="$1" -S now-7days -E now -s CD,F,CA,TO,OOM,NF -o end,jobid,user,state,exitcode,jobname |
  LC_ALL=C sed -n "/^[0-9]*$1/p" | sort -n | tail -n ${finishedMax} | cut -b -1000`;

async function linesOf(host: Host, script: string, argument: string): Promise<readonly string[]> {
  if (!(await sendsRecords(host)))
    throw new Error('past jobs are not recorded: see "Turn on accounting" in operations.md');
  const options = { timeoutMs: 70_000, env: { SLURM_TIME_FORMAT: '%s' } };
  const { exitCode, stdout, stderr } = await host.run(
    'bash',
    ['-o', 'pipefail', '-c', script, 'bash', argument],
    options,
  );
  if (exitCode !== 0) throw errorFrom('querying the accounting', stderr);
  return stdout.split('\n').filter(Boolean);
}

/** Answers `hours SECONDS` and `finished` with JSON; undefined for any other request. @throws Error for the user */
export async function historyAnswer(host: Host, question: string): Promise<string | undefined> {
  return /^(hours \d+|finished)$/.test(question)
    ? await recent.get(question, () => freshAnswer(host, question))
    : undefined;
}

async function freshAnswer(host: Host, question: string): Promise<string> {
  const [, seconds] = /^hours (\d+)$/.exec(question) ?? [];
  if (seconds !== undefined) {
    const rows = (await linesOf(host, hoursScript, seconds)).map(line => line.split(' '));
    return JSON.stringify(
      rows.map(([user, cores, gpus]) => ({ user, coreHours: Number(cores), gpuHours: Number(gpus) })),
    );
  }
  const mark = randomUUID();
  const jobs = (await linesOf(host, finishedScript, mark)).toReversed().map(line => {
    const [endS, id = '', user = '', state = '', exitCode = '', name = ''] = line.split(mark).map(oneLine);
    return {
      id,
      name: name.slice(0, jobNameLengthMax),
      user,
      state: state.split(' ')[0],
      exitCode,
      endedAtMs: Number(endS) * 1000,
    };
  });
  return JSON.stringify(jobs);
}
