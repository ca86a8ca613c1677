// Answers questions about past jobs from the accounting. The sums are made in a pipe, because a month can have millions of jobs.

import { CostlyAnswers } from '../../../host/costly-answers.ts';
import type { Host } from '../../../host/host.ts';
import { outputBytesMax } from '../../../host/limits.ts';
import { runChecked } from '../../../host/run-checked.ts';
import { readScript } from '../../../host/scripts.ts';
import { problemText } from '../../../model/problems/catalogue.ts';
import type { AnswerTo, RequestOf } from '../../../model/requests.ts';
import type { ClusterView } from '../../../model/view.ts';
import { errorFrom } from '../errors.ts';
import { shardsByMember, shardsPerCardIn } from './caps.ts';
import { sendsRecords } from './registration.ts';

const recentHours = new CostlyAnswers<AnswerTo<'slurm.hours'>>();
const recentLoad = new CostlyAnswers<AnswerTo<'slurm.load'>>();

const hoursScript = readScript(new URL('./hours.sh', import.meta.url));
const loadScript = readScript(new URL('./load.sh', import.meta.url));

/** If no card is shared any more, a shard of the past counts as a quarter, as in fair share. */
const usualParts = (view: ClusterView) => shardsPerCardIn(view) || 4;

/** Runs a script that asks sacct(1). @throws Error for the user */
export async function linesOf(
  host: Host,
  script: string,
  args: readonly string[],
  outputMax = outputBytesMax,
): Promise<readonly string[]> {
  if (!(await sendsRecords(host))) throw new Error(problemText('no-job-history'));
  const options = { timeoutMs: 70_000, outputMax, env: { SLURM_TIME_FORMAT: '%s', SLURM_BITSTR_LEN: '0' } };
  const stdout = await runChecked(host, 'bash', ['-c', script, 'bash', ...args], {
    ...options,
    explain: ({ stderr }) => errorFrom('querying the accounting', stderr),
  });
  return stdout.split('\n').filter(Boolean);
}

/** @throws Error for the user */
export const usedHours = (host: Host, view: ClusterView, { seconds }: RequestOf<'slurm.hours'>) =>
  recentHours.get(String(seconds), async () => {
    const parts = [...shardsByMember(view)].map(pair => pair.join('='));
    const rows = (await linesOf(host, hoursScript, [seconds, parts, usualParts(view)].map(String))).map(
      line => line.split(' '),
    );
    return rows.map(([user = '', cores, gpus]) => ({
      user,
      coreHours: Number(cores),
      gpuHours: Number(gpus),
    }));
  });

/** @throws Error for the user */
export const loadOver = (host: Host, view: ClusterView, { isWeek }: RequestOf<'slurm.load'>) =>
  recentLoad.get(String(isWeek), async () => {
    const endS = Math.floor(view.wallMs / 1000);
    const stepS = isWeek ? 3600 : 600;
    const count = isWeek ? 168 : 144;
    const rows = (await linesOf(host, loadScript, [endS, stepS, count, usualParts(view)].map(String))).map(
      line => line.split(' '),
    );
    const column = (at: number) => rows.map(row => Number(row[at]));
    return {
      endMs: endS * 1000,
      stepMs: stepS * 1000,
      cores: column(0),
      gpus: column(1),
      waiting: column(2),
    };
  });
