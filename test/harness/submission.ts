// Finds the files that the submitted commits have changed.
import { spawnSync } from 'node:child_process';
import { must } from './command.ts';

/** Without a base, the submission is the work of one sitting. */
const sittingS = 4 * 3600;

const git = (cwd: string, ...args: readonly string[]) => must('git', args, { cwd }).trim();

/** Returns the full ID of a commit; undefined if there is none by that name. */
export function commitOf(cwd: string, revision: string): string | undefined {
  const args = ['rev-parse', '--quiet', '--verify', `${revision}^{commit}`];
  const { status, stdout } = spawnSync('git', args, { cwd, encoding: 'utf8' });
  return status === 0 ? stdout.trim() : undefined;
}

/**
 * Returns the paths that were changed after `base`. If `base` is unknown or already has the commit, as in a clone of the submitted branch,
 * returns those of the four hours before the commit.
 */
export function changedPaths(cwd: string, commit: string, base = 'origin/main'): readonly string[] {
  const hasBase =
    commitOf(cwd, base) !== undefined && git(cwd, 'rev-list', '--count', `${base}..${commit}`) !== '0';
  const committedS = Number(git(cwd, 'show', '--no-patch', '--format=%ct', commit));
  const range = hasBase ? [`${base}..${commit}`] : [`--since=@${committedS - sittingS}`, commit];
  const paths = git(cwd, 'log', '--name-only', '--no-renames', '--format=', ...range).split('\n');
  return [...new Set(paths.filter(Boolean))];
}
