// Describes a job in the same words for `clusterctl job show` and the page.

import { sizeText, spanText } from '../model/text.ts';
import type { JobDetails__Output } from './gen/clusteros/v1/JobDetails.ts';
import type { TaskCount__Output } from './gen/clusteros/v1/TaskCount.ts';

const stateTexts: Readonly<Record<string, string>> = {
  PENDING: 'waiting',
  TIMEOUT: 'out of time',
  NODE_FAIL: 'machine lost',
};
export const stateText = (state: string) => stateTexts[state] ?? state.toLowerCase().replaceAll('_', ' ');

export const tasksText = (tasks: readonly TaskCount__Output[]) =>
  tasks.map(({ state, count }) => `${count} ${stateText(state)}`).join(', ');

/** The job of the workspace `notebook` is named `notebook:notebook`. */
export const nameText = (name: string) => name.replace(/^(notebook|workspace):(?=\1)/, '');

/** For a running job. */
export function timeLeftText({ limitAtMs }: { readonly limitAtMs: number }, nowMs: number): string {
  if (limitAtMs === 0) return 'no time limit';
  const minutes = Math.floor((limitAtMs - nowMs) / 60_000);
  return minutes < 1 ? 'under 1m left' : `${spanText(minutes * 60_000)} left`;
}

export const mibText = (mib: number) => (mib === 0 ? '0 MiB' : sizeText(mib * 2 ** 20));

export interface ResourceRow {
  readonly what: string;
  readonly asked: string;
  readonly used: string;
  /** The share that was used, from 0 to 1; undefined if it is unknown. */
  readonly share: number | undefined;
}

/** What a job has asked for and used. */
export function resourcesOf(job: JobDetails__Output): readonly ResourceRow[] {
  const unknown = job.startedAtMs === 0 ? '' : 'not measured';
  const row = (what: string, limit: number, asked: string, amount: number, used: string) => ({
    what,
    asked,
    used: amount < 0 ? unknown : used,
    share: amount < 0 || limit === 0 ? undefined : Math.min(1, amount / limit),
  });
  const {
    cores,
    usedCores,
    memoryMib,
    usedMemoryMib,
    gpus,
    gpuBusyPercent,
    gpuMemoryMib,
    timeLimitMs,
    elapsedMs,
  } = job;
  const gpuText = `${gpuBusyPercent} % busy${gpuMemoryMib < 0 ? '' : `, ${mibText(gpuMemoryMib)} at most`}`;
  return [
    row('memory', memoryMib, mibText(memoryMib), usedMemoryMib, `${mibText(usedMemoryMib)} at most`),
    row('cores', cores, String(cores), usedCores, `${usedCores.toFixed(1)} on average`),
    ...(gpus > 0 ? [row('GPUs', 100, String(gpus), gpuBusyPercent, gpuText)] : []),
    row(
      'time',
      timeLimitMs,
      timeLimitMs === 0 ? 'no limit' : spanText(timeLimitMs),
      job.startedAtMs === 0 ? -1 : elapsedMs,
      spanText(elapsedMs),
    ),
  ];
}

/** Empty if SLURM has no estimate. */
export function startText({ expectedAtMs }: JobDetails__Output, nowMs: number): string {
  if (expectedAtMs === 0) return '';
  return expectedAtMs - nowMs < 1000
    ? 'It may start at any moment.'
    : `It may start in ${spanText(expectedAtMs - nowMs)}.`;
}
