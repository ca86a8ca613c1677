// Says in plain words why a job waits or has ended, and what to change. Pure.
import { groupOf, type JobFacts } from '../../../model/jobs.ts';
import { ageText, countText, listed } from '../../../model/text.ts';
import { reasonOf, refusedState, whyRefused } from './reasons.ts';

export interface Explanation {
  readonly why: string;
  /** Empty if there is nothing to do. */
  readonly fix: string;
}

const memoryText = (mib: number) => (mib >= 1024 && mib % 1024 === 0 ? `${mib / 1024}G` : `${mib}M`);

function timeText(ms: number): string {
  const minutes = Math.ceil(ms / 60_000);
  return `${Math.floor(minutes / 60)}:${String(minutes % 60).padStart(2, '0')}:00`;
}

const readOutput = 'The end of its output usually says why.';
/** slurmstepd reports ESLURMD_IO_ERROR as this signal. */
const cannotOpenOutput = 53;

const bySignal: Readonly<Record<number, Explanation>> = {
  4: {
    why: 'its program uses an instruction that this processor lacks',
    fix: 'Compile it without -march=native, or choose another machine.',
  },
  6: { why: 'its program aborted', fix: readOutput },
  9: {
    why: 'its program was killed',
    fix: 'If nobody did that, the machine may have run out of memory. Ask for more with --mem.',
  },
  11: { why: 'its program crashed with a segmentation fault', fix: readOutput },
};
const byExitCode: Readonly<Record<number, Explanation>> = {
  126: { why: 'a command could not be run', fix: 'Make it executable with "chmod +x".' },
  127: { why: 'a command was not found', fix: 'Check its name, and that it is installed on every machine.' },
};

function failure({ exitCode, signal, outputs }: JobFacts): Explanation {
  if (signal === cannotOpenOutput)
    return {
      why: `The job failed because it could not create ${outputs.join(' or ') || 'its output file'}.`,
      fix: 'Create the folder first, and check that you may write there, on every machine.',
    };
  // A shell reports a signal as 128 plus its number.
  const known = bySignal[signal || exitCode - 128] ?? byExitCode[exitCode];
  const how = signal === 0 ? `exit code ${exitCode}` : `signal ${signal}`;
  return {
    why: `The job failed with ${how}${known ? `: ${known.why}` : ''}.`,
    fix: known?.fix ?? readOutput,
  };
}

function refusal({ reason, cores, memoryMib, gpus }: JobFacts): Explanation {
  const asked = [
    cores > 0 && countText(cores, 'core'),
    memoryMib > 0 && `${memoryText(memoryMib)} of memory`,
    gpus > 0 && countText(gpus, 'GPU'),
  ].filter(each => each !== false);
  return {
    why: `SLURM refused the job when it was submitted, because ${whyRefused(reason)}.${asked.length > 0 ? ` It asked for ${listed(asked)}.` : ''}`,
    fix: 'Submit it again with a smaller request. "sinfo --Node --long" shows what the machines have.',
  };
}

/** @param silentMs since the machine last answered @param keptMs how long SLURM waits for it */
export function stranded(
  { state }: JobFacts,
  machine: string,
  silentMs: number,
  keptMs: number,
): Explanation {
  const leftMinutes = Math.ceil((keptMs - silentMs) / 60_000);
  const when = leftMinutes > 0 ? `in about ${countText(leftMinutes, 'minute')}` : 'in the next minutes';
  return {
    why: `SLURM still lists the job as ${state.toLowerCase()}, but its machine ${machine} has been off or unreachable for ${ageText(silentMs)}. Unless it returns, SLURM requeues the job ${when}, or ends it if it is from srun or has --no-requeue.`,
    fix: 'If you do not want to wait, cancel the job and submit it again.',
  };
}

function outOfMemory({ memoryMib, usedMemoryMib, nodes, state }: JobFacts): Explanation {
  const each = (mib: number) => Math.ceil(mib / Math.max(1, nodes.length));
  const wanted = Math.max(2 * each(memoryMib), Math.ceil(1.25 * each(usedMemoryMib)));
  return {
    why: `${state === 'COMPLETED' ? 'A step of the job' : 'The job'} ran out of memory. It had ${memoryText(each(memoryMib))}${nodes.length > 1 ? ' on each machine' : ''}.`,
    fix: `Submit it again with more, such as --mem=${memoryText(wanted > 1024 ? Math.ceil(wanted / 1024) * 1024 : wanted)}.`,
  };
}

function ending(job: JobFacts): Explanation {
  const { state, timeLimitMs, cancelledBy, user, lostNode, nodes } = job;
  // Without cgroups, SLURM only kills the job.
  const isOver = job.signal === 9 && job.usedMemoryMib > job.memoryMib;
  const mayBeMemory = state === 'FAILED' || state === 'COMPLETED';
  if (state === 'OUT_OF_MEMORY' || (mayBeMemory && (job.isStepOutOfMemory || isOver)))
    return outOfMemory(job);
  switch (state) {
    case 'COMPLETED':
      return { why: 'The job has finished without an error.', fix: '' };
    case 'FAILED':
      return failure(job);
    case refusedState:
      return refusal(job);
    case 'TIMEOUT':
      return timeLimitMs === 0
        ? {
            why: 'The job was ended because its srun or salloc no longer answered.',
            fix: 'Use sbatch for work that must outlast your login.',
          }
        : {
            why: `The job reached its time limit of ${timeText(timeLimitMs)}.`,
            fix: `Submit it again with more, such as --time=${timeText(2 * timeLimitMs)}, or let it save checkpoints.`,
          };
    case 'NODE_FAIL':
    case 'BOOT_FAIL':
      return {
        why: `The job ended because the machine ${lostNode || nodes.join(' or ')} was lost. It did nothing wrong.`,
        fix: 'Submit it again. A job from sbatch starts again automatically, unless it has --no-requeue.',
      };
    case 'CANCELLED':
      return cancelledBy === ''
        ? { why: 'The job was cancelled. SLURM has no record of who did it.', fix: '' }
        : {
            why: `The job was cancelled by ${cancelledBy}.`,
            fix: cancelledBy === user ? '' : 'Ask why before you submit it again.',
          };
    case 'DEADLINE':
      return {
        why: 'The job could not finish before its deadline.',
        fix: 'Submit it again with a later --deadline.',
      };
    default:
      return { why: `The job has ended with the state ${state}.`, fix: '"man squeue" explains this state.' };
  }
}

/** @param hasEstimate whether SLURM knows when a waiting job may start */
export function explain(job: JobFacts, hasEstimate = false): Explanation {
  const again =
    job.lostNode && job.state !== 'NODE_FAIL'
      ? ` It was started again, because the machine ${job.lostNode} was lost.`
      : '';
  const group = groupOf(job.state);
  if (group === 'running') return { why: `The job is ${job.state.toLowerCase()}.${again}`, fix: '' };
  const { why, fix } = group === 'waiting' ? reasonOf(job.reason) : ending(job);
  if (group !== 'waiting') return { why: `${why}${again}`, fix };
  const unknown =
    !hasEstimate && /^(Priority|Resources)/.test(job.reason)
      ? ' SLURM can say when it starts only if the jobs before it have time limits.'
      : '';
  return {
    why: `The job waits because ${why}${job.remark && ` (${job.remark})`}.${again.replace('was started', 'will start')}${unknown}`,
    fix: fix.replaceAll('ID', job.tasks.length > 0 ? job.id.replace(/_.*/, '') : job.id),
  };
}
