// Asks SLURM's commands about jobs, and parses the amounts in their answers.
import type { Host } from '../../../host/host.ts';
import { runChecked } from '../../../host/run-checked.ts';
import { failureOf } from '../errors.ts';
import { slurmQueryTimeoutMs } from '../limits.ts';

const unknownJob = /Invalid job id/;
/** A job with thousands of steps. */
const outputMax = 8 * 2 ** 20;

/** Resolves with the output, which has Unix times; empty for an unknown job. @throws ServiceError */
export async function ask(host: Host, [program = '', ...args]: readonly string[], env = {}): Promise<string> {
  const options = {
    timeoutMs: slurmQueryTimeoutMs,
    outputMax,
    env: { ...env, SLURM_TIME_FORMAT: '%s', SLURM_BITSTR_LEN: '0' },
  };
  return await runChecked(host, program, args, {
    ...options,
    isHarmless: ({ stderr }) => unknownJob.test(stderr),
    explain: outcome => failureOf('looking up the job', program, outcome),
  });
}

/** The value of `name` in a list such as `cpu=2,mem=4G`; empty if it is not there. */
export const resourceIn = (list: string | undefined, name: string) =>
  new RegExp(`(?:^|,)${name}=([^,]*)`).exec(list ?? '')?.[1] ?? '';

/** Parses a size such as `4G`; 0 for anything else. */
export function mibFrom(text: string): number {
  const [, count = 0, unit = ''] = /^([\d.]+)([KMGT]?)$/.exec(text) ?? [];
  return Math.ceil(Number(count) * 1024 ** (['', 'K', 'M', 'G', 'T'].indexOf(unit) - 2));
}
