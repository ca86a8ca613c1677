// The error that controllers and integrations throw. It carries a problem from the catalogue.
import { newProblem, type Problem, type ProblemCode, sentenceOf } from './problems/catalogue.ts';

/** Whether the reconciler may repeat the failed step in the same pass. By default it does. */
export interface RetryHints {
  /** Retrying will not help. */
  readonly isPermanent?: boolean;
  /** The failed program has already retried or waited on its own. Another attempt would only delay other roles. */
  readonly hasWaited?: boolean;
}

/** Its message is the problem's text and fix. */
export class ServiceError extends Error {
  override readonly name = 'ServiceError';
  readonly problem: Problem;
  readonly reason: ProblemCode;
  readonly isPermanent: boolean;
  readonly hasWaited: boolean;

  constructor(problem: Problem, { isPermanent = false, hasWaited = false }: RetryHints = {}) {
    super(sentenceOf(problem));
    this.problem = problem;
    this.reason = problem.code;
    this.isPermanent = isPermanent;
    this.hasWaited = hasWaited;
  }
}

/** A failure for which there is no advice. @param cause what has failed, and the words of the program or the kernel */
export const unexpected = (cause: string, hints?: RetryHints): ServiceError =>
  new ServiceError(newProblem('unexpected', { cause }), hints);

export const problemFrom = (error: unknown): Problem => serviceErrorFrom(error).problem;

/** Wraps an unexpected error, such as a full disk, as a temporary failure. */
export function serviceErrorFrom(error: unknown): ServiceError {
  if (error instanceof ServiceError) return error;
  return unexpected(messageOf(error), { hasWaited: true });
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
