// Parses a submission that job_submit.lua has recorded, and builds the sbatch arguments to resubmit it. Omits unknown options, and never
// guesses the user. Pure.

export interface JobRequest {
  /** Name of the submission record. The same name is stored in the job's environment. */
  readonly request: string;
  readonly userId: string;
  readonly groupId: string;
  /** User name for messages; falls back to the UID. */
  readonly user: string;
  readonly name: string;
  readonly comment: string;
  /** The job's options, keyed by SLURM's field name. Some values are sentinels that mean "not set". */
  readonly fields: ReadonlyMap<string, string>;
  /** Arguments passed to the script. */
  readonly scriptArguments: readonly string[];
}

/** Parses a recorded submission. Returns undefined if the record is incomplete. */
export function jobRequestFrom(text: string): JobRequest | undefined {
  const lines = text.split('\n').map(line => {
    const at = line.indexOf('=');
    const value = line.slice(at + 1).replace(/\\([\\n])/g, (_, each) => (each === 'n' ? '\n' : '\\'));
    return [line.slice(0, at), value] as const;
  });
  const fields = new Map(lines);
  const textOf = (field: string) => fields.get(field) ?? '';
  const request = textOf('request');
  const userId = textOf('user_id');
  const groupId = textOf('group_id');
  if (!/^[0-9a-f]{32}$/.test(request) || !/^\d+ \d+$/.test(`${userId} ${groupId}`)) return undefined;
  return {
    request,
    userId,
    groupId,
    user: textOf('user_name') || userId,
    name: textOf('name'),
    comment: textOf('comment'),
    fields,
    scriptArguments: lines.filter(([key]) => key === 'argument').map(([, value]) => value),
  };
}

const commentMark = 'clusteros: recovered job ';

/** Extracts the original job ID from a resubmitted job's comment. Returns undefined for any other comment. */
export function formerIdIn(comment: string): number | undefined {
  const id = comment.startsWith(commentMark) && /^\d+/.exec(comment.slice(commentMark.length))?.[0];
  return id ? Number(id) : undefined;
}

/** Why a job cannot be resubmitted; undefined when it can. */
export function resubmitBlocker({ fields }: JobRequest): string | undefined {
  if (given(fields.get('het_job_offset')) !== undefined)
    return 'ClusterOS cannot resubmit heterogeneous jobs: the owner must submit the job again';
  if (fields.get('cron_job') === 'true') return 'scrontab will submit the job again';
  return undefined;
}

/** Maps the old IDs of lost jobs to their new IDs. A job that was not resubmitted maps to 0. */
export type NewIds = ReadonlyMap<number, number>;

/**
 * The options for sbatch, and a description of anything that was left out (empty if nothing was).
 * @param keepsDependency false if SLURM has rejected the job's dependencies
 */
export function sbatchOptions(
  { fields, name, comment }: JobRequest,
  formerId: number,
  newIds: NewIds,
  keepsDependency = true,
): { readonly options: readonly string[]; readonly leftOut: string } {
  const { dependency, dropped } = remapDependency(fields.get('dependency') ?? '', newIds, keepsDependency);
  const leftOut = dropped === '' ? '' : `dependency ${dropped} was removed`;
  const comments = [`${commentMark}${formerId}`, leftOut, comment].filter(each => each !== '');
  const nodes = given(fields.get('max_nodes'));
  const options = [
    `--comment=${comments.join('; ')}`,
    ...(name === '' ? [] : [`--job-name=${name}`]),
    ...(dependency === '' ? [] : [`--dependency=${dependency}`]),
    ...(nodes === undefined ? [] : [`--nodes=${given(fields.get('min_nodes')) ?? 1}-${nodes}`]),
    ...Object.entries(converters).flatMap(([field, convert]) => {
      const value = given(fields.get(field));
      return value === undefined ? [] : convert(value);
    }),
  ];
  return { options, leftOut };
}

/**
 * Replaces old job IDs with new ones in a dependency (sbatch(1), --dependency), and drops the parts that refer to a lost job that was not
 * resubmitted.
 */
export function remapDependency(
  text: string,
  newIds: NewIds,
  keeps = true,
): { readonly dependency: string; readonly dropped: string } {
  // With `,`, all dependencies must be satisfied; with `?`, one of them is enough.
  const separator = text.includes('?') ? '?' : ',';
  const parts = text.split(separator).flatMap(part => {
    const [type = '', ...jobs] = part.split(':');
    return jobs.length === 0 ? [type] : jobs.map(job => `${type}:${job}`);
  });
  const job = /(?<=:)\d+/;
  const isKept = (part: string) => keeps && newIds.get(Number(job.exec(part)?.[0])) !== 0;
  const renamed = (part: string) => part.replace(job, id => String(newIds.get(Number(id)) ?? id));
  return {
    dependency: parts.filter(isKept).map(renamed).join(separator),
    dropped: parts.filter(part => !isKept(part)).join(separator),
  };
}

