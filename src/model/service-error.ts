// The error type used by integrations: a machine-readable reason code, and a one-line message that includes the fix.
import { detailLengthMax } from './limits.ts';

/** Whether the reconciler may repeat the failed step in the same pass. By default it does. */
export interface RetryHints {
  /** Retrying will not help. */
  readonly isPermanent?: boolean;
  /** The failed program has already retried or waited on its own. Another attempt would only delay other roles. */
  readonly hasWaited?: boolean;
}

/** A failure with a reason code. */
export class ServiceError extends Error {
  override readonly name = 'ServiceError';
  readonly reason: string;
  readonly isPermanent: boolean;
  readonly hasWaited: boolean;

  /** @param detail one line: what failed, why, and the fix */
  constructor(reason: string, detail: string, { isPermanent = false, hasWaited = false }: RetryHints = {}) {
    super(oneLine(detail));
    this.reason = reason;
    this.isPermanent = isPermanent;
    this.hasWaited = hasWaited;
  }
}

/** Wraps an unexpected error, such as a full disk, as a temporary failure. */
export function serviceErrorFrom(error: unknown): ServiceError {
  if (error instanceof ServiceError) return error;
  return new ServiceError('unexpected', messageOf(error), { hasWaited: true });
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
