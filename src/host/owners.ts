// Finds out who owns home folders. Only a child process accesses them, because a dead file server would block an agent thread forever.

import { ServiceError } from '../model/service-error.ts';
import type { Host } from './host.ts';
import { homeAnswerTimeoutMs } from './limits.ts';

export interface Entry {
  readonly uid: number;
  /** Permission bits. */
  readonly mode: number;
  readonly gid: number;
  readonly isLink: boolean;
}

/**
 * Describes each path, without following a link at its end. Paths that do not exist are left out.
 * @throws ServiceError `home-unavailable` if it is unknown whether a path exists
 */
export async function entriesAt(host: Host, paths: readonly string[]): Promise<ReadonlyMap<string, Entry>> {
  if (paths.length === 0) return new Map();
  const options = { timeoutMs: homeAnswerTimeoutMs, env: { LC_ALL: 'C' } };
  const { exitCode, stdout, stderr } = await host.run(
    'stat',
    ['--format=%u %g %f %n', '--', ...paths],
    options,
  );
  const problem = stderr.split('\n').find(line => line !== '' && !line.endsWith('No such file or directory'));
  if (exitCode !== 0 && problem !== undefined)
    throw new ServiceError('home-unavailable', false, `cannot read the home folders: ${problem}`);
  return new Map(
    [...stdout.matchAll(/^(\d+) (\d+) ([0-9a-f]+) (.*)$/gm)].map(([, uid, gid, hex = '', path = '']) => {
      const bits = Number.parseInt(hex, 16);
      // See inode(7), "The file type and mode".
      return [
        path,
        { uid: Number(uid), gid: Number(gid), mode: bits & 0o7777, isLink: (bits & 0o170_000) === 0o120_000 },
      ];
    }),
  );
}

/** Whether `entry` may be the home of the account `uid`. Root may link a home to another place. */
export function belongsTo({ uid: owner, isLink }: Entry, uid: number): boolean {
  return owner === uid || (owner === 0 && isLink);
}
