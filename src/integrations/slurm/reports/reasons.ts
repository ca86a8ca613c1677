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
  [/^Assoc\w*GRES/, "its owner's limit on GPUs is reached", ownLimit],
  [/^JobHeldUser/, 'its owner has held it', release],
  [/^JobHeldAdmin/, 'an administrator has held it', 'Ask an administrator to run "scontrol release ID".'],
  [/requeued.*held|^JobHoldMaxRequeue/i, 'it was held after it failed to start', release],
  [
    /^ReqNodeNotAvail|^Nodes.required|^NodeDown/,
    'the machines that it needs are down, drained or reserved',
    '"clusterctl status" says why.',
  ],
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
