// Measures a folder that may be a network mount.

import { problemText } from '../model/problems/catalogue.ts';
import type { Host } from './host.ts';
import { spaceTimeoutMs } from './limits.ts';

export interface Space {
  readonly bytes: number;
  /** What users can still write. */
  readonly roomBytes: number;
  readonly freeInodeShare: number;
}

/**
 * Measures a folder on which the lab may have mounted a file server, in a child process. Resolves with undefined if it does not exist.
 * @throws Error if it does not respond. Its `cause` is what stat(1) has said
 */
export async function spaceAt(
  host: Host,
  folder: string,
  timeoutMs = spaceTimeoutMs,
): Promise<Space | undefined> {
  const args = ['--file-system', '--format=%S %b %a %c %d', folder];
  const options = { timeoutMs, env: { LC_ALL: 'C' } };
  const { exitCode, stdout, stderr } = await host.run('stat', args, options);
  if (/No such file or directory$/m.test(stderr)) return undefined;
  if (exitCode !== 0) throw new Error(problemText('mount-silent', { folder }), { cause: stderr });
  const [blockBytes = 0, blocks = 0, available = 0, inodes = 0, freeInodes = 0] = stdout
    .split(' ')
    .map(Number);
  return {
    bytes: blocks * blockBytes,
    roomBytes: available * blockBytes,
    freeInodeShare: inodes > 0 ? freeInodes / inodes : 1,
  };
}
