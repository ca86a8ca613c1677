// The error type used by integrations: a machine-readable reason code, and a one-line message that includes the fix.
import { detailLengthMax } from './limits.ts';

/** A failure with a reason code. If `permanent` is true, retrying will not help. */
export class ServiceError extends Error {
  override readonly name = 'ServiceError';
  readonly reason: string;
  readonly permanent: boolean;
  /**
   * True if the step should not be retried in this pass, for example because the failed program has already retried on its own. Another
   * attempt would only delay other roles.
   */
  readonly hasWaited: boolean;

  /** @param detail one line: what failed, why, and the fix */
  constructor(reason: string, permanent: boolean, detail: string, hasWaited = false) {
    super(oneLine(detail));
    this.reason = reason;
    this.permanent = permanent;
    this.hasWaited = hasWaited;
  }
}

/** Wraps an unexpected error, such as a full disk, as a temporary failure. */
export function serviceErrorFrom(error: unknown): ServiceError {
  if (error instanceof ServiceError) return error;
  return new ServiceError('unexpected', false, messageOf(error), true);
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/**
 * Converts `text` to a single line, and truncates it to the maximum length of a report message. Also replaces control characters, which a
 * user can put into file names and job names. The other members would reject a member record that contains one.
 */
export function oneLine(text: string): string {
  return text
    .trim()
    .replace(/\s*\n\s*/g, '; ')
    .replace(/\p{Cc}/gu, ' ')
    .slice(0, detailLengthMax);
}
