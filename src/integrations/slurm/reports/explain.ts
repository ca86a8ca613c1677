// Says in plain words why a job waits or has ended, and what to change. Pure.
import { groupOf, type JobFacts, type Shortage } from '../../../model/jobs.ts';
import { background } from '../../../model/slurm.ts';
import { ageText, countText, listed, spanText } from '../../../model/text.ts';
import { failureMark } from '../names.ts';
import { reasonOf, refusedState, whyRefused } from './reasons.ts';

export interface Explanation {
  readonly why: string;
  /** Empty if there is nothing to do. */
  readonly fix: string;
}

/** What the explanation depends on besides the job. */
export interface Circumstances {
  /** Whether SLURM knows when a waiting job may start. */
  readonly hasEstimate: boolean;
  /** The longest time limit in the job's partition; Infinity if there is none. */
  readonly maxTimeMs: number;
  /** Milliseconds since the Unix epoch. */
  readonly wallMs: number;
  readonly hasOwnerExpired: boolean;
}

const memoryText = (mib: number) => (mib >= 1024 && mib % 1024 === 0 ? `${mib / 1024}G` : `${mib}M`);

function timeText(ms: number): string {
  const minutes = Math.ceil(ms / 60_000);
  const hours = Math.floor(minutes / 60);
  const start = hours < 72 ? hours : `${Math.floor(hours / 24)}-${String(hours % 24).padStart(2, '0')}`;
  return `${start}:${String(minutes % 60).padStart(2, '0')}:00`;
}

const readOutput = 'The end of its output usually says why.';
/** slurmstepd reports ESLURMD_IO_ERROR as this signal. */
export const cannotOpenOutput = 53;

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

function failure({ exitCode, signal, outputs, remark }: JobFacts): Explanation {
  if (remark.startsWith(failureMark))
    return {
      why: `The job could not start, because ${remark.slice(failureMark.length)}.`,
      fix: 'Submit it from a folder that all machines share, such as your home folder.',
    };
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

function outOfTime({ timeLimitMs }: JobFacts, { maxTimeMs }: Circumstances): Explanation {
  if (timeLimitMs === 0)
    return {
      why: 'The job was ended because its srun or salloc no longer answered.',
      fix: 'Use sbatch for work that must outlast your login.',
    };
  const why = `The job reached its time limit of ${timeText(timeLimitMs)}.`;
  if (timeLimitMs >= maxTimeMs)
    return {
      why,
      fix: 'No job can ask for more. Let it save checkpoints, or ask an administrator to raise slurm.maxTime.',
    };
  const doubledMs = 2 * timeLimitMs;
  const moreMs = Math.min(doubledMs, maxTimeMs);
  return {
    why,
    fix: `Submit it again with more, such as --time=${timeText(moreMs)}, or let it save checkpoints.`,
  };
}

function ending(job: JobFacts, circumstances: Circumstances): Explanation {
  const { state, cancelledBy, user, lostNode, nodes } = job;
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
      return outOfTime(job, circumstances);
    case 'PREEMPTED':
      return {
        why: 'The job gave way to another job. It did nothing wrong.',
        fix: `Submit it again. In the partition ${background}, a job from sbatch starts again automatically, unless it has --no-requeue.`,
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

const amountTexts: Readonly<Record<Shortage['resource'], (amount: number) => string>> = {
  gpus: amount => countText(amount, 'GPU'),
  shards: amount => countText(amount, 'shard'),
  cores: amount => countText(amount, 'core'),
  memoryMib: amount => `${memoryText(amount)} of memory`,
};

function shortageText({ resource, needed, free, holders, others }: Shortage, wallMs: number): string {
  const amountText = amountTexts[resource];
  const left = free === 0 ? 'none is free' : `no machine has more than ${amountText(free)} free`;
  const sentences = holders.map(({ id, user, nodes, amount, untilMs }) => {
    const until =
      untilMs === 0
        ? 'without a time limit'
        : `for at most ${spanText(Math.max(1000, untilMs - wallMs))} more`;
    return ` Job ${id} of ${user} has ${amountText(amount)} on ${nodes}, ${until}.`;
  });
  const rest = others > 0 ? ` ${countText(others, 'other job')} will end later.` : '';
  return `The job waits for ${amountText(needed)}, and ${left} for it.${sentences.join('')}${rest}`;
}

function waiting(job: JobFacts, { hasEstimate, hasOwnerExpired, wallMs }: Circumstances): Explanation {
  if (hasOwnerExpired && job.reason.startsWith('Assoc'))
    return {
      why: `The job waits because the account ${job.user} has expired.`,
      fix: `Ask an administrator to run "clusterctl user set ${job.user} --expires DATE".`,
    };
  if (job.shortage) return { why: shortageText(job.shortage, wallMs), fix: reasonOf('Resources').fix };
  const { why, fix } = reasonOf(job.reason);
  const isUnknown = !hasEstimate && /^(Priority|Resources)/.test(job.reason);
  const unknown = isUnknown ? ' SLURM can say when it starts only once it is the next.' : '';
  return {
    why: `The job waits because ${why}${job.remark && ` (${job.remark})`}.${unknown}`,
    fix: fix.replaceAll('ID', job.tasks.length > 0 ? job.id.replace(/_.*/, '') : job.id),
  };
}

/** Only an administrator can raise a job's limit (scontrol(1), TimeLimit). */
function moreTime({ id, timeLimitMs }: JobFacts, { maxTimeMs }: Circumstances): string {
  if (timeLimitMs === 0) return '';
  const most = Number.isFinite(maxTimeMs) ? `, up to ${timeText(maxTimeMs)}` : '';
  const next = timeLimitMs < maxTimeMs ? ` A new job can ask for more with --time${most}.` : '';
  return `For more time, ask an administrator to run "scontrol update job=${id} TimeLimit+=1-0", which adds a day.${next}`;
}

export function explain(job: JobFacts, circumstances: Circumstances): Explanation {
  const group = groupOf(job.state);
  const isRestarted = job.lostNode !== '' && job.state !== 'NODE_FAIL';
  const start = group === 'waiting' ? 'will start' : 'was started';
  const again = isRestarted ? ` It ${start} again, because the machine ${job.lostNode} was lost.` : '';
  if (group === 'running')
    return {
      why: `The job is ${job.state.toLowerCase()}.${again}`,
      fix: job.state === 'RUNNING' ? moreTime(job, circumstances) : '',
    };
  const { why, fix } = group === 'waiting' ? waiting(job, circumstances) : ending(job, circumstances);
  return { why: `${why}${again}`, fix };
}