/** SLURM's 16-, 32- and 64-bit sentinels for "not set". Lua rounds the 64-bit value, so both the exact and the rounded value are listed. */
const notGiven = new Set(['', '65534', '4294967294', '18446744073709551614', '18446744073709551616']);

function given(value: string | undefined): string | undefined {
  return value === undefined || notGiven.has(value) ? undefined : value;
}

/** Converts a field value to sbatch options. */
type Converter = (value: string) => string | readonly string[];

function option(name: string, convert = (value: string) => value): Converter {
  return value => `--${name}=${convert(value)}`;
}

const flag =
  (name: string): Converter =>
  value =>
    value === '1' ? `--${name}` : [];
const mebibytes = (value: string) => `${value}M`;
const minutes = (value: string) => (value === '4294967295' ? 'UNLIMITED' : value);
/** Strips the GPU prefix, so that `gres:gpu:2` becomes `2`. */
const gpus = (value: string) => value.replaceAll('gres:gpu:', '');
const hasBit = (value: string, bit: number) => Math.floor(Number(value) / 2 ** bit) % 2 === 1;
/** The value of the `nice` field for `--nice=0`. */
const niceZero = 2_147_483_648;
/** The meaning of each bit of mail_type, lowest bit first. */
const mailTypes: readonly string[] = [
  'BEGIN',
  'END',
  'FAIL',
  'REQUEUE',
  'TIME_LIMIT',
  'TIME_LIMIT_90',
  'TIME_LIMIT_80',
  'TIME_LIMIT_50',
  'STAGE_OUT',
  'ARRAY_TASKS',
  'INVALID_DEPEND',
];
/** The bits of bitflags that correspond to an sbatch option. */
const flags: readonly (readonly [number, string])[] = [
  [0, '--kill-on-invalid-dep=yes'],
  [1, '--kill-on-invalid-dep=no'],
  [8, '--spread-job'],
  [9, '--use-min-nodes'],
];
const sharing = ['--exclusive', '--oversubscribe', '--exclusive=user', '--exclusive=mcs'];

const converters: Readonly<Record<string, Converter>> = {
  account: option('account'),
  array_inx: option('array'),
  begin_time: seconds => (seconds === '0' ? [] : `--begin=uts${seconds}`),
  bitflags: value => flags.filter(([bit]) => hasBit(value, bit)).map(([, text]) => text),
  container: option('container'),
  contiguous: flag('contiguous'),
  cores_per_socket: option('cores-per-socket'),
  cpus_per_task: option('cpus-per-task'),
  cpus_per_tres: option('cpus-per-gpu', gpus),
  exc_nodes: option('exclude'),
  features: option('constraint'),
  licenses: option('licenses'),
  mail_type: value => {
    const types = mailTypes.filter((_, bit) => hasBit(value, bit));
    return types.length === 0 ? [] : `--mail-type=${types.join(',')}`;
  },
  mail_user: option('mail-user'),
  mem_per_tres: option('mem-per-gpu', gpus),
  min_mem_per_cpu: option('mem-per-cpu', mebibytes),
  min_mem_per_node: option('mem', mebibytes),
  nice: option('nice', value => String(Number(value) - niceZero)),
  ntasks_per_core: option('ntasks-per-core'),
  ntasks_per_node: option('ntasks-per-node'),
  ntasks_per_socket: option('ntasks-per-socket'),
  ntasks_per_tres: option('ntasks-per-gpu'),
  num_tasks: option('ntasks'),
  partition: option('partition'),
  pn_min_tmp_disk: option('tmp', mebibytes),
  prefer: option('prefer'),
  qos: option('qos'),
  reboot: flag('reboot'),
  req_nodes: option('nodelist'),
  req_switch: option('switches'),
  requeue: value => (value === '0' ? '--no-requeue' : '--requeue'),
  reservation: option('reservation'),
  shared: value => sharing[Number(value)] ?? [],
  sockets_per_node: option('sockets-per-node'),
  std_err: option('error'),
  std_in: option('input'),
  std_out: option('output'),
  threads_per_core: option('threads-per-core'),
  time_limit: option('time', minutes),
  time_min: option('time-min', minutes),
  tres_per_job: option('gpus', gpus),
  tres_per_node: option('gres', value => value.replaceAll('gres:', '')),
  tres_per_socket: option('gpus-per-socket', gpus),
  tres_per_task: option('gpus-per-task', gpus),
  wckey: option('wckey'),
  work_dir: option('chdir'),
};

/** All fields needed to resubmit a job. */
export const requestFields: readonly string[] = [
  'user_id',
  'user_name',
  'group_id',
  'name',
  'comment',
  'dependency',
  'het_job_offset',
  'cron_job',
  'min_nodes',
  'max_nodes',
  ...Object.keys(converters),
];
