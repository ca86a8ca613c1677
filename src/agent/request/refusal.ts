// Admin API errors. Each error has a gRPC code, a machine-readable reason and a one-line message.
import { Metadata, status } from '@grpc/grpc-js';
import { reasonKey } from '../../api/admin-client.ts';

/** gRPC sends this error's code, message and metadata to the caller. */
export class Refusal extends Error {
  override readonly name = 'Refusal';
  readonly code: status;
  readonly reason: string;
  readonly metadata = new Metadata();

  constructor(code: status, reason: string, details: string) {
    super(details);
    this.code = code;
    this.reason = reason;
    this.metadata.set(reasonKey, reason);
  }
}

export const notFound = (reason: string, text: string) => new Refusal(status.NOT_FOUND, reason, text);
export const invalid = (reason: string, text: string) => new Refusal(status.INVALID_ARGUMENT, reason, text);
export const denied = (text: string) => new Refusal(status.PERMISSION_DENIED, 'no-access', text);
/** The caller may sign in, but has not. */
export const unauthenticated = (text: string) => new Refusal(status.UNAUTHENTICATED, 'not-signed-in', text);
/** The request is not allowed in the current cluster state. */
export const rejected = (reason: string, text: string) =>
  new Refusal(status.FAILED_PRECONDITION, reason, text);
/** The request failed temporarily, so a retry may succeed. */
export const unavailable = (reason: string, text: string) => new Refusal(status.UNAVAILABLE, reason, text);
