// Answers questions about past jobs from the accounting. The sums are made in a pipe, because a month can have millions of jobs.
import { randomUUID } from 'node:crypto';
import { CostlyAnswers } from '../../../host/costly-answers.ts';
import type { Host } from '../../../host/host.ts';
import { readScript } from '../../../host/scripts.ts';
import type { AnswerTo, RequestOf } from '../../../model/requests.ts';
import { oneLine } from '../../../model/service-error.ts';
import { errorFrom } from '../errors.ts';
import { jobNameLengthMax } from '../limits.ts';
import { sendsRecords } from './registration.ts';

const finishedMax = 50;
const recentHours = new CostlyAnswers<AnswerTo<'slurm.hours'>>();
const recentJobs = new CostlyAnswers<AnswerTo<'slurm.finished'>>();

const hoursScript = readScript(new URL('./hours.sh', import.meta.url));

const finishedScript = readScript(new URL('./finished.sh', import.meta.url));

async function linesOf(host: Host, script: string, ...args: readonly string[]): Promise<readonly string[]> {
  if (!(await sendsRecords(host)))
    throw new Error('past jobs are not recorded: see "Turn on accounting" in slurm.md');
  const options = { timeoutMs: 70_000, env: { SLURM_TIME_FORMAT: '%s' } };
  const { exitCode, stdout, stderr } = await host.run('bash', ['-c', script, 'bash', ...args], options);
  if (exitCode !== 0) throw errorFrom('querying the accounting', stderr);
  return stdout.split('\n').filter(Boolean);
}

/** @throws Error for the user */
export const usedHours = (host: Host, { seconds }: RequestOf<'slurm.hours'>) =>
  recentHours.get(String(seconds), async () => {
    const rows = (await linesOf(host, hoursScript, String(seconds))).map(line => line.split(' '));
    return rows.map(([user = '', cores, gpus]) => ({
      user,
      coreHours: Number(cores),
      gpuHours: Number(gpus),
    }));
  });

/** The jobs that ended last, newest first. @throws Error for the user */
export const finishedJobs = (host: Host) =>
  recentJobs.get('', async () => {
    const separator = randomUUID();
    return (await linesOf(host, finishedScript, separator, String(finishedMax))).toReversed().map(line => {
      const [endS, id = '', user = '', state = '', exitCode = '', name = ''] = line
        .split(separator)
        .map(oneLine);
      return {
        id,
        name: name.slice(0, jobNameLengthMax),
        user,
        state: state.split(' ')[0] ?? '',
        exitCode,
        endedAtMs: Number(endS) * 1000,
      };
    });
  });
