// Says why a job waits, and what its owner can do (squeue(1), JOB REASON CODES). Pure.

const smaller = 'A job that asks for less, or has a short --time, may start sooner.';
const ownLimit =
  'It starts when some of your other jobs have ended. An administrator can raise the limit with "clusterctl user set".';
const resubmit = 'Cancel it, and submit it again with a smaller request. "sinfo" shows the limits.';
const release = 'To let it start, run "scontrol release ID".';

const reasons: readonly (readonly [code: RegExp, why: string, fix: string])[] = [
  [/^Priority/, 'other jobs come first', smaller],
  [/^Resources/, 'not enough cores, memory or GPUs are free', smaller],
  [
    /^DependencyNeverSatisfied/,
    'the job that it depends on has failed',
    'It will never start. Run "scancel ID".',
  ],
  [/^Dependency/, 'it depends on another job', ''],
  [/^BeginTime/, 'its start time has not come', ''],
  [
    /^JobArrayTaskLimit/,
    'the array limits how many tasks run at once',
    'To change that, run "scontrol update job=ID ArrayTaskThrottle=N".',
  ],
  [/^Assoc\w*Jobs/, "its owner's limit on jobs is reached", ownLimit],
  [/^Assoc\w*Cpu/, "its owner's limit on cores is reached", ownLimit],
  [/^Assoc\w*(GRES|License)/, "its owner's limit on GPUs is reached", ownLimit],
  [/^JobHeldUser/, 'its owner has held it', release],
  [/^JobHeldAdmin/, 'an administrator has held it', 'Ask an administrator to run "scontrol release ID".'],
  [/requeued.*held|^JobHoldMaxRequeue/i, 'it was held after it failed to start', release],
  [/May be reserved/, 'its machines are held for a job that comes first, or for a reservation', smaller],
  [
    /^ReqNodeNotAvail|^Nodes.required|^NodeDown/,
    'the machines that it needs are down, drained or reserved',
    '"clusterctl status" says why.',
  ],
  [/^PartitionDown/, 'its partition is down, as it is for a moment after the controller has changed', ''],
  [/^PartitionTimeLimit/, 'it asks for more time than its partition allows', resubmit],
  [/^PartitionNodeLimit/, 'it asks for more machines than its partition has', resubmit],
  [/^PartitionConfig|^BadConstraints/, 'no machine has what it asks for', resubmit],
  [/^(None)?$/, 'SLURM has not looked at it yet', ''],
];

/** `why` continues "The job waits because". `fix` may be empty, and has the word ID for the job's ID. */
export function reasonOf(code: string): { readonly why: string; readonly fix: string } {
  const [, why = `SLURM reports "${code}"`, fix = '"man squeue" explains this reason.'] =
    reasons.find(([pattern]) => pattern.test(code)) ?? [];
  return { why, fix };
}

/** Whether the reason can mean that other jobs have what this one needs. SLURM also reports the last for machines that it holds for another job. */
export const waitsForRoom = (code: string): boolean =>
  /^(Resources|Priority|None$|$|Nodes.required)/.test(code);

/** Not a state of SLURM, which keeps a job that it has refused as FAILED, with the signal 1. */
export const refusedState = 'REFUSED';

/** Whether SLURM has refused the job. Every job that has failed in another way had a machine, or has waited for one. */
export const isRefused = (job: {
  readonly state: string;
  readonly hasNodes: boolean;
  /** From its submission to its end. */
  readonly seconds: number;
}): boolean => job.state === 'FAILED' && !job.hasNodes && job.seconds <= 1;

/** Continues "SLURM refused the job, because". The accounting does not keep the reason. */
export const whyRefused = (code: string): string =>
  /^(None)?$/.test(code) ? 'no machine has what it asks for, or a limit forbids it' : reasonOf(code).why;
