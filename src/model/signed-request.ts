// The text that a user signs with munge(1) to look at backups, restore files, repair a project, get a kubeconfig, sign in to the page or read a job's output. A credential is good only for the request that it contains.
import type { RestoreRequest } from './restore-request.ts';

export type SignedRequest =
  | 'list'
  | 'status'
  | 'kubeconfig'
  | 'sign-in'
  | { readonly versionsOf: string }
  | { readonly outputOf: string }
  | { readonly repairOf: string }
  | RestoreRequest;

export function signedText(request: SignedRequest): string {
  if (typeof request === 'string') return JSON.stringify([request]);
  if ('versionsOf' in request) return JSON.stringify(['versions', request.versionsOf]);
  if ('outputOf' in request) return JSON.stringify(['output', request.outputOf]);
  if ('repairOf' in request) return JSON.stringify(['repair', request.repairOf]);
  const { path, to, backup, overwrite, dryRun } = request;
  return JSON.stringify(['restore', path, to, backup, overwrite, dryRun]);
}
