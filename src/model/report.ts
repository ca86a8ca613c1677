// A member's report on one of its roles. It is gossiped in the member's record, and the leader decides by it.
import { z } from 'zod';
import type { Problem, ProblemCode } from './problems/catalogue.ts';
import { catalogue, sentenceOf } from './problems/catalogue.ts';
import { count, list, problemShape, safeText } from './report-fields.ts';
import { problemFrom } from './service-error.ts';
import type { RoleStatus } from './statuses.ts';
import { statusShapeOf } from './statuses.ts';

const reportStates = ['starting', 'ready', 'draining', 'drained', 'failing', 'released', 'absent'] as const;

/** Something that is true of a role at the moment, like a condition in Kubernetes. */
const conditions = [
  /** A role that is not running has left no work behind. */
  'idle',
  /** SLURM offers something that jobs must no longer get. It can change that only on an idle node. */
  'must-shrink',
  /** The member's pods may use its GPUs. */
  'gpus-for-pods',
  /** Somebody sits at the machine. */
  'occupied',
  /** The member has booted since its reboot began. */
  'rebooted',
  /** The member has had all the time that it gets for a reboot, or for the checks after an upgrade. */
  'overdue',
  /** An upgrade has nothing to install. */
  'current',
  /** The member needs a reboot, now or for its new packages. */
  'reboots',
  // The results of the steps of an upgrade.
  'downloaded',
  'installed',
  'passed',
  'confirmed',
  'failed',
  'rolled-back',
] as const;
export type Condition = (typeof conditions)[number];

export interface ServiceReport {
  readonly service: string;
  readonly role: string;
  /** Fencing token (log index) of the role assignment being reported on. */
  readonly token: number;
  /**
   * `draining`: the node accepts no new work, and some work is still running. `drained`: no work is left. `released`: this node has
   * stopped all work for the role, because the assignment with this `token` moved the role away, or because its agent stops. `absent`: the
   * software for the role is not installed, which is not an error. An absent role has no assignment, so its `token` is 0.
   */
  readonly state: (typeof reportStates)[number];
  /** The step that is running or has failed; empty when the role is ready. */
  readonly step: string;
  /**
   * What is wrong, the most important first. A failing role has at least one problem, and a ready one may have some.
   */
  readonly problems?: readonly Problem[];
  /** One line about what the role does or has done, without advice; may be empty. */
  readonly detail: string;
  /** Public ID of the service key in use. The ID reveals nothing about the key. */
  readonly keyId?: string;
  /** Version of the settings in use (`ClusterView.settings`); 0 for the defaults. */
  readonly settingsVersion?: number;
  /** The version of the settings that the role has given up on. Nobody needs to wait for it. */
  readonly rejectedVersion?: number;
  readonly conditions?: readonly Condition[];
  /** Read it with `statusIn`. */
  readonly status?: RoleStatus;
  /** The drain of this node that was in force when the node made the observation; absent if there was none. */
  readonly drainId?: number;
}

export const reportShape = z
  .object({
    service: safeText,
    role: safeText,
    token: count,
    // A newer agent may report other states. `starting` is the safe reading: nobody relies on such a role, and nobody moves it.
    state: safeText.transform(state => reportStates.find(known => known === state) ?? 'starting'),
    step: safeText,
    problems: list(problemShape).exactOptional(),
    detail: safeText,
    keyId: safeText.exactOptional(),
    settingsVersion: count.exactOptional(),
    rejectedVersion: count.exactOptional(),
    conditions: list(safeText)
      .transform(names => names.flatMap(name => conditions.find(known => known === name) ?? []))
      .exactOptional(),
    status: z.unknown().optional(),
    drainId: count.exactOptional(),
  })
  .transform(({ status: given, ...report }, context): ServiceReport => {
    const shape = statusShapeOf(report);
    if (given === undefined || !shape) return report;
    const { data: status } = shape.safeParse(given);
    if (status) return { ...report, status };
    context.addIssue({ code: 'custom', message: 'invalid status', path: ['status'] });
    return z.NEVER;
  });

type Said = Partial<Pick<ServiceReport, 'problems' | 'detail'>>;

/** The code of the report's most important problem; undefined if it has at most notices. */
export const faultOf = (report: Said | undefined): ProblemCode | undefined =>
  report?.problems?.find(({ code }) => catalogue[code].severity !== 'notice')?.code;

/** Everything that a report says, in one line. */
export function reportText(report: Said | undefined): string {
  const { problems = [], detail = '' } = report ?? {};
  return [...problems.map(sentenceOf), detail].filter(Boolean).join('; ');
}

export function withProblems<Report extends Said>(
  report: Report,
  ...added: readonly (Problem | undefined)[]
): Report {
  const problems = [...(report.problems ?? []), ...added.filter(each => each !== undefined)];
  return problems.length === 0 ? report : { ...report, problems };
}

/** The fields of a report whose role has failed with `error`. */
export const failedWith = (error: unknown) =>
  ({ state: 'failing', problems: [problemFrom(error)], detail: '' }) as const;

export const hasCondition = (report: ServiceReport | undefined, condition: Condition): boolean =>
  report?.conditions?.includes(condition) === true;

export const withConditions = (report: ServiceReport, ...added: readonly Condition[]): ServiceReport => ({
  ...report,
  conditions: [...(report.conditions ?? []), ...added],
});
