// The text that a user signs with munge(1) to list backups or restore files. A credential is good only for the request that it contains.
import type { ImportStateRequest } from './backup.ts';

export const signedText = (request: 'list' | 'status' | ImportStateRequest): string =>
  JSON.stringify(
    typeof request === 'string'
      ? [request]
      : ['restore', request.path, request.backup, request.overwrite, request.dryRun],
  );
