// The text that a user signs with munge(1) to look at backups or restore files. A credential is good only for the request that it contains.
import type { RestoreRequest } from './backup.ts';

export type SignedRequest = 'list' | 'status' | { readonly versionsOf: string } | RestoreRequest;

export function signedText(request: SignedRequest): string {
  if (typeof request === 'string') return JSON.stringify([request]);
  if ('versionsOf' in request) return JSON.stringify(['versions', request.versionsOf]);
  const { path, to, backup, overwrite, dryRun } = request;
  return JSON.stringify(['restore', path, to, backup, overwrite, dryRun]);
}
