// A problem together with where it is, and with what explains it. `status`, `doctor`, the page, the metrics and the notifications read only these.
import type { Problem } from './catalogue.ts';
import type { Severity } from './entry.ts';

/** A problem as somebody has observed it. The texts are empty where they do not apply. */
export interface Observed extends Problem {
  /** The name of the member that it is about. */
  readonly member: string;
  /** The name of the member in whose report it is. */
  readonly reporter: string;
  readonly service: string;
  readonly role: string;
  readonly step: string;
  /** Whether the role does not work at all. */
  readonly isFailing: boolean;
}

export interface Finding extends Observed {
  /** That of the catalogue, unless the problem is recent or its cause is harmless. */
  readonly severity: Exclude<Severity, 'refusal'>;
  /** The problem that explains it, and that nothing else explains; undefined if it is such a problem itself. */
  readonly cause: Finding | undefined;
}

/** Whether somebody should act. */
export const isAlarm = ({ severity }: Pick<Finding, 'severity'>): boolean =>
  severity !== 'progress' && severity !== 'notice';

export const observed = (problem: Problem, where: Partial<Observed> = {}): Observed => ({
  ...problem,
  member: String(problem.args.member ?? where.reporter ?? ''),
  reporter: '',
  service: '',
  role: '',
  step: '',
  isFailing: false,
  ...where,
});
