// Labels and colours for numbers, times and states.

export const plural = (count: number, what: string) => `${count} ${what}${count === 1 ? '' : 's'}`;
export const gib = (mib: number) => `${(mib / 1024).toFixed(mib < 10_240 ? 1 : 0)} GiB`;

export function ago(atMs: number): string {
  const seconds = Math.max(0, Math.round((Date.now() - atMs) / 1000));
  const units = [
    [86_400, 'd'],
    [3600, 'h'],
    [60, 'min'],
  ] as const;
  const [size, unit] = units.find(([each]) => seconds >= each) ?? [1, 's'];
  return `${Math.floor(seconds / size)} ${unit}`;
}

const tones: Readonly<Record<string, string>> = {
  alive: 'good',
  ready: 'good',
  ok: 'good',
  completed: 'good',
  timeout: 'bad',
  out_of_memory: 'bad',
  node_fail: 'bad',
  healthy: 'good',
  degraded: 'bad',
  settling: 'warn',
  suspect: 'warn',
  draining: 'warn',
  drained: 'warn',
  starting: 'warn',
  running: 'warn',
  warn: 'warn',
  dead: 'bad',
  failing: 'bad',
  failed: 'bad',
  error: 'bad',
};
export const toneOf = (word: string) => tones[word] ?? 'quiet';

/** Explains why SLURM has not started a job (squeue(1), JOB REASON CODES). */
const reasons: Readonly<Record<string, string>> = {
  Priority: 'waiting for higher-priority jobs',
  Resources: 'waiting for free cores, memory or GPUs',
  Dependency: 'waiting for another job',
  AssocGrpJobsLimit: "waiting, because of its owner's limit on jobs",
  AssocGrpCpuLimit: "waiting, because of its owner's limit on cores",
  AssocGrpGRES: "waiting, because of its owner's limit on GPUs",
  BeginTime: 'waiting for its start time',
  JobHeldUser: 'held by its owner',
  JobHeldAdmin: 'held by an administrator',
  ReqNodeNotAvail: 'waiting for an unavailable node',
  PartitionTimeLimit: 'requests more time than the partition allows',
  PartitionNodeLimit: 'requests more nodes than the partition allows',
};

export const reasonText = (reason: string) =>
  reasons[/^\w+/.exec(reason)?.[0] ?? ''] ?? (reason === '' ? 'waiting' : `waiting (${reason})`);
