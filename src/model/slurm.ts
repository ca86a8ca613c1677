// Operator-configurable SLURM settings and their defaults. Parses hand-written JSON. If a setting is unknown or invalid, the error names
// that setting, and no changes are applied. Pure.

import { z } from 'zod';
import {
  accountingMonthsDefault,
  accountingMonthsMax,
  coresPerGpuMax,
  extraLineLengthMax,
  extraLinesMax,
  failoverSecondsDefault,
  failoverSecondsMax,
  failoverSecondsMin,
  keepJobsMinutesDefault,
  keepJobsMinutesMax,
  memoryPerCpuMibMax,
  partitionsMax,
  userLimitMax,
} from './limits.ts';
import { settingsError, textual } from './schema.ts';
import { sectionReader } from './section.ts';
import { countText } from './text.ts';
import type { ClusterView, ViewNode } from './view.ts';

/** In slurm.conf, quotation marks end a value, and # begins a comment. */
const optionValue = textual.pipe(
  z.string().regex(/^[^"#\p{Cc}]{1,500}$/u, 'must be 1 to 500 characters long and must not contain " or #'),
);
const tagName = z
  .string()
  .regex(/^[\p{L}\p{N}_.:/@-]{1,63}$/u, 'a tag must be 1 to 63 letters, digits or . _ : / @ -');
const timeText = z
  .string()
  .regex(
    /^(infinite|\d{1,6}|(\d{1,4}-)?\d{1,3}(:\d{1,2}){0,2})$/i,
    'must be "infinite", a number of minutes, or [DAYS-]HH:MM:SS',
  );
const aboveZero = /[1-9i]/i;
const timeLimit = textual.pipe(
  timeText.regex(aboveZero, 'must be longer than 0: use "infinite" for no limit'),
);

const ownOptions = /^(nodes|default|maxtime|state|partitionname)$/i;
/** A partition (slurm.conf(5)): a set of machines, and the limits for jobs on them. */
const partition = z.strictObject({
  name: textual
    .pipe(
      z
        .string()
        .regex(/^[A-Za-z0-9_-]{1,40}$/, 'must be 1 to 40 letters, digits, "_" or "-"')
        .refine(name => name.toLowerCase() !== 'default', 'SLURM reserves the name "default"'),
    )
    .describe('Name of the partition.'),
  default: z
    .boolean()
    .default(false)
    .describe(
      'Whether jobs use this partition if they do not specify one. Exactly one partition must be the default.',
    ),
  tags: z
    .record(tagName, textual.pipe(tagName))
    .default({})
    .describe('Selects the machines that have all of these tags. If empty, selects all machines.'),
  maxTime: timeLimit
    .optional()
    .describe('Longest time limit in this partition. Defaults to `slurm.maxTime`.'),
  options: z
    .record(z.string().regex(/^[A-Za-z]{1,40}$/, 'a slurm.conf key must contain only letters'), optionValue)
    .refine(options => !Object.keys(options).some(key => ownOptions.test(key)), {
      error: ({ input }) =>
        `${Object.keys(Object(input)).find(key => ownOptions.test(key))} is managed by ClusterOS and cannot be set`,
    })
    .default({})
    .describe('Additional keys for the PartitionName line of slurm.conf, such as `{PriorityTier: 10}`.'),
});
const accounting = z.strictObject({
  enabled: z
    .boolean()
    .default(false)
    .describe(
      'Whether to record jobs for `sacct`. Fair share and the limits of users need it. `clusterctl init` turns it on.',
    ),
  pending: z
    .boolean()
    .optional()
    .describe(
      'If true, the accounting is turned on as soon as a machine can run it. A machine with MySQL cannot.',
    ),
  keepMonths: z
    .int()
    .min(1)
    .max(accountingMonthsMax)
    .default(accountingMonthsDefault)
    .describe('Number of months after which slurmdbd deletes records.'),
});
const listOf = (each: z.ZodType<Partition>) =>
  z
    .array(each)
    .min(1)
    .max(partitionsMax)
    .refine(
      // Each partition has a SLURM feature named after it, and features cannot contain "-".
      all => new Set(all.map(({ name }) => name.toLowerCase().replaceAll('-', '_'))).size === all.length,
      'two partitions have the same name ("-" and "_" count as the same character)',
    )
    .refine(all => all.filter(each => each.default).length === 1, 'exactly one partition must be the default')
    .prefault([{ name: 'main', default: true }]);
export const slurmShape = z.strictObject({
  partitions: listOf(partition).describe(
    'Groups of machines, each with its own job limits. A new cluster has one partition, `main`.',
  ),
  defaultTime: timeLimit
    .default('7-00:00:00')
    .describe(
      'Time limit of a batch job without `--time`: `infinite`, a number of minutes, or `[DAYS-]HH:MM:SS`.',
    ),
  interactiveTime: timeLimit
    .default('12:00:00')
    .describe('Time limit of an `srun` or `salloc` without `--time`.'),
  maxTime: timeLimit.default('30-00:00:00').describe('Longest time limit that a job can ask for.'),
  coresPerGpu: z
    .int()
    .min(0)
    .max(coresPerGpuMax)
    .default(0)
    .describe(
      'Cores that a job gets with each GPU, and that jobs without a GPU leave free. With 0, the cards get up to three quarters of each machine.',
    ),
  maxGpusPerUser: z
    .int()
    .min(0)
    .max(userLimitMax)
    .optional()
    .describe(
      'Maximum number of GPUs in all running jobs of one user, unless `user set --max-gpus` gives her another limit. Needs accounting.',
    ),
  memoryPerCpuMib: z
    .int()
    .min(0)
    .max(memoryPerCpuMibMax)
    .default(0)
    .describe(
      'Memory per CPU, in MiB, for jobs that do not request memory. 0 means 1 GiB, or less if a machine has less than 1 GiB per CPU.',
    ),
  failoverSeconds: z
    .int()
    .min(failoverSecondsMin)
    .max(failoverSecondsMax)
    .default(failoverSecondsDefault)
    .describe('How long the controller must be unreachable before another machine takes over.'),
  keepJobsMinutes: z
    .int()
    .min(1)
    .max(keepJobsMinutesMax)
    .default(keepJobsMinutesDefault)
    .describe('How long an unreachable machine keeps its running jobs before SLURM requeues them.'),
  extra: z
    .array(
      z
        .string()
        .max(extraLineLengthMax)
        .regex(/^[A-Za-z]+=[^\p{Cc}]+$/u, 'must be KEY=VALUE as in slurm.conf(5)'),
    )
    .max(extraLinesMax)
    .default([])
    .describe('Additional lines for slurm.conf on all machines.'),
  accounting: accounting
    .prefault({})
    .describe('Job accounting, with slurmdbd and a database on the controller machine.'),
});

/** Before 0.3.0, a partition could have the time limit 0. SLURM's own options take that for no limit. */
const storedTimeLimit = textual.pipe(timeText).transform(text => (aboveZero.test(text) ? text : 'infinite'));
export const storedSlurmShape = slurmShape.extend({
  partitions: listOf(partition.extend({ maxTime: storedTimeLimit.optional() })),
});

export type Partition = z.infer<typeof partition>;
export type SlurmSettings = z.infer<typeof slurmShape>;
export type Accounting = z.infer<typeof accounting>;

export const defaultSettings = slurmShape.parse({});
/** With this line in `extra`, there is no fair share. */
/** The partition whose jobs use what is idle, give way to all others, and count against no cap. */
export const background = 'background';

export const fifoLine = 'PriorityType=priority/basic';

/** Parses `value`. Returns the settings with defaults filled in, or the reason why they are invalid. */
export function settingsFrom(value: unknown): SlurmSettings | { readonly refused: string } {
  const { data, error } = storedSlurmShape.safeParse(value);
  const names = [slurmShape, partition, accounting].flatMap(each => Object.keys(each.shape));
  return data ?? { refused: settingsError(error, names) };
}

export const settingsIn = sectionReader('slurm', storedSlurmShape, settingsFrom);

/** Returns the settings without the parts that slurmctld might reject: the operator's extra lines and partition options. */
export function plainSettings(settings: SlurmSettings): SlurmSettings {
  return { ...settings, extra: [], partitions: settings.partitions.map(each => ({ ...each, options: {} })) };
}

/** Describes the changes to the settings, for display to the operator. The result is empty if nothing changes. */
export function changesBetween(before: SlurmSettings, after: SlurmSettings): readonly string[] {
  const was = textsOf(before);
  const is = textsOf(after);
  const removed = [...was.keys()].filter(name => !is.has(name)).map(name => `${name} is removed`);
  const others = [...is].flatMap(([name, text]) => {
    const former = was.get(name);
    if (former === text) return [];
    return former === undefined ? [`${name} is new${text}`] : [`${name}${text} (was${former})`];
  });
  return [...removed, ...others];
}

/** Maps each setting name to a description of its value. */
function textsOf({
  partitions,
  defaultTime,
  interactiveTime,
  maxTime,
  coresPerGpu,
  maxGpusPerUser,
  memoryPerCpuMib,
  failoverSeconds,
  keepJobsMinutes,
  accounting: accounts,
  extra,
}: SlurmSettings): Map<string, string> {
  return new Map([
    ...partitions.map(each => [`partition ${each.name}`, `: ${partitionText(each)}`] as const),
    ['default time limit', `: ${defaultTime}`],
    ['default time limit of interactive jobs', `: ${interactiveTime}`],
    ['longest time limit', `: ${maxTime}`],
    ['cores per GPU', `: ${coresPerGpu || 'automatic'}`],
    ['GPUs per user', `: ${maxGpusPerUser ?? 'no limit'}`],
    ['default memory per CPU', memoryPerCpuMib === 0 ? ': automatic' : `: ${memoryPerCpuMib} MiB`],
    ['failover', `: after ${countText(failoverSeconds, 'second')}`],
    ['jobs of an unreachable machine', `: kept for ${countText(keepJobsMinutes, 'minute')}`],
    [
      'accounting',
      accounts.enabled
        ? `: records kept for ${countText(accounts.keepMonths, 'month')}`
        : accounts.pending
          ? ': as soon as a machine can run it'
          : ': off',
    ],
    ...extra.map(line => [`${line} in slurm.conf`, ''] as const),
  ]);
}

function partitionText({ tags, maxTime, options, default: isDefault }: Partition): string {
  const [wanted, further] = [tags, options].map(each => Object.entries(each).map(pair => pair.join('=')));
  return [
    wanted?.length ? `machines with ${wanted.join(' and ')}` : 'all machines',
    ...(maxTime === undefined ? [] : [`time limit ${maxTime}`]),
    ...(isDefault ? ['the default'] : []),
    ...(further ?? []),
  ].join(', ');
}

export const wantsAccounting = ({ accounting }: SlurmSettings): boolean =>
  accounting.enabled || accounting.pending === true;

/** The member that has the accounting database; undefined if the accounting is off. */
export function accountingMemberIn({ settings, assignments, nodes }: ClusterView): ViewNode | undefined {
  const controller = assignments.find(({ service, role }) => service === 'slurm' && role === 'controller');
  return settingsIn({ settings }).accounting.enabled
    ? nodes.find(({ id }) => id === controller?.node)
    : undefined;
}
